//! The second step of an undo: decides what to write.
//!
//! [`target`] and [`mod@column`] describe a table as it is now. [`net_change`] adds up the logged
//! changes of each of its rows, and [`plan`] turns each result into the [`mod@write`] that reverts
//! it.

pub mod column;
pub mod consent_source;
pub mod net_change;
pub mod plan;
pub mod target;
pub mod write;
