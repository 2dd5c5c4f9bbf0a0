//! The definition of a retention policy, which is stored as the JSON argument of a trigger.

use crate::attachment::table::Table;
use crate::pg::catalog::lookup::RelationName;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// Precedes a policy's name in the name of its trigger, as in `retention_delete_made_at`.
pub const TRIGGER_PREFIX: &str = "retention_";

/// The columns that each batch inserts into `retention_log`. An existing table that lacks one of
/// them is rejected as a log.
pub const LOG_COLUMNS: [&str; 6] = [
    "run_id",
    "table_name",
    "policy",
    "cutoff",
    "rows",
    "failure",
];

/// A retention policy. The names in its SQL expressions are resolved when it is created, so that
/// `slugify(title)` is stored with its schema and does not depend on a later search path.
#[derive(Clone, Serialize, Deserialize)]
pub struct Retention {
    /// Not stored in the JSON. It is read from the trigger's name, `retention_<name>`.
    #[serde(skip)]
    pub name: String,
    pub age_column: String,
    /// The retention period, as the text of an interval, such as `90 days`.
    pub keep: String,
    /// `delete`, `null`, `anonymize` or `summarize`.
    pub action: String,
    /// Maps each column that the action writes to an SQL expression. For `summarize` these are
    /// columns of the summary table, as in `"visits": "count(*)"`. Empty for `delete`.
    pub columns: BTreeMap<String, String>,
    /// For `summarize`, the table that receives the totals of the deleted rows. The name is
    /// schema-qualified, and quoted where SQL requires it.
    pub summary: Option<String>,
    pub condition: Option<String>,
    /// The unqualified name of the table that records the batches, by default `retention_log`.
    pub log: String,
    /// The schema of the retention log, or `None` if it is that of the policy's table.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub log_schema: Option<String>,
    /// True if the caller passed `name`. Only a policy with the same name then replaces this one.
    /// An unnamed policy is also replaced by an unnamed one with the same action and age column.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_named: bool,
    /// The policy erases the copies in the audit log unless the table has the option `erase_log`. It
    /// is set at the first creation, except by a module. Releases up to 0.13.0 did not store this.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub erases_log: bool,
}

impl Retention {
    pub fn log_name(&self, table: &Table) -> RelationName {
        table.name_in_schema(&self.log_schema, &self.log)
    }

    /// Checks whether `old` has this policy's name or, if the caller named neither, its action and
    /// age column. `delete_made_at` keeps that name when `made_at` is renamed to `created_at`, and a
    /// call with `created_at` must still replace it.
    pub fn replaces(&self, old: &Retention) -> bool {
        old.name == self.name
            || !old.is_named
                && !self.is_named
                && (&old.action, &old.age_column) == (&self.action, &self.age_column)
    }

    /// Returns true for the actions `delete` and `summarize`.
    pub fn deletes_rows(&self) -> bool {
        self.columns.is_empty() || self.summary.is_some()
    }
}
