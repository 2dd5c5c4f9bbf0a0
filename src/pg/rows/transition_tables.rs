//! Makes transition tables readable in SQL, under the names in the trigger's REFERENCING clause.

use crate::pg::query::{self, Connection};
use crate::pg::unguarded;
use pgrx::pg_sys;
use pgrx::prelude::*;

/// Runs `work` with the transition tables of the trigger readable by name.
pub fn with_transition_tables<T>(trigger: &PgTrigger, work: impl FnOnce(&Connection) -> T) -> T {
    query::connect(|connection| {
        // SAFETY: SPI is connected, and the trigger's data outlives this connection. PostgreSQL
        // takes a mutable pointer but only reads it.
        unsafe {
            pg_sys::SPI_register_trigger_data(std::ptr::from_ref(trigger.trigger_data()).cast_mut())
        };
        work(connection)
    })
}

/// Returns how many rows the transition tables of the trigger have in all.
pub fn count_rows(trigger: &PgTrigger) -> i64 {
    let data = trigger.trigger_data();
    let tables = [data.tg_oldtable, data.tg_newtable].into_iter();
    tables
        .filter(|table| !table.is_null())
        // SAFETY: the transition tables live as long as the trigger runs.
        .map(|table| unsafe { unguarded::tuplestore_tuple_count(table) })
        .sum()
}

/// Checks whether an UPDATE has an old row without a new one. That happens if a row moves out of
/// its partition, and a BEFORE INSERT trigger of the new partition returns NULL.
pub fn has_unpaired_row(trigger: &PgTrigger) -> bool {
    let data = trigger.trigger_data();
    // SAFETY: the transition tables live as long as the trigger runs.
    let count = |table| unsafe { unguarded::tuplestore_tuple_count(table) };
    !data.tg_oldtable.is_null()
        && !data.tg_newtable.is_null()
        && count(data.tg_oldtable) != count(data.tg_newtable)
}

/// Fills the slot's arrays of values and NULL flags. A table may have no columns.
///
/// # Safety
/// The slot holds a row.
pub(in crate::pg) unsafe fn read_values(slot: *mut pg_sys::TupleTableSlot) {
    // SAFETY: the caller guarantees that the slot holds a row.
    unsafe {
        let count = (*(*slot).tts_tupleDescriptor).natts;
        if i32::from((*slot).tts_nvalid) < count {
            pg_sys::slot_getsomeattrs_int(slot, count);
        }
    }
}

/// Moves to the start of a transition table without disturbing its other readers. Returns the
/// new read pointer, which is selected, and a slot for the rows.
///
/// # Safety
/// `rows` is a transition table of the trigger.
pub(in crate::pg) unsafe fn start_reading(
    trigger: &PgTrigger,
    rows: *mut pg_sys::Tuplestorestate,
) -> (i32, *mut pg_sys::TupleTableSlot) {
    // SAFETY: the trigger's relation is open, and the table lives as long as the trigger runs.
    unsafe {
        let pointer = pg_sys::tuplestore_alloc_read_pointer(rows, pg_sys::EXEC_FLAG_REWIND as i32);
        pg_sys::tuplestore_select_read_pointer(rows, pointer);
        pg_sys::tuplestore_rescan(rows);
        let descriptor = (*trigger.trigger_data().tg_relation).rd_att;
        let slot =
            pg_sys::MakeSingleTupleTableSlot(descriptor, &raw const pg_sys::TTSOpsMinimalTuple);
        (pointer, slot)
    }
}
