//! Lets the sessions that add children to one parent update it in the order of their arrival.
//!
//! Sessions that wait for the row itself all wake at each commit. They also pin its page, so PostgreSQL cannot prune the
//! dead versions that each writer has to read. Sessions that wait for an advisory lock do neither.

use crate::engines::rollup::queries::group::Group;
use crate::pg::catalog::{Column, operators};
use crate::pg::query::snapshot;
use crate::pg::transaction::advisory_lock::{self, LockTarget};
use crate::pg::transaction::{self, table_lock};
use pgrx::datum::DatumWithOid;
use pgrx::pg_sys::{ExclusiveLock, INT8OID, TransactionId};
use std::cell::Cell;

backend_state! {
    /// The last transaction that has kept a turn. Each keeps at most one, since the lock table is small.
    static LAST_LOCK_HOLDER: Cell<Option<TransactionId>> = const { Cell::new(None) };
}

/// Checks whether a write should queue. A DELETE takes no lock for the foreign key, so PostgreSQL queues it on the row.
/// Under REPEATABLE READ, a writer that has waited nearly always fails.
pub fn should_queue(is_insert: bool) -> bool {
    is_insert && !snapshot::is_repeatable_read()
}

/// PostgreSQL's hash of a bigint folds its halves, so the keys `tenant << 32 | number` would share queues.
fn hash((value, column): (&DatumWithOid, &Column)) -> u32 {
    let upper_half = match value.datum() {
        Some(datum) if value.oid() == INT8OID => datum.sans_lifetime().value() >> 32,
        _ => 0,
    };
    operators::hash(value, column.collation) ^ upper_half as u32
}

pub struct ParentQueue<'a> {
    lock: LockTarget,
    key: &'a [Column],
}

impl<'a> ParentQueue<'a> {
    /// `values` begins with those of the child's columns `key`.
    pub fn of(group: &Group, key: &'a [Column], values: &[DatumWithOid]) -> ParentQueue<'a> {
        // The first of a queue must not wait for a table that a later one has locked.
        table_lock::lock_for_writing(group.parent_oid);
        // Equal values in two keys of the table are different parents.
        let columns = group.keys.iter().map(|key| key.parent_column.number as u32);
        let values = values.iter().zip(key).map(hash);
        let hash = columns
            .chain(values)
            .fold(0_u32, |all, one| all.rotate_left(5) ^ one);
        ParentQueue {
            lock: LockTarget::Row(group.parent_oid, hash),
            key,
        }
    }

    /// Runs `update` if the queue is empty. It returns whether it has updated the parent.
    pub fn run_if_empty(&self, update: impl FnOnce() -> bool) -> Option<bool> {
        if !advisory_lock::try_acquire(self.lock, ExclusiveLock) {
            return None;
        }
        let is_updated = update();
        advisory_lock::release(self.lock, ExclusiveLock);
        Some(is_updated)
    }

    /// Runs `update` after the earlier writers. The turn then lasts as long as the row's lock.
    pub fn run_in_turn(&self, update: impl FnOnce() -> bool) -> bool {
        advisory_lock::acquire(self.lock, ExclusiveLock);
        let is_updated = update();
        if !is_updated || LAST_LOCK_HOLDER.replace(transaction::id()) == transaction::id() {
            advisory_lock::release(self.lock, ExclusiveLock);
        }
        is_updated
    }

    /// Checks whether other parents have the same queue, because the key's type has no hash.
    pub fn is_shared(&self) -> bool {
        !self
            .key
            .iter()
            .all(|column| operators::is_hashable(column.type_oid))
    }
}
