//! Calls `ExecInsertIndexTuples`, whose arguments differ between the versions of PostgreSQL.

use pgrx::pg_sys::{self, EState, ResultRelInfo, TupleTableSlot};
use std::ptr::null_mut;

/// Inserts a new row into the open indexes of its table. With `has_conflict`, a duplicate key sets
/// that variable instead of raising an ERROR.
///
/// # Safety
/// `row` has just been inserted into the table of `target`, whose indexes are open.
pub(super) unsafe fn insert_index_entries(
    target: *mut ResultRelInfo,
    row: *mut TupleTableSlot,
    state: *mut EState,
    has_conflict: Option<&mut bool>,
) {
    let is_speculative = has_conflict.is_some();
    let has_conflict = has_conflict.map_or(null_mut(), std::ptr::from_mut);
    // SAFETY: these are the calls of ExecInsert. Without arbiters, each unique index is one.
    unsafe {
        cfg_select! {
            feature = "pg19" => {
                let flags = if is_speculative { pg_sys::EIIT_NO_DUPE_ERROR } else { 0 };
                pg_sys::ExecInsertIndexTuples(target, state, flags, row, null_mut(), has_conflict);
            }
            _ => {
                pg_sys::ExecInsertIndexTuples(
                    target,
                    row,
                    state,
                    false,
                    is_speculative,
                    has_conflict,
                    null_mut(),
                    #[cfg(not(feature = "pg15"))]
                    false,
                );
            }
        }
    }
}
