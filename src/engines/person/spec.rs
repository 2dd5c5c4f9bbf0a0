//! The argument of the trigger that is an entry of the map.

use crate::attachment::argument;
use crate::error::{self, person as errors};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// An entry of the map: the argument of its trigger.
#[derive(Clone, Serialize, Deserialize)]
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
#[derive(Clone, Copy, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Holds {
    Person,
    Address,
    Parent,
    Copy,
}

impl Holds {
    pub fn named(name: &str) -> Holds {
        let unknown = |_| {
            error::raise(errors::unknown_choice(
                "holds",
                name,
                "person, address, parent and copy",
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

    pub fn key(&self) -> String {
        self.columns_with(Role::Key).concat()
    }
}
