//! Makes transition tables readable in SQL, under the names in the trigger's REFERENCING clause.

use crate::pg::rows::row::{Stored, is_same};
use pgrx::datum::DatumWithOid;
use pgrx::pg_sys;
use pgrx::prelude::*;
use pgrx::spi::SpiClient;

/// Runs `work` with the transition tables of the trigger readable by name.
pub fn with_transition_tables<T>(trigger: &PgTrigger, work: impl FnOnce(&mut SpiClient) -> T) -> T {
    Spi::connect_mut(|client| {
        // SAFETY: SPI is connected, and the trigger's data outlives this connection. PostgreSQL takes a
        // mutable pointer but only reads it.
        unsafe {
            pg_sys::SPI_register_trigger_data(std::ptr::from_ref(trigger.trigger_data()).cast_mut())
        };
        work(client)
    })
}

/// Returns how many rows the transition tables of the trigger have in all.
pub fn count_rows(trigger: &PgTrigger) -> i64 {
    let data = trigger.trigger_data();
    let tables = [data.tg_oldtable, data.tg_newtable].into_iter();
    tables
        .filter(|table| !table.is_null())
        // SAFETY: the transition tables live as long as the trigger runs.
        .map(|table| unsafe { pg_sys::tuplestore_tuple_count(table) })
        .sum()
}

/// Some columns of the one row that a statement changed.
pub struct OneRow<'a> {
    /// The old values, followed by the new ones.
    pub values: Vec<DatumWithOid<'a>>,
    /// The bytes of the largest value, uncompressed.
    pub largest: usize,
    /// Checks whether an UPDATE has left the bytes of each value as they were. Reads the values whole.
    pub is_unchanged: &'a dyn Fn() -> bool,
}

/// Passes the first row of the transition tables to `work`. `columns` are those of the trigger's table as it is now.
pub fn with_one_row<T>(
    trigger: &PgTrigger,
    columns: &[Stored],
    work: impl FnOnce(OneRow) -> T,
) -> T {
    let data = trigger.trigger_data();
    let tables = [data.tg_oldtable, data.tg_newtable].into_iter();
    // SAFETY: a transition table holds rows of the trigger's relation. Each value has its column's type, and lies in a slot
    // that is dropped after `work`, or by the abort.
    unsafe {
        let slots = Vec::from_iter(tables.filter(|table| !table.is_null()).map(|rows| {
            let slot = start_reading(trigger, rows);
            pg_sys::tuplestore_gettupleslot(rows, true, false, slot);
            read_values(slot);
            slot
        }));
        let value = |slot: *mut pg_sys::TupleTableSlot, column: &Stored| {
            let place = column.number as usize - 1;
            (!*(*slot).tts_isnull.add(place)).then(|| *(*slot).tts_values.add(place))
        };
        let (mut values, mut largest) = (Vec::new(), 0);
        for &slot in &slots {
            for column in columns {
                let value = value(slot, column);
                if let (Some(value), -1) = (value, column.length) {
                    largest = largest.max(pg_sys::toast_raw_datum_size(value));
                }
                values.push(DatumWithOid::new(value, column.type_oid));
            }
        }
        let is_kept =
            |old, new, column: &Stored| is_same(*column, value(old, column), value(new, column));
        let result = work(OneRow {
            values,
            largest,
            is_unchanged: &|| matches!(slots[..], [old, new] if columns.iter().all(|one| is_kept(old, new, one))),
        });
        for slot in slots {
            pg_sys::ExecDropSingleTupleTableSlot(slot);
        }
        result
    }
}

/// Fills the slot's arrays of values and NULL flags. A table may have no columns.
///
/// # Safety
/// The slot holds a row.
pub(in crate::pg) unsafe fn read_values(slot: *mut pg_sys::TupleTableSlot) {
    // SAFETY: as the caller says.
    unsafe {
        let count = (*(*slot).tts_tupleDescriptor).natts;
        if i32::from((*slot).tts_nvalid) < count {
            pg_sys::slot_getsomeattrs_int(slot, count);
        }
    }
}

/// Moves to the start of a transition table without disturbing its other readers. Returns a slot for its rows.
///
/// # Safety
/// `rows` is a transition table of the trigger.
pub(in crate::pg) unsafe fn start_reading(
    trigger: &PgTrigger,
    rows: *mut pg_sys::Tuplestorestate,
) -> *mut pg_sys::TupleTableSlot {
    // SAFETY: the trigger's relation is open, and the table lives as long as the trigger runs.
    unsafe {
        let pointer = pg_sys::tuplestore_alloc_read_pointer(rows, pg_sys::EXEC_FLAG_REWIND as i32);
        pg_sys::tuplestore_select_read_pointer(rows, pointer);
        pg_sys::tuplestore_rescan(rows);
        let descriptor = (*trigger.trigger_data().tg_relation).rd_att;
        pg_sys::MakeSingleTupleTableSlot(descriptor, &raw const pg_sys::TTSOpsMinimalTuple)
    }
}
