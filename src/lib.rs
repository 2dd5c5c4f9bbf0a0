//! community_core: counter caches, audit trails, k-anonymous statistics and contact pairs for
//! PostgreSQL.
//!
//! The extension's members are functions, aggregates, types and one empty table in schema
//! `community_core`, and event triggers. [`installer`] creates the tables of the modules, such as
//! the forum, from the files in `sql/`. They are ordinary tables of the database's owner, so they
//! are dumped, restored, moved and dropped like any table.
//!
//! - [`engines`]: the features that can be configured on a table. [`attachment`] has their shared
//!   code.
//! - [`undo`]: `revert_changes` and the other functions that undo audited changes.
//! - [`ddl`]: the event triggers that keep those features working through schema migrations.
//! - [`installer`]: installs, compares, migrates and removes modules.
//! - [`status`]: `status()`, `maintain()` and `metrics()`.
//! - [`state`]: the bookkeeping tables in schema `community_state`.
//! - [`functions`]: stateless SQL functions, such as those for search.
//! - [`removed`]: stubs for the functions that only earlier releases implement.
//! - [`text`]: string functions that need no server.
//! - [`pg`]: calls to PostgreSQL's C functions.
//! - [`error`]: the SQLSTATE, message and hint of each error.

// `clippy.toml` forbids `thread_local!`, whose destructors would run at a backend's exit. The test
// harness is no backend and may use it. Clippy accepts this exception only for a whole crate.
#![cfg_attr(test, allow(clippy::disallowed_macros))]

use pgrx::prelude::*;

// Declared first, because `backend_state!` is visible only to the modules declared after it.
#[macro_use]
mod pg;

mod attachment;
mod ddl;
mod engines;
mod error;
mod functions;
mod installer;
mod removed;
mod settings;
mod sql_files;
mod state;
mod status;
mod text;
mod undo;

::pgrx::pg_module_magic!(name, version);

extension_sql_file!("../sql/extension/finalize.sql", name = "finalize", finalize);

#[pg_guard]
pub extern "C-unwind" fn _PG_init() {
    pg::backtrace::disable();
    pg::unwinding::prepare();
    pg::transaction::abort_reserve::register();
    settings::register();
    engines::register_rollup_test();
    engines::input::quota_settings::register();
    engines::register_gap_finder();
    settings::warn_of_misspelled();
}

#[cfg(any(test, feature = "pg_test"))]
#[path = "../pgrx-tests/mod.rs"]
#[allow(clippy::disallowed_types)]
mod claims;

#[cfg(test)]
#[path = "../pgrx-tests/support/pg_test.rs"]
pub mod pg_test;
