//! Inserts many rows into a feature's own table, a page at a time as COPY does. One prepared INSERT
//! for each row would dominate a benchmark's first build. That remains the fallback for a table
//! that is not [plain](super::plain), which means that writing it can run a user's code.
//!
//! The test is `a_first_build_keeps_the_rules_of_its_tables`.

use super::index_entries::insert_index_entries;
use crate::error;
use crate::pg::catalog::{self, lookup};
use crate::pg::direct::open_table::{self, ColumnLayout, Executor, OpenTable};
use crate::pg::query::{self, Statement};
use crate::pg::rows::column_default::{ColumnDefault, DefaultEvaluator};
use pgrx::datum::DatumWithOid;
use pgrx::pg_sys::{self, Oid, TupleTableSlot};
use std::ptr::null_mut;
use std::rc::Rc;

/// A batch fills a few pages, and stays in the processor's cache.
const ROWS_PER_BATCH: usize = 200;
/// REINDEX has a fixed cost, such as for a new file, that fewer rows do not make up for.
const FEWEST_ROWS_FOR_REINDEX: usize = 2_000;

enum IndexTiming {
    WithEachRow,
    Afterwards,
}

/// Inserts a row for each item. `values` gives the columns `names`, and runs in memory that is
/// freed with each batch.
pub fn insert_all<'a, T, const COLUMNS: usize>(
    table: Oid,
    names: &'static [&'static str; COLUMNS],
    items: &[T],
    values: impl Fn(&T) -> [DatumWithOid<'a>; COLUMNS],
) {
    insert(table, names, items, values, IndexTiming::WithEachRow);
}

/// Works like [`insert_all`] for an empty table. If this transaction has created the table, its
/// indexes are built after the rows, which is faster. No other session can be using them then.
pub fn fill<'a, T, const COLUMNS: usize>(
    table: Oid,
    names: &'static [&'static str; COLUMNS],
    items: &[T],
    values: impl Fn(&T) -> [DatumWithOid<'a>; COLUMNS],
) {
    let timing = if items.len() < FEWEST_ROWS_FOR_REINDEX {
        IndexTiming::WithEachRow
    } else {
        IndexTiming::Afterwards
    };
    insert(table, names, items, values, timing);
}

fn insert<'a, T, const COLUMNS: usize>(
    table: Oid,
    names: &'static [&'static str; COLUMNS],
    items: &[T],
    values: impl Fn(&T) -> [DatumWithOid<'a>; COLUMNS],
    timing: IndexTiming,
) {
    let described = open_table::lock(table, &[]);
    if !described.allows_direct_insert() {
        return insert_each(table, names, items, values);
    }

    let insert = BulkInsert::of(table, OpenTable::open(described), names);
    let skipped = match timing {
        IndexTiming::WithEachRow => Vec::new(),
        IndexTiming::Afterwards => insert.table.skip_new_indexes(),
    };
    for batch in items.chunks(ROWS_PER_BATCH) {
        let evaluator = DefaultEvaluator::new();
        let rows = batch
            .iter()
            .map(|item| insert.row(&values(item), &evaluator));
        insert
            .table
            .write_row(|| insert.store(&mut rows.collect::<Vec<_>>()));
    }
    insert.table.close();

    for index in skipped.into_iter().filter_map(lookup::RelationName::of) {
        query::execute_ddl(&format!("REINDEX INDEX {index}"));
    }
}

fn insert_each<'a, T, const COLUMNS: usize>(
    table: Oid,
    names: &[&str; COLUMNS],
    items: &[T],
    values: impl Fn(&T) -> [DatumWithOid<'a>; COLUMNS],
) {
    let (table, names) = (
        catalog::qualified_name(&catalog::open(table)),
        names.join(", "),
    );
    let parameters = (1..=COLUMNS)
        .map(|number| format!("${number}"))
        .collect::<Vec<_>>()
        .join(", ");
    let sql = format!("INSERT INTO {table} ({names}) VALUES ({parameters})");

    let mut insert = None;
    for item in items {
        query::connect(|connection| {
            let row = values(item);
            let insert = insert.get_or_insert_with(|| Statement::like(&sql, &row));
            connection.execute(&*insert, &row)
        });
    }
}

/// An open, plain table.
struct BulkInsert {
    oid: Oid,
    table: OpenTable,
    layout: Rc<ColumnLayout>,
    /// The zero-based position and the default of each column that the caller omits.
    defaults: Vec<(usize, ColumnDefault)>,
}

/// A slot with a row of the table. It holds no pin, so resetting its memory context frees it.
#[repr(transparent)]
struct NewRow(*mut TupleTableSlot);

impl BulkInsert {
    fn of(oid: Oid, table: OpenTable, names: &'static [&'static str]) -> BulkInsert {
        let (layout, relation) = (table.layout(names), [catalog::open(oid)]);
        let default =
            |(place, name): &(usize, String)| (*place, ColumnDefault::of(&relation, name));
        BulkInsert {
            oid,
            table,
            defaults: layout.added.iter().map(default).collect(),
            layout,
        }
    }

    fn row(&self, values: &[DatumWithOid], evaluator: &DefaultEvaluator) -> NewRow {
        let written = values.iter().zip(&self.layout.written);
        let written = written.map(|(value, &(place, type_oid))| {
            if value.oid() != type_oid {
                self.refuse_type(place, value.oid());
            }
            (place, value.datum().map(|datum| datum.sans_lifetime()))
        });
        let defaults = self.defaults.iter();
        let defaults = defaults.map(|(place, default)| (*place, evaluator.value(default)));
        // SAFETY: the executor's description of the columns is a copy without a reference count.
        // The slot has a value and a flag for each column, and each value has its column's type.
        unsafe {
            let columns = (*self.table.executor.new).tts_tupleDescriptor;
            let slot = pg_sys::MakeTupleTableSlot(
                columns,
                &raw const pg_sys::TTSOpsVirtual,
                #[cfg(feature = "pg19")]
                0,
            );
            open_table::fill(slot, written.chain(defaults));
            NewRow(slot)
        }
    }

    fn refuse_type(&self, place: usize, wanted: Oid) -> ! {
        error::raise(error::retyped_own_column(
            &catalog::qualified_name(&catalog::open(self.oid)),
            &lookup::column_name(self.oid, place as i16 + 1).unwrap_or_default(),
            &catalog::type_name(wanted, -1),
        ))
    }

    fn store(&self, rows: &mut [NewRow]) {
        let (relation, Executor { state, target, .. }) =
            (self.table.relation, &self.table.executor);
        // SAFETY: these are the calls of CopyFrom and CopyMultiInsertBufferFlush for a table
        // without triggers and generated columns. A deferrable key has a trigger, so no index asks
        // for a later check. No call resets the rows' memory.
        unsafe {
            if !(*(*relation).rd_att).constr.is_null() {
                for NewRow(row) in &*rows {
                    pg_sys::ExecConstraints(*target, *row, *state);
                }
            }

            let (slots, count) = (rows.as_mut_ptr().cast(), rows.len() as i32);
            pg_sys::table_multi_insert(
                relation,
                slots,
                count,
                (**state).es_output_cid,
                0,
                null_mut(),
            );

            for NewRow(row) in rows {
                self.table.choose_partial_indexes(*row);
                insert_index_entries(*target, *row, *state, None);
            }
        }
    }
}
