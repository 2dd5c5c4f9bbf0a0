//! Tells a trigger where the statement that fired it comes from.

use crate::pg::{catalog, keeper};
use pgrx::pg_sys;

/// Checks whether the owner or the service loads a dump, by the two settings that each dump turns off.
pub fn is_restore(owner: pg_sys::Oid) -> bool {
    // SAFETY: reads two settings of this backend.
    let has_settings = unsafe { !pg_sys::check_function_bodies && !pg_sys::row_security };
    has_settings && keeper::is_service(owner)
}

/// Checks whether the statement runs in another trigger, with the owner's privileges.
pub fn is_owners_trigger(owner: pg_sys::Oid) -> bool {
    // SAFETY: the function has no arguments and returns an integer.
    let depth = unsafe { pgrx::direct_function_call::<i32>(pg_sys::pg_trigger_depth, &[]) };
    depth > Some(1) && catalog::has_privileges_of(catalog::current_user(), owner)
}

/// Returns `session_user`, the role that opened the connection.
pub fn login() -> String {
    // SAFETY: with `noerr`, the look-up returns a palloc'ed NUL-terminated name, or NULL for a role that was dropped.
    let name = unsafe {
        let name = pgrx::pg_sys::GetUserNameFromId(pgrx::pg_sys::GetSessionUserId(), true);
        super::catalog::lookup::text(name)
    };
    name.unwrap_or_default()
}
