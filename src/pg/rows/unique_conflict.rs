//! Finds the stored rows with which a BEFORE INSERT trigger's new row will conflict.
//!
//! The unique indexes are searched directly, as `ExecCheckIndexConstraints` does, but under the
//! active snapshot and without waiting for other writers. A query could not always use them: under
//! row-level security, PostgreSQL does not search `(org_id, lower(email))` by its second column,
//! because `lower` is not leakproof.

use super::row::{StoredColumn, TriggerTuple, is_same};
use crate::pg::OpenRelation;
use crate::pg::query::record;
use crate::pg::trees::tree;
use pgrx::pg_sys;
use std::iter::zip;
use std::ptr::null_mut;

const MAX_KEYS: usize = pg_sys::INDEX_MAX_KEYS as usize;

#[derive(Clone, Copy)]
pub enum ConflictSearch<'a> {
    /// Finds rows with the same value in this column, in indexes that begin with a plain column.
    SameValue(StoredColumn),
    /// Searches the indexes that use one of these columns.
    KeysWith(&'a [i16]),
}

pub struct Conflict {
    pub row: pg_sys::ItemPointerData,
    /// The columns that were compared: those of the index, and that of `SameValue`.
    pub columns: Vec<i16>,
    /// The stored row's values in `columns`, as text.
    pub values: Vec<Option<String>>,
}

/// Returns the columns that the valid, non-deferrable unique indexes of the trigger's table use.
pub fn key_columns(table: &OpenRelation) -> Vec<i16> {
    let indexes = table.indices(pg_sys::AccessShareLock as _);
    // SAFETY: each index is open.
    let columns = indexes.flat_map(|index| unsafe { columns_of_key(index.as_ptr()) });
    columns.collect()
}

/// Returns nothing unless ON CONFLICT can use the index.
///
/// # Safety
/// `index` is an open index.
pub(super) unsafe fn columns_of_key(index: pg_sys::Relation) -> Vec<i16> {
    // SAFETY: `indkey` has an element for each key column, which is 0 for an expression. The
    // expressions are over one relation, whose number is 1.
    unsafe {
        let form = &*(*index).rd_index;
        if !(form.indisunique && form.indimmediate && form.indisvalid) {
            return Vec::new();
        }
        let mut columns = form
            .indkey
            .values
            .as_slice(form.indnkeyatts as usize)
            .to_vec();
        if columns.contains(&0) {
            columns.extend(tree::columns(
                pg_sys::RelationGetIndexExpressions(index).cast(),
            ));
        }
        columns.retain(|number| *number > 0);
        columns
    }
}

/// Returns a conflicting row for each valid, non-deferrable unique index that has one. This ignores
/// privileges and row-level security. Raises the errors of the indexes' expressions, which run as
/// the current user.
pub fn find(new: &TriggerTuple, wanted: ConflictSearch) -> Vec<Conflict> {
    let table = std::ptr::from_ref(new.relation).cast_mut();
    // SAFETY: the trigger's table is open, and the new row has its descriptor. The executor state
    // owns the slots and the memory of the searches. After an ERROR, the abort releases their pins.
    // For an INSERT, ExecComputeStoredGenerated needs no range table. It stores a copy in the slot.
    unsafe {
        let state = pg_sys::CreateExecutorState();
        let caller = pg_sys::MemoryContextSwitchTo((*state).es_query_cxt);
        let kind = &raw const pg_sys::TTSOpsHeapTuple;
        let slot = pg_sys::ExecInitExtraTupleSlot(state, (*table).rd_att, kind);
        let context = pg_sys::MakePerTupleExprContext(state);
        (*context).ecxt_scantuple = pg_sys::ExecStoreHeapTuple(new.tuple, slot, false);

        // An index can have generated columns, which are still NULL in a BEFORE trigger.
        let constraints = (*(*table).rd_att).constr.as_ref();
        if constraints.is_some_and(|constraints| constraints.has_generated_stored) {
            let mut target = pg_sys::ResultRelInfo::default();
            pg_sys::InitResultRelInfo(&mut target, table, 0, null_mut(), 0);
            let command = pg_sys::CmdType::CMD_INSERT;
            pg_sys::ExecComputeStoredGenerated(&mut target, state, slot, command);
        }

        // The INSERT holds this lock on each index already.
        let found = OpenRelation::from_pg(table)
            .indices(pg_sys::RowExclusiveLock as _)
            .filter_map(|index| search(table, index.as_ptr(), state, wanted))
            .collect();

        pg_sys::MemoryContextSwitchTo(caller);
        pg_sys::ExecResetTupleTable((*state).es_tupleTable, false);
        pg_sys::FreeExecutorState(state);
        found
    }
}

/// # Safety
/// `index` is an open index of `table`. The scan tuple of the per-tuple context of `state` is a row
/// of that table, to which the columns in `wanted` belong. There is an active snapshot.
unsafe fn search(
    table: pg_sys::Relation,
    index: pg_sys::Relation,
    state: *mut pg_sys::EState,
    wanted: ConflictSearch,
) -> Option<Conflict> {
    // SAFETY: the calls and the scan keys are those of ExecCheckIndexConstraints and
    // check_exclusion_or_unique_constraint. An index has at most INDEX_MAX_KEYS columns, and
    // BuildIndexInfo or BuildSpeculativeIndexInfo gives it an operator for each key column. Only the
    // GiST index of a key WITHOUT OVERLAPS asks for a recheck. Such a key has no expression, so
    // `slot_getattr` gets only the numbers of plain columns.
    unsafe {
        let form = &*(*index).rd_index;
        let columns = form.indkey.values.as_slice(form.indnkeyatts as usize);
        let mut used = columns_of_key(index);
        let compared = match wanted {
            ConflictSearch::SameValue(column) if !used.is_empty() && columns[0] != 0 => {
                Some(column)
            }
            ConflictSearch::KeysWith(any) if used.iter().any(|one| any.contains(one)) => None,
            _ => return None,
        };
        used.extend(compared.map(|column| column.number));

        let info = pg_sys::BuildIndexInfo(index);
        let context = (*state).es_per_tuple_exprcontext;
        let predicate = pg_sys::ExecPrepareQual((*info).ii_Predicate, state);
        if !pg_sys::ExecQual(predicate, context) {
            return None;
        }

        let mut values = [pg_sys::Datum::null(); MAX_KEYS];
        let mut nulls = [false; MAX_KEYS];
        let row = (*context).ecxt_scantuple;
        pg_sys::FormIndexDatum(info, row, state, values.as_mut_ptr(), nulls.as_mut_ptr());
        let count = (*info).ii_NumIndexKeyAttrs;
        if !form.indnullsnotdistinct && nulls[..count as usize].contains(&true) {
            return None;
        }

        // A key WITHOUT OVERLAPS is an exclusion constraint, whose operators `info` has already.
        let (strategies, functions) = if form.indisexclusion {
            ((*info).ii_ExclusionStrats, (*info).ii_ExclusionProcs)
        } else {
            pg_sys::BuildSpeculativeIndexInfo(index, info);
            ((*info).ii_UniqueStrats, (*info).ii_UniqueProcs)
        };
        let mut keys = vec![pg_sys::ScanKeyData::default(); count as usize];
        for (i, key) in keys.iter_mut().enumerate() {
            let null_search = pg_sys::SK_ISNULL | pg_sys::SK_SEARCHNULL;
            pg_sys::ScanKeyEntryInitialize(
                key,
                if nulls[i] { null_search as i32 } else { 0 },
                i as i16 + 1,
                *strategies.add(i),
                pg_sys::InvalidOid,
                *(*index).rd_indcollation.add(i),
                *functions.add(i),
                values[i],
            );
        }

        let stored = pg_sys::table_slot_create(table, &raw mut (*state).es_tupleTable);
        let scan = pg_sys::index_beginscan(
            table,
            index,
            pg_sys::GetActiveSnapshot(),
            #[cfg(not(any(feature = "pg15", feature = "pg16", feature = "pg17")))]
            null_mut(),
            count,
            0,
            #[cfg(feature = "pg19")]
            0,
        );
        pg_sys::index_rescan(scan, keys.as_mut_ptr(), count, null_mut(), 0);
        let forward = pg_sys::ScanDirection::ForwardScanDirection;
        let value_in = |slot, column: i16| {
            let mut is_null = false;
            let value = pg_sys::slot_getattr(slot, column.into(), &mut is_null);
            (!is_null).then_some(value)
        };
        let matches = |(key, column): (&pg_sys::ScanKeyData, &i16)| {
            value_in(stored, *column).is_some_and(|value| {
                let function = key.sk_func.fn_oid;
                pg_sys::OidFunctionCall2Coll(function, key.sk_collation, value, key.sk_argument)
                    .value()
                    != 0
            })
        };

        // A period can overlap several rows, and its index can also return rows that do not match.
        let has_same = |column: StoredColumn| {
            is_same(
                column,
                value_in(row, column.number),
                value_in(stored, column.number),
            )
        };
        let mut is_found = false;
        while !is_found && pg_sys::index_getnext_slot(scan, forward, stored) {
            is_found = compared.is_none_or(has_same)
                && (!(*scan).xs_recheck || zip(&keys, columns).all(matches));
        }
        let text = |column: &i16| {
            let type_oid = pg_sys::get_atttype((*table).rd_id, *column);
            value_in(stored, *column).map(|value| record::output(value, type_oid))
        };
        let conflict = is_found.then(|| Conflict {
            row: (*stored).tts_tid,
            values: used.iter().map(text).collect(),
            columns: used,
        });
        pg_sys::index_endscan(scan);
        conflict
    }
}
