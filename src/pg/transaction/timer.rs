//! Timers whose signal handlers can cancel a subtransaction, as `statement_timeout` cancels a
//! statement.
//!
//! `statement_timeout` itself would cancel all of `maintain()`, and not one task. This is needed
//! until a subtransaction can have a timeout. The test is
//! `a_task_that_never_ends_is_cut_off_and_named_and_starves_no_other`.

use crate::pg::transaction::subtransaction;
use pgrx::pg_sys::TimeoutId;
use pgrx::pg_sys::panic::CaughtError;
use pgrx::prelude::*;
use std::cell::Cell;
use std::ffi::c_int;
use std::mem::DropGuard;
use std::sync::OnceLock;
use std::sync::atomic::{AtomicBool, Ordering};

pub struct Timer {
    id: OnceLock<TimeoutId::Type>,
    handler: extern "C-unwind" fn(),
    has_cancelled: AtomicBool,
}

impl Timer {
    pub const fn new(handler: extern "C-unwind" fn()) -> Timer {
        Timer {
            id: OnceLock::new(),
            handler,
            has_cancelled: AtomicBool::new(false),
        }
    }

    /// Cancels the work of [`Timer::attempt`], at most once. Runs in the signal handler.
    pub fn cancel(&self) {
        if !self.has_cancelled.swap(true, Ordering::SeqCst) {
            // SAFETY: sets the two flags that PostgreSQL's own handler of a cancel request sets.
            unsafe {
                (&raw mut pg_sys::QueryCancelPending).write_volatile(1);
                (&raw mut pg_sys::InterruptPending).write_volatile(1);
            }
        }
    }

    /// Runs `work` in a subtransaction and returns its error, including a cancellation by
    /// [`Timer::cancel`]. Other cancellations are raised. The handler runs at the time `first`, and
    /// then every `interval` milliseconds unless that is 0.
    pub fn attempt<T>(
        &self,
        first: pg_sys::TimestampTz,
        interval: c_int,
        work: impl FnOnce() -> T,
    ) -> Result<T, CaughtError> {
        self.has_cancelled.store(false, Ordering::SeqCst);
        let running = Cell::new(None);
        let stop = || running.take().map(|id| self.stop(id));
        // After an ERROR in `work`, the timer is still running, also if the error is raised again.
        // Stopping it this late is safe, because the rollback does not process cancel requests.
        let stop_after_error = DropGuard::new((), |()| _ = stop());
        let result = subtransaction::run(true, || {
            running.set(Some(self.start(first, interval)));
            let result = work();
            stop();
            result
        });
        drop(stop_after_error);

        result.map_err(|error| match subtransaction::sql_error_code(&error) {
            PgSqlErrorCode::ERRCODE_QUERY_CANCELED
                if !self.has_cancelled.load(Ordering::SeqCst) =>
            {
                error.rethrow()
            }
            _ => error,
        })
    }

    fn start(&self, first: pg_sys::TimestampTz, interval: c_int) -> TimeoutId::Type {
        // SAFETY: the backend has initialized its timers. USER_TIMEOUT asks for a free one.
        unsafe {
            let register = || pg_sys::RegisterTimeout(TimeoutId::USER_TIMEOUT, Some(self.handler));
            let id = *self.id.get_or_init(register);
            pg_sys::enable_timeout_every(id, first, interval);
            id
        }
    }

    fn stop(&self, id: TimeoutId::Type) {
        // SAFETY: the timer is registered. If it fired after the work's last check, its request is
        // withdrawn.
        unsafe {
            pg_sys::disable_timeout(id, false);
            if self.has_cancelled.load(Ordering::SeqCst) {
                (&raw mut pg_sys::QueryCancelPending).write_volatile(0);
            }
        }
    }
}
