//! Finds the functions that a write of a table calls, other than those of its triggers.
//!
//! The column `clubs.handle` has a domain, whose CHECK calls `is_handle()`. In `pg_depend`, the
//! column depends on the domain, and the constraint depends on both the domain and the function. So
//! the search alternates between what an object uses and what belongs to it. It runs no SQL,
//! because every connection would have to plan that query at its first write.

use super::lookup;
use super::scan::{self, CatalogObject, fixed_columns};
use pgrx::FromDatum;
use pgrx::pg_sys::{self, Oid};
use rustc_hash::FxHashSet;

const FUNCTION: Oid = pg_sys::ProcedureRelationId;
const OPERATOR: Oid = pg_sys::OperatorRelationId;
const RELATION: Oid = pg_sys::RelationRelationId;
const TYPE: Oid = pg_sys::TypeRelationId;
/// The fixed OIDs of `pg_attrdef`, `pg_constraint` and the language `sql`.
const DEFAULT: Oid = Oid::from_u32(2604);
const CONSTRAINT: Oid = Oid::from_u32(2606);
const SQL_LANGUAGE: Oid = Oid::from_u32(14);

#[derive(Clone, Copy, PartialEq)]
pub(super) enum ColumnDefaults {
    Evaluated,
    Unused,
}

/// Returns the functions that depend on their caller's search path, among those in the constraints,
/// indexes, generated columns, domains and evaluated defaults of `tables`.
pub(super) fn pathless(tables: &[Oid], defaults: ColumnDefaults) -> Vec<Oid> {
    let mut functions = Vec::new();
    let mut seen = FxHashSet::default();
    let mut level: Vec<_> = tables.iter().map(|table| [RELATION, *table]).collect();
    while !level.is_empty() {
        let next = [used_by(&level, defaults), parts_of(&level, defaults)].concat();
        level.clear();
        for object in next.into_iter().filter(|object| seen.insert(*object)) {
            match object {
                [FUNCTION, function] => match NameResolution::of(function) {
                    NameResolution::CallersPath => functions.push(function),
                    NameResolution::AtCreation => level.push(object),
                    NameResolution::Independent => (),
                },
                _ => level.push(object),
            }
        }
    }
    functions
}

/// Returns the types, functions and operators that the objects use. `pg_depend` omits those that
/// are built in.
fn used_by(objects: &[CatalogObject], defaults: ColumnDefaults) -> Vec<CatalogObject> {
    let mut all = scan::dependencies_of(objects);
    all.retain(|one| match (one.dependent, one.referenced) {
        // A domain depends directly on the functions of its default.
        ([TYPE, _], [FUNCTION | OPERATOR, _]) => defaults == ColumnDefaults::Evaluated,
        (_, [catalog, _]) => [FUNCTION, OPERATOR, TYPE].contains(&catalog),
    });
    all.iter().map(|one| one.referenced).collect()
}

/// Returns those parts of the tables and types among `objects` that can contain an expression.
fn parts_of(objects: &[CatalogObject], defaults: ColumnDefaults) -> Vec<CatalogObject> {
    let mut wholes = objects.to_vec();
    wholes
        .retain(|&[catalog, oid]| catalog == TYPE || catalog == RELATION && lookup::is_table(oid));

    let mut all = scan::dependencies_on(&wholes);
    all.retain(|one| match (one.dependent, one.kind) {
        ([DEFAULT, _], b'a') => defaults == ColumnDefaults::Evaluated,
        // A generated column's expression is in `pg_attrdef` too, with an internal dependency.
        ([DEFAULT, _], b'i') | ([CONSTRAINT, _], b'a') => true,
        // An index. The caller has listed the partitions already.
        ([RELATION, relation], b'a') => !lookup::is_table(relation),
        // The attributes of a composite type, which may have domains.
        ([RELATION, _], b'i') => matches!(one.referenced, [TYPE, _]),
        _ => false,
    });
    all.iter().map(|one| one.dependent).collect()
}

/// How a function resolves the unqualified names in its body.
#[derive(PartialEq)]
pub(super) enum NameResolution {
    /// It is procedural or has an SQL string as its body, and has no `SET search_path` clause.
    CallersPath,
    /// It has an SQL-standard body, such as `RETURN tidy($1)`. The functions that it calls still
    /// run under its caller's path.
    AtCreation,
    /// It has a search path of its own, is written in C, or was just dropped.
    Independent,
}

impl NameResolution {
    pub fn of(function: Oid) -> NameResolution {
        let cache = pg_sys::SysCacheIdentifier::PROCOID as i32;
        // SAFETY: the cache returns NULL or a row of pg_proc, which is read before it is released.
        // Its proconfig is NULL or a text[]. Text is stored like bytea, and bytes are valid in any
        // encoding.
        unsafe {
            let row = pg_sys::SearchSysCache1(cache, function.into());
            if row.is_null() {
                return NameResolution::Independent;
            }
            let column = |number: u32| {
                let mut is_null = false;
                let value = pg_sys::SysCacheGetAttr(cache, row, number as i16, &mut is_null);
                (!is_null).then_some(value)
            };

            let language = (*fixed_columns::<pg_sys::FormData_pg_proc>(row)).prolang;
            let has_standard_body = column(pg_sys::Anum_pg_proc_prosqlbody).is_some();
            let is_path = |setting: &[u8]| setting.starts_with(b"search_path=");
            let has_path = column(pg_sys::Anum_pg_proc_proconfig)
                .and_then(|settings| pgrx::Array::<&[u8]>::from_datum(settings, false))
                .is_some_and(|settings| settings.iter().flatten().any(is_path));
            pg_sys::ReleaseSysCache(row);

            // Only the languages internal, c and sql have fixed OIDs.
            let is_c = language.to_u32() < pg_sys::FirstGenbkiObjectId && language != SQL_LANGUAGE;
            if has_path || is_c {
                NameResolution::Independent
            } else if has_standard_body {
                NameResolution::AtCreation
            } else {
                NameResolution::CallersPath
            }
        }
    }
}
