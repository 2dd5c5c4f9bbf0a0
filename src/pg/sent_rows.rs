//! Reads the rows that a statement inserted as the bytes of their send functions, without SPI.

use crate::pg::transition_tables::start_reading;
use pgrx::prelude::*;
use pgrx::{PgMemoryContexts, varlena};
use std::borrow::Cow;

/// The way in which the values of a column become bytes.
#[derive(Clone, Copy, PartialEq)]
pub enum Sending {
    /// An integer of any size becomes 8 bytes.
    Integer(pg_sys::Oid),
    /// The send function of the column's type, which is one of PostgreSQL's own.
    Function(pg_sys::Oid),
}

/// Passes each row of the trigger's new transition table to `read`. `columns` has the number of each column in the trigger's
/// table as it is now.
pub fn each_new_row(
    trigger: &PgTrigger,
    columns: &[(i16, Sending)],
    mut read: impl FnMut(Vec<Option<Cow<[u8]>>>),
) {
    let data = trigger.trigger_data();
    let rows = data.tg_newtable;
    if rows.is_null() {
        return;
    }
    let mut of_row = PgMemoryContexts::new("community_core sent row");
    // SAFETY: the transition table holds rows of the trigger's relation, and other readers have pointers of their own. Each
    // function gets a value of its type. Its result lives in `of_row`, which is reset after `read` has dropped the bytes.
    unsafe {
        let descriptor = (*data.tg_relation).rd_att;
        let slot = start_reading(trigger, rows);
        while pg_sys::tuplestore_gettupleslot(rows, true, false, slot) {
            pgrx::check_for_interrupts!();
            pg_sys::slot_getsomeattrs_int(slot, (*descriptor).natts);
            let send = |&(number, sending): &(i16, Sending)| {
                let place = number as usize - 1;
                let value = *(*slot).tts_values.add(place);
                (!*(*slot).tts_isnull.add(place)).then(|| match sending {
                    Sending::Integer(type_oid) => {
                        integer(value, type_oid).to_be_bytes().to_vec().into()
                    }
                    Sending::Function(function) => {
                        varlena::varlena_to_byte_slice(pg_sys::OidSendFunctionCall(function, value))
                            .into()
                    }
                })
            };
            let caller = pg_sys::MemoryContextSwitchTo(of_row.value());
            let values = columns.iter().map(send).collect();
            pg_sys::MemoryContextSwitchTo(caller);
            read(values);
            of_row.reset();
        }
        pg_sys::ExecDropSingleTupleTableSlot(slot);
    }
}

fn integer(value: pg_sys::Datum, type_oid: pg_sys::Oid) -> i64 {
    match type_oid {
        pg_sys::INT2OID => (value.value() as i16).into(),
        pg_sys::INT4OID => (value.value() as i32).into(),
        _ => value.value() as i64,
    }
}
