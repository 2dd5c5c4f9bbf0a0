//! Builds the SQL that decides how a PostGIS geometry is stored in an audit log. `to_jsonb` writes
//! GeoJSON, but a value that GeoJSON cannot reproduce is stored as its text instead.

use crate::pg::catalog::lookup;
use crate::pg::catalog::types::PgType;
use crate::pg::query;
use pgrx::pg_sys::Oid;

/// Finds the schema of PostGIS if type $1 is `geometry` or its array.
const TYPE: &str = "
SELECT t.typnamespace::regnamespace::text, t.typarray = $1 FROM pg_type t JOIN pg_extension e ON e.extnamespace = t.typnamespace
WHERE (e.extname, t.typname) = ('postgis', 'geometry') AND $1 IN (t.oid, t.typarray)";

/// Matches the WKT of the shapes for which writing or reading GeoJSON fails.
const UNWRITABLE: &str = "CIRCULAR|CURVE|SURFACE|TIN|TRIANGLE|NaN|Inf|[(].*(COLLECTION|EMPTY)";

pub struct GeometryType {
    schema: String,
    is_array: bool,
}

impl GeometryType {
    pub fn of(base_type: Oid) -> Option<GeometryType> {
        // Test the name first, so that an enum column costs a connection's first write no query.
        let name = || PgType::of(PgType::of(base_type).element.unwrap_or(base_type)).name;
        if lookup::is_builtin(base_type) || name() != "geometry" {
            return None;
        }
        let mut found = query::rows(TYPE, &[base_type.into()], |row| GeometryType {
            schema: row.required(1),
            is_array: row.required(2),
        });
        found.pop()
    }

    /// Returns SQL that checks whether GeoJSON fails for a value, or loses a part of it such as its
    /// M values or last digits.
    pub fn needs_text(&self, value: &str) -> String {
        self.any(value, |shape| {
            format!(
                "CASE WHEN {} THEN true ELSE to_jsonb({shape})::text::{}.geometry::text <> {shape}::text END",
                self.is_unwritable(shape),
                self.schema
            )
        })
    }

    /// Returns SQL that checks whether GeoJSON fails for a value.
    pub fn lacks_geojson(&self, value: &str) -> String {
        self.any(value, |shape| self.is_unwritable(shape))
    }

    fn is_unwritable(&self, shape: &str) -> String {
        // Cast to `geometry`, so that PostGIS's own `st_astext` is called. If the column is a
        // domain, another role could otherwise define an overload for it, and have that run.
        format!(
            "({0}.st_astext({shape}::{0}.geometry) ~ '{UNWRITABLE}')",
            self.schema
        )
    }

    fn any(&self, value: &str, test: impl Fn(&str) -> String) -> String {
        if self.is_array {
            format!(
                "EXISTS (SELECT FROM unnest({value}) g (shape) WHERE {})",
                test("g.shape")
            )
        } else {
            test(value)
        }
    }
}

/// Returns SQL that converts a PostGIS geometry to GeoJSON, as releases up to 0.5.0 logged it. The
/// SQL yields NULL for a geometry that GeoJSON cannot represent.
pub fn geojson(geometry: &GeometryType, value: &str) -> String {
    format!(
        "CASE WHEN NOT {} THEN to_jsonb({value}) END",
        geometry.lacks_geojson(value)
    )
}
