//! Undoes what a transaction or a request did to the tables of an audit log, or [`restore`]s one
//! row. Rows are written with the caller's privileges, and any error rolls back the whole call.
//!
//! [`guards`] checks the caller. [`call`] then resolves the [`arguments`], and runs these steps for
//! each [`transaction`], newest first:
//!
//! 1. [`reading`] loads the transaction's *entries*, which are its rows in the log.
//! 2. [`planning`] turns the entries of each changed row into one *write*: the INSERT, UPDATE or
//!    DELETE that reverts the row.
//! 3. [`checking`] locks the rows, and finds the later changes that conflict with the writes.
//!    [`decisions`] removes the writes of the rows and values that stay as they are.
//! 4. [`writing`] orders the writes and runs them. [`checking`] then reads the rows back, because
//!    the application's triggers can change what was written.
//! 5. [`warnings`] reports what could not be restored.
//!
//! If a row stays as it is, the call may roll back and start again. At its end, it requires a
//! confirmation for restored consents and for broken trees, and returns each row's [`outcome`].
//!
//! In `undo_transaction` nothing may stay, and in `undo_changes` only what `keep_later` specifies.
//! `revert_changes` keeps every later change, with the additional steps in [`revert`], and also
//! respects the references without a constraint that [`assumed`] finds.
//!
//! `restore_row` plans its single write from the row's history, and shares the last three steps.

mod arguments;
mod assumed;
mod call;
mod checking;
mod decisions;
mod guards;
mod outcome;
mod planning;
#[cfg(test)]
mod properties;
mod reading;
mod restore;
mod revert;
mod transaction;
mod warnings;
mod writing;

use crate::error::required;
use crate::pg::arguments::Regclass;
use crate::pg::limited::{Long, MB, NameList, Short};
use crate::pg::query::Snapshot;
use crate::pg::rows::changed_rows::RowSide;
use crate::pg::rows::jsonb_argument::JsonbArgument;
use crate::pg::rows::jsonb_text::JsonbText;
use arguments::{UndoMode, UndoRequest, UndoSelection};
use call::undo;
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
    let target = required(target, "target");
    let entry = required(entry, "entry");
    let request = UndoRequest {
        target: target.oid(),
        selection: UndoSelection::Entry(&entry),
        keep_later: &[],
        skip: &[],
        confirm: &[],
        mode: UndoMode::Transaction,
    };
    let rows = undo(&request).rows.into_iter();
    TableIterator::new(rows.map(|row| {
        let operation = row.written_operation();
        (row.table, row.key, operation)
    }))
}

#[pg_extern]
fn undo_changes(
    target: Option<Regclass>,
    entry: default!(Option<Short>, "NULL"),
    context: default!(Option<Short>, "NULL"),
    keep_later: default!(Option<NameList>, "'{}'"),
    skip: default!(Option<NameList>, "'{}'"),
) -> TableIterator<
    'static,
    (
        name!(table_name, String),
        name!(key, Option<String>),
        name!(operation, Option<&'static str>),
        name!(kept, Vec<String>),
    ),
> {
    let _snapshot = Snapshot::PerQuery.enter();
    let request = UndoRequest {
        target: required(target, "target").oid(),
        selection: UndoSelection::of("undo_changes", entry.as_deref(), context.as_deref()),
        keep_later: &required(keep_later, "keep_later").0,
        skip: &required(skip, "skip").0,
        confirm: &[],
        mode: UndoMode::Changes,
    };
    let rows = undo(&request).rows.into_iter();
    TableIterator::new(rows.map(|row| {
        let operation = row.written_operation();
        (row.table, row.key, operation, row.kept)
    }))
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
        selection: UndoSelection::of("revert_changes", entry.as_deref(), context.as_deref())
            .allowing_list(),
        keep_later: &[],
        skip: &[],
        confirm: &required(confirm, "confirm").0,
        mode: UndoMode::Revert,
    };
    revert::require_known_confirmations(request.confirm);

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
    requires = [revert_changes, undo_transaction, undo_changes, restore_row]
);
