//! Checks for `status()` that detect data which an audit log probably should not expose.
//!
//! [`secrets`] reports logged columns whose names or values look like secrets. [`readers`] reports
//! roles that can bypass a table's row-level security by reading the log. [`log_columns`] reports
//! personal columns of the log that no erasure clears, and [`personal_keys`] such primary keys. The
//! log's option `accepted` dismisses the warning about a role, or about a column's name or values.

pub mod log_columns;
pub mod personal_keys;
pub mod readers;
pub mod secrets;
