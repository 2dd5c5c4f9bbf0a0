//! Checks the definition of a benchmark, and creates its tables, views and triggers.
//!
//! [`create`] runs the steps. [`source`], [`measure`], [`search_path`] and [`tenant`] refuse
//! unusable arguments. `tables.sql`, [`triggers`] and [`views`] create the objects, and
//! [`definition`] stores the arguments.
//!
//! Later, [`checks`], [`consent_checks`] and [`overlap`] report doubtful set-ups to `status()`. A
//! refresh asks [`unwatched`] whether it can rely on the triggers, and [`anonymous`] which accounts
//! to exclude.

pub mod anonymous;
pub mod checks;
mod consent_checks;
pub mod create;
pub mod definition;
pub mod measure;
pub mod overlap;
pub mod search_path;
pub mod source;
pub mod tenant;
pub mod triggers;
pub mod unwatched;
pub mod views;
