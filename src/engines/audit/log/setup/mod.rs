//! Turns a table into an audit log ([`create`]), and makes it append-only ([`protection`]).
//!
//! [`columns`] checks the table's columns, [`auditor`] grants a role the functions that verify a
//! log, and [`key_sequence`] repairs the primary key's sequence after logical replication.

pub mod auditor;
pub mod columns;
pub mod create;
pub mod key_sequence;
pub mod protection;
