//! Derives the *default* links of the personal data map from foreign keys.
//!
//! After `declare_people('users')`, `users` is a *table of people*. `orders.user_id` then becomes a
//! direct link, and `items.order_id` a link through the parent `orders`, unless these columns were
//! declared explicitly. Defaults reflect every migration, and are open until they have an answer.

use super::case::{Declaration, LinkCase};
use super::column_names::{only_acts, refers_to};
use super::foreign_keys::{self, ColumnRef, ForeignKeys};
use super::link::Link;
use super::polymorphic;
use crate::attachment::store;
use crate::attachment::table::Table;
use crate::engines::person::spec::{Entry, Holds, Id, People};
use crate::pg::catalog;
use crate::pg::catalog::constraints::KeyAction;
use crate::text::table_name::spells_table;
use pgrx::pg_sys::Oid;
use std::collections::HashSet;

/// A table that was passed to `declare_people`, with the name and type of its primary key.
pub struct Declared {
    pub table: Table,
    pub key: String,
    pub id: Option<Id>,
}

pub fn declared() -> Vec<Declared> {
    let all = store::all::<People>().into_iter();
    let declared = all.filter_map(|one| {
        let key = one.typed::<People>()?.key.clone();
        Some(Declared {
            id: Id::of(one.table.column(&key)?.base_type),
            table: one.table,
            key,
        })
    });
    declared.collect()
}

/// Returns the declared tables of people, followed by `None` for `auth.users` if that table exists.
pub fn all_people() -> Vec<Option<Oid>> {
    let declared = declared().into_iter().map(|people| Some(people.table.oid));
    declared
        .chain(catalog::find("auth", "users").map(|_| None))
        .collect()
}

/// Returns the key column of a declared table of people.
pub fn key_of(people: Oid) -> Option<ColumnRef> {
    store::read(people).map(|People { key, .. }| ColumnRef::new(people, &key))
}

/// Returns, for each table of people, its primary key and all columns that reference it through a
/// chain of foreign keys. The second result is the corresponding set for `auth.users.id`.
fn id_columns(
    all: &[Declared],
    keys: &ForeignKeys,
) -> (Vec<HashSet<ColumnRef>>, HashSet<ColumnRef>) {
    let holders =
        |people: &Declared| keys.id_columns(ColumnRef::new(people.table.oid, &people.key));
    let accounts =
        catalog::find("auth", "users").map(|table| keys.id_columns(ColumnRef::new(table, "id")));
    (
        all.iter().map(holders).collect(),
        accounts.unwrap_or_default(),
    )
}

/// Checks whether foreign keys lead from the column to the id of a person or of an account.
pub fn holds_ids(column: &ColumnRef, keys: &ForeignKeys) -> bool {
    let (holders, accounts) = id_columns(&declared(), keys);
    accounts.contains(column) || holders.iter().any(|ids| ids.contains(column))
}

/// Sets `Link::people` in each direct link to the tables of people whose ids the column contains. A
/// column without a foreign key has the table that its declaration has stored.
pub fn assign_people(links: &mut [Link], all: &[Declared], keys: &ForeignKeys) {
    let (holders, accounts) = id_columns(all, keys);
    for link in links
        .iter_mut()
        .filter(|link| link.entry.holds == Holds::Person)
    {
        let referring = all
            .iter()
            .zip(&holders)
            .filter(|(_, ids)| ids.contains(&link.column));
        link.people = referring.map(|(people, _)| people.table.oid).collect();
        link.is_of_accounts = link.people.is_empty() || accounts.contains(&link.column);

        if let Some(action) = link.action
            && !link.people.is_empty()
        {
            link.entry
                .erasure
                .get_or_insert(foreign_keys::describe_on_delete(action));
        }
        if link.people.is_empty() && link.action.is_none() {
            link.people = people_without_key(link, all);
        }
    }
}

/// Appends the default links of all tables of people to `links`, which contains the declared ones.
/// `plain` has the answers that `declare_people` has stored.
pub fn add(links: &mut Vec<Link>, plain: &[Link], all: &[Declared], keys: &ForeignKeys) {
    assign_people(links, all, keys);

    let (holders, accounts) = id_columns(all, keys);
    let mut keys_to_people: HashSet<_> =
        holders.iter().flatten().chain(&accounts).cloned().collect();
    // A foreign key may refer to a person by another unique column, such as the name.
    let is_people = |table: Oid| all.iter().any(|people| people.table.oid == table);
    let by_name = keys
        .iter()
        .filter(|one| one.is_alone && is_people(one.parent.table));
    keys_to_people.extend(by_name.map(|one| one.child.clone()));

    // `holds => 'nobody'` on a primary key makes the map ignore the whole table. Cancel that if the
    // table has gained a foreign key to people since the declaration.
    for link in links.iter_mut() {
        if let Some(known) = &link.entry.known_keys {
            let is_new = |column: &ColumnRef| {
                column.table == link.table.oid
                    && *column != link.column
                    && !known.contains(&column.name)
            };
            if link.ignores_table() && keys_to_people.iter().any(is_new) {
                link.case = LinkCase::Declared(Declaration::Kept);
            }
        }
    }

    let ignored_tables: Vec<_> = links
        .iter()
        .filter(|link| link.ignores_table())
        .map(|link| link.table.oid)
        .collect();
    for link in links
        .iter()
        .filter(|link| link.entry.holds == Holds::Nobody)
    {
        keys_to_people.remove(&link.column);
    }

    for (people, holders) in all.iter().zip(&holders) {
        let mut defaults = Defaults {
            links,
            plain,
            people,
            keys,
            keys_to_people: &keys_to_people,
            ignored_tables: &ignored_tables,
        };
        defaults.add_direct_links(holders);
        while defaults.add_children() || defaults.add_typed_links() {}
    }
}

/// Returns the tables of people that a column without a foreign key can reference: those with the
/// same owner and a compatible id type.
pub fn candidates<'a>(link: &Link, all: &'a [Declared]) -> Vec<&'a Declared> {
    let own = link
        .table
        .column(&link.column.name)
        .and_then(|column| Id::of(column.base_type));
    let fits = |people: &&Declared| {
        people.table.owner == link.table.owner && (own == Some(Id::Text) || own == people.id)
    };
    all.iter().filter(fits).collect()
}

/// Returns the tables of people that a column without a foreign key references.
///
/// A declaration stores the table, so that a later rename or a second table changes nothing. Without
/// one, all candidates with uuids count, because those are globally unique. But id 7 may exist in
/// both `users` and `admins`, so the column's name (`admin_id`) or its condition
/// (`owner_type = 'Admin'`) must then name one of them.
fn people_without_key(link: &Link, all: &[Declared]) -> Vec<Oid> {
    let mut fitting = candidates(link, all);
    let has_uuids = |people: &Declared| people.id == Some(Id::Uuid);
    if let Some(stored) = &link.entry.people {
        fitting.retain(|people| people.table.name.to_string() == *stored);
    } else if fitting.iter().filter(|people| !has_uuids(people)).count() > 1 {
        let condition = link.entry.condition.as_deref().unwrap_or_default();
        let is_named = |people: &&&Declared| {
            let table = &people.table.name.relation;
            let mut literals = condition.split('\'').skip(1).step_by(2);
            refers_to(&link.column.name, table) || literals.any(|one| spells_table(one, table))
        };
        let named: Vec<_> = fitting
            .iter()
            .filter(is_named)
            .map(|one| one.table.oid)
            .collect();
        fitting.retain(|people| has_uuids(people) || named == [people.table.oid]);
    }
    fitting.iter().map(|people| people.table.oid).collect()
}

struct Defaults<'a> {
    links: &'a mut Vec<Link>,
    plain: &'a [Link],
    people: &'a Declared,
    keys: &'a ForeignKeys,
    /// The columns that identify a person in any table of people or in `auth.users`. If a table has
    /// several, such as `sender_id` and `recipient_id`, the owner of its rows is ambiguous.
    keys_to_people: &'a HashSet<ColumnRef>,
    /// The tables whose primary key is declared with `holds => 'nobody'`. They get no default
    /// links.
    ignored_tables: &'a [Oid],
}

impl Defaults<'_> {
    fn add_direct_links(&mut self, holders: &HashSet<ColumnRef>) {
        let people = self.people.table.oid;
        let indirect = self.keys_through_one_to_one(holders);

        for column in self.keys_to_people {
            let holds = match self.keys.parent(column) {
                _ if holders.contains(column) => Holds::Person,
                Some(parent) if parent.table == people => Holds::Parent,
                _ => continue,
            };
            let is_own_row = || {
                Table::of(column.table)
                    .is_some_and(|table| table.primary_key() == [column.name.clone()])
            };
            let others = indirect
                .iter()
                .filter(|other| other.table == column.table)
                .count();
            let is_shared = self.count_keys_to_people(column.table) + others > 1 && !is_own_row();
            self.add(column, holds, is_shared);
        }

        for column in &indirect {
            if self.count_keys_to_people(column.table) > 0 {
                self.add(column, Holds::Parent, true);
            }
        }
    }

    /// Finds the foreign keys to tables with at most one row per person. If `logins.user_id` is
    /// unique, `posts.login_id` identifies a person just as a key to `users` does.
    fn keys_through_one_to_one(&self, holders: &HashSet<ColumnRef>) -> Vec<ColumnRef> {
        let unique = holders.iter().filter(|column| column.is_unique());
        let identities: Vec<_> = unique.map(|column| column.table).collect();
        let keys = self
            .keys
            .iter()
            .filter(|key| key.is_alone && identities.contains(&key.parent.table));
        keys.map(|key| key.child.clone())
            .filter(|column| !self.keys_to_people.contains(column))
            .collect()
    }

    /// Extends the map by one level of child tables: once `orders` is mapped, it adds
    /// `items.order_id`. Returns false if there was nothing to add.
    fn add_children(&mut self) -> bool {
        let people = self.people.table.oid;
        let mut has_grown = false;
        let reached = self.links.iter().filter(|link| link.leads_to(Some(people)));
        let is_deleted = |link: &Link| link.erases_children() || link.table.oid == people;
        let reached: Vec<_> = reached
            .map(|link| (link.table.oid, is_deleted(link)))
            .collect();

        for link in self
            .links
            .iter_mut()
            .filter(|link| !link.leads_to(Some(people)))
        {
            if link
                .parent
                .as_ref()
                .is_some_and(|parent| reached.iter().any(|(table, _)| *table == parent.table))
            {
                link.people.push(people);
                has_grown = true;
            }
        }

        for key in self
            .keys
            .iter()
            .filter(|key| key.action != KeyAction::Reset && !key.is_temporal)
        {
            // Skip a column that is mapped already, and a table with its own link to an owner: a
            // comment belongs to its `author_id`, and not to the author of its parent post.
            let is_named = |link: &Link| {
                link.column == key.child
                    || link.table.oid == key.child.table
                        && link.entry.holds == Holds::Person
                        && !link.is_acting()
            };
            if reached.contains(&(key.parent.table, true))
                && !self.has_owning_key(key.child.table)
                && self.keys.represents_key(key)
                && !self.links.iter().any(is_named)
                && !key.is_optional()
            {
                has_grown |= self.add(&key.child, Holds::Parent, false);
            }
        }
        has_grown
    }

    /// Adds a link from each answered polymorphic key to each exported table that it can reference.
    /// Returns false if there was nothing to add.
    fn add_typed_links(&mut self) -> bool {
        let people = self.people.table.oid;
        let is_key = |link: &&Link| link.entry.follows_types && !link.is_typed();
        let is_parent = |link: &&Link| link.entry.exported && link.leads_to(Some(people));

        let mut added = Vec::<Link>::new();
        for key in self.links.iter().filter(is_key) {
            for Link { table, .. } in self.links.iter().filter(is_parent) {
                let is_same = |link: &Link| link.column == key.column && link.is_child_of(table);
                // A key that holds a person's id has its own condition for a table of people.
                let is_covered = key.entry.holds == Holds::Person && key_of(table.oid).is_some();
                if !is_covered && !self.links.iter().chain(&added).any(is_same) {
                    added.extend(polymorphic::typed_link(key, table));
                }
            }
        }

        let has_grown = !added.is_empty();
        self.links.extend(added);
        has_grown
    }

    /// Checks whether the table has a key to people that may identify the row's owner, such as
    /// `author_id`. A non-cascading key like `updated_by` does not count.
    fn has_owning_key(&self, table: Oid) -> bool {
        let acts = |column: &ColumnRef| match self.links.iter().find(|link| link.column == *column)
        {
            Some(link) => link.is_acting(),
            None => only_acts(&column.name) && self.keys.action(column) != Some(KeyAction::Cascade),
        };
        self.keys_to_people
            .iter()
            .any(|column| column.table == table && !acts(column))
    }

    fn count_keys_to_people(&self, table: Oid) -> usize {
        self.keys_to_people
            .iter()
            .filter(|column| column.table == table)
            .count()
    }

    /// Adds a default link for the column. Returns false if the column already has a link, or if
    /// its table was dropped or declared free of personal data.
    fn add(&mut self, column: &ColumnRef, holds: Holds, is_one_of_several: bool) -> bool {
        let people = &self.people.table;
        if let Some(link) = self
            .links
            .iter_mut()
            .find(|link| link.column == *column && !link.is_owned())
        {
            if link.is_default() && !link.leads_to(Some(people.oid)) {
                link.people.push(people.oid);
            }
            return false;
        }
        let Some(table) =
            Table::of(column.table).filter(|table| !self.ignored_tables.contains(&table.oid))
        else {
            return false;
        };

        let is_key = *column == ColumnRef::new(people.oid, &self.people.key);
        let mut link = Link::of_default(table, &column.name, holds, self.keys);
        link.people = vec![people.oid];
        link.entry.exported = false;
        link.is_one_of_several = is_one_of_several;

        let plain = self.plain.iter().find(|plain| plain.column == *column);
        if link.table.owner != people.owner {
            link.case = LinkCase::OtherOwner;
        } else if let Some(plain) = plain.filter(|_| link.is_direct()) {
            link.case = LinkCase::Plain;
            link.entry = Entry {
                holds,
                ..plain.entry.clone()
            };
        } else if link.table.oid == people.oid && !is_key {
            link.case = LinkCase::WithinPeople;
        } else {
            link.case = LinkCase::Open;
        }

        let action = link.action.filter(|_| !is_key);
        let action = action.unwrap_or(KeyAction::Cascade);
        link.entry.erasure = Some(foreign_keys::describe_on_delete(action));
        self.links.push(link);
        true
    }
}
