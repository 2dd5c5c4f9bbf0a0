//! Recounts rollups: computes a value such as `posts.like_count` from all child rows in `likes`.
//!
//! A recount sees a new like even if the trigger has not added it yet, and adding it afterwards
//! would count it twice. So a recount normally runs when no change is left to apply. Where it
//! cannot wait, it marks the child table. Until that mark expires, the table's triggers recount the
//! affected parents instead of adding to them.

use crate::engines::rollup::queries::group::Group;
use crate::engines::rollup::queries::rollup_sql::Method;
use crate::error::{self, rollup as errors};
use crate::pg::context::{message_start, with_settings};
use crate::pg::query::{Connection, Statement, Unpinned, snapshot};
use crate::pg::transaction;
use crate::pg::transaction::row_buffer::{self, BufferKey};
use pgrx::prelude::*;
use std::cell::RefCell;

/// A child table, the `at_commit` option of its recounted rollups, and the start time of the
/// transaction or client message during which the mark is valid.
type RecountMark = (pg_sys::Oid, bool, pg_sys::TimestampTz);

backend_state! {
    static RECOUNTED: RefCell<Vec<RecountMark>> = RefCell::default();
}

/// Returns the start time of the transaction for `at_commit` rollups, and otherwise that of the
/// client's current message. All changes are applied within that period, so a mark expires with it.
fn period(at_commit: bool) -> pg_sys::TimestampTz {
    if at_commit {
        transaction::start()
    } else {
        message_start()
    }
}

/// Makes the triggers of `child` recount instead of adding, until the client's current message has
/// been processed or, for `at_commit` rollups, the transaction ends.
pub fn mark_recounted(child: pg_sys::Oid, at_commit: bool) {
    if !was_recounted(child, at_commit) {
        RECOUNTED.with_borrow_mut(|marks| {
            marks.retain(|(_, at_commit, start)| *start == period(*at_commit));
            marks.push((child, at_commit, period(at_commit)));
        });
    }
}

pub fn was_recounted(child: pg_sys::Oid, at_commit: bool) -> bool {
    RECOUNTED.with_borrow(|marks| marks.contains(&(child, at_commit, period(at_commit))))
}

/// Locks and corrects at most `at_most` wrong parent rows in `range`, an SQL condition on the
/// key of the alias `p`. Without a range, it checks the whole table. Returns the number of corrected rows.
pub fn correct(
    connection: &Connection,
    group: &Group,
    range: Option<&str>,
    at_most: Option<i64>,
) -> i64 {
    let prepare = |sql, parameter| {
        Statement::new(sql, &[parameter])
            .unpinned()
            .planned_under(group.recount_settings(range))
    };
    let lock = prepare(group.lock_wrong(range), pg_sys::INT8OID);
    let mut places: Option<Vec<String>> = None;
    connection.for_each(&lock, &[at_most.into()], |row| places = row.get(1));
    let Some(places) = places else {
        return 0;
    };
    let correct = group.correct_at(range);
    let places = [places.into()];
    if !group.uses_lookups(range) {
        let correct = prepare(correct, pg_sys::TEXTARRAYOID);
        return group.update_parents(connection, &correct, &places) as i64;
    }

    // Plan the UPDATE with the actual array of `ctid`s, so that the planner knows how many rows
    // there are.
    with_settings(&group.planner_settings(), || {
        group.update_parents(connection, Unpinned(&correct), &places) as i64
    })
}

/// Under REPEATABLE READ, raises 40001 if concurrently committed child rows make the parents that
/// we just updated wrong. Runs the query `wrong` with planner settings that favour index lookups.
pub fn require_latest_after_write(
    connection: &Connection,
    group: &Group,
    wrong: impl FnOnce() -> String,
) {
    if snapshot::is_repeatable_read() {
        with_settings(&group.planner_settings(), || {
            require_latest(connection, group, wrong)
        });
    }
}

/// Under REPEATABLE READ, raises 40001 if the query `wrong` finds wrong parent rows in the latest
/// snapshot, because child rows were committed that this transaction does not see.
pub fn require_latest(connection: &Connection, group: &Group, wrong: impl FnOnce() -> String) {
    if !snapshot::is_repeatable_read() {
        return;
    }

    let wrong = wrong();
    let latest = connection.execute_unpinned_on_latest(&wrong, &[]);
    if latest == 0 {
        return;
    }

    // Rows that are also wrong in our own snapshot do not indicate a concurrent write.
    if may_leave_wrong_rows(group)
        && latest == connection.execute(&Statement::new(wrong, &[]).unpinned(), &[])
    {
        return;
    }
    error::raise(errors::children_are_newer(&group.child));
}

/// Returns true if a parent can differ from a recount after its update, even without a concurrent
/// write. Raising 40001 would then make every retry fail too.
///
/// If folders sum their subfolders' sizes, a folder is wrong until the changes of its subfolders
/// have been applied. The same holds if a trigger on the parent has written further child rows.
/// `count(DISTINCT x)` is updated incrementally, so it keeps the error of a bulk load.
pub fn may_leave_wrong_rows(group: &Group) -> bool {
    let key = BufferKey {
        table: group.child_oid,
        target: group.parent_oid,
    };
    group.parent_oid == group.child_oid
        || row_buffer::is_pending(key)
        || group.has(|method| matches!(method, Method::Distinct(_)))
}

/// Raises 40001 if the query `duplicates` finds a key for which the snapshot has two parent rows.
///
/// Under REPEATABLE READ, the snapshot keeps post 7 after another transaction has deleted it, and
/// this transaction can insert a second post 7. PostgreSQL ends a join on a unique key at the first
/// match, so an UPDATE can skip the new post, or add to the values of the deleted one.
pub fn require_one_row_per_key(
    connection: &Connection,
    group: &Group,
    duplicates: &Statement,
    rows: i64,
) {
    if connection.execute(duplicates.sized(rows), &[]) > 0 {
        error::raise(errors::parent_was_deleted(&group.parent));
    }
}
