//! Describes the library that this session has loaded. After an update, an open session still has the former one.

use crate::pg::catalog::{self, lookup};
use pgrx::pg_sys::panic::ErrorReport;
use std::ffi::{c_char, c_int, c_void};

unsafe extern "C" {
    /// Fills a `Dl_info`: four pointers, of which the first is the name of the file.
    fn dladdr(address: *const c_void, info: *mut [*const c_char; 4]) -> c_int;
}

/// Returns the path from which the library was loaded.
pub fn file() -> Option<String> {
    let mut info = [std::ptr::null(); 4];
    // SAFETY: the address lies in this library, which is never unloaded. The name is NULL or NUL-terminated.
    unsafe {
        dladdr(file as *const c_void, &mut info);
        lookup::text(info[0])
    }
}

const IS_OUTDATED: &str = r"
SELECT CASE WHEN extversion ~ '^\d{1,9}(\.\d{1,9})*$' THEN string_to_array(extversion, '.')::int[] > string_to_array($1, '.')::int[] END
FROM pg_extension WHERE extname = 'community_core'";

/// Replaces the hint of an error about a trigger, if a later release than this library has written the triggers.
pub fn explain(error: ErrorReport) -> ErrorReport {
    if catalog::latest::<bool>(IS_OUTDATED, &[env!("CARGO_PKG_VERSION").into()]) == [true] {
        error
            .set_hint("Reconnect: this session has the library from before ALTER EXTENSION UPDATE.")
    } else {
        error
    }
}
