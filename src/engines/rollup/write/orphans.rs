//! Makes the inserts of a parent row and of its child row wait for each other, where no foreign key
//! does. If two transactions insert post 7 and a like of post 7, neither sees the other's
//! uncommitted row. Both lock the key 7, so that one counts after the other has committed.
//!
//! Each key has one exclusive lock, as the parent row would have. With shared modes, two
//! transactions that each write a child and then its parent would deadlock.

use crate::pg::query::{Connection, Statement};
use crate::pg::transaction::key_lock;
use pgrx::pg_sys::Oid;

/// Runs the queries `hashes`, which yield the hashed keys of missing or new parent rows, and locks
/// those in ascending order until the transaction ends. Returns each query's row count. `rows` is
/// the number of changed rows, for choosing a plan.
pub fn lock(connection: &Connection, parent: Oid, hashes: &[&Statement], rows: i64) -> Vec<usize> {
    let read = |one: &&Statement| read_keys(connection, one, rows);
    let keys: Vec<_> = hashes.iter().map(read).collect();
    key_lock::acquire(parent, keys.concat());
    keys.iter().map(Vec::len).collect()
}

/// Runs the query `hashes`, and returns the hashed keys that it yields.
pub fn read_keys(connection: &Connection, hashes: &Statement, rows: i64) -> Vec<i64> {
    let mut keys = Vec::new();
    connection.for_each(hashes.sized(rows), &[], |row| keys.push(row.value(1)));
    keys
}
