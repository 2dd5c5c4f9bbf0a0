//! Reads the indexes of a table from the latest catalog, without locking them. A connection's first
//! write of a `max` rollup needs them, and a query for them would cost more than that write.

use super::scan::{CatalogIndex, fixed_columns};
use crate::pg::context::{SAFE_SEARCH_PATH, with_settings};
use pgrx::pg_sys::{self, Oid};
use pgrx::{IntoDatum, direct_function_call};
use std::num::NonZeroUsize;

/// `pg_index_indrelid_index`.
pub(super) const BY_TABLE: CatalogIndex = CatalogIndex {
    catalog: 2610,
    index: 2678,
    column: 2,
};

pub struct IndexDefinition {
    pub keys: Vec<IndexKey>,
    /// The WHERE clause of a partial index, as PostgreSQL prints it. Empty for other indexes.
    pub predicate: String,
}

pub struct IndexKey {
    /// The quoted column or the expression, as PostgreSQL prints it.
    pub sql: String,
    /// The column's number, or 0 for an expression.
    pub number: i16,
    pub collation: Oid,
    pub descending: bool,
    pub nulls_first: bool,
    /// The key has the default B-tree operator class of a type.
    pub has_default_order: bool,
}

/// Returns the table's valid indexes.
pub fn valid(table: Oid) -> Vec<IndexDefinition> {
    let mut all = Vec::new();
    with_settings(&[SAFE_SEARCH_PATH], || {
        // SAFETY: the scan passes rows of pg_index, with their descriptor.
        BY_TABLE.scan(&[table], |row, columns| {
            all.extend(unsafe { read(row, columns) })
        })
    });
    all
}

/// Returns `None` for an index that is invalid or has just been dropped.
///
/// # Safety
/// `row` is a row of `pg_index`, which `columns` describes.
unsafe fn read(row: pg_sys::HeapTuple, columns: pg_sys::TupleDesc) -> Option<IndexDefinition> {
    // SAFETY: the three vectors have plain storage, and an element for each key. Both functions get
    // the types that they declare, and return a text or NULL.
    unsafe {
        let index = &*fixed_columns::<pg_sys::FormData_pg_index>(row);
        if !index.indisvalid {
            return None;
        }
        let count = index.indnkeyatts as usize;
        let value =
            |number: u32| pgrx::heap_getattr_raw(row, NonZeroUsize::new(number as usize)?, columns);
        let oids = |number| {
            Some(
                (*value(number)?.cast_mut_ptr::<pg_sys::oidvector>())
                    .values
                    .as_slice(count),
            )
        };
        let numbers = |number| {
            Some(
                (*value(number)?.cast_mut_ptr::<pg_sys::int2vector>())
                    .values
                    .as_slice(count),
            )
        };

        let key = |place: usize| {
            let arguments = [
                index.indexrelid.into_datum(),
                (place as i32 + 1).into_datum(),
                false.into_datum(),
            ];
            let options = numbers(pg_sys::Anum_pg_index_indoption)?[place] as u32;
            Some(IndexKey {
                sql: direct_function_call(pg_sys::pg_get_indexdef_ext, &arguments)?,
                number: numbers(pg_sys::Anum_pg_index_indkey)?[place],
                collation: oids(pg_sys::Anum_pg_index_indcollation)?[place],
                descending: options & pg_sys::INDOPTION_DESC != 0,
                nulls_first: options & pg_sys::INDOPTION_NULLS_FIRST != 0,
                has_default_order: is_default_btree_class(
                    oids(pg_sys::Anum_pg_index_indclass)?[place],
                ),
            })
        };
        let predicate = match value(pg_sys::Anum_pg_index_indpred) {
            Some(tree) => direct_function_call(
                pg_sys::pg_get_expr,
                &[Some(tree), index.indrelid.into_datum()],
            )?,
            None => String::new(),
        };
        Some(IndexDefinition {
            keys: (0..count).map(key).collect::<Option<_>>()?,
            predicate,
        })
    }
}

fn is_default_btree_class(class: Oid) -> bool {
    // SAFETY: the cache returns a row of pg_opclass or NULL. The row is read before it is released.
    unsafe {
        let row = pg_sys::SearchSysCache1(pg_sys::SysCacheIdentifier::CLAOID as i32, class.into());
        if row.is_null() {
            return false;
        }
        let class = &*fixed_columns::<pg_sys::FormData_pg_opclass>(row);
        let is_default = class.opcdefault && class.opcmethod == pg_sys::BTREE_AM_OID;
        pg_sys::ReleaseSysCache(row);
        is_default
    }
}
