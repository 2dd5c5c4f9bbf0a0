//! Removes a module, with or without its data. [`remove`] drops its objects and updates
//! `community_state`. [`kept_tables`] makes the remaining tables usable without the extension.

pub mod kept_tables;
pub mod remove;
