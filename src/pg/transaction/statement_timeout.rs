//! Keeps `statement_timeout` in force when a lock timeout is caught.
//!
//! If both timeouts expire before PostgreSQL next checks for interrupts, it reports the earlier one
//! and forgets the other. A gathering catches its lock timeouts, and would then wait without limit.
//!
//! This is needed until PostgreSQL keeps the other timeout pending. The test is
//! `a_gathering_does_not_swallow_the_statement_timeout`.

use pgrx::pg_sys::TimestampTz;
use pgrx::pg_sys::ffi::pg_guard_ffi_boundary;
use std::ffi::c_int;

unsafe extern "C-unwind" {
    fn get_timeout_active(id: c_int) -> bool;
    fn get_timeout_indicator(id: c_int, reset: bool) -> bool;
    fn get_timeout_finish_time(id: c_int) -> TimestampTz;
    fn enable_timeout_at(id: c_int, time: TimestampTz);
}

/// Its number in `TimeoutId` of PostgreSQL 15 to 18.
const STATEMENT_TIMEOUT: c_int = 3;

/// Checks whether the statement has a deadline that has not yet expired.
pub fn is_running() -> bool {
    // SAFETY: reads an element of a static array.
    unsafe { get_timeout_active(STATEMENT_TIMEOUT) }
}

/// Makes the timeout expire again at once, if it has expired and its cancellation is no longer
/// pending. Call this only if it was running before a lock timeout was caught.
pub fn repeat_if_lost() {
    // SAFETY: the timeout was running, so it is registered and has a finish time. A time in the
    // past is acceptable. The closure owns nothing.
    unsafe {
        if !is_running() && !get_timeout_indicator(STATEMENT_TIMEOUT, false) {
            let deadline = get_timeout_finish_time(STATEMENT_TIMEOUT);
            pg_guard_ffi_boundary(|| enable_timeout_at(STATEMENT_TIMEOUT, deadline));
        }
    }
}
