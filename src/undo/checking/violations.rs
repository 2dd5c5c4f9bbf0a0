//! Predicts which writes of an undo a constraint will reject, such as the INSERT of a deleted order
//! whose code another order has taken.

use super::orphans;
use crate::undo::model::check_constraint;
use crate::undo::model::foreign_key::new_parent;
use crate::undo::model::plan::UndoPlan;
use crate::undo::model::stay::{Stay, StayCause, StayReason};
use crate::undo::model::target::{ParentKey, with_generating_columns};
use crate::undo::model::write::by_table;
use std::collections::HashSet;

/// Returns the index in `plan.writes` of each violating write, with the constraint's columns.
/// `replaced` has the referenced keys that belong to other rows now.
pub fn find(plan: &UndoPlan, replaced: &HashSet<ParentKey>) -> Vec<(usize, Stay)> {
    let mut violations = Vec::new();
    for (key, _) in orphans::checked_keys(plan) {
        let gone = orphans::missing_parents(key, plan.writes.iter(), &plan.writes, replaced);
        if gone.is_empty() {
            continue;
        }
        for (index, write) in plan.writes.iter().enumerate() {
            if new_parent(key, write).is_some_and(|values| gone.contains(&values)) {
                let stay = orphans::missing_parent(key, write);
                violations.push((index, stay.of_columns(key.child_columns.clone())));
            }
        }
    }

    for unique in &plan.indexes {
        let target = &plan.targets[unique.table];
        let collisions = unique.collisions(target, &plan.writes);
        if collisions.is_empty() {
            continue;
        }
        let columns = with_generating_columns(target.table.oid, &unique.columns);
        for (index, holder) in collisions {
            let cause = StayCause::of(target, &holder, &columns);
            let stay = Stay::caused_by(StayReason::Taken, cause);
            violations.push((index, stay.of_columns(columns.clone())));
        }
    }

    let limits = plan.affected_limits();
    let mut first = 0;
    for (table, own) in by_table(&plan.writes) {
        let target = &plan.targets[table];
        let found = check_constraint::violations(target, own, |one| limits.includes(target, one));
        violations.extend(found.into_iter().map(|(index, stay)| (first + index, stay)));
        first += own.len();
    }
    violations
}
