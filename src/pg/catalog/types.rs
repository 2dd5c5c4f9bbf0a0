//! Reads types and functions from PostgreSQL's caches. A connection's first write needs them, and
//! planning one query of the catalog would take longer than that write.

use super::scan::fixed_columns;
use super::{columns, lookup};
use crate::error;
use crate::pg::context::{SAFE_SEARCH_PATH, with_settings};
use crate::pg::query::{self, Snapshot};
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
    /// The domain itself is NOT NULL.
    pub not_null: bool,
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
    // SAFETY: both callers name a cache whose only key is an OID. The row stays pinned until it is
    // released, or until the abort after an ERROR.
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
            let fixed = &*fixed_columns::<pg_sys::FormData_pg_type>(row);
            PgType {
                name: lookup::text(fixed.typname.data.as_ptr()).unwrap_or_default(),
                kind: fixed.typtype as u8,
                category: fixed.typcategory as u8,
                length: fixed.typlen,
                element: valid(fixed.typelem),
                base: valid(fixed.typbasetype),
                base_mod: fixed.typtypmod,
                not_null: fixed.typnotnull,
                relation: valid(fixed.typrelid),
                send: valid(fixed.typsend),
            }
        })
    }
}

impl PgFunction {
    pub fn of(oid: Oid) -> PgFunction {
        // SAFETY: a row of pg_proc begins with the fields of this struct. The last of them holds
        // `pronargs` types.
        cached(SysCacheIdentifier::PROCOID, oid, |row| unsafe {
            let fixed = fixed_columns::<pg_sys::FormData_pg_proc>(row);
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
    // SAFETY: the keys are those that ProcedureCreate passes to this cache. buildoidvector copies
    // the types.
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
    within(type_oid, |_| None).contains(&wanted)
}

/// Returns a type and all types of which its values consist, also within ranges.
fn parts(type_oid: Oid) -> Vec<Oid> {
    // SAFETY: lookups in the cache that answer InvalidOid for a type of another kind.
    within(type_oid, |part| unsafe {
        let inner = [
            pg_sys::get_range_subtype(part),
            pg_sys::get_multirange_range(part),
        ];
        inner.into_iter().find(|one| *one != Oid::INVALID)
    })
}

fn within(type_oid: Oid, further: fn(Oid) -> Option<Oid>) -> Vec<Oid> {
    let mut parts = vec![type_oid];
    let mut seen = Vec::new();
    while let Some(part) = parts.pop() {
        if !seen.contains(&part) {
            let found = PgType::of(part);
            let fields = found.relation.into_iter().flat_map(columns::all);
            parts.extend(fields.map(|field| field.type_oid));
            parts.extend(
                [found.element, found.base, further(part)]
                    .into_iter()
                    .flatten(),
            );
            seen.push(part);
        }
    }
    seen
}

/// An enum label or a composite type's list of fields, at any depth of a column's type. Callers
/// compare these strings with earlier ones to detect ALTER TYPE.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum NestedFact {
    Label(String),
    Fields(String),
}

pub fn nested_facts(type_oid: Oid, of_field: fn(&columns::Column) -> String) -> Vec<NestedFact> {
    let labels = "SELECT format('%s %s', oid, enumlabel) FROM pg_enum WHERE enumtypid = $1";
    let mut facts = Vec::new();
    for part in parts(type_oid) {
        let found = PgType::of(part);
        if found.kind == b'e' {
            facts.extend(
                Snapshot::Latest
                    .run(|| query::values::<String>(labels, &[part.into()]))
                    .into_iter()
                    .map(NestedFact::Label),
            );
        } else if let Some(relation) = found.relation {
            let fields = columns::all(relation);
            let fields: Vec<_> = fields
                .iter()
                .map(|field| (field.number, of_field(field)))
                .collect();
            facts.push(NestedFact::Fields(format!("{} {fields:?}", part.to_u32())));
        }
    }
    facts
}

/// Returns `format_type(oid, NULL)` under `search_path = pg_catalog, pg_temp`.
pub fn bare_name(type_oid: Oid) -> String {
    // SAFETY: returns a NUL-terminated string, or raises an ordinary ERROR for an unknown type.
    with_settings(&[SAFE_SEARCH_PATH], || unsafe {
        lookup::text(pg_sys::format_type_be(type_oid))
    })
    .unwrap_or_default()
}

impl columns::Column {
    /// Checks whether the column or one of its domains is NOT NULL.
    pub fn refuses_null(&self) -> bool {
        let mut domains = std::iter::successors(Some(PgType::of(self.type_oid)), |one| {
            one.base.map(PgType::of)
        });
        self.not_null || domains.any(|one| one.not_null)
    }
}
