//! Reads the SQL files of `sql/<module>/`, each of which covers one topic, and runs them in a schema.

pub mod auth_users_copy;
pub mod defaults;
pub mod definition;
pub mod existing;
pub mod placeholders;
pub mod run_scripts;
pub mod script;
