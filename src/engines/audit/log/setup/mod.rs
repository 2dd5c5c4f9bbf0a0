//! Turns a table into an audit log ([`create`]), makes it append-only ([`protection`]), and checks
//! later DDL on it ([`follow`]).
//!
//! [`auditor`] grants a role the functions that verify a log, and [`key_sequence`] repairs the
//! primary key's sequence after logical replication.

pub mod auditor;
pub mod create;
pub mod follow;
pub mod key_sequence;
pub mod protection;
