//! Lets sessions that insert child rows for one parent row, such as likes of a popular post, update
//! that row in order of arrival. The queue is an advisory lock on a hash of the parent's key.
//!
//! Sessions that wait for the row itself all wake at each commit. They also pin its page, so
//! PostgreSQL cannot prune the dead versions that each writer has to read. Sessions that wait for
//! an advisory lock do neither.

use crate::engines::rollup::queries::group::Group;
use crate::pg::catalog::{Column, operators};
use crate::pg::query::snapshot;
use crate::pg::transaction::advisory_lock::{self, LockTarget};
use crate::pg::transaction::{self, table_lock};
use pgrx::datum::DatumWithOid;
use pgrx::pg_sys::{ExclusiveLock, INT8OID, TransactionId};
use std::cell::Cell;

backend_state! {
    /// This backend's latest transaction that keeps a queue's advisory lock until it ends. A
    /// transaction keeps at most one, because PostgreSQL's lock table is small.
    static LAST_LOCK_HOLDER: Cell<Option<TransactionId>> = const { Cell::new(None) };
}

/// Returns true for an INSERT under READ COMMITTED. Its foreign key check has locked the parent FOR
/// KEY SHARE, and PostgreSQL lets such a session bypass the tuple lock that orders a row's waiters.
/// A DELETE holds no such lock, so it already waits in order. Under REPEATABLE READ, a writer that
/// has waited nearly always fails anyway.
pub fn should_queue(is_insert: bool) -> bool {
    is_insert && !snapshot::is_repeatable_read()
}

/// Hashes one key value, and mixes in the upper half of a bigint. PostgreSQL's hash XORs the two
/// halves first, so many keys of the form `tenant << 32 | number` would share a queue.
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
    /// Returns the queue of a child row's parent. `values` must begin with that row's values for
    /// the columns `key`.
    pub fn of(group: &Group, key: &'a [Column], values: &[DatumWithOid]) -> ParentQueue<'a> {
        // Lock the table before queueing. Otherwise the first session in the queue could wait for a
        // table lock that a session behind it holds, which is a deadlock.
        table_lock::lock_for_writing(group.parent_oid);
        // Hash the column numbers too, because `id = 7` and `legacy_id = 7` can be different parent
        // rows.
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

    /// Runs `update` under the advisory lock, releases the lock, and returns the result. Returns
    /// `None` without waiting if another session holds the lock.
    pub fn run_if_empty(&self, update: impl FnOnce() -> bool) -> Option<bool> {
        if !advisory_lock::try_acquire(self.lock, ExclusiveLock) {
            return None;
        }
        let is_updated = update();
        advisory_lock::release(self.lock, ExclusiveLock);
        Some(is_updated)
    }

    /// Waits for the advisory lock and runs `update`, which returns whether it updated the parent.
    /// If it did, the lock is kept until the transaction ends, so that the next session waits in
    /// the queue and not for the row. A transaction keeps only its first such lock.
    pub fn run_in_turn(&self, update: impl FnOnce() -> bool) -> bool {
        advisory_lock::acquire(self.lock, ExclusiveLock);
        let is_updated = update();
        if !is_updated || LAST_LOCK_HOLDER.replace(transaction::id()) == transaction::id() {
            advisory_lock::release(self.lock, ExclusiveLock);
        }
        is_updated
    }

    /// Returns true if a key column's type has no hash function, so that unrelated parent rows
    /// would share this queue.
    pub fn is_shared(&self) -> bool {
        !self
            .key
            .iter()
            .all(|column| operators::is_hashable(column.type_oid))
    }
}
