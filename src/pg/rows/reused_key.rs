//! Detects that an inserted row reuses the key of a deleted or updated row. If post 1 is deleted
//! and inserted again before a NO ACTION foreign key is checked, the new post keeps the old likes.

use crate::pg::catalog;
use pgrx::pg_sys::{self, Oid};
use pgrx::{PgTrigger, direct_function_call};

/// Checks in an AFTER INSERT row trigger whether this transaction may have deleted or updated
/// another row with the same key. `index` is the unique index that a foreign key to the trigger's
/// table uses.
pub fn is_reused(trigger: &PgTrigger, index: Oid) -> bool {
    let table = catalog::trigger_identity(trigger).relation;
    if !may_have_removed_rows(table.oid()) {
        return false;
    }

    // REINDEX CONCURRENTLY may have replaced the index meanwhile. Assume a reused key then.
    let Some(index) = catalog::try_open(index, pg_sys::AccessShareLock as pg_sys::LOCKMODE) else {
        return true;
    };
    let new = trigger.trigger_data().tg_trigtuple;
    // SAFETY: both relations are open. The index is checked to be a B-tree of this heap, and that
    // of a foreign key has no expressions. Each scan key compares a value of the row by its
    // operator class. No row that a running transaction has deleted is pruned, so SnapshotAny finds
    // it. After an ERROR the abort ends the scan.
    unsafe {
        let Some(form) = (*index.as_ptr()).rd_index.as_ref().filter(|form| {
            form.indisvalid
                && form.indrelid == table.oid()
                && (*(*index.as_ptr()).rd_rel).relam == pg_sys::BTREE_AM_OID
                && (*table.as_ptr()).rd_tableam == pg_sys::GetHeapamTableAmRoutine()
        }) else {
            return true;
        };

        let mut keys = vec![pg_sys::ScanKeyData::default(); form.indnkeyatts as usize];
        for (i, key) in keys.iter_mut().enumerate() {
            let (number, mut is_null) = (*form.indkey.values.as_ptr().add(i), false);
            let value =
                pg_sys::heap_getattr(new, number.into(), (*table.as_ptr()).rd_att, &mut is_null);
            if is_null {
                return false;
            }
            let (family, of) = (
                *(*index.as_ptr()).rd_opfamily.add(i),
                *(*index.as_ptr()).rd_opcintype.add(i),
            );
            let equal = pg_sys::BTEqualStrategyNumber as u16;
            let operator = pg_sys::get_opfamily_member(family, of, of, equal as i16);
            pg_sys::ScanKeyInit(key, number, equal, pg_sys::get_opcode(operator), value);
            key.sk_collation = *(*index.as_ptr()).rd_indcollation.add(i);
        }

        let (any, count) = (&raw mut pg_sys::SnapshotAnyData, keys.len() as i32);
        let scan = pg_sys::systable_beginscan(
            table.as_ptr(),
            index.oid(),
            true,
            any,
            count,
            keys.as_mut_ptr(),
        );
        let mut rows = std::iter::from_fn(|| pg_sys::systable_getnext(scan).as_mut());
        let is_found = rows.any(|row| {
            let header = &*row.t_data;
            !pg_sys::ItemPointerEquals(&mut row.t_self, &raw mut (*new).t_self)
                && (u32::from(header.t_infomask) & pg_sys::HEAP_XMAX_IS_MULTI != 0
                    || pg_sys::TransactionIdIsCurrentTransactionId(header.t_choice.t_heap.t_xmax))
        });
        pg_sys::systable_endscan(scan);
        is_found
    }
}

/// Checks in the backend's statistics whether the transaction may have deleted or updated rows of
/// the table. If not, as in a bulk load, the index search can be skipped.
fn may_have_removed_rows(table: Oid) -> bool {
    let counts = [
        pg_sys::pg_stat_get_xact_tuples_deleted,
        pg_sys::pg_stat_get_xact_tuples_updated,
    ];
    // SAFETY: reads a setting. Both functions take an oid and return a bigint.
    unsafe {
        let count = |function| direct_function_call::<i64>(function, &[Some(table.into())]);
        !pg_sys::pgstat_track_counts || counts.into_iter().any(|one| count(one) != Some(0))
    }
}
