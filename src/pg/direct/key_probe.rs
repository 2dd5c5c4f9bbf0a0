//! Tells from an index that a table has no row with some key. Starting an executor for that query
//! would be a third of the cost of a mutual choice.

use crate::pg::catalog::lookup::is_builtin;
use crate::pg::query::Snapshot;
use pgrx::PgList;
use pgrx::datum::DatumWithOid;
use pgrx::pg_sys::{self, LOCKMODE, Oid, ScanKeyData};

const LOCK: LOCKMODE = pg_sys::AccessShareLock as LOCKMODE;
const KEEP_LOCK: LOCKMODE = pg_sys::NoLock as LOCKMODE;

/// Returns true if a new snapshot shows no row with `values` in the columns with these numbers.
/// Ignores privileges and row-level security. Returns false if there is such a row, or if only a
/// query can tell, as for a partitioned table. The caller must run under READ COMMITTED, because an
/// older snapshot can show row versions that a new index lacks.
pub fn is_absent(table: Oid, columns: &[i16], values: &[&DatumWithOid]) -> bool {
    // SAFETY: try_table_open returns NULL for a dropped table, and the lock on the table keeps its
    // indexes from being dropped. After an ERROR, the abort closes the relations.
    unsafe {
        let Some(table) = pg_sys::try_table_open(table, LOCK).as_mut() else {
            return false;
        };
        let class = &*table.rd_rel;
        let mut has_row = None;
        if class.relkind as u8 == pg_sys::RELKIND_RELATION && !class.relhassubclass {
            let indexes = PgList::<()>::from_pg(pg_sys::RelationGetIndexList(table));
            has_row = indexes.iter_oid().find_map(|index| {
                let index = pg_sys::index_open(index, LOCK);
                let keys = scan_keys(table, index, columns, values);
                let has_row = keys.map(|keys| Snapshot::New.run(|| finds_row(table, index, keys)));
                pg_sys::index_close(index, KEEP_LOCK);
                has_row
            });
        }
        pg_sys::table_close(table, KEEP_LOCK);
        has_row == Some(false)
    }
}

/// Returns `None` unless the index is a valid B-tree of all rows on exactly these columns, which
/// compares them as their `=` does. The values must have the columns' built-in types.
///
/// # Safety
/// `index` is an open index of the open `table`.
unsafe fn scan_keys(
    table: pg_sys::Relation,
    index: pg_sys::Relation,
    columns: &[i16],
    values: &[&DatumWithOid],
) -> Option<Vec<ScanKeyData>> {
    // SAFETY: `indkey`, `rd_opfamily` and `rd_indcollation` have an element for each key column. The
    // entries of the type cache live as long as the backend. The `=` of a default B-tree operator
    // class accepts two values of the type.
    unsafe {
        let form = &*(*index).rd_index;
        let numbers = form.indkey.values.as_slice(form.indnkeyatts as usize);
        if !form.indisvalid
            || numbers.len() != columns.len()
            || !columns.iter().all(|one| numbers.contains(one))
            || !pg_sys::RelationGetIndexPredicate(index).is_null()
        {
            return None;
        }

        let relation = crate::pg::OpenRelation::from_pg(table);
        let scan_key = |(place, number): (usize, &i16)| {
            let value = values.get(columns.iter().position(|one| one == number)?)?;
            let column = relation.tuple_desc().get(*number as usize - 1)?;
            let wanted = pg_sys::TYPECACHE_BTREE_OPFAMILY | pg_sys::TYPECACHE_EQ_OPR_FINFO;
            let of_type = pg_sys::lookup_type_cache(column.atttypid, wanted as i32);
            if column.atttypid != value.oid()
                || !is_builtin(column.atttypid)
                || (*of_type).eq_opr == Oid::INVALID
                || (*of_type).btree_opf != *(*index).rd_opfamily.add(place)
                || column.attcollation != *(*index).rd_indcollation.add(place)
            {
                return None;
            }

            let mut key = ScanKeyData::default();
            pg_sys::ScanKeyEntryInitializeWithInfo(
                &mut key,
                0,
                *number,
                pg_sys::BTEqualStrategyNumber as u16,
                Oid::INVALID,
                column.attcollation,
                &raw mut (*of_type).eq_opr_finfo,
                value.datum()?.sans_lifetime(),
            );
            Some(key)
        };
        numbers.iter().enumerate().map(scan_key).collect()
    }
}

/// # Safety
/// [`scan_keys`] has made `keys` for this index, and there is an active snapshot.
unsafe fn finds_row(
    table: pg_sys::Relation,
    index: pg_sys::Relation,
    mut keys: Vec<ScanKeyData>,
) -> bool {
    // SAFETY: the keys and the snapshot outlive the scan.
    unsafe {
        let snapshot = pg_sys::GetActiveSnapshot();
        let scan = pg_sys::systable_beginscan_ordered(
            table,
            index,
            snapshot,
            keys.len() as i32,
            keys.as_mut_ptr(),
        );
        let row =
            pg_sys::systable_getnext_ordered(scan, pg_sys::ScanDirection::ForwardScanDirection);
        pg_sys::systable_endscan_ordered(scan);
        !row.is_null()
    }
}
