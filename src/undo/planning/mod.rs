//! The second step of an undo: decides what to write.
//!
//! [`target`] and [`mod@column`] describe a table as it is now, and [`comparison`] compares its
//! rows with logged values. [`net_change`] adds up the logged changes of each of its rows, and
//! [`plan`] turns each result into the [`mod@write`] that reverts it. A [`stay`] says why a write,
//! or a part of it, does not run.

pub mod column;
pub mod comparison;
pub mod consent_source;
pub mod net_change;
pub mod plan;
pub mod stay;
pub mod target;
pub mod write;
