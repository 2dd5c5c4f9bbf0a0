//! The arguments of the triggers of logs and recordings.

use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The argument of the triggers on an audit log and on the tables beside it.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuditLog {
    /// The tables beside the log: of the seals, and of the heads of the chains.
    pub side_tables: [String; 2],
    pub key: String,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub chain_by: Vec<String>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub erasable: Vec<String>,
    /// The columns that hold the time at which the transaction began.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub times: Vec<String>,
}

/// The argument of the triggers that record the changes of a table.
#[derive(Clone, Default, Serialize, Deserialize)]
pub struct Recording {
    /// The schema of the log, unless the table is in the same one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub schema: Option<String>,
    pub log: String,
    /// The source of each column of the log.
    pub mapping: BTreeMap<String, String>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub exclude: Vec<String>,
    /// Excluded names whose columns were dropped or renamed. A new column of such a name is excluded.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub absent: Vec<String>,
    /// `erase_audit_record` can erase the entries of one row.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub erasable: bool,
}
