//! The argument of a policy's trigger.

use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// A retention policy: the argument of the trigger that it is. Expressions are those of a user, with each name qualified.
#[derive(Serialize, Deserialize)]
pub struct Retention {
    pub age_column: String,
    /// An interval.
    pub keep: String,
    /// `delete`, `null`, `anonymize` or `summarize`.
    pub action: String,
    /// The new value of each column: of the summary if there is one, else of the table.
    pub columns: BTreeMap<String, String>,
    /// The table that deleted rows are counted in, as SQL writes it.
    pub summary: Option<String>,
    pub condition: Option<String>,
    /// The audit log.
    pub log: String,
    /// The schema of the log, unless the table is in the same one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub log_schema: Option<String>,
    /// The caller chose the policy's name.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_named: bool,
}
