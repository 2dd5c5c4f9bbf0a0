//! Removes a module, with or without its data.

pub mod kept_tables;
pub mod remove;
