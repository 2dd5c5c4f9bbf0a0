//! Reads the ON CONFLICT clause of the INSERT that has fired a BEFORE ROW trigger.
//!
//! PostgreSQL passes a trigger neither its statement nor the executor's state, and an executor hook
//! would miss the statement that loads this library. But the trigger runs in a child of the memory
//! context "ExecutorState", whose first allocation is the `EState`.
//!
//! The test is `an_upsert_with_a_new_protected_key_fails`.

use super::unique_conflict::columns_of_key;
use crate::pg::OpenRelation;
use crate::pg::catalog::lookup;
use crate::pg::trees::nodes::is_a;
use pgrx::PgList;
use pgrx::pg_sys::{self, NodeTag, Oid};

/// Returns one of the `replaced` columns if the running upsert has sent a value for it, and can
/// conflict only on keys with a replaced column. A repetition of that upsert cannot find its row.
///
/// `tables` are the trigger's table, to which the column numbers belong, and its ancestors. Call
/// this only in a BEFORE INSERT row trigger.
pub fn sent_key(tables: &[Oid], replaced: &[i16]) -> Option<String> {
    if replaced.is_empty() {
        return None;
    }

    // SAFETY: the state and its plan outlive the trigger. COPY has no plan. A ModifyTable is the top
    // of the plan or of a subplan, and `is_a` accepts the NULL of an unused subplan.
    unsafe {
        let state = executor_state()?;
        let statement = (*state).es_plannedstmt.as_ref()?;
        let subplans = PgList::<pg_sys::Plan>::from_pg(statement.subplans);
        let plans = subplans.iter_ptr().chain([statement.planTree]);
        plans
            .filter(|plan| is_a(plan.cast(), NodeTag::T_ModifyTable))
            .find_map(|plan| sent_key_of(&*plan.cast(), state, tables, replaced))
    }
}

/// Returns the state of the query whose trigger is running.
fn executor_state() -> Option<*mut pg_sys::EState> {
    // SAFETY: only CreateExecutorState gives a context this name, whose address is compared. It
    // allocates the EState first, in the block that begins with the context's header. So each such
    // context has its EState at the offset that the probe shows.
    unsafe {
        let probe = pg_sys::CreateExecutorState();
        let name = (*(*probe).es_query_cxt).name;
        let offset = probe.addr().wrapping_sub((*probe).es_query_cxt.addr());
        pg_sys::FreeExecutorState(probe);

        let mut context = pg_sys::CurrentMemoryContext;
        while context.as_ref()?.name != name {
            context = (*context).parent;
        }
        let state = context.wrapping_byte_add(offset).cast::<pg_sys::EState>();
        (is_a(state.cast(), NodeTag::T_EState) && (*state).es_query_cxt == context).then_some(state)
    }
}

/// # Safety
/// `plan` belongs to the running query of `state`.
unsafe fn sent_key_of(
    plan: &pg_sys::ModifyTable,
    state: *mut pg_sys::EState,
    tables: &[Oid],
    replaced: &[i16],
) -> Option<String> {
    if plan.onConflictAction == pg_sys::OnConflictAction::ONCONFLICT_NONE {
        return None;
    }

    // SAFETY: an INSERT has one result relation, which ExecInitModifyTable has opened and stored
    // under its index in the range table. The INSERT may take this lock on the table's indexes.
    unsafe {
        let index = PgList::<()>::from_pg(plan.resultRelations).get_int(0)?;
        let target = *(*state).es_result_relations.add(index as usize - 1);
        let table = OpenRelation::from_pg(target.as_ref()?.ri_RelationDesc);
        if !tables.contains(&table.oid()) {
            return None;
        }

        let listed = pg_sys::ExecGetInsertedCols(target, state);
        let replaced: Vec<_> = lookup::column_names(tables[0], replaced)
            .iter()
            .filter_map(|name| lookup::column_number(table.oid(), name))
            .collect();
        let is_sent = |number: &i16| {
            let member = i32::from(*number) - pg_sys::FirstLowInvalidHeapAttributeNumber;
            pg_sys::bms_is_member(member, listed)
                && !is_generated(plan.plan.lefttree, *number, row_of_values(&*target))
        };

        // ON CONFLICT DO NOTHING without a target has no arbiters, and uses every unique index.
        let arbiters = PgList::<()>::from_pg(plan.arbiterIndexes);
        let mut found = None;
        for index in table.indices(pg_sys::RowExclusiveLock as _) {
            let mut key = columns_of_key(index.as_ptr());
            let is_arbiter =
                arbiters.is_empty() || arbiters.iter_oid().any(|one| one == index.oid());
            if is_arbiter && !key.is_empty() {
                key.retain(|number| replaced.contains(number));
                if key.is_empty() {
                    return None;
                }
                found = found.or(key.into_iter().find(is_sent));
            }
        }
        lookup::column_name(table.oid(), found?)
    }
}

/// Returns the position of the trigger's row in a list of VALUES. It is unknown for DO NOTHING
/// without RETURNING, because only those other clauses have a pointer to the running plan.
///
/// # Safety
/// `target` is the result relation of a running INSERT.
unsafe fn row_of_values(target: &pg_sys::ResultRelInfo) -> Option<usize> {
    // SAFETY: ExecInitModifyTable builds both projections with its own state as the parent, whose
    // left child supplies one row at a time. The tag is checked before the cast.
    unsafe {
        let update = target.ri_onConflict.as_ref();
        let projection = update.and_then(|clause| clause.oc_ProjInfo.as_ref());
        let projection = projection.or(target.ri_projectReturning.as_ref())?;
        let source = projection.pi_state.parent.as_ref()?.lefttree;
        is_a(source.cast(), NodeTag::T_ValuesScanState)
            .then(|| (*source.cast::<pg_sys::ValuesScanState>()).curr_idx as usize)
    }
}

/// Checks whether the statement computes the column with a volatile function. ORMs write DEFAULT
/// for an omitted value, which the plan shows as a call such as `gen_random_uuid()`. In a list of
/// VALUES, any such row is enough if `row` is unknown.
///
/// # Safety
/// `source` is the plan below an INSERT, whose target list has the table's columns in order.
unsafe fn is_generated(source: *mut pg_sys::Plan, column: i16, row: Option<usize>) -> bool {
    // SAFETY: each tag is checked before its cast. A variable in the target list of a ValuesScan
    // has its position in each of the lists, counted from 1.
    unsafe {
        let Some(entry) = pg_sys::get_tle_by_resno((*source).targetlist, column).as_ref() else {
            return false;
        };
        let value = entry.expr.cast::<pg_sys::Node>();
        if !is_a(source.cast(), NodeTag::T_ValuesScan) || !is_a(value, NodeTag::T_Var) {
            return pg_sys::contain_volatile_functions(value);
        }

        let position = (*value.cast::<pg_sys::Var>()).varattno as usize;
        let rows = PgList::from_pg((*source.cast::<pg_sys::ValuesScan>()).values_lists);
        row.map_or(0..rows.len(), |row| row..row + 1)
            .filter_map(|row| PgList::from_pg(rows.get_ptr(row)?).get_ptr(position.wrapping_sub(1)))
            .any(|value| pg_sys::contain_volatile_functions(value))
    }
}
