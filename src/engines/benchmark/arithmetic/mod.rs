//! The calculations of a benchmark, which never call PostgreSQL.
//!
//! [`labels`] chooses the groups of new blocks, and [`distribution`] their members. [`statistics`]
//! derives rounded averages and quantiles from the published values, and [`margin`] decides whether
//! they are accurate enough to be shown. [`brackets`] does both for a benchmark without blocks.

pub mod brackets;
pub mod distribution;
pub mod labels;
pub mod margin;
pub mod statistics;
