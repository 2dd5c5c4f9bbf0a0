//! Makes a table a log, protects it, and follows its migrations.

pub mod auditor;
pub mod create;
pub mod follow;
pub mod key_sequence;
pub mod protection;
