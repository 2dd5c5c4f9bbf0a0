//! Checks for `status()` that detect data which an audit log probably should not expose.
//!
//! [`secrets`] reports logged columns whose names or values look like secrets. [`readers`] reports
//! roles that can bypass a table's row-level security by reading the log. The log's option
//! [`accepted`] dismisses both warnings.

pub mod accepted;
pub mod readers;
pub mod secrets;
