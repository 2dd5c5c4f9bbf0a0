//! Propagates a PostgreSQL ERROR through Rust frames without exposing a private row or raising a
//! second error while unwinding.
//!
//! pgrx catches each ERROR of PostgreSQL, unwinds the Rust frames with a panic, and raises the
//! ERROR again. The error may show a row that the client may not read ([`row_detail`]), catching it
//! needs memory ([`catching`]), and destructors call PostgreSQL ([`destructors`]). pgrx has no hook
//! for any of these.
//!
//! So `build.rs` passes `--wrap=f` to the linker for a few functions `f` of PostgreSQL. Each
//! call of `f` in this library then reaches `__wrap_f`, and `__real_f` is PostgreSQL's function.
//! Callers need no changes.
//!
//! An ERROR must therefore be caught by [`crate::pg::transaction::subtransaction`] only: its
//! rollback releases what the destructors have left. Memory that outlives transactions goes through
//! [`garbage`]. FATAL does not unwind at all, and [`reset_callbacks`] keeps it from running
//! destructors.

// The linker of macOS has no `--wrap`.
#[cfg(not(target_os = "macos"))]
mod catching;
#[cfg(not(target_os = "macos"))]
mod destructors;
pub(in crate::pg) mod garbage;
#[cfg(not(target_os = "macos"))]
mod reset_callbacks;
#[cfg(not(target_os = "macos"))]
mod row_detail;

/// Unwinds once, when the library is loaded. At the first panic, pgrx registers the destructor of a
/// thread-local value, and glibc aborts the process if it has no memory for that. The first panic
/// could otherwise be an out-of-memory ERROR.
pub fn prepare() {
    let _ = std::panic::catch_unwind(|| std::panic::panic_any(()));
}
