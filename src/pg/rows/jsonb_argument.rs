//! Reads single strings of a `jsonb` argument in place, which needs no limit, or copies its text up
//! to a limit.

use super::varlena_bytes;
use crate::error;
use crate::pg::sql_type::sql_type;
use crate::pg::utf8;
use pgrx::callconv::{Arg, ArgAbi};
use pgrx::pgrx_sql_entity_graph::metadata::*;
use pgrx::{FromDatum, pg_sys};
use std::ffi::CStr;

/// A detoasted `jsonb`, which lives until its function returns.
pub struct JsonbArgument(*mut pg_sys::Jsonb);

impl JsonbArgument {
    /// Returns the document as text. Raises 22001 if the text or the stored document has more than
    /// `limit` bytes.
    pub fn text(&self, limit: usize) -> String {
        // SAFETY: the document is a detoasted varlena. Its size is checked first, because printing
        // copies it.
        let size = unsafe { varlena_bytes::stored_size(self.0.cast()) };
        if size > limit {
            error::raise(error::argument_too_large(size, limit, "bytes"));
        }
        if !self.is_within(usize::MAX, limit) {
            error::raise(error::too_many_digits(limit));
        }

        // SAFETY: without a buffer, the function returns a NUL-terminated string in the current
        // memory context.
        let text = unsafe {
            CStr::from_ptr(pg_sys::JsonbToCString(
                std::ptr::null_mut(),
                &raw mut (*self.0).root,
                0,
            ))
        };
        if text.count_bytes() > limit {
            error::raise(error::argument_too_large(
                text.count_bytes(),
                limit,
                "bytes",
            ));
        }
        utf8::from_server(text.to_bytes())
    }

    /// Checks that the document has at most `levels` levels of nesting, and that its numbers print
    /// as at most `digits` characters in total. `1e131071` is stored in a few bytes, but prints
    /// 131,072.
    pub fn is_within(&self, levels: usize, digits: usize) -> bool {
        use pg_sys::JsonbIteratorToken::*;
        let mut depth = 0;
        let mut printed = 0;
        let mut item = pg_sys::JsonbValue::default();
        // SAFETY: the document is detoasted. The iterator fills `item` for each scalar, and its
        // type tells the union's member.
        unsafe {
            let mut items = pg_sys::JsonbIteratorInit(&raw mut (*self.0).root);
            while depth <= levels && printed <= digits {
                match pg_sys::JsonbIteratorNext(&mut items, &mut item, false) {
                    WJB_DONE => return true,
                    WJB_BEGIN_ARRAY | WJB_BEGIN_OBJECT => depth += 1,
                    WJB_END_ARRAY | WJB_END_OBJECT => depth -= 1,
                    _ if item.type_ == pg_sys::jbvType::jbvNumeric => {
                        let number = [Some(item.val.numeric.into())];
                        let text =
                            pgrx::direct_function_call::<&CStr>(pg_sys::numeric_out, &number);
                        printed += text.map_or(0, CStr::count_bytes);
                    }
                    _ => {}
                }
            }
        }
        false
    }

    /// Returns the string under an ASCII key of an object, in the database's encoding.
    pub fn string(&self, key: &str) -> Option<&[u8]> {
        let mut value = pg_sys::JsonbValue::default();
        // SAFETY: the lookup needs an object, as the header confirms. It fills `value` unless it
        // returns NULL, and a string then points into the argument.
        unsafe {
            let root = &raw mut (*self.0).root;
            if (*root).header & pg_sys::JB_FOBJECT == 0 {
                return None;
            }
            let (start, length) = (key.as_ptr().cast(), key.len() as i32);
            let found = pg_sys::getKeyJsonValueFromContainer(root, start, length, &mut value);
            (!found.is_null() && value.type_ == pg_sys::jbvType::jbvString).then(|| {
                let string = value.val.string;
                std::slice::from_raw_parts(string.val.cast(), string.len as usize)
            })
        }
    }
}

impl FromDatum for JsonbArgument {
    unsafe fn from_polymorphic_datum(
        datum: pg_sys::Datum,
        is_null: bool,
        _type: pg_sys::Oid,
    ) -> Option<Self> {
        // SAFETY: the datum is a jsonb. The result is aligned and has a header of four bytes, as in
        // DatumGetJsonbP.
        (!is_null).then(|| Self(unsafe { pg_sys::pg_detoast_datum(datum.cast_mut_ptr()) }.cast()))
    }
}

// SAFETY: the argument's SQL type is jsonb, which `from_polymorphic_datum` reads.
unsafe impl<'fcx> ArgAbi<'fcx> for JsonbArgument {
    unsafe fn unbox_arg_unchecked(arg: Arg<'_, 'fcx>) -> Self {
        // SAFETY: `ArgAbi` requires the caller to pass an argument of the declared type, jsonb.
        error::required(unsafe { arg.unbox_arg_using_from_datum() }, "jsonb")
    }
}

// SAFETY: jsonb is the SQL type that `from_polymorphic_datum` reads.
unsafe impl SqlTranslatable for JsonbArgument {
    sql_type!(JsonbArgument, "jsonb");
}
