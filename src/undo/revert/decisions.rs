//! Decides, for one transaction after another, which of the planned writes run and which rows or
//! values *stay* as they are.
//!
//! A *write* is the INSERT, UPDATE or DELETE that reverts one row. Everything stays that
//! conflicts with a later change. An *erasure* removes a person's values from the audit log, so the
//! affected rows stay too.

use super::already_reverted::RevertedRows;
use super::later_values::LaterValues;
use super::overview::RequestOverview;
use super::{related_keys, target_rule};
use crate::engines::audit::Operation;
use crate::engines::audit::entry::EntryOrigin;
use crate::undo::assumed::evidence::Evidence;
use crate::undo::checking::conflicts::Conflicts;
use crate::undo::checking::deleted::DeletedRows;
use crate::undo::checking::interim_references::InterimReferences;
use crate::undo::checking::staying::StayingRows;
use crate::undo::checking::trigger_values::TriggerValues;
use crate::undo::checking::{erased, live_rows, new_children, orphans, violations};
use crate::undo::guards;
use crate::undo::model::outcome::UndoneRow;
use crate::undo::model::plan::UndoPlan;
use crate::undo::model::stay::{Stay, StayCause, StayReason};
use crate::undo::model::write::{UndoWrite, by_table};
use crate::undo::planning::arguments::UndoArguments;
use crate::undo::planning::transaction::{PlannedTable, Undo};
use crate::undo::writing::missing_values;
use std::cell::OnceCell;
use std::collections::HashSet;

pub struct Decisions<'a> {
    arguments: &'a UndoArguments,
    overview: &'a RequestOverview,
    /// The references without a constraint that the log proves.
    evidence: &'a OnceCell<Evidence>,
    /// The number of newer transactions that the call has undone.
    pub position: usize,
    /// The call has older transactions left to undo after the current one.
    has_older: bool,
    pub staying: &'a mut StayingRows,
    later_values: LaterValues,
    reverted: RevertedRows,
    deleted: DeletedRows,
    pub interim: InterimReferences,
    pub trigger_values: TriggerValues,
    /// The result so far.
    pub rows: Vec<UndoneRow>,
}

impl<'a> Decisions<'a> {
    pub fn new(
        arguments: &'a UndoArguments,
        overview: &'a RequestOverview,
        evidence: &'a OnceCell<Evidence>,
        staying: &'a mut StayingRows,
    ) -> Decisions<'a> {
        Decisions {
            arguments,
            overview,
            evidence,
            position: 0,
            has_older: false,
            staying,
            later_values: LaterValues::default(),
            reverted: RevertedRows::default(),
            deleted: DeletedRows::default(),
            interim: InterimReferences::default(),
            trigger_values: TriggerValues::default(),
            rows: Vec::new(),
        }
    }

    /// Moves on to the transaction at the zero-based `position` among the call's `count` ones.
    pub fn begin_transaction(&mut self, position: usize, count: usize) {
        self.position = position;
        self.has_older = position + 1 < count;
        self.later_values.has_older = self.has_older;
    }

    /// Locks the plan's rows, and removes the writes of those that stay.
    pub fn decide(&mut self, undo: &Undo, mut planned: Vec<PlannedTable>, plan: &mut UndoPlan) {
        let first_row = self.rows.len();
        self.interim.expect_nulls(plan);
        self.trigger_values.expect(plan);
        live_rows::lock(plan);
        for own in plan.writes.chunk_by_mut(|a, b| a.table == b.table) {
            let index = own[0].table;
            let later = undo.later_entries(&planned[index], &plan.targets[index]);
            self.deleted.mark(&later, own);
        }

        // Search the log once the first rows are locked. Their locks may have waited for a comment
        // that updated a post's counter.
        let overview = self.overview;
        let position_of = |origin: &EntryOrigin| overview.position_of(origin);
        self.evidence
            .get_or_init(|| Evidence::find(undo.layout, &overview.assumed, &position_of));
        self.keep_unrevertible_rows(undo, &planned, plan);

        // Keep later values before excluding the rows that reference erased people. If
        // `posts.editor_id` may stay or be NULL, a post can be restored without its erased editor.
        self.keep_later_values(undo, &planned, plan);
        for (index, own) in by_table(&plan.writes) {
            let later = undo.later_entries(&planned[index], &plan.targets[index]);
            self.staying.add_kept_choices(plan, &later, own);
        }
        self.drop_empty_writes(plan);
        self.keep_erased_rows(undo, &mut planned, plan);
        self.keep_known_rows(plan);

        self.keep_conflicting_rows(plan);
        self.drop_touches(plan);
        self.keep_whole_transaction(plan, first_row);
    }

    /// Lists the rows that are unaudited or already reverted. Also lets the inserted people and
    /// matches stay: deleting a person would erase their data, and a match is permanent.
    fn keep_unrevertible_rows(
        &mut self,
        undo: &Undo,
        planned: &[PlannedTable],
        plan: &mut UndoPlan,
    ) {
        let mut seen = HashSet::new();
        for (table, entry) in &undo.unaudited {
            if entry.key.is_none() || seen.insert((table, &entry.key)) {
                self.rows.push(UndoneRow::unaudited(table, entry));
            }
        }

        for write in self
            .reverted
            .take(undo, planned, plan, self.overview, self.position)
        {
            let mut stay = Stay::new(StayReason::AlreadyReverted);
            // The cause makes `exactness/coincidences.rs` find out who has deleted the row.
            if write.operation == Operation::Delete && write.is_deleted_since {
                let cause = StayCause::of(&plan.targets[write.table], write.row(), &[]);
                stay.causes = [cause].into();
            }
            self.rows.push(UndoneRow::staying(plan, &write, &stay));
        }

        for (index, own) in by_table(&plan.writes) {
            if own.iter().all(|one| one.operation != Operation::Delete) {
                continue;
            }
            let target = &plan.targets[index];
            let stay = if plan.is_derived(target.table.oid) {
                Stay::new(StayReason::Consent)
            } else if guards::has_people(&plan.catalog.attachments, target.table.oid) {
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
    fn keep_later_values(&mut self, undo: &Undo, planned: &[PlannedTable], plan: &mut UndoPlan) {
        for own in plan.writes.chunk_by_mut(|a, b| a.table == b.table) {
            let index = own[0].table;
            let later = undo.later_entries(&planned[index], &plan.targets[index]);
            self.later_values
                .keep_known(later.target, own, self.staying, self.position);
            self.later_values
                .keep_changed(&later, own, self.overview, self.position);
        }

        let replaced = self.staying.replaced_parents();
        if self.has_older {
            let is_of_request = |origin: &EntryOrigin| self.overview.position_of(origin).is_some();
            self.interim.clear(undo, plan, replaced, &is_of_request);
        }
        for orphan in orphans::find(plan, self.arguments.log, replaced) {
            let write = &mut plan.writes[orphan.write];
            self.later_values
                .avoid_parent(&plan.targets[write.table], write, orphan.stay);
        }
    }

    /// Moves the rows that keep all their values from the writes to the result. A revert does not
    /// write a row only to set `updated_at`.
    fn drop_empty_writes(&mut self, plan: &mut UndoPlan) {
        let is_unwritten = |write: &mut UndoWrite| {
            write.keeps_all()
                || !write.stays.is_empty() && write.only_touches(&plan.targets[write.table])
        };
        let unwritten: Vec<_> = plan.writes.extract_if(.., is_unwritten).collect();
        self.rows.extend(
            unwritten
                .iter()
                .map(|write| UndoneRow::unwritten(plan, write)),
        );
    }

    fn keep_row(&mut self, plan: &UndoPlan, write: &UndoWrite, stay: &Stay) {
        self.staying.add_write(plan, write, stay);
        self.rows.push(UndoneRow::staying(plan, write, stay));
    }

    /// Moves the rows that an erasure affects from the writes to the result.
    fn keep_erased_rows(&mut self, undo: &Undo, planned: &mut [PlannedTable], plan: &mut UndoPlan) {
        let tables = planned.iter_mut();
        let erased: Vec<_> = tables
            .map(|table| std::mem::take(&mut table.erased))
            .collect();
        let waiting = &self.arguments.waiting;
        let (referring, reasons) =
            erased::exclude_writes(plan, undo.layout, &undo.tables, &erased, waiting);

        for (index, (target, rows)) in plan.targets.iter().zip(erased).enumerate() {
            for row in rows {
                let stay = Stay::new(row.reason);
                self.keep_row(plan, &row.into_write(index, target), &stay);
            }
        }
        for (write, reason) in referring.iter().zip(reasons) {
            self.keep_row(plan, write, &Stay::new(reason));
        }
    }

    /// Moves the rows that are known to stay from the writes to the result. An UPDATE
    /// omits only its references to rows that are not restored. Returns whether anything changed.
    fn keep_known_rows(&mut self, plan: &mut UndoPlan) -> bool {
        let taken = self.staying.take_writes(plan);
        let rows = taken.iter();
        self.rows
            .extend(rows.map(|(write, stay)| UndoneRow::staying(plan, write, stay)));
        let mut has_omitted = false;
        let keys = plan.keys.iter().chain(&plan.assumed_keys);
        for key in keys.filter(|key| key.child_target.is_some()) {
            for write in &mut plan.writes {
                if let Some(stay) = self.staying.unrestored_parent(key, write) {
                    has_omitted |= self
                        .later_values
                        .keep(&plan.targets[write.table], write, &stay);
                }
            }
        }
        self.drop_empty_writes(plan);
        has_omitted || !taken.is_empty()
    }

    /// Removes the conflicting writes. That can cause further conflicts: a row that stays keeps its
    /// unique values, and blocks the deletion of its parent.
    fn keep_conflicting_rows(&mut self, plan: &mut UndoPlan) {
        loop {
            pgrx::check_for_interrupts();
            let conflicts = find_conflicts(plan);
            let mut has_omitted = false;
            if conflicts.is_empty() {
                has_omitted = self.avoid_violations(plan);
                if let Some(evidence) = self.evidence.get() {
                    let is_staying = |row: &_| self.staying.has_row(row);
                    let referenced = evidence.referenced_rows(plan, self.position, &is_staying);
                    self.staying.add(referenced);
                }
            }
            self.staying.add(conflicts.into_stays());
            has_omitted |= related_keys::keep_together(plan, &mut self.later_values);
            if !self.keep_known_rows(plan) && !has_omitted {
                return;
            }
        }
    }

    /// Lets the rows stay that would violate a constraint. An UPDATE omits only the
    /// constraint's columns instead. Returns whether it has done that.
    fn avoid_violations(&mut self, plan: &mut UndoPlan) -> bool {
        let mut changed_writes = HashSet::new();
        for (index, stay) in violations::find(plan, self.staying.replaced_parents()) {
            // Once a write has lost columns, its other violations must be predicted again.
            if changed_writes.contains(&index) {
                continue;
            }
            let write = &mut plan.writes[index];
            let target = &plan.targets[write.table];
            if write.can_omit(target, &stay.columns) {
                self.later_values.keep(target, write, &stay);
                changed_writes.insert(index);
            } else {
                self.staying.add([(target.id_of(write.row()), stay)]);
            }
        }
        !changed_writes.is_empty()
    }

    /// If a revert has nothing left to write but columns like `updated_at`, removes the writes of
    /// the rows that were saved again since. Otherwise each repeated call would renew them.
    fn drop_touches(&mut self, plan: &mut UndoPlan) {
        if plan
            .writes
            .iter()
            .all(|write| write.only_touches(&plan.targets[write.table]))
        {
            let saved_since = plan
                .writes
                .extract_if(.., |write| !write.changed.is_empty());
            let stay = Stay::new(StayReason::AlreadyReverted);
            for write in saved_since.collect::<Vec<_>>() {
                self.rows.push(UndoneRow::staying(plan, &write, &stay));
            }
        }
    }

    /// Removes all writes if none of the transaction's changes to the revert's target can be
    /// reverted. `first_row` is the index of the transaction's first row in `self.rows`.
    fn keep_whole_transaction(&mut self, plan: &mut UndoPlan, first_row: usize) {
        let Some(stay) = target_rule::obstacle(self.overview.target, &self.rows[first_row..], plan)
        else {
            return;
        };
        for mut write in std::mem::take(&mut plan.writes) {
            let target = &plan.targets[write.table];
            if write.changes(&target.key) {
                self.keep_row(plan, &write, &stay);
            } else {
                self.rows.push(UndoneRow::staying(plan, &write, &stay));
                let columns = write.columns.to_vec();
                self.later_values
                    .keep(target, &mut write, &stay.of_columns(columns));
            }
        }
    }
}

/// Compares the locked rows with the logged values. Once there is a conflict, a missing NOT NULL
/// value raises no error, because its row may yet have to stay.
fn find_conflicts(plan: &mut UndoPlan) -> Conflicts {
    // If the transaction only changed a column like `updated_at`, it is no conflict that the row
    // has since been deleted. Drop that write.
    let targets = &plan.targets;
    plan.writes
        .retain(|write| !live_rows::only_touches_missing_row(&targets[write.table], write));

    let mut conflicts = Conflicts::default();
    for own in plan.writes.chunk_by_mut(|a, b| a.table == b.table) {
        let target = &targets[own[0].table];
        live_rows::find_changes(target, own, &mut conflicts);
        if conflicts.is_empty() {
            missing_values::require_values(target, own);
        }
    }
    new_children::find(plan, &mut conflicts);
    conflicts
}
