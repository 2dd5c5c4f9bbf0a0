//! Reads `max(sequence)` for one `chain` of a table whose primary key is `(chain, sequence)`.
//! Starting an executor for that query would be a sixth of the cost of a short history.

use crate::pg::rows::varlena_bytes;
use pgrx::pg_sys::{self, LOCKMODE, Oid};
use std::num::NonZeroUsize;

const LOCK: LOCKMODE = pg_sys::AccessShareLock as LOCKMODE;

/// Returns the greatest second column among the rows whose first column is `text`, or 0 if there is
/// no such row. Uses the active snapshot, and ignores privileges and row-level security.
///
/// Returns `None` unless the table's primary key is its first two columns, a `text` and a `bigint`.
/// During a restore, for example, the table has no primary key yet.
pub fn last_number(table: Oid, text: &str) -> Option<i64> {
    // SAFETY: try_table_open returns NULL for a dropped table. RelationGetIndexList sets
    // `rd_pkindex`, and the lock on the table keeps that index from being dropped. After an ERROR,
    // the abort closes both relations.
    unsafe {
        let table = pg_sys::try_table_open(table, LOCK).as_mut()?;
        pg_sys::list_free(pg_sys::RelationGetIndexList(table));
        let mut number = None;
        if table.rd_pkindex != Oid::INVALID && (*table.rd_rel).relkind as u8 == b'r' {
            let index = pg_sys::index_open(table.rd_pkindex, LOCK);
            if has_text_and_number(index) {
                number = Some(scan_backwards(table, index, text));
            }
            pg_sys::index_close(index, pg_sys::NoLock as LOCKMODE);
        }
        pg_sys::table_close(table, pg_sys::NoLock as LOCKMODE);
        number
    }
}

/// # Safety
/// `index` is open.
unsafe fn has_text_and_number(index: pg_sys::Relation) -> bool {
    // SAFETY: `indkey` and `rd_opcintype` have an element for each key column.
    unsafe {
        let form = &*(*index).rd_index;
        let count = form.indnkeyatts as usize;
        let types = std::slice::from_raw_parts((*index).rd_opcintype, count);
        form.indkey.values.as_slice(count) == [1, 2] && types == [pg_sys::TEXTOID, pg_sys::INT8OID]
    }
}

/// # Safety
/// `index` is the open primary key of the open `table`, and [`has_text_and_number`] accepts it.
/// There is an active snapshot.
unsafe fn scan_backwards(table: pg_sys::Relation, index: pg_sys::Relation, text: &str) -> i64 {
    const NUMBER: NonZeroUsize = NonZeroUsize::new(2).unwrap();

    // SAFETY: a primary key on these types is a B-tree in ascending order. The scan key and the
    // snapshot outlive the scan, and the row is valid until the scan ends.
    unsafe {
        let mut equal = pg_sys::ScanKeyData::default();
        let (strategy, function) = (pg_sys::BTEqualStrategyNumber as u16, pg_sys::F_TEXTEQ);
        let text = varlena_bytes::datum(text.as_bytes());
        pg_sys::ScanKeyInit(&mut equal, 1, strategy, function.into(), text);
        equal.sk_collation = *(*index).rd_indcollation;

        let snapshot = pg_sys::GetActiveSnapshot();
        let scan = pg_sys::systable_beginscan_ordered(table, index, snapshot, 1, &mut equal);
        let backwards = pg_sys::ScanDirection::BackwardScanDirection;
        let number = pg_sys::systable_getnext_ordered(scan, backwards)
            .as_mut()
            .and_then(|row| pgrx::heap_getattr_raw(row, NUMBER, (*table).rd_att));
        pg_sys::systable_endscan_ordered(scan);
        number.map_or(0, |number| number.value() as i64)
    }
}
