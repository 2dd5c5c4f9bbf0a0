//! Checks the definition of a benchmark, and creates its views. `calls::create` runs these steps.
//!
//! [`source`], [`measure`] and [`search_path`] refuse unusable arguments. [`views`] creates the
//! views, [`series`] adapts the tables to a source with series, and [`definition`] stores the
//! arguments. [`transition`] compares a changed definition with the former one. [`admission`]
//! refuses unsafe set-ups, and [`predecessors`] remembers the columns of dropped benchmarks.
//!
//! Later, [`checks`], [`consent_checks`], [`view_checks`] and [`overlap`] report doubtful set-ups to
//! `status()`. A refresh asks [`unwatched`] whether it can rely on the triggers.

pub mod admission;
pub mod checks;
mod consent_checks;
pub mod definition;
pub mod measure;
pub mod overlap;
pub mod predecessors;
pub mod search_path;
pub mod series;
pub mod source;
pub mod transition;
pub mod unwatched;
pub mod view_checks;
pub mod views;
