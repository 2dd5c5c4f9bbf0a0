//! Hides the row in an error's DETAIL from a client that may not read it.
//!
//! PostgreSQL prints the failing row or key of a violated constraint according to the privileges of
//! the current role. In a feature's statement, that role is the table's owner.
//!
//! This is needed until PostgreSQL decides by the session's role. The test is
//! `a_violated_constraint_shows_an_engines_row_only_to_its_readers`.

use super::callbacks::with_current_error;
use crate::pg::catalog::{self, lookup};
use crate::pg::unguarded;
use pgrx::PgSqlErrorCode::{
    ERRCODE_INTEGRITY_CONSTRAINT_VIOLATION, ERRCODE_WITH_CHECK_OPTION_VIOLATION,
};
use pgrx::pg_sys::ffi::pg_guard_ffi_boundary;
use pgrx::pg_sys::{self, ErrorData, Oid};
use std::ffi::{CStr, c_char, c_int};

unsafe extern "C-unwind" {
    fn errdetail_internal(format: *const c_char, ...) -> c_int;
    fn errdetail_log(format: *const c_char, ...) -> c_int;
}

/// The bits of an error code that hold its class.
const CLASS: c_int = 0xfff;

const HIDDEN: &CStr = c"The failing row is shown only in the server's log.";

/// If the client may not read the row in the error with this `code`, keeps that detail for the
/// server's log only.
///
/// # Safety
/// The caller is an error context callback.
pub unsafe fn hide_if_private(code: c_int) {
    let is_violation = code & CLASS == ERRCODE_INTEGRITY_CONSTRAINT_VIOLATION as c_int
        || code == ERRCODE_WITH_CHECK_OPTION_VIOLATION as c_int;
    // SAFETY: the flag is that of `RoleSwitch`, which runs in a transaction. Each text of an error
    // is NULL or NUL-terminated, and the two calls copy theirs. The catalog can be read: a
    // constraint fails with no buffer locked, since PostgreSQL reads the catalog itself to print
    // the row.
    unsafe {
        if !is_violation || !unguarded::InNoForceRLSOperation() {
            return;
        }
        with_current_error(|error| {
            let name = |text: *mut c_char| text.as_ref().map_or(c"", |_| CStr::from_ptr(text));
            if shows_row(error) && !may_client_read(name(error.schema_name), name(error.table_name))
            {
                pg_guard_ffi_boundary(|| errdetail_log(c"%s".as_ptr(), error.detail));
                pg_guard_ffi_boundary(|| errdetail_internal(HIDDEN.as_ptr()));
            }
        });
    }
}

/// Checks whether PostgreSQL has printed a row into a violation's detail. The detail of a RAISE is
/// the application's own choice.
fn shows_row(error: &ErrorData) -> bool {
    let is_about_table = !error.table_name.is_null()
        || error.sqlerrcode == ERRCODE_WITH_CHECK_OPTION_VIOLATION as c_int;
    // SAFETY: the name is NULL or NUL-terminated.
    let function = unsafe { lookup::text(error.funcname) };
    is_about_table && !error.detail.is_null() && function.as_deref() != Some("exec_stmt_raise")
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
