//! Adds advice to the error of a violated constraint, while PostgreSQL raises it.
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
    fn geterrcode() -> c_int;
    fn errdetail_internal(format: *const c_char, ...) -> c_int;
    fn errhint(format: *const c_char, ...) -> c_int;
}

/// Texts in the encoding of the database.
struct ViolationAdvice {
    detail: Option<*const c_char>,
    hint: *const c_char,
}

/// Restores `error_context_stack` when it is dropped, also after an ERROR.
struct PreviousCallback(*mut ErrorContextCallback);

impl Drop for PreviousCallback {
    fn drop(&mut self) {
        // SAFETY: the previous callback belongs to a caller, whose frame still exists.
        unsafe { pg_sys::error_context_stack = self.0 }
    }
}

/// Runs `work`. If it violates a foreign key, a unique index or an exclusion constraint, the error
/// gets any `detail` below its own, and the `hint` unless it has one. A violated CHECK gets only a
/// hint that comes without a `detail`, because the detail lists the conflicts of the other kinds.
pub fn with_advice<T>(detail: Option<&str>, hint: &str, work: impl FnOnce() -> T) -> T {
    let mut advice = ViolationAdvice {
        detail: detail.map(|text| utf8::to_server(text) as _),
        hint: utf8::to_server(hint),
    };
    let mut callback = ErrorContextCallback {
        // SAFETY: reads a variable of this backend.
        previous: unsafe { pg_sys::error_context_stack },
        callback: Some(add_advice),
        arg: (&raw mut advice).cast(),
    };

    let _previous = PreviousCallback(callback.previous);
    // SAFETY: `_previous` is dropped first, and so removes the callback while it and `advice` live.
    unsafe { pg_sys::error_context_stack = &raw mut callback };
    work()
}

#[pg_guard]
unsafe extern "C-unwind" fn add_advice(advice: *mut c_void) {
    let violations = [
        ERRCODE_FOREIGN_KEY_VIOLATION as c_int,
        ERRCODE_UNIQUE_VIOLATION as c_int,
        ERRCODE_EXCLUSION_VIOLATION as c_int,
    ];
    // SAFETY: errfinish and GetErrorContextStack run callbacks with an entry on the error stack,
    // which these functions require. CopyErrorData must not run in ErrorContext, and `with_advice`
    // runs in a transaction. The two setters copy their NUL-terminated arguments.
    unsafe {
        let advice = &*advice.cast::<ViolationAdvice>();
        let is_check = geterrcode() == ERRCODE_CHECK_VIOLATION as c_int;
        if !(violations.contains(&geterrcode()) || is_check && advice.detail.is_none()) {
            return;
        }
        let memory = pg_sys::MemoryContextSwitchTo(pg_sys::CurTransactionContext);
        let error = pg_sys::CopyErrorData();
        pg_sys::MemoryContextSwitchTo(memory);

        if let Some(detail) = advice.detail {
            if (*error).detail.is_null() {
                errdetail_internal(c"%s".as_ptr(), detail);
            } else {
                errdetail_internal(c"%s\n%s".as_ptr(), (*error).detail, detail);
            }
        }
        if (*error).hint.is_null() {
            errhint(c"%s".as_ptr(), advice.hint);
        }
        pg_sys::FreeErrorData(error);
    }
}
