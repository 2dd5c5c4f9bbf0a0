//! Adds a hint to the error of a violated constraint, while PostgreSQL raises it.
//!
//! Applications recognize such an error by its message and its constraint name, so an error context
//! callback edits the original.

use super::callbacks::{geterrcode, with_callback, with_current_error};
use crate::pg::utf8;
use pgrx::PgSqlErrorCode::{
    ERRCODE_CHECK_VIOLATION, ERRCODE_EXCLUSION_VIOLATION, ERRCODE_FOREIGN_KEY_VIOLATION,
    ERRCODE_UNIQUE_VIOLATION,
};
use pgrx::pg_guard;
use pgrx::pg_sys::ffi::pg_guard_ffi_boundary;
use std::ffi::{c_char, c_int, c_void};

unsafe extern "C-unwind" {
    fn errhint(format: *const c_char, ...) -> c_int;
}

/// Runs `work`. If it violates a constraint, the error gets the `hint` unless it has one.
pub fn with_advice<T>(hint: &str, work: impl FnOnce() -> T) -> T {
    with_callback(add_advice, utf8::to_server(hint).cast(), work)
}

#[pg_guard]
unsafe extern "C-unwind" fn add_advice(hint: *mut c_void) {
    let violations = [
        ERRCODE_CHECK_VIOLATION as c_int,
        ERRCODE_FOREIGN_KEY_VIOLATION as c_int,
        ERRCODE_UNIQUE_VIOLATION as c_int,
        ERRCODE_EXCLUSION_VIOLATION as c_int,
    ];
    // SAFETY: this is a callback, and `with_advice` runs in a transaction. errhint copies the hint,
    // which is NUL-terminated.
    unsafe {
        if violations.contains(&geterrcode()) {
            with_current_error(|error| {
                if error.hint.is_null() {
                    pg_guard_ffi_boundary(|| errhint(c"%s".as_ptr(), hint.cast::<c_char>()));
                }
            });
        }
    }
}
