//! Reads types and functions from PostgreSQL's caches. A connection's first write needs them, and planning one query of the
//! catalog would take longer than that write.

use super::{columns, lookup};
use crate::error;
use crate::pg::context::{SAFE_SEARCH_PATH, with_settings};
use pgrx::pg_sys::{self, Datum, Oid, SysCacheIdentifier};
use std::ffi::CStr;

/// A row of `pg_type`.
pub struct PgType {
    pub name: String,
    /// The letters in `typtype` and `typcategory`.
    pub kind: u8,
    pub category: u8,
    /// The size in bytes, or a negative number if it varies.
    pub length: i16,
    pub element: Option<Oid>,
    /// The type on which a domain is directly based.
    pub base: Option<Oid>,
    /// The modifier that a domain gives to its base.
    pub base_mod: i32,
    /// The relation with the fields of a composite type.
    pub relation: Option<Oid>,
    pub send: Option<Oid>,
}

/// A row of `pg_proc`.
pub struct PgFunction {
    pub schema: String,
    pub name: String,
    pub first_argument: Option<Oid>,
}

/// Passes the cached row of an object to `read`, or raises 42704.
fn cached<T>(
    cache: SysCacheIdentifier::Type,
    oid: Oid,
    read: impl FnOnce(pg_sys::HeapTuple) -> T,
) -> T {
    // SAFETY: both callers name a cache whose only key is an OID. The row stays pinned until it is released, or until the
    // abort after an ERROR.
    unsafe {
        let row = pg_sys::SearchSysCache1(cache as i32, oid.into());
        if row.is_null() {
            error::raise(error::audit::dropped_type(oid.to_u32()));
        }
        let result = read(row);
        pg_sys::ReleaseSysCache(row);
        result
    }
}

impl PgType {
    pub fn of(oid: Oid) -> PgType {
        let valid = |oid: Oid| (oid != Oid::INVALID).then_some(oid);
        // SAFETY: a row of pg_type begins with the fields of this struct, which are never NULL.
        cached(SysCacheIdentifier::TYPEOID, oid, |row| unsafe {
            let fixed = &*pg_sys::heap_tuple_get_struct::<pg_sys::FormData_pg_type>(row);
            PgType {
                name: lookup::text(fixed.typname.data.as_ptr()).unwrap_or_default(),
                kind: fixed.typtype as u8,
                category: fixed.typcategory as u8,
                length: fixed.typlen,
                element: valid(fixed.typelem),
                base: valid(fixed.typbasetype),
                base_mod: fixed.typtypmod,
                relation: valid(fixed.typrelid),
                send: valid(fixed.typsend),
            }
        })
    }
}

impl PgFunction {
    pub fn of(oid: Oid) -> PgFunction {
        // SAFETY: a row of pg_proc begins with the fields of this struct. The last of them holds `pronargs` types.
        cached(SysCacheIdentifier::PROCOID, oid, |row| unsafe {
            let fixed = pg_sys::heap_tuple_get_struct::<pg_sys::FormData_pg_proc>(row);
            let arguments = (&raw const (*fixed).proargtypes.values).cast::<Oid>();
            PgFunction {
                schema: lookup::text(pg_sys::get_namespace_name((*fixed).pronamespace))
                    .unwrap_or_default(),
                name: lookup::text((*fixed).proname.data.as_ptr()).unwrap_or_default(),
                first_argument: ((*fixed).pronargs > 0).then(|| *arguments),
            }
        })
    }
}

/// Checks whether the installed version of the extension has this function.
pub fn has_own_function(name: &CStr, arguments: &[Oid]) -> bool {
    // SAFETY: the keys are those that ProcedureCreate passes to this cache. buildoidvector copies the types.
    unsafe {
        pg_sys::SearchSysCacheExists(
            SysCacheIdentifier::PROCNAMEARGSNSP as i32,
            name.as_ptr().into(),
            pg_sys::buildoidvector(arguments.as_ptr(), arguments.len() as i32).into(),
            pg_sys::get_namespace_oid(c"community_core".as_ptr(), true).into(),
            Datum::null(),
        )
    }
}

/// Checks whether a type is `wanted`, or has it as an element, a field or its base, at any depth.
pub fn contains(type_oid: Oid, wanted: Oid) -> bool {
    let mut parts = vec![type_oid];
    let mut seen = Vec::new();
    while let Some(part) = parts.pop() {
        if !seen.contains(&part) {
            let PgType {
                element,
                base,
                relation,
                ..
            } = PgType::of(part);
            let fields = relation.into_iter().flat_map(columns::all);
            parts.extend(
                fields
                    .map(|field| field.type_oid)
                    .chain(element)
                    .chain(base),
            );
            seen.push(part);
        }
    }
    seen.contains(&wanted)
}

/// Returns what `format_type(oid, NULL)` does under the safe search path.
pub fn bare_name(type_oid: Oid) -> String {
    // SAFETY: returns a NUL-terminated string, or raises an ordinary ERROR for an unknown type.
    with_settings(&[SAFE_SEARCH_PATH], || unsafe {
        lookup::text(pg_sys::format_type_be(type_oid))
    })
    .unwrap_or_default()
}
