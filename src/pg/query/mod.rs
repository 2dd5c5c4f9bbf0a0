//! Runs SQL. Code outside `src/pg/` has no other way to do so.
//!
//! ```ignore
//! let sql = "SELECT relowner FROM pg_class WHERE oid = $1";
//! let owner = query::value::<Oid>(sql, &[table.into()]);
//! query::execute(&format!("DELETE FROM {table}"), &[]);
//! ```
//!
//! The function chooses the form of the result: [`rows`], [`values`], [`value`], [`is_true`],
//! [`for_each`], or the row count of [`execute`]. The current [`Snapshot`] mode decides what a
//! query sees. The type of the first argument decides about its plan and its search path:
//!
//! | argument | plan | `search_path` |
//! |---|---|---|
//! | `&'static str` | generic, kept until the backend exits | `pg_catalog, pg_temp` |
//! | `&String`, [`Uncached`] | made for this call's arguments | `pg_catalog, pg_temp` |
//! | [`Unpinned`] | made for this call's arguments | unchanged |
//! | `&`[`Statement`] | generic, kept with the statement | pinned, unless [`Statement::unpinned`] |
//! | [`Repeated`] | generic if it runs often in [`keeping_plans`] | pinned, unless [`Repeated::unpinned`] |
//!
//! A statement that reads transition tables runs in the [`Connection`] that they are registered
//! with. A [`Cursor`] reads a large result in batches. No query is JIT-compiled.

mod cursor;
mod executor;
mod plan;
pub mod record;
mod repeated;
pub mod snapshot;
mod statement;
mod text;

pub use cursor::Cursor;
pub(super) use executor::parameter_list;
pub use executor::{Connection, Query, as_one_statement, connect, execute_on_latest};
pub use record::Record;
pub use repeated::{Repeated, keeping_plans};
pub use snapshot::Snapshot;
pub use statement::Statement;
pub use text::{Uncached, Unpinned, with_triggers};

use crate::pg::context::{SAFE_SEARCH_PATH, with_settings};
use crate::pg::transaction::abort_reserve;
use pgrx::datum::DatumWithOid;
use pgrx::pg_sys::Oid;
use pgrx::{FromDatum, IntoDatum};

/// Runs a query to its end, and then converts each row with `read`. Raises 53200 if the converted
/// rows would exhaust the memory.
pub fn rows<T>(
    query: impl Query,
    arguments: &[DatumWithOid],
    mut read: impl FnMut(&Record) -> T,
) -> Vec<T> {
    let mut all = Vec::new();
    executor::buffer(&query, arguments, &mut |row| all.push(read(row)));
    all
}

/// Returns the first column of a query, without its NULLs.
pub fn values<T: FromDatum + IntoDatum + 'static>(
    query: impl Query,
    arguments: &[DatumWithOid],
) -> Vec<T> {
    let mut all = Vec::new();
    executor::buffer(&query, arguments, &mut |row| all.extend(row.get(1)));
    all
}

/// Returns the result of a query with at most one row. NULL and a missing row give `None`.
pub fn value<T: FromDatum + IntoDatum + 'static>(
    query: impl Query,
    arguments: &[DatumWithOid],
) -> Option<T> {
    values(query, arguments).pop()
}

/// Checks whether a query returns `true` in any row.
pub fn is_true(query: impl Query, arguments: &[DatumWithOid]) -> bool {
    values(query, arguments).contains(&true)
}

/// Passes each row to `read` as the executor produces it, so the result needs no memory. Unless the
/// query is prepared, parallel workers may be running, and `read` must not write.
pub fn for_each(query: impl Query, arguments: &[DatumWithOid], mut read: impl FnMut(&Record)) {
    executor::stream(&query, arguments, &mut read);
}

/// Runs a statement that writes or locks, and returns the number of rows that it processed. The
/// statement takes a new snapshot in every [`Snapshot`] mode.
pub fn execute(query: impl Query, arguments: &[DatumWithOid]) -> usize {
    Snapshot::PerQuery.run(|| executor::stream(&query, arguments, &mut |_| ()))
}

/// Runs one or more DDL statements. Hides notices such as "does not exist, skipping".
pub fn execute_ddl(sql: &str) {
    abort_reserve::refill();
    let settings = [SAFE_SEARCH_PATH, (c"client_min_messages", "warning")];
    with_settings(&settings, || execute(Uncached(sql), &[]));
}

/// Runs a query, and returns the name and the type of each column of its result.
pub fn columns(query: impl Query) -> Vec<(String, Oid)> {
    executor::describe(&query)
}
