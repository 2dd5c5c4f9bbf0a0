//! Reads the rows that a statement inserted as the bytes of their send functions, without SPI.

use crate::pg::rows::transition_tables::{read_values, start_reading};
use crate::pg::rows::{jsonb_format, varlena_bytes};
use crate::pg::unwinding::holders::LeftToAbort;
use pgrx::PgMemoryContexts;
use pgrx::prelude::*;
use std::borrow::Cow;

/// The way in which the values of a column become bytes.
#[derive(Clone, Copy, PartialEq)]
pub enum SendMethod {
    /// An integer of any size becomes 8 bytes.
    Integer(pg_sys::Oid),
    /// The stored bytes of a text, in a database whose encoding is UTF8.
    Text,
    /// The version byte 1 and the text of a `jsonb`, in a database whose encoding is UTF8.
    Jsonb,
    Uuid,
    /// The send function of the column's type, which is one of PostgreSQL's own.
    Function(pg_sys::Oid),
}

impl SendMethod {
    /// Returns the quickest way to the bytes that one of PostgreSQL's own send functions writes.
    pub fn like(function: pg_sys::Oid) -> SendMethod {
        // SAFETY: reads backend state.
        let is_utf8 = unsafe { pg_sys::GetDatabaseEncoding() } == pg_sys::pg_enc::PG_UTF8 as i32;
        match function.to_u32() {
            pg_sys::F_TEXTSEND | pg_sys::F_VARCHARSEND if is_utf8 => SendMethod::Text,
            pg_sys::F_JSONB_SEND if is_utf8 => SendMethod::Jsonb,
            pg_sys::F_UUID_SEND => SendMethod::Uuid,
            pg_sys::F_TIMESTAMPTZ_SEND | pg_sys::F_XID8SEND => SendMethod::Integer(pg_sys::INT8OID),
            _ => SendMethod::Function(function),
        }
    }
}

/// The bytes of each column. NULL is None.
pub type SentRow<'a> = Vec<Option<Cow<'a, [u8]>>>;

/// Passes each row of the trigger's new transition table to `read`. `columns` has the number of
/// each column in the trigger's table as it is now.
pub fn each_new_row(
    trigger: &PgTrigger,
    columns: &[(i16, SendMethod)],
    mut read: impl FnMut(SentRow),
) {
    let data = trigger.trigger_data();
    let rows = data.tg_newtable;
    if rows.is_null() {
        return;
    }

    let mut of_row = LeftToAbort::new(PgMemoryContexts::new("community_core sent row"));
    // SAFETY: the transition table holds rows of the trigger's relation, and other readers have
    // pointers of their own. The bytes live in the slot or in `of_row`, which is reset after `read`
    // has dropped them.
    unsafe {
        let (_, slot) = start_reading(trigger, rows);
        while pg_sys::tuplestore_gettupleslot(rows, true, false, slot) {
            pgrx::check_for_interrupts();
            read_values(slot);
            let caller = pg_sys::MemoryContextSwitchTo(of_row.value());
            let values = send(slot, columns);
            pg_sys::MemoryContextSwitchTo(caller);
            read(values);
            of_row.reset();
        }
        pg_sys::ExecDropSingleTupleTableSlot(slot);
    }
}

/// # Safety
/// All values of the slot are read, and `columns` describes them. The bytes live as long as both
/// the slot's row and the current memory context.
pub(in crate::pg) unsafe fn send<'a>(
    slot: *mut pg_sys::TupleTableSlot,
    columns: &[(i16, SendMethod)],
) -> SentRow<'a> {
    // SAFETY: each function gets a value of its type.
    let send = |&(number, sending): &(i16, SendMethod)| unsafe {
        let place = number as usize - 1;
        let value = *(*slot).tts_values.add(place);
        let sent = |function| {
            varlena_bytes::of(pg_sys::OidSendFunctionCall(function, value).into()).into()
        };
        (!*(*slot).tts_isnull.add(place)).then(|| match sending {
            SendMethod::Integer(type_oid) => integer(value, type_oid).to_be_bytes().to_vec().into(),
            SendMethod::Text => varlena_bytes::of(value).into(),
            SendMethod::Jsonb => jsonb_format::print(&[1], varlena_bytes::of(value))
                .map_or_else(|| sent(pg_sys::F_JSONB_SEND.into()), Cow::Owned),
            SendMethod::Uuid => std::slice::from_raw_parts(value.cast_mut_ptr::<u8>(), 16).into(),
            SendMethod::Function(function) => sent(function),
        })
    };
    columns.iter().map(send).collect()
}

pub(super) fn integer(value: pg_sys::Datum, type_oid: pg_sys::Oid) -> i64 {
    match type_oid {
        pg_sys::INT2OID => (value.value() as i16).into(),
        pg_sys::INT4OID => (value.value() as i32).into(),
        _ => value.value() as i64,
    }
}
