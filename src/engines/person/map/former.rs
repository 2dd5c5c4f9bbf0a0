//! Stores the links that have left the personal data map, in `community_state.former_link`.
//!
//! A link, such as `diaries.user_id`, *ends* when its table, column or foreign key is dropped, or
//! when auditing stops. The audit log still has entries about the diaries then, and erasing a user
//! needs the *former link* to find them.
//!
//! The table also remembers a dropped personal column, such as `comments.ip`, whose values remain in
//! the log too. It is stored with a copy of its table's link, which erasures do not follow.
//!
//! Former links consist of names, which survive DROP TABLE and a dump. They contain no SQL, because
//! the database owner can write to the table.

use super::case::{Declaration, ErasureScope, LinkCase};
use super::condition::{ConditionValues, LoggedCondition};
use super::foreign_keys::{ForeignKeys, Parent};
use super::link::{Ended, Link};
use super::personal_columns::{DroppedColumn, ValueColumn};
use crate::attachment::argument;
use crate::attachment::table::Table;
use crate::engines::audit::log_copies::logged_table::{DatedColumn, EntryNames, LoggedTable, NOW};
use crate::engines::person::spec::{Entry, Holds, Role};
use crate::pg::catalog::lookup::{self, RelationName};
use crate::pg::catalog::{self};
use crate::pg::query::{self, Uncached};
use crate::state;
use pgrx::Uuid;
use pgrx::datum::TimestampWithTimeZone;
use pgrx::pg_sys::Oid;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

pub const TABLE: &str = "former_link";

const READ: &str =
    "SELECT id, ended_at, link::text FROM community_state.former_link ORDER BY ended_at";
/// Stores a former link. If an identical one has ended before, its row is replaced, unless another
/// link of the same columns ended in between, such as one to a different parent table.
const INSERT: &str = "
WITH repeated AS (
    DELETE FROM community_state.former_link f WHERE link = $2::jsonb AND NOT EXISTS (
        SELECT FROM community_state.former_link later
        WHERE later.ended_at > f.ended_at AND later.ended_at < $1
          AND (later.link -> 'table', later.link -> 'columns') = (f.link -> 'table', f.link -> 'columns')))
INSERT INTO community_state.former_link (ended_at, link) VALUES ($1, $2::jsonb)";
const UPDATE: &str = "UPDATE community_state.former_link SET link = $2::jsonb WHERE id = $1";
const FORGET: &str = "
UPDATE community_state.former_link SET link = jsonb_set(link, '{is_forgotten}', 'true') WHERE id = ANY ($1)";

/// The qualified name that a table had when the link ended, followed by its names after each
/// rename.
#[derive(Clone, Serialize, Deserialize)]
struct TableNames(Vec<String>);

impl TableNames {
    fn of(name: &RelationName) -> TableNames {
        TableNames(vec![name.to_string()])
    }

    fn tables(&self) -> impl DoubleEndedIterator<Item = Table> {
        self.0
            .iter()
            .filter_map(|name| Table::of(RelationName::parse(name)?.find_table()?))
    }

    fn has(&self, name: &RelationName) -> bool {
        // `name.to_string()` quotes identifiers, which is slow. So first rule out most stored names
        // by a substring test, with the part of the name that quoting cannot change.
        let start = name.relation.split('"').next().unwrap_or_default();
        self.0
            .iter()
            .any(|own| own.contains(start) && *own == name.to_string())
    }

    fn latest(&self) -> Option<RelationName> {
        RelationName::parse(self.0.last()?)
    }

    /// Returns the existing table with the oldest of the names. If `diaries` was renamed and a new
    /// `diaries` created, that is the new table. If none exists, returns a placeholder with the
    /// latest name and an invalid OID.
    fn resolve(&self, owner: Oid) -> Option<Table> {
        self.tables().next().or_else(|| {
            Some(Table {
                oid: Oid::INVALID,
                name: self.latest()?,
                owner,
            })
        })
    }
}

#[derive(Clone, Serialize, Deserialize)]
pub struct FormerLink {
    /// The table of people that the link led to. `None` stands for `auth.users`.
    people: Option<TableNames>,
    table: TableNames,
    columns: Vec<String>,
    /// The referenced table and columns, such as `orders` and `id` for `items.order_id`. `None` if
    /// the link's column contains a person's id.
    parent: Option<(TableNames, Vec<String>)>,
    takes: ErasureScope,
    is_nullable: bool,
    is_owned: bool,
    logs: Vec<(TableNames, EntryNames)>,
    /// Set by calls such as `undeclare_personal_data`. Erasures no longer follow the link. It is
    /// kept so that the column's old values are not mistaken for keys of a new parent table.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    is_forgotten: bool,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    dropped_columns: Vec<DroppedColumn>,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    has_other_party: bool,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    has_other_owner: bool,
    /// The condition of a polymorphic key. [`FormerLink::store`] replaces it by `met_by`.
    #[serde(skip)]
    condition: Option<LoggedCondition>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    met_by: Option<Vec<ConditionValues>>,
}

impl FormerLink {
    /// Converts a current link to its stored form, with names instead of OIDs. The list of audit
    /// logs stays empty until [`FormerLink::store`].
    pub fn of(link: &Link, people: Option<Oid>) -> FormerLink {
        let names = |table| Some(TableNames::of(&RelationName::of(table)?));
        // On a foreign key, a condition only limits the export.
        let condition = link.entry.condition.as_ref();
        let condition = condition.filter(|_| link.action.is_none());

        FormerLink {
            people: people.and_then(names),
            table: TableNames::of(&link.table.name),
            columns: link
                .columns()
                .into_iter()
                .map(|column| column.name)
                .collect(),
            parent: link
                .parent
                .as_ref()
                .and_then(|parent| Some((names(parent.table)?, parent.referenced.clone()))),
            takes: link.erasure_scope(),
            is_nullable: link.is_nullable,
            is_owned: link.is_owned(),
            logs: Vec::new(),
            is_forgotten: false,
            dropped_columns: Vec::new(),
            has_other_party: link.has_other_party,
            has_other_owner: link.has_other_owner,
            condition: condition.map(|sql| LoggedCondition::new(&link.table, sql)),
            met_by: None,
        }
    }

    /// Returns the copy of this link that remembers its dropped personal `columns`.
    pub fn with_dropped_columns(&self, columns: Vec<DroppedColumn>) -> FormerLink {
        FormerLink {
            is_forgotten: true,
            dropped_columns: columns,
            condition: None,
            ..self.clone()
        }
    }

    /// Inserts the link into `former_link`. Does nothing if it has no audit log left.
    pub fn store(mut self, logs: &[(Oid, EntryNames)], ended_at: TimestampWithTimeZone) {
        self.logs = logs
            .iter()
            .filter_map(|(log, names)| {
                Some((TableNames::of(&RelationName::of(*log)?), names.clone()))
            })
            .collect();

        if let Some(condition) = &self.condition {
            let at = ended_at.into_inner();
            let mut met_by = BTreeSet::new();
            for (log, names) in logs {
                if let Some(mut logged) = LoggedTable::from_stored_names(*log, names, at) {
                    logged.role = logged.log().owner;
                    met_by.extend(condition.logged_matches(&logged, at));
                }
            }
            self.met_by = Some(met_by.into_iter().collect());
        }

        if !self.logs.is_empty() {
            state::as_owner_of(TABLE, || {
                query::execute(
                    Uncached(INSERT),
                    &[ended_at.into(), argument::write(&self).into()],
                )
            });
        }
    }

    fn leads_to(&self, people: Option<Oid>) -> bool {
        self.people.as_ref().map_or(people.is_none(), |names| {
            names.tables().any(|table| Some(table.oid) == people)
        })
    }

    /// Checks whether this former link starts in the same table as `link`, but references a
    /// different table or column, such as `users` instead of `authors`. `link` leads to the table
    /// `people`.
    fn has_other_parent_than(&self, link: &Link, people: Option<Oid>) -> bool {
        if self.is_owned || link.is_owned() || !self.table.has(&link.table.name) {
            return false;
        }

        match (&self.parent, &link.parent) {
            // A foreign key may have moved between `auth.users` and a table of people such as
            // `profiles`. A uuid identifies the same person in both, so the logged values keep
            // their meaning, and the parents do not count as different.
            (None, None) if self.people.is_none() || people.is_none() => false,
            (None, None) => !link
                .people
                .iter()
                .chain(&people)
                .any(|one| self.leads_to(Some(*one))),
            (Some((names, referenced)), Some(parent)) => {
                let name =
                    RelationName::of(parent.table).or_else(|| link.ended.as_ref()?.parent.clone());
                // A foreign key that moved from `orders.id` to `orders.number` has a different
                // parent. But if `orders.id` no longer exists, assume that the column was only
                // renamed.
                let has_other_column = referenced.first().is_some_and(|column| {
                    !parent.referenced.contains(column)
                        && lookup::column_number(parent.table, column).is_some()
                });
                has_other_column || !name.is_some_and(|name| names.has(&name))
            }
            _ => true,
        }
    }

    fn key_column(&self, at: i64) -> Option<DatedColumn> {
        let name = self.columns.first()?.clone();
        Some(DatedColumn { name, at })
    }

    fn all_names(&mut self) -> impl Iterator<Item = &mut TableNames> {
        let parent = self.parent.iter_mut().map(|(names, _)| names);
        let logs = self.logs.iter_mut().map(|(names, _)| names);
        self.people
            .iter_mut()
            .chain([&mut self.table])
            .chain(parent)
            .chain(logs)
    }

    /// Resolves the stored names to a link that ended at time `at`. It includes only the audit logs
    /// whose owner's privileges the role `owner` has. Returns `None` if there is no such log.
    fn into_link(self, at: i64, owner: Oid) -> Option<Link> {
        let logs = self.logs.iter().filter_map(|(log, names)| {
            let log = log
                .tables()
                .next_back()
                .filter(|log| catalog::has_privileges_of(owner, log.owner))?;
            let mut logged = LoggedTable::from_stored_names(log.oid, names, at)?;
            logged.role = log.owner;
            Some(logged)
        });
        let mut ended = Ended {
            at,
            takes: self.takes,
            parent: None,
            logs: logs.collect(),
            met_by: self.met_by,
        };
        if ended.logs.is_empty() {
            return None;
        }

        let entry = Entry {
            columns: [(self.columns.first()?.clone(), vec![Role::Key])].into(),
            ..Entry::default()
        };
        let mut link = Link::new(self.table.resolve(owner)?, entry, &ForeignKeys::default());

        if let Some((names, mut referenced)) = self.parent {
            let parent = names.resolve(owner)?;
            let key = parent.primary_key();
            // If the parent table no longer has the referenced column, assume that this was its
            // primary key and has been renamed.
            if !self.is_owned
                && key.len() == 1
                && referenced.iter().all(|name| parent.column(name).is_none())
            {
                referenced = key;
            }
            link.entry.holds = Holds::Parent;
            link.parent = Some(Parent {
                table: parent.oid,
                own: self.columns,
                referenced,
            });
            ended.parent = Some(parent.name);
        }

        if self.is_owned {
            link.case = LinkCase::OwnedRow(Declaration::Unexported);
        }
        Some(Link {
            ended: Some(ended),
            is_nullable: self.is_nullable,
            has_other_party: self.has_other_party,
            has_other_owner: self.has_other_owner,
            ..link
        })
    }
}

pub struct StoredLink {
    id: Uuid,
    ended_at: i64,
    link: FormerLink,
}

impl StoredLink {
    /// Checks whether this stored link already covers the log entries written at `moment`, so that
    /// the newly mapped `link` need not be stored for them. That is so if it is about the same
    /// column, ended no earlier, and either still erases for the same table of `people` or shows
    /// that the column had a different parent then.
    pub fn describes(&self, link: &Link, people: Option<Oid>, moment: i64) -> bool {
        let former = &self.link;
        self.ended_at >= moment
            && former.table.has(&link.table.name)
            && former.columns.first() == Some(&link.column.name)
            && (former.leads_to(people) && !former.is_forgotten
                || former.has_other_parent_than(link, people))
    }
}

pub fn read() -> Vec<StoredLink> {
    let rows = || {
        query::rows(READ, &[], |row| {
            let id = row.required(1);
            let ended_at = row.required::<TimestampWithTimeZone>(2).into_inner();
            serde_json::from_str(&row.required::<String>(3))
                .ok()
                .map(|link| StoredLink { id, ended_at, link })
        })
    };
    state::as_owner_of(TABLE, rows)
        .into_iter()
        .flatten()
        .flatten()
        .collect()
}

/// Returns the table's dropped personal columns, unless an existing column has the same name.
pub fn dropped_columns(table: &Table) -> Vec<ValueColumn> {
    let mut found = BTreeMap::new();
    for StoredLink { link, .. } in read() {
        if link.table.has(&table.name) {
            let columns = link.dropped_columns.into_iter().map(ValueColumn::from);
            found.extend(columns.map(|column| (column.name.clone(), column)));
        }
    }
    found.retain(|name, _| table.column(name).is_none());
    found.into_values().collect()
}

/// Checks whether `link` is a dropped key such as `user_email`, whose values an erasure removes
/// although their rows stay.
pub fn is_dropped_personal_key(link: &Link) -> bool {
    let is_key = |column: &ValueColumn| column.name == link.column.name && column.is_copy_for(link);
    link.ended.is_some()
        && link.parent.is_some()
        && link.table.oid != Oid::INVALID
        && link.erasure_scope() != ErasureScope::Nothing
        && dropped_columns(&link.table).iter().any(is_key)
}

/// Returns the former links that erasures follow for a table of people, or `auth.users` for `None`.
fn resolve(stored: &[StoredLink], people: Option<Oid>) -> Vec<Link> {
    // Former links may only use the audit logs of the role that owns the table of people. On
    // Supabase, the owner of `auth.users` owns no log, so also try the owner of `former_link`. That
    // is safe, because a forged link could only reach that role's own logs.
    let tables = match people {
        Some(_) => vec![people],
        None => vec![
            catalog::find("auth", "users"),
            catalog::find("community_state", TABLE),
        ],
    };
    let owners: Vec<_> = tables
        .into_iter()
        .flatten()
        .filter_map(lookup::owner)
        .collect();

    let own = stored
        .iter()
        .filter(|stored| stored.link.leads_to(people) && !stored.link.is_forgotten);
    own.filter_map(|stored| {
        let mut link = owners
            .iter()
            .find_map(|owner| stored.link.clone().into_link(stored.ended_at, *owner))?;
        // A dropped key to `users.email` leads to the person directly, which `Link::is_direct` sees
        // in `people`. Otherwise an erasure would apply the rules for a child of her rows to it.
        let parent = link.parent.as_ref().map(|parent| parent.table);
        link.people
            .extend(people.filter(|_| parent.is_none() || parent == people));
        Some(link)
    })
    .collect()
}

/// Returns the links of the current map (`present`) that pass `is_wanted`, followed by the former
/// links to `people`. If a former link's column is mapped again with the same parent, the current
/// link's erasure scope and condition apply to the old log entries too.
pub fn merge(
    present: Vec<Link>,
    stored: &[StoredLink],
    people: Option<Oid>,
    is_wanted: impl Fn(&Link) -> bool,
) -> Vec<Link> {
    let mut links: Vec<_> = present
        .iter()
        .filter(|link| is_wanted(link))
        .cloned()
        .collect();
    let mut former = resolve(stored, people);

    for link in links.iter_mut().chain(&mut former) {
        let neighbours: Vec<_> = present
            .iter()
            .filter(|other| other.table.oid == link.table.oid && other.column != link.column)
            .filter_map(|other| Some(FormerLink::of(other, Some(*other.people.first()?))))
            .collect();
        link.keys_to_others = stored
            .iter()
            .map(|one| (&one.link, one.ended_at))
            .chain(neighbours.iter().map(|other| (other, NOW)))
            // The type column of a polymorphic key shows the parent of each value, not its time.
            .filter(|(other, _)| other.met_by.is_none() || !link.has_condition())
            .filter(|(other, _)| other.has_other_parent_than(link, people))
            .filter_map(|(other, at)| other.key_column(at))
            .collect();
    }

    for link in &mut former {
        let parent = |link: &Link| link.parent.as_ref().map(|parent| parent.table);
        let is_successor = |present: &&Link| {
            present.column == link.column
                && (!present.entry.follows_types || parent(present) == parent(link))
        };
        if let Some(present) = links.iter().find(is_successor)
            && !link
                .columns()
                .iter()
                .any(|column| present.keys_to_others.contains(column))
            && let Some(ended) = &mut link.ended
        {
            ended.takes = present.erasure_scope();
            ended.met_by = None;
            link.has_other_party = present.has_other_party;
            link.has_other_owner = present.has_other_owner;
            link.entry.condition = match present.action {
                None => present.entry.condition.clone(),
                Some(_) => None,
            };
        }
    }

    links.extend(former);
    links
}

/// Stops erasures from following the former links of one column, or of the whole table if `column`
/// is `None`. Returns whether there were any.
pub fn forget(table: Oid, column: Option<&str>) -> bool {
    forget_if(|link| {
        // `holds => 'owned'` on `orders.address_id` is stored in reverse, as `addresses.id` with
        // the parent `orders`. The caller passes the declared column, so compare the parent's side.
        let (names, columns) = match &link.parent {
            Some((names, columns)) if link.is_owned => (names, columns),
            _ => (&link.table, &link.columns),
        };
        names.tables().next().is_some_and(|own| own.oid == table)
            && (column.is_none() || column == columns.first().map(String::as_str))
    })
}

pub fn forget_people(people: Oid) {
    let present = |link: &FormerLink| Some(link.people.as_ref()?.tables().next()?.oid);
    forget_if(|link| present(link) == Some(people));
}

fn forget_if(is_meant: impl Fn(&FormerLink) -> bool) -> bool {
    let ids: Vec<_> = read()
        .iter()
        .filter(|stored| !stored.link.is_forgotten && is_meant(&stored.link))
        .map(|stored| stored.id)
        .collect();
    !ids.is_empty()
        && state::as_owner_of(TABLE, || query::execute(Uncached(FORGET), &[ids.into()])).is_some()
}

/// Appends the new name of each renamed table to the former links that mention its old name.
/// `renamed` contains (old, new) pairs.
pub fn follow_renames(renamed: &[(RelationName, RelationName)]) {
    for StoredLink { id, mut link, .. } in read() {
        let before = argument::write(&link);
        for names in link.all_names() {
            let new = renamed
                .iter()
                .find(|(former, _)| names.0.contains(&former.to_string()));
            if let Some((_, new)) = new {
                names.0.push(new.to_string());
            }
        }
        let after = argument::write(&link);
        if after != before {
            state::as_owner_of(TABLE, || {
                query::execute(Uncached(UPDATE), &[id.into(), after.into()])
            });
        }
    }
}
