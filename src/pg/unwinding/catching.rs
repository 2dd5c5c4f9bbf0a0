//! Keeps a lack of memory from restarting the server while pgrx catches or raises an ERROR, and
//! removes from each caught ERROR its position and a row that [`row_detail`] hides.
//!
//! To catch an ERROR, pgrx creates a memory context and copies the error into it. If either step
//! fails, pgrx catches that ERROR in the same way, until PostgreSQL's error stack overflows, which
//! is a PANIC. These wrappers end only the session instead.
//!
//! The test is `a_session_without_memory_disconnects_no_other`.

use super::row_detail;
use crate::pg::allocator;
use pgrx::PgSqlErrorCode::ERRCODE_OUT_OF_MEMORY;
use pgrx::pg_sys::{self, ErrorData, MemoryContext};
use std::cell::Cell;
use std::ffi::{c_char, c_int};
use std::ptr::{self, null_mut};

unsafe extern "C-unwind" {
    fn __real_AllocSetContextCreateInternal(
        parent: MemoryContext,
        name: *const c_char,
        min_size: usize,
        first_block: usize,
        max_block: usize,
    ) -> MemoryContext;
    fn __real_CopyErrorData() -> *mut ErrorData;
    fn __real_errstart(level: c_int, domain: *const c_char) -> bool;
    fn __real_errfinish(file: *const c_char, line: c_int, function: *const c_char);
    fn geterrcode() -> c_int;
    fn errposition(position: c_int) -> c_int;
    fn internalerrposition(position: c_int) -> c_int;
    fn internalerrquery(query: *const c_char) -> c_int;
}

backend_state! {
    /// pgrx has begun to raise an ERROR, and is copying its texts into PostgreSQL's memory.
    static IS_RAISING: Cell<bool> = const { Cell::new(false) };
}

/// Runs a function of PostgreSQL that can fail only for lack of memory, and ends the session if it
/// does.
fn fatal_on_error<T>(allocate: impl FnOnce() -> T) -> T {
    // SAFETY: without a handler, errstart promotes an ERROR to FATAL, so this function either
    // restores both variables or exits. The context callbacks are skipped, because they could
    // need memory too.
    unsafe {
        let handler = ptr::replace(&raw mut pg_sys::PG_exception_stack, null_mut());
        let callbacks = ptr::replace(&raw mut pg_sys::error_context_stack, null_mut());
        let result = allocate();
        pg_sys::PG_exception_stack = handler;
        pg_sys::error_context_stack = callbacks;
        result
    }
}

/// This also applies to the contexts that this crate creates. Each begins with a few kilobytes, so
/// a session that fails here has hardly enough memory left to catch an ERROR.
#[unsafe(export_name = "__wrap_AllocSetContextCreateInternal")]
unsafe extern "C-unwind" fn create_context(
    parent: MemoryContext,
    name: *const c_char,
    min_size: usize,
    first_block: usize,
    max_block: usize,
) -> MemoryContext {
    // SAFETY: the caller meant to call this function.
    fatal_on_error(|| unsafe {
        __real_AllocSetContextCreateInternal(parent, name, min_size, first_block, max_block)
    })
}

/// pgrx calls this when it has caught an ERROR.
#[unsafe(export_name = "__wrap_CopyErrorData")]
unsafe extern "C-unwind" fn copy_error_data() -> *mut ErrorData {
    // SAFETY: an error is on PostgreSQL's error stack, and the copy is the caller's own. pgrx
    // guards this call, so an ERROR may jump over this frame, which owns nothing.
    unsafe {
        // pgrx raises an ERROR after it has left `catch_unwind`. If it runs out of memory there,
        // nothing would catch the next panic, and the process would abort.
        if IS_RAISING.take() && geterrcode() == ERRCODE_OUT_OF_MEMORY as c_int {
            allocator::end_session();
        }

        // A position refers to SQL that a feature has put together, such as a query around a user's
        // filter. The client would apply it to its own statement, and point at the wrong word.
        errposition(0);
        internalerrposition(0);
        internalerrquery(ptr::null());

        let error = fatal_on_error(|| __real_CopyErrorData());
        row_detail::replace_if_private(&mut *error);
        error
    }
}

/// pgrx calls this to begin an error or a message.
#[unsafe(export_name = "__wrap_errstart")]
unsafe extern "C-unwind" fn start(level: c_int, domain: *const c_char) -> bool {
    IS_RAISING.set(level == pg_sys::PGERROR as c_int);
    // SAFETY: the caller meant to call this function.
    unsafe { __real_errstart(level, domain) }
}

/// pgrx calls this to raise an error or to send a message.
#[unsafe(export_name = "__wrap_errfinish")]
unsafe extern "C-unwind" fn finish(file: *const c_char, line: c_int, function: *const c_char) {
    IS_RAISING.set(false);
    // SAFETY: the caller meant to call this function. An ERROR jumps over this frame, which owns
    // nothing.
    unsafe { __real_errfinish(file, line, function) }
}
