//! An entry of the map together with its table, and with the people to whom it leads.

use super::foreign_keys::{Action, ForeignKeys, Parent, Place};
use super::spec::{Entry, Holds};
use crate::attachment::table::Table;
use pgrx::pg_sys::Oid;

#[derive(Clone)]
pub struct Link {
    pub table: Table,
    pub entry: Entry,
    /// The key column of the entry.
    pub place: Place,
    /// The effect of the key column's foreign key, if it has one.
    pub action: Option<Action>,
    /// The foreign key of a `parent` entry.
    pub parent: Option<Parent>,
    /// The declared tables of people to which the entry leads.
    pub people: Vec<Oid>,
    /// `export_person` reads the entry.
    pub is_of_accounts: bool,
    /// `declare_people` implies the entry, and the owner has declared none for its column.
    pub is_default: bool,
    /// The reason why a default keeps the rows from the export.
    pub withheld: Option<&'static str>,
}

impl Link {
    pub fn new(table: Table, entry: Entry, keys: &ForeignKeys) -> Link {
        let place = (table.oid, entry.key());
        Link {
            action: keys.action(&place),
            parent: keys.parent(&place).filter(|_| entry.holds == Holds::Parent),
            table,
            entry,
            place,
            people: Vec::new(),
            is_of_accounts: true,
            is_default: false,
            withheld: None,
        }
    }

    /// Checks whether the entry belongs to a declared table of people, or to the accounts if `people` is `None`.
    pub fn serves(&self, people: Option<Oid>) -> bool {
        people.map_or(self.is_of_accounts, |people| self.people.contains(&people))
    }

    pub fn is_child_of(&self, table: Oid) -> bool {
        self.parent
            .as_ref()
            .is_some_and(|parent| parent.table == table)
    }

    /// Checks whether the foreign key keeps a row from outliving the row that it refers to.
    pub fn is_dependent(&self) -> bool {
        self.action.is_some_and(|action| action != Action::Clears)
    }
}
