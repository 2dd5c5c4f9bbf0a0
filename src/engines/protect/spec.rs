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
}

impl Protection {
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
