//! Keeps a lack of memory from restarting the server while pgrx catches an ERROR.
//!
//! To catch an ERROR, pgrx creates a memory context. If that fails, it catches the new ERROR in the
//! same way, until PostgreSQL's error stack overflows, which is a PANIC. The reserve prevents this
//! only inside a [`super::callbacks::Watch`], and only once before it is refilled. So `build.rs` has
//! the linker wrap this one function. Without it, `pgrx-tests/deep/memory "audit_changes('events')"`
//! restarts the server.

use pgrx::pg_sys::{self, MemoryContext};
use std::ffi::c_char;
use std::ptr::{self, null_mut};

unsafe extern "C-unwind" {
    fn __real_AllocSetContextCreateInternal(
        parent: MemoryContext,
        name: *const c_char,
        min_size: usize,
        first_block: usize,
        max_block: usize,
    ) -> MemoryContext;
}

/// Creates a memory context, and ends only the session if that fails.
///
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
    // SAFETY: the caller meant to call this function. Without a handler, errstart promotes an ERROR
    // to FATAL, so this function either restores both variables or exits. The context callbacks are
    // skipped, because they could need memory too.
    unsafe {
        let handler = ptr::replace(&raw mut pg_sys::PG_exception_stack, null_mut());
        let callbacks = ptr::replace(&raw mut pg_sys::error_context_stack, null_mut());
        let context =
            __real_AllocSetContextCreateInternal(parent, name, min_size, first_block, max_block);
        pg_sys::PG_exception_stack = handler;
        pg_sys::error_context_stack = callbacks;
        context
    }
}
