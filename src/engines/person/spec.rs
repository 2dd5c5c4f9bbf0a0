//! The arguments of the triggers that store an entry of the map, and a table of people.

use crate::attachment::{argument, secrets};
use crate::error::{self, person as errors};
use crate::pg::catalog::type_name;
use pgrx::pg_sys::{self, Oid};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The argument of the trigger on a table of people.
#[derive(Clone, Default, Serialize, Deserialize)]
pub struct People {
    pub key: String,
}

/// The kinds of types that hold people's ids.
#[derive(Clone, Copy, PartialEq)]
pub enum Id {
    Uuid,
    Integer,
    Text,
}

impl Id {
    /// Checks whether a text from a log can be cast to this kind. An earlier column of the same name may have had another.
    pub fn accepts(self, text: &str) -> bool {
        match self {
            Id::Uuid => uuid::Uuid::try_parse(text).is_ok(),
            Id::Integer => text.parse::<i64>().is_ok(),
            Id::Text => true,
        }
    }

    pub fn of(base_type: Oid) -> Option<Id> {
        match base_type {
            pg_sys::UUIDOID | pg_sys::UUIDARRAYOID => Some(Id::Uuid),
            pg_sys::INT2OID | pg_sys::INT4OID | pg_sys::INT8OID => Some(Id::Integer),
            pg_sys::TEXTOID | pg_sys::VARCHAROID | pg_sys::BPCHAROID => Some(Id::Text),
            other => type_name(other, -1)
                .ends_with(".citext")
                .then_some(Id::Text),
        }
    }
}

/// An entry of the map: the argument of its trigger.
#[derive(Clone, Default, Serialize, Deserialize)]
pub struct Entry {
    /// The name of the trigger. The entry of a renamed column keeps it.
    #[serde(skip)]
    pub trigger: String,
    pub columns: BTreeMap<String, Vec<Role>>,
    pub holds: Holds,
    pub exported: bool,
    pub condition: Option<String>,
    pub erasure: Option<String>,
    pub stays: bool,
    /// The exported columns that looked like secrets at the last create call.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub accepted: Vec<String>,
    /// The table of `declare_parent`, as SQL writes it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub parent: Option<String>,
    /// The column is not named like an id, but the owner has repeated the call, or has answered a
    /// question of the health check with it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub confirmed: bool,
    /// For a table of nobody's rows, the columns that were in foreign keys at the call. Release 0.5.0 stored none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub known_keys: Option<Vec<String>>,
}

/// The part that a column plays in an entry.
#[derive(Clone, Copy, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Role {
    Key,
    Excluded,
    Covered,
    Date,
}

/// The way in which an entry's key column refers to a person.
#[derive(Clone, Copy, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Holds {
    #[default]
    Person,
    Address,
    Parent,
    /// The row that the column refers to belongs to this row.
    Owned,
    Copy,
    Nobody,
}

impl Holds {
    pub fn named(name: &str) -> Holds {
        let unknown = |_| {
            error::raise(errors::unknown_choice(
                "holds",
                name,
                "person, address, parent, owned, copy and nobody",
            ))
        };
        serde_json::from_value(name.into()).unwrap_or_else(unknown)
    }

    pub fn name(self) -> String {
        argument::write(&self).replace('"', "")
    }
}

impl Entry {
    pub fn columns_with(&self, role: Role) -> Vec<String> {
        let columns = self
            .columns
            .iter()
            .filter(|(_, roles)| roles.contains(&role));
        columns.map(|(name, _)| name.clone()).collect()
    }

    /// Returns the exported columns that may be secrets.
    pub fn suspects(&self, table: Oid, lists: secrets::NameLists) -> Vec<String> {
        if !self.exported || self.holds == Holds::Owned {
            return Vec::new();
        }
        let mut names = secrets::suspects_by(lists, table, &self.columns_with(Role::Excluded));
        names.retain(|name| *name != self.key());
        names
    }

    pub fn key(&self) -> String {
        self.columns_with(Role::Key).concat()
    }
}
