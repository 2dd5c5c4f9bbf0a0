//! The argument of the triggers of a protected table.

use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The protected columns of a table, by kind of protection.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Protection {
    pub maintained: Vec<String>,
    pub immutable: Vec<String>,
    pub server: Vec<String>,
    pub initial: Vec<String>,
    /// Columns that only functions change, with the call that a hint names.
    pub functions: BTreeMap<String, String>,
}
