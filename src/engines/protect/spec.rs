//! The column lists of `protect_columns`, which its triggers store as their JSON argument. A client
//! is a role without the privileges of the table's owner.

use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Protection {
    pub maintained: Vec<String>,
    pub immutable: Vec<String>,
    pub server: Vec<String>,
    pub initial: Vec<String>,
    /// Maps a column that clients must change through a function to the call that the error's hint
    /// suggests: `status` to `publish_post(id)`.
    pub functions: BTreeMap<String, String>,
    /// The protected columns that were dropped since `protect_columns` was called. If one is added
    /// again, it is unprotected, and `status()` uses these lists to report it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub dropped: Option<Box<Protection>>,
}

impl Protection {
    /// Appends the selected columns of each list of `other` to the corresponding list of `self`.
    /// The columns that `self` already lists remain.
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

    /// Returns true if a client's INSERT cannot choose the column's value. That holds for every
    /// list except `immutable`. The exemptions of `service_role` are ignored.
    pub fn guards_insert(&self, column: &String) -> bool {
        self.columns().any(|own| own == column) && !self.immutable.contains(column)
    }

    /// Returns true if a client's UPDATE cannot change the column. That holds for every list except
    /// `initial`. The exemptions of `service_role` are ignored.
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
