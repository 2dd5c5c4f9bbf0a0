//! `create_bracket_view()` creates one plain view of group statistics for a small site. They depend
//! only on each person's *bracket*, such as a salary from 40,000 to 50,000. A reader who compares
//! them can learn that bracket, but nothing more exact. There are no triggers and no stored values.
//!
//! `calls::bracket_view` checks the arguments, with the help of [`edges`], and fills in
//! `view.sql`. [`existing`] finds the views again, and [`consent`] lets an undo check their
//! consents. [`rules`] and [`migrations`] keep a view from reading a table or column that a
//! migration has replaced, and [`misread`] empties one whose stored consent is wrong.
//!
//! A benchmark with the [`option`] `brackets` publishes the same statistics instead of blocks.
//! [`source`] computes them at each read, and [`unread`] spares a new benchmark the cooldown of the
//! switch. Both kinds share the SQL of [`statistics_query`].

pub mod consent;
pub mod edges;
pub mod existing;
pub mod migrations;
pub mod misread;
pub mod option;
pub mod rules;
pub mod source;
pub mod statistics_query;
pub mod unread;
