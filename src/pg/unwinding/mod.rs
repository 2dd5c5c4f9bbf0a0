//! Propagates a PostgreSQL ERROR through Rust frames without losing its fields or raising a second
//! error while unwinding.
//!
//! pgrx catches each ERROR of PostgreSQL, unwinds the Rust frames with a panic, and raises the
//! ERROR again. In doing so, it drops most fields of the error ([`error_fields`]), and its
//! destructors call PostgreSQL ([`destructors`]). pgrx has no hook for either. So
//! `build.rs` passes `--wrap=f` to the linker for a few functions `f` of PostgreSQL. Each
//! call of `f` in this library then reaches `__wrap_f`, and `__real_f` is PostgreSQL's function.
//! Callers need no changes.
//!
//! An ERROR must therefore be caught by [`crate::pg::transaction::subtransaction`] only: its
//! rollback releases what the destructors have left. Memory that outlives transactions goes through
//! [`garbage`].

// The linker of macOS has no `--wrap`.
#[cfg(not(target_os = "macos"))]
mod destructors;
#[cfg(not(target_os = "macos"))]
mod error_fields;
pub(in crate::pg) mod garbage;
#[cfg(not(target_os = "macos"))]
mod row_detail;
