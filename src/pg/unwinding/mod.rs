//! Carries a PostgreSQL ERROR through Rust frames.
//!
//! [`report`] raises the extension's own errors through PostgreSQL. pgrx catches each ERROR, unwinds
//! the Rust frames with a panic, and raises the ERROR again. Before that, PostgreSQL calls our
//! [`callbacks`], which hide a row that the client may not read ([`row_detail`]), and free the
//! memory that pgrx needs to catch an error.
//!
//! A destructor must not call PostgreSQL while the thread unwinds, or when FATAL ends the session.
//! The types of [`holders`] skip it then. An ERROR must therefore be caught by
//! [`crate::pg::transaction::subtransaction`] only, whose rollback releases what the destructors
//! have left. Memory that outlives transactions goes through [`garbage`].

pub(in crate::pg) mod callbacks;
#[cfg(not(target_os = "macos"))]
mod catching;
pub(in crate::pg) mod garbage;
pub(in crate::pg) mod holders;
pub mod report;
mod row_detail;
pub mod violation_advice;

/// Unwinds once, when the library is loaded. At the first panic, pgrx registers the destructor of a
/// thread-local value, and glibc aborts the process if it has no memory for that. The first panic
/// could otherwise be an out-of-memory ERROR.
pub fn prepare() {
    let _ = std::panic::catch_unwind(|| std::panic::panic_any(()));
}
