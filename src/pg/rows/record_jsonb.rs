//! Converts a row of a query's result to `jsonb`, several times faster than `to_jsonb` does.

use super::changed_rows::json_value;
use super::jsonb_format;
use super::stored_jsonb::StoredJsonb;
use crate::pg::query::Record;

/// Returns the columns from `first` on as an object. Their names must differ.
pub fn object(row: &Record, first: usize) -> StoredJsonb {
    let mut members = Vec::with_capacity(row.column_count());
    for column in first..=row.column_count() {
        let (name, value, type_oid) = row.raw(column);
        // SAFETY: the value has this type, and it is copied before the row or the memory context ends.
        members.push((name, unsafe { json_value(value, type_oid) }));
    }
    members.sort_unstable_by_key(|(name, _)| (name.len(), *name));
    StoredJsonb(jsonb_format::object(&members))
}
