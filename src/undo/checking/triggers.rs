//! Reports what the application's triggers do to the *writes* of an undo, which are the INSERT,
//! UPDATE or DELETE statements that revert one row each.
//!
//! A trigger that sets `bills.paid_at` whenever `status` becomes `paid` also fires when an undo
//! restores that status. A trigger that counts `photos` adds them to the restored count of their
//! album. The table's owner can avoid both by disabling the trigger for the call.

use crate::engines::audit::{Operation, table_name};
use crate::error::undo as errors;
use crate::pg::catalog::quote_ident;
use crate::pg::catalog::triggers::{self, ApplicationTrigger};
use crate::undo::planning::column::Bookkeeping;
use crate::undo::planning::target::UndoTarget;
use crate::undo::planning::write::{UndoWrite, by_table};
use crate::undo::reading::packed_row::PackedRow;
use pgrx::pg_sys::{self, panic::ErrorReport};
use rustc_hash::FxBuildHasher;
use std::collections::BTreeSet;
use std::hash::BuildHasher;

/// The application's triggers that the writes of one transaction can fire.
pub struct FiredTriggers(Vec<ApplicationTrigger>);

impl FiredTriggers {
    pub fn of(targets: &[UndoTarget], writes: &[UndoWrite]) -> FiredTriggers {
        let event = |write: &UndoWrite| match write.operation {
            Operation::Insert => pg_sys::TRIGGER_TYPE_INSERT,
            Operation::Update => pg_sys::TRIGGER_TYPE_UPDATE,
            Operation::Delete | Operation::Truncate => pg_sys::TRIGGER_TYPE_DELETE,
        };
        let mut fired = Vec::new();
        for (table, own) in by_table(writes) {
            let events = own.iter().fold(0, |all, write| all | event(write));
            fired.extend(triggers::fired_by(&targets[table].relatives, events));
        }
        FiredTriggers(fired)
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

    /// Reads the rows to update, if a trigger could change them. Call this before the writes.
    pub fn unwritten_values<'a>(
        &self,
        targets: &'a [UndoTarget],
        writes: &[UndoWrite],
    ) -> Vec<UnwrittenValues<'a>> {
        if self.0.is_empty() {
            return Vec::new();
        }
        let read = |(table, target)| UnwrittenValues::read(table, target, writes);
        targets.iter().enumerate().map(read).collect()
    }
}

/// Detects that a trigger changes a column which an UPDATE of the undo does not set.
pub struct UnwrittenValues<'a> {
    target: &'a UndoTarget,
    /// The indexes of the table's UPDATEs among all writes.
    updates: Vec<usize>,
    columns: Vec<String>,
    /// For each UPDATE, a hash of each column's value, because the rows can be large.
    hashes: Vec<Vec<u64>>,
}

impl<'a> UnwrittenValues<'a> {
    fn read(table: usize, target: &'a UndoTarget, writes: &[UndoWrite]) -> Self {
        let mut updates: Vec<_> = (0..writes.len()).collect();
        updates.retain(|i| writes[*i].table == table && writes[*i].operation == Operation::Update);
        let mut columns = target.audited();
        columns.retain(|name| {
            target.is_restored_exactly(name)
                && target.columns[name].bookkeeping != Some(Bookkeeping::TriggerVersion)
        });

        let mut hashes = vec![Vec::new(); updates.len()];
        let keys: Vec<_> = updates.iter().map(|i| &writes[*i].expected).collect();
        target.each_image(&keys, &columns, "", &mut |index, row| {
            hashes[index] = columns.iter().map(|name| hash_of(&row, name)).collect()
        });
        UnwrittenValues {
            target,
            updates,
            columns,
            hashes,
        }
    }

    /// Returns the columns that have changed in a row whose UPDATE did not set them, each with the
    /// table. Call this after the writes.
    pub fn changed_columns(&self, writes: &[UndoWrite]) -> Vec<(&'a UndoTarget, &str)> {
        let mut changed = BTreeSet::new();
        let keys: Vec<_> = self.updates.iter().map(|i| &writes[*i].wanted).collect();
        let mut compare = |index: usize, row: PackedRow| {
            let written = &writes[self.updates[index]].columns;
            for (name, before) in self.columns.iter().zip(&self.hashes[index]) {
                if hash_of(&row, name) != *before && !written.contains(name) {
                    changed.insert(name.as_str());
                }
            }
        };
        self.target
            .each_image(&keys, &self.columns, "", &mut compare);
        changed
            .into_iter()
            .map(|name| (self.target, name))
            .collect()
    }
}

fn hash_of(row: &PackedRow, column: &str) -> u64 {
    FxBuildHasher.hash_one(row.get(column))
}
