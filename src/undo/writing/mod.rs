//! The fourth step of an undo: changes the rows.
//!
//! The [`writer`] owns the planned writes, and calls the checks before and after them.
//! [`constraints`] finds the dependencies between the writes, [`schedule`] orders them, and
//! [`statements`] runs them. [`bookkeeping`] supplies the values of columns such as `updated_at`.
//! [`rollup_limits`] delays the rollups that a CHECK constraint reads.

pub mod bookkeeping;
pub mod constraints;
pub mod rollup_limits;
pub mod schedule;
pub mod statements;
pub mod writer;
