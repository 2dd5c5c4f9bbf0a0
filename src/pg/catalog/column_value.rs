//! Makes values of a column, and finds the type in which a domain stores them.

use crate::pg::catalog::Column;
use crate::pg::utf8;
use pgrx::pg_sys;

/// Reads a text as a value of the column, in the current memory context. Raises an error if it
/// violates the column's length or domain.
pub fn parse(text: &str, column: &Column) -> pg_sys::Datum {
    let text = utf8::to_server(text);
    let (mut function, mut parameter) = (pg_sys::InvalidOid, pg_sys::InvalidOid);
    // SAFETY: the input function reads a NUL-terminated string, and allocates its result in the
    // current context.
    unsafe {
        pg_sys::getTypeInputInfo(column.type_oid, &mut function, &mut parameter);
        pg_sys::OidInputFunctionCall(function, text, parameter, column.type_mod)
    }
}

/// Returns the base type of a domain, with its modifier. Any other type is returned unchanged.
pub fn base_type(type_oid: pg_sys::Oid, mut type_mod: i32) -> (pg_sys::Oid, i32) {
    // SAFETY: a lookup in the catalog's cache, which raises an ordinary ERROR for an unknown type.
    let base = unsafe { pg_sys::getBaseTypeAndTypmod(type_oid, &mut type_mod) };
    (base, type_mod)
}
