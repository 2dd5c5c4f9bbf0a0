//! Removes a module, with or without its data. [`remove`] drops its objects and updates
//! `community_state`. [`kept_tables`] makes the remaining tables usable without the extension.
//! [`row_security`] decides whether an adopted table keeps its row-level security.

pub mod kept_tables;
pub mod remove;
mod row_security;
