//! Decides, for one transaction after another, which of the planned writes run and which rows or
//! values *stay* as they are.
//!
//! A *write* is the INSERT, UPDATE or DELETE that reverts one row. A revert lets everything stay
//! that conflicts with a later change. `undo_changes` lets stay what its argument `keep_later`
//! specifies, and reports the rest as conflicts. An *erasure* removes a person's values from the
//! audit log, so the affected rows stay in every call.

use super::arguments::{UndoArguments, UndoMode, UndoRequest, UndoSelection};
use super::assumed::evidence::Evidence;
use super::checking::conflicts::Conflicts;
use super::checking::deleted::DeletedRows;
use super::checking::erased::{self, RowCount};
use super::checking::interim_references::InterimReferences;
use super::checking::keep_later::KeptRows;
use super::checking::staying::StayingRows;
use super::checking::{orphans, violations};
use super::guards;
use super::outcome::UndoneRow;
use super::planning::plan::ErasedRow;
use super::planning::stay::{Stay, StayReason};
use super::planning::write::{UndoWrite, by_table};
use super::revert::already_reverted::RevertedRows;
use super::revert::later_values::LaterValues;
use super::revert::overview::RequestOverview;
use super::revert::target_rule;
use super::transaction::{GroupedEntries, PlannedTable, Undo};
use super::warnings::SentWarnings;
use super::writing::writer::UndoWriter;
use crate::engines::audit::Operation;
use crate::engines::audit::entry::EntryOrigin;
use crate::error::{self, undo as errors};
use pgrx::pg_sys::panic::ErrorReport;
use std::cell::OnceCell;
use std::collections::HashSet;

pub struct Decisions<'a> {
    request: &'a UndoRequest<'a>,
    arguments: &'a UndoArguments,
    /// Only a revert has it.
    overview: Option<&'a RequestOverview>,
    /// In a revert, the references without a constraint that the log proves.
    evidence: &'a OnceCell<Evidence>,
    /// The number of newer transactions that the call has undone.
    pub position: usize,
    /// The call has older transactions left to undo after the current one.
    has_older: bool,
    pub staying: &'a mut StayingRows,
    kept: KeptRows,
    later_values: LaterValues,
    reverted: RevertedRows,
    deleted: DeletedRows,
    pub interim: InterimReferences,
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
    /// The result so far.
    pub rows: Vec<UndoneRow>,
}

impl<'a> Decisions<'a> {
    pub fn new(
        request: &'a UndoRequest<'a>,
        arguments: &'a UndoArguments,
        overview: Option<&'a RequestOverview>,
        evidence: &'a OnceCell<Evidence>,
        staying: &'a mut StayingRows,
    ) -> Decisions<'a> {
        Decisions {
            request,
            arguments,
            overview,
            evidence,
            position: 0,
            has_older: false,
            staying,
            kept: KeptRows::default(),
            later_values: LaterValues::default(),
            reverted: RevertedRows::default(),
            deleted: DeletedRows::default(),
            interim: InterimReferences::default(),
            erased: RowCount::default(),
            referring: RowCount::default(),
            avoidable: Conflicts::default(),
            erasure_error: None,
            rows: Vec::new(),
        }
    }

    /// Moves on to the transaction at the zero-based `position` among the call's `count` ones.
    pub fn begin_transaction(&mut self, position: usize, count: usize) {
        self.position = position;
        self.has_older = position + 1 < count;
        self.later_values.has_older = self.has_older;
    }

    /// Plans the writes, locks their rows, removes those that stay, and finds the conflicts.
    pub fn prepare(
        &mut self,
        undo: &Undo,
        entries: GroupedEntries,
        writer: &mut UndoWriter,
        conflicts: &mut Conflicts,
    ) {
        let first_row = self.rows.len();
        let mut planned = undo.plan(writer, entries, self.arguments);
        self.interim.expect_nulls(writer);
        writer.lock();
        for own in writer.writes.chunk_by_mut(|a, b| a.table == b.table) {
            let index = own[0].table;
            let later = undo.later_entries(&planned[index], &writer.targets[index]);
            self.deleted.mark(&later, own);
        }

        // Keep later values before excluding the rows that reference erased people. If
        // `posts.editor_id` may stay or be NULL, a post can be restored without its erased editor.
        if let Some(overview) = self.overview {
            // Search the log once the first rows are locked. Their locks may have waited for a
            // comment that updated a post's counter.
            self.evidence
                .get_or_init(|| Evidence::find(undo.layout, overview));
            self.leave_for_revert(undo, &planned, writer, overview);
            self.keep_later_values(undo, &planned, writer, overview);
        } else {
            self.apply_keep_later(undo, &planned, writer);
        }
        if self.overview.is_some() || !self.request.keep_later.is_empty() {
            for (index, own) in by_table(&writer.writes) {
                let later = undo.later_entries(&planned[index], &writer.targets[index]);
                self.staying.add_kept_choices(writer, &later, own);
            }
            self.leave_unwritten_rows(writer);
        }
        self.leave_erased_and_deleted_rows(undo, &mut planned, writer, conflicts);
        self.leave_known_rows(writer);

        if let Some(overview) = self.overview {
            self.leave_conflicting_rows(writer);
            self.leave_touches(writer);
            self.leave_whole_transaction(writer, overview, first_row);
        } else {
            self.clear_interim_references(undo, writer);
            if !self.arguments.keep_rows.is_empty() {
                self.leave_conflicting_rows(writer);
            }
        }

        writer.check(conflicts);
        if !conflicts.is_empty() || self.arguments.mode == UndoMode::Changes {
            orphans::add_conflicts(writer, &writer.writes, self.arguments.log, conflicts);
        }
        if !conflicts.is_empty() {
            writer.probe_updates(conflicts);
        }
    }

    /// Warns about the rows that `undo_transaction` or `undo_changes` has not undone.
    pub fn warn(&self, sent: &SentWarnings) {
        if self.erased.total + self.referring.total > 0 {
            let report = errors::left_out(self.erased.total, self.referring.total);
            sent.warn_once(self.avoidable.describe(report, self.arguments));
        }

        let stays = |row: &UndoneRow| !row.is_written && row.kept.is_empty();
        if self.rows.iter().any(stays) && self.rows.iter().any(|row| row.is_written) {
            sent.warn_once(errors::partly_undone());
        }
    }

    fn apply_keep_later(&mut self, undo: &Undo, planned: &[PlannedTable], writer: &mut UndoWriter) {
        if writer.targets.iter().all(|one| one.keep_later.is_empty()) {
            return;
        }
        for orphan in orphans::find(writer, &writer.writes, self.arguments.log) {
            let write = &mut writer.writes[orphan.write];
            self.kept
                .avoid_parent(&writer.targets[write.table], write, orphan);
        }
        for own in writer.writes.chunk_by_mut(|a, b| a.table == b.table) {
            let index = own[0].table;
            let later = undo.later_entries(&planned[index], &writer.targets[index]);
            self.kept.keep_changed(&later, own, &writer.sent);
        }
    }

    /// Lists the rows that are unaudited or already reverted. Also lets the inserted people and
    /// matches stay: deleting a person would erase their data, and a match is permanent.
    fn leave_for_revert(
        &mut self,
        undo: &Undo,
        planned: &[PlannedTable],
        writer: &mut UndoWriter,
        overview: &RequestOverview,
    ) {
        let mut seen = HashSet::new();
        for (table, entry) in &undo.unaudited {
            if entry.key.is_none() || seen.insert((table, &entry.key)) {
                self.rows.push(UndoneRow::unaudited(table, entry));
            }
        }

        let stay = Stay::new(StayReason::AlreadyReverted);
        for write in self
            .reverted
            .take(undo, planned, writer, overview, self.position)
        {
            self.rows.push(UndoneRow::staying(writer, &write, &stay));
        }

        for (index, own) in by_table(&writer.writes) {
            if own.iter().all(|one| one.operation != Operation::Delete) {
                continue;
            }
            let target = &writer.targets[index];
            let stay = if writer.derived_tables.contains(&target.table.oid) {
                Stay::new(StayReason::Consent)
            } else if guards::has_people(&writer.attachments, target.table.oid) {
                Stay::new(StayReason::Person)
            } else {
                continue;
            };
            let deletes = own.iter().filter(|one| one.operation == Operation::Delete);
            self.staying
                .add(deletes.map(|write| (target.id_of(write.row()), stay.clone())));
        }
    }

    /// Removes from a revert's writes the values that have changed since, or that would reference a
    /// deleted row.
    fn keep_later_values(
        &mut self,
        undo: &Undo,
        planned: &[PlannedTable],
        writer: &mut UndoWriter,
        overview: &RequestOverview,
    ) {
        for own in writer.writes.chunk_by_mut(|a, b| a.table == b.table) {
            let index = own[0].table;
            let later = undo.later_entries(&planned[index], &writer.targets[index]);
            self.later_values
                .keep_known(later.target, own, self.staying, self.position);
            self.later_values
                .keep_changed(&later, own, overview, self.position);
        }

        self.clear_interim_references(undo, writer);
        for orphan in orphans::find(writer, &writer.writes, self.arguments.log) {
            let write = &mut writer.writes[orphan.write];
            self.later_values
                .avoid_parent(&writer.targets[write.table], write, orphan.stay);
        }
    }

    fn clear_interim_references(&mut self, undo: &Undo, writer: &mut UndoWriter) {
        let is_of_request = |origin: &EntryOrigin| match self.request.selection {
            UndoSelection::Context(context) => origin.context.as_deref() == Some(context),
            UndoSelection::Entry(_) | UndoSelection::Entries(_) => self
                .overview
                .is_some_and(|overview| overview.position_of(origin).is_some()),
        };
        if self.has_older {
            self.interim.clear(undo, writer, &is_of_request);
        }
    }

    /// Moves the rows that keep all their values from the writes to the result. A revert does not
    /// write a row only to set `updated_at`.
    fn leave_unwritten_rows(&mut self, writer: &mut UndoWriter) {
        let is_unwritten = |write: &mut UndoWrite| {
            write.keeps_all()
                || !write.stays.is_empty() && write.only_touches(&writer.targets[write.table])
        };
        let unwritten: Vec<_> = writer.writes.extract_if(.., is_unwritten).collect();
        self.rows.extend(
            unwritten
                .iter()
                .map(|write| UndoneRow::unwritten(writer, write)),
        );
    }

    fn leave_row(&mut self, writer: &UndoWriter, write: &UndoWrite, stay: &Stay) {
        self.staying.add_write(writer, write, stay);
        self.rows.push(UndoneRow::staying(writer, write, stay));
    }

    /// Removes the writes that an erasure affects, and those of the rows that `keep_later` leaves
    /// deleted. A revert lists all erased rows. `undo_changes` lists those that still exist and
    /// that `table.*` covers, and counts the others for a warning.
    fn leave_erased_and_deleted_rows(
        &mut self,
        undo: &Undo,
        planned: &mut [PlannedTable],
        writer: &mut UndoWriter,
        conflicts: &mut Conflicts,
    ) {
        let tables = planned.iter_mut();
        let mut erased: Vec<_> = tables
            .map(|table| std::mem::take(&mut table.erased))
            .collect();
        let waiting = &self.arguments.waiting;
        let (referring, reasons) = erased::exclude_writes(
            writer,
            undo.layout,
            &undo.tables,
            &erased,
            waiting,
            conflicts,
        );

        let survivors = conflicts.take_staying();
        for (index, target) in writer.targets.iter().enumerate() {
            let is_listed = |row: &mut ErasedRow| {
                target.is_reverted() || survivors.contains_key(&target.id_of(&row.key))
            };
            for row in erased[index].extract_if(.., is_listed) {
                let stay = Stay::new(row.reason);
                self.leave_row(writer, &row.into_write(index, target), &stay);
            }
        }
        if self.overview.is_some() {
            for (write, reason) in referring.iter().zip(reasons) {
                self.leave_row(writer, write, &Stay::new(reason));
            }
            return;
        }

        let stays_deleted = |write: &mut UndoWrite| {
            write.is_deleted_since && writer.targets[write.table].keeps_deletions
        };
        let deleted: Vec<_> = writer.writes.extract_if(.., stays_deleted).collect();
        self.rows.extend(
            deleted
                .iter()
                .map(|write| UndoneRow::unwritten(writer, write)),
        );
        // `count_erased` raises an error if erasures leave nothing to undo. Skip it if there is a
        // conflict, such as a row that still exists although its entries were erased, because that
        // error would hide the conflict.
        if conflicts.is_empty() {
            self.count_erased(writer, &erased, &referring);
        }
    }

    /// Moves the rows that are known to stay from the writes to the result. In a revert, an UPDATE
    /// omits only its references to rows that are not restored. Returns whether anything changed.
    fn leave_known_rows(&mut self, writer: &mut UndoWriter) -> bool {
        let taken = self.staying.take_writes(writer);
        let rows = taken.iter();
        self.rows
            .extend(rows.map(|(write, stay)| UndoneRow::staying(writer, write, stay)));
        if self.overview.is_none() {
            return !taken.is_empty();
        }

        let mut has_omitted = false;
        let keys = writer.keys.iter().chain(&writer.assumed_keys);
        for key in keys.filter(|key| key.child_target.is_some()) {
            for write in &mut writer.writes {
                if let Some(stay) = self.staying.unrestored_parent(key, write) {
                    has_omitted |=
                        self.later_values
                            .keep(&writer.targets[write.table], write, &stay);
                }
            }
        }
        self.leave_unwritten_rows(writer);
        has_omitted || !taken.is_empty()
    }

    /// Removes the conflicting writes that may stay. That can cause further conflicts: a row that
    /// stays keeps its unique values, and blocks the deletion of its parent.
    fn leave_conflicting_rows(&mut self, writer: &mut UndoWriter) {
        loop {
            let mut conflicts = Conflicts::default();
            writer.check(&mut conflicts);
            let mut has_omitted = false;
            if conflicts.is_empty() && !conflicts.has_staying() {
                has_omitted = self.avoid_violations(writer);
                if let Some(evidence) = self.evidence.get() {
                    let referenced = evidence.referenced_rows(writer, self.position, self.staying);
                    self.staying.add(referenced);
                }
            }
            self.staying.add(conflicts.take_staying());
            if !self.leave_known_rows(writer) && !has_omitted {
                return;
            }
        }
    }

    /// Lets the rows stay that would violate a constraint. A revert's UPDATE omits only the
    /// constraint's columns instead. Returns whether it has done that.
    fn avoid_violations(&mut self, writer: &mut UndoWriter) -> bool {
        let mut changed_writes = HashSet::new();
        for violation in violations::find(writer) {
            // Once a write has lost columns, its other violations must be predicted again.
            if !violation.row.may_stay || changed_writes.contains(&violation.write) {
                continue;
            }
            let write = &mut writer.writes[violation.write];
            let target = &writer.targets[write.table];
            if target.is_reverted() && write.can_omit(target, &violation.stay.columns) {
                self.later_values.keep(target, write, &violation.stay);
                changed_writes.insert(violation.write);
            } else {
                self.staying.add([(violation.row.id, violation.stay)]);
            }
        }
        !changed_writes.is_empty()
    }

    /// If a revert has nothing left to write but columns like `updated_at`, removes the writes of
    /// the rows that were saved again since. Otherwise each repeated call would renew them.
    fn leave_touches(&mut self, writer: &mut UndoWriter) {
        if writer
            .writes
            .iter()
            .all(|write| write.only_touches(&writer.targets[write.table]))
        {
            let saved_since = writer
                .writes
                .extract_if(.., |write| !write.changed.is_empty());
            let stay = Stay::new(StayReason::AlreadyReverted);
            for write in saved_since.collect::<Vec<_>>() {
                self.rows.push(UndoneRow::staying(writer, &write, &stay));
            }
        }
    }

    /// Removes all writes if none of the transaction's changes to the revert's target can be
    /// reverted. `first_row` is the index of the transaction's first row in `self.rows`.
    fn leave_whole_transaction(
        &mut self,
        writer: &mut UndoWriter,
        overview: &RequestOverview,
        first_row: usize,
    ) {
        let Some(stay) = target_rule::obstacle(overview.target, &self.rows[first_row..], writer)
        else {
            return;
        };
        for mut write in std::mem::take(&mut writer.writes) {
            let target = &writer.targets[write.table];
            if write.changes(&target.key) {
                self.leave_row(writer, &write, &stay);
            } else {
                self.rows.push(UndoneRow::staying(writer, &write, &stay));
                let columns = write.columns.to_vec();
                self.later_values
                    .keep(target, &mut write, &stay.of_columns(columns));
            }
        }
    }

    /// Counts the rows that are excluded because of an erasure. At the call's last transaction,
    /// raises an error if these exclusions have left the whole call nothing to write.
    fn count_erased(
        &mut self,
        writer: &UndoWriter,
        erased: &[Vec<ErasedRow>],
        referring: &[UndoWrite],
    ) {
        for (target, rows) in writer.targets.iter().zip(erased) {
            for row in rows {
                self.erased.add(target, &row.key);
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
                .get_or_insert(self.avoidable.describe(report, self.arguments));
        } else if self.erased.total > 0
            && let UndoSelection::Context(context) = self.request.selection
        {
            self.erasure_error
                .get_or_insert(errors::erased_context(context));
        }

        if !self.has_older
            && writer.writes.is_empty()
            && self.rows.iter().all(|row| !row.is_written)
            && let Some(report) = self.erasure_error.take()
        {
            error::raise(report);
        }
    }
}
