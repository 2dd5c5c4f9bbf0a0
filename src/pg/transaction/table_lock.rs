//! Locks several relations at once, without deadlocks.

use crate::error;
use crate::pg::context::with_settings;
use crate::pg::transaction::subtransaction::{attempt, sql_error_code};
use pgrx::PgSqlErrorCode;
use pgrx::pg_sys::{self, LOCKMODE, Oid};
use std::time::{Duration, Instant};

/// After this many rounds, other sessions are too busy to leave all relations free at one moment.
const POLITE_ROUNDS: usize = 3;

/// Locks the relations until the transaction ends. `lock_timeout` bounds the whole wait.
///
/// Other sessions lock a child first when they insert and a parent first when they delete, so no order suits both. Therefore
/// this waits for one relation only while it holds none. If that fails repeatedly, it keeps its locks while it waits for the
/// others, but gives them back before a session that it blocks would look for a deadlock.
pub fn lock_all(relations: &[(Oid, LOCKMODE)]) {
    // SAFETY: reads two settings of this backend.
    let (timeout, deadlock_timeout) = unsafe { (pg_sys::LockTimeout, pg_sys::DeadlockTimeout) };
    let after = |milliseconds: i32| {
        Instant::now() + Duration::from_millis(milliseconds.unsigned_abs().into())
    };
    let deadline = (timeout > 0).then(|| after(timeout));
    let (mut next, mut round) = (0, 0);
    while let Some(&awaited) = relations.get(next) {
        pgrx::check_for_interrupts!();
        wait_for(awaited, deadline);
        let Some(busy) = lock_if_free(relations) else {
            return;
        };
        round += 1;
        let patience = after(deadlock_timeout / 2);
        if round > POLITE_ROUNDS
            && lock_by(
                relations,
                deadline.map_or(patience, |end| end.min(patience)),
            )
        {
            return;
        }
        unlock(awaited);
        next = busy;
    }
}

fn wait_for((relation, mode): (Oid, LOCKMODE), deadline: Option<Instant>) {
    let left = deadline.map(|deadline| deadline.saturating_duration_since(Instant::now()));
    if left.is_some_and(|left| left.is_zero()) {
        error::raise(error::module::lock_timeout());
    }
    let timeout = left.map_or(0, |left| left.as_millis() + 1).to_string();
    // SAFETY: the lock manager accepts any OID.
    let lock = || unsafe { pg_sys::LockRelationOid(relation, mode) };
    with_settings(&[(c"lock_timeout", &timeout)], lock);
}

/// Locks all relations or none. Returns the position of a busy one.
fn lock_if_free(relations: &[(Oid, LOCKMODE)]) -> Option<usize> {
    // SAFETY: the lock manager accepts any OID.
    let is_busy =
        |&(oid, mode): &(Oid, LOCKMODE)| unsafe { !pg_sys::ConditionalLockRelationOid(oid, mode) };
    let busy = relations.iter().position(is_busy)?;
    relations[..busy].iter().copied().for_each(unlock);
    Some(busy)
}

/// Locks all relations by `deadline`, or none.
fn lock_by(relations: &[(Oid, LOCKMODE)], deadline: Instant) -> bool {
    use PgSqlErrorCode::{ERRCODE_LOCK_NOT_AVAILABLE, ERRCODE_T_R_DEADLOCK_DETECTED};
    let lock = || {
        relations
            .iter()
            .for_each(|relation| wait_for(*relation, Some(deadline)))
    };
    let Err(failure) = attempt(lock) else {
        return true;
    };
    match sql_error_code(&failure) {
        ERRCODE_LOCK_NOT_AVAILABLE | ERRCODE_T_R_DEADLOCK_DETECTED => false,
        _ => failure.rethrow(),
    }
}

fn unlock((relation, mode): (Oid, LOCKMODE)) {
    // SAFETY: each caller gives back a lock that it has just taken.
    unsafe { pg_sys::UnlockRelationOid(relation, mode) }
}

/// Runs `work` under a lock, if that is free. Keeps the lock only if `work` returns a value.
pub fn try_with_lock<T>(
    (relation, mode): (Oid, LOCKMODE),
    work: impl FnOnce() -> Option<T>,
) -> Option<T> {
    // SAFETY: the lock manager accepts any OID.
    let result = unsafe { pg_sys::ConditionalLockRelationOid(relation, mode) }.then(work)?;
    if result.is_none() {
        // SAFETY: the lock was taken above.
        unsafe { pg_sys::UnlockRelationOid(relation, mode) };
    }
    result
}

/// Takes the lock that an UPDATE of the table takes, until the transaction ends.
pub fn lock_for_writing(table: Oid) {
    // SAFETY: any OID is acceptable.
    unsafe { pg_sys::LockRelationOid(table, pg_sys::RowExclusiveLock as LOCKMODE) };
}
