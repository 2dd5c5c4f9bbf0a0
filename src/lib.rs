//! community_core: the data layer of a community, with rules that the database itself enforces.
//!
//! The extension's members are functions, aggregates and types in schema `community_core`, and event triggers.
//! [`module`] creates the tables from the files in `sql/`. They are ordinary tables of the database's owner, so they
//! are dumped, restored, moved and dropped like any table.
//!
//! Each engine has a folder. Its `mod.rs` states the engine's promise and defines its SQL functions. The other files
//! contain the logic, without calls to PostgreSQL where possible.

use pgrx::prelude::*;

mod audit;
mod benchmark;
mod counter;
mod ddl;
mod error;
mod identity;
mod input;
mod linkup;
mod module;
mod pair;
mod person;
mod pg;
mod policy;
mod protect;
mod retention;
mod search;
mod settings;
mod spaces;
mod spec;
mod sql_files;
mod status;
mod text;

::pgrx::pg_module_magic!(name, version);

extension_sql_file!("../sql/extension/finalize.sql", name = "finalize", finalize);

#[pg_guard]
pub extern "C-unwind" fn _PG_init() {
    pg::backtrace::disable();
    settings::register();
    input::quota_settings::register();
}

#[cfg(any(test, feature = "pg_test"))]
#[path = "../pgrx-tests/mod.rs"]
mod claims;

/// `cargo pgrx test` looks for this module at the root of the crate.
#[cfg(test)]
pub mod pg_test {
    pub fn setup(_options: Vec<&str>) {}

    #[must_use]
    pub fn postgresql_conf_options() -> Vec<&'static str> {
        vec!["max_prepared_transactions = 10"]
    }
}
