//! Plans the writes below a rollup that a CHECK constraint *limits*, as `sold <= seats` does.
//!
//! A transaction deletes a ticket of a full event, and inserts another. Its undo inserts before it
//! deletes, so `events.sold` would exceed the limit in between. The rollups are therefore applied
//! once, after all *writes* (the statements that revert one row each) of the transaction. An UPDATE
//! of the event itself runs before that if it passes the CHECK, as when it adds seats, and
//! otherwise afterwards.

use super::check_constraint::CheckConstraint;
use super::packed_row::PackedRow;
use super::stay::Stay;
use super::target::{UndoTarget, WritePurpose, with_generating_columns};
use super::write::{UndoWrite, by_table};
use crate::attachment::feature::DerivedData;
use crate::attachment::store::Attachment;
use crate::engines::audit::Operation;
use pgrx::pg_sys::Oid;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::rc::Rc;

/// A CHECK constraint of the table `parent` that reads a rollup.
pub struct RollupLimit {
    parent: Oid,
    check: CheckConstraint,
}

impl RollupLimit {
    /// Returns the columns of the CHECK that an INSERT may omit, and an UPDATE can set later.
    fn columns_with_default(&self, target: &UndoTarget) -> Vec<String> {
        let mut names = self.check.columns.clone();
        names.retain(|name| {
            let column = target.columns.get(name);
            column.is_some_and(|one| !one.is_required && !one.is_computed())
                && !target.key.is_empty()
                && !target.key.contains(name)
        });
        names
    }

    /// Returns the index of each INSERT among one table's `writes` that violates the CHECK while
    /// its rollups are empty.
    fn violating_inserts(&self, target: &UndoTarget, writes: &[UndoWrite]) -> Vec<usize> {
        let mut indexes = Vec::new();
        let mut childless = Vec::new();
        for (index, write) in writes.iter().enumerate() {
            if write.operation != Operation::Insert {
                continue;
            }
            let mut row = write.wanted.project(&self.check.columns);
            for name in &self.check.columns {
                if let Some(column) = target.columns.get(name)
                    && column.is_rollup_column
                {
                    row.set(name, if column.is_nullable { "null" } else { "0" });
                }
            }
            indexes.push(index);
            childless.push(UndoWrite::new(
                write.table,
                target,
                PackedRow::default(),
                row,
            ));
        }
        let violations = self.check.violations(target, &childless).into_iter();
        violations.map(|(place, _)| indexes[place]).collect()
    }
}

/// The limits that the writes of each table can affect.
#[derive(Default)]
pub struct RollupLimits(HashMap<Oid, Vec<Rc<RollupLimit>>>);

impl RollupLimits {
    pub fn add(&mut self, target: &UndoTarget, limits: &[Rc<RollupLimit>]) {
        // `restore_row` runs a single statement, like any write of the application.
        if target.purpose != WritePurpose::Restore {
            self.0.insert(target.table.oid, limits.to_vec());
        }
    }

    pub fn affected_by(&self, targets: &[UndoTarget], writes: &[UndoWrite]) -> AffectedLimits {
        let mut written: Vec<_> = by_table(writes).map(|(index, _)| &targets[index]).collect();
        // Apply the rollups of the table that was changed last first. Each child table has its own
        // UPDATE of the parent, and each UPDATE must pass `sold + reserved <= seats`. If the
        // transaction deleted a reservation and then inserted a ticket, its undo must lower `sold`
        // before it raises `reserved`.
        written.sort_by_key(|target| Reverse(target.last_change));

        let mut affected = AffectedLimits::default();
        for target in written {
            let limits = self.0.get(&target.table.oid);
            if let Some(limits) = limits.filter(|limits| !limits.is_empty()) {
                affected.children.push(target.relatives.clone());
                affected.limits.extend(limits.iter().cloned());
            }
        }
        affected
    }
}

/// Returns the limits on the rollups of the `children`, and on the rollups of their parent tables.
pub fn limits_above(children: &[Oid], attachments: &[Attachment]) -> Vec<Rc<RollupLimit>> {
    let mut columns_by_parent = HashMap::<Oid, Vec<String>>::new();
    let mut pending = children.to_vec();
    while let Some(child) = pending.pop() {
        let own = attachments.iter().filter(|one| one.table.oid == child);
        for derived in own.flat_map(|one| one.spec.derived_data(&one.table)) {
            if let DerivedData::Column(parent, column) = derived {
                if !columns_by_parent.contains_key(&parent) {
                    pending.push(parent);
                }
                columns_by_parent.entry(parent).or_default().push(column);
            }
        }
    }

    let mut limits = Vec::new();
    for (parent, rollups) in columns_by_parent {
        for check in CheckConstraint::all(parent) {
            let read = with_generating_columns(parent, &check.columns);
            if read.iter().any(|name| rollups.contains(name)) {
                limits.push(Rc::new(RollupLimit { parent, check }));
            }
        }
    }
    limits
}

/// The limits that the writes of one transaction can affect.
#[derive(Default)]
pub struct AffectedLimits {
    /// The written tables below the limits, each with its partitions, in the order in which their
    /// rollups are applied.
    pub children: Vec<Vec<Oid>>,
    limits: Vec<Rc<RollupLimit>>,
}

impl AffectedLimits {
    pub fn includes(&self, target: &UndoTarget, check: &CheckConstraint) -> bool {
        let mut limits = self.limits.iter();
        limits.any(|one| target.relatives.contains(&one.parent) && one.check == *check)
    }

    /// Checks whether the target's rows feed one of the limited rollups.
    pub fn has_child(&self, target: &UndoTarget) -> bool {
        self.children.contains(&target.relatives)
    }

    /// Returns the index of each UPDATE among the `writes` that would violate a limit with the
    /// present values of the rollups, and the reason with which a revert would report it.
    pub fn violating_updates(
        &self,
        targets: &[UndoTarget],
        writes: &[UndoWrite],
    ) -> HashMap<usize, Stay> {
        let mut found = HashMap::new();
        let mut first = 0;
        for (table, own) in by_table(writes) {
            let target = &targets[table];
            let limits = self.limits.iter();
            for limit in limits.filter(|one| target.relatives.contains(&one.parent)) {
                for (index, stay) in limit.check.violations(target, own) {
                    if own[index].operation == Operation::Update {
                        found.insert(first + index, stay);
                    }
                }
            }
            first += own.len();
        }
        found
    }

    /// Returns the columns that an INSERT among the `writes` must omit, by the INSERT's index.
    ///
    /// A deleted invoice is inserted before its lines, so its rollup `total` is still 0, and the
    /// logged `paid` would violate `paid <= total`. That column is set after the rollups instead.
    pub fn late_columns(
        &self,
        targets: &[UndoTarget],
        writes: &[UndoWrite],
    ) -> BTreeMap<usize, BTreeSet<String>> {
        let mut found = BTreeMap::<usize, BTreeSet<String>>::new();
        let mut first = 0;
        for (table, own) in by_table(writes) {
            let target = &targets[table];
            let limits = self.limits.iter();
            for limit in limits.filter(|one| target.relatives.contains(&one.parent)) {
                let late = limit.columns_with_default(target);
                for index in limit.violating_inserts(target, own) {
                    let columns = found.entry(first + index).or_default();
                    columns.extend(late.iter().cloned());
                }
            }
            first += own.len();
        }
        found.retain(|_, columns| !columns.is_empty());
        found
    }
}
