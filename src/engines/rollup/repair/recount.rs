//! Recounts figures.
//!
//! A recount includes the rows whose changes have yet to be applied, and adding those would count them twice. So a recount
//! normally waits until no change is left. Where it cannot, the child's triggers recount too for a while.

use crate::engines::rollup::queries::group::Group;
use crate::error::{self, rollup as errors};
use crate::pg::context::{message_start, with_settings};
use crate::pg::query::{Connection, Statement, Unpinned, snapshot};
use crate::pg::transaction::{self};
use pgrx::prelude::*;
use std::cell::RefCell;

/// A child and a timing, with the start of the period in which they were recounted.
type RecountMark = (pg_sys::Oid, bool, pg_sys::TimestampTz);

backend_state! {
    static RECOUNTED: RefCell<Vec<RecountMark>> = RefCell::default();
}

/// Changes are applied within the client's message, or else within the transaction.
fn period(at_commit: bool) -> pg_sys::TimestampTz {
    if at_commit {
        transaction::start()
    } else {
        message_start()
    }
}

/// Notes a recount that can include changes that have yet to be applied.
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

/// Sets the figures of at most so many parents `p` right that meet the condition, and returns of how many.
pub fn correct(
    connection: &Connection,
    group: &Group,
    condition: &str,
    at_most: Option<i64>,
) -> i64 {
    let lock = Statement::new(group.lock_wrong(condition), &[pg_sys::INT8OID]).unpinned();
    let mut places: Option<Vec<String>> = None;
    connection.for_each(&lock, &[at_most.into()], |row| places = row.get(1));
    let Some(places) = places else {
        return 0;
    };
    let correct = group.correct_at(condition);
    let places = [places.into()];
    // Planning for the actual places tells the planner how many there are.
    group.update_parents(connection, Unpinned(&correct), &places) as i64
}

/// As [`require_latest`], for the parents of one write.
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

/// Raises 40001 if children were committed that this transaction does not see. `wrong` returns the wrong parents. In a
/// tree, some of those only wait for the change of the level below, and the transaction's own snapshot shows them too.
pub fn require_latest(connection: &Connection, group: &Group, wrong: impl FnOnce() -> String) {
    if snapshot::is_repeatable_read() {
        let wrong = wrong();
        let latest = connection.execute_unpinned_on_latest(&wrong, &[]);
        if latest > 0 && latest != connection.execute(&Statement::new(wrong, &[]).unpinned(), &[]) {
            error::raise(errors::children_are_newer(&group.child));
        }
    }
}
