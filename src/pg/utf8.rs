//! Passes text between Rust and a database of any encoding. pgrx's own strings need a database in
//! UTF-8.

use crate::pg::sql_type::sql_type;
use pgrx::callconv::{BoxRet, FcInfo};
use pgrx::pg_sys::{self, AsPgCStr, pg_enc};
use pgrx::pgrx_sql_entity_graph::metadata::*;
use pgrx::{FromDatum, IntoDatum};
use std::ffi::{CStr, c_char};

/// A `text` value.
pub struct Utf8(pub String);

/// Checks whether the database has an encoding that lacks characters. SQL_ASCII stores any bytes.
pub fn needs_conversion() -> bool {
    // SAFETY: reads backend state.
    let encoding = unsafe { pg_sys::GetDatabaseEncoding() } as pg_enc::Type;
    !matches!(encoding, pg_enc::PG_UTF8 | pg_enc::PG_SQL_ASCII)
}

/// Returns a C string in the database's encoding and the current memory context.
pub fn to_server(text: &str) -> *mut c_char {
    // SAFETY: the copy has this length and ends with NUL. The result is the copy, or another C
    // string.
    unsafe {
        pg_sys::pg_any_to_server(text.as_pg_cstr(), text.len() as i32, pg_enc::PG_UTF8 as i32)
    }
}

/// Reads bytes in the encoding of the database.
pub fn from_server(mut bytes: &[u8]) -> String {
    if !bytes.is_ascii() && needs_conversion() {
        // SAFETY: the encodings differ and the text is not empty, so the result is a new C string.
        bytes = unsafe {
            let (start, length) = (bytes.as_ptr().cast(), bytes.len() as i32);
            CStr::from_ptr(pg_sys::pg_server_to_any(
                start,
                length,
                pg_enc::PG_UTF8 as i32,
            ))
            .to_bytes()
        };
    }
    String::from_utf8_lossy(bytes).into_owned()
}

/// Returns the whole characters within the first `most` bytes of a text in the database's encoding.
pub fn clip(bytes: &[u8], most: usize) -> &[u8] {
    if bytes.len() <= most {
        return bytes;
    }
    // SAFETY: the function reads within the given length, and returns at most `most`.
    let end =
        unsafe { pg_sys::pg_mbcliplen(bytes.as_ptr().cast(), bytes.len() as i32, most as i32) };
    &bytes[..end as usize]
}

impl FromDatum for Utf8 {
    unsafe fn from_polymorphic_datum(
        datum: pg_sys::Datum,
        is_null: bool,
        _type: pg_sys::Oid,
    ) -> Option<Utf8> {
        // SAFETY: text is stored as bytea is.
        unsafe { <&[u8]>::from_datum(datum, is_null) }.map(|bytes| Utf8(from_server(bytes)))
    }
}

impl IntoDatum for Utf8 {
    fn into_datum(self) -> Option<pg_sys::Datum> {
        // SAFETY: `to_server` returns a C string.
        Some(unsafe { pg_sys::cstring_to_text(to_server(&self.0)) }.into())
    }

    fn type_oid() -> pg_sys::Oid {
        pg_sys::TEXTOID
    }
}

// SAFETY: the datum is a text, as `SqlTranslatable` declares below.
unsafe impl BoxRet for Utf8 {
    unsafe fn box_into<'fcx>(self, call: &mut FcInfo<'fcx>) -> pgrx::datum::Datum<'fcx> {
        // SAFETY: `into_datum` returns a text.
        unsafe { call.return_optional_datum(self.into_datum()) }
    }
}

// SAFETY: `box_into` returns a text.
unsafe impl SqlTranslatable for Utf8 {
    sql_type!(Utf8, "text");
}
