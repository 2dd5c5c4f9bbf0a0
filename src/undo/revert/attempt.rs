//! Undoes the transactions of a call one by one, newest first.
//!
//! An *attempt* can find out too late that a row must stay, as `checking/staying.rs` explains, or
//! that it does not restore a deleted person whose entries it has used. Its writes, its findings and
//! any error are then discarded, and the next attempt begins.

use super::decisions::Decisions;
use super::selection::SelectedTransactions;
use super::target_rule;
use crate::engines::audit::Operation;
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
use crate::undo::exactness::{coincidences, other_entries, read_back, values};
use crate::undo::model::catalog::CatalogCache;
use crate::undo::model::confirmation::Confirmation;
use crate::undo::model::context;
use crate::undo::model::findings::{Findings, Inexactness, Warnings};
use crate::undo::model::foreign_key::TargetForeignKey;
use crate::undo::model::outcome::UndoneRow;
use crate::undo::model::packed_row::PackedRow;
use crate::undo::model::plan::UndoPlan;
use crate::undo::model::request::UndoRequest;
use crate::undo::model::target::WritePurpose;
use crate::undo::model::write::by_table;
use crate::undo::planning::transaction::{GroupedEntries, Undo};
use crate::undo::reading::activity::LogActivity;
use crate::undo::reading::responsible::ResponsibleEntries;
use crate::undo::reading::{already_undone, undo_calls, used_entries};
use pgrx::pg_sys::Oid;
use std::collections::BTreeSet;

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
    /// The names of the inexact tables for which the caller is offered `skip`.
    pub skippable: BTreeSet<String>,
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

/// Checks whether a call that skipped `table` would lose no restored row, and still revert something.
fn can_skip(table: Oid, target: Option<Oid>, rows: &[UndoneRow]) -> bool {
    let mut reverted = rows.iter().filter(|row| row.reverts_values());
    let restores = |row: &UndoneRow| row.table_id == table && row.operation == Operation::Insert;
    target != Some(table)
        && !reverted.clone().any(restores)
        && reverted.any(|row| row.table_id != table)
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
        let skipped = arguments.skip.iter().filter_map(|name| name.find());
        UndoAttempt {
            selected,
            catalog: CatalogCache::new(&arguments.set_null, skipped.collect()),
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

        self.decisions.decide(undo, planned, &mut plan);
        if self.selected.entry_ids.len() == 1 {
            // Nothing has been written yet, and no other transaction depends on the rows that stay.
            self.decisions.staying.needs_repeat = false;
        }
        self.decisions.interim.forget_replaced(&plan);

        self.review_values(undo, &plan);
        let order = self.write(undo, &mut plan);
        self.activity.add_undone(&undo.transaction, undo.time);
        for write in order.into_iter().map(|index| &plan.writes[index]) {
            let mut row = UndoneRow::written(&plan, write);
            let versions = [&write.wanted, &write.wanted, &write.expected, &write.wanted];
            let is_number = |name| plan.targets[write.table].has_former_number(name, versions);
            row.changes_number = row.columns.iter().any(is_number);
            self.decisions.rows.push(row);
        }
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

    /// Returns the indexes of the writes in the order in which they ran.
    fn write(&mut self, undo: &Undo, plan: &mut UndoPlan) -> Vec<usize> {
        let decisions = &mut self.decisions;
        let written = &mut self.written;
        written.trees.add(plan);
        written.derived_consents.before_writes(plan);
        let consents = ConsentCheck::before_writes(plan);
        let triggers = FiredTriggers::of(plan);

        let values = &mut decisions.trigger_values;
        let result =
            read_back::write_and_verify(plan, undo.layout, &triggers, values, &mut self.findings);
        for (row, stay) in result.over_limit {
            decisions
                .staying
                .add_values_since(decisions.position, row, stay);
        }

        triggers.find_deferred(plan, &mut self.findings);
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

        let mut rows = self.decisions.rows;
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
            coincidences::review(&mut rows, &self.activity, &mut self.findings);
            inexact = self.findings.take_inexact(&rows);
        }
        assumed::warn(selected.arguments.log, &rows, &mut self.findings.warnings);

        let stays = rows.iter().flat_map(|row| &row.stays);
        let repeated = inexact.iter().flat_map(|one| one.rows.values().flatten());
        let responsible = ResponsibleEntries::find(stays.chain(repeated), &self.activity);
        let is_offered = |one: &&Inexactness| {
            one.suggests_skip && can_skip(one.table, selected.overview.target, &rows)
        };
        let skippable = inexact
            .iter()
            .filter(is_offered)
            .map(|one| one.name.clone())
            .collect();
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
            skippable,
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
