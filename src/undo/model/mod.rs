//! The types that every step of an undo shares. Nothing here imports one of the steps.
//!
//! A [`request`] says what to undo. The [`plan`] for one transaction has a [`target`] for each
//! table, and a [`mod@write`] for each row, whose values are [`packed_row`]s. A [`stay`] says why a
//! write, or a part of it, does not run, and an [`outcome`] describes a row in the result.
//! [`findings`] collects what makes that result inexact. [`catalog`] caches the constraints and
//! features of the tables, which most other files here describe.

pub mod assumed_key;
pub mod assumed_reference;
pub mod bookkeeping;
pub mod catalog;
pub mod check_constraint;
pub mod column;
pub mod comparison;
pub mod confirmation;
pub mod consent_source;
pub mod context;
mod declared_references;
pub mod findings;
pub mod foreign_key;
pub mod json_keys;
pub mod keyless;
pub mod outcome;
pub mod packed_row;
pub mod plan;
pub mod request;
pub mod rollup_limits;
pub mod stay;
pub mod target;
pub mod unique_index;
pub mod write;

/// Lets a cancellation or a timeout end the call. Code that unit tests run outside a server uses
/// this instead of pgrx's function, which reads a variable of the server.
#[inline]
pub fn check_for_interrupts() {
    #[cfg(not(test))]
    pgrx::check_for_interrupts();
}
