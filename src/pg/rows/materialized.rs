//! Returns the rows of a set-returning function in one tuplestore, under the description that the
//! executor has already built. pgrx's `TableIterator` reads that description from the catalog again
//! in each call.
//!
//! This is needed until pgrx uses the executor's description. The test is
//! `a_history_is_returned_in_every_position_of_a_query`.

use crate::error;
use crate::pg::unwinding::holders::LeftToAbort;
use pgrx::callconv::RetAbi;
use pgrx::pg_sys::SetFunctionReturnMode::{SFRM_Materialize, SFRM_Materialize_Random};
use pgrx::pgrx_sql_entity_graph::metadata::{
    ArgumentError, ReturnsError, ReturnsRef, SqlMappingRef, SqlTranslatable, TypeOrigin,
};
use pgrx::{IntoHeapTuple, PgMemoryContexts, iter, pg_sys};

/// `#[pg_extern]` recognizes a table result by the name of this type.
pub struct TableIterator<'a, Row>(iter::TableIterator<'a, Row>);

impl<'a, Row: 'a> TableIterator<'a, Row> {
    pub fn new(rows: impl Iterator<Item = Row> + 'a) -> Self {
        TableIterator(iter::TableIterator::new(rows))
    }
}

// SAFETY: the function is called once, and follows the protocol of SFRM_Materialize in execSRF.c.
unsafe impl<Row: IntoHeapTuple> RetAbi for TableIterator<'_, Row> {
    type Item = Row;
    type Ret = Self;

    fn to_ret(self) -> Self {
        self
    }

    unsafe fn box_ret_in_fcinfo(call: pg_sys::FunctionCallInfo, rows: Self) -> pg_sys::Datum {
        // SAFETY: `expectedDesc` has the function's OUT parameters, which were declared from `Row`.
        // The tuplestore lives in the query's memory, copies each row, and is ended by the
        // executor. `setDesc` may stay NULL.
        unsafe {
            let result = (*call).resultinfo.cast::<pg_sys::ReturnSetInfo>().as_mut();
            let Some(result) = result.filter(|result| {
                result.type_ == pg_sys::NodeTag::T_ReturnSetInfo
                    && result.allowedModes & SFRM_Materialize as i32 != 0
                    && !result.expectedDesc.is_null()
            }) else {
                error::raise(error::set_not_accepted())
            };

            let is_scrollable = result.allowedModes & SFRM_Materialize_Random as i32 != 0;
            let mut of_row = LeftToAbort::new(PgMemoryContexts::new("community_core returned row"));
            let caller = pg_sys::MemoryContextSwitchTo((*result.econtext).ecxt_per_query_memory);
            result.returnMode = SFRM_Materialize;
            result.setResult =
                pg_sys::tuplestore_begin_heap(is_scrollable, false, pg_sys::work_mem);

            pg_sys::MemoryContextSwitchTo(of_row.value());
            for row in rows.0 {
                pgrx::check_for_interrupts();
                let tuple = row.into_heap_tuple(result.expectedDesc);
                pg_sys::tuplestore_puttuple(result.setResult, tuple);
                of_row.reset();
            }
            pg_sys::MemoryContextSwitchTo(caller);
        }
        pg_sys::Datum::null()
    }

    unsafe fn move_into_fcinfo_fcx(self, _: pg_sys::FunctionCallInfo) {}

    unsafe fn fill_fcinfo_fcx(&self, _: pg_sys::FunctionCallInfo) {}
}

// SAFETY: the rows are those of the wrapped iterator.
unsafe impl<'a, Row> SqlTranslatable for TableIterator<'a, Row>
where
    iter::TableIterator<'a, Row>: SqlTranslatable,
{
    const TYPE_IDENT: &'static str = iter::TableIterator::<Row>::TYPE_IDENT;
    const TYPE_ORIGIN: TypeOrigin = iter::TableIterator::<Row>::TYPE_ORIGIN;
    const ARGUMENT_SQL: Result<SqlMappingRef, ArgumentError> = Err(ArgumentError::Table);
    const RETURN_SQL: Result<ReturnsRef, ReturnsError> = iter::TableIterator::<Row>::RETURN_SQL;
}
