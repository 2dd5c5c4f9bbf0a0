//! Adds a hint to the error of a violated constraint, while PostgreSQL raises it.
//!
//! Applications recognize such an error by its message and its constraint name. A new error from
//! Rust could not have that name, so an error context callback edits the original.

use super::utf8;
use pgrx::PgSqlErrorCode::{
    ERRCODE_CHECK_VIOLATION, ERRCODE_EXCLUSION_VIOLATION, ERRCODE_FOREIGN_KEY_VIOLATION,
    ERRCODE_UNIQUE_VIOLATION,
};
use pgrx::pg_sys::ErrorContextCallback;
use pgrx::{pg_guard, pg_sys};
use std::ffi::{c_char, c_int, c_void};

unsafe extern "C-unwind" {
    /// Bypasses the wrapper in `unwinding`, which is for caught errors and can raise another one.
    #[cfg_attr(not(target_os = "macos"), link_name = "__real_CopyErrorData")]
    fn CopyErrorData() -> *mut pg_sys::ErrorData;
    fn geterrcode() -> c_int;
    fn errhint(format: *const c_char, ...) -> c_int;
}

/// Restores `error_context_stack` when it is dropped, also after an ERROR.
struct PreviousCallback(*mut ErrorContextCallback);

impl Drop for PreviousCallback {
    fn drop(&mut self) {
        // SAFETY: the previous callback belongs to a caller, whose frame still exists.
        unsafe { pg_sys::error_context_stack = self.0 }
    }
}

/// Runs `work`. If it violates a constraint, the error gets the `hint` unless it has one.
pub fn with_advice<T>(hint: &str, work: impl FnOnce() -> T) -> T {
    let mut callback = ErrorContextCallback {
        // SAFETY: reads a variable of this backend.
        previous: unsafe { pg_sys::error_context_stack },
        callback: Some(add_advice),
        arg: utf8::to_server(hint) as *mut c_void,
    };

    let _previous = PreviousCallback(callback.previous);
    // SAFETY: `_previous` is dropped first, and so removes the callback while it lives.
    unsafe { pg_sys::error_context_stack = &raw mut callback };
    work()
}

#[pg_guard]
unsafe extern "C-unwind" fn add_advice(hint: *mut c_void) {
    let violations = [
        ERRCODE_CHECK_VIOLATION as c_int,
        ERRCODE_FOREIGN_KEY_VIOLATION as c_int,
        ERRCODE_UNIQUE_VIOLATION as c_int,
        ERRCODE_EXCLUSION_VIOLATION as c_int,
    ];
    // SAFETY: errfinish and GetErrorContextStack run callbacks with an entry on the error stack,
    // which these functions require. CopyErrorData must not run in ErrorContext, and `with_advice`
    // runs in a transaction. errhint copies the hint, which is NUL-terminated. An ERROR may jump
    // over this frame, which owns nothing.
    unsafe {
        if !violations.contains(&geterrcode()) {
            return;
        }
        let memory = pg_sys::MemoryContextSwitchTo(pg_sys::CurTransactionContext);
        let error = CopyErrorData();
        pg_sys::MemoryContextSwitchTo(memory);

        if (*error).hint.is_null() {
            errhint(c"%s".as_ptr(), hint.cast::<c_char>());
        }
        pg_sys::FreeErrorData(error);
    }
}
