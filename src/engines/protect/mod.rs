//! The protect engine: columns that the database keeps have the database's value, whatever a client sends.
//!
//! Clients send whole rows: an ORM names every column in an INSERT and saves every column that it read. Column
//! grants would refuse that. Instead, roles may write whole rows, and a trigger decides column by column.

mod attach;
mod columns;
pub mod spec;

use crate::error::required;
use crate::pg::arguments::{Document, Regclass, Texts};
use crate::pg::triggers::drop_triggers;
use pgrx::AllocatedByPostgres;
use pgrx::prelude::*;

/// Protects columns of a table from its clients. Calling it again replaces the lists; without lists it
/// removes the protection.
///
/// - `table`: an ordinary or partitioned table of the caller.
/// - `maintained`: columns that only the owner writes, such as counters. An INSERT gets the default and an
///   UPDATE keeps the value, without an error.
/// - `immutable`: columns that nobody but the owner changes after the INSERT. A change is an error.
/// - `server`: columns that `service_role` writes, and that are maintained for everybody else.
/// - `initial`: columns that start at their default and may change later, except for `service_role`.
/// - `functions`: an object from columns to the calls that change them. `service_role` may change them
///   directly; a hint names the call to everybody else. A client's new row must have the default; where a
///   trigger chooses the first value, list the column in `server`, too.
///
/// A primary key of one column is maintained on UPDATE without being listed, so that an upsert by another
/// unique key can send it. The owner's privileges, a superuser's included, lift every protection.
///
/// Volatile. Errors: 22004 NULL, 22023 a column listed twice or generated, 42501 not the owner, 42703 no
/// such column.
///
/// ```sql
/// SELECT community_core.protect_columns('posts', maintained => '{like_count, updated_at}',
///     immutable => '{author_id}', server => '{created_at}', functions => '{"status": "publish_post(id)"}');
/// ```
#[pg_extern]
fn protect_columns(
    table: Option<Regclass>,
    maintained: default!(Option<Texts>, "'{}'"),
    immutable: default!(Option<Texts>, "'{}'"),
    server: default!(Option<Texts>, "'{}'"),
    initial: default!(Option<Texts>, "'{}'"),
    functions: default!(Option<Document>, "'{}'"),
) {
    attach::attach(
        required(table, "table"),
        spec::Protection {
            maintained: required(maintained, "maintained").0,
            immutable: required(immutable, "immutable").0,
            server: required(server, "server").0,
            initial: required(initial, "initial").0,
            functions: attach::functions(required(functions, "functions").0),
        },
    );
}

/// Undoes `protect_columns`: clients can write every column that their grants allow. Rows stay.
///
/// - `table`: a table of the caller.
///
/// Returns whether it was protected. Volatile. Errors: 22004 NULL, 42501 not the owner.
///
/// ```sql
/// SELECT community_core.unprotect_columns('posts');
/// ```
#[pg_extern]
fn unprotect_columns(table: Option<Regclass>) -> bool {
    drop_triggers(required(table, "table").oid(), "protect_row")
}

/// Row trigger of `protect_columns`.
#[pg_trigger]
fn protect_row<'a>(
    trigger: &'a PgTrigger<'a>,
) -> Result<Option<PgHeapTuple<'a, AllocatedByPostgres>>, PgTriggerError> {
    Ok(columns::protect(trigger))
}

extension_sql!(
    r#"
COMMENT ON FUNCTION protect_columns(regclass, text[], text[], text[], text[], jsonb) IS
'Protects columns of a table from its clients, who may send whole rows. table: of the caller; maintained: only the owner writes them (INSERT gets the default, UPDATE keeps the value, no error); immutable: a change is an error; server: only service_role writes them; initial: they start at their default; functions: object from columns to the calls that change them. Without lists: removes the protection. Volatile. Errors: 22004, 22023, 42501, 42703. Example: SELECT community_core.protect_columns(''posts'', maintained => ''{like_count}'', immutable => ''{author_id}'')';
COMMENT ON FUNCTION unprotect_columns(regclass) IS
'Undoes protect_columns; rows stay. table: of the caller. Returns whether it was protected. Volatile. Errors: 22004, 42501. Example: SELECT community_core.unprotect_columns(''posts'')';
COMMENT ON FUNCTION protect_row() IS
'Row trigger of protect_columns. Errors: 42501 for a column that cannot be changed, 23514 for a new row that does not start at a default.';
"#,
    name = "protect_comments",
    requires = [protect_columns, unprotect_columns, protect_row]
);
