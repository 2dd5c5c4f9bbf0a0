//! A `text[]` in a function's result. For a `Vec`, pgrx looks up the element's type and creates a
//! memory context in each row.

use super::varlena_bytes;
use crate::pg::sql_type::sql_type;
use pgrx::pgrx_sql_entity_graph::metadata::*;
use pgrx::{IntoDatum, pg_sys};

pub struct TextArray(pub Vec<String>);

impl IntoDatum for TextArray {
    fn into_datum(self) -> Option<pg_sys::Datum> {
        let texts = self.0.iter().map(String::as_bytes);
        let mut values: Vec<_> = texts.map(varlena_bytes::datum).collect();
        // Saturating is safe: PostgreSQL rejects `i32::MAX` elements before it reads any.
        let count = i32::try_from(values.len()).unwrap_or(i32::MAX);
        let alignment = pg_sys::TYPALIGN_INT as std::ffi::c_char;

        // SAFETY: the list has `count` texts, which construct_array copies. A text has a variable
        // length, is passed by reference, and is aligned like an integer (pg_type.dat).
        let array = unsafe {
            let values = values.as_mut_ptr();
            pg_sys::construct_array(values, count, pg_sys::TEXTOID, -1, false, alignment)
        };
        Some(array.into())
    }

    fn type_oid() -> pg_sys::Oid {
        pg_sys::TEXTARRAYOID
    }
}

// SAFETY: `into_datum` returns a `text[]`.
unsafe impl SqlTranslatable for TextArray {
    sql_type!(TextArray, "TEXT[]");
}
