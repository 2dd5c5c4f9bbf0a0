//! Compares the values stored in rollup columns with a recount, and corrects them.

pub mod inspect;
pub mod partition_rows;
pub mod recount;
pub mod sample;
pub mod validate;
