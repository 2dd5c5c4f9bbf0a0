//! Acquires and releases relation locks within a deadline, for the rounds of [`super::table_lock`].

use super::subtransaction::{attempt, sql_error_code};
use crate::error;
use crate::pg::context::with_settings;
use pgrx::PgSqlErrorCode;
use pgrx::pg_sys::{self, LOCKMODE, Oid};
use std::time::{Duration, Instant};

pub type TableLock = (Oid, LOCKMODE);

/// Returns the time at which a round that begins now must release its locks.
pub fn end_of_round(deadline: Option<Instant>) -> Instant {
    let end = Instant::now() + deadlock_timeout() / 2;
    deadline.map_or(end, |deadline| deadline.min(end))
}

/// Returns the time at which `lock_timeout` ends a wait that begins now.
pub fn lock_deadline() -> Option<Instant> {
    // SAFETY: reads a setting of this backend.
    let timeout = unsafe { pg_sys::LockTimeout };
    (timeout > 0).then(|| Instant::now() + Duration::from_millis(timeout.unsigned_abs().into()))
}

pub fn deadlock_timeout() -> Duration {
    // SAFETY: reads a setting of this backend.
    Duration::from_millis(unsafe { pg_sys::DeadlockTimeout }.unsigned_abs().into())
}

/// Acquires the lock, or raises 55P03 at `deadline`.
pub fn wait_for((relation, mode): TableLock, deadline: Option<Instant>) {
    let left = deadline.map(|deadline| deadline.saturating_duration_since(Instant::now()));
    if left.is_some_and(|left| left.is_zero()) {
        error::raise(error::module::lock_timeout());
    }
    let timeout = left.map_or(0, |left| left.as_millis() + 1).to_string();
    // SAFETY: the lock manager accepts any OID.
    let lock = || unsafe { pg_sys::LockRelationOid(relation, mode) };
    with_settings(&[(c"lock_timeout", &timeout)], lock);
    // The timeout can fire just as the lock is granted. Its pending interrupt would then cancel
    // later work, outside the subtransaction that expects it.
    pgrx::check_for_interrupts();
}

/// Acquires the lock and returns true, unless it would have to wait.
pub fn try_lock((relation, mode): TableLock) -> bool {
    // SAFETY: the lock manager accepts any OID.
    unsafe { pg_sys::ConditionalLockRelationOid(relation, mode) }
}

/// Locks all relations by `deadline`, or none.
pub fn lock_by(relations: &[TableLock], deadline: Instant) -> bool {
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

/// Releases a lock on the primary. A standby keeps an ACCESS EXCLUSIVE lock until the
/// subtransaction ends, so the caller must soon acquire the lock again or roll back.
pub fn unlock((relation, mode): TableLock) {
    // SAFETY: each caller gives back a lock that it has just taken.
    unsafe { pg_sys::UnlockRelationOid(relation, mode) }
}
