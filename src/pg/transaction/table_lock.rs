//! Locks several relations at once, without deadlocks.

use crate::error;
use crate::pg::context::with_settings;
use crate::pg::query;
use crate::pg::transaction::subtransaction::{attempt, sql_error_code};
use pgrx::PgSqlErrorCode;
use pgrx::pg_sys::{self, LOCKMODE, Oid};
use std::time::{Duration, Instant};

/// The number of rounds in which [`lock_all`] waits for a relation only while it holds no other.
/// After that it also waits while holding locks, because the relations may never all be free at
/// once.
const POLITE_ROUNDS: usize = 3;

/// How much longer than `deadlock_timeout` one wait may last. PostgreSQL detects a deadlock, and
/// cancels autovacuum, only for a session that has waited that timeout.
const BEYOND_DEADLOCK_TIMEOUT: Duration = Duration::from_millis(200);

/// Locks the relations until the transaction ends. `lock_timeout` bounds the whole wait.
///
/// Other sessions lock a child first when they insert and a parent first when they delete, so no
/// order suits both. Therefore this waits for one relation only while it holds none. If that fails
/// repeatedly, it keeps its locks while it waits for the others, but releases them before a session
/// that it blocks would look for a deadlock.
pub fn lock_all(relations: &[(Oid, LOCKMODE)]) {
    let deadline = lock_deadline();
    let (mut next, mut round) = (0, 0);
    while let Some(&awaited) = relations.get(next) {
        pgrx::check_for_interrupts!();
        wait_for(awaited, deadline);
        let Some(busy) = lock_if_free(relations) else {
            return;
        };

        round += 1;
        let patience = Instant::now() + deadlock_timeout() / 2;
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

/// Runs `work`, whose waits for locks hold up other sessions. If one wait lasts a little longer
/// than `deadlock_timeout`, this rolls the work back, lets those sessions pass, and tries again.
/// `lock_timeout` bounds all rounds together.
pub fn letting_others_pass(work: impl Fn()) {
    let deadline = lock_deadline();
    let left = || {
        deadline.map_or(Duration::MAX, |end| {
            end.saturating_duration_since(Instant::now())
        })
    };
    let patience = deadlock_timeout() + BEYOND_DEADLOCK_TIMEOUT;

    for round in 1_u32.. {
        let milliseconds = patience.min(left()).as_millis() + 1;
        let timeout = milliseconds.min(i32::MAX as u128).to_string();
        let Err(failure) = attempt(|| with_settings(&[(c"lock_timeout", &timeout)], &work)) else {
            return;
        };
        if sql_error_code(&failure) != PgSqlErrorCode::ERRCODE_LOCK_NOT_AVAILABLE
            || left().is_zero()
        {
            failure.rethrow();
        }

        // Pause so that the blocked sessions can run. The pause grows to four times the wait.
        let pause = (patience * round.min(4)).min(left());
        query::values::<bool>(
            "SELECT true FROM pg_sleep($1)",
            &[pause.as_secs_f64().into()],
        );
    }
}

/// Returns the time at which `lock_timeout` ends a wait that begins now.
fn lock_deadline() -> Option<Instant> {
    // SAFETY: reads a setting of this backend.
    let timeout = unsafe { pg_sys::LockTimeout };
    (timeout > 0).then(|| Instant::now() + Duration::from_millis(timeout.unsigned_abs().into()))
}

fn deadlock_timeout() -> Duration {
    // SAFETY: reads a setting of this backend.
    Duration::from_millis(unsafe { pg_sys::DeadlockTimeout }.unsigned_abs().into())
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
        // SAFETY: ConditionalLockRelationOid has acquired this lock.
        unsafe { pg_sys::UnlockRelationOid(relation, mode) };
    }
    result
}

/// Acquires the lock that an UPDATE of the table takes, until the transaction ends.
pub fn lock_for_writing(table: Oid) {
    // SAFETY: any OID is acceptable.
    unsafe { pg_sys::LockRelationOid(table, pg_sys::RowExclusiveLock as LOCKMODE) };
}
