//! Keeps `statement_timeout` in force when a lock timeout is caught.
//!
//! If both timeouts expire before PostgreSQL next checks for interrupts, it reports the earlier one
//! and forgets the other. A gathering catches its lock timeouts, and would then wait without limit.
//!
//! This is needed until PostgreSQL keeps the other timeout pending. The test is
//! `a_gathering_does_not_swallow_the_statement_timeout`.

use pgrx::pg_sys::{self, TimeoutId::STATEMENT_TIMEOUT};

/// Checks whether the statement has a deadline that has not yet expired.
pub fn is_running() -> bool {
    // SAFETY: reads an element of a static array.
    unsafe { pg_sys::get_timeout_active(STATEMENT_TIMEOUT) }
}

/// Makes the timeout expire again at once, if it has expired and its cancellation is no longer
/// pending. Call this only if it was running before a lock timeout was caught.
pub fn repeat_if_lost() {
    // SAFETY: the timeout was running, so it is registered and has a finish time. A time in the
    // past is acceptable.
    unsafe {
        if !is_running() && !pg_sys::get_timeout_indicator(STATEMENT_TIMEOUT, false) {
            let deadline = pg_sys::get_timeout_finish_time(STATEMENT_TIMEOUT);
            pg_sys::enable_timeout_at(STATEMENT_TIMEOUT, deadline);
        }
    }
}
