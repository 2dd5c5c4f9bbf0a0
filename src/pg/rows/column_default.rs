//! Evaluates the default of a column for each row, with a plan that is made once.

use crate::pg::OpenRelation;
use crate::pg::unwinding::garbage::{self, Garbage};
use pgrx::pg_sys;

pub enum ColumnDefault {
    /// NULL, or a value that is the same for each row.
    Constant(Option<pg_sys::Datum>),
    Expression(*mut pg_sys::Expr),
}

impl ColumnDefault {
    /// Plans the default of column `name`, from the first of `tables` that defines one, in the
    /// current memory context. A generated column gives NULL, because its expression reads a row,
    /// which a [`DefaultEvaluator`] lacks.
    pub fn of(tables: &[OpenRelation], name: &str) -> ColumnDefault {
        let columns: Vec<_> = tables
            .iter()
            .filter_map(|table| {
                let columns = table.tuple_desc();
                let column = columns.iter().find(|column| column.name() == name)?;
                Some((table, column))
            })
            .collect();

        let has_default =
            |column: &pg_sys::FormData_pg_attribute| column.atthasdef || column.attidentity != 0;
        let found = columns.iter().find(|(_, column)| has_default(column));
        // If no table defines a default, use the first column, whose domain may have one.
        let found = found.or(columns.first());
        let Some((relation, column)) = found.filter(|(_, column)| column.attgenerated == 0) else {
            return ColumnDefault::Constant(None);
        };

        // SAFETY: the relation is open and has the column. The planned tree belongs to this memory
        // context, and a Const node holds its value there.
        unsafe {
            let default = pg_sys::build_column_default(relation.as_ptr(), column.attnum.into());
            if default.is_null() {
                return ColumnDefault::Constant(None);
            }
            let planned = pg_sys::expression_planner(default.cast());
            if (*planned).type_ == pg_sys::NodeTag::T_Const {
                let constant = planned.cast::<pg_sys::Const>();
                return ColumnDefault::Constant(
                    (!(*constant).constisnull).then_some((*constant).constvalue),
                );
            }
            ColumnDefault::Expression(planned)
        }
    }
}

/// Evaluates defaults. The values live as long as the evaluator.
pub struct DefaultEvaluator(*mut pg_sys::EState);

impl DefaultEvaluator {
    pub fn new() -> DefaultEvaluator {
        // SAFETY: has no preconditions; `drop` frees it.
        DefaultEvaluator(unsafe { pg_sys::CreateExecutorState() })
    }

    pub fn value(&self, default: &ColumnDefault) -> Option<pg_sys::Datum> {
        let expression = match default {
            ColumnDefault::Constant(value) => return *value,
            ColumnDefault::Expression(expression) => *expression,
        };
        // SAFETY: the executor's state is alive and the expression is planned. A default refers to
        // no row, so an empty expression context is enough.
        unsafe {
            let caller = pg_sys::MemoryContextSwitchTo((*self.0).es_query_cxt);
            let state = pg_sys::ExecInitExpr(expression, std::ptr::null_mut());
            let mut is_null = false;
            let context = pg_sys::CreateExprContext(self.0);
            let value = pg_sys::ExecEvalExprSwitchContext(state, context, &mut is_null);
            pg_sys::MemoryContextSwitchTo(caller);
            (!is_null).then_some(value)
        }
    }
}

impl Drop for DefaultEvaluator {
    fn drop(&mut self) {
        if !std::thread::panicking() {
            // SAFETY: made by `new`, freed once. After an ERROR, the abort frees its memory.
            unsafe { pg_sys::FreeExecutorState(self.0) }
        }
    }
}

/// Memory that lives as long as this value, for what a trigger cache keeps.
pub struct OwnMemory(pg_sys::MemoryContext);

impl OwnMemory {
    pub fn new() -> OwnMemory {
        garbage::collect();
        // SAFETY: TopMemoryContext lives as long as the process; the name is a constant.
        OwnMemory(unsafe {
            pg_sys::AllocSetContextCreateInternal(
                pg_sys::TopMemoryContext,
                c"community_core trigger cache".as_ptr(),
                0,
                pg_sys::ALLOCSET_SMALL_INITSIZE as usize,
                pg_sys::ALLOCSET_SMALL_MAXSIZE as usize,
            )
        })
    }

    /// Runs `work` with this memory as the current memory context.
    pub fn within<T>(&self, work: impl FnOnce() -> T) -> T {
        // SAFETY: the context is alive; an ERROR resets the current context itself.
        let caller = unsafe { pg_sys::MemoryContextSwitchTo(self.0) };
        let result = work();
        // SAFETY: the caller's context outlives this call.
        unsafe { pg_sys::MemoryContextSwitchTo(caller) };
        result
    }
}

impl Drop for OwnMemory {
    fn drop(&mut self) {
        // SAFETY: made by `new`, deleted once.
        unsafe { garbage::free(Garbage::Memory(self.0)) }
    }
}
