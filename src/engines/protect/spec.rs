//! The argument of the triggers of a protected table.

use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The protected columns of a table, by kind of protection.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Protection {
    pub maintained: Vec<String>,
    pub immutable: Vec<String>,
    pub server: Vec<String>,
    pub initial: Vec<String>,
    /// Columns that only functions change, with the call that a hint names.
    pub functions: BTreeMap<String, String>,
    /// The columns that were dropped since the create call. A new column of such a name is not protected.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub dropped: Option<Box<Protection>>,
}

impl Protection {
    /// Gives the columns that `is_meant` accepts the protection that they have in `other`.
    pub fn extend_from(&mut self, other: &Protection, is_selected: impl Fn(&String) -> bool) {
        for (own, others) in [
            (&mut self.maintained, &other.maintained),
            (&mut self.immutable, &other.immutable),
            (&mut self.server, &other.server),
            (&mut self.initial, &other.initial),
        ] {
            own.extend(others.iter().filter(|name| is_selected(name)).cloned());
        }
        let functions = other.functions.clone().into_iter();
        self.functions
            .extend(functions.filter(|(name, _)| is_selected(name)));
    }

    /// Checks whether an app role is kept from choosing the column's first value.
    pub fn guards_insert(&self, column: &String) -> bool {
        self.columns().any(|own| own == column) && !self.immutable.contains(column)
    }

    /// Checks whether an app role is kept from changing the column.
    pub fn guards_update(&self, column: &String) -> bool {
        self.columns().any(|own| own == column) && !self.initial.contains(column)
    }

    pub fn columns(&self) -> impl Iterator<Item = &String> {
        let lists = [
            &self.maintained,
            &self.immutable,
            &self.server,
            &self.initial,
        ];
        lists.into_iter().flatten().chain(self.functions.keys())
    }
}
