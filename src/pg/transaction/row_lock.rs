//! Locks a row by its `ctid`, and reads from a row's header whether the running transaction has
//! locked it. SQL can only find out by trying to lock it.

use super::is_own;
use crate::pg::catalog;
use pgrx::pg_sys::{self, ItemPointerData, Oid, TransactionId};

/// Locks a row FOR NO KEY UPDATE without checking privileges, and waits for its writer. Returns
/// false if that version was updated or deleted. `place` is the `ctid` of a row that the running
/// statement has just read.
pub fn lock_if_unchanged(table: Oid, mut place: ItemPointerData) -> bool {
    let table = catalog::open_relation(table, pg_sys::RowShareLock as pg_sys::LOCKMODE);
    // SAFETY: the statement's snapshot keeps the row from being pruned. The call is that of
    // ExecOnConflictUpdate. After an ERROR the abort releases the slot's pin. The new command lets
    // the caller's next snapshot show a change that its own statement has made to the row.
    unsafe {
        let slot = pg_sys::table_slot_create(table.as_ptr(), std::ptr::null_mut());
        let result = pg_sys::table_tuple_lock(
            table.as_ptr(),
            &mut place,
            pg_sys::GetActiveSnapshot(),
            slot,
            pg_sys::GetCurrentCommandId(true),
            pg_sys::LockTupleMode::LockTupleNoKeyExclusive,
            pg_sys::LockWaitPolicy::LockWaitBlock,
            0,
            &mut pg_sys::TM_FailureData::default(),
        );
        pg_sys::ExecDropSingleTupleTableSlot(slot);
        if result != pg_sys::TM_Result::TM_Ok {
            pg_sys::CommandCounterIncrement();
        }
        result == pg_sys::TM_Result::TM_Ok
    }
}

/// Checks whether the transaction has written this row, or has locked it in a mode that keeps an
/// UPDATE waiting. Returns true if the table is no heap. `place` is the `ctid` of a row that the
/// transaction has just read.
pub fn may_be_held(table: Oid, place: ItemPointerData) -> bool {
    let table = catalog::open_relation(table, pg_sys::AccessShareLock as pg_sys::LOCKMODE);
    let mut row = pg_sys::HeapTupleData {
        t_self: place,
        ..Default::default()
    };

    // SAFETY: heap_fetch checks the place, and returns true with the row's page pinned. The page's
    // lock keeps the fields of the header consistent while they are copied.
    let (writers, flags) = unsafe {
        if (*table.as_ptr()).rd_tableam != pg_sys::GetHeapamTableAmRoutine() {
            return true;
        }
        let (any, mut page) = (&raw mut pg_sys::SnapshotAnyData, 0);
        if !pg_sys::heap_fetch(table.as_ptr(), any, &mut row, &mut page, false) {
            return false;
        }
        pg_sys::LockBuffer(page, pg_sys::BUFFER_LOCK_SHARE as _);
        let header = (
            (*row.t_data).t_choice.t_heap,
            u32::from((*row.t_data).t_infomask),
        );
        pg_sys::UnlockReleaseBuffer(page);
        header
    };

    is_own(writers.t_xmin) || is_locker(writers.t_xmax, flags)
}

/// Checks whether this transaction is in `xmax` with a lock that blocks an UPDATE. FOR SHARE
/// counts, and has the flag HEAP_XMAX_EXCL_LOCK. A foreign key's FOR KEY SHARE lacks it, and does
/// not count.
fn is_locker(xmax: TransactionId, flags: u32) -> bool {
    let has = |flag| flags & flag != 0;
    let is_lock_only = has(pg_sys::HEAP_XMAX_LOCK_ONLY);
    if has(pg_sys::HEAP_XMAX_INVALID) || is_lock_only && !has(pg_sys::HEAP_XMAX_EXCL_LOCK) {
        return false;
    }
    if !has(pg_sys::HEAP_XMAX_IS_MULTI) {
        return is_own(xmax);
    }
    let mut members = std::ptr::null_mut();
    // SAFETY: the function returns the length of `members`, or -1. A multixact from before a
    // pg_upgrade has no flag of a lock mode, and so does not come here.
    unsafe {
        let count = pg_sys::GetMultiXactIdMembers(xmax, &mut members, false, is_lock_only);
        (0..count).map(|i| *members.add(i as usize)).any(|member| {
            member.status != pg_sys::MultiXactStatus::MultiXactStatusForKeyShare
                && is_own(member.xid)
        })
    }
}
