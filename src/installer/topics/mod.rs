//! Reads the SQL files of `sql/<module>/` and runs them in a schema. Each file covers one *topic*:
//! some tables with their functions, triggers and policies.
//!
//! [`definition`] lists the modules and their files. [`script`] fills in the [`placeholders`] and
//! splits the files into statements. If the schema already has objects, [`existing`] selects the
//! statements that have work to do. [`run_scripts`] runs them, and [`defaults`] then adds retention
//! policies to new tables. A trial installation uses [`auth_users_copy`] instead of `auth.users`.

pub mod auth_users_copy;
pub mod defaults;
pub mod definition;
pub mod existing;
pub mod placeholders;
pub mod run_scripts;
pub mod script;
