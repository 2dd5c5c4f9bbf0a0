//! Turns a table into an audit log ([`create`]), makes it append-only ([`protection`]), and checks later DDL on it ([`follow`]).

pub mod auditor;
pub mod create;
pub mod follow;
pub mod key_sequence;
pub mod protection;
