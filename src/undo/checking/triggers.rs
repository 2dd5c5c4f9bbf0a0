//! Reports what the application's triggers do to the *writes* of an undo, which are the INSERT,
//! UPDATE or DELETE statements that revert one row each.
//!
//! A trigger that sets `bills.paid_at` whenever `status` becomes `paid` also fires when an undo
//! restores that status. A trigger that counts `photos` adds them to the restored count of their
//! album. The table's owner can avoid both by disabling the trigger for the call.

use super::keyless;
use crate::engines::audit::{Operation, table_name};
use crate::error::undo as errors;
use crate::pg::catalog::quote_ident;
use crate::pg::catalog::triggers::{self, ApplicationTrigger};
use crate::undo::planning::column::Bookkeeping;
use crate::undo::planning::target::UndoTarget;
use crate::undo::planning::write::{UndoWrite, by_table};
use crate::undo::reading::packed_row::PackedRow;
use crate::undo::warnings::SentWarnings;
use pgrx::pg_sys::{self, panic::ErrorReport};
use std::collections::BTreeMap;
use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};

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

    pub fn warn(&self, sent: &SentWarnings, target: &UndoTarget, column: &str) {
        sent.warn_once(self.advise(errors::set_by_trigger(&target.name, column)));
    }

    /// Warns about each timestamp that differs in the restored rows of a table without a primary
    /// key. The caller has verified their other columns.
    pub fn warn_of_keyless_stamps(
        &self,
        sent: &SentWarnings,
        target: &UndoTarget,
        writes: &[UndoWrite],
    ) {
        for (stamp, column) in &target.columns {
            if self.0.is_empty() || column.bookkeeping != Some(Bookkeeping::TriggerTime) {
                continue;
            }
            let restored = keyless::count(target, writes, |name, column| {
                name == stamp || column.bookkeeping.is_none()
            });
            if restored < writes.len() {
                self.warn(sent, target, stamp);
            }
        }
    }

    /// Returns a checksum for each target's index and column, over the updated rows whose UPDATE
    /// does not set that column. If it differs after the writes, a trigger has changed the column.
    /// `key` selects a row's primary key before or after its write.
    pub fn unwritten_checksums(
        &self,
        targets: &[UndoTarget],
        writes: &[UndoWrite],
        key: fn(&UndoWrite) -> &PackedRow,
    ) -> BTreeMap<(usize, String), u64> {
        let mut checksums = BTreeMap::new();
        if self.0.is_empty() {
            return checksums;
        }

        let hasher = BuildHasherDefault::<DefaultHasher>::default();
        for (table, own) in by_table(writes) {
            let target = &targets[table];
            let mut columns = target.audited();
            columns.retain(|name| {
                target.is_restored_exactly(name)
                    && target.columns[name].bookkeeping != Some(Bookkeeping::TriggerVersion)
            });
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
