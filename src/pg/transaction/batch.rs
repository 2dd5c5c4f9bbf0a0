//! Runs the batches of a procedure beside other sessions. Writers queue behind a batch that waits
//! for a lock, so a batch waits briefly, releases its locks, and is tried again in a new
//! transaction.

use super::subtransaction::{attempt, sql_error_code};
use crate::error::{self, batch as errors};
use crate::pg::catalog::lookup;
use crate::pg::context::{message_start, with_settings};
use crate::pg::query;
use pgrx::PgSqlErrorCode::{ERRCODE_LOCK_NOT_AVAILABLE, ERRCODE_T_R_DEADLOCK_DETECTED};
use pgrx::pg_sys::{self, LOCKMODE, Oid, TimestampTz};
use std::cell::Cell;
use std::time::{Duration, Instant};

/// The first try waits this many milliseconds for a lock, and each further one twice as long, up to
/// `LONGEST_WAIT`.
const SHORTEST_WAIT: u32 = 10;
const LONGEST_WAIT: u32 = 500;
/// The lock timeout, in milliseconds, for a caller that cannot commit and therefore cannot retry.
const ONLY_WAIT: u32 = 100;
const PATIENCE: Duration = Duration::from_secs(60);

/// The state of the retries since the last successful batch of the same CALL.
#[derive(Clone, Copy)]
struct Failures {
    call: TimestampTz,
    since: Instant,
    next_wait: u32,
}

backend_state! {
    static FAILURES: Cell<Option<Failures>> = const { Cell::new(None) };
}

/// Checks whether the calling procedure may commit.
pub fn can_commit() -> bool {
    // SAFETY: reads the state of the innermost SPI connection, which is the caller's.
    unsafe { pg_sys::SPI_inside_nonatomic_context() }
}

/// Runs a batch. Returns `None` after a lock timeout or a deadlock, and `procedure` must then
/// commit and call again. Raises 55P03 after a minute of retries, or at the first timeout if the
/// caller cannot commit.
pub fn run_unless_blocked<T>(procedure: &str, batch: impl FnOnce() -> T) -> Option<T> {
    if !can_commit() {
        return Some(waiting_at_most(ONLY_WAIT, batch));
    }

    let call = message_start();
    let earlier = FAILURES.take().filter(|failures| failures.call == call);
    let (since, wait) = earlier.map_or((Instant::now(), SHORTEST_WAIT), |failures| {
        (failures.since, failures.next_wait)
    });
    let failure = match attempt(|| waiting_at_most(wait, batch)) {
        Ok(result) => return Some(result),
        Err(failure) => failure,
    };

    let code = sql_error_code(&failure);
    if ![ERRCODE_LOCK_NOT_AVAILABLE, ERRCODE_T_R_DEADLOCK_DETECTED].contains(&code) {
        failure.rethrow();
    }
    if since.elapsed() > PATIENCE {
        error::raise(errors::lock_is_held(procedure));
    }

    // Sleep four times as long as the lock timeout, so that other writers are unblocked for four
    // fifths of the time.
    let pause = f64::from(4 * wait) / 1000.0;
    query::values::<bool>("SELECT true FROM pg_sleep($1)", &[pause.into()]);
    FAILURES.set(Some(Failures {
        call,
        since,
        next_wait: (2 * wait).min(LONGEST_WAIT),
    }));
    None
}

fn waiting_at_most<T>(milliseconds: u32, work: impl FnOnce() -> T) -> T {
    with_settings(&[(c"lock_timeout", &milliseconds.to_string())], work)
}

/// Keeps writers out of a table and its partitions until the transaction ends.
///
/// It first waits for autovacuum and for the current writers, without blocking new writers. That
/// wait may exceed `deadlock_timeout`, because only then does PostgreSQL cancel autovacuum.
pub fn keep_writers_out(table: Oid) {
    let tables = [vec![table], lookup::partitions(table)].concat();
    let lock = |mode: u32| {
        for table in &tables {
            // SAFETY: the lock manager accepts any OID.
            unsafe { pg_sys::LockRelationOid(*table, mode as LOCKMODE) }
        }
    };

    // SAFETY: reads two globals of this backend.
    let (database, timeout) = unsafe { (pg_sys::MyDatabaseId, pg_sys::DeadlockTimeout) };
    waiting_at_most(timeout.saturating_add(500).unsigned_abs(), || {
        lock(pg_sys::ShareUpdateExclusiveLock);
        for table in &tables {
            let tag = pg_sys::LOCKTAG {
                locktag_field1: database.to_u32(),
                locktag_field2: table.to_u32(),
                locktag_field3: 0,
                locktag_field4: 0,
                locktag_type: pg_sys::LockTagType::LOCKTAG_RELATION as u8,
                locktag_lockmethodid: pg_sys::DEFAULT_LOCKMETHOD as u8,
            };
            // SAFETY: the tag is that of SET_LOCKTAG_RELATION. The call waits for transactions, and
            // queues for no table.
            unsafe { pg_sys::WaitForLockers(tag, pg_sys::ShareLock as LOCKMODE, false) }
        }
    });

    lock(pg_sys::ShareRowExclusiveLock);
}
