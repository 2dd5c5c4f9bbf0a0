//! Works out the entries that a declared table of people implies. They are never stored, so they follow each migration.

use super::column_names::{model_of, only_acts, refers_to};
use super::foreign_keys::{self, ForeignKeys, Place};
use super::link::{Link, Withheld};
use crate::attachment::secrets::table_looks_secret;
use crate::attachment::store;
use crate::attachment::table::Table;
use crate::engines::person::spec::{Holds, Id, People};
use crate::pg::catalog;
use crate::pg::catalog::constraints::KeyAction;
use pgrx::pg_sys::Oid;
use std::collections::HashSet;

/// A declared table of people.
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

/// Returns the declared tables of people, and `None` for the accounts if the database has them.
pub fn all_people() -> Vec<Option<Oid>> {
    let declared = declared().into_iter().map(|people| Some(people.table.oid));
    declared
        .chain(catalog::find("auth", "users").map(|_| None))
        .collect()
}

/// Returns the key column of a declared table of people.
pub fn key_of(people: Oid) -> Option<Place> {
    store::read(people).map(|People { key }| (people, key))
}

/// Returns the columns that hold the ids of each declared table, and those that hold the ids of accounts.
fn holders(all: &[Declared], keys: &ForeignKeys) -> (Vec<HashSet<Place>>, HashSet<Place>) {
    let holders = |people: &Declared| keys.holders((people.table.oid, people.key.clone()));
    let accounts = catalog::find("auth", "users").map(|table| keys.holders((table, "id".into())));
    (
        all.iter().map(holders).collect(),
        accounts.unwrap_or_default(),
    )
}

/// Notes in each link that holds ids whose ids they are.
pub fn assign(links: &mut [Link], all: &[Declared], keys: &ForeignKeys) {
    let (holders, accounts) = holders(all, keys);
    for link in links
        .iter_mut()
        .filter(|link| link.entry.holds == Holds::Person)
    {
        let referring = all
            .iter()
            .zip(&holders)
            .filter(|(_, ids)| ids.contains(&link.place));
        link.people = referring.map(|(people, _)| people.table.oid).collect();
        link.is_of_accounts = link.people.is_empty() || accounts.contains(&link.place);
        if let Some(action) = link.action.filter(|_| !link.people.is_empty()) {
            link.entry
                .erasure
                .get_or_insert(foreign_keys::sentence(action));
        }
        if link.people.is_empty() && link.action.is_none() {
            link.people = by_type(link, all, &holders);
        }
    }
}

/// Completes the declared links with the defaults.
pub fn add(links: &mut Vec<Link>, all: &[Declared], keys: &ForeignKeys) {
    assign(links, all, keys);
    let (holders, accounts) = holders(all, keys);
    let mut parties: HashSet<_> = holders.iter().flatten().chain(&accounts).cloned().collect();
    // A foreign key may refer to a person by another unique column, such as the name.
    let is_people = |table: Oid| all.iter().any(|people| people.table.oid == table);
    let by_name = keys
        .0
        .iter()
        .filter(|one| one.is_alone && is_people(one.to.0));
    parties.extend(by_name.map(|one| one.from.clone()));
    // A table stops being nobody's when it gains a key to people.
    for link in links.iter_mut() {
        if let Some(known) = &link.entry.known_keys {
            let is_new = |place: &Place| {
                place.0 == link.table.oid && *place != link.place && !known.contains(&place.1)
            };
            link.frees_table &= !parties.iter().any(is_new);
        }
    }
    let freed = Vec::from_iter(
        links
            .iter()
            .filter(|link| link.frees_table)
            .map(|link| link.table.oid),
    );
    for link in links
        .iter()
        .filter(|link| link.entry.holds == Holds::Nobody)
    {
        parties.remove(&link.place);
    }
    for (people, holders) in all.iter().zip(&holders) {
        let mut defaults = Defaults {
            links,
            people,
            keys,
            parties: &parties,
            freed: &freed,
        };
        defaults.add_parties(holders);
        while defaults.add_children() {}
    }
}

/// Finds the people of a column without a foreign key. Only a uuid is unique across several tables of people.
/// Otherwise the name decides, or else the model in a condition, or else a foreign key of the same name.
fn by_type(link: &Link, all: &[Declared], holders: &[HashSet<Place>]) -> Vec<Oid> {
    let own = link
        .table
        .column(&link.place.1)
        .and_then(|column| Id::of(column.base_type));
    let fits = |people: &&Declared| {
        people.table.owner == link.table.owner && (own == Some(Id::Text) || own == people.id)
    };
    let mut fitting = Vec::from_iter(all.iter().filter(fits));
    if fitting
        .iter()
        .filter(|people| people.id != Some(Id::Uuid))
        .count()
        > 1
    {
        let condition = link.entry.condition.as_deref().unwrap_or_default();
        let has_namesake = |people: &Declared| {
            let own = all
                .iter()
                .zip(holders)
                .filter(|(one, _)| one.table.oid == people.table.oid);
            own.flat_map(|(_, places)| places)
                .any(|place| place.1 == link.place.1)
        };
        let tests: [&dyn Fn(&Declared) -> bool; 3] = [
            &|people| refers_to(&link.place.1, &people.table.name.relation),
            &|people| condition.contains(&format!("'{}'", model_of(&people.table.name.relation))),
            &has_namesake,
        ];
        let named = tests.iter().find_map(|test| {
            match Vec::from_iter(fitting.iter().filter(|people| test(people)))[..] {
                [people] => Some(people.table.oid),
                _ => None,
            }
        });
        fitting.retain(|people| people.id == Some(Id::Uuid) || Some(people.table.oid) == named);
    }
    fitting.iter().map(|people| people.table.oid).collect()
}

/// Adds the defaults of one table of people.
struct Defaults<'a> {
    links: &'a mut Vec<Link>,
    people: &'a Declared,
    keys: &'a ForeignKeys,
    /// The columns that refer to a person of any table.
    parties: &'a HashSet<Place>,
    /// The tables that are declared to have nobody's rows.
    freed: &'a [Oid],
}

impl Defaults<'_> {
    fn add_parties(&mut self, holders: &HashSet<Place>) {
        let people = self.people.table.oid;
        let indirect = self.through_second_identity(holders);
        for place in self.parties {
            let holds = match self.keys.parent(place) {
                _ if holders.contains(place) => Holds::Person,
                Some(parent) if parent.table == people => Holds::Parent,
                _ => continue,
            };
            let is_own_row =
                || Table::of(place.0).is_some_and(|table| table.primary_key() == [place.1.clone()]);
            let others = indirect.iter().filter(|other| other.0 == place.0).count();
            let is_shared = self.parties_of(place.0) + others > 1 && !is_own_row();
            self.add(place, holds, is_shared.then_some(Withheld::Several));
        }
        for place in &indirect {
            if self.parties_of(place.0) > 0 {
                self.add(place, Holds::Parent, Some(Withheld::Several));
            }
        }
    }

    /// Finds the foreign keys to tables with at most one row for each person, such as logins. They name a person too.
    fn through_second_identity(&self, holders: &HashSet<Place>) -> Vec<Place> {
        let is_unique = |(table, column): &&Place| {
            let keys = Table::of(*table).map(|table| table.unique_keys(None));
            keys.is_some_and(|keys| keys.iter().any(|key| key.iter().eq([column])))
        };
        let identities = Vec::from_iter(holders.iter().filter(is_unique).map(|place| place.0));
        let keys = self
            .keys
            .0
            .iter()
            .filter(|key| key.is_alone && identities.contains(&key.to.0));
        keys.map(|key| key.from.clone())
            .filter(|place| !self.parties.contains(place))
            .collect()
    }

    /// Goes one step down from the tables that lead to the people. Returns whether it found anything.
    fn add_children(&mut self) -> bool {
        let (people, mut has_grown) = (self.people.table.oid, false);
        let reached = self.links.iter().filter(|link| link.serves(Some(people)));
        let is_deleted = |link: &Link| link.takes_children() || link.table.oid == people;
        let reached = Vec::from_iter(reached.map(|link| (link.table.oid, is_deleted(link))));
        for link in self
            .links
            .iter_mut()
            .filter(|link| !link.serves(Some(people)))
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
            .0
            .iter()
            .filter(|key| key.action != KeyAction::Reset && !key.is_temporal)
        {
            // The rows of a table that names people itself are those people's.
            let is_named = |link: &Link| {
                link.place == key.from
                    || link.table.oid == key.from.0
                        && link.entry.holds == Holds::Person
                        && !link.is_acting()
            };
            if reached.contains(&(key.to.0, true))
                && !self.has_party_that_owns(key.from.0)
                && self.keys.leads(key)
                && !self.links.iter().any(is_named)
            {
                has_grown |= self.add(&key.from, Holds::Parent, Some(Withheld::Indirect));
            }
        }
        has_grown
    }

    /// Checks whether the table names a person otherwise than by acting keys.
    fn has_party_that_owns(&self, table: Oid) -> bool {
        let acts = |place: &Place| match self.links.iter().find(|link| link.place == *place) {
            Some(link) => link.is_acting(),
            None => only_acts(&place.1) && self.keys.action(place) != Some(KeyAction::Cascade),
        };
        self.parties
            .iter()
            .any(|place| place.0 == table && !acts(place))
    }

    fn parties_of(&self, table: Oid) -> usize {
        self.parties.iter().filter(|place| place.0 == table).count()
    }

    /// Returns false if the column has an entry already.
    fn add(&mut self, place: &Place, holds: Holds, withheld: Option<Withheld>) -> bool {
        let people = &self.people.table;
        if let Some(link) = self
            .links
            .iter_mut()
            .find(|link| link.place == *place && !link.is_owned)
        {
            if link.is_default && !link.serves(Some(people.oid)) {
                link.people.push(people.oid);
            }
            return false;
        }
        let Some(table) = Table::of(place.0).filter(|table| !self.freed.contains(&table.oid))
        else {
            return false;
        };
        let withheld = (table.owner != people.owner)
            .then_some(Withheld::OtherOwner)
            .or(withheld);
        let mut link = Link::of_default(table, &place.1, holds, self.keys);
        let is_key = *place == (people.oid, self.people.key.clone());
        let action = link
            .action
            .filter(|_| !is_key)
            .unwrap_or(KeyAction::Cascade);
        let outlives = action != KeyAction::Cascade && withheld != Some(Withheld::Indirect);
        link.only_acts = outlives && only_acts(&place.1);
        link.has_company = withheld.is_some();
        link.withheld = match withheld {
            Some(Withheld::OtherOwner) => withheld,
            _ if link.only_acts => Some(Withheld::Acting),
            None if !is_key && table_looks_secret(&link.table) => Some(Withheld::Secret),
            _ => withheld,
        };
        link.entry.exported = link.withheld.is_none();
        link.entry.erasure = Some(foreign_keys::sentence(action));
        link.people = vec![people.oid];
        self.links.push(link);
        true
    }
}
