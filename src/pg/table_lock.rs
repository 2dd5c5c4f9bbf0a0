//! Locks several relations at once, without deadlocks.

use pgrx::pg_sys::{self, LOCKMODE, Oid};

/// Locks the relations until the transaction ends. Other sessions lock a child first when they insert and a parent first
/// when they delete, so no order suits both. Therefore this waits for one relation only while it holds none.
pub fn lock_all(relations: &[(Oid, LOCKMODE)]) {
    let mut next = 0;
    while let Some(&(awaited, mode)) = relations.get(next) {
        pgrx::check_for_interrupts!();
        // SAFETY: the lock manager accepts any OID. Each lock that is given back was taken in this round.
        unsafe {
            pg_sys::LockRelationOid(awaited, mode);
            let is_busy =
                |&(oid, mode): &(Oid, LOCKMODE)| !pg_sys::ConditionalLockRelationOid(oid, mode);
            let Some(busy) = relations.iter().position(is_busy) else {
                return;
            };
            for &(oid, mode) in &relations[..busy] {
                pg_sys::UnlockRelationOid(oid, mode);
            }
            pg_sys::UnlockRelationOid(awaited, mode);
            next = busy;
        }
    }
}

/// Runs `work` under a lock, if that is free. Keeps the lock only if `work` returns a value.
pub fn try_with_lock<T>(
    (relation, mode): (Oid, LOCKMODE),
    work: impl FnOnce() -> Option<T>,
) -> Option<T> {
    // SAFETY: the lock manager accepts any OID.
    let result = unsafe { pg_sys::ConditionalLockRelationOid(relation, mode) }.then(work)?;
    if result.is_none() {
        // SAFETY: the lock was taken above.
        unsafe { pg_sys::UnlockRelationOid(relation, mode) };
    }
    result
}
