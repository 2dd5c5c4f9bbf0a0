//! Tells a trigger where the statement that fired it comes from.

use crate::pg::rows::varlena_bytes;
use crate::pg::unguarded;
use crate::pg::{catalog, owner_rights};
use pgrx::{IntoDatum, pg_sys};
use std::ffi::CStr;

/// Checks whether `owner` or `service_role` is restoring a dump.
pub fn is_restore(owner: pg_sys::Oid) -> bool {
    has_settings_of_dump() && owner_rights::is_service(owner)
}

/// A dump turns off `check_function_bodies` and `row_security`. One made with
/// `--enable-row-security` is not recognized.
pub fn has_settings_of_dump() -> bool {
    // SAFETY: reads two settings of this backend.
    unsafe { !pg_sys::check_function_bodies && !pg_sys::row_security }
}

/// Checks whether another trigger runs the statement that fired this one, and the current user has
/// the privileges of `owner`.
pub fn is_owners_trigger(owner: pg_sys::Oid) -> bool {
    trigger_depth() > 1 && catalog::has_privileges_of(catalog::current_user(), owner)
}

/// Returns `pg_trigger_depth()`, which is 1 in a trigger that the client's statement has fired.
pub fn trigger_depth() -> i32 {
    // SAFETY: reads a counter of this backend; the function looks at no argument.
    unsafe { pg_sys::pg_trigger_depth(std::ptr::null_mut()) }.value() as i32
}

/// Returns `session_user`, the role that opened the connection.
pub fn login() -> ServerText {
    // SAFETY: reads a variable that is set before the session's first statement.
    name_of(unsafe { unguarded::GetSessionUserId() })
}

/// Returns the role of SET ROLE, or else `session_user`.
pub fn role() -> ServerText {
    // SAFETY: reads a variable that is set before the session's first statement.
    name_of(unsafe { unguarded::GetOuterUserId() })
}

fn name_of(role: pg_sys::Oid) -> ServerText {
    // SAFETY: with `noerr`, the lookup returns a palloc'ed NUL-terminated name, or NULL for a role
    // that was dropped.
    ServerText::new(unsafe {
        let name = pg_sys::GetUserNameFromId(role, true);
        if name.is_null() {
            c""
        } else {
            CStr::from_ptr(name)
        }
    })
}

/// A `text` in the current memory context.
pub struct ServerText(pg_sys::Datum);

impl ServerText {
    /// Copies a string that has the database's encoding.
    pub fn new(text: &CStr) -> ServerText {
        ServerText(varlena_bytes::datum(text.to_bytes()))
    }
}

impl IntoDatum for ServerText {
    fn into_datum(self) -> Option<pg_sys::Datum> {
        Some(self.0)
    }

    fn type_oid() -> pg_sys::Oid {
        pg_sys::TEXTOID
    }
}
