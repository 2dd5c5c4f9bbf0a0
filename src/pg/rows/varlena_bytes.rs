//! Converts between a value of variable length and the bytes behind its header, with the fewest
//! calls to PostgreSQL.

use pgrx::pg_sys::{self, Datum};
use pgrx::varlena;

/// Returns the bytes of a value, detoasted.
///
/// # Safety
/// The value has a variable length. The result points into it, or into the current memory context.
pub(in crate::pg) unsafe fn of<'a>(value: Datum) -> &'a [u8] {
    let mut value: *mut pg_sys::varlena = value.cast_mut_ptr();
    // SAFETY: the caller guarantees that the value has a variable length.
    unsafe {
        if is_toasted(value) {
            value = pg_sys::pg_detoast_datum_packed(value);
        }
        varlena::varlena_to_byte_slice(value)
    }
}

/// Checks whether a value is compressed or stored outside its row.
///
/// # Safety
/// `value` points to a value of variable length.
pub(in crate::pg) unsafe fn is_toasted(value: *mut pg_sys::varlena) -> bool {
    // SAFETY: both macros read only the first byte of the header.
    unsafe { pg_sys::VARATT_IS_EXTERNAL!(value) || pg_sys::VARATT_IS_COMPRESSED!(value) }
}

/// Returns the number of bytes that a value has in its row, including its header.
///
/// # Safety
/// `value` points to a value of variable length.
pub(in crate::pg) unsafe fn stored_size(value: *mut pg_sys::varlena) -> usize {
    // SAFETY: the macro reads only the header.
    unsafe { pg_sys::VARSIZE_ANY!(value).get() as usize }
}

/// Returns a value with these bytes, in the current memory context.
pub(in crate::pg) fn datum(bytes: &[u8]) -> Datum {
    // Cap the length so that it fits an `i32`. Nothing is truncated, because palloc rejects 1 GB.
    let length = bytes.len().min(1 << 30) as i32;
    // SAFETY: the function copies `length` bytes behind a header, and does not look at them.
    unsafe { pg_sys::cstring_to_text_with_len(bytes.as_ptr().cast(), length) }.into()
}
