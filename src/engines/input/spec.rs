//! The arguments of the three triggers that `create_value_rules` makes.

use crate::attachment::table::Table;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The rule of each column.
#[derive(Clone, Default, Serialize, Deserialize)]
pub struct ValueRules {
    pub columns: BTreeMap<String, String>,
    /// The columns that were dropped since the create call. A new column of such a name has no rule.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub dropped: Vec<String>,
}

/// For each column, its CHECK constraints and the ends of their sentences.
#[derive(Clone, Default, Serialize, Deserialize)]
pub struct Sentences {
    pub columns: BTreeMap<String, BTreeMap<String, String>>,
}

/// The daily quota that a member's new rows count against.
#[derive(Clone, Default, Serialize, Deserialize)]
pub struct Quota {
    pub quota: String,
}

impl Quota {
    /// Returns the table that holds the counts.
    pub fn usage_table(table: &Table) -> Option<Table> {
        Table::named(&table.name_in_schema(&None, "quota_usage"))
            .filter(|usage| usage.owner == table.owner)
    }
}
