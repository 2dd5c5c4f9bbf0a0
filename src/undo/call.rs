//! Runs one call of `undo_transaction`, `undo_changes` or `revert_changes`: selects the
//! transactions, and undoes them one by one, newest first.
//!
//! An *entry* is a row of the audit log. Its *context* groups the transactions of a request.

use super::arguments::{UndoArguments, UndoMode, UndoRequest, UndoSelection};
use super::assumed::evidence::Evidence;
use super::checking::confirmations::{self, Confirmation};
use super::checking::conflicts::Conflicts;
use super::checking::consent::{ConsentChange, ConsentCheck};
use super::checking::derived_consents::DerivedConsents;
use super::checking::restored_consents;
use super::checking::staying::StayingRows;
use super::checking::trees::ChangedTrees;
use super::checking::violations::{self, DeferredViolations};
use super::decisions::Decisions;
use super::outcome::UndoneRow;
use super::reading::activity::LogActivity;
use super::reading::entry_cache::EntryCache;
use super::reading::responsible::ResponsibleEntries;
use super::reading::{already_undone, entries, entry_list, log_tables, used_entries};
use super::revert::overview::RequestOverview;
use super::revert::repeated_changes::WrittenRows;
use super::revert::target_rule;
use super::transaction::{GroupedEntries, Undo};
use super::writing::writer::{self, UNDO_CONTEXT, UndoWriter};
use super::{assumed, guards};
use crate::engines::audit::Source;
use crate::engines::audit::layout::EntryLayout;
use crate::error::{self, undo as errors};
use crate::pg::transaction::subtransaction::{attempt_or_discard, attempt_unless_locked};
use crate::pg::{query, transaction};
use pgrx::pg_sys::Oid;
use std::cell::OnceCell;

#[derive(Default)]
pub struct UndoResult {
    /// For each transaction, the rows that were not written come first, and then the others in the
    /// order in which they were written.
    pub rows: Vec<UndoneRow>,
    /// The confirmations that a revert needs. The other calls raise an error for a missing one.
    pub confirmations: Vec<Confirmation>,
    pub consents: Vec<ConsentChange>,
    /// In a revert, the later entries that are responsible for what stays.
    pub responsible: ResponsibleEntries,
    /// The name of the audit log.
    pub log: String,
}

pub fn undo(request: &UndoRequest) -> UndoResult {
    query::keeping_plans(|| attempt_until_settled(request))
}

fn attempt_until_settled(request: &UndoRequest) -> UndoResult {
    let selected = SelectedTransactions::of(request);
    let mut staying = StayingRows::default();
    let waiting = &selected.arguments.waiting;
    if let Some(overview) = &selected.overview {
        staying.family = overview.family.clone();
    } else if request.keep_later.is_empty() && !waiting.has_returning_people() {
        return selected.undo(&mut UndoWriter::default(), &mut staying);
    }

    // An attempt can find out too late that a row must stay, as `staying.rs` explains, or that
    // it does not restore a deleted person whose entries it has used. Its writes, its warnings and
    // any error are then discarded.
    loop {
        staying.begin_attempt();
        let mut writer = UndoWriter::default();
        writer.sent.hold();
        let mut unrestored = Vec::new();
        let result = attempt_or_discard(|| {
            let result = selected.undo(&mut writer, &mut staying);
            if staying.needs_repeat {
                return None;
            }
            unrestored = waiting.unrestored_people();
            unrestored.is_empty().then_some(result)
        });
        match result {
            Ok(Some(result)) => {
                writer.sent.release();
                return result;
            }
            Err(failure) if !staying.needs_repeat => {
                writer.sent.release();
                failure.rethrow()
            }
            Ok(None) | Err(_) => waiting.add_entries_of(&unrestored),
        }
    }
}

/// Everything about a call that stays the same in all its attempts.
struct SelectedTransactions<'a> {
    request: &'a UndoRequest<'a>,
    layout: EntryLayout,
    /// The id of one entry of each transaction, newest first.
    entry_ids: Vec<String>,
    /// The context with which the undo's own writes are audited.
    context: String,
    arguments: UndoArguments,
    cache: EntryCache,
    /// Only a revert has it.
    overview: Option<RequestOverview>,
    /// The first attempt of a revert fills it.
    evidence: OnceCell<Evidence>,
}

impl<'a> SelectedTransactions<'a> {
    fn of(request: &'a UndoRequest<'a>) -> Self {
        let is_revert = request.mode == UndoMode::Revert;
        let (layout, entry_ids, context) = match request.selection {
            UndoSelection::Entry(entry) => {
                let context = format!("{UNDO_CONTEXT} entry {entry}");
                (layout_of(request), vec![entry.to_owned()], context)
            }
            UndoSelection::Entries(list) => {
                let layout = layout_of(request);
                let entry_ids = entry_list::last_entries(&layout, list);
                let context = match &entry_ids[..] {
                    [last, .., first] => format!("{UNDO_CONTEXT} entries {first} to {last}"),
                    single => format!("{UNDO_CONTEXT} entry {}", single.concat()),
                };
                (layout, entry_ids, context)
            }
            UndoSelection::Context(context) => {
                let layout = layout_with_context(request.target);
                let entry_ids = entries::of_context(&layout, context);
                (
                    layout,
                    entry_ids,
                    format!("{UNDO_CONTEXT} context {context}"),
                )
            }
        };

        let arguments = UndoArguments::resolve(&layout, request, &entry_ids);
        let cache = if is_revert {
            EntryCache::for_revert()
        } else {
            EntryCache::default()
        };
        let read_overview =
            || RequestOverview::read(&layout, request, &arguments, &cache, &entry_ids);
        SelectedTransactions {
            overview: is_revert.then(|| writer::in_context(&context, read_overview)),
            request,
            layout,
            entry_ids,
            context,
            arguments,
            cache,
            evidence: OnceCell::new(),
        }
    }

    fn undo(&self, writer: &mut UndoWriter, staying: &mut StayingRows) -> UndoResult {
        let SelectedTransactions {
            request,
            layout,
            arguments,
            ..
        } = self;
        let count = self.entry_ids.len();
        let mut attempt = UndoAttempt {
            selected: self,
            decisions: Decisions::new(
                request,
                arguments,
                self.overview.as_ref(),
                &self.evidence,
                staying,
            ),
            activity: LogActivity::new(layout),
            consents: Vec::new(),
            derived: DerivedConsents::default(),
            trees: ChangedTrees::default(),
            deferred: DeferredViolations::default(),
            written: WrittenRows::default(),
        };

        writer.set_null.clone_from(&arguments.set_null);
        if let Some(overview) = &self.overview {
            writer.assumed_keys = overview.assumed.foreign_keys(&arguments.set_null);
        }

        let mut used_ids = Vec::new();
        for (position, entry) in self.entry_ids.iter().enumerate() {
            attempt.decisions.begin_transaction(position, count);
            let mut conflicts = Conflicts::default();
            let found = Undo::read(
                layout,
                request,
                arguments,
                &self.cache,
                entry,
                &mut conflicts,
                &writer.sent,
            );
            if let Some((undo, entries)) = found {
                // All rows of a bulk entry have its id.
                for own in entries.values() {
                    let distinct = own.chunk_by(|one, next| one.id == next.id);
                    used_ids.extend(distinct.map(|same| same[0].id.clone()));
                }

                let began = transaction::clock();
                writer.begin(&undo.changed_tables(&entries));
                writer::in_context(&self.context, || {
                    attempt.undo(&undo, entries, writer, &mut conflicts)
                });
                already_undone::record(layout.log.table, undo.transaction, undo.time, began);
            }
        }

        let result = attempt.finish(writer);
        writer.sent.warn_of_migrations();
        if !staying.needs_repeat && !used_ids.is_empty() {
            used_entries::lock(layout, &used_ids);
            arguments.waiting.known.refuse_new_waits(layout, &used_ids);
        }
        result
    }
}

/// Returns the log's columns for an undo by entry.
fn layout_of(request: &UndoRequest) -> EntryLayout {
    let table = match request.mode {
        UndoMode::Revert => guards::table_of_log(request.target),
        UndoMode::Transaction | UndoMode::Changes => request.target,
    };
    let (log, recording) = guards::open_log(table);
    let layout = entries::layout(log, &recording);
    entries::require_columns(&layout);
    layout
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

struct UndoAttempt<'a> {
    selected: &'a SelectedTransactions<'a>,
    decisions: Decisions<'a>,
    activity: LogActivity<'a>,
    consents: Vec<ConsentChange>,
    derived: DerivedConsents,
    trees: ChangedTrees,
    deferred: DeferredViolations,
    written: WrittenRows,
}

impl UndoAttempt<'_> {
    fn undo(
        &mut self,
        undo: &Undo,
        entries: GroupedEntries,
        writer: &mut UndoWriter,
        conflicts: &mut Conflicts,
    ) {
        let arguments = &self.selected.arguments;
        let decisions = &mut self.decisions;
        if conflicts.is_empty() {
            decisions.prepare(undo, entries, writer, conflicts);
        } else {
            // A table is no longer audited, so the call will fail with that conflict. Look for
            // further conflicts to report with it, and discard an error that would hide it.
            let _ = attempt_unless_locked(|| decisions.prepare(undo, entries, writer, conflicts));
        }
        if self.selected.entry_ids.len() == 1 {
            // Nothing has been written yet, and no other transaction depends on the rows that stay.
            decisions.staying.needs_repeat = false;
        }
        conflicts.raise_any(Some(arguments));

        // A revert has removed all violations, and `undo_transaction` does not describe them.
        let violations = match arguments.mode {
            UndoMode::Changes => violations::find(writer),
            UndoMode::Transaction | UndoMode::Revert => Vec::new(),
        };
        decisions.interim.forget_replaced(writer);
        self.trees.add(writer);
        self.derived.before_writes(writer);
        let consents = ConsentCheck::before_writes(writer);
        let order = self.deferred.write(writer, violations, arguments);
        for (row, stay) in writer.over_limit.drain(..) {
            decisions
                .staying
                .add_values_since(decisions.position, row, stay);
        }
        self.consents.extend(consents.changes(writer, undo.time));
        self.activity.add_undone(&undo.transaction, undo.time);
        self.written.add(writer);

        undo.warn(writer);
        let written = order.into_iter().map(|index| &writer.writes[index]);
        decisions
            .rows
            .extend(written.map(|write| UndoneRow::written(writer, write)));
    }

    /// Runs the checks that concern the whole call, and returns its result.
    fn finish(mut self, writer: &UndoWriter) -> UndoResult {
        let SelectedTransactions {
            request,
            arguments,
            overview,
            layout,
            ..
        } = self.selected;
        let interim = std::mem::take(&mut self.decisions.interim);
        let Some(overview) = overview else {
            interim.require_replaced(arguments);
            let needed = self.review(writer);
            confirmations::require(needed, request, arguments);
            self.decisions.warn(&writer.sent);
            self.written.review(&self.activity, None, &writer.sent);
            return UndoResult {
                rows: self.decisions.rows,
                ..UndoResult::default()
            };
        };

        interim.keep_unreplaced(self.decisions.staying);
        // If everything stays, `revert_changes` rolls the writes back or raises an error.
        let mut confirmations = Vec::new();
        if !target_rule::leave_call(overview.target, &mut self.decisions.rows) {
            confirmations = self.review(writer);
        }
        // This comes after the review, so that a withdrawn consent is reported as such.
        if !self.decisions.staying.needs_repeat {
            let staying = Some(&mut *self.decisions.staying);
            self.written.review(&self.activity, staying, &writer.sent);
        }
        if self.decisions.staying.needs_repeat {
            return UndoResult::default();
        }

        let rows = self.decisions.rows;
        assumed::warn(arguments.log, &rows, &writer.sent);
        let stays = rows.iter().flat_map(|row| &row.stays);
        UndoResult {
            responsible: ResponsibleEntries::find(stays, &self.activity),
            rows,
            confirmations,
            consents: self.consents,
            log: layout.log.name(),
        }
    }

    /// Checks the consents and trees that the call has changed, and returns the confirmations that
    /// they need.
    fn review(&mut self, writer: &UndoWriter) -> Vec<Confirmation> {
        let arguments = &self.selected.arguments;
        let Decisions { staying, rows, .. } = &mut self.decisions;

        let mut needed = Vec::new();
        needed.extend(restored_consents::review(
            &self.consents,
            writer,
            &self.activity,
            arguments,
            staying,
        ));
        self.derived.refuse_unexplained(&self.consents);

        let has_staying_row = |table| match arguments.mode {
            UndoMode::Revert => rows
                .iter()
                .any(|row| row.table_id == table && row.keeps_something()),
            UndoMode::Transaction | UndoMode::Changes => staying.has_row_of(table),
        };
        needed.extend(
            self.trees
                .confirmations(&self.activity, &writer.sent, has_staying_row),
        );

        // Warn before asking for a confirmation, whose count can change if the violating rows stay.
        if let Some(report) = self.deferred.warning(arguments) {
            writer.sent.warn_once(report);
        }
        needed
    }
}
