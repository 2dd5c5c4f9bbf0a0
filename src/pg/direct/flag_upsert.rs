//! Records one person's choice of another without starting an executor. The internal table of a
//! mutual choice has one row for each pair, with a boolean flag for each of the two people.
//!
//! The steps are those of `ExecInsert` for `INSERT … ON CONFLICT DO UPDATE`, so this interlocks
//! with concurrent SQL. Where `ExecInsert` would retry after a conflict, the caller falls back to
//! SQL. The test is `a_choice_without_an_executor_behaves_as_the_upsert_does`.

use super::index_entries::insert_index_entries;
use crate::pg::direct::open_table::{self, Executor, OpenTable};
use crate::pg::query::snapshot;
use crate::pg::rows::transition_tables::read_values;
use crate::pg::transaction::{self};
use pgrx::datum::DatumWithOid;
use pgrx::pg_sys::{self, Datum, ItemPointerData, Oid};
use std::ptr::null_mut;

/// One of the two boolean columns that follow the key.
#[derive(Clone, Copy)]
pub enum PairFlag {
    Low,
    High,
}

/// Sets the flag in the row with this key, which is inserted if it is missing, and returns the
/// other flag. Returns `None` and changes no row if the upsert must run as SQL. Only the INSERT
/// privilege is checked here, so the caller must have run an upsert in SQL since the table or its
/// privileges last changed.
pub fn set_flag(table: Oid, key: &[&DatumWithOid], flag: PairFlag) -> Option<bool> {
    let described = open_table::lock(table, &[]);
    let types = key.iter().map(|value| value.oid());
    // SAFETY: reads backend state.
    let has_snapshot = unsafe { pg_sys::ActiveSnapshotSet() };
    // Fall back to SQL above READ COMMITTED, so that PostgreSQL raises any serialization failure.
    if snapshot::is_repeatable_read()
        || !has_snapshot
        || !described.allows_direct_insert()
        || !described.types().eq(types.chain([pg_sys::BOOLOID; 2]))
    {
        return None;
    }

    let (own, other) = match flag {
        PairFlag::Low => (key.len(), key.len() + 1),
        PairFlag::High => (key.len() + 1, key.len()),
    };
    let yes = (own, Some(Datum::from(true)));
    let table = OpenTable::open(described);
    let Executor {
        state,
        target,
        new,
        found,
        ..
    } = table.executor;

    let mut result = None;
    // SAFETY: the values have the types of the table's columns. `found` pins the page of the locked
    // row until `close`. A plain table fires no trigger, so nothing reads the empty `EPQState`.
    table.write_row(|| unsafe {
        if !prepare(&table) {
            return;
        }

        let values = key.iter().map(|value| Some(value.datum()?.sans_lifetime()));
        open_table::fill(new, values.enumerate().chain([yes]));
        let mut existing = ItemPointerData::default();
        // This waits for a transaction that is writing the same key.
        let is_missing = pg_sys::ExecCheckIndexConstraints(
            target,
            new,
            state,
            &mut existing,
            #[cfg(not(any(feature = "pg15", feature = "pg16", feature = "pg17")))]
            &mut ItemPointerData::default(),
            null_mut(),
        );

        if is_missing {
            result = insert_speculatively(&table).then_some(false);
        } else if lock_row(&table, existing) {
            read_values(found);
            let stored = |i| (!*(*found).tts_isnull.add(i)).then(|| *(*found).tts_values.add(i));
            result = Some(stored(other).is_some_and(|flag| flag.value() != 0));
            pg_sys::ExecClearTuple(new);
            open_table::fill(new, (0..key.len() + 2).map(|i| (i, stored(i))).chain([yes]));
            let mut recheck = pg_sys::EPQState::default();
            pg_sys::ExecSimpleRelationUpdate(target, state, &mut recheck, found, new);
        }
        pg_sys::ExecClearTuple(new);
    });

    table.close();
    result
}

/// Prepares the primary key for finding conflicts. Returns false if the table has another index, or
/// any trigger.
fn prepare(table: &OpenTable) -> bool {
    let Executor { state, target, .. } = table.executor;
    // SAFETY: the target has a description of each index, and only a partial index is closed. A
    // primary key is a unique B-tree. Its operators are stored in the memory that has its
    // description.
    unsafe {
        if (*target).ri_NumIndices != 1 || !(*table.relation).trigdesc.is_null() {
            return false;
        }
        let index = *(*target).ri_IndexRelationDescs;
        if index.is_null() || !(*(*index).rd_index).indisprimary {
            return false;
        }

        let description = *(*target).ri_IndexRelationInfo;
        if (*description).ii_UniqueOps.is_null() {
            let caller = pg_sys::MemoryContextSwitchTo((*state).es_query_cxt);
            pg_sys::BuildSpeculativeIndexInfo(index, description);
            pg_sys::MemoryContextSwitchTo(caller);
        }
    }
    true
}

/// Inserts the row. Returns false, and removes it again, if another transaction has just inserted
/// the same key.
///
/// # Safety
/// [`prepare`] has accepted the table, and the slot `new` holds a row of it.
unsafe fn insert_speculatively(table: &OpenTable) -> bool {
    let Executor {
        state, target, new, ..
    } = table.executor;
    let (relation, transaction) = (table.relation, transaction::current_subtransaction());
    let mut has_conflict = false;
    // SAFETY: the calls and their order are those of ExecInsert. A table with a primary key has the
    // constraints that ExecConstraints expects. After an ERROR, the abort releases the insertion
    // lock.
    unsafe {
        // Fail now if an UPDATE would fail for lack of a replica identity. An error that only the
        // second person's choice raised would reveal that the first had chosen them.
        pg_sys::CheckCmdReplicaIdentity(relation, pg_sys::CmdType::CMD_UPDATE);
        pg_sys::ExecConstraints(target, new, state);

        let token = pg_sys::SpeculativeInsertionLockAcquire(transaction);
        let command = (*state).es_output_cid;
        pg_sys::table_tuple_insert_speculative(relation, new, command, 0, null_mut(), token);
        insert_index_entries(target, new, state, Some(&mut has_conflict));
        pg_sys::table_tuple_complete_speculative(relation, new, token, !has_conflict);
        pg_sys::SpeculativeInsertionLockRelease(transaction);
    }
    !has_conflict
}

/// Locks a row and leaves it in the slot `found`. Returns false if it has been updated or deleted.
///
/// # Safety
/// The row was live after the active snapshot was taken, so that it cannot have been pruned.
unsafe fn lock_row(table: &OpenTable, mut row: ItemPointerData) -> bool {
    // SAFETY: this is the call of ExecOnConflictUpdate, and `found` is a slot of the table's own
    // kind.
    let result = unsafe {
        pg_sys::table_tuple_lock(
            table.relation,
            &mut row,
            pg_sys::GetActiveSnapshot(),
            table.executor.found,
            (*table.executor.state).es_output_cid,
            pg_sys::LockTupleMode::LockTupleNoKeyExclusive,
            pg_sys::LockWaitPolicy::LockWaitBlock,
            0,
            &mut pg_sys::TM_FailureData::default(),
        )
    };
    result == pg_sys::TM_Result::TM_Ok
}
