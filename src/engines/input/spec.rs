//! The JSON arguments of the three triggers that `create_value_rules` creates.

use crate::attachment::table::Table;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// Maps each column to its rule, such as `note` to `text 500`.
#[derive(Clone, Default, Serialize, Deserialize)]
pub struct ValueRules {
    pub columns: BTreeMap<String, String>,
    /// The columns that had a rule and were dropped. If one is added again, it has no rule, and
    /// `status()` uses this list to report it.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub dropped: Vec<String>,
}

/// The caller's error messages for CHECK constraints, by column and then by constraint. "until must
/// be after since" is stored as `{"until": {"period_check": "must be after since"}}`.
#[derive(Clone, Default, Serialize, Deserialize)]
pub struct Sentences {
    pub columns: BTreeMap<String, BTreeMap<String, String>>,
}

/// The daily quota that inserts count against. For `posts`, the limit per member is the setting
/// `community_core.quota_posts`.
#[derive(Clone, Default, Serialize, Deserialize)]
pub struct Quota {
    pub quota: String,
}

impl Quota {
    /// Returns the table `quota_usage` in the schema of `table`, or `None` if it is missing or has
    /// a different owner.
    pub fn usage_table(table: &Table) -> Option<Table> {
        Table::named(&table.name_in_schema(&None, "quota_usage"))
            .filter(|usage| usage.owner == table.owner)
    }
}
