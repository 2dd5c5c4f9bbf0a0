//! Makes a new parent and a child of the same key wait for each other, where no foreign key does. Neither sees the other's
//! uncommitted row, so one of them has to count after the other has committed.
//!
//! Each key has one exclusive lock, as the parent's row would have. With shared modes, two transactions that each write
//! a child and then its parent would deadlock.

use crate::pg::query::{Connection, Statement};
use crate::pg::transaction::key_lock;
use pgrx::pg_sys::Oid;

/// Locks, in one order, the keys whose hashes some statements over `rows` rows return. Returns the number of keys of each.
pub fn lock(connection: &Connection, parent: Oid, hashes: &[&Statement], rows: i64) -> Vec<usize> {
    let mut keys = Vec::new();
    let read = |one: &&Statement| {
        connection.for_each(one.sized(rows), &[], |row| keys.extend(row.get::<i64>(1)))
    };
    let found = hashes.iter().map(read).collect();
    key_lock::acquire(parent, keys);
    found
}
