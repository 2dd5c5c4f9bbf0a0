//! The argument of a policy's trigger.

use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The start of the name of a policy's trigger.
pub const TRIGGER_PREFIX: &str = "retention_";

/// The columns of the log that a batch fills.
pub const LOG_COLUMNS: [&str; 6] = [
    "run_id",
    "table_name",
    "policy",
    "cutoff",
    "rows",
    "failure",
];

/// A retention policy: the argument of the trigger that it is. Expressions are those of a user, with each name qualified.
#[derive(Clone, Serialize, Deserialize)]
pub struct Retention {
    /// The name of the policy, which is that of its trigger without [`TRIGGER`].
    #[serde(skip)]
    pub name: String,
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

impl Retention {
    pub fn deletes_rows(&self) -> bool {
        self.columns.is_empty() || self.summary.is_some()
    }
}
