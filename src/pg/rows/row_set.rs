//! Sets of rows that SQL reads by a name: transition tables, and rows that were copied out of them
//! as bytes.

use super::varlena_bytes;
use crate::pg::OpenRelation;
use crate::pg::catalog::{self, Column};
use crate::pg::query::Connection;
use crate::pg::rows::row::{StoredColumn, is_same};
use pgrx::datum::DatumWithOid;
use pgrx::{PgTrigger, pg_sys};

/// Rows of one table.
pub struct RowSet {
    store: *mut pg_sys::Tuplestorestate,
    pub table: OpenRelation,
    is_own: bool,
}

/// The rows that statements removed and added. An UPDATE does both. No set is empty.
#[derive(Default)]
pub struct RowChanges {
    pub old: Option<RowSet>,
    pub new: Option<RowSet>,
    /// Buffered rows of other tables, such as a rollup's parent rows that need a recount.
    pub others: Vec<RowSet>,
}

impl RowChanges {
    /// Returns the transition tables of a running trigger.
    pub fn of(trigger: &PgTrigger) -> RowChanges {
        let data = trigger.trigger_data();
        let set = |store: *mut pg_sys::Tuplestorestate| {
            let set = (!store.is_null()).then(|| RowSet {
                store,
                // SAFETY: the relation of a trigger is open while the trigger runs.
                table: unsafe { OpenRelation::from_pg(data.tg_relation) },
                is_own: false,
            });
            set.filter(|set| set.count() > 0)
        };
        RowChanges {
            old: set(data.tg_oldtable),
            new: set(data.tg_newtable),
            others: Vec::new(),
        }
    }

    /// Returns the number of old and new rows.
    pub fn count(&self) -> i64 {
        self.old.iter().chain(&self.new).map(RowSet::count).sum()
    }

    /// Checks whether these are the rows of an UPDATE that changed none of `columns`. A compressed
    /// or out-of-line value counts as changed.
    pub fn leaves_unchanged(&self, columns: &[StoredColumn]) -> bool {
        let (Some(old), Some(new)) = (&self.old, &self.new) else {
            return false;
        };

        // SAFETY: both stores hold equally many rows of the table with these columns, and each row
        // stays in its slot until the next is read.
        let compare = |before, after| unsafe {
            let next =
                |set: &RowSet, slot| pg_sys::tuplestore_gettupleslot(set.store, true, false, slot);
            let is_kept = |column: &StoredColumn| {
                let [a, b] = [before, after].map(|slot| attribute(slot, column.number));
                // Treat compressed and out-of-line values as changed. Detoasting them for each row
                // would use up memory.
                let is_packed =
                    |value: pg_sys::Datum| varlena_bytes::is_toasted(value.cast_mut_ptr());
                !(column.length == -1 && a.into_iter().chain(b).any(is_packed))
                    && is_same(*column, a, b)
            };

            while next(old, before) && next(new, after) {
                pgrx::check_for_interrupts();
                if !columns.iter().all(is_kept) {
                    return false;
                }
            }
            true
        };

        old.count() == new.count()
            && old.with_slot(|before| new.with_slot(|after| compare(before, after)))
    }
}

impl RowSet {
    /// Returns an empty set, which moves to a temporary file beyond `work_mem`.
    pub(in crate::pg) fn new(table: OpenRelation) -> RowSet {
        RowSet {
            // SAFETY: `drop` or the transaction's abort frees the store.
            store: unsafe { pg_sys::tuplestore_begin_heap(false, false, pg_sys::work_mem) },
            table,
            is_own: true,
        }
    }

    /// Adds rows that a [`Copier`] made for this table.
    pub(in crate::pg) fn add(&mut self, mut bytes: &[u8]) {
        let mut aligned = Vec::<u64>::new();
        while let Some((length, rest)) = bytes.split_first_chunk() {
            let length = u32::from_ne_bytes(*length);
            let (row, rest) = rest.split_at(length as usize);
            aligned.resize(row.len().div_ceil(8), 0);
            // SAFETY: the buffer has room for the row, which is a heap tuple. The store copies it.
            unsafe {
                std::ptr::copy_nonoverlapping(row.as_ptr(), aligned.as_mut_ptr().cast(), row.len());
                let mut tuple = pg_sys::HeapTupleData {
                    t_len: length,
                    t_data: aligned.as_mut_ptr().cast(),
                    ..Default::default()
                };
                pg_sys::tuplestore_puttuple(self.store, &mut tuple);
            }
            bytes = rest;
        }
    }

    pub fn count(&self) -> i64 {
        // SAFETY: the store lives as long as this value.
        unsafe { pg_sys::tuplestore_tuple_count(self.store) }
    }

    /// Makes the rows readable under a name. The set must outlive the connection.
    pub fn register(&self, _connected: &Connection, name: &str) {
        // SAFETY: SPI is connected, so the name and the description live as long as the connection.
        unsafe {
            let size = size_of::<pg_sys::EphemeralNamedRelationData>();
            let relation = pg_sys::palloc0(size).cast::<pg_sys::EphemeralNamedRelationData>();
            (*relation).md.name = pg_sys::pnstrdup(name.as_ptr().cast(), name.len());
            if self.is_own {
                // Copied rows have NULLs in NOT NULL columns. JIT-compiled code trusts that
                // constraint, and would read the later columns at wrong offsets. The copy of a
                // descriptor has no constraints.
                (*relation).md.tupdesc = pg_sys::CreateTupleDescCopy((*self.table.as_ptr()).rd_att)
            } else {
                (*relation).md.reliddesc = self.table.oid()
            }
            (*relation).md.enrtype = pg_sys::EphemeralNameRelationType::ENR_NAMED_TUPLESTORE;
            (*relation).md.enrtuples = self.count() as f64;
            (*relation).reldata = self.store.cast();
            pg_sys::SPI_register_relation(relation);
        }
    }

    /// Runs `work` with the values of some columns in the first row.
    pub fn with_first_row<T>(
        &self,
        columns: &[Column],
        work: impl FnOnce(&[DatumWithOid]) -> T,
    ) -> T {
        // SAFETY: the slot holds a row of the table while `work` runs, and each value has its
        // column's type.
        self.with_slot(|slot| unsafe {
            let has_row = pg_sys::tuplestore_gettupleslot(self.store, true, true, slot);
            let value = |column: &Column| {
                let value = has_row.then(|| attribute(slot, column.number)).flatten();
                DatumWithOid::new(value, column.type_oid)
            };
            work(&columns.iter().map(value).collect::<Vec<_>>())
        })
    }

    /// Passes each row to `keep`, as bytes.
    pub(in crate::pg) fn copy(&self, copier: &Copier, mut keep: impl FnMut(&[u8])) {
        // SAFETY: the store holds rows of the table that the copier reads.
        self.with_slot(|slot| unsafe {
            while pg_sys::tuplestore_gettupleslot(self.store, true, false, slot) {
                pgrx::check_for_interrupts();
                keep(&copier.copy(slot));
            }
        });
    }

    /// Runs `work` with an empty slot, and with the store before its first row.
    fn with_slot<T>(&self, work: impl FnOnce(*mut pg_sys::TupleTableSlot) -> T) -> T {
        // SAFETY: the table is open. After an ERROR the transaction's abort releases the slot.
        unsafe {
            let kind = &raw const pg_sys::TTSOpsMinimalTuple;
            let slot = pg_sys::MakeSingleTupleTableSlot((*self.table.as_ptr()).rd_att, kind);
            pg_sys::tuplestore_select_read_pointer(self.store, 0);
            pg_sys::tuplestore_rescan(self.store);
            let result = work(slot);
            pg_sys::ExecDropSingleTupleTableSlot(slot);
            result
        }
    }
}

impl Drop for RowSet {
    fn drop(&mut self) {
        if self.is_own && !std::thread::panicking() {
            // SAFETY: `new` made the store, and no statement reads it any more.
            unsafe { pg_sys::tuplestore_end(self.store) };
        }
    }
}

/// Copies some columns of a table's rows into rows of the same table, or of the partitioned table
/// above it. The other columns are NULL.
pub(in crate::pg) struct Copier {
    to: OpenRelation,
    /// Each column's number in the source, and the column in the copy.
    pub columns: Vec<(i16, StoredColumn)>,
}

impl Copier {
    pub fn new(from: &OpenRelation, to: pg_sys::Oid, columns: &[String]) -> Copier {
        let to = if to == from.oid() {
            // SAFETY: the relation is open, so it exists and is locked. Locking it again would cost
            // more than to copy a row.
            unsafe { OpenRelation::open(to) }
        } else {
            catalog::open(to)
        };
        let column = |name: &String| {
            let copy = catalog::stored_column(&catalog::column(&to, name));
            (catalog::column(from, name).number, copy)
        };
        let columns = columns.iter().map(column).collect();
        Copier { to, columns }
    }

    /// Copies the new row of an AFTER ROW trigger on the table that this copier reads.
    pub fn copy_new_row(&self, trigger: &PgTrigger) -> Vec<u8> {
        let data = trigger.trigger_data();
        let slot = if data.tg_newslot.is_null() {
            data.tg_trigslot
        } else {
            data.tg_newslot
        };
        // SAFETY: the slots of a row trigger hold rows of its table.
        unsafe { self.copy(slot) }
    }

    /// Returns the copy's length and its bytes. The copy refers to no TOAST table.
    ///
    /// # Safety
    /// The slot holds a row of the source.
    unsafe fn copy(&self, slot: *mut pg_sys::TupleTableSlot) -> Vec<u8> {
        // SAFETY: both arrays have an entry for each column of the descriptor. Only fresh copies
        // are freed.
        unsafe {
            let count = self.to.tuple_desc().len();
            let (mut values, mut nulls) = (vec![pg_sys::Datum::null(); count], vec![true; count]);
            let mut fetched = Vec::new();
            for (from, to) in &self.columns {
                let Some(mut value) = attribute(slot, *from) else {
                    continue;
                };
                if to.length == -1 {
                    let whole = pg_sys::pg_detoast_datum_packed(value.cast_mut_ptr());
                    fetched.extend((whole != value.cast_mut_ptr()).then_some(whole));
                    value = whole.into();
                }
                let place = to.number as usize - 1;
                (values[place], nulls[place]) = (value, false);
            }

            let tuple = pg_sys::heap_form_tuple(
                (*self.to.as_ptr()).rd_att,
                values.as_mut_ptr(),
                nulls.as_mut_ptr(),
            );
            let length = (*tuple).t_len;
            let row = std::slice::from_raw_parts((*tuple).t_data.cast::<u8>(), length as usize);
            let bytes = [&length.to_ne_bytes(), row].concat();
            pg_sys::heap_freetuple(tuple);
            fetched
                .into_iter()
                .for_each(|one| pg_sys::pfree(one.cast()));
            bytes
        }
    }
}

/// Returns the value of a column, unless it is NULL. It lives as long as the slot holds the row.
///
/// # Safety
/// The slot holds a row in which the column is.
unsafe fn attribute(slot: *mut pg_sys::TupleTableSlot, number: i16) -> Option<pg_sys::Datum> {
    let i = number as usize - 1;
    // SAFETY: the arrays of a slot have an entry for each column that was deformed.
    unsafe {
        if (*slot).tts_nvalid < number {
            pg_sys::slot_getsomeattrs_int(slot, number.into());
        }
        (!*(*slot).tts_isnull.add(i)).then(|| *(*slot).tts_values.add(i))
    }
}
