//! Builds the SQL for images. An image is a row's recorded columns as jsonb.

use super::mapping;
use crate::engines::audit::spec::Recording;
use crate::pg::catalog::{self, Required, quote_ident};
use pgrx::pg_sys::Oid;

/// Size limit in bytes. An entry stores only the hash and length of a larger value.
pub const LARGE: usize = 1_000_000;

/// The special cases that a generated INSERT handles.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub struct Variant {
    /// A single changed row, whose values are arguments. None of them is above [`LARGE`].
    pub is_one_small: bool,
    /// Retention removes values, which the entries must not copy.
    pub is_removal: bool,
    /// Some values are recorded as text, because jsonb cannot hold them.
    pub has_unfit_json: bool,
}

/// Lists the columns of table $1 in jsonb key order, which saves `to_jsonb` a sort.
const COLUMNS: &str = "
SELECT a.attname::text, CASE
    WHEN t.typlen > 0 OR a.atttypmod > 0 OR t.typname IN ('numeric', 'name') THEN NULL
    WHEN t.typname IN ('text', 'varchar', 'bytea') THEN format('octet_length(r.%I)', a.attname)
    ELSE format('pg_column_size(r.%I)', a.attname) END,
    CASE t.typname WHEN 'bytea' THEN format('r.%I', a.attname)
    ELSE format('convert_to(r.%I::text, ''UTF8'')', a.attname) END,
    t.typlen < 0,
    (WITH RECURSIVE parts (type) AS (
         SELECT t.oid UNION
         SELECT part FROM parts, unnest((
             SELECT ARRAY[p.typelem, p.typbasetype] || ARRAY(SELECT atttypid FROM pg_attribute WHERE attrelid = p.typrelid)
             FROM pg_type p WHERE p.oid = parts.type)) part)
     SELECT format_type(t.oid, NULL) FROM parts WHERE type = 'json'::regtype),
    t.oid
FROM pg_attribute a JOIN pg_type t ON t.oid = a.atttypid
WHERE a.attrelid = $1 AND a.attnum > 0 AND NOT a.attisdropped ORDER BY octet_length(a.attname), a.attname";

pub struct ImageColumn {
    pub name: String,
    pub quoted: String,
    /// SQL over row `r` for the value's size, unless the type limits it, and for the bytes to hash.
    size: Option<String>,
    bytes: String,
    pub is_variable: bool,
    pub greatest_number: Option<i64>,
    /// The column's type, if it is or contains `json`.
    pub json_type: Option<String>,
}

impl ImageColumn {
    /// Returns SQL that checks whether the value of row `r` is recorded as its hash.
    pub fn is_large(&self) -> String {
        format!("{} > {LARGE}", self.size.as_deref().unwrap_or("0"))
    }
}

/// Returns the recorded columns of the table.
pub fn columns(table: Oid, recording: &Recording) -> Vec<ImageColumn> {
    let mut columns = catalog::rows(COLUMNS, &[table.into()], |row| {
        let name: String = row.required(1)?;
        Ok(ImageColumn {
            quoted: quote_ident(&name),
            name,
            size: row.get(2)?,
            bytes: row.required(3)?,
            is_variable: row.required(4)?,
            json_type: row.get(5)?,
            greatest_number: mapping::greatest_number(catalog::base_type(row.required(6)?)),
        })
    });
    columns.retain(|column| !recording.excludes(&column.name));
    columns
}

/// Returns a subquery that adds an image to each row of a transition table.
pub fn images(
    transition_table: &str,
    columns: &[ImageColumn],
    place: &str,
    variant: Variant,
) -> String {
    let whole = Vec::from_iter(columns.iter().map(|column| format!("r.{}", column.quoted)));
    let short = columns.iter().map(|column| {
        let ImageColumn { quoted, bytes, .. } = column;
        if column.size.is_none() {
            return format!("r.{quoted}");
        }
        let as_text = match variant.has_unfit_json && column.json_type.is_some() {
            true => format!("WHEN r.{quoted}::text IN (SELECT unnest($4)) THEN to_jsonb(r.{quoted}::text)"),
            false => String::new(),
        };
        format!(
            "CASE WHEN {} THEN jsonb_build_object('sha256', encode(sha256({bytes}), 'hex'), 'length', octet_length({bytes}))
                  {as_text} ELSE to_jsonb(r.{quoted}) END AS {quoted}",
            column.is_large(),
        )
    });
    let (whole, short) = (whole.join(", "), Vec::from_iter(short).join(", "));
    let sizes = Vec::from_iter(
        columns
            .iter()
            .filter_map(|column| column.size.as_deref())
            .chain(["0"]),
    );
    let is_large = format!("greatest({}) > {LARGE}", sizes.join(", "));
    let is_shortened = if variant.has_unfit_json {
        "true"
    } else {
        &is_large
    };
    format!(
        r#"(SELECT r.*, CASE WHEN {is_shortened} THEN to_jsonb("audit short") ELSE to_jsonb("audit whole") END AS "audit image",
                   "audit whole" AS "audit row", {place} AS "audit place"
            FROM {transition_table} r, LATERAL (SELECT {whole}) "audit whole", LATERAL (SELECT {short}) "audit short")"#
    )
}

/// Returns a subquery for one row and its image. The row's values are the arguments from number `first` on.
pub fn row_of_arguments(columns: &[ImageColumn], first: usize) -> String {
    let values = (first..).zip(columns);
    let values = values.map(|(number, column)| format!("${number} AS {}", column.quoted));
    let row = Vec::from_iter(values).join(", ");
    format!(r#"(SELECT r.*, to_jsonb(r.*) AS "audit image" FROM (SELECT {row}) r)"#)
}

/// Returns a subquery with the image of each row of a table, as an entry would have it.
pub fn of_table(table: &str, columns: &[ImageColumn]) -> String {
    images(table, columns, "1", Variant::default())
}
