//! The lock that admits one `maintain()` to a database at a time.
//!
//! It outlasts commits, and PostgreSQL releases it when a transaction aborts, as it does for the locks of VACUUM. A
//! cancelled call would leave an advisory lock of the session behind, and so keep all later calls out.

use pgrx::pg_sys::{self, LockAcquireResult};

const MODE: pg_sys::LOCKMODE = pg_sys::ExclusiveLock as pg_sys::LOCKMODE;

/// Names the extension with OID 0, which no command of PostgreSQL locks.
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

/// Takes the lock unless another session has it. Raises 25006 on a standby.
pub fn try_acquire() -> bool {
    // SAFETY: the name is NUL-terminated, and the lock manager copies the tag.
    let result = unsafe {
        pg_sys::PreventCommandIfReadOnly(c"maintain()".as_ptr());
        pg_sys::LockAcquire(&tag(), MODE, true, true)
    };
    match result {
        LockAcquireResult::LOCKACQUIRE_NOT_AVAIL => return false,
        LockAcquireResult::LOCKACQUIRE_OK => (),
        // The session had it already, and one release must still free it.
        _ => release(),
    }
    true
}

pub fn release() {
    // SAFETY: the lock manager only warns if the session lacks the lock.
    unsafe { pg_sys::LockRelease(&tag(), MODE, true) };
}
