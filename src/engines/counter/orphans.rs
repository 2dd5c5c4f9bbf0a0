//! Makes a new parent and a child of the same key wait for each other, where no foreign key does. Neither sees the other's
//! uncommitted row, so one of them has to count after the other has committed.
//!
//! A transaction locks its first few keys one by one. After that it locks all keys of the table, so that a load does not
//! fill the lock table.

use crate::pg::statement::Statement;
use crate::pg::transaction;
use crate::pg::transaction::advisory_lock::{self, Of};
use pgrx::pg_sys::{self, Oid, TransactionId};
use pgrx::spi::SpiClient;
use std::cell::Cell;

#[derive(Clone, Copy)]
pub enum Writer {
    Children,
    Parents,
}

const MOST_KEYS: usize = 16;

/// A writer of all keys excludes the other kind of writer by its own lock, which each of those takes.
const ALL_CHILDREN: u32 = 0;
const ALL_PARENTS: u32 = 1;

thread_local! {
    /// The number of keys that a transaction has asked for.
    static ASKED: Cell<(Option<TransactionId>, usize)> = const { Cell::new((None, 0)) };
}

/// Locks the keys whose hashes a statement over `rows` rows returns. Returns the number of keys.
pub fn lock(
    client: &mut SpiClient,
    writer: Writer,
    parent: Oid,
    hashes: &Statement,
    rows: i64,
) -> usize {
    let mut keys = Vec::new();
    let found = hashes.each_sized(client, rows, &[], |row| {
        if keys.len() < MOST_KEYS {
            keys.extend(row.get::<i32>(1).map(|hash| hash as u32 | 2));
        }
    });
    if found == 0 {
        return 0;
    }
    let (by, before) = ASKED.get();
    let asked = found + if by == transaction::id() { before } else { 0 };
    ASKED.set((transaction::id(), asked));
    let (mode, own, other) = match writer {
        Writer::Children => (pg_sys::RowExclusiveLock, ALL_CHILDREN, ALL_PARENTS),
        Writer::Parents => (pg_sys::ShareLock, ALL_PARENTS, ALL_CHILDREN),
    };
    if asked > MOST_KEYS {
        keys = vec![own];
    }
    keys.push(other);
    keys.sort_unstable();
    for key in keys {
        advisory_lock::take(Of::Orphans(parent, key), mode);
    }
    found
}
