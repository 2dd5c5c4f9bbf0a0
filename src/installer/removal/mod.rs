//! Removes a module, with or without its data.

pub mod leave;
pub mod remove;
