//! Orders and runs the writes of an undo or of `restore_row`.
//!
//! A *write* is the INSERT, UPDATE or DELETE that reverts one row. A *limit* is a CHECK constraint
//! that reads a rollup, as `model/rollup_limits.rs` explains.

use super::missing_values::explaining_missing_values;
use super::schedule::{self, Edge};
use super::statements::{self, UndoCommand};
use crate::engines::rollup::write::levels;
use crate::pg::transaction::open_statements;
use crate::pg::transaction::subtransaction::{
    attempt, attempt_or_discard, rethrow_if_locked, sql_error_code,
};
use crate::undo::model::packed_row::PackedRow;
use crate::undo::model::plan::UndoPlan;
use crate::undo::model::rollup_limits::AffectedLimits;
use crate::undo::model::stay::Stay;
use crate::undo::model::target::{UndoRowId, UndoTarget};
use crate::undo::model::write::{UndoWrite, by_table};
use pgrx::PgSqlErrorCode::ERRCODE_CHECK_VIOLATION;
use pgrx::pg_sys::Oid;
use std::collections::BTreeMap;

pub struct WriteResult {
    /// The indexes of the plan's writes, in the order in which they ran.
    pub order: Vec<usize>,
    /// The values that were not written after all, because they would violate a limit together with
    /// the new value of its rollup. The revert must start again, and keep them.
    pub over_limit: Vec<(UndoRowId, Stay)>,
}

/// Works like [`write`], and then writes the numbers again that a trigger has changed since. If an
/// undo restores an album with `photos = 2` and then its photos, a trigger counts them once more.
/// The correction is rolled back if it is rejected, or if a trigger overrides it too.
pub fn write_and_correct_counts(plan: &mut UndoPlan) -> WriteResult {
    let result = write(plan);
    for (table, own) in by_table(&plan.writes) {
        let target = &plan.targets[table];
        let wrong = changed_numbers(target, own);
        let correct = || {
            for (name, rows) in &wrong {
                statements::run(&[UndoCommand::update(target, vec![(*name).clone()], rows)]);
            }
            changed_numbers(target, own).is_empty().then_some(())
        };
        if result.over_limit.is_empty() && !wrong.is_empty() {
            let _ = attempt_or_discard(correct).map_err(rethrow_if_locked);
        }
    }
    result
}

/// Returns by column the planned rows whose number differs from the one that was written.
fn changed_numbers<'a>(
    target: &'a UndoTarget,
    writes: &'a [UndoWrite],
) -> BTreeMap<&'a String, Vec<&'a PackedRow>> {
    let mut rows: Vec<_> = writes.iter().map(|write| &write.wanted).collect();
    rows.retain(|row| !target.key.is_empty() && target.numbers.iter().any(|name| row.has(name)));
    let mut found = BTreeMap::<_, Vec<_>>::new();
    target.each_image(&rows, &target.numbers, "", &mut |index, live| {
        for name in &target.numbers {
            let differs = rows[index]
                .get(name)
                .is_some_and(|value| live.get(name) != Some(value));
            if differs && target.columns[name].bookkeeping.is_none() {
                found.entry(name).or_default().push(rows[index]);
            }
        }
    });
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
    statements::complete_inserts(targets, writes, &late_columns);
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
