//! Undoes the transactions of a call one by one, newest first.
//!
//! An *attempt* can find out too late that a row must stay, as `checking/staying.rs` explains, or
//! that it does not restore a deleted person whose entries it has used. Its writes, its findings and
//! any error are then discarded, and the next attempt begins.

use super::decisions::Decisions;
use super::selection::SelectedTransactions;
use super::target_rule;
use crate::pg::transaction::subtransaction::attempt_or_discard;
use crate::pg::{query, transaction};
use crate::undo::assumed;
use crate::undo::checking::consent::{ConsentChange, ConsentCheck};
use crate::undo::checking::derived_consents::DerivedConsents;
use crate::undo::checking::replaced_parents::WrittenReferences;
use crate::undo::checking::restored_consents;
use crate::undo::checking::staying::StayingRows;
use crate::undo::checking::trees::ChangedTrees;
use crate::undo::exactness::children::RestoredRows;
use crate::undo::exactness::migrations::{Migrations, TableWrites};
use crate::undo::exactness::repeated_changes::WrittenRows;
use crate::undo::exactness::triggers::FiredTriggers;
use crate::undo::exactness::{other_entries, read_back, side_effects, values};
use crate::undo::model::catalog::CatalogCache;
use crate::undo::model::confirmation::Confirmation;
use crate::undo::model::context;
use crate::undo::model::findings::{Findings, Warnings};
use crate::undo::model::foreign_key::TargetForeignKey;
use crate::undo::model::outcome::UndoneRow;
use crate::undo::model::packed_row::PackedRow;
use crate::undo::model::plan::UndoPlan;
use crate::undo::model::request::UndoRequest;
use crate::undo::model::target::WritePurpose;
use crate::undo::model::write::by_table;
use crate::undo::planning::transaction::{GroupedEntries, Undo};
use crate::undo::reading::activity::LogActivity;
use crate::undo::reading::entries::LogPosition;
use crate::undo::reading::responsible::ResponsibleEntries;
use crate::undo::reading::{already_undone, undo_calls, used_entries};

pub struct UndoResult {
    /// For each transaction, the rows that were not written come first, and then the others in the
    /// order in which they were written.
    pub rows: Vec<UndoneRow>,
    /// The confirmations that the written rows need.
    pub confirmations: Vec<Confirmation>,
    pub consents: Vec<ConsentChange>,
    /// The later entries that are responsible for what stays or is inexact.
    pub responsible: ResponsibleEntries,
    pub triggers: FiredTriggers,
    pub warnings: Warnings,
    /// The name of the audit log.
    pub log: String,
}

pub fn undo(request: &UndoRequest) -> UndoResult {
    query::keeping_plans(|| {
        let began = transaction::clock();
        let selected = SelectedTransactions::of(request);
        let result = attempt_until_settled(&selected);
        if result.rows.iter().any(|row| row.is_written) {
            undo_calls::record(selected.layout.log.table, WritePurpose::Revert, began);
        }
        result
    })
}

fn attempt_until_settled(selected: &SelectedTransactions) -> UndoResult {
    let waiting = &selected.arguments.waiting;
    let mut staying = StayingRows::default();
    staying.family = selected.overview.family.clone();
    loop {
        staying.begin_attempt();
        let mut unrestored = Vec::new();
        let result = attempt_or_discard(|| {
            let result = UndoAttempt::new(selected, &mut staying).run()?;
            unrestored = waiting.unrestored_people();
            unrestored.is_empty().then_some(result)
        });
        match result {
            Ok(Some(result)) => return result,
            Err(failure) if !staying.needs_repeat => failure.rethrow(),
            Ok(None) | Err(_) => waiting.add_entries_of(&unrestored),
        }
    }
}

struct UndoAttempt<'a> {
    selected: &'a SelectedTransactions<'a>,
    catalog: CatalogCache,
    assumed_keys: Vec<TargetForeignKey>,
    decisions: Decisions<'a>,
    activity: LogActivity<'a>,
    migrations: Migrations,
    findings: Findings,
    written: WrittenSoFar,
}

/// What the checks at the end of an attempt need to know about its writes.
#[derive(Default)]
struct WrittenSoFar {
    consents: Vec<ConsentChange>,
    derived_consents: DerivedConsents,
    trees: ChangedTrees,
    references: WrittenReferences,
    restored: RestoredRows,
    rows: WrittenRows,
    triggers: FiredTriggers,
}

impl<'a> UndoAttempt<'a> {
    fn new(selected: &'a SelectedTransactions<'a>, staying: &'a mut StayingRows) -> Self {
        let SelectedTransactions {
            arguments,
            overview,
            ..
        } = selected;
        UndoAttempt {
            selected,
            catalog: CatalogCache::new(&arguments.set_null),
            assumed_keys: overview.assumed.foreign_keys(&arguments.set_null),
            decisions: Decisions::new(arguments, overview, &selected.evidence, staying),
            activity: LogActivity::new(&selected.layout),
            migrations: Migrations::default(),
            findings: Findings::default(),
            written: WrittenSoFar::default(),
        }
    }

    /// Returns `None` if the attempt must be repeated.
    fn run(mut self) -> Option<UndoResult> {
        let SelectedTransactions {
            request,
            layout,
            arguments,
            cache,
            entry_ids,
            context,
            ..
        } = self.selected;
        let mut used_ids = Vec::new();
        for (position, entry) in entry_ids.iter().enumerate() {
            self.decisions.begin_transaction(position, entry_ids.len());
            let (undo, entries) = Undo::read(
                layout,
                request,
                arguments,
                cache,
                entry,
                &mut self.findings.warnings,
            );
            // All rows of a bulk entry have its id.
            for own in entries.values() {
                let distinct = own.chunk_by(|one, next| one.id == next.id);
                used_ids.extend(distinct.map(|same| same[0].id.clone()));
            }

            let began = transaction::clock();
            context::run_in(context, || self.undo(&undo, entries));
            already_undone::record(layout.log.table, undo.transaction, undo.time, began);
        }

        let result = self.finish()?;
        if !used_ids.is_empty() {
            used_entries::lock(layout, &used_ids);
            arguments.waiting.known.refuse_new_waits(layout, &used_ids);
        }
        Some(result)
    }

    fn undo(&mut self, undo: &Undo, entries: GroupedEntries) {
        let arguments = &self.selected.arguments;
        let (mut plan, planned) = undo.plan(
            entries,
            arguments,
            &mut self.catalog,
            &self.assumed_keys,
            &mut self.findings,
        );
        plan.add_constraints(&mut self.catalog, &self.assumed_keys);

        let first_row = self.decisions.rows.len();
        self.decisions.decide(undo, planned, &mut plan);
        if self.selected.entry_ids.len() == 1 {
            // Nothing has been written yet, and no other transaction depends on the rows that stay.
            self.decisions.staying.needs_repeat = false;
        }
        self.decisions.interim.forget_replaced(&plan);

        self.review_values(undo, &plan);
        let order = self.write(undo, &mut plan, first_row);
        self.activity.add_undone(&undo.transaction, undo.time);
        let written = order
            .into_iter()
            .map(|index| UndoneRow::written(&plan, &plan.writes[index]));
        self.decisions.rows.extend(written);
    }

    fn review_values(&mut self, undo: &Undo, plan: &UndoPlan) {
        for target in &plan.targets {
            values::review_reinserted(target, &mut self.findings);
        }
        for (index, writes) in by_table(&plan.writes) {
            let target = &plan.targets[index];
            values::review(target, writes, &PackedRow::default(), &mut self.findings);
            if let Some(table) = undo.tables.iter().find(|one| one.oid == target.table.oid) {
                let own = TableWrites {
                    log: &undo.layout.log,
                    table,
                    target,
                    writes,
                    transaction: Some(&undo.transaction),
                };
                self.migrations.review(plan, &own, &mut self.findings);
            }
        }
    }

    /// Returns the indexes of the writes in the order in which they ran. `first_row` is the index of
    /// the transaction's first row in the result.
    fn write(&mut self, undo: &Undo, plan: &mut UndoPlan, first_row: usize) -> Vec<usize> {
        let decisions = &mut self.decisions;
        let written = &mut self.written;
        written.trees.add(plan);
        written.derived_consents.before_writes(plan);
        let consents = ConsentCheck::before_writes(plan);
        let triggers = FiredTriggers::of(plan);
        let start = (!triggers.is_empty()).then(|| LogPosition::next(undo.layout));
        let intended = decisions.intended_rows(plan, !triggers.is_empty());

        let result = read_back::write_and_verify(plan, &triggers, &mut self.findings);
        decisions.trigger_values.after_writes(plan, &intended);
        for (row, stay) in result.over_limit {
            decisions
                .staying
                .add_values_since(decisions.position, row, stay);
        }

        triggers.find_deferred(plan, &mut self.findings);
        if let Some(start) = start {
            let staying = &decisions.rows[first_row..];
            let values = &mut decisions.trigger_values;
            side_effects::review(undo, plan, start, staying, values, &mut self.findings);
        }
        written
            .consents
            .extend(consents.changes(plan, undo.time, self.selected.request));
        written.references.add(plan);
        written.restored.add(plan);
        written.rows.add(plan);
        written.triggers.add(triggers);
        result.order
    }

    /// Runs the checks that concern the whole call, and returns its result.
    fn finish(mut self) -> Option<UndoResult> {
        let selected = self.selected;
        let interim = std::mem::take(&mut self.decisions.interim);
        interim.keep_unreplaced(self.decisions.staying);
        let replaced = self.written.references.replaced(&self.activity);
        self.decisions.staying.add_replaced_parents(replaced);

        // If everything stays, the caller rolls the writes back or raises an error.
        let is_kept_whole =
            target_rule::keep_whole_call(selected.overview.target, &mut self.decisions.rows);
        let mut confirmations = Vec::new();
        if !is_kept_whole {
            confirmations = self.review_consents_and_trees();
        }
        // This comes after the consents, so that a withdrawn one is reported as such.
        if !self.decisions.staying.needs_repeat {
            self.written
                .rows
                .review(&self.activity, self.decisions.staying, &mut self.findings);
        }
        if self.decisions.staying.needs_repeat {
            return None;
        }

        let rows = self.decisions.rows;
        let mut inexact = Vec::new();
        if !is_kept_whole {
            let catalog = self.catalog.for_tables(&[]);
            self.written
                .restored
                .review(&catalog, &self.activity, &mut self.findings);
            other_entries::review(
                selected.request.selection,
                &catalog,
                &self.activity,
                &mut self.findings,
            );
            inexact = self.findings.take_inexact(&rows);
        }
        assumed::warn(selected.arguments.log, &rows, &mut self.findings.warnings);

        let stays = rows.iter().flat_map(|row| &row.stays);
        let repeated = inexact.iter().flat_map(|one| one.rows.values().flatten());
        let responsible = ResponsibleEntries::find(stays.chain(repeated), &self.activity);
        confirmations.extend(
            inexact
                .into_iter()
                .map(|one| Confirmation::Inexact(one.into())),
        );
        Some(UndoResult {
            rows,
            confirmations,
            consents: self.written.consents,
            responsible,
            triggers: self.written.triggers,
            warnings: self.findings.warnings,
            log: selected.layout.log.name(),
        })
    }

    fn review_consents_and_trees(&mut self) -> Vec<Confirmation> {
        let Decisions { staying, rows, .. } = &mut self.decisions;
        let WrittenSoFar {
            consents,
            derived_consents,
            trees,
            ..
        } = &self.written;
        let catalog = self.catalog.for_tables(&[]);

        let mut needed = Vec::new();
        needed.extend(restored_consents::review(
            consents,
            &catalog,
            &self.activity,
            staying,
        ));
        derived_consents.refuse_unexplained(consents);

        let has_staying_row = |table| {
            rows.iter()
                .any(|row| row.table_id == table && row.keeps_something())
        };
        needed.extend(trees.confirmations(
            &self.activity,
            &mut self.findings.warnings,
            has_staying_row,
        ));
        needed
    }
}
