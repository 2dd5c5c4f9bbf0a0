//! Ends only this session when Rust runs out of memory.
//!
//! Rust aborts the process if an allocation fails, and PostgreSQL then restarts all sessions. An
//! allocator must not unwind, so it cannot raise an ERROR instead. It raises FATAL, which never
//! returns to the interrupted Rust code. An ERROR is better for the client, so code that needs much
//! memory first calls [`super::limited::require_free_memory`].
//!
//! PostgreSQL aborts the transaction on its way out, and calls this crate's callbacks. Those for
//! transactions, invalidations and memory contexts must follow two rules:
//!
//! - They do nothing if [`is_exiting`]. The failed allocation may have left a `RefCell` borrowed,
//!   or a collection half changed.
//! - They allocate only in [`fallible`] once a transaction has committed or has begun to abort.
//!   FATAL would abort it a second time, and PostgreSQL panics if it has committed.
//!
//! This is needed until Rust can recover from a failed allocation. The test is
//! `a_session_without_memory_disconnects_no_other`.

use pgrx::pg_sys;
use std::alloc::{GlobalAlloc, Layout, System};
use std::collections::TryReserveError;
use std::ffi::{c_char, c_int};
use std::ptr::{null, null_mut};
use std::sync::atomic::{AtomicBool, Ordering};

// These calls bypass pgrx's guard, which can allocate.
unsafe extern "C-unwind" {
    fn errstart(level: c_int, domain: *const c_char) -> bool;
    fn errcode(code: c_int) -> c_int;
    fn errmsg_internal(format: *const c_char, ...) -> c_int;
    fn errdetail_internal(format: *const c_char, ...) -> c_int;
    fn errhint(format: *const c_char, ...) -> c_int;
    fn errfinish(file: *const c_char, line: c_int, function: *const c_char);
}

static MAY_FAIL: AtomicBool = AtomicBool::new(false);

/// Runs a call of `try_reserve`, which would otherwise end the session instead of returning `Err`.
pub fn fallible(
    try_reserve: impl FnOnce() -> Result<(), TryReserveError>,
) -> Result<(), TryReserveError> {
    MAY_FAIL.store(true, Ordering::Relaxed);
    let result = try_reserve();
    MAY_FAIL.store(false, Ordering::Relaxed);
    result
}

/// Checks whether the process has begun to exit, for any reason.
pub(super) fn is_exiting() -> bool {
    // SAFETY: reads a variable of this backend.
    unsafe { pg_sys::proc_exit_inprogress }
}

/// Raises FATAL 53200. In a parallel worker, the leader receives it as an ERROR.
#[cold]
pub(super) fn end_session() -> ! {
    // SAFETY: errstart promotes every later ERROR to FATAL, so nothing jumps or unwinds over the
    // Rust frames. It would PANIC in a critical section, but those run no Rust code. The report is
    // built in ErrorContext, which always keeps 8 kB. The context callbacks are skipped, because
    // they may belong to frames that an ERROR has just jumped over.
    unsafe {
        pg_sys::error_context_stack = null_mut();
        errstart(pg_sys::FATAL as c_int, null());
        errcode(pgrx::PgSqlErrorCode::ERRCODE_OUT_OF_MEMORY as c_int);
        errmsg_internal(c"out of memory".as_ptr());
        errdetail_internal(c"An allocation in community_core failed.".as_ptr());
        errhint(c"Reconnect, and process less data in one transaction.".as_ptr());
        errfinish(c"allocator.rs".as_ptr(), 0, c"end_session".as_ptr());
    }
    unreachable!("FATAL does not return")
}

/// Unit tests run without PostgreSQL, and keep the default allocator.
#[cfg_attr(not(test), global_allocator)]
#[cfg_attr(test, allow(dead_code))]
static ALLOCATOR: SessionAllocator = SessionAllocator;

struct SessionAllocator;

#[inline]
fn checked(memory: *mut u8) -> *mut u8 {
    if memory.is_null() && !MAY_FAIL.load(Ordering::Relaxed) {
        end_session();
    }
    memory
}

// SAFETY: each method returns the result of `System`, or exits the process without unwinding.
unsafe impl GlobalAlloc for SessionAllocator {
    #[inline]
    unsafe fn alloc(&self, layout: Layout) -> *mut u8 {
        // SAFETY: the caller's guarantees are those that `System` requires, here and below.
        checked(unsafe { System.alloc(layout) })
    }

    #[inline]
    unsafe fn alloc_zeroed(&self, layout: Layout) -> *mut u8 {
        // SAFETY: see `alloc`.
        checked(unsafe { System.alloc_zeroed(layout) })
    }

    #[inline]
    unsafe fn realloc(&self, memory: *mut u8, layout: Layout, size: usize) -> *mut u8 {
        // SAFETY: see `alloc`.
        checked(unsafe { System.realloc(memory, layout, size) })
    }

    #[inline]
    unsafe fn dealloc(&self, memory: *mut u8, layout: Layout) {
        // SAFETY: see `alloc`.
        unsafe { System.dealloc(memory, layout) }
    }
}
