//! Looks up the operators that compare a type: those of its default btree operator class.

use crate::pg::catalog::quote_ident;
use crate::pg::query;
use pgrx::datum::DatumWithOid;
use pgrx::pg_sys;
use std::ffi::{CStr, CString};
use std::ptr;

/// Returns `<` between two types as SQL, with its schema unless that is `pg_catalog`.
pub fn less(left: pg_sys::Oid, right: pg_sys::Oid) -> Option<String> {
    operator(left, right, pg_sys::BTLessStrategyNumber)
}

/// Returns `=` between two types as SQL, with its schema unless that is `pg_catalog`.
pub fn equal(left: pg_sys::Oid, right: pg_sys::Oid) -> Option<String> {
    operator(left, right, pg_sys::BTEqualStrategyNumber)
}

/// PostgreSQL's own `=`, for SQL that runs under the caller's search path.
pub const BUILT_IN_EQUAL: &str = "OPERATOR(pg_catalog.=)";

/// Returns the schema-qualified equality operator of two types, such as `OPERATOR(pg_catalog.=)`.
pub fn qualified_equal(left: pg_sys::Oid, right: pg_sys::Oid) -> String {
    let qualified = equal(left, right).filter(|operator| operator.starts_with("OPERATOR"));
    qualified.unwrap_or_else(|| BUILT_IN_EQUAL.to_owned())
}

/// Returns `<=` and `>=` between two types as SQL, with their schema unless that is `pg_catalog`.
pub fn bounds(left: pg_sys::Oid, right: pg_sys::Oid) -> Option<(String, String)> {
    let at_most = operator(left, right, pg_sys::BTLessEqualStrategyNumber);
    at_most.zip(operator(left, right, pg_sys::BTGreaterEqualStrategyNumber))
}

/// Finds the operator for a btree strategy, such as `<`. Returns `None` if the default operator
/// family of `left` has none for these types.
pub(in crate::pg) fn find(
    left: pg_sys::Oid,
    right: pg_sys::Oid,
    strategy: u32,
) -> Option<pg_sys::Oid> {
    // SAFETY: lookups in the catalog, which give InvalidOid for what is missing. The type cache's
    // entries live as long as the backend.
    unsafe {
        let wanted = pg_sys::TYPECACHE_BTREE_OPFAMILY as i32;
        let entry = |oid| &*pg_sys::lookup_type_cache(pg_sys::getBaseType(oid), wanted);
        let (left, right) = (entry(left), entry(right));
        let operator = pg_sys::get_opfamily_member(
            left.btree_opf,
            left.btree_opintype,
            right.btree_opintype,
            strategy as i16,
        );
        (operator != pg_sys::InvalidOid).then_some(operator)
    }
}

/// Returns the operator as SQL: `=` if it is in `pg_catalog`, or else `OPERATOR(public.=)`.
fn operator(left: pg_sys::Oid, right: pg_sys::Oid, strategy: u32) -> Option<String> {
    // Searching for a type's operator class is a large part of a connection's first write.
    let integers = [pg_sys::INT2OID, pg_sys::INT4OID, pg_sys::INT8OID];
    let common = [pg_sys::UUIDOID, pg_sys::TEXTOID, pg_sys::TIMESTAMPTZOID];
    if strategy == pg_sys::BTEqualStrategyNumber
        && (integers.contains(&left) && integers.contains(&right)
            || left == right && common.contains(&left))
    {
        return Some("=".to_owned());
    }

    let operator = find(left, right, strategy)?;
    // SAFETY: format_operator_parts returns a list of two strings, the schema and the operator.
    unsafe {
        let (mut names, mut types) = (ptr::null_mut::<pg_sys::List>(), ptr::null_mut());
        pg_sys::format_operator_parts(operator, &mut names, &mut types, false);
        let name = |i: usize| {
            CStr::from_ptr((*(*names).elements.add(i)).ptr_value.cast()).to_string_lossy()
        };
        Some(match name(0).as_ref() {
            "pg_catalog" => name(1).into_owned(),
            schema => format!("OPERATOR({}.{})", quote_ident(schema), name(1)),
        })
    }
}

/// Applies an operator to two expressions of the given types, as SQL that no search path changes.
pub fn clause(
    left: (&str, pg_sys::Oid),
    operator: pg_sys::Oid,
    right: (&str, pg_sys::Oid),
) -> String {
    let [a, b] = [left.0, right.0].map(|sql| CString::new(sql).unwrap_or_default());
    // SAFETY: both texts are NUL-terminated, and so is the buffer that the function appends to.
    unsafe {
        let sql = pg_sys::makeStringInfo();
        pg_sys::generate_operator_clause(sql, a.as_ptr(), left.1, operator, b.as_ptr(), right.1);
        CStr::from_ptr((*sql).data).to_string_lossy().into_owned()
    }
}

/// The hash of a value, which equal values of one type share; 0 for NULL and for types that cannot
/// be hashed.
pub fn hash(value: &DatumWithOid, collation: pg_sys::Oid) -> u32 {
    let (Some(datum), type_oid) = (value.datum(), value.oid()) else {
        return 0;
    };
    // SAFETY: the value is of the type, whose hash function takes it and returns an int4.
    unsafe {
        let flags = pg_sys::TYPECACHE_HASH_PROC_FINFO as i32;
        let entry = pg_sys::lookup_type_cache(type_oid, flags);
        if (*entry).hash_proc == pg_sys::InvalidOid {
            return 0;
        }
        let function = &raw mut (*entry).hash_proc_finfo;
        pg_sys::FunctionCall1Coll(function, collation, datum.sans_lifetime()).value() as u32
    }
}

/// Checks whether a type has a 64-bit hash function.
pub fn is_hashable(type_oid: pg_sys::Oid) -> bool {
    let flags = pg_sys::TYPECACHE_HASH_EXTENDED_PROC as i32;
    // SAFETY: the type cache's entries live as long as the backend.
    unsafe {
        (*pg_sys::lookup_type_cache(type_oid, flags)).hash_extended_proc != pg_sys::InvalidOid
    }
}

/// Returns the COLLATE clause, unless the type has no collation.
pub fn collate(collation: pg_sys::Oid) -> String {
    if collation == pg_sys::InvalidOid {
        return String::new();
    }
    let name = query::values::<String>("SELECT $1::regcollation::text", &[collation.into()]);
    format!(" COLLATE {}", name.concat())
}
