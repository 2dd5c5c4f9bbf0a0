//! Undoes what a transaction or a request did to the tables of an audit log, or [`restore`]s one
//! row. Rows are written with the caller's privileges, and any error rolls back the whole call.
//!
//! [`guards`] checks the caller. [`revert`] then runs these steps for each transaction, newest first:
//!
//! 1. [`reading`] loads the transaction's *entries*, which are its rows in the log.
//! 2. [`planning`] turns the entries of each changed row into one *write*: the INSERT, UPDATE or
//!    DELETE that reverts the row.
//! 3. [`checking`] locks the rows, and finds the later changes that conflict with the writes. These
//!    rows and values *stay* as they are. [`assumed`] adds the references without a constraint.
//! 4. [`writing`] orders the remaining writes and runs them.
//! 5. [`exactness`] finds the reasons why the result may differ from the earlier data.
//!
//! `revert_changes` then requires a confirmation for whatever stays or is inexact, and
//! `undo_transaction` fails instead. `restore_row` plans its single write from the row's history,
//! and shares the last two steps.
//!
//! Imports run one way. From the bottom, the order is `guards`, [`model`], `reading`, `planning`,
//! `assumed`, `writing`, `checking`, `exactness`, and then `revert` and `restore`. `writing` is below
//! `checking`, because some checks try a write and roll it back.

mod assumed;
mod checking;
mod exactness;
mod guards;
mod model;
mod planning;
#[cfg(test)]
mod properties;
mod reading;
mod restore;
mod revert;
mod writing;

use crate::error::required;
use crate::pg::arguments::Regclass;
use crate::pg::limited::{Long, MB, NameList, Short};
use crate::pg::query::Snapshot;
use crate::pg::rows::changed_rows::RowSide;
use crate::pg::rows::jsonb_argument::JsonbArgument;
use crate::pg::rows::jsonb_text::JsonbText;
use model::request::{UndoRequest, UndoSelection};
use pgrx::prelude::*;
use restore::RestoreRequest;

#[pg_extern]
fn undo_transaction(
    target: Option<Regclass>,
    entry: Option<Short>,
) -> TableIterator<
    'static,
    (
        name!(table_name, String),
        name!(key, Option<String>),
        name!(operation, Option<&'static str>),
    ),
> {
    let _snapshot = Snapshot::PerQuery.enter();
    let target = required(target, "target").oid();
    let rows = revert::whole_transaction::undo(target, &required(entry, "entry")).into_iter();
    TableIterator::new(rows.map(|row| (row.table, row.key, Some(row.operation.name()))))
}

#[pg_extern]
fn revert_changes(
    target: Option<Regclass>,
    entry: default!(Option<Long>, "NULL"),
    context: default!(Option<Short>, "NULL"),
    dry_run: default!(Option<bool>, "false"),
    confirm: default!(Option<NameList>, "'{}'"),
) -> TableIterator<
    'static,
    (
        name!(table_name, String),
        name!(key, Option<String>),
        name!(action, &'static str),
        name!(columns, Vec<String>),
        name!(outcome, &'static str),
        name!(later_entry, Option<String>),
        name!(later_actor, Option<String>),
        name!(later_context, Option<String>),
        name!(confirm_with, Option<String>),
    ),
> {
    let _snapshot = Snapshot::PerQuery.enter();
    let request = UndoRequest {
        target: required(target, "target").oid(),
        selection: UndoSelection::of(entry.as_deref(), context.as_deref()),
        confirm: &required(confirm, "confirm").0,
    };
    request.require_known_items();

    let lines = if required(dry_run, "dry_run") {
        revert::preview(&request)
    } else {
        revert::revert(&request)
    };
    TableIterator::new(lines.into_iter().map(|line| {
        let later = line.later.as_deref();
        (
            line.table,
            line.key,
            line.action,
            line.columns,
            line.outcome,
            later.map(|entry| entry.id.clone()),
            later.and_then(|entry| entry.actor.clone()),
            later.and_then(|entry| entry.context.clone()),
            line.confirm_with,
        )
    }))
}

#[pg_extern]
fn restore_row(
    target: Option<Regclass>,
    key: Option<Short>,
    entry: Option<Short>,
    overrides: default!(Option<JsonbArgument>, "'{}'"),
    before: default!(Option<bool>, "false"),
) -> JsonbText {
    let _snapshot = Snapshot::PerQuery.enter();
    let request = RestoreRequest {
        table: required(target, "target").oid(),
        key: &required(key, "key"),
        entry: &required(entry, "entry"),
        overrides: &required(overrides, "overrides").text(16 * MB),
        side: if required(before, "before") {
            RowSide::Old
        } else {
            RowSide::New
        },
    };
    JsonbText(restore::restore(&request))
}

extension_sql_file!(
    "../../sql/extension/undo.sql",
    name = "undo_comments",
    requires = [revert_changes, undo_transaction, restore_row]
);
