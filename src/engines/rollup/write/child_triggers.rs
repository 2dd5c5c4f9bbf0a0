//! The statement triggers on a child table such as `likes`. They decide when its changed rows are
//! applied to the rollups of parent tables such as `posts`.
//!
//! A statement is open between its BEFORE STATEMENT and AFTER STATEMENT triggers. Rows are normally
//! applied when the last open statement on the child table ends, together with those of its
//! cascades, or at the commit for `at_commit` rollups. Until then they stay in a [`row_buffer`].

use super::levels::{self, AT_COMMIT, AT_ONCE, ApplyScope, ChildRows, ENGINE, buffer_for};
use super::plan::{self, ChildPlan};
use super::recount::{self, mark_recounted, require_latest};
use super::target::ParentTarget;
use crate::engines::rollup::queries::group::Group;
use crate::engines::rollup::registry::has_start_trigger;
use crate::pg::last_value::{self, FeatureWrite};
use crate::pg::query;
use crate::pg::role_switch::{RoleSwitch, SAFE_PATH};
use crate::pg::rollup_write::as_rollup_write;
use crate::pg::rows::row_set::RowChanges;
use crate::pg::transaction::row_buffer;
use crate::pg::transaction::{deferred, open_statements};
use pgrx::pg_sys::Oid;
use pgrx::prelude::*;

pub fn child_changed(trigger: &PgTrigger) {
    last_value::note_write(trigger);
    let plan = plan::of_trigger(trigger);
    match (trigger.op(), open_statements::is_start(trigger)) {
        _ if plan.targets.is_empty() => (),
        (Ok(PgTriggerOperation::Truncate), true) => {
            // Discard the buffered rows, because the AFTER TRUNCATE trigger recounts all parents.
            // Applying them now could queue a deferred trigger for a parent row that the same
            // TRUNCATE removes.
            AT_ONCE.discard(plan.child);
            AT_COMMIT.discard(plan.child);
        }
        (Ok(PgTriggerOperation::Truncate), false) => recount_all(&plan),
        (_, true) => open_statements::start(ENGINE, plan.child, trigger),
        (_, false) => {
            open_statements::end(ENGINE, plan.child, trigger);
            after_statement(&plan, trigger);
        }
    }
}

fn after_statement(plan: &ChildPlan, trigger: &PgTrigger) {
    let changes = &RowChanges::of(trigger);
    let targets = plan
        .targets
        .iter()
        .filter(|target| target.is_affected(changes))
        .filter(|target| plan.targets.len() == 1 || !target.is_bypassed(changes));
    let mut batches: Vec<_> = targets
        .map(|target| ChildRows {
            plan,
            target,
            changes,
        })
        .collect();

    if batches.is_empty() && row_buffer::is_unused() && !levels::is_running() {
        return;
    }

    if levels::hand_over_to_running_update(plan.child) {
        return batches.iter().for_each(ChildRows::buffer);
    }

    // One query can have several open statements, as when deleting a user cascades to `likes` and
    // `comments`. Buffer our rows until the last one ends, so that `posts` is updated once. Do not
    // wait if a statement trigger of the application fires after ours, because it may read the
    // rollup values.
    if open_statements::query_goes_on(ENGINE)
        && !levels::is_running()
        && deferred::is_possible()
        && !open_statements::has_later_trigger(trigger)
    {
        batches.iter().for_each(ChildRows::buffer);
        return levels::apply_remaining_at_commit();
    }

    let waits =
        open_statements::is_open(ENGINE, plan.child) && !applies_within_a_parents_trigger(plan);
    let later = batches.extract_if(.., |batch| waits || batch.target.first().at_commit);
    later.for_each(|batch| batch.buffer());
    levels::apply(ApplyScope::Due(plan.child), batches);
}

/// Returns true if an application's trigger has written the child table during our UPDATE of the
/// parent, and those rows can be applied immediately, so that the trigger sees the new value.
///
/// That requires counts and sums, which can be added in any order. A table that is its own parent
/// is excluded, because a deep tree would exhaust the stack.
fn applies_within_a_parents_trigger(plan: &ChildPlan) -> bool {
    let adds = |target: &ParentTarget| {
        target.first().parent_oid != plan.child && target.groups.iter().all(Group::only_adds)
    };
    let mut at_once = plan.targets.iter().filter(|one| !one.first().at_commit);
    open_statements::is_only_applying(ENGINE, plan.child) && at_once.all(adds)
}

/// Returns true if a DELETE or UPDATE of child rows may not have been applied yet, because it is
/// still open or its rows are buffered. Also returns true while any changes of `child` are being
/// applied.
pub fn may_subtract(child: Oid, at_commit: bool) -> bool {
    open_statements::may_remove_rows(ENGINE, child) || buffer_for(at_commit).has_old_rows(child)
}

/// Prevents double counting by a recount that is about to run. Applies the buffered rows first, and
/// makes open statements recount their parents instead of adding their rows.
pub fn before_recount(child: Oid) {
    levels::flush(child);
    levels::prevent_double_counting(child);
    if !has_start_trigger(child) {
        mark_recounted(child, false);
    }
}

/// Recounts all parents after TRUNCATE. That also removes rows that a REPEATABLE READ transaction
/// does not see, so this raises 40001 if the latest snapshot shows a wrong parent.
fn recount_all(plan: &ChildPlan) {
    for group in plan.targets.iter().flat_map(|target| &target.groups) {
        before_recount(plan.child);
        RoleSwitch::unrestricted(plan.owner)
            .with_settings(SAFE_PATH)
            .run(|| {
                query::connect(|connection| {
                    let correct = || recount::correct(connection, group, None, None);
                    let write = FeatureWrite::Update(group.parent_oid);
                    last_value::keep(write, || as_rollup_write(correct));
                    require_latest(connection, group, || group.wrong());
                });
            });
    }
}
