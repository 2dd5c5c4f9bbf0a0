//! An entry of the map together with its table, and with the people to whom it leads.

use super::column_names::only_acts;
use super::foreign_keys::{ForeignKeys, Parent, Place};
use super::spec::{Entry, Holds, Role};
use crate::attachment::secrets;
use crate::attachment::table::Table;
use crate::pg::catalog::constraints::KeyAction;
use crate::pg::catalog::quote_literal;
use pgrx::pg_sys::Oid;
use std::collections::BTreeMap;

/// The rows of a link whose entries an erasure takes.
#[derive(Clone, Copy, PartialEq)]
pub enum Takes {
    Nothing,
    Deleted,
    /// Deleted rows, and live ones that still name the person.
    Named,
    /// Also live rows that named the person last.
    All,
}

#[derive(Clone)]
pub struct Link {
    pub table: Table,
    pub entry: Entry,
    /// The key column of the entry.
    pub place: Place,
    /// The effect of the key column's foreign key, if it has one.
    pub action: Option<KeyAction>,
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
    /// The reason why a default is uncertain, as the end of a sentence about the column.
    pub doubt: Option<&'static str>,
    /// The key column's name says that the person only acted on the row. Only a default has this.
    pub only_acts: bool,
    pub is_nullable: bool,
    /// The default is withheld for another reason than the name, too.
    pub has_company: bool,
}

impl Link {
    pub fn new(table: Table, entry: Entry, keys: &ForeignKeys) -> Link {
        let place = (table.oid, entry.key());
        let declared = || {
            let parent = Table::parse(entry.parent.as_ref()?)?;
            let [key] = <[String; 1]>::try_from(parent.primary_key()).ok()?;
            Some(Parent {
                table: parent.oid,
                own: vec![entry.key()],
                referenced: vec![key],
            })
        };
        Link {
            action: keys.action(&place),
            parent: declared()
                .or_else(|| keys.parent(&place))
                .filter(|_| entry.holds == Holds::Parent),
            is_of_accounts: entry.holds != Holds::Nobody,
            table,
            entry,
            place,
            people: Vec::new(),
            is_default: false,
            withheld: None,
            doubt: None,
            only_acts: false,
            is_nullable: false,
            has_company: false,
        }
    }

    /// Returns a default that exports the rows without their secrets, and has no people yet.
    pub fn of_default(table: Table, key: &str, holds: Holds, keys: &ForeignKeys) -> Link {
        let secrets = secrets::suspects(table.oid, &[]).into_iter();
        let mut columns = BTreeMap::from_iter(secrets.map(|name| (name, vec![Role::Excluded])));
        columns.insert(key.to_owned(), vec![Role::Key]);
        let entry = Entry {
            trigger: String::new(),
            columns,
            holds,
            exported: true,
            condition: None,
            erasure: None,
            stays: false,
            accepted: Vec::new(),
            parent: None,
        };
        Link {
            is_of_accounts: false,
            is_default: true,
            is_nullable: table.column(key).is_some_and(|key| !key.not_null),
            ..Link::new(table, entry, keys)
        }
    }

    /// Returns the call that declares the column. An entry replaces the whole default, so the call repeats its secrets.
    pub fn call(&self, exported: bool) -> String {
        let (table, key) = (self.table.literal(), quote_literal(&self.place.1));
        let mut call = format!("declare_personal_data({table}, {key}");
        if self.parent.is_some() {
            call += ", holds => 'parent'";
        }
        let secrets = self.entry.columns_with(Role::Excluded);
        if !exported {
            call += ", exported => false";
        } else if !secrets.is_empty() {
            let names = Vec::from_iter(secrets.iter().map(|name| quote_literal(name)));
            call += &format!(", exclude => ARRAY[{}]", names.join(", "));
        }
        call + ")"
    }

    /// Returns the call after which the column neither exports nor erases a row.
    pub fn call_that_keeps(&self) -> String {
        let call = self.call(false);
        let open = call.strip_suffix(')').unwrap_or(&call);
        format!("{open}, stays => true, erasure => 'The entries stay.')")
    }

    pub fn takes(&self) -> Takes {
        let clears = self.action == Some(KeyAction::Reset);
        match self.entry.exported {
            _ if self.entry.stays || self.entry.holds == Holds::Nobody => Takes::Nothing,
            true if clears || !self.is_default => Takes::All,
            true => Takes::Named,
            false if clears || self.only_acts && self.is_nullable => Takes::Nothing,
            false => Takes::Deleted,
        }
    }

    /// Checks whether the children of the link's rows go with the person too.
    pub fn leads_on(&self) -> bool {
        let stays_own = self.entry.stays && !only_acts(&self.place.1);
        self.takes() != Takes::Nothing || stays_own || self.parent.is_some()
    }

    /// Checks whether the entry says that its whole table has nobody's rows.
    pub fn frees_table(&self) -> bool {
        self.entry.holds == Holds::Nobody && self.table.primary_key().first() == Some(&self.place.1)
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
        self.action.is_some_and(|action| action != KeyAction::Reset)
    }
}
