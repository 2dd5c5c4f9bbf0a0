//! Cancels work at a given time, as `statement_timeout` would, and lets the calling statement go
//! on.

use super::subtransaction;
use super::timer::Timer;
use pgrx::pg_sys::panic::CaughtError;
use pgrx::prelude::*;
use std::time::Duration;

static TIMER: Timer = Timer::new(cancel);

extern "C-unwind" fn cancel() {
    TIMER.cancel();
}

#[derive(Clone, Copy)]
pub struct Deadline(pg_sys::TimestampTz);

impl Deadline {
    /// Creates a deadline. With `None`, it never expires.
    pub fn at(time: Option<TimestampWithTimeZone>) -> Deadline {
        Deadline(time.map_or(i64::MAX, TimestampWithTimeZone::into_inner))
    }

    pub fn time_left(self) -> Duration {
        // SAFETY: reads the clock.
        let now = unsafe { pg_sys::GetCurrentTimestamp() };
        Duration::from_micros(self.0.saturating_sub(now).max(0) as u64)
    }

    /// Runs `work` in a subtransaction, and cancels it at the deadline. Returns its error,
    /// including that cancellation. A user's cancel request or `statement_timeout` is raised.
    pub fn attempt<T>(self, work: impl FnOnce() -> T) -> Result<T, CaughtError> {
        const YEAR: Duration = Duration::from_secs(365 * 86_400);
        if self.time_left() < YEAR {
            TIMER.attempt(self.0, 0, work)
        } else {
            subtransaction::attempt(work)
        }
    }
}
