//! Handles audit log data that only earlier releases wrote. In addition, `log/note.rs` makes newer
//! fields optional, and `log/shape.rs` accepts the entry hashes of release 0.2.0.

use super::log::Log;
use super::log::shape::LogShape;
use super::recording::geometry::GeometryType;
use crate::pg::catalog::columns;
use crate::pg::query::Snapshot;
use crate::pg::transaction::subtransaction::attempt_unless_locked;
use pgrx::pg_sys::Oid;

/// Checks whether the log's oldest entries were written by release 0.2.0. That release did not
/// record renames, so a checkpoint may refer to the log by an unknown former name.
pub fn may_have_unsealed_name(log: Oid) -> bool {
    let _snapshot = Snapshot::Active.enter();
    attempt_unless_locked(|| LogShape::of(&Log::open(log)).has_untyped_entries).unwrap_or_default()
}

/// Checks whether the logged JSON `value` is the null that release 0.5.0 wrote for a virtual
/// generated column, instead of its real value.
pub fn is_virtual_null(table: Oid, column: &str, value: &str) -> bool {
    value == "null" && columns::named(table, column).is_some_and(|found| found.is_virtual())
}

/// Returns SQL that converts a PostGIS geometry to GeoJSON, as releases up to 0.5.0 logged it. The
/// SQL yields NULL for a geometry that GeoJSON cannot represent.
pub fn geojson(geometry: &GeometryType, value: &str) -> String {
    format!(
        "CASE WHEN NOT {} THEN to_jsonb({value}) END",
        geometry.lacks_geojson(value)
    )
}
