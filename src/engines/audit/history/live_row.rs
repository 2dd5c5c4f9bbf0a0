//! Reads rows as they are in their audited table now, in the form in which the audit log stores them.

use super::column_trail::ABSENT;
use super::reader::HistoryReader;
use crate::engines::audit::log::in_entry_format;
use crate::engines::audit::log::table_name;
use crate::engines::audit::reading::image::{self, Image};
use crate::engines::audit::reading::key::RowKey;
use crate::engines::audit::recording::images::ImageColumn;
use crate::engines::audit::recording::{self, images};
use crate::error;
use crate::pg::query::record::jsonb_text;
use crate::pg::query::{self, Record, Snapshot};
use crate::pg::rows::record_jsonb;
use crate::pg::rows::stored_jsonb::StoredJsonb;
use crate::pg::transaction::rewrite;
use crate::pg::transaction::subtransaction::attempt_unless_locked;
use pgrx::pg_sys::{INT2OID, INT4OID, INT8OID, UUIDOID};

pub struct LiveRow {
    pub image: StoredJsonb,
    /// Other forms in which an entry may store the row's values, by column: the hash of a large
    /// value that is now compressed, or the GeoJSON of a geometry.
    pub hashes: Image,
}

impl LiveRow {
    /// Converts a result row of [`all_sql`]. This runs the types' output functions, so it needs the
    /// role and the settings of [`in_entry_format`].
    pub fn of(row: &Record) -> LiveRow {
        let hashes = row.text(3).as_deref().and_then(image::parse);
        LiveRow {
            image: row.jsonb(2).unwrap_or_else(|| record_jsonb::object(row, 4)),
            hashes: hashes.unwrap_or_default(),
        }
    }

    pub fn values(&self) -> Image {
        let text = jsonb_text(&self.image);
        text.as_deref().and_then(image::parse).unwrap_or_default()
    }
}

/// Returns a query for all rows, sorted by their first column, which is the primary key as UTF-8
/// text. [`LiveRow::hashes`] is filled only if $1 is true.
///
/// It selects the plain columns, because [`record_jsonb`] converts them faster than `to_jsonb`.
/// Only a row with a large value gets its image from SQL.
pub fn all_sql(reader: &HistoryReader) -> String {
    let name = table_name(reader.table);
    let columns = Snapshot::Latest.run(|| images::columns(reader.table, &reader.recording));
    let logged_key = |key: &String| match columns.iter().find(|one| one.name == *key) {
        Some(column) => column.logged(),
        None => error::raise(error::audit::no_key(&name)),
    };
    let parts: Vec<_> = reader.key.names().iter().map(logged_key).collect();
    let parts = parts.join(", ");
    let key = match &reader.key.columns[..] {
        [one] if [INT2OID, INT4OID, INT8OID, UUIDOID].contains(&one.type_oid) => {
            format!("{parts}::text")
        }
        [_] => format!("to_jsonb({parts}) #>> '{{}}'"),
        _ => format!("jsonb_build_array({parts})::text"),
    };

    let select = |column: &ImageColumn| {
        if column.json_type.is_some() || column.geometry.is_some() {
            format!("{} AS {}", column.logged(), column.quoted)
        } else {
            format!("r.{}", column.quoted)
        }
    };
    let values: Vec<_> = columns.iter().map(select).collect();
    let are_large: Vec<_> = columns.iter().map(ImageColumn::is_large).collect();
    format!(
        r#"SELECT convert_to({key}, 'UTF8'), CASE WHEN {} THEN r."audit image" END,
                  CASE WHEN $1 THEN r."audit hashes" END, {}
           FROM {} r ORDER BY 1"#,
        are_large.join(" OR "),
        values.join(", "),
        images::of_table(&name, &columns)
    )
}

/// Checks whether the table's rows are the result of the reader's entries. They are not if the
/// audit triggers are disabled, or write to another log.
pub fn is_logged(reader: &HistoryReader) -> bool {
    reader.is_current_log && recording::is_on(reader.table)
}

/// Reads the row as the table's owner. Returns `None` if there is none with this key.
pub fn read(reader: &HistoryReader, key: &RowKey) -> Option<Image> {
    rewrite::require_not_rewritten(&[reader.table]);
    let columns = Snapshot::Latest.run(|| images::columns(reader.table, &reader.recording));
    let sql = format!(
        "SELECT t.\"audit image\"::text FROM {} t WHERE {}",
        images::of_table(&table_name(reader.table), &columns),
        reader.key.has_key(key)
    );
    let found = in_entry_format(reader.owner, || query::values::<String>(&sql, &[])).pop();
    image::parse(&found?)
}

/// Returns the values to which the row's logged changes must lead, or no values if they are
/// unknown. They only decide the order of those changes, so the caller needs no privilege on the
/// table, and a key that cannot be looked up, such as one of a former type, is no error.
pub fn final_values(reader: &HistoryReader, key: &str) -> Image {
    if !is_logged(reader) {
        return Image::new();
    }
    attempt_unless_locked(|| read(reader, &reader.key.read(key)).unwrap_or_else(|| absent(reader)))
        .unwrap_or_default()
}

/// Returns the values that stand for a missing row.
pub fn absent(reader: &HistoryReader) -> Image {
    let names = reader.names(reader.timeline.columns.present()).into_iter();
    names.map(|name| (name, ABSENT.to_owned())).collect()
}
