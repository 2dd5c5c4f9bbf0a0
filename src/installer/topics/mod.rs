//! Reads the SQL files of `sql/<module>/`. Each file covers one *topic*: some tables with their
//! functions, triggers and policies.
//!
//! [`script`] fills in the placeholders and splits the files into statements. [`defaults`] adds
//! retention policies to new tables. A trial installation uses [`auth_users_copy`] instead of
//! `auth.users`.

pub mod auth_users_copy;
pub mod defaults;
pub mod script;
