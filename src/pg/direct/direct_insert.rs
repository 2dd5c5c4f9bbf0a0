//! Repeats an INSERT of one row without starting an executor, if the statement and its table are
//! [plain](crate::pg::direct::plain): they run only PostgreSQL's built-in code. PostgreSQL plans
//! the statement, with the table's defaults, and the planned row is compiled once.

use crate::pg::catalog;
use crate::pg::catalog::trigger_cache::Cached;
use crate::pg::context::{SAFE_SEARCH_PATH, with_settings};
use crate::pg::direct::cached_state::CachedState;
use crate::pg::direct::open_table::{self, Described, OpenTable};
use crate::pg::direct::plain::{Author, is_plain};
use crate::pg::query::parameter_list;
use crate::pg::rows::row::StoredColumn;
use crate::pg::rows::sent_rows::{SendMethod, SentRow, send};
use crate::pg::trees::nodes::is_a;
use crate::pg::unguarded;
use crate::pg::utf8;
use pgrx::PgList;
use pgrx::datum::DatumWithOid;
use pgrx::pg_sys::{self, NodeTag, Oid};
use std::ptr::null_mut;
use std::rc::Rc;

pub struct DirectInsert {
    table: Oid,
    own_triggers: &'static [&'static str],
    sql: String,
    parameters: Vec<Oid>,
    compiled: CachedState<Compiled>,
}

struct Compiled {
    /// The table as it was when the statement was planned.
    table: Rc<Cached<Described>>,
    memory: pg_sys::MemoryContext,
    /// Computes the row, if the statement is plain.
    row: Option<*mut pg_sys::ProjectionInfo>,
}

/// An INSERT that can run, since its table is open and plain. After an ERROR, the abort releases
/// what [`Ready::close`] would.
pub struct Ready<'a> {
    insert: &'a DirectInsert,
    table: OpenTable,
    compiled: Compiled,
    row: *mut pg_sys::ProjectionInfo,
}

impl DirectInsert {
    /// `sql` inserts into `table`. Triggers that call the extension's functions `own_triggers` will
    /// not fire, so the caller must do their work.
    pub fn new(
        table: Oid,
        own_triggers: &'static [&'static str],
        sql: String,
        parameters: &[Oid],
    ) -> DirectInsert {
        DirectInsert {
            table,
            own_triggers,
            sql,
            parameters: parameters.to_vec(),
            compiled: CachedState::default(),
        }
    }

    /// Opens the table and compiles the statement if necessary. Returns `None` if it must run as
    /// SQL, for example so that PostgreSQL reports a missing privilege.
    pub fn ready(&self) -> Option<Ready<'_>> {
        let table = open_table::lock(self.table, self.own_triggers);
        if !table.allows_direct_insert() {
            return None;
        }
        let compiled = match self.compiled.take() {
            Some(compiled) if Rc::ptr_eq(&compiled.table, &table) => compiled,
            _ => with_settings(&[SAFE_SEARCH_PATH], || self.compile(table)),
        };
        let Some(row) = compiled.row else {
            self.keep(compiled);
            return None;
        };
        Some(Ready {
            insert: self,
            table: OpenTable::open(compiled.table.clone()),
            compiled,
            row,
        })
    }

    fn compile(&self, table: Rc<Cached<Described>>) -> Compiled {
        let relation = catalog::open(self.table);
        // SAFETY: the planned row has a value of the right type for each column of the table. It is
        // copied, with the table's description, into the memory in which it is compiled.
        unsafe {
            let columns = self.planned_row();

            let memory = pg_sys::AllocSetContextCreateExtended(
                pg_sys::CurrentMemoryContext,
                c"community_core direct insert".as_ptr(),
                pg_sys::ALLOCSET_SMALL_MINSIZE as usize,
                pg_sys::ALLOCSET_SMALL_INITSIZE as usize,
                pg_sys::ALLOCSET_SMALL_MAXSIZE as usize,
            );

            let caller = pg_sys::MemoryContextSwitchTo(memory);
            let row = columns.map(|columns| {
                let columns = pg_sys::copyObjectImpl(columns.cast()).cast();
                let described = pg_sys::CreateTupleDescCopyConstr((*relation.as_ptr()).rd_att);
                let slot = pg_sys::MakeTupleTableSlot(
                    described,
                    &raw const pg_sys::TTSOpsHeapTuple,
                    #[cfg(feature = "pg19")]
                    0,
                );
                let context = pg_sys::CreateStandaloneExprContext();
                pg_sys::ExecBuildProjectionInfo(columns, context, slot, null_mut(), null_mut())
            });
            pg_sys::MemoryContextSwitchTo(caller);
            Compiled { table, memory, row }
        }
    }

    /// Returns the expression for each column of the table, if the plan is one plain row.
    fn planned_row(&self) -> Option<*mut pg_sys::List> {
        // SAFETY: the text is one INSERT into a table without rules, so it stays one query, whose
        // plan modifies the table.
        unsafe {
            let sql = utf8::to_server(&self.sql);
            let parsed = PgList::<pg_sys::RawStmt>::from_pg(pg_sys::pg_parse_query(sql)).head()?;
            let (types, count) = (self.parameters.as_ptr(), self.parameters.len() as i32);
            let queries =
                pg_sys::pg_analyze_and_rewrite_fixedparams(parsed, sql, types, count, null_mut());
            let query = PgList::<pg_sys::Query>::from_pg(queries).head()?;
            let planned = &*pg_sys::pg_plan_query(
                query,
                sql,
                0,
                null_mut(),
                #[cfg(feature = "pg19")]
                null_mut(),
            );

            let source = (*planned.planTree).lefttree;
            let is_one_row = planned.subplans.is_null()
                && is_a(source.cast(), NodeTag::T_Result)
                && (*source).lefttree.is_null()
                && (*source.cast::<pg_sys::Result>()).resconstantqual.is_null();
            (is_one_row && is_plain((*source).targetlist.cast(), Author::Engine))
                .then(|| (*source).targetlist)
        }
    }

    fn keep(&self, compiled: Compiled) {
        // SAFETY: the memory is that of `compiled` alone, whose slot is empty.
        unsafe { self.compiled.put(compiled.memory, compiled) };
    }
}

impl Ready<'_> {
    /// Inserts one row. The values in `replaced` override those that the statement computes. `read`
    /// receives the columns listed in `sent`, in their binary send format.
    pub fn run(
        &self,
        arguments: &[DatumWithOid],
        replaced: impl Iterator<Item = (StoredColumn, pg_sys::Datum)>,
        sent: &[(i16, SendMethod)],
        read: impl FnOnce(SentRow),
    ) {
        let table = &self.table;
        let executor = &table.executor;
        // SAFETY: this is ExecProject, which fills the projection's slot, and compares the types of
        // the arguments with the plan's. The caller has read `replaced` and `sent` from the table
        // while it was locked.
        table.write_row(|| unsafe {
            let (state, context) = (&raw mut (*self.row).pi_state, (*self.row).pi_exprContext);
            let slot = (*state).resultslot;
            (*context).ecxt_param_list_info = parameter_list(arguments);
            // From 18 on, a projection has no result, and asserts that it gets no place for one.
            let mut is_null = false;
            let is_null = match pg_sys::PG_MAJORVERSION_NUM {
                ..18 => &raw mut is_null,
                _ => std::ptr::null_mut(),
            };
            pg_sys::ffi::pg_guard_ffi_boundary(|| {
                (*state)
                    .evalfunc
                    .map(|evaluate| evaluate(state, context, is_null))
            });

            for (column, value) in replaced {
                let place = column.number as usize - 1;
                *(*slot).tts_values.add(place) = value;
                *(*slot).tts_isnull.add(place) = false;
            }
            unguarded::ExecStoreVirtualTuple(slot);

            let row = send(slot, sent);
            table.choose_partial_indexes(slot);
            pg_sys::ExecSimpleRelationInsert(executor.target, executor.state, slot);
            read(row);
            pg_sys::ExecClearTuple(slot);
        });
    }

    /// Closes the table. Later commands see the rows.
    pub fn close(self) {
        self.table.close();
        self.insert.keep(self.compiled);
    }
}
