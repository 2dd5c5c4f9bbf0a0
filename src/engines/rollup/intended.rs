//! Makes a rollup's UPDATE store the values that it has computed, whatever the application's BEFORE
//! triggers on the parent table do.
//!
//! Suppose that a trigger `guard` on `posts` restores the old `like_count`. Our first trigger saves
//! the new count, and our last one puts it back. A trigger can still skip the row, or fire after our
//! last one. So the changes that the first trigger saw are compared with those that were stored. A
//! checksum does this, because a recount can update millions of rows.

use crate::error::{self, rollup as errors};
use crate::pg::rows::row::{SavedValues, StoredColumn, TriggerTuple, is_same};
use std::cell::{Cell, RefCell};
use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};
use std::mem::DropGuard;

backend_state! {
    /// The protected values of the row that is between our first and last BEFORE triggers.
    static SAVED: RefCell<SavedValues> = RefCell::default();
    /// The checksum of the intended changes, minus that of the stored ones.
    static BALANCE: Cell<u64> = const { Cell::new(0) };
}

/// Runs an UPDATE of `parent`, and raises an error if a trigger has cancelled or altered its change
/// of a protected rollup. A trigger can cause another such UPDATE, which gets its own state.
pub fn require_stored<T>(parent: &str, update: impl FnOnce() -> T) -> T {
    let _restore = DropGuard::new((SAVED.take(), BALANCE.take()), |(saved, balance)| {
        SAVED.set(saved);
        BALANCE.set(balance);
    });
    let result = update();
    if BALANCE.get() != 0 {
        error::raise(errors::update_not_stored(parent));
    }
    result
}

/// Notes the values that the rollup's UPDATE gives the protected `columns`.
pub fn save(columns: &[StoredColumn], old: Option<&TriggerTuple>, new: &TriggerTuple) {
    SAVED.set(new.save(columns));
    BALANCE.set(BALANCE.get().wrapping_add(checksum(columns, old, new)));
}

pub fn restore(new: &mut TriggerTuple) {
    new.restore(&SAVED.take());
}

/// Notes that `new` is stored, because no further trigger can change or skip it.
pub fn confirm(columns: &[StoredColumn], old: Option<&TriggerTuple>, new: &TriggerTuple) {
    BALANCE.set(BALANCE.get().wrapping_sub(checksum(columns, old, new)));
}

/// Returns 0 if none of the columns changes, so that a trigger may skip such a row.
fn checksum(columns: &[StoredColumn], old: Option<&TriggerTuple>, new: &TriggerTuple) -> u64 {
    let hasher = BuildHasherDefault::<DefaultHasher>::new();
    columns
        .iter()
        .filter(|&&one| old.is_some_and(|old| !is_same(one, old.value(one), new.value(one))))
        .map(|&one| hasher.hash_one((one.number, new.text(one))))
        .fold(0, u64::wrapping_add)
}
