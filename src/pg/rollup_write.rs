//! Marks the UPDATE of a rollup, such as a counter, so that triggers on the row can distinguish it
//! from a user's edit.

use crate::pg::writer::trigger_depth;
use std::cell::Cell;
use std::mem::DropGuard;

backend_state! {
    /// `pg_trigger_depth()` at the start of the running rollup UPDATE, if there is one.
    static DEPTH: Cell<Option<i32>> = const { Cell::new(None) };
}

/// Runs `work`, whose updates are those of a rollup.
pub fn as_rollup_write<T>(work: impl FnOnce() -> T) -> T {
    let _restore = DropGuard::new(DEPTH.replace(Some(trigger_depth())), |before| {
        DEPTH.set(before)
    });
    work()
}

/// Checks whether a rollup's UPDATE fired the running trigger directly, and not through a statement
/// of another trigger.
pub fn is_rollup_write() -> bool {
    DEPTH
        .get()
        .is_some_and(|depth| depth + 1 == trigger_depth())
}
