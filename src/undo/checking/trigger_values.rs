//! Keeps the undo of a request from mistaking its own effects for later changes.
//!
//! A request inserts a paid bill, and reopens it in a second transaction. When the undo restores
//! the status, the application's trigger sets `paid_at` to the current time. The bill then differs
//! from the one that the first transaction inserted, although nobody has edited it. So the *writes*
//! of older transactions, which revert one row each, expect the trigger's value instead.

use crate::engines::audit::Operation;
use crate::undo::model::packed_row::PackedRow;
use crate::undo::model::plan::UndoPlan;
use crate::undo::model::target::{UndoRowId, UndoTarget};
use crate::undo::model::write::{UndoWrite, by_table};
use std::collections::HashMap;

/// The columns of one row that triggers have changed during the undo.
struct ChangedColumns {
    /// The values that the columns would have without the triggers.
    intended: PackedRow,
    actual: PackedRow,
}

/// The changed columns, by the table and primary key of their row.
#[derive(Default)]
pub struct TriggerValues(HashMap<UndoRowId, ChangedColumns>);

/// The rows of one table as they should be after the writes, each with its primary key.
pub struct IntendedRows {
    table: usize,
    columns: Vec<String>,
    rows: Vec<PackedRow>,
}

impl TriggerValues {
    /// Makes the planned writes of an older transaction expect the triggers' values. A value that
    /// somebody had changed before the undo differs from the logged one, and remains a conflict.
    pub fn expect(&self, plan: &mut UndoPlan) {
        if self.0.is_empty() {
            return;
        }
        for write in &mut plan.writes {
            let target = &plan.targets[write.table];
            if let Some(changed) = self.0.get(&target.id_of(&write.expected)) {
                write.expected = replaced(&write.expected, &changed.intended, &changed.actual);
            }
        }
    }

    /// Returns what the plan should leave in the rows that `is_shared` selects, which are those
    /// that other transactions of the request have changed too.
    pub fn before_writes(
        &mut self,
        plan: &UndoPlan,
        is_shared: impl Fn(&UndoTarget, &UndoWrite) -> bool,
    ) -> Vec<IntendedRows> {
        let mut tables = Vec::new();
        for (table, own) in by_table(&plan.writes) {
            let target = &plan.targets[table];
            let mut columns = plan.compared_columns(target);
            columns.retain(|name| !target.key.contains(name));

            let mut rows = Vec::new();
            let mut updates = Vec::new();
            for write in own.iter().filter(|write| is_shared(target, write)) {
                let earlier = self.0.remove(&target.id_of(&write.expected));
                match write.operation {
                    Operation::Insert => rows.push(write.wanted.clone()),
                    Operation::Update => updates.push((write, earlier)),
                    Operation::Delete | Operation::Truncate => (),
                }
            }

            let keys: Vec<_> = updates.iter().map(|(write, _)| &write.expected).collect();
            target.each_image(&keys, &columns, "", &mut |index, mut row| {
                let (write, earlier) = &updates[index];
                if let Some(earlier) = earlier {
                    row = replaced(&row, &earlier.actual, &earlier.intended);
                }
                rows.push(row.with(&write.wanted));
            });
            tables.push(IntendedRows {
                table,
                columns,
                rows,
            });
        }
        tables
    }

    /// Remembers where the rows differ from the result of [`Self::before_writes`].
    pub fn after_writes(&mut self, plan: &UndoPlan, tables: &[IntendedRows]) {
        for table in tables {
            let target = &plan.targets[table.table];
            let keys: Vec<_> = table.rows.iter().collect();
            target.each_image(&keys, &table.columns, "", &mut |index, row| {
                let intended = keys[index];
                let actual =
                    row.filter(|name, value| intended.get(name).is_some_and(|one| one != value));
                if !actual.is_empty() {
                    let changed = ChangedColumns {
                        intended: intended.filter(|name, _| actual.has(name)),
                        actual,
                    };
                    self.0.insert(target.id_of(intended), changed);
                }
            });
        }
    }
}

/// Returns `row` with the value of `new` in each column in which it has the value of `old`.
fn replaced(row: &PackedRow, old: &PackedRow, new: &PackedRow) -> PackedRow {
    row.with(&new.filter(|name, _| row.get(name) == old.get(name)))
}
