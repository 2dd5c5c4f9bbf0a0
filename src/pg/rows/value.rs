//! Measures the values of a row. A value's size is known without reading or decompressing it.

use super::varlena_bytes;
use crate::pg::catalog::{self, Column};
use crate::pg::rows::jsonb_argument::JsonbArgument;
use crate::pg::rows::row::{StoredColumn, TriggerTuple, is_same};
use crate::pg::utf8::Utf8;
use pgrx::{FromDatum, pg_sys};
use std::ffi::{CStr, CString};

/// The families of types that can be measured.
#[derive(Clone, Copy, PartialEq)]
pub enum TypeFamily {
    Text,
    Array,
    Jsonb,
    Number,
    Time,
    Other,
}

/// A column with the family of its type.
#[derive(Clone, Copy)]
pub struct MeasuredColumn {
    pub stored: StoredColumn,
    family: TypeFamily,
    base_type: pg_sys::Oid,
}

impl TypeFamily {
    pub fn of(base_type: pg_sys::Oid) -> TypeFamily {
        // SAFETY: lookups in the catalog's cache, for a type that exists.
        let (category, length, element) = unsafe {
            (
                pg_sys::TypeCategory(base_type),
                pg_sys::get_typlen(base_type),
                pg_sys::get_element_type(base_type),
            )
        };
        match (base_type, category as u8) {
            (pg_sys::JSONBOID, _) => TypeFamily::Jsonb,
            (_, b'N') => TypeFamily::Number,
            (_, b'D') => TypeFamily::Time,
            (_, b'S') if length == -1 => TypeFamily::Text,
            _ if element != pg_sys::InvalidOid => TypeFamily::Array,
            _ => TypeFamily::Other,
        }
    }
}

impl MeasuredColumn {
    pub fn of(column: &Column) -> MeasuredColumn {
        let base_type = catalog::base_type(column.type_oid);
        MeasuredColumn {
            stored: catalog::stored_column(column),
            family: TypeFamily::of(base_type),
            base_type,
        }
    }

    pub fn family(self) -> TypeFamily {
        self.family
    }

    fn value(self, row: &TriggerTuple, family: TypeFamily) -> Option<pg_sys::Datum> {
        row.value(self.stored).filter(|_| self.family == family)
    }

    /// Returns the uncompressed size in bytes of a variable-length value, or 0 for others and NULL.
    pub fn size(self, row: &TriggerTuple) -> usize {
        let value = row.value(self.stored).filter(|_| self.stored.length == -1);
        // SAFETY: the value has a variable length.
        value.map_or(
            0,
            |value| unsafe { pg_sys::toast_raw_datum_size(value) } - pg_sys::VARHDRSZ as usize,
        )
    }

    /// Compares two rows. A value that the UPDATE did not set is not fetched from its TOAST table.
    pub fn is_unchanged(self, old: &TriggerTuple, new: &TriggerTuple) -> bool {
        let (before, after) = (old.value(self.stored), new.value(self.stored));
        if let (Some(before), Some(after), -1) = (before, after, self.stored.length) {
            // SAFETY: each value begins with the number of bytes that it has in the row.
            let [before, after] = [before, after].map(|value| unsafe {
                let length = varlena_bytes::stored_size(value.cast_mut_ptr());
                std::slice::from_raw_parts(value.cast_mut_ptr::<u8>(), length)
            });
            if before == after {
                return true;
            }
        }
        self.size(old) == self.size(new) && is_same(self.stored, before, after)
    }

    pub fn text(self, row: &TriggerTuple) -> Option<String> {
        // SAFETY: the types of this family are stored as text is.
        unsafe { Utf8::from_datum(self.value(row, TypeFamily::Text)?, false) }.map(|text| text.0)
    }

    /// Returns the number of an array's elements.
    pub fn cardinality(self, row: &TriggerTuple) -> usize {
        // SAFETY: the value is an array, which the function takes.
        let count = self.value(row, TypeFamily::Array).and_then(|array| unsafe {
            pgrx::direct_function_call::<i32>(pg_sys::array_cardinality, &[Some(array)])
        });
        count.unwrap_or_default() as usize
    }

    /// Checks that a `jsonb` has at most `levels` levels of nesting, and that its numbers print as
    /// at most `digits` characters in total. Its size would not show that: `1e100000` is stored in
    /// a few bytes.
    pub fn is_document_within(self, row: &TriggerTuple, levels: usize, digits: usize) -> bool {
        let Some(document) = self.value(row, TypeFamily::Jsonb) else {
            return true;
        };
        // SAFETY: the value is a jsonb.
        let document = unsafe { JsonbArgument::from_datum(document, false) };
        document.is_none_or(|document| document.is_within(levels, digits))
    }

    /// Checks whether a number or a time is neither NaN nor infinite. NULL is finite.
    pub fn is_finite(self, row: &TriggerTuple) -> bool {
        let Some(value) = row.value(self.stored) else {
            return true;
        };
        // SAFETY: each arm reads the value as its own type.
        unsafe {
            match self.base_type {
                pg_sys::NUMERICOID => {
                    let number = pg_sys::pg_detoast_datum(value.cast_mut_ptr()).cast();
                    !pg_sys::numeric_is_nan(number) && !pg_sys::numeric_is_inf(number)
                }
                pg_sys::FLOAT4OID => f32::from_datum(value, false).is_some_and(f32::is_finite),
                pg_sys::FLOAT8OID => f64::from_datum(value, false).is_some_and(f64::is_finite),
                pg_sys::DATEOID => {
                    !matches!(i32::from_datum(value, false), Some(i32::MIN | i32::MAX))
                }
                pg_sys::TIMESTAMPOID | pg_sys::TIMESTAMPTZOID => {
                    !matches!(i64::from_datum(value, false), Some(i64::MIN | i64::MAX))
                }
                _ => true,
            }
        }
    }
}

/// Returns a time zone's name as the IANA database spells it.
pub fn time_zone(name: &str) -> Option<String> {
    let name = CString::new(name).ok().filter(|_| name.is_ascii())?;
    // SAFETY: pg_tzset returns NULL for an unknown name, or a zone that lives as long as the
    // backend.
    unsafe {
        let zone = pg_sys::pg_tzset(name.as_ptr()).as_mut()?;
        Some(
            CStr::from_ptr(pg_sys::pg_get_timezone_name(zone))
                .to_string_lossy()
                .into_owned(),
        )
    }
}
