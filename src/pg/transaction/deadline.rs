//! Cancels work at a given time, as `statement_timeout` would, and lets the calling statement go on.

use crate::pg::transaction::subtransaction;
use pgrx::pg_sys::ffi::pg_guard_ffi_boundary;
use pgrx::pg_sys::panic::CaughtError;
use pgrx::prelude::*;
use std::cell::Cell;
use std::ffi::c_int;
use std::sync::OnceLock;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

unsafe extern "C-unwind" {
    fn RegisterTimeout(id: c_int, handler: extern "C" fn()) -> c_int;
    fn enable_timeout_at(id: c_int, time: pg_sys::TimestampTz);
    fn disable_timeout(id: c_int, keep_indicator: bool);
}

/// Any number from `USER_TIMEOUT` on asks for a free timer. That constant is 12 or 13, by version.
const ANY_FREE_TIMER: c_int = 16;

static HAS_FIRED: AtomicBool = AtomicBool::new(false);

/// Runs in a signal handler.
extern "C" fn cancel() {
    HAS_FIRED.store(true, Ordering::SeqCst);
    // SAFETY: sets the two flags that PostgreSQL's own handler of a cancel request sets.
    unsafe {
        (&raw mut pg_sys::QueryCancelPending).write_volatile(1);
        (&raw mut pg_sys::InterruptPending).write_volatile(1);
    }
}

struct Timer(c_int);

impl Timer {
    fn start(time: pg_sys::TimestampTz) -> Timer {
        static ID: OnceLock<c_int> = OnceLock::new();
        // SAFETY: the backend has initialized its timers, and the closures own nothing.
        unsafe {
            let id = *ID
                .get_or_init(|| pg_guard_ffi_boundary(|| RegisterTimeout(ANY_FREE_TIMER, cancel)));
            pg_guard_ffi_boundary(|| enable_timeout_at(id, time));
            Timer(id)
        }
    }

    fn stop(self) {
        // SAFETY: the timer is registered. If it fired after the work's last check, its request is withdrawn.
        unsafe {
            disable_timeout(self.0, false);
            if HAS_FIRED.load(Ordering::SeqCst) {
                (&raw mut pg_sys::QueryCancelPending).write_volatile(0);
            }
        }
    }
}

#[derive(Clone, Copy)]
pub struct Deadline(pg_sys::TimestampTz);

impl Deadline {
    /// `None` never comes.
    pub fn at(time: Option<TimestampWithTimeZone>) -> Deadline {
        Deadline(time.map_or(i64::MAX, TimestampWithTimeZone::into_inner))
    }

    pub fn time_left(self) -> Duration {
        // SAFETY: reads the clock.
        let now = unsafe { pg_sys::GetCurrentTimestamp() };
        Duration::from_micros(self.0.saturating_sub(now).max(0) as u64)
    }

    /// As [`subtransaction::attempt`], but the deadline cancels `work`, and that error is returned too.
    pub fn attempt<T>(self, work: impl FnOnce() -> T) -> Result<T, CaughtError> {
        const YEAR: Duration = Duration::from_secs(365 * 86_400);
        HAS_FIRED.store(false, Ordering::SeqCst);
        let timer = Cell::new(None);
        let stop = || timer.take().map(Timer::stop);
        let result = subtransaction::run(true, || {
            timer.set((self.time_left() < YEAR).then(|| Timer::start(self.0)));
            let result = work();
            stop();
            result
        });
        // After an ERROR the timer has outlasted the rollback, which accepts no cancel request.
        stop();
        result.map_err(|error| match subtransaction::sql_error_code(&error) {
            PgSqlErrorCode::ERRCODE_QUERY_CANCELED if !HAS_FIRED.load(Ordering::SeqCst) => {
                error.rethrow()
            }
            _ => error,
        })
    }
}
