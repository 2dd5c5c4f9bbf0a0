//! The calculations of a benchmark, which never call PostgreSQL. A *block* is a fixed set of at least
//! k people who are published and suppressed together.
//!
//! [`labels`] chooses the groups of new blocks, and [`distribution`] their members. [`statistics`]
//! derives rounded averages and quantiles from the published values.

pub mod distribution;
pub mod labels;
pub mod statistics;
