//! Finds out what the application's triggers do to the *writes* of an undo, which are the INSERT,
//! UPDATE or DELETE statements that revert one row each.
//!
//! A trigger that sets `bills.paid_at` whenever `status` becomes `paid` also fires when an undo
//! restores that status. A trigger that counts `photos` adds them to the restored count of their
//! album. The table's owner can avoid both by disabling the trigger for the call.

use crate::attachment::feature::DerivedData;
use crate::engines::audit::{Operation, table_name};
use crate::error::undo as errors;
use crate::pg::catalog::quote_ident;
use crate::pg::catalog::triggers::{self, ApplicationTrigger};
use crate::undo::model::column::{Bookkeeping, is_named_like_save_time};
use crate::undo::model::findings::Findings;
use crate::undo::model::keyless;
use crate::undo::model::packed_row::PackedRow;
use crate::undo::model::plan::UndoPlan;
use crate::undo::model::target::UndoTarget;
use crate::undo::model::write::{UndoWrite, by_table};
use pgrx::pg_sys::{self, Oid, panic::ErrorReport};
use std::collections::BTreeMap;
use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};

/// A checksum for each target's index and column.
type Checksums = BTreeMap<(usize, String), u64>;

/// The application's triggers that some writes can fire.
#[derive(Default)]
pub struct FiredTriggers(Vec<ApplicationTrigger>);

/// Returns the tables that rollups update, directly or through other rollups, when the plan is written.
fn rollup_parents(plan: &UndoPlan) -> Vec<Oid> {
    let written = by_table(&plan.writes).flat_map(|(table, _)| &plan.targets[table].relatives);
    let mut children: Vec<_> = written.copied().collect();
    let mut parents = Vec::new();
    while let Some(child) = children.pop() {
        let attachments = plan.catalog.attachments.iter();
        for one in attachments.filter(|one| one.table.oid == child) {
            for derived in one.spec.derived_data(&one.table) {
                if let DerivedData::Column(parent, _) = derived
                    && !parents.contains(&parent)
                {
                    parents.push(parent);
                    children.push(parent);
                }
            }
        }
    }
    parents
}

impl FiredTriggers {
    pub fn of(plan: &UndoPlan) -> FiredTriggers {
        let event = |write: &UndoWrite| match write.operation {
            Operation::Insert => pg_sys::TRIGGER_TYPE_INSERT,
            Operation::Update => pg_sys::TRIGGER_TYPE_UPDATE,
            Operation::Delete | Operation::Truncate => pg_sys::TRIGGER_TYPE_DELETE,
        };
        let mut fired = Vec::new();
        for (table, own) in by_table(&plan.writes) {
            let events = own.iter().fold(0, |all, write| all | event(write));
            fired.extend(triggers::fired_by(&plan.targets[table].relatives, events));
        }
        let mut fired = FiredTriggers(fired);
        let parents = triggers::fired_by(&rollup_parents(plan), pg_sys::TRIGGER_TYPE_UPDATE);
        fired.add(FiredTriggers(parents));
        fired
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub fn add(&mut self, other: FiredTriggers) {
        for trigger in other.0 {
            if !self.0.contains(&trigger) {
                self.0.push(trigger);
            }
        }
    }

    /// Reports the triggers that will fire only at the commit, when their effect cannot be checked.
    /// Call this after the writes.
    pub fn find_deferred(&self, plan: &UndoPlan, findings: &mut Findings) {
        for trigger in self.0.iter().filter(|one| one.is_deferrable) {
            for (table, own) in by_table(&plan.writes) {
                let target = &plan.targets[table];
                let tables = &target.relatives;
                if tables.contains(&trigger.table)
                    && tables.iter().any(|one| triggers::has_pending_events(*one))
                {
                    let report = errors::deferred_trigger(&target.name, &trigger.name);
                    findings
                        .inexact(target.table.oid, report)
                        .by_trigger()
                        .also_if_removed()
                        .add_writes(target, own);
                }
            }
        }
    }

    /// Returns a hint that repeats the call without the triggers, or `None` if there are none.
    pub fn hint(&self) -> Option<String> {
        let mut disable = String::new();
        let mut enable = String::new();
        for trigger in &self.0 {
            let table = table_name(trigger.table);
            let name = quote_ident(&trigger.name);
            let mode = if trigger.fires_always { " ALWAYS" } else { "" };
            disable += &format!("ALTER TABLE {table} DISABLE TRIGGER {name}; ");
            enable += &format!("ALTER TABLE {table} ENABLE{mode} TRIGGER {name}; ");
        }
        (!self.0.is_empty()).then(|| errors::without_triggers_hint(&disable, &enable))
    }

    /// Gives `report` the [`Self::hint`], if there is one.
    pub fn advise(&self, report: ErrorReport) -> ErrorReport {
        match self.hint() {
            Some(hint) => report.set_hint(hint),
            None => report,
        }
    }

    /// Reports each timestamp that differs in the restored rows of a table without a primary
    /// key. The caller has verified their other columns.
    pub fn find_keyless_stamps(
        &self,
        target: &UndoTarget,
        writes: &[UndoWrite],
        findings: &mut Findings,
    ) {
        for (stamp, column) in &target.columns {
            if self.0.is_empty()
                || column.bookkeeping != Some(Bookkeeping::TriggerTime)
                || is_named_like_save_time(stamp)
            {
                continue;
            }
            let restored = keyless::count(target, writes, |name, column| {
                name == stamp || column.bookkeeping.is_none()
            });
            if restored < writes.len() {
                let report = errors::set_by_trigger(&target.name, stamp);
                findings
                    .inexact(target.table.oid, report)
                    .by_trigger()
                    .add_writes(target, writes);
            }
        }
    }

    /// Reports the columns whose [`Self::unwritten_checksums`] differ from those `before` the writes.
    pub fn find_unwritten_changes(
        &self,
        plan: &UndoPlan,
        before: &Checksums,
        findings: &mut Findings,
    ) {
        for (column, checksum) in self.unwritten_checksums(plan, |write| &write.wanted) {
            if before.get(&column) != Some(&checksum) {
                let (table, name) = column;
                let target = &plan.targets[table];
                let is_update =
                    |one: &&UndoWrite| one.table == table && one.operation == Operation::Update;
                let report = errors::set_by_trigger(&target.name, &name);
                let inexact = findings.inexact(target.table.oid, report);
                inexact
                    .by_trigger()
                    .in_column(&name)
                    .add_writes(target, plan.writes.iter().filter(is_update));
            }
        }
    }

    /// Returns a checksum for each column, over the updated rows whose UPDATE
    /// does not set that column. If it differs after the writes, a trigger has changed the column.
    /// `key` selects a row's primary key before or after its write.
    pub fn unwritten_checksums(
        &self,
        plan: &UndoPlan,
        key: fn(&UndoWrite) -> &PackedRow,
    ) -> Checksums {
        let mut checksums = BTreeMap::new();
        if self.0.is_empty() {
            return checksums;
        }

        let hasher = BuildHasherDefault::<DefaultHasher>::default();
        for (table, own) in by_table(&plan.writes) {
            let target = &plan.targets[table];
            let mut columns = plan.compared_columns(target);
            columns.retain(|name| !target.columns[name].may_count_saves());
            let is_update = |write: &&UndoWrite| write.operation == Operation::Update;
            let updates: Vec<_> = own.iter().filter(is_update).collect();
            let keys: Vec<_> = updates.iter().map(|write| key(write)).collect();

            target.each_image(&keys, &columns, "", &mut |index, row| {
                for name in &columns {
                    if !updates[index].columns.contains(name) {
                        let checksum = checksums.entry((table, name.clone())).or_default();
                        *checksum ^= hasher.hash_one((index, row.get(name)));
                    }
                }
            });
        }
        checksums
    }
}
