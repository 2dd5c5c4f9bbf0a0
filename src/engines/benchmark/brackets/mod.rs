//! `create_bracket_view()` creates one plain view of group statistics for a small site. They depend
//! only on each person's *bracket*, such as a salary from 40,000 to 50,000. A reader who compares
//! them can learn that bracket, but nothing more exact. There are no triggers and no stored state.
//!
//! [`create`] checks the arguments, with the help of [`edges`], and fills in `people.sql` and
//! `view.sql`. [`existing`] finds the views again, and [`consent`] lets an undo check their
//! consents.

pub mod consent;
pub mod create;
mod edges;
pub mod existing;
