//! Statistics that depend only on each person's *bracket*, such as a salary from 40,000 to 50,000. A
//! reader who compares them can learn that bracket, but nothing more exact. [`edges`] defines the
//! brackets, and `arithmetic::brackets` turns their counts into statistics.
//!
//! A benchmark with the [`option`] `brackets` publishes them instead of blocks. A refresh updates
//! the [`stored`] counts, and [`source`] corrects them at each read for the people who have changed
//! since. [`unread`] spares a new benchmark the cooldown of the switch.
//!
//! `create_bracket_view()` creates one plain view instead, without triggers or stored values.
//! [`existing`] finds such views again, and [`consent`] lets an undo check their consents. [`rules`]
//! and [`migrations`] keep a view from reading a table or column that a migration has replaced.

pub mod consent;
pub mod edges;
pub mod existing;
pub mod migrations;
pub mod option;
pub mod rules;
pub mod source;
pub mod stored;
pub mod unread;
