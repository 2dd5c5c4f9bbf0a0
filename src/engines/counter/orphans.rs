//! Makes a new parent and a child of the same key wait for each other, where no foreign key does. Neither sees the other's
//! uncommitted row, so one of them has to count after the other has committed.
//!
//! Each key has one exclusive lock, as the parent's row would have. With shared modes, two transactions that each write
//! a child and then its parent would deadlock.

use crate::pg::statement::Statement;
use crate::pg::transaction::key_lock;
use pgrx::pg_sys::Oid;
use pgrx::spi::SpiClient;

/// Locks the keys whose hashes a statement over `rows` rows returns. Returns the number of keys.
pub fn lock(client: &mut SpiClient, parent: Oid, hashes: &Statement, rows: i64) -> usize {
    let mut keys = Vec::new();
    let found = hashes.each_sized(client, rows, &[], |row| keys.extend(row.get::<i64>(1)));
    key_lock::take(parent, keys);
    found
}
