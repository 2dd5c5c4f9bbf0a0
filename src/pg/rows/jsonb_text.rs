//! A `jsonb` value that PostgreSQL parses from its text. pgrx's `JsonB` would need `serde_json` to
//! parse that text, which refuses deeply nested documents.

use crate::pg::sql_type::sql_type;
use pgrx::callconv::{BoxRet, FcInfo};
use pgrx::datum::Datum;
use pgrx::pgrx_sql_entity_graph::metadata::*;
use pgrx::{IntoDatum, pg_sys};
use std::ffi::CString;

pub struct JsonbText(pub String);

impl IntoDatum for JsonbText {
    fn into_datum(self) -> Option<pg_sys::Datum> {
        let text = CString::new(self.0).unwrap_or_default();
        let (length, utf8) = (text.count_bytes() as i32, pg_sys::pg_enc::PG_UTF8 as i32);
        // SAFETY: both functions read a NUL-terminated string, and jsonb_in copies it.
        unsafe {
            let converted = pg_sys::pg_any_to_server(text.as_ptr(), length, utf8);
            pgrx::direct_function_call_as_datum(pg_sys::jsonb_in, &[Some(converted.into())])
        }
    }

    fn type_oid() -> pg_sys::Oid {
        pg_sys::JSONBOID
    }
}

// SAFETY: the datum is a jsonb, as the function's declaration says.
unsafe impl BoxRet for JsonbText {
    unsafe fn box_into<'fcx>(self, call: &mut FcInfo<'fcx>) -> Datum<'fcx> {
        // SAFETY: the SQL function is declared to return jsonb, and jsonb_in never returns NULL.
        unsafe { call.return_raw_datum(self.into_datum().unwrap_or(pg_sys::Datum::null())) }
    }
}

// SAFETY: `box_into` returns a jsonb, which is the SQL type declared here.
unsafe impl SqlTranslatable for JsonbText {
    sql_type!(JsonbText, "jsonb");
}
