//! Skips the destructors of Rust values that belong to a memory context, once the backend exits.
//!
//! pgrx drops the state of an aggregate or of a set-returning function when PostgreSQL deletes its
//! memory context. If an allocation for that state has just failed, the abort would drop a value
//! that is still borrowed and half changed. See [`crate::pg::allocator`].

use crate::pg::allocator;
use pgrx::pg_sys::{self, MemoryContext, MemoryContextCallback};
use std::ffi::c_void;

unsafe extern "C-unwind" {
    fn __real_MemoryContextRegisterResetCallback(
        memory: MemoryContext,
        callback: *mut MemoryContextCallback,
    );
    fn MemoryContextAllocZero(memory: MemoryContext, bytes: usize) -> *mut c_void;
}

#[unsafe(export_name = "__wrap_MemoryContextRegisterResetCallback")]
unsafe extern "C-unwind" fn register(memory: MemoryContext, callback: *mut MemoryContextCallback) {
    // SAFETY: a context calls its callbacks before it frees its memory. An ERROR may jump over this
    // frame, which owns nothing.
    unsafe {
        // pgrx marks a caught ERROR with a callback of ErrorContext, and must find it there again.
        // Otherwise each rethrow would add a copy to the error stack, which has only five slots.
        if memory == pg_sys::ErrorContext {
            return __real_MemoryContextRegisterResetCallback(memory, callback);
        }

        let bytes = size_of::<MemoryContextCallback>();
        let wrapper = MemoryContextAllocZero(memory, bytes).cast::<MemoryContextCallback>();
        (*wrapper).func = Some(call_unless_exiting);
        (*wrapper).arg = callback.cast();
        __real_MemoryContextRegisterResetCallback(memory, wrapper);
    }
}

unsafe extern "C-unwind" fn call_unless_exiting(callback: *mut c_void) {
    // SAFETY: `register` passes the original callback, which lives as long as its context. That
    // callback has pgrx's guard, and its ERROR may jump over this frame, which owns nothing.
    unsafe {
        let MemoryContextCallback { func, arg, .. } = *callback.cast();
        if let Some(function) = func
            && !allocator::is_exiting()
        {
            function(arg);
        }
    }
}
