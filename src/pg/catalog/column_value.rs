//! Makes values of a column, and finds the type in which a domain stores them.

use crate::pg::catalog::Column;
use crate::pg::rows::column_default::OwnMemory;
use pgrx::pg_sys;
use std::ffi::CString;

/// Reads a text as a value of the column. The value lives as long as `memory`.
pub fn parse(text: &str, column: &Column, memory: &OwnMemory) -> pg_sys::Datum {
    let text = CString::new(text).unwrap_or_default();
    let (mut function, mut parameter) = (pg_sys::InvalidOid, pg_sys::InvalidOid);
    // SAFETY: the input function reads a NUL-terminated string, and allocates its result in the
    // current context.
    memory.within(|| unsafe {
        pg_sys::getTypeInputInfo(column.type_oid, &mut function, &mut parameter);
        pg_sys::OidInputFunctionCall(
            function,
            text.as_ptr().cast_mut(),
            parameter,
            column.type_mod,
        )
    })
}

/// Returns the base type of a domain, with its modifier. Any other type is returned unchanged.
pub fn base_type(type_oid: pg_sys::Oid, mut type_mod: i32) -> (pg_sys::Oid, i32) {
    // SAFETY: a lookup in the catalog's cache, which raises an ordinary ERROR for an unknown type.
    let base = unsafe { pg_sys::getBaseTypeAndTypmod(type_oid, &mut type_mod) };
    (base, type_mod)
}
