//! Hides the row in an error's DETAIL from a client that may not read it.
//!
//! PostgreSQL prints the failing row or key of a violated constraint according to the privileges of
//! the current role. In a feature's statement, that role is the table's owner.
//!
//! This is needed until PostgreSQL decides by the session's role. The test is
//! `a_violated_constraint_shows_an_engines_row_only_to_its_readers`.

use crate::pg::catalog::{self, lookup};
use crate::pg::unguarded;
use pgrx::PgSqlErrorCode::{
    ERRCODE_INTEGRITY_CONSTRAINT_VIOLATION, ERRCODE_WITH_CHECK_OPTION_VIOLATION,
};
use pgrx::pg_sys::panic::pgrx_extern_c_guard;
use pgrx::pg_sys::{self, ErrorData, MemoryContext, Oid};
use std::ffi::{CStr, c_char};
use std::ptr::{self, null_mut};

// These calls bypass pgrx's guard, which would turn their ERROR into a panic.
unsafe extern "C-unwind" {
    fn MemoryContextStrdup(memory: MemoryContext, text: *const c_char) -> *mut c_char;
    fn ReThrowError(error: *mut ErrorData) -> !;
}

/// The bits of an error code that hold its class.
const CLASS: i32 = 0xfff;

/// If the client may not read the row in `error`, raises the error again with that detail for the
/// server's log only. Otherwise it returns.
///
/// Editing the copy would not be enough, because pgrx rethrows the original from PostgreSQL's error
/// stack. The new error covers the original there, and pgrx catches it instead.
///
/// # Safety
/// `error` is a copy of the ERROR that was just caught, and an ERROR may jump over the caller.
pub unsafe fn replace_if_private(error: &mut ErrorData) {
    if error.detail.is_null() || !is_printed_as_owner(error) {
        return;
    }

    // SAFETY: each text of an error is NULL or NUL-terminated. The catalog can be read: a
    // constraint fails with no buffer locked, since PostgreSQL reads the catalog itself to print
    // the row. This frame owns nothing.
    unsafe {
        let name = |text: *mut c_char| text.as_ref().map_or(c"", |_| CStr::from_ptr(text));
        let schema = name(error.schema_name);
        let table = name(error.table_name);
        if pgrx_extern_c_guard(|| may_client_read(schema, table)) {
            return;
        }

        error.detail_log = ptr::replace(&raw mut error.detail, null_mut());
        // ReThrowError copies all other texts. These would be freed with pgrx's copy.
        for text in [
            &mut error.filename,
            &mut error.funcname,
            &mut error.domain,
            &mut error.context_domain,
            &mut error.message_id,
        ] {
            if !text.is_null() {
                *text = MemoryContextStrdup(pg_sys::ErrorContext, *text);
            }
        }
        ReThrowError(error)
    }
}

/// Checks whether PostgreSQL has printed a row into an error under [`crate::pg::role_switch`]. The
/// error was just caught, so the role is still that of its statement. The detail of a RAISE is the
/// application's own choice.
fn is_printed_as_owner(error: &ErrorData) -> bool {
    let is_violation = error.sqlerrcode & CLASS == ERRCODE_INTEGRITY_CONSTRAINT_VIOLATION as i32
        && !error.table_name.is_null()
        || error.sqlerrcode == ERRCODE_WITH_CHECK_OPTION_VIOLATION as i32;
    // SAFETY: the name is NULL or NUL-terminated. The other call reads a flag of this backend.
    is_violation
        && unsafe {
            unguarded::InNoForceRLSOperation()
                && lookup::text(error.funcname).as_deref() != Some("exec_stmt_raise")
        }
}

/// Checks whether the session's role may read all rows of a table. Only a superuser passes if the
/// table is unknown.
fn may_client_read(schema: &CStr, table: &CStr) -> bool {
    // SAFETY: reads a variable that is set before the session's first statement.
    let client = unsafe { unguarded::GetOuterUserId() };
    let Some(table) = catalog::find_named(schema, table) else {
        // SAFETY: any OID is acceptable.
        return unsafe { pg_sys::superuser_arg(client) };
    };
    // SAFETY: reads backend state. The search for ancestors takes a snapshot, which parallel mode
    // forbids.
    if unsafe { pg_sys::IsInParallelMode() } {
        return reads_all_rows(client, table);
    }
    // Check the ancestors too. The error reports the partition, but privileges are usually granted
    // on the partitioned table.
    let mut tables = [table].into_iter().chain(lookup::ancestors(table));
    tables.any(|table| reads_all_rows(client, table))
}

fn reads_all_rows(role: Oid, table: Oid) -> bool {
    let (mut user, mut flags) = (pg_sys::InvalidOid, 0);
    // SAFETY: both checks only read the catalog. check_enable_rls would ignore forced policies
    // under SECURITY_NOFORCE_RLS, which a foreign key's action around the feature can have set.
    // After an ERROR the abort restores the flags.
    unsafe {
        unguarded::GetUserIdAndSecContext(&mut user, &mut flags);
        unguarded::SetUserIdAndSecContext(user, flags & !(pg_sys::SECURITY_NOFORCE_RLS as i32));
        let policies = pg_sys::check_enable_rls(table, role, true);
        unguarded::SetUserIdAndSecContext(user, flags);
        policies != pg_sys::CheckEnableRlsResult::RLS_ENABLED as i32
            && pg_sys::pg_class_aclcheck(table, role, pg_sys::ACL_SELECT as pg_sys::AclMode)
                == pg_sys::AclResult::ACLCHECK_OK
    }
}
