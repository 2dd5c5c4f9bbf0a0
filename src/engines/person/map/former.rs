//! Stores the links that have left the map, in `community_state.former_link`. Their entries stay in the logs, so an erasure
//! still needs them. They consist of names, which outlast a dropped table and a dump. They hold no SQL, because the owner of the
//! database can write the table.

use super::case::{Declaration, LinkCase, Takes};
use super::foreign_keys::{ForeignKeys, Parent};
use super::link::{Ended, Link};
use crate::attachment::argument;
use crate::attachment::table::Table;
use crate::engines::audit::log_copies::logged_table::{EntryNames, LoggedTable};
use crate::engines::person::spec::{Entry, Holds, Role};
use crate::pg::catalog::lookup::{self, Name};
use crate::pg::catalog::{self, Required, written};
use crate::state;
use pgrx::Uuid;
use pgrx::datum::TimestampWithTimeZone;
use pgrx::pg_sys::Oid;
use serde::{Deserialize, Serialize};

pub const TABLE: &str = "former_link";

const READ: &str =
    "SELECT id, ended_at, link::text FROM community_state.former_link ORDER BY ended_at";
const INSERT: &str = "
WITH repeated AS (DELETE FROM community_state.former_link WHERE link = $2::jsonb)
INSERT INTO community_state.former_link (ended_at, link) VALUES ($1, $2::jsonb)";
const UPDATE: &str = "UPDATE community_state.former_link SET link = $2::jsonb WHERE id = $1";
const DELETE: &str = "DELETE FROM community_state.former_link WHERE id = ANY ($1)";

/// The name that a table had at the end of a link, and those that it got later.
#[derive(Clone, Serialize, Deserialize)]
struct TableNames(Vec<String>);

impl TableNames {
    fn of(name: &Name) -> TableNames {
        TableNames(vec![name.to_string()])
    }

    fn tables(&self) -> impl DoubleEndedIterator<Item = Table> {
        self.0
            .iter()
            .filter_map(|name| Table::of(Name::parse(name)?.find_table()?))
    }

    fn latest(&self) -> Option<Name> {
        Name::parse(self.0.last()?)
    }

    /// A table that has taken the first name continues the history. Without any table, the result has an invalid OID.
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
    /// `None` stands for the accounts.
    people: Option<TableNames>,
    table: TableNames,
    columns: Vec<String>,
    /// The parent, and its columns that correspond to `columns`.
    parent: Option<(TableNames, Vec<String>)>,
    takes: Takes,
    is_nullable: bool,
    is_owned: bool,
    logs: Vec<(TableNames, EntryNames)>,
}

impl FormerLink {
    /// Describes a link of the present map, still without its logs.
    pub fn of(link: &Link, people: Option<Oid>) -> FormerLink {
        let names = |table| Some(TableNames::of(&Name::of(table)?));
        // Without its table, nothing can evaluate the condition that says which rows are meant.
        let needs_condition = link.action.is_none() && link.entry.condition.is_some();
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
            takes: if needs_condition {
                Takes::Nothing
            } else {
                link.takes()
            },
            is_nullable: link.is_nullable,
            is_owned: link.is_owned(),
            logs: Vec::new(),
        }
    }

    /// Stores the link, unless its logs are gone too.
    pub fn store(mut self, logs: &[(Oid, EntryNames)], ended_at: TimestampWithTimeZone) {
        self.logs = logs
            .iter()
            .filter_map(|(log, names)| Some((TableNames::of(&Name::of(*log)?), names.clone())))
            .collect();
        if !self.logs.is_empty() {
            state::as_owner_of(TABLE, || {
                written::<bool>(INSERT, &[ended_at.into(), argument::write(&self).into()])
            });
        }
    }

    fn serves(&self, people: Option<Oid>) -> bool {
        self.people.as_ref().map_or(people.is_none(), |names| {
            names.tables().any(|table| Some(table.oid) == people)
        })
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

    /// A former link reaches only into the logs of `owner`.
    fn into_link(self, at: i64, owner: Oid) -> Option<Link> {
        let logs = self.logs.iter().filter_map(|(log, names)| {
            let log = log
                .tables()
                .next_back()
                .filter(|log| catalog::has_privileges_of(owner, log.owner))?;
            let mut logged = LoggedTable::remembered(log.oid, names, at)?;
            logged.role = log.owner;
            Some(logged)
        });
        let mut ended = Ended {
            at,
            takes: self.takes,
            parent: None,
            logs: logs.collect(),
        };
        ended.logs.first()?;
        let entry = Entry {
            columns: [(self.columns.first()?.clone(), vec![Role::Key])].into(),
            ..Entry::default()
        };
        let mut link = Link::new(self.table.resolve(owner)?, entry, &ForeignKeys::default());
        if let Some((names, mut referenced)) = self.parent {
            let parent = names.resolve(owner)?;
            let key = parent.primary_key();
            // The parent's key was renamed since.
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

            ..link
        })
    }
}

struct StoredLink {
    id: Uuid,
    ended_at: i64,
    link: FormerLink,
}

fn read() -> Vec<StoredLink> {
    let rows = || {
        catalog::rows(READ, &[], |row| {
            let id = row.required(1)?;
            let ended_at = row.required::<TimestampWithTimeZone>(2)?.into_inner();
            Ok(serde_json::from_str(&row.required::<String>(3)?)
                .ok()
                .map(|link| StoredLink { id, ended_at, link }))
        })
    };
    state::as_owner_of(TABLE, rows)
        .into_iter()
        .flatten()
        .flatten()
        .collect()
}

/// Returns the former links of a table of people, or of the accounts.
pub fn of_people(people: Option<Oid>) -> Vec<Link> {
    // On Supabase, the owner of the accounts owns no log. The role that can write the former links reaches its own logs anyway.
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
    let own = read()
        .into_iter()
        .filter(|stored| stored.link.serves(people));
    own.filter_map(|stored| {
        owners
            .iter()
            .find_map(|owner| stored.link.clone().into_link(stored.ended_at, *owner))
    })
    .collect()
}

/// Adds former links to the present ones. A column that is on the map again follows its present rule.
pub fn add_to(links: &mut Vec<Link>, mut former: Vec<Link>) {
    for link in &mut former {
        if let Some(present) = links.iter().find(|present| present.column == link.column)
            && let Some(ended) = &mut link.ended
        {
            ended.takes = present.takes();
            link.entry.condition = present
                .entry
                .condition
                .clone()
                .filter(|_| present.action.is_none());
        }
    }
    links.extend(former);
}

/// Forgets the former links of one column, or of a whole table. Returns whether there was one.
pub fn forget(table: Oid, column: Option<&str>) -> bool {
    forget_if(|link| {
        // An `owned` entry was declared on the table that has the foreign key.
        let declared = link.parent.as_ref().filter(|_| link.is_owned);
        let (names, columns) = declared.map_or((&link.table, &link.columns), |(names, columns)| {
            (names, columns)
        });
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
        .filter(|stored| is_meant(&stored.link))
        .map(|stored| stored.id)
        .collect();
    !ids.is_empty()
        && state::as_owner_of(TABLE, || written::<bool>(DELETE, &[ids.into()])).is_some()
}

/// Adds the new names of renamed tables, given as pairs of the former name and the new one.
pub fn follow_renames(renamed: &[(Name, Name)]) {
    for StoredLink { id, mut link, .. } in read() {
        let before = argument::write(&link);
        for names in link.all_names() {
            let new = renamed
                .iter()
                .find(|(former, _)| names.0.contains(&former.to_string()));
            names.0.extend(new.map(|(_, new)| new.to_string()));
        }
        let after = argument::write(&link);
        if after != before {
            state::as_owner_of(TABLE, || {
                written::<bool>(UPDATE, &[id.into(), after.into()])
            });
        }
    }
}
