//! Compares the values stored in rollup columns with a recount, and corrects them.
//!
//! [`inspect`] finds and locks the tables, and corrects their wrong rows. [`validate`] does so in
//! batches for a new rollup, and [`partition_rows`] handles an attached or detached
//! partition. [`sample`] only checks a few rows, for `status()` and `counter_drift()`.
//! [`imports`] finds the rollups whose imported values a recount would overwrite.

pub mod imports;
pub mod inspect;
pub mod partition_rows;
pub mod sample;
pub mod validate;
