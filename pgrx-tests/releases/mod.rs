//! Tests of the two promises of a release: programs keep working, and data opens whole.

mod api;
mod checks;
mod former;
mod frozen;
mod manual;
mod old_sessions;
mod people;
mod signatures;
mod stored;
pub mod upgrade;
