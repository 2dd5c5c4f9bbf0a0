//! Locks keys that have no row, such as that of a rollup's missing parent, until the transaction
//! ends. An advisory lock for each key would fill PostgreSQL's lock table, whose size is fixed.
//!
//! A transaction inserts the key into `community_core.deferred_work` and deletes it at once. The
//! table's unique index makes the next inserter of that key wait until the first has ended.
//!
//! The test is `the_missing_parents_of_two_rollups_are_locked_in_one_order`.

use crate::pg::OpenRelation;
use crate::pg::catalog;
use crate::pg::transaction::advisory_lock::{self, LockTarget};
use crate::pg::transaction::deferred;
use crate::pg::transaction::rollback;
use pgrx::pg_sys::{self, Datum, Oid, SubTransactionId};
use rustc_hash::FxHashMap;
use std::cell::RefCell;

/// The size at which the cache of locked keys is cleared. It is also the number of advisory locks
/// that a table's keys share if the unique index is missing, as before ALTER EXTENSION … UPDATE.
const MOST_KEYS: usize = 1024;

backend_state! {
    /// Caches recently locked keys, so that they are not inserted again. Each repeated insertion
    /// would have to visit the index entries of all earlier ones.
    static LOCKED: RefCell<FxHashMap<(Oid, i64), SubTransactionId>> = {
        rollback::subscribe(forget);
        RefCell::default()
    };
}

fn forget(first: SubTransactionId) {
    LOCKED.with_borrow_mut(|all| all.retain(|_, by| *by < first));
}

/// Locks keys of a table exclusively, in ascending order.
pub fn acquire(table: Oid, mut keys: Vec<i64>) {
    LOCKED.with_borrow(|locked| keys.retain(|key| !locked.contains_key(&(table, *key))));
    if keys.is_empty() {
        return;
    }

    let store = deferred::table()
        .map(|store| catalog::open_relation(store, pg_sys::RowExclusiveLock as _))
        .map(|store| (key_indexes(&store), store))
        .filter(|(indexes, _)| !indexes.is_empty());
    if store.is_none() {
        keys.iter_mut()
            .for_each(|key| *key = key.rem_euclid(MOST_KEYS as i64));
    }
    keys.sort_unstable();
    keys.dedup();

    let Some((indexes, store)) = store else {
        let lock = |key| {
            advisory_lock::acquire(
                LockTarget::Orphans(table, key as u32),
                pg_sys::ExclusiveLock,
            )
        };
        return keys.into_iter().for_each(lock);
    };

    // On a standby, this raises 25006 instead of the insertion's internal error.
    super::current_subtransaction();
    insert_and_delete(&store, &indexes, table, &keys);

    let by = rollback::subtransaction();
    LOCKED.with_borrow_mut(|locked| {
        if locked.len() >= MOST_KEYS {
            locked.clear();
        }
        locked.extend(keys.iter().take(MOST_KEYS).map(|key| ((table, *key), by)));
    });
}

/// Returns the primary key's index, and the copy that REINDEX CONCURRENTLY has beside it. Each is
/// written as soon as it is ready, so two transactions always have an index in common.
fn key_indexes(store: &OpenRelation) -> Vec<OpenRelation> {
    let is_key = |index: &OpenRelation| {
        // SAFETY: the index is open, and `indkey` has an element for each of its columns.
        unsafe {
            let form = &*(*index.as_ptr()).rd_index;
            let columns = form.indkey.values.as_slice(form.indnatts as usize);
            form.indisready && form.indisunique && columns == [1, 2]
        }
    };
    let indexes = store.indices(pg_sys::RowExclusiveLock as _);
    indexes.filter(is_key).collect()
}

fn insert_and_delete(store: &OpenRelation, indexes: &[OpenRelation], table: Oid, keys: &[i64]) {
    let store = store.as_ptr();
    // SAFETY: all relations are open and locked. Each index has the table's first two columns, an
    // oid and a bigint, and the arrays have an entry for each column of the table. _bt_doinsert
    // waits for the transaction that has inserted an equal key, and then finds that row dead. The
    // new command makes the rows visible to heap_delete. The table's lock is acquired a second time
    // and kept, because REINDEX CONCURRENTLY waits for its holders before it uses another index.
    unsafe {
        pg_sys::LockRelationOid((*store).rd_id, pg_sys::RowExclusiveLock as _);
        let describe =
            |index: &OpenRelation| (index.as_ptr(), pg_sys::BuildIndexInfo(index.as_ptr()));
        let indexes: Vec<_> = indexes.iter().map(describe).collect();
        let count = ((*(*store).rd_att).natts as usize).max(2);
        let (mut values, mut nulls) = (vec![Datum::null(); count], vec![true; count]);
        (values[0], nulls[0], nulls[1]) = (table.into(), false, false);

        let mut places = Vec::with_capacity(keys.len());
        for key in keys {
            pgrx::check_for_interrupts();
            values[1] = (*key).into();
            let (values, nulls) = (values.as_mut_ptr(), nulls.as_mut_ptr());
            let row = pg_sys::heap_form_tuple((*store).rd_att, values, nulls);
            pg_sys::simple_heap_insert(store, row);
            let (mut place, check) = ((*row).t_self, pg_sys::IndexUniqueCheck::UNIQUE_CHECK_YES);
            pg_sys::heap_freetuple(row);
            for &(index, info) in &indexes {
                pg_sys::index_insert(index, values, nulls, &mut place, store, check, false, info);
            }
            places.push(place);
        }

        pg_sys::CommandCounterIncrement();
        for place in &mut places {
            pg_sys::simple_heap_delete(store, place);
        }
    }
}
