//! Reads a row as it is in its audited table now, in the form in which the audit log stores rows.

use super::column_trail::ABSENT;
use super::reader::HistoryReader;
use crate::engines::audit::log::in_entry_format;
use crate::engines::audit::log::table_name;
use crate::engines::audit::reading::image::{self, Image};
use crate::engines::audit::reading::key::RowKey;
use crate::engines::audit::recording::{self, images};
use crate::pg::query::{self, Snapshot};
use crate::pg::transaction::rewrite;
use crate::pg::transaction::subtransaction::attempt_unless_locked;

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
