//! Frees plans and memory contexts that outlive transactions, and that no abort would free. Calling
//! PostgreSQL is unsafe while an ERROR unwinds the thread, so they are then queued for a later
//! call.

use pgrx::pg_sys;
use std::cell::RefCell;

pub enum Garbage {
    Plan(pg_sys::SPIPlanPtr),
    Memory(pg_sys::MemoryContext),
}

backend_state! {
    static WAITING: RefCell<Vec<Garbage>> = const { RefCell::new(Vec::new()) };
}

/// # Safety
/// The plan is kept, or the memory is a child of `TopMemoryContext`. Nothing uses or frees it from
/// now on.
pub unsafe fn free(garbage: Garbage) {
    if std::thread::panicking() {
        WAITING.with_borrow_mut(|waiting| waiting.push(garbage));
    } else {
        // Bypass the queue, which can allocate. A destructor may run here during an abort.
        // SAFETY: the caller guarantees that nothing else uses or frees this item.
        unsafe { free_now(garbage) };
        collect();
    }
}

/// Frees the queued plans and memory contexts, unless the thread is unwinding. `Plan::prepare` and
/// `OwnMemory::new` call this first, so that a series of errors piles nothing up.
pub fn collect() {
    if std::thread::panicking() {
        return;
    }
    while let Some(garbage) = WAITING.with_borrow_mut(Vec::pop) {
        // SAFETY: the caller of `free` has guaranteed that nothing else uses or frees this item.
        unsafe { free_now(garbage) };
    }
}

/// # Safety
/// As for [`free`].
unsafe fn free_now(garbage: Garbage) {
    // SAFETY: the caller guarantees that nothing else uses or frees this item.
    unsafe {
        match garbage {
            Garbage::Plan(plan) => _ = pg_sys::SPI_freeplan(plan),
            Garbage::Memory(memory) => pg_sys::MemoryContextDelete(memory),
        }
    }
}
