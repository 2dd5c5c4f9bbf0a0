//! Hides the row in an error's DETAIL from a client that may not read it.
//!
//! PostgreSQL prints the failing row or key of a violated constraint according to the privileges of
//! the current role. In a feature's statement, that role is the table's owner.
//!
//! This is needed until PostgreSQL decides by the session's role. The test is
//! `a_violated_constraint_shows_an_engines_row_only_to_its_readers`.

use crate::pg::unguarded;
use pgrx::PgList;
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

/// Checks whether an error with this `code` is a violation under [`crate::pg::role_switch`].
pub fn may_show_private_row(code: c_int) -> bool {
    let is_violation = code & CLASS == ERRCODE_INTEGRITY_CONSTRAINT_VIOLATION as c_int
        || code == ERRCODE_WITH_CHECK_OPTION_VIOLATION as c_int;
    // SAFETY: reads a flag of this backend.
    is_violation && unsafe { unguarded::InNoForceRLSOperation() }
}

/// If the client may not read the row of a violation, keeps that detail for the server's log only.
///
/// # Safety
/// The caller is an error context callback, and `error` is a copy of the error being raised.
pub unsafe fn hide_if_private(error: &ErrorData) {
    let is_about_table = !error.table_name.is_null()
        || error.sqlerrcode == ERRCODE_WITH_CHECK_OPTION_VIOLATION as c_int;
    // SAFETY: each text of an error is NULL or NUL-terminated, and the last two calls copy theirs.
    // The catalog can be read: a constraint fails with no buffer locked, since PostgreSQL reads the
    // catalog itself to print the row.
    unsafe {
        let text = |text: *const c_char| text.as_ref().map_or(c"", |_| CStr::from_ptr(text));
        // The detail of a RAISE is the application's own choice.
        let is_raised = text(error.funcname) == c"exec_stmt_raise";
        if !is_about_table || error.detail.is_null() || is_raised {
            return;
        }
        if !may_client_read(text(error.schema_name), text(error.table_name)) {
            pg_guard_ffi_boundary(|| errdetail_log(c"%s".as_ptr(), error.detail));
            pg_guard_ffi_boundary(|| errdetail_internal(HIDDEN.as_ptr()));
        }
    }
}

/// Checks whether the session's role may read all rows of a table. Only a superuser passes if the
/// table is unknown.
fn may_client_read(schema: &CStr, table: &CStr) -> bool {
    // SAFETY: these are lookups in the catalog, and the first two answer InvalidOid for what is not
    // there. The ancestors are a list of OIDs.
    unsafe {
        let client = unguarded::GetOuterUserId();
        let schema = pg_sys::get_namespace_oid(schema.as_ptr(), true);
        let table = pg_sys::get_relname_relid(table.as_ptr(), schema);
        if table == pg_sys::InvalidOid {
            return pg_sys::superuser_arg(client);
        }

        // The error reports the partition, but privileges are usually granted on its ancestor.
        let mut tables = vec![table];
        if pg_sys::get_rel_relispartition(table) {
            tables.extend(PgList::<()>::from_pg(pg_sys::get_partition_ancestors(table)).iter_oid());
        }
        tables.iter().any(|table| reads_all_rows(client, *table))
    }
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
