//! Error context callbacks. PostgreSQL calls them while it raises an error, and they may edit it.

use super::row_detail;
use crate::pg::transaction::abort_reserve;
use pgrx::PgSqlErrorCode::ERRCODE_OUT_OF_MEMORY;
use pgrx::pg_guard;
use pgrx::pg_sys::{self, ErrorContextCallback, ErrorData};
use std::ffi::{c_int, c_void};
use std::mem::DropGuard;
use std::ptr::{null, null_mut};

// pgrx's guard must not run between a failed allocation and the release of the reserve.
unsafe extern "C-unwind" {
    pub(super) fn geterrcode() -> c_int;
}

/// The entry of [`Watch`] in `error_context_stack`. Its `arg` is NULL while it is not in the stack.
static mut WATCH: ErrorContextCallback = ErrorContextCallback {
    previous: null_mut(),
    callback: Some(inspect),
    arg: null_mut(),
};

/// Has [`inspect`] see each error until this value is dropped. Watches nest, and only the outermost
/// one registers the callback.
#[must_use]
pub struct Watch {
    is_outermost: bool,
}

impl Watch {
    #[inline]
    pub fn begin() -> Watch {
        // SAFETY: a backend has one thread. The entry is added only if it is not in the stack.
        unsafe {
            let is_outermost = WATCH.arg.is_null();
            if is_outermost {
                WATCH.arg = std::ptr::dangling_mut();
                WATCH.previous = pg_sys::error_context_stack;
                pg_sys::error_context_stack = &raw mut WATCH;
            }
            Watch { is_outermost }
        }
    }
}

impl Drop for Watch {
    #[inline]
    fn drop(&mut self) {
        if self.is_outermost {
            // SAFETY: a watch is a local value of a call, so the previous callback belongs to a
            // caller, whose frame still exists.
            unsafe {
                pg_sys::error_context_stack = WATCH.previous;
                WATCH.arg = null_mut();
            }
        }
    }
}

/// To catch an ERROR, pgrx creates a memory context and copies the error into it. If that fails
/// too, it catches the new ERROR in the same way, until PostgreSQL's error stack overflows, which
/// restarts the server. So a failed allocation releases the reserve first. The test is
/// `a_session_without_memory_disconnects_no_other`.
#[pg_guard]
unsafe extern "C-unwind" fn inspect(_argument: *mut c_void) {
    // SAFETY: errfinish and GetErrorContextStack run callbacks with an entry on the error stack.
    // A role is switched only in a transaction.
    unsafe {
        match geterrcode() {
            code if code == ERRCODE_OUT_OF_MEMORY as c_int => abort_reserve::make_room(),
            code if row_detail::may_show_private_row(code) => {
                with_current_error(|error| row_detail::hide_if_private(error))
            }
            _ => (),
        }
    }
}

/// Runs `work` with `callback`, which receives `argument`.
pub(super) fn with_callback<T>(
    callback: unsafe extern "C-unwind" fn(*mut c_void),
    argument: *mut c_void,
    work: impl FnOnce() -> T,
) -> T {
    // SAFETY: the guard removes `entry` before it is dropped, also after an ERROR. The previous
    // callback belongs to a caller, whose frame still exists.
    unsafe {
        let mut entry = ErrorContextCallback {
            previous: pg_sys::error_context_stack,
            callback: Some(callback),
            arg: argument,
        };
        let _restore = DropGuard::new(entry.previous, |previous| {
            pg_sys::error_context_stack = previous
        });
        pg_sys::error_context_stack = &raw mut entry;
        work()
    }
}

/// Passes a copy of the error that is being raised to `read`.
///
/// # Safety
/// The caller is an error context callback that runs in a transaction.
pub(super) unsafe fn with_current_error(read: impl FnOnce(&ErrorData)) {
    // SAFETY: a callback has an entry on the error stack. CopyErrorData must not run in
    // ErrorContext, which is current in a callback.
    unsafe {
        let memory = pg_sys::MemoryContextSwitchTo(pg_sys::CurTransactionContext);
        let error = pg_sys::CopyErrorData();
        read(&*error);
        pg_sys::FreeErrorData(error);
        pg_sys::MemoryContextSwitchTo(memory);
    }
}

/// Runs `parse` on a query that a feature has put together around a user's expression, and removes
/// the position from its errors. The client would apply that position to its own statement, and
/// point at the wrong word.
pub fn without_position<T>(parse: impl FnOnce() -> T) -> T {
    with_callback(remove_position, null_mut(), parse)
}

#[pg_guard]
unsafe extern "C-unwind" fn remove_position(_argument: *mut c_void) {
    // SAFETY: a callback has an entry on the error stack. These calls only assign its fields.
    unsafe {
        pg_sys::errposition(0);
        pg_sys::internalerrposition(0);
        pg_sys::internalerrquery(null());
    }
}
