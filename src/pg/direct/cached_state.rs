//! Keeps executor state that lies in a memory context of its own from one transaction to the next.

use crate::pg::unguarded;
use crate::pg::unwinding::garbage::{self, Garbage};
use pgrx::pg_sys::{self, MemoryContext};
use std::cell::Cell;

/// Holds at most one state. The caller takes it out, and puts it back after the work. So a nested
/// call finds the cache empty, and a state that an ERROR interrupted is freed by the abort and
/// never used again.
pub(in crate::pg) struct CachedState<T>(Cell<Option<(MemoryContext, T)>>);

impl<T> Default for CachedState<T> {
    fn default() -> Self {
        CachedState(Cell::new(None))
    }
}

impl<T> CachedState<T> {
    /// Takes the state. Its memory then belongs to the current memory context.
    pub fn take(&self) -> Option<T> {
        let (memory, state) = self.0.take()?;
        // SAFETY: the cache owned the memory until now.
        unsafe { unguarded::MemoryContextSetParent(memory, pg_sys::CurrentMemoryContext) };
        Some(state)
    }

    /// # Safety
    /// Nothing else uses or frees `memory`, and the state holds no pin, lock or other resource of a
    /// transaction.
    pub unsafe fn put(&self, memory: MemoryContext, state: T) {
        self.clear();
        // SAFETY: the caller guarantees that nothing else uses or frees `memory`.
        unsafe { unguarded::MemoryContextSetParent(memory, pg_sys::TopMemoryContext) };
        self.0.set(Some((memory, state)));
    }

    fn clear(&self) {
        if let Some((memory, _)) = self.0.take() {
            // SAFETY: the cache owns the memory.
            unsafe { garbage::free(Garbage::Memory(memory)) };
        }
    }
}

impl<T> Drop for CachedState<T> {
    fn drop(&mut self) {
        self.clear();
    }
}
