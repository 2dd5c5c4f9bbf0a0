//! Works out the entries that a declared table of people implies. They are never stored, so they follow each migration.

use super::column_names::only_acts;
use super::foreign_keys::{self, ForeignKeys, Place};
use super::link::{Link, Takes};
use super::spec::{Holds, Id, People};
use crate::attachment::store;
use crate::attachment::table::Table;
use crate::pg::catalog;
use crate::pg::catalog::constraints::KeyAction;
use pgrx::pg_sys::Oid;
use std::collections::HashSet;

const ACTING: &str = "the name says that the person only acted on the row";
const SEVERAL: &str = "the person is one of several parties";
const OTHER_OWNER: &str = "the table has another owner";
pub const INDIRECT: &str = "the rows refer to the person only through another table";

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
            link.people = by_type(link, all);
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
    let freed = Vec::from_iter(
        links
            .iter()
            .filter(|link| link.frees_table())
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
fn by_type(link: &Link, all: &[Declared]) -> Vec<Oid> {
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
        fitting.retain(|people| people.id == Some(Id::Uuid));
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
            self.add(place, holds, is_shared.then_some(SEVERAL));
        }
        for place in &indirect {
            if self.parties_of(place.0) > 0 {
                self.add(place, Holds::Parent, Some(SEVERAL));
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
        let is_deleted = |link: &Link| {
            let goes = link.is_dependent() || link.action.is_none();
            goes && link.takes() != Takes::Nothing || link.table.oid == people
        };
        let reached = Vec::from_iter(reached.map(|link| (link.table.oid, is_deleted(link))));
        for link in self
            .links
            .iter_mut()
            .filter(|link| !link.serves(Some(people)))
        {
            if reached.iter().any(|(table, _)| link.is_child_of(*table)) {
                link.people.push(people);
                has_grown = true;
            }
        }
        for key in self
            .keys
            .0
            .iter()
            .filter(|key| key.action != KeyAction::Reset)
        {
            // The rows of a table that names people itself are those people's.
            let is_named = |link: &Link| {
                link.place == key.from
                    || link.table.oid == key.from.0 && link.entry.holds == Holds::Person
            };
            if reached.contains(&(key.to.0, true))
                && self.parties_of(key.from.0) == 0
                && self.keys.leads(key)
                && !self.links.iter().any(is_named)
            {
                has_grown |= self.add(&key.from, Holds::Parent, Some(INDIRECT));
            }
        }
        has_grown
    }

    fn parties_of(&self, table: Oid) -> usize {
        self.parties.iter().filter(|place| place.0 == table).count()
    }

    /// Returns false if the column has an entry already.
    fn add(&mut self, place: &Place, holds: Holds, withheld: Option<&'static str>) -> bool {
        let people = &self.people.table;
        if let Some(link) = self.links.iter_mut().find(|link| link.place == *place) {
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
            .then_some(OTHER_OWNER)
            .or(withheld);
        let mut link = Link::of_default(table, &place.1, holds, self.keys);
        let is_key = *place == (people.oid, self.people.key.clone());
        let action = link
            .action
            .filter(|_| !is_key)
            .unwrap_or(KeyAction::Cascade);
        let outlives = action != KeyAction::Cascade && withheld != Some(INDIRECT);
        link.only_acts = outlives && only_acts(&place.1);
        link.has_company = withheld.is_some();
        link.withheld = match withheld {
            Some(OTHER_OWNER) => withheld,
            _ if link.only_acts => Some(ACTING),
            _ => withheld,
        };
        link.doubt = match link.withheld {
            Some(ACTING) => Some("names a person who may only have acted on the row"),
            Some(SEVERAL) if link.is_nullable => Some("names one of several parties"),
            None if link.is_nullable && outlives => Some("has rows that can outlive the person"),
            _ => None,
        };
        link.entry.exported = link.withheld.is_none();
        link.entry.erasure = Some(foreign_keys::sentence(action));
        link.people = vec![people.oid];
        self.links.push(link);
        true
    }
}
