//! Builds the SQL for images. An image is a row's audited columns as `jsonb`, as stored in an entry
//! (a row of an audit log). In the generated SQL, `r` is the row of the audited table.
//!
//! An image equals `to_jsonb(r)`, except that a large value is replaced by its hash, and that a
//! `json` or PostGIS value which `to_jsonb` would reject or distort is stored as a string. It also
//! marks the columns that have JSON's null, as `reading/image.rs` describes.

use super::geometry::{self, GeometryType};
use crate::engines::audit::log::insert_columns;
use crate::engines::audit::spec::Recording;
use crate::pg::catalog::types::{self, PgType};
use crate::pg::catalog::{self, Column, quote_ident, quote_literal};
use pgrx::pg_sys::{self, Oid};

/// Size limit in bytes. An entry stores only the hash and length of a larger value, unless its type
/// is never hashed (see `ImageColumn::size`).
pub const LARGE: usize = 1_000_000;

/// An uncompressed value that is stored in fewer bytes is never logged as its hash.
const SMALL: usize = 1_500;

/// Matches an escaped backslash or a complete surrogate pair in JSON text. They are removed first,
/// so that they are not mistaken for escapes that `jsonb` rejects.
const WHOLE_ESCAPES: &str = r"\\\\|\\ud[89ab]..\\ud[c-f]..";
/// Matches the JSON escapes that `jsonb` rejects: NUL, and half a surrogate pair.
const UNFIT_ESCAPE: &str = r"\\u(0000|d[89a-f])";

pub struct ImageColumn {
    pub name: String,
    pub quoted: String,
    /// SQL for the value's size in bytes. It is `None` for types that are never hashed: those of
    /// fixed length, `numeric`, and those with a modifier, such as `varchar(80)`.
    size: Option<String>,
    /// SQL for the `bytea` that is hashed if the value is large.
    bytes: String,
    pub is_variable: bool,
    pub greatest_number: Option<i64>,
    /// The SQL name of the column's type if it is or contains `json`, whose values `jsonb` may
    /// reject.
    pub json_type: Option<String>,
    /// The type is or contains `jsonb` or `numeric`, whose text can be 10,000 times as long as the
    /// stored value.
    pub has_numerics: bool,
    pub geometry: Option<GeometryType>,
}

impl ImageColumn {
    fn of(column: Column) -> ImageColumn {
        let quoted = quote_ident(&column.name);
        let is_variable = PgType::of(column.type_oid).length < 0;
        let contains = |part| is_variable && types::contains(column.type_oid, part);

        ImageColumn {
            size: match column.type_oid {
                _ if !is_variable || column.type_mod > 0 => None,
                pg_sys::NUMERICOID => None,
                pg_sys::TEXTOID | pg_sys::VARCHAROID | pg_sys::BYTEAOID => {
                    Some(format!("octet_length(r.{quoted})"))
                }
                _ => Some(format!("pg_column_size(r.{quoted})")),
            },
            bytes: match column.type_oid {
                pg_sys::BYTEAOID => format!("r.{quoted}"),
                _ => format!("convert_to(r.{quoted}::text, 'UTF8')"),
            },
            json_type: contains(pg_sys::JSONOID).then(|| types::bare_name(column.type_oid)),
            has_numerics: (contains(pg_sys::JSONBOID) || contains(pg_sys::NUMERICOID))
                && !contains(pg_sys::JSONOID),
            geometry: GeometryType::of(catalog::base_type(column.type_oid)),
            greatest_number: insert_columns::greatest_number(catalog::base_type(column.type_oid)),
            name: column.name,
            quoted,
            is_variable,
        }
    }

    /// Returns SQL that checks whether the value of row `r` is recorded as its hash.
    pub fn is_large(&self) -> String {
        format!("{} > {LARGE}", self.size.as_deref().unwrap_or("0"))
    }

    /// Returns SQL for the object that replaces a large value of row `r`.
    pub fn hash(&self) -> String {
        hash_of(&self.bytes)
    }

    /// Returns a query for the object that replaces the value $1. It prints the value only once.
    pub fn hash_query(&self) -> String {
        format!(
            "SELECT {} FROM (SELECT {} AS bytes FROM (SELECT $1 AS {}) r OFFSET 0) printed",
            hash_of("printed.bytes"),
            self.bytes,
            self.quoted
        )
    }

    /// Returns SQL for the column's full value, however large, to be passed to `to_jsonb`. A `json`
    /// or geometry value that `to_jsonb` would reject or distort becomes a string.
    pub fn whole(&self) -> String {
        let value = format!("r.{}", self.quoted);
        let needs_text = match (&self.geometry, &self.json_type) {
            (Some(geometry), _) => geometry.needs_text(&value),
            (None, Some(_)) => {
                let [whole, unfit] = [WHOLE_ESCAPES, UNFIT_ESCAPE].map(quote_literal);
                format!("regexp_replace(to_json({value})::text, {whole}, '', 'gi') ~* {unfit}")
            }
            (None, None) => return value,
        };
        self.text_if(&needs_text)
    }

    /// Returns SQL for the column's value as an entry stores it: the hash if it is large, and
    /// otherwise the full value.
    pub fn logged(&self) -> String {
        match self.size {
            Some(_) => self.hashed_if_large(&self.whole()),
            None => self.whole(),
        }
    }

    /// Returns SQL for a geometry as releases up to 0.5.0 logged it: as GeoJSON, even if that loses
    /// digits. Returns `None` for a column of another type.
    pub fn geojson(&self) -> Option<String> {
        Some(geometry::geojson(
            self.geometry.as_ref()?,
            &format!("r.{}", self.quoted),
        ))
    }

    fn text_if(&self, condition: &str) -> String {
        let quoted = &self.quoted;
        format!(
            "CASE WHEN {condition} THEN to_jsonb(r.{quoted}::text) ELSE to_jsonb(r.{quoted}) END"
        )
    }

    fn hashed_if_large(&self, whole: &str) -> String {
        let is_large = self.is_large();
        let hash = self.hash();
        format!("CASE WHEN {is_large} THEN {hash} ELSE to_jsonb({whole}) END")
    }

    /// Returns a query that converts this column's value $1 to its form in an image. $2 lists the
    /// `json` texts that `jsonb` cannot hold. Returns `None` if the type never needs a hash or a
    /// string, as with `integer`.
    pub fn conversion_query(&self) -> Option<String> {
        let quoted = &self.quoted;
        let value = match self.json_type {
            Some(_) => self.hashed_if_large(&self.text_if(&format!("r.{quoted}::text = ANY ($2)"))),
            None => self.logged(),
        };
        (self.size.is_some() || self.geometry.is_some())
            .then(|| format!("SELECT {value} FROM (SELECT $1 AS {quoted}) r"))
    }
}

fn hash_of(bytes: &str) -> String {
    format!(
        "jsonb_build_object('sha256', encode(sha256({bytes}), 'hex'), 'length', octet_length({bytes}))"
    )
}

/// Returns the table's audited columns in the order of `jsonb` keys: by length, then bytewise.
pub fn columns(table: Oid, recording: &Recording) -> Vec<ImageColumn> {
    let mut columns = recording.image_columns(table);
    columns.sort_by(|one, other| (one.name.len(), &one.name).cmp(&(other.name.len(), &other.name)));
    columns.into_iter().map(ImageColumn::of).collect()
}

/// Returns SQL to append to an image of row `r`, which marks JSON's null in these columns of type
/// `json` or `jsonb`.
pub fn json_null_mark<'a>(columns: impl Iterator<Item = &'a ImageColumn>) -> String {
    let member = |column: &ImageColumn| {
        // Unlike a cast to `jsonb`, this accepts every `json` value.
        let quoted = &column.quoted;
        let kind = if column.json_type.is_some() {
            "json"
        } else {
            "jsonb"
        };
        let name = quote_literal(&column.name);
        format!(
            "CASE {kind}_typeof(r.{quoted}) WHEN 'null' THEN jsonb_build_object({name}, NULL) ELSE '{{}}' END"
        )
    };
    let members: Vec<_> = columns.map(member).collect();
    if members.is_empty() {
        return String::new();
    }
    format!(" || jsonb_build_object('', {})", members.join(" || "))
}

/// Returns SQL that is JSON's null if the `jsonb` expression `image` marks `column` as having it,
/// and otherwise SQL NULL. It works under any search path.
pub fn json_null_of(image: &str, column: &str) -> String {
    format!(
        "pg_catalog.jsonb_extract_path({image}, '', {})",
        quote_literal(column)
    )
}

/// Returns SQL for an object with other forms in which entries may store the values of row `r`, so
/// that a comparison with the log does not report them as changed:
///
/// - the hash of a value whose stored size is below the limit. A 2 MB `jsonb` may have been
///   compressed since, and a small one may be too deep or have too long a text;
/// - the GeoJSON of a geometry, which older releases always logged.
fn other_forms(columns: &[ImageColumn]) -> String {
    let geojson = |column: &ImageColumn| {
        Some(format!(
            " || jsonb_strip_nulls(jsonb_build_object({}, {}))",
            quote_literal(&column.name),
            column.geojson()?
        ))
    };
    let hash = |column: &ImageColumn| {
        Some(format!(
            " || CASE WHEN {size} > {SMALL} OR pg_column_compression(r.{quoted}) IS NOT NULL
                      THEN jsonb_build_object({}, {}) ELSE '{{}}' END",
            quote_literal(&column.name),
            column.hash(),
            size = column
                .size
                .as_ref()
                .filter(|size| size.starts_with("pg_column_size"))?,
            quoted = column.quoted,
        ))
    };

    format!(
        "'{{}}'::jsonb{}",
        String::from_iter(
            columns
                .iter()
                .flat_map(|column| [geojson(column), hash(column)])
                .flatten()
        )
    )
}

/// Returns a subquery over a table's current rows, for comparing them with the log. It adds each
/// row's image as `"audit image"`, and its values' alternative logged forms as `"audit hashes"`.
pub fn of_table(table: &str, columns: &[ImageColumn]) -> String {
    let [whole, short] = [ImageColumn::whole, ImageColumn::logged].map(|value| {
        columns
            .iter()
            .map(|column| format!("{} AS {}", value(column), column.quoted))
            .collect::<Vec<_>>()
            .join(", ")
    });
    let sizes = columns.iter().filter_map(|column| column.size.as_deref());
    let sizes = sizes.chain(["0"]).collect::<Vec<_>>().join(", ");
    let hashes = other_forms(columns);
    format!(
        r#"(SELECT r.*, CASE WHEN greatest({sizes}) > {LARGE} THEN to_jsonb("audit short") ELSE to_jsonb("audit whole") END AS "audit image",
                   {hashes} AS "audit hashes"
            FROM {table} r, LATERAL (SELECT {whole}) "audit whole", LATERAL (SELECT {short}) "audit short")"#
    )
}
