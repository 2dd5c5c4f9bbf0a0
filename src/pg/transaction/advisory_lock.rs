//! Advisory locks of this extension. They last until [`release`] or the end of the transaction.
//! Their kind, `objsubid` in `pg_locks`, is not 1 or 2, so they never collide with locks that SQL
//! functions take.

use pgrx::pg_sys;

#[derive(Clone, Copy)]
pub enum LockTarget {
    /// One hash bucket of the keys that have no row in this table, such as the id of a missing post
    /// that a like references. [`super::key_lock`] falls back to it until ALTER EXTENSION UPDATE
    /// has created the index that it normally uses.
    Orphans(pg_sys::Oid, u32),
    /// One row of this table, by the hash of its key, or a whole sequence. Sessions queue for this
    /// lock before they write it.
    Row(pg_sys::Oid, u32),
    /// All people of the benchmark that has this table. A commit that locks single people shares it.
    AllPeople(pg_sys::Oid),
    /// Lets one transaction at a time write the `pg_depend` row of an internal table, such as
    /// `<log>_seal`.
    Binding(pg_sys::Oid),
    /// Lets one transaction at a time erase people from this audit log.
    Erasure(pg_sys::Oid),
}

fn tag(of: LockTarget) -> pg_sys::LOCKTAG {
    let (kind, table, row) = match of {
        LockTarget::Orphans(table, keys) => (3, table, keys),
        LockTarget::Row(table, row) => (4, table, row),
        LockTarget::AllPeople(table) => (11, table, 0),
        LockTarget::Binding(table) => (9, table, 0),
        LockTarget::Erasure(log) => (10, log, 0),
    };
    pg_sys::LOCKTAG {
        // SAFETY: reads a global of this backend.
        locktag_field1: unsafe { pg_sys::MyDatabaseId }.to_u32(),
        locktag_field2: table.to_u32(),
        locktag_field3: row,
        locktag_field4: kind,
        locktag_type: pg_sys::LockTagType::LOCKTAG_ADVISORY as u8,
        locktag_lockmethodid: pg_sys::USER_LOCKMETHOD as u8,
    }
}

pub fn acquire(of: LockTarget, mode: u32) {
    // SAFETY: a complete tag; the lock manager copies it.
    unsafe { pg_sys::LockAcquire(&tag(of), mode as i32, false, false) };
}

/// Acquires the lock, or returns false if that would require waiting.
pub fn try_acquire(of: LockTarget, mode: u32) -> bool {
    // SAFETY: the tag is complete, and the lock manager copies it.
    let result = unsafe { pg_sys::LockAcquire(&tag(of), mode as i32, false, true) };
    result != pg_sys::LockAcquireResult::LOCKACQUIRE_NOT_AVAIL
}

/// Releases a lock before the transaction ends.
pub fn release(of: LockTarget, mode: u32) {
    // SAFETY: this transaction holds the lock.
    unsafe { pg_sys::LockRelease(&tag(of), mode as i32, false) };
}
