//! Writes the tables of audit logs, benchmarks and mutual choices without an executor, because
//! starting one costs more than the write.
//!
//! [`plain`] decides whether a write runs only PostgreSQL's built-in code, and [`open_table`]
//! caches the state for writing. On top of them, [`direct_insert`] writes one audit entry,
//! [`bulk_insert`] a benchmark's rows and [`flag_upsert`] a mutual choice. [`direct_table`] writes
//! `<log>_seal` and `<log>_head`. It reads the latter without an MVCC snapshot, which also spares
//! SERIALIZABLE writers their conflicts. [`last_number`] reads the last seal of a chain, and
//! [`key_probe`] looks for the match of a pair.
//!
//! The test for audit logs is `a_write_without_sql_follows_each_change_of_its_log`.

pub mod bulk_insert;
pub(super) mod cached_state;
pub mod direct_insert;
pub mod direct_table;
pub mod flag_upsert;
mod index_entries;
pub mod key_probe;
pub mod last_number;
pub(super) mod open_table;
pub(super) mod plain;
