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
        if varlena::varatt_is_1b_e(value) || varlena::varatt_is_4b_c(value) {
            value = pg_sys::pg_detoast_datum_packed(value);
        }
        varlena::varlena_to_byte_slice(value)
    }
}

/// Returns a value with these bytes, in the current memory context.
pub(in crate::pg) fn datum(bytes: &[u8]) -> Datum {
    // Cap the length so that it fits an `i32`. Nothing is truncated, because palloc rejects 1 GB.
    let length = bytes.len().min(1 << 30) as i32;
    // SAFETY: the function copies `length` bytes behind a header, and does not look at them.
    unsafe { pg_sys::cstring_to_text_with_len(bytes.as_ptr().cast(), length) }.into()
}
