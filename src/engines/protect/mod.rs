//! Implements `protect_columns`, which makes some columns of a table read-only for clients. A
//! client is a role without the privileges of the table's owner.
//!
//! An ORM sends every column in each INSERT and UPDATE, so column-level grants would reject its
//! writes. Instead, roles may write whole rows, and row triggers ignore or reject the values of the
//! protected columns.
//!
//! [`attach`] stores the column lists ([`spec`]) as the argument of the triggers, and [`columns`]
//! enforces them. [`order`] makes that happen before the application's triggers. [`notes`]
//! tells the AFTER trigger what the BEFORE trigger saw, and [`key_check`] adds the former where an
//! upsert needs it. [`feature`] keeps the lists valid through migrations.

mod attach;
mod columns;
mod feature;
mod key_check;
mod notes;
pub mod order;
pub mod spec;

use crate::error::required;
use crate::pg::arguments::{Document, Regclass, Texts};
use crate::pg::query::Snapshot;
use crate::pg::rows::upsert;
use pgrx::prelude::*;

#[pg_extern]
fn protect_columns(
    table: Option<Regclass>,
    maintained: default!(Option<Texts>, "'{}'"),
    immutable: default!(Option<Texts>, "'{}'"),
    server: default!(Option<Texts>, "'{}'"),
    initial: default!(Option<Texts>, "'{}'"),
    functions: default!(Option<Document>, "'{}'"),
) {
    let _snapshot = Snapshot::PerQuery.enter();
    attach::attach(
        required(table, "table").oid(),
        spec::Protection {
            maintained: required(maintained, "maintained").0,
            immutable: required(immutable, "immutable").0,
            server: required(server, "server").0,
            initial: required(initial, "initial").0,
            functions: attach::parse_functions(required(functions, "functions").0),
            ..spec::Protection::default()
        },
    );
}

#[pg_extern]
fn unprotect_columns(table: Option<Regclass>) -> bool {
    let _snapshot = Snapshot::PerQuery.enter();
    attach::detach(required(table, "table").oid())
}

/// The function of the triggers that `protect_columns` creates. For example, if a client's UPDATE
/// changes a column listed in `immutable`, it raises an error.
#[pg_extern(
    sql = "CREATE FUNCTION protect_row() RETURNS trigger LANGUAGE c AS 'MODULE_PATHNAME', '@FUNCTION_NAME@';"
)]
fn protect_row(call: pg_sys::FunctionCallInfo) -> pgrx::Internal {
    let _snapshot = Snapshot::PerQuery.enter();
    upsert::run_trigger(call, columns::protect)
}

extension_sql_file!(
    "../../../sql/extension/protect.sql",
    name = "protect_comments",
    requires = [protect_columns, unprotect_columns, protect_row]
);
