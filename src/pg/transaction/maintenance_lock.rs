//! The lock that admits one `maintain()` to a database at a time.
//!
//! It outlasts commits, and PostgreSQL releases it when a transaction aborts, as it does for the
//! locks of VACUUM. A session-level advisory lock would survive a cancelled call, and block the
//! calls of all other sessions.

use pgrx::pg_sys::{self, LockAcquireResult};
use std::ffi::c_int;
use std::sync::Once;

const MODE: pg_sys::LOCKMODE = pg_sys::ExclusiveLock as pg_sys::LOCKMODE;

/// Returns the tag of an object lock on OID 0 in `pg_extension`, which PostgreSQL never locks.
fn tag() -> pg_sys::LOCKTAG {
    pg_sys::LOCKTAG {
        // SAFETY: reads a global of this backend.
        locktag_field1: unsafe { pg_sys::MyDatabaseId }.to_u32(),
        locktag_field2: pg_sys::ExtensionRelationId.to_u32(),
        locktag_field3: 0,
        locktag_field4: 1,
        locktag_type: pg_sys::LockTagType::LOCKTAG_OBJECT as u8,
        locktag_lockmethodid: pg_sys::DEFAULT_LOCKMETHOD as u8,
    }
}

/// Acquires the lock unless another session has it. Raises 25006 on a standby.
pub fn try_acquire() -> bool {
    static REGISTERED: Once = Once::new();
    // SAFETY: the callback is a function of this library, which is never unloaded.
    REGISTERED.call_once(|| unsafe { pg_sys::on_shmem_exit(Some(release_at_exit), 0.into()) });

    // SAFETY: the name is NUL-terminated, and the lock manager copies the tag.
    let result = unsafe {
        pg_sys::PreventCommandIfReadOnly(c"maintain()".as_ptr());
        pg_sys::LockAcquire(&tag(), MODE, true, true)
    };
    match result {
        LockAcquireResult::LOCKACQUIRE_NOT_AVAIL => return false,
        LockAcquireResult::LOCKACQUIRE_OK => (),
        // The session already held the lock. Undo this acquisition, so that one release frees it.
        _ => release(),
    }
    true
}

pub fn release() {
    // SAFETY: the lock manager only warns if the session lacks the lock.
    unsafe { pg_sys::LockRelease(&tag(), MODE, true) };
}

/// A session that exits between two transactions aborts none, and PostgreSQL would keep its lock
/// until the server restarts.
#[pgrx::pg_guard]
unsafe extern "C-unwind" fn release_at_exit(_code: c_int, _argument: pg_sys::Datum) {
    // SAFETY: these callbacks run after ShutdownPostgres has ended any transaction. They run in the
    // reverse order of their registration, so ProcKill has not yet detached this backend from the
    // lock manager.
    unsafe { pg_sys::LockReleaseSession(pg_sys::DEFAULT_LOCKMETHOD as pg_sys::LOCKMETHODID) };
}
