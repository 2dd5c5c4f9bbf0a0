//! Hands the rows of a query to Rust, from SPI's buffer or directly from the executor.

use crate::error;
use crate::pg::limited::MemoryGrowth;
use crate::pg::rows::stored_jsonb::StoredJsonb;
use crate::pg::rows::{jsonb_format, varlena_bytes};
use crate::pg::unguarded;
use pgrx::PgTupleDesc;
use pgrx::array::Scalar;
use pgrx::datum::UnboxDatum;
use pgrx::prelude::*;
use std::ffi::CStr;

/// A row of a query's result. Columns count from 1.
pub struct Record<'a> {
    descriptor: pg_sys::TupleDesc,
    types: &'a [pg_sys::Oid],
    values: &'a [pg_sys::Datum],
    nulls: &'a [bool],
}

impl Record<'_> {
    /// Returns the value of a column, unless it is NULL.
    #[inline]
    pub fn get<T: FromDatum + IntoDatum + 'static>(&self, column: usize) -> Option<T> {
        let i = column - 1;
        if self.nulls[i] {
            return None;
        }
        // SAFETY: the value has this type, which `try_from_datum` compares with T.
        let value = unsafe { T::try_from_datum(self.values[i], false, self.types[i]) };
        value.unwrap_or_else(|failure| error::spi(failure.into()))
    }

    /// Returns the value of the column with this name, unless it is NULL or the query lacks it.
    pub fn named<T: FromDatum + IntoDatum + 'static>(&self, name: &str) -> Option<T> {
        // SAFETY: the descriptor lives as long as the row, and this wrapper does not free it.
        let columns = unsafe { PgTupleDesc::from_pg_unchecked(self.descriptor) };
        self.get(columns.iter().position(|column| column.name() == name)? + 1)
    }

    pub fn column_count(&self) -> usize {
        self.types.len()
    }

    /// Returns the value of a column, or `T::default()` for NULL.
    #[inline]
    pub fn value<T: FromDatum + IntoDatum + Default + 'static>(&self, column: usize) -> T {
        self.get(column).unwrap_or_default()
    }

    /// Returns the value of a column that is never NULL.
    pub fn required<T: FromDatum + IntoDatum + 'static>(&self, column: usize) -> T {
        self.get(column)
            .unwrap_or_else(|| error::raise(error::unexpected_null(column)))
    }

    /// Returns a `smallint`, `integer` or `bigint`, or the value of a domain over one of them.
    pub fn integer(&self, column: usize) -> Option<i64> {
        match self.types[column - 1] {
            pg_sys::INT8OID => self.get(column),
            pg_sys::INT4OID => self.get::<i32>(column).map(i64::from),
            _ => self.text(column)?.parse().ok(),
        }
    }

    /// Copies an array of numbers at once, which is faster than reading a `Vec`. The result is
    /// empty if the array is NULL or contains a NULL.
    pub fn numbers<T>(&self, column: usize) -> Vec<T>
    where
        T: Scalar + UnboxDatum + IntoDatum + Copy + 'static,
    {
        let array = self.get::<Array<T>>(column);
        let numbers = array.as_ref().and_then(|array| array.as_slice().ok());
        numbers.unwrap_or_default().to_vec()
    }

    /// Returns the stored bytes of a `bytea`, `text` or `text[]`. NULL and values of other types
    /// have none.
    pub fn bytes(&self, column: usize) -> Option<&[u8]> {
        let i = column - 1;
        let types = [pg_sys::BYTEAOID, pg_sys::TEXTOID, pg_sys::TEXTARRAYOID];
        if self.nulls[i] || !types.contains(&self.types[i]) {
            return None;
        }
        // SAFETY: values of these types have a variable length, and live as long as the row.
        Some(unsafe { varlena_bytes::of(self.values[i]) })
    }

    /// Returns a copy of a `jsonb`. NULL and values of other types have none.
    pub fn jsonb(&self, column: usize) -> Option<StoredJsonb> {
        let i = column - 1;
        // SAFETY: the value is a jsonb.
        (!self.nulls[i] && self.types[i] == pg_sys::JSONBOID)
            .then(|| unsafe { StoredJsonb::copy(self.values[i]) })
    }

    /// Returns a column's name in the database's encoding, its value, and the type of that value.
    pub(in crate::pg) fn raw(&self, column: usize) -> (&[u8], Option<pg_sys::Datum>, pg_sys::Oid) {
        let i = column - 1;
        let value = (!self.nulls[i]).then_some(self.values[i]);
        // SAFETY: the descriptor has as many columns as `nulls`, and lives as long as the row.
        let name = unsafe {
            let attribute = pg_sys::TupleDescAttr!(self.descriptor, i as i32).get();
            CStr::from_ptr((&raw const (*attribute).attname).cast())
        };
        (name.to_bytes(), value, self.types[i])
    }

    /// Returns a value of any type as text.
    pub fn text(&self, column: usize) -> Option<String> {
        let i = column - 1;
        // SAFETY: the value has this type.
        (!self.nulls[i]).then(|| unsafe { output(self.values[i], self.types[i]) })
    }
}

/// Returns a copied `jsonb` as text.
pub fn jsonb_text(value: &StoredJsonb) -> Option<String> {
    let datum = value.clone().into_datum()?;
    // SAFETY: the datum is a jsonb that was just allocated, and the text is a copy.
    unsafe {
        let text = output(datum, pg_sys::JSONBOID);
        pg_sys::pfree(datum.cast_mut_ptr());
        Some(text)
    }
}

/// Returns a value as its type's output function writes it.
///
/// # Safety
/// The value has this type.
pub(in crate::pg) unsafe fn output(value: pg_sys::Datum, type_oid: pg_sys::Oid) -> String {
    let (mut function, mut is_varlena) = (pg_sys::InvalidOid, false);
    // SAFETY: each arm reads the value as its type stores it. An output function returns a
    // palloc'ed NUL-terminated string.
    unsafe {
        let is_utf8 = || unguarded::GetDatabaseEncoding() == pg_sys::pg_enc::PG_UTF8 as i32;
        let printed = match type_oid {
            pg_sys::INT8OID => return (value.value() as i64).to_string(),
            pg_sys::XID8OID => return value.value().to_string(),
            pg_sys::TEXTOID if is_utf8() => Some(varlena_bytes::of(value).to_vec()),
            pg_sys::JSONBOID if is_utf8() => jsonb_format::print(&[], varlena_bytes::of(value)),
            _ => None,
        };
        if let Some(Ok(text)) = printed.map(String::from_utf8) {
            return text;
        }

        pg_sys::getTypeOutputInfo(type_oid, &mut function, &mut is_varlena);
        let text = pg_sys::OidOutputFunctionCall(function, value);
        let length = CStr::from_ptr(text).count_bytes() as i32;
        let converted = pg_sys::pg_server_to_any(text, length, pg_sys::pg_enc::PG_UTF8 as i32);
        let copy = CStr::from_ptr(converted).to_string_lossy().into_owned();
        pg_sys::pfree(text.cast());
        copy
    }
}

/// Passes each row of SPI's buffer to `read`. Assumes that `read` keeps a copy of each, and raises
/// 53200 before those copies would exhaust the memory.
pub(super) fn read_stored(table: &pg_sys::SPITupleTable, read: &mut dyn FnMut(&Record)) {
    let descriptor = table.tupdesc;
    // SAFETY: a table of SPI has a descriptor.
    let types = unsafe { column_types(descriptor) };
    let mut values = vec![pg_sys::Datum::null(); types.len()];
    let mut nulls = vec![true; types.len()];

    let mut growth = MemoryGrowth::default();
    for i in 0..table.numvals as usize {
        // SAFETY: the table has `numvals` tuples, and both vectors have an element for each column.
        unsafe {
            let tuple = *table.vals.add(i);
            growth.add(4 * (*tuple).t_len as usize);
            pg_sys::heap_deform_tuple(tuple, descriptor, values.as_mut_ptr(), nulls.as_mut_ptr());
        }
        read(&Record {
            descriptor,
            types: &types,
            values: &values,
            nulls: &nulls,
        });
    }
}

pub(super) fn stored_columns(table: &pg_sys::SPITupleTable) -> Vec<(String, pg_sys::Oid)> {
    // SAFETY: a table of SPI has a descriptor, and this wrapper does not free it.
    let columns = unsafe { PgTupleDesc::from_pg_unchecked(table.tupdesc) };
    columns
        .iter()
        .map(|column| (column.name().to_owned(), column.atttypid))
        .collect()
}

/// # Safety
/// `descriptor` is valid.
unsafe fn column_types(descriptor: pg_sys::TupleDesc) -> Vec<pg_sys::Oid> {
    // SAFETY: the caller passes a valid descriptor, and this wrapper does not free it.
    let columns = unsafe { PgTupleDesc::from_pg_unchecked(descriptor) };
    columns.iter().map(|column| column.atttypid).collect()
}

/// A `DestReceiver` that passes each row to a closure. `callbacks` must be the first field, because
/// PostgreSQL treats a pointer to this struct as a pointer to that field.
#[repr(C)]
pub struct Receiver<'a> {
    callbacks: pg_sys::DestReceiver,
    types: Vec<pg_sys::Oid>,
    read: &'a mut dyn FnMut(&Record),
    /// The memory in which `read` runs, or NULL before the first row. The executor's own would grow
    /// with every row.
    of_row: pg_sys::MemoryContext,
}

impl<'a> Receiver<'a> {
    pub fn new(read: &'a mut dyn FnMut(&Record)) -> Receiver<'a> {
        let callbacks = pg_sys::DestReceiver {
            rStartup: Some(start),
            receiveSlot: Some(receive),
            rShutdown: Some(finish),
            rDestroy: Some(finish),
            // SPI has special cases for DestNone and DestSPI, and none for this kind.
            mydest: pg_sys::CommandDest::DestTuplestore,
        };
        Receiver {
            callbacks,
            types: Vec::new(),
            read,
            of_row: std::ptr::null_mut(),
        }
    }

    pub fn as_ptr(&mut self) -> *mut pg_sys::DestReceiver {
        std::ptr::from_mut(self).cast()
    }
}

#[pg_guard]
unsafe extern "C-unwind" fn start(
    receiver: *mut pg_sys::DestReceiver,
    _operation: i32,
    columns: pg_sys::TupleDesc,
) {
    // SAFETY: the pointer comes from `as_ptr`, and the executor describes the rows that follow.
    unsafe {
        (*receiver.cast::<Receiver>()).types = column_types(columns);
    }
}

#[pg_guard]
unsafe extern "C-unwind" fn receive(
    slot: *mut pg_sys::TupleTableSlot,
    receiver: *mut pg_sys::DestReceiver,
) -> bool {
    // SAFETY: the pointer comes from `as_ptr`. A deformed slot has a value and a flag for each
    // column that `start` saw. `read` keeps only Rust's copies of values. After an ERROR, `of_row`
    // goes with the executor's memory, its parent.
    unsafe {
        let Receiver {
            types,
            read,
            of_row,
            ..
        } = &mut *receiver.cast::<Receiver>();
        if of_row.is_null() {
            *of_row = pg_sys::AllocSetContextCreateInternal(
                pg_sys::CurrentMemoryContext,
                c"community_core received row".as_ptr(),
                pg_sys::ALLOCSET_DEFAULT_MINSIZE as usize,
                pg_sys::ALLOCSET_DEFAULT_INITSIZE as usize,
                pg_sys::ALLOCSET_DEFAULT_MAXSIZE as usize,
            );
        }

        if ((*slot).tts_nvalid as usize) < types.len() {
            pg_sys::slot_getsomeattrs_int(slot, types.len() as i32);
        }

        let executor = pg_sys::MemoryContextSwitchTo(*of_row);
        read(&Record {
            descriptor: (*slot).tts_tupleDescriptor,
            types,
            values: std::slice::from_raw_parts((*slot).tts_values, types.len()),
            nulls: std::slice::from_raw_parts((*slot).tts_isnull, types.len()),
        });
        pg_sys::MemoryContextSwitchTo(executor);
        if !(**of_row).isReset {
            pg_sys::MemoryContextReset(*of_row);
        }
    }
    true
}

#[pg_guard]
unsafe extern "C-unwind" fn finish(receiver: *mut pg_sys::DestReceiver) {
    // SAFETY: the pointer comes from `as_ptr`, and the executor that `receive` ran in still exists.
    unsafe {
        let of_row = std::mem::take(&mut (*receiver.cast::<Receiver>()).of_row);
        if !of_row.is_null() {
            pg_sys::MemoryContextDelete(of_row);
        }
    }
}
