//! Decides what to write.
//!
//! [`arguments`] resolves the names that the caller passed. [`transaction`] loads one transaction,
//! and builds its plan: [`net_change`] adds up the logged changes of each row, and [`writes`] turns
//! each result into the statement that reverts it.

pub mod arguments;
pub mod net_change;
pub mod transaction;
pub mod writes;
