//! Changes the rows.
//!
//! The [`writer`] runs a plan. [`constraints`] finds the dependencies between its writes,
//! [`schedule`] orders them, and [`statements`] runs them. [`missing_values`] explains a NOT NULL
//! violation. A [`trial`] is an UPDATE that only shows what a trigger does.

mod constraints;
pub mod missing_values;
pub mod schedule;
mod statements;
pub mod trial;
pub mod writer;
