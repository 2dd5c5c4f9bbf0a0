//! Chooses the snapshot under which queries read.
//!
//! Every SQL function, trigger and callback that runs queries begins by entering a mode:
//!
//! ```ignore
//! let _snapshot = Snapshot::PerQuery.enter();
//! ```
//!
//! The mode lasts until the end of that scope, and also applies in subtransactions. An entry point
//! cannot inherit its mode, because one of our own queries may have called it.
//! `scripts/check-house` reports an entry point without that line.

use crate::pg::unguarded;
use crate::pg::unwinding::callbacks::Watch;
use crate::pg::unwinding::holders::LeakedAtExit;
use pgrx::pg_sys;
use std::cell::Cell;

/// A snapshot mode. Only `PerQuery` allows a query to write or to lock rows.
#[derive(Clone, Copy)]
pub enum Snapshot {
    /// All queries use PostgreSQL's active snapshot, as in a STABLE function. That is the snapshot
    /// of the calling statement, which does not show that statement's own writes, or the snapshot
    /// of an enclosing `New` or `Latest`.
    Active,
    /// Each query takes a new snapshot of the transaction's isolation level, as in a VOLATILE
    /// function. It sees all earlier writes of the transaction.
    PerQuery,
    /// All queries share one new snapshot of the transaction's isolation level.
    New,
    /// All queries share one snapshot that shows every commit so far, even under REPEATABLE READ.
    /// PostgreSQL reads its catalog in this way. Parallel mode forbids it.
    Latest,
}

backend_state! {
    static IS_PER_QUERY: Cell<bool> = const { Cell::new(false) };
}

impl Snapshot {
    /// Returns the mode for a reader that must see the write in `SELECT write(), read()`. If the
    /// transaction has written nothing, the reader keeps the snapshot of its statement.
    pub fn showing_own_writes() -> Snapshot {
        if has_written() {
            Snapshot::PerQuery
        } else {
            Snapshot::Active
        }
    }

    /// Applies this mode until the result is dropped.
    #[inline]
    pub fn enter(self) -> SnapshotScope {
        let (is_per_query, has_pushed) = match self {
            Snapshot::Active => (false, false),
            Snapshot::PerQuery => (true, false),
            Snapshot::New => {
                push_new();
                (false, true)
            }
            Snapshot::Latest => {
                push_latest();
                (false, true)
            }
        };
        SnapshotScope {
            was_per_query: IS_PER_QUERY.replace(is_per_query),
            has_pushed,
            _watch: Watch::begin(),
        }
    }

    /// Runs `work` in this mode.
    pub fn run<T>(self, work: impl FnOnce() -> T) -> T {
        let _snapshot = self.enter();
        work()
    }

    /// Computes each item in this mode. PostgreSQL fetches the rows of a set-returning function
    /// after the function's own scope has ended.
    pub fn iterate<I: Iterator>(self, items: I) -> impl Iterator<Item = I::Item> {
        let mut items = LeakedAtExit::new(items);
        std::iter::from_fn(move || self.run(|| items.next()))
    }
}

/// A moment in the current transaction. A query can be made to ignore the transaction's writes
/// after it, as a long statement ignores those of the triggers that it fires.
#[derive(Clone, Copy)]
pub struct WriteMark(pg_sys::CommandId);

impl WriteMark {
    /// Precedes all writes of the transaction, whose first command has the id 0.
    pub const TRANSACTION_START: WriteMark = WriteMark(0);

    pub fn now() -> WriteMark {
        // SAFETY: a transaction is running. After the increment, all earlier writes have a lower
        // command id than the current one, and no later write has.
        unsafe {
            pg_sys::CommandCounterIncrement();
            WriteMark(pg_sys::GetCurrentCommandId(false))
        }
    }

    /// Runs `work` under the active snapshot, but without the transaction's writes after this mark.
    pub fn hiding_later_writes<T>(self, work: impl FnOnce() -> T) -> T {
        // SAFETY: an SQL function is running, so there is an active snapshot. Nothing else
        // references the copy, which is the condition under which UpdateActiveSnapshotCommandId
        // assigns this field. A snapshot shows only the transaction's commands below `curcid`.
        unsafe {
            pg_sys::PushCopiedSnapshot(pg_sys::GetActiveSnapshot());
            (*pg_sys::GetActiveSnapshot()).curcid = self.0;
        }
        let _snapshot = SnapshotScope {
            was_per_query: IS_PER_QUERY.replace(false),
            has_pushed: true,
            _watch: Watch::begin(),
        };
        work()
    }
}

/// Restores the previous mode when it is dropped.
#[must_use]
pub struct SnapshotScope {
    was_per_query: bool,
    has_pushed: bool,
    /// Each SQL function that may run queries enters a mode, so this covers all of its work.
    _watch: Watch,
}

impl Drop for SnapshotScope {
    #[inline]
    fn drop(&mut self) {
        IS_PER_QUERY.set(self.was_per_query);
        if self.has_pushed {
            pop();
        }
    }
}

#[inline(never)]
fn push_new() {
    // SAFETY: a transaction is running. _SPI_execute_plan takes the same steps before a statement
    // that is not read-only. The copy is needed because a later command would advance the original.
    unsafe {
        pg_sys::CommandCounterIncrement();
        pg_sys::PushCopiedSnapshot(pg_sys::GetTransactionSnapshot());
    }
}

#[inline(never)]
fn push_latest() {
    // SAFETY: a transaction is running, and PushActiveSnapshot copies the static snapshot.
    unsafe { pg_sys::PushActiveSnapshot(pg_sys::GetLatestSnapshot()) }
}

#[inline(never)]
fn pop() {
    // After an ERROR, other snapshots can lie above ours. The abort pops them all.
    if !std::thread::panicking() {
        // SAFETY: the scope has pushed a snapshot, and the code within it has popped its own.
        unsafe { pg_sys::PopActiveSnapshot() }
    }
}

/// Returns SPI's argument `read_only` for the current mode.
pub(super) fn is_read_only() -> bool {
    !IS_PER_QUERY.get()
}

/// Checks whether the transaction or any of its subtransactions has written.
pub fn has_written() -> bool {
    // SAFETY: reads the state of the transaction.
    unsafe { unguarded::GetTopTransactionIdIfAny() != pg_sys::InvalidTransactionId }
}

/// Checks whether the isolation level is REPEATABLE READ or SERIALIZABLE. Even a new snapshot then
/// misses the rows that others committed while this transaction waited for a lock.
pub fn is_repeatable_read() -> bool {
    // SAFETY: reads the isolation level of this backend.
    unsafe { pg_sys::XactIsoLevel >= pg_sys::XACT_REPEATABLE_READ as i32 }
}
