//! Checks the definition of a benchmark, and creates its tables, views and triggers.

pub mod anonymous;
pub mod checks;
mod consent_checks;
pub mod create;
pub mod definition;
pub mod measure;
pub mod search_path;
pub mod source;
pub mod tenant;
pub mod triggers;
pub mod unwatched;
pub mod views;
