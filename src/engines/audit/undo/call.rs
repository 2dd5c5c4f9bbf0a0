//! Runs one call of `undo_transaction` or `undo_changes`: selects the transactions, and undoes them
//! one by one, newest first.
//!
//! An *entry* is a row of the audit log. Its *context* groups the transactions of a request. A
//! *write* is the INSERT, UPDATE or DELETE that reverts one row. An *erasure* removes a person's
//! values from the entries, so the undo must exclude the affected rows.

use super::arguments::{MissingParents, UndoArguments, UndoRequest, UndoSelection};
use super::checking::conflicts::Conflicts;
use super::checking::deleted::DeletedRows;
use super::checking::erased::RowCount;
use super::checking::interim_references::InterimReferences;
use super::checking::keep_later::KeptRows;
use super::checking::{erased, orphans};
use super::guards;
use super::planning::write::UndoWrite;
use super::reading::packed_row::PackedRow;
use super::reading::{already_undone, entries, log_tables};
use super::transaction::{GroupedEntries, Undo};
use super::writing::writer::{self, UndoWriter};
use crate::attachment::feature::Engine;
use crate::engines::audit::reading::layout::EntryLayout;
use crate::engines::audit::source::Source;
use crate::error::{self, undo as errors};
use crate::pg::transaction::subtransaction::attempt_unless_locked;
use pgrx::PgLogLevel;
use pgrx::pg_sys::{Oid, panic::ErrorReport};

pub struct UndoneRow {
    pub table: String,
    pub key: Option<String>,
    /// What the undo did to the row, such as `INSERT`. `None` if it did nothing because of
    /// `keep_later`: the row keeps all its later values, or stays deleted.
    pub operation: Option<&'static str>,
    /// The columns that were not reverted because `keep_later` specifies them.
    pub kept: Vec<String>,
}

/// Returns the result rows of the SQL function. For each transaction, the rows that `keep_later`
/// left untouched come first, and then the others in the order in which they were written.
pub fn undo(request: &UndoRequest, engines: &[&'static Engine]) -> Vec<UndoneRow> {
    let (layout, entry_ids, context) = match request.selection {
        UndoSelection::Entry(entry) => {
            let (log, recording) = guards::open_log(request.target);
            let layout = entries::layout(log, &recording);
            entries::require_columns(&layout);
            (
                layout,
                vec![entry.to_owned()],
                format!("undo of entry {entry}"),
            )
        }
        UndoSelection::Context(context) => {
            let layout = layout_with_context(request.target);
            let entry_ids = entries::of_context(&layout, context);
            (layout, entry_ids, format!("undo of context {context}"))
        }
    };

    let mut call = UndoCall {
        request,
        arguments: UndoArguments::resolve(&layout, request, &entry_ids),
        remaining: entry_ids.len(),
        kept: KeptRows::default(),
        deleted: DeletedRows::default(),
        interim: InterimReferences::default(),
        erased: RowCount::default(),
        referring: RowCount::default(),
        avoidable: Conflicts::default(),
        erasure_error: None,
        rows: Vec::new(),
    };

    let mut writer = UndoWriter::default();
    for entry in &entry_ids {
        call.remaining -= 1;
        let mut conflicts = Conflicts::default();
        if let Some((undo, entries)) =
            Undo::read(&layout, request, &call.arguments, entry, &mut conflicts)
        {
            let tables = entries.keys().map(|index| undo.tables[*index].oid);
            writer.begin(engines, &tables.collect::<Vec<_>>());
            writer::in_context(&context, || {
                call.undo(&undo, entries, &mut writer, &mut conflicts)
            });
            already_undone::record(layout.log.table, undo.transaction);
        }
    }

    call.interim.require_replaced(&call.arguments);
    if call.erased.total + call.referring.total > 0 {
        let report = errors::left_out(call.erased.total, call.referring.total);
        let report = call.avoidable.describe(report, &call.arguments);
        report.report(PgLogLevel::WARNING);
    }
    call.rows
}

/// Returns the log's columns for an undo by context. Raises an error unless all audited tables
/// store the context in the same column, because the undo could otherwise miss transactions.
fn layout_with_context(target: Oid) -> EntryLayout {
    let (log, recording) = guards::open_log(guards::table_of_log(target));
    let column = recording.column_of(&[Source::Context]);
    for table in log_tables::all(&log) {
        let own = table
            .recording
            .as_ref()
            .and_then(|own| own.column_of(&[Source::Context]));
        if own.is_none() || column.is_some() && own != column {
            error::raise(errors::unmapped_context(&log.name(), &table.name));
        }
    }

    let mut layout = entries::layout(log, &recording);
    entries::require_columns(&layout);
    layout.mappings[0].extend(column.map(|name| (name.clone(), Source::Context)));
    layout
}

struct UndoCall<'a> {
    request: &'a UndoRequest<'a>,
    arguments: UndoArguments,
    /// The number of transactions that are left to undo after the current one.
    remaining: usize,
    kept: KeptRows,
    deleted: DeletedRows,
    interim: InterimReferences,
    /// The rows that were excluded because their own entries were erased.
    erased: RowCount,
    /// The rows that were excluded because they reference an erased row, such as replies to an
    /// erased person's post.
    referring: RowCount,
    /// The foreign keys to erased rows, such as `last_editor_id`, that the caller could pass in
    /// `keep_later` to have the referencing rows restored. They appear in the report's DETAIL.
    avoidable: Conflicts,
    /// The error to raise if erasures leave the whole call nothing to write.
    erasure_error: Option<ErrorReport>,
    rows: Vec<UndoneRow>,
}

impl UndoCall<'_> {
    fn undo(
        &mut self,
        undo: &Undo,
        entries: GroupedEntries,
        writer: &mut UndoWriter,
        conflicts: &mut Conflicts,
    ) {
        if conflicts.is_empty() {
            self.prepare(undo, entries, writer, conflicts);
        } else {
            // A table is no longer audited, so the call will fail with that conflict. Look for
            // further conflicts to report with it, and discard an error that would hide it.
            let _ = attempt_unless_locked(|| self.prepare(undo, entries, writer, conflicts));
        }
        conflicts.raise_any(Some(&self.arguments));

        let order = writer.write(Some(&self.arguments));
        undo.warn(writer);
        self.rows.extend(
            order
                .into_iter()
                .map(|index| result_row(writer, &writer.writes[index])),
        );
    }

    /// Plans the writes, locks their rows, and finds the conflicts.
    fn prepare(
        &mut self,
        undo: &Undo,
        entries: GroupedEntries,
        writer: &mut UndoWriter,
        conflicts: &mut Conflicts,
    ) {
        let log = self.arguments.log;
        let planned = undo.plan(writer, entries, &self.arguments);
        writer.lock();
        for own in writer.writes.chunk_by_mut(|a, b| a.table == b.table) {
            let index = own[0].table;
            let later = undo.later_entries(&planned[index], &writer.targets[index]);
            self.deleted.mark(&later, own);
        }

        // Apply the argument `keep_later` before excluding rows that reference erased people. If it
        // specifies `posts.editor_id`, a post can be restored without its erased editor.
        if writer.targets.iter().any(|one| !one.keep_later.is_empty()) {
            for orphan in orphans::find(writer, &writer.writes, log) {
                let write = &mut writer.writes[orphan.write];
                self.kept
                    .avoid_parent(&writer.targets[write.table], write, orphan);
            }
            for own in writer.writes.chunk_by_mut(|a, b| a.table == b.table) {
                let index = own[0].table;
                let later = undo.later_entries(&planned[index], &writer.targets[index]);
                self.kept.keep_changed(&later, own);
            }
            let unwritten: Vec<_> = writer
                .writes
                .extract_if(.., |write| write.keeps_all())
                .collect();
            self.rows
                .extend(unwritten.iter().map(|write| result_row(writer, write)));
        }

        let erased: Vec<_> = planned.into_iter().map(|table| table.erased).collect();
        let referring = erased::exclude_writes(writer, undo.layout, &undo.tables, &erased);
        let stays_deleted = |write: &mut UndoWrite| {
            write.is_deleted_since && writer.targets[write.table].keeps_deletions
        };
        let deleted: Vec<_> = writer.writes.extract_if(.., stays_deleted).collect();
        self.rows
            .extend(deleted.iter().map(|write| result_row(writer, write)));
        self.count_erased(writer, &erased, &referring);

        self.interim.expect_nulls(writer);
        if self.remaining > 0
            && let UndoSelection::Context(context) = self.request.selection
        {
            self.interim.clear(undo, writer, context);
        }

        writer.check(conflicts);
        if !conflicts.is_empty() || self.request.missing_parents == MissingParents::Report {
            orphans::add_conflicts(writer, &writer.writes, log, conflicts);
        }
        if !conflicts.is_empty() {
            writer.probe_updates(conflicts);
        }
    }

    /// Counts the rows that are excluded because of an erasure. At the call's last transaction,
    /// raises an error if these exclusions have left the whole call nothing to write.
    fn count_erased(
        &mut self,
        writer: &UndoWriter,
        erased: &[Vec<PackedRow>],
        referring: &[UndoWrite],
    ) {
        for (target, keys) in writer.targets.iter().zip(erased) {
            for key in keys {
                self.erased.add(target, key);
            }
        }
        for write in referring {
            self.referring
                .add(&writer.targets[write.table], write.row());
        }

        if let Some(write) = referring.first() {
            orphans::add_conflicts(writer, referring, self.arguments.log, &mut self.avoidable);
            let action = writer.targets[write.table].action(write.row());
            let report =
                errors::erased_row(&action, "it refers to a person or a row that was erased");
            self.erasure_error
                .get_or_insert(self.avoidable.describe(report, &self.arguments));
        } else if self.erased.total > 0
            && let UndoSelection::Context(context) = self.request.selection
        {
            self.erasure_error
                .get_or_insert(errors::erased_context(context));
        }

        if self.remaining == 0
            && writer.writes.is_empty()
            && self.rows.iter().all(|row| row.operation.is_none())
            && let Some(report) = self.erasure_error.take()
        {
            error::raise(report);
        }
    }
}

fn result_row(writer: &UndoWriter, write: &UndoWrite) -> UndoneRow {
    let target = &writer.targets[write.table];
    UndoneRow {
        table: target.name.clone(),
        key: (!target.key.is_empty()).then(|| target.key_text(write.row())),
        operation: (!write.keeps_all() && !write.is_deleted_since).then(|| write.operation.name()),
        kept: write.kept.clone(),
    }
}
