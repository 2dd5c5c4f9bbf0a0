//! Turns a table into an audit log ([`create`]), and makes it append-only ([`protection`]).
//!
//! [`auditor`] grants a role the functions that verify a log, and [`key_sequence`] repairs the
//! primary key's sequence after logical replication.

pub mod auditor;
pub mod create;
pub mod key_sequence;
pub mod protection;
