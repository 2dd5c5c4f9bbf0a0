//! Marks the statements with which a retention policy removes expired values, so that audit
//! triggers do not copy those values to the log.

use pgrx::pg_sys::Oid;
use std::cell::Cell;
use std::mem::DropGuard;

backend_state! {
    static TABLE: Cell<Option<Oid>> = const { Cell::new(None) };
}

/// Runs `work`, which removes values from `table`.
pub fn as_retention_write<T>(table: Oid, work: impl FnOnce() -> T) -> T {
    let _restore = DropGuard::new(TABLE.replace(Some(table)), |before| TABLE.set(before));
    work()
}

/// Returns the table from which the running statement, or one that fired it, removes values.
pub fn table() -> Option<Oid> {
    TABLE.get()
}
