//! Cancels a long read that blocks another session, as PostgreSQL cancels autovacuum. A single
//! query can run for minutes, so a timer looks for waiting sessions.
//!
//! This is needed until a session can ask PostgreSQL to cancel it when it blocks another. The test
//! is `the_search_for_leftovers_cancels_itself_when_it_blocks_a_migration`.

use super::subtransaction::sql_error_code;
use super::timer::Timer;
use crate::pg::query;
use crate::pg::transaction;
use pgrx::PgSqlErrorCode;
use pgrx::pg_sys::{self, LOCKMASK, LOCKTAG, Oid};
use std::mem::DropGuard;
use std::sync::atomic::{AtomicPtr, Ordering};

const INDEXES: &str = "SELECT indexrelid FROM pg_index WHERE indrelid = $1";

struct HeldLock {
    tag: LOCKTAG,
    /// The lock modes that conflict with the modes in which this session holds the lock.
    conflicts: LOCKMASK,
}

static TIMER: Timer = Timer::new(cancel_if_blocking);
static HELD: AtomicPtr<Vec<HeldLock>> = AtomicPtr::new(std::ptr::null_mut());

/// Runs `work`, whose tables the caller has locked. Cancels it and returns `None` once another
/// session has waited `deadlock_timeout` for one of the transaction's locks, or for an index of a
/// locked table.
pub fn unless_blocking<T>(work: impl FnOnce() -> T) -> Option<T> {
    let mut held = held_locks();
    let before = HELD.swap(&raw mut held, Ordering::SeqCst);
    let _restore = DropGuard::new(before, |before| HELD.store(before, Ordering::SeqCst));
    // SAFETY: reads a setting of this backend.
    let interval = (unsafe { pg_sys::DeadlockTimeout } / 10).max(5);
    match TIMER.attempt(transaction::clock(), interval, work) {
        Ok(result) => Some(result),
        Err(error) if sql_error_code(&error) == PgSqlErrorCode::ERRCODE_QUERY_CANCELED => None,
        Err(error) => error.rethrow(),
    }
}

fn held_locks() -> Vec<HeldLock> {
    let mut held = Vec::new();
    // SAFETY: GetLockStatusData returns a copy of the lock table with `nelements` elements. A
    // conflict table has an element for each mode from 1 to `numLockModes`.
    unsafe {
        let all = *pg_sys::GetLockStatusData();
        let all = std::slice::from_raw_parts(all.locks, all.nelements as usize);
        for lock in all.iter().filter(|lock| lock.pid == pg_sys::MyProcPid) {
            let mut tag = lock.locktag;
            let method = *pg_sys::GetLockTagsMethodTable(&tag);
            let conflicts = (1..=method.numLockModes as usize)
                .filter(|mode| lock.holdMask & (1 << mode) != 0)
                .fold(0, |mask, mode| mask | *method.conflictTab.add(mode));
            held.push(HeldLock { tag, conflicts });

            if tag.locktag_type == pg_sys::LockTagType::LOCKTAG_RELATION as u8 {
                let table = Oid::from(tag.locktag_field2);
                for index in query::values::<Oid>(INDEXES, &[table.into()]) {
                    tag.locktag_field2 = index.to_u32();
                    held.push(HeldLock { tag, conflicts });
                }
            }
        }
    }
    held
}

fn is_same(one: &LOCKTAG, other: &LOCKTAG) -> bool {
    one.locktag_type == other.locktag_type
        && one.locktag_field1 == other.locktag_field1
        && one.locktag_field2 == other.locktag_field2
        && one.locktag_field3 == other.locktag_field3
}

/// Cancels the work if another session has waited `deadlock_timeout` for one of our locks. This
/// runs in a signal handler, so it reads the lock table without locking it. An outdated value can
/// only cause or delay a cancellation.
extern "C-unwind" fn cancel_if_blocking() {
    // SAFETY: `HELD` is valid while the timer runs. `allProcs` has `allProcCount` elements, and
    // `waitLock` is NULL or points into the shared lock table. PostgreSQL never frees shared
    // memory, and all bit patterns of these fields are valid.
    unsafe {
        let held = &*HELD.load(Ordering::SeqCst);
        let latest_start = transaction::clock() - 1000 * i64::from(pg_sys::DeadlockTimeout);
        for number in 0..(*pg_sys::ProcGlobal).allProcCount as usize {
            let process = (*pg_sys::ProcGlobal).allProcs.add(number);
            let awaited = (&raw const (*process).waitLock).read_volatile();
            let mode = (&raw const (*process).waitLockMode).read_volatile();
            let start = (&raw const (*process).waitStart.value).read_volatile() as i64;
            if !awaited.is_null() && (1..=latest_start).contains(&start) {
                let tag = (&raw const (*awaited).tag).read_volatile();
                if held
                    .iter()
                    .any(|lock| is_same(&lock.tag, &tag) && lock.conflicts & (1 << mode) != 0)
                {
                    TIMER.cancel();
                }
            }
        }
    }
}
