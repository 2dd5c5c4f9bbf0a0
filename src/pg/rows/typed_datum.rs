//! Makes typed values that pgrx has no conversion for, in the current memory context.

use crate::pg::utf8;
use pgrx::datum::DatumWithOid;
use pgrx::{IntoDatum, pg_sys};

/// Reads the literal of a `text[]`.
pub fn text_array(literal: &str) -> DatumWithOid<'static> {
    let (input, literal) = (pg_sys::F_ARRAY_IN.into(), utf8::to_server(literal));
    // SAFETY: array_in reads a C string, and returns an array of the given element type.
    unsafe {
        let array = pg_sys::OidInputFunctionCall(input, literal, pg_sys::TEXTOID, -1);
        DatumWithOid::new(array, pg_sys::TEXTARRAYOID)
    }
}

/// Casts a `float8` to `numeric` as SQL does, with 15 digits.
pub fn numeric(number: f64) -> DatumWithOid<'static> {
    // SAFETY: each function takes one argument of the type in its name, and returns a numeric.
    unsafe {
        // float8_numeric prints and parses the number, which is several times slower.
        let cast = if number.fract() == 0.0 && number.abs() < 1e15 {
            let integer = (number as i64).into_datum();
            pgrx::direct_function_call_as_datum(pg_sys::int8_numeric, &[integer])
        } else {
            pgrx::direct_function_call_as_datum(pg_sys::float8_numeric, &[number.into_datum()])
        };
        DatumWithOid::new(cast, pg_sys::NUMERICOID)
    }
}

/// Returns `now()`.
pub fn now() -> DatumWithOid<'static> {
    // SAFETY: a timestamptz is stored as this integer.
    unsafe { DatumWithOid::new(crate::pg::transaction::start(), pg_sys::TIMESTAMPTZOID) }
}

/// Returns the same value for another use, without copying its bytes.
pub fn shared<'a>(value: &DatumWithOid<'a>) -> DatumWithOid<'a> {
    // SAFETY: the type and the lifetime stay.
    unsafe { DatumWithOid::new_from_datum(value.datum(), value.oid()) }
}
