//! The JSON arguments of the three triggers that `create_value_rules` creates.

use crate::attachment::table::Table;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// Maps each column to its rule, such as `note` to `text 500`.
#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct ValueRules {
    pub columns: BTreeMap<String, String>,
    /// The rules by the former names of dropped or renamed columns. A column that gets such a name
    /// gets the rule too.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub absent: BTreeMap<String, String>,
    /// The columns whose rule a release before 0.14.0 forgot when they were dropped. `status()`
    /// reports a new column with such a name.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub dropped: Vec<String>,
    /// See [`crate::attachment::module_base`].
    #[serde(skip_serializing_if = "Option::is_none")]
    pub module: Option<serde_json::Value>,
}

/// The caller's error messages for CHECK constraints, by column and then by constraint. "until must
/// be after since" is stored as `{"until": {"period_check": "must be after since"}}`.
#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Sentences {
    pub columns: BTreeMap<String, BTreeMap<String, String>>,
    /// See [`crate::attachment::module_base`].
    #[serde(skip_serializing_if = "Option::is_none")]
    pub module: Option<serde_json::Value>,
}

/// The daily quota that inserts count against. For `posts`, the limit per member is the setting
/// `community_core.quota_posts`.
#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(default)]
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
