//! Keeps something that lies in a memory context of its own from one transaction to the next.

use crate::pg::unwinding::garbage::{self, Garbage};
use pgrx::pg_sys::{self, MemoryContext};
use std::cell::Cell;

/// Holds at most one thing. A user takes it off the shelf, and puts it back after the work. So a nested user finds the shelf
/// empty, and what an ERROR interrupted is freed by the abort and never used again.
pub(in crate::pg) struct Shelf<T>(Cell<Option<(MemoryContext, T)>>);

impl<T> Default for Shelf<T> {
    fn default() -> Self {
        Shelf(Cell::new(None))
    }
}

impl<T> Shelf<T> {
    /// Takes the thing. Its memory then belongs to the current memory context.
    pub fn take(&self) -> Option<T> {
        let (memory, thing) = self.0.take()?;
        // SAFETY: the shelf owned the memory until now.
        unsafe { pg_sys::MemoryContextSetParent(memory, pg_sys::CurrentMemoryContext) };
        Some(thing)
    }

    /// # Safety
    /// Nothing else uses or frees `memory`, and the thing holds no pin, lock or other resource of a transaction.
    pub unsafe fn put(&self, memory: MemoryContext, thing: T) {
        self.clear();
        // SAFETY: as the caller says.
        unsafe { pg_sys::MemoryContextSetParent(memory, pg_sys::TopMemoryContext) };
        self.0.set(Some((memory, thing)));
    }

    fn clear(&self) {
        if let Some((memory, _)) = self.0.take() {
            // SAFETY: the shelf owns the memory.
            unsafe { garbage::free(Garbage::Memory(memory)) };
        }
    }
}

impl<T> Drop for Shelf<T> {
    fn drop(&mut self) {
        self.clear();
    }
}
