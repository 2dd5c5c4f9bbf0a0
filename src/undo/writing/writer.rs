//! Orders and runs the writes of an undo or of `restore_row`.
//!
//! A *write* is the INSERT, UPDATE or DELETE that reverts one row. A *limit* is a CHECK constraint
//! that reads a rollup, as `model/rollup_limits.rs` explains.

use super::missing_values::explaining_missing_values;
use super::schedule::{self, Edge};
use super::statements;
use crate::engines::audit::Operation;
use crate::engines::rollup::write::levels;
use crate::pg::transaction::open_statements;
use crate::pg::transaction::subtransaction::{
    attempt, attempt_or_discard, rethrow_if_locked, sql_error_code,
};
use crate::undo::model::plan::UndoPlan;
use crate::undo::model::rollup_limits::AffectedLimits;
use crate::undo::model::stay::Stay;
use crate::undo::model::target::UndoRowId;
use pgrx::PgSqlErrorCode::ERRCODE_CHECK_VIOLATION;
use pgrx::pg_sys::Oid;
use std::collections::{BTreeMap, BTreeSet};

pub struct WriteResult {
    /// The indexes of the plan's writes, in the order in which they ran.
    pub order: Vec<usize>,
    /// The values that were not written after all, because they would violate a limit together with
    /// the new value of its rollup. The revert must start again, and keep them.
    pub over_limit: Vec<(UndoRowId, Stay)>,
}

/// Works like [`write`], but leaves a number to the triggers if they alone give it the planned value.
/// If an undo restores an album with `photos = 2` and then its photos, a trigger counts them once
/// more. So the writes are rolled back, and repeated without that number. If it differs again, the
/// trigger knows rows that the plan does not. Then the plain writes run, and their result is inexact.
pub fn write_without_counting_twice(plan: &mut UndoPlan) -> WriteResult {
    let planned: Vec<_> = plan.writes.iter().map(|one| one.columns.clone()).collect();
    for is_first in [true, false] {
        let mut counted = None;
        let outcome = attempt_or_discard(|| {
            let result = write(plan);
            if !result.over_limit.is_empty() {
                return Some(result);
            }
            if !is_first {
                let rounded = changed_numbers(plan, is_rounded);
                statements::set_columns(&plan.targets, &plan.writes, &rounded);
            }
            let changed = counted.insert(changed_numbers(plan, |_, _| true));
            changed.is_empty().then_some(result)
        });
        let result = outcome.map_err(rethrow_if_locked).ok().flatten();

        for (index, write) in plan.writes.iter_mut().enumerate() {
            let numbers = &plan.targets[write.table].numbers;
            let is_counted = |name: &String| match &counted {
                Some(changed) => changed.get(&index).is_some_and(|own| own.contains(name)),
                // A CHECK may have rejected the double count, which can be any updated number.
                None => write.operation == Operation::Update && numbers.contains(name),
            };
            let mut columns = planned[index].clone();
            if is_first && result.is_none() && columns.iter().any(is_counted) {
                let others = columns.iter().filter(|name| !is_counted(name));
                columns = others.cloned().collect();
            }
            write.columns = columns;
        }
        if let Some(result) = result {
            return result;
        }
    }
    write(plan)
}

/// Adding 9.99 to 0 and subtracting it again gives 0.00, or a rounding error.
fn is_rounded(planned: &str, live: &str) -> bool {
    matches!((planned.parse::<f64>(), live.parse::<f64>()), (Ok(one), Ok(other)) if (one - other).abs() < 1e-9)
}

/// Returns by the index of the write the numbers that differ from the planned ones, if `counts`
/// accepts the two values.
fn changed_numbers(
    plan: &UndoPlan,
    counts: fn(&str, &str) -> bool,
) -> BTreeMap<usize, BTreeSet<String>> {
    let mut found = BTreeMap::<_, BTreeSet<_>>::new();
    for (table, target) in plan.targets.iter().enumerate() {
        let mut names = target.numbers.clone();
        names.retain(|name| target.columns[name].bookkeeping.is_none() && !target.key.is_empty());
        let writes = plan.writes.iter().enumerate();
        let (indexes, rows): (Vec<usize>, Vec<_>) = writes
            .filter(|(_, one)| one.table == table && names.iter().any(|name| one.wanted.has(name)))
            .map(|(index, one)| (index, &one.wanted))
            .unzip();
        target.each_image(&rows, &names, "", &mut |at, row| {
            for (name, live) in row.iter() {
                if rows[at]
                    .get(name)
                    .is_some_and(|planned| planned != live && counts(planned, live))
                {
                    found
                        .entry(indexes[at])
                        .or_default()
                        .insert(name.to_owned());
                }
            }
        });
    }
    found
}

pub fn write(plan: &mut UndoPlan) -> WriteResult {
    let limits = plan.affected_limits();
    // Write `swipes` last, so that its trigger does not create a match that is to be restored.
    let sources: Vec<_> = plan.derived_tables().map(|(_, source)| source).collect();
    let targets = &plan.targets;
    let writes = &mut plan.writes;

    let mut edges = Vec::new();
    for key in plan.keys.iter().filter(|key| key.parent_target.is_some()) {
        key.order(writes, &mut edges);
    }
    for index in &plan.indexes {
        index.order(&targets[index.table], writes, &mut edges);
    }

    let late_columns = limits.late_columns(targets, writes);
    for (index, late) in &late_columns {
        let write = &mut writes[*index];
        let early = write.columns.iter().filter(|name| !late.contains(*name));
        write.columns = early.cloned().collect();
    }

    let run = |is_due: &dyn Fn(usize) -> bool| {
        statements::apply(targets, writes, &edges, &plan.indexes, &sources, is_due)
    };
    // If the UPDATE of an event has to wait for its rollup, so must the DELETE of its venue. The
    // DELETE of its last ticket must not, because the UPDATE is waiting for that.
    let may_wait = |edge: &&Edge| !limits.has_child(&targets[writes[edge.then].table]);
    let violating = limits.violating_updates(targets, writes);
    let postponed = schedule::with_dependents(
        violating.into_keys().collect(),
        edges.iter().filter(may_wait),
    );
    let mut order = explaining_missing_values(targets, writes, || {
        apply_rollups_after(&limits, || run(&|index| !postponed.contains(&index)))
    });

    let mut over_limit = Vec::new();
    if !postponed.is_empty() {
        for (index, stay) in limits.violating_updates(targets, writes) {
            let write = &writes[index];
            over_limit.push((targets[write.table].id_of(&write.wanted), stay));
        }
        if !over_limit.is_empty() {
            return WriteResult { order, over_limit };
        }
        order.extend(run(&|index| postponed.contains(&index)));
    }
    statements::set_columns(targets, writes, &late_columns);
    WriteResult { order, over_limit }
}

/// Runs `write`, and then applies the limited rollups, including those with `at_commit`.
fn apply_rollups_after<T>(limits: &AffectedLimits, write: impl Fn() -> T) -> T {
    let mut children = limits.children.concat();
    match limits.children.len() {
        0 => return write(),
        1 => return write_and_apply(&children, &write),
        _ => (),
    }

    // The order is a guess. It is wrong if the transaction's last change was harmless, such as
    // renumbering the remaining reservations. So try the opposite order before giving up.
    attempt(|| write_and_apply(&children, &write)).unwrap_or_else(|failure| {
        if sql_error_code(&failure) != ERRCODE_CHECK_VIOLATION {
            failure.rethrow();
        }
        children.reverse();
        write_and_apply(&children, &write)
    })
}

fn write_and_apply<T>(children: &[Oid], write: impl FnOnce() -> T) -> T {
    let result = open_statements::as_one_statement(levels::ENGINE, children, write);
    for child in children {
        levels::flush(*child);
    }
    // A cascade or a trigger may have left the changes of other tables in the buffer.
    levels::apply_due();
    result
}
