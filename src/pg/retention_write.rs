//! Marks the statements of a retention policy, so that triggers do not copy the values that they
//! remove.

use pgrx::pg_sys::Oid;
use std::cell::Cell;

backend_state! {
    static TABLE: Cell<Option<Oid>> = const { Cell::new(None) };
}

/// Runs `work`, which removes values from `table`.
pub fn as_retention_write<T>(table: Oid, work: impl FnOnce() -> T) -> T {
    let _restore = scopeguard::guard(TABLE.replace(Some(table)), |before| TABLE.set(before));
    work()
}

/// Returns the table from which the running statement, or one that fired it, removes values.
pub fn table() -> Option<Oid> {
    TABLE.get()
}
