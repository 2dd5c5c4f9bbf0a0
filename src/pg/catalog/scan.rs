//! Reads rows of a system catalog by an index, without planner and executor. The user's tables are not locked.

use crate::pg::transaction::latest_snapshot;
use pgrx::pg_sys::{self, LOCKMODE, Oid};

/// An index of a catalog that begins with a column of OIDs.
pub(super) struct CatalogIndex {
    pub catalog: u32,
    pub index: u32,
    /// The number of that column in the catalog.
    pub column: i16,
}

impl CatalogIndex {
    /// Passes each row with one of the keys to `read`, as the latest snapshot shows it. The row is valid during that call.
    pub fn scan(&self, keys: &[Oid], mut read: impl FnMut(pg_sys::HeapTuple, pg_sys::TupleDesc)) {
        let lock = pg_sys::AccessShareLock as LOCKMODE;
        // SAFETY: the catalog is open and the snapshot is active while the scans run. Each scan gets a key of its own,
        // because systable_beginscan may overwrite the column's number. After an ERROR the abort closes scan and catalog.
        latest_snapshot::reading(|| unsafe {
            let catalog = pg_sys::table_open(self.catalog.into(), lock);
            for value in keys {
                pgrx::check_for_interrupts!();
                let mut key = pg_sys::ScanKeyData::default();
                let (strategy, equals) =
                    (pg_sys::BTEqualStrategyNumber as u16, pg_sys::F_OIDEQ.into());
                pg_sys::ScanKeyInit(&mut key, self.column, strategy, equals, (*value).into());
                let (index, snapshot) = (self.index.into(), pg_sys::GetActiveSnapshot());
                let scan = pg_sys::systable_beginscan(catalog, index, true, snapshot, 1, &mut key);
                while let Some(row) = pg_sys::systable_getnext(scan).as_mut() {
                    read(row, (*catalog).rd_att);
                }
                pg_sys::systable_endscan(scan);
            }
            pg_sys::table_close(catalog, lock);
        });
    }
}

/// `pg_inherits_relid_seqno_index` and `pg_inherits_parent_index`. pgrx has no names for their fixed OIDs.
const BY_CHILD: CatalogIndex = CatalogIndex {
    catalog: 2611,
    index: 2680,
    column: 1,
};
const BY_PARENT: CatalogIndex = CatalogIndex {
    index: 2187,
    column: 2,
    ..BY_CHILD
};

/// Returns the direct partitions and heirs of the tables.
pub fn children(tables: &[Oid]) -> Vec<Oid> {
    Vec::from_iter(
        inheritance(&BY_PARENT, tables)
            .into_iter()
            .map(|[child, _]| child),
    )
}

/// Returns the tables of which a table is a direct partition or heir.
pub fn parents(table: Oid) -> Vec<Oid> {
    Vec::from_iter(
        inheritance(&BY_CHILD, &[table])
            .into_iter()
            .map(|[_, parent]| parent),
    )
}

fn inheritance(index: &CatalogIndex, tables: &[Oid]) -> Vec<[Oid; 2]> {
    let mut pairs = Vec::new();
    // SAFETY: a row of pg_inherits begins with inhrelid and inhparent, which are never NULL.
    index.scan(tables, |row, _| {
        pairs.push(unsafe { *pg_sys::heap_tuple_get_struct(row) })
    });
    pairs
}
