//! Reads what only earlier releases have sealed. Fields that older notes lack are optional in `log/note.rs`, and
//! `log/shape.rs` accepts the digests of release 0.2.0.

use super::log::Log;
use super::log::shape::LogShape;
use super::recording::geometry::GeometryType;
use crate::pg::catalog::columns;
use crate::pg::query::Snapshot;
use crate::pg::transaction::subtransaction::attempt_unless_locked;
use pgrx::pg_sys::Oid;

/// Checks whether the log began under release 0.2.0, which sealed no renames.
pub fn may_have_unsealed_name(log: Oid) -> bool {
    let _snapshot = Snapshot::Active.enter();
    attempt_unless_locked(|| LogShape::of(&Log::open(log)).has_untyped_entries).unwrap_or_default()
}

/// Checks whether a value of an entry is the NULL that release 0.5.0 sealed for a virtual column.
pub fn is_virtual_null(table: Oid, column: &str, value: &str) -> bool {
    value == "null" && columns::named(table, column).is_some_and(|found| found.is_virtual())
}

/// Returns SQL for a geometry as entries of release 0.5.0 and before have it, or for NULL if they cannot.
pub fn geojson(geometry: &GeometryType, value: &str) -> String {
    format!(
        "CASE WHEN NOT {} THEN to_jsonb({value}) END",
        geometry.lacks_geojson(value)
    )
}
