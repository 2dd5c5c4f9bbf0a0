//! Erases a person's rows from the logs.
//!
//! The commit of a `deletion` starts a `job`, and so does a `request` by `erase_person` or `maintain()`. A job has three phases:
//! 1. `discovery` passes the person's ids down the links through the logs, whose entries `logged_rows` groups into rows.
//! 2. `attribution` decides whose each entry is. Nothing is erased yet, because a parent's entries say whose its children were.
//! 3. The job erases the chosen entries, one table after the other in the order of their names. Only this phase locks rows.
//!
//! `notes` then stores the person with the keys that were `found`, for the later searches. `due` deletes soft-deleted accounts.

pub mod attribution;
pub mod deletion;
pub mod discovery;
pub mod due;
pub mod found;
pub mod indexes;
pub mod job;
pub mod logged_rows;
pub mod notes;
pub mod request;
pub mod row_history;
