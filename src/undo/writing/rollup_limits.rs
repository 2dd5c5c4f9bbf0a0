//! Writes the child rows of a rollup that a CHECK constraint *limits*, as `sold <= seats` does.
//!
//! A transaction deletes a ticket of a full event, and inserts another. Its undo inserts before it
//! deletes, so `events.sold` would exceed the limit in between. The rollups are therefore applied
//! once, after all *writes* (the statements that revert one row each) of the transaction. An UPDATE
//! of the event itself runs before that if it passes the CHECK, as when it adds seats, and
//! otherwise afterwards.

use crate::attachment::feature::DerivedData;
use crate::attachment::store::Attachment;
use crate::engines::audit::Operation;
use crate::engines::rollup::write::levels;
use crate::pg::transaction::open_statements;
use crate::undo::planning::stay::Stay;
use crate::undo::planning::target::{UndoTarget, WritePurpose, with_generating_columns};
use crate::undo::planning::write::{UndoWrite, by_table};
use crate::undo::revert::checks::CheckConstraint;
use pgrx::pg_sys::Oid;
use std::cmp::Reverse;
use std::collections::HashMap;
use std::rc::Rc;

/// A CHECK constraint of the table `parent` that reads a rollup.
pub struct RollupLimit {
    parent: Oid,
    check: CheckConstraint,
}

/// The limits that the writes of each table can affect, which are read once for a call.
#[derive(Default)]
pub struct RollupLimits(HashMap<Oid, Vec<Rc<RollupLimit>>>);

impl RollupLimits {
    pub fn add(&mut self, target: &UndoTarget, attachments: &[Attachment]) {
        // `restore_row` runs a single statement, like any write of the application.
        if target.purpose != WritePurpose::Restore {
            let read = || limits_above(&target.relatives, attachments);
            self.0.entry(target.table.oid).or_insert_with(read);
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
                affected.children.extend(&target.relatives);
                affected.limits.extend(limits.iter().cloned());
            }
        }
        affected
    }
}

/// Returns the limits on the rollups of the `children`, and on the rollups of their parent tables.
fn limits_above(children: &[Oid], attachments: &[Attachment]) -> Vec<Rc<RollupLimit>> {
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
    /// The written tables below the limits, in the order in which their rollups are applied.
    children: Vec<Oid>,
    limits: Vec<Rc<RollupLimit>>,
}

impl AffectedLimits {
    pub fn includes(&self, target: &UndoTarget, check: &CheckConstraint) -> bool {
        let mut limits = self.limits.iter();
        limits.any(|one| target.relatives.contains(&one.parent) && one.check == *check)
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

    /// Runs `write`, and then applies the limited rollups, including those with `at_commit`.
    pub fn apply_rollups_after<T>(&self, write: impl FnOnce() -> T) -> T {
        if self.children.is_empty() {
            return write();
        }
        let result = open_statements::as_one_statement(levels::ENGINE, &self.children, write);
        for child in &self.children {
            levels::flush(*child);
        }
        // A cascade or a trigger may have left the changes of other tables in the buffer.
        levels::apply_due();
        result
    }
}
