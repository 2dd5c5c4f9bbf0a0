//! Describes the library that this session has loaded. After an update, an open session still has
//! the previous one.

use crate::error::ErrorReport;
use crate::pg::catalog::lookup;
use crate::pg::query::{self, Snapshot};
use crate::pg::role_switch::{RoleSwitch, SAFE_PATH};
use pgrx::pg_sys::{self};
use std::cmp::Ordering;
use std::ffi::{c_char, c_int, c_void};

unsafe extern "C" {
    /// Fills a `Dl_info`: four pointers, of which the first is the name of the file.
    fn dladdr(address: *const c_void, info: *mut [*const c_char; 4]) -> c_int;
}

/// Returns the path from which the library was loaded.
fn file() -> Option<String> {
    let mut info = [std::ptr::null(); 4];
    // SAFETY: the address lies in this library, which is never unloaded. The name is NULL or
    // NUL-terminated.
    unsafe {
        dladdr(file as *const c_void, &mut info);
        lookup::text(info[0])
    }
}

/// Finds the other sessions that began before the file $1 was installed. It uses the file's ctime,
/// because package managers preserve the mtime.
const OLDER_SESSIONS: &str = "
SELECT pid::text FROM pg_stat_activity
WHERE datname = current_database() AND backend_type = 'client backend' AND pid <> pg_backend_pid()
  AND backend_start < (SELECT coalesce(change, creation) + interval '1 second' FROM pg_stat_file($1, true))";

/// Returns the process IDs of this database's sessions that may have loaded an earlier library. It
/// acts as a superuser, to read the library file's time and the start of every session.
///
/// A log's owner must not enable compact seals, a newer format of the log's hash records, while
/// such a session is open. The times are needed until PostgreSQL reports other sessions' libraries.
/// The test is `compact_seals_are_refused_while_an_older_session_is_connected`.
pub fn older_sessions() -> Vec<String> {
    RoleSwitch::restricted(pg_sys::BOOTSTRAP_SUPERUSERID.into())
        .with_settings(SAFE_PATH)
        .run(|| query::values(OLDER_SESSIONS, &[file().into()]))
}

/// Compares the version of the extension in this database with `version`. Returns `None` unless
/// both consist of numbers.
pub fn compare_extension_with(version: &str) -> Option<Ordering> {
    let numbers = |version: &str| -> Option<Vec<u32>> {
        version.split('.').map(|part| part.parse().ok()).collect()
    };
    let query = "SELECT extversion FROM pg_extension WHERE extname = 'community_core'";
    let installed = Snapshot::Latest.run(|| query::value::<String>(query, &[]))?;
    Some(numbers(&installed)?.cmp(&numbers(version)?))
}

/// Replaces an error's hint with the advice to reconnect, if the installed extension is newer than
/// this library. Use it for unreadable data that the newer release may have written.
pub fn with_version_hint(error: ErrorReport) -> ErrorReport {
    if compare_extension_with(env!("CARGO_PKG_VERSION")) == Some(Ordering::Greater) {
        error
            .set_hint("Reconnect: this session has the library from before ALTER EXTENSION UPDATE.")
    } else {
        error
    }
}
