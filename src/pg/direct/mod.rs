//! Writes the tables of logs, benchmarks and mutual choices without an executor. [`plain`] decides whether a table allows that.

pub mod bulk_insert;
pub(super) mod cached_state;
pub mod direct_insert;
pub mod direct_table;
pub mod flag_upsert;
pub(super) mod open_table;
pub(super) mod plain;
