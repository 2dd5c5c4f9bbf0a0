//! Computes the next values of *bookkeeping* columns, such as `updated_at` and `lock_version`, which only store when or
//! how often a row was saved.

use super::column::{Bookkeeping, TargetColumn};
use super::packed_row::PackedRow;
use super::target::UndoTarget;
use super::write::UndoWrite;
use crate::engines::audit::{ENTRY_SETTINGS, Operation};
use crate::pg::context::with_settings;
use crate::pg::query;
use std::collections::BTreeMap;

/// Caches `now()` as JSON, by type name. A type without a time zone gets UTC, as ORMs write it.
#[derive(Default)]
pub struct BookkeepingValues(BTreeMap<String, String>);

impl BookkeepingValues {
    /// Returns the value that an ORM would save: `latest` + 1 for `lock_version`, and otherwise the
    /// current time.
    pub fn next(&mut self, column: &TargetColumn, latest: Option<&str>) -> String {
        if column.bookkeeping == Some(Bookkeeping::LockVersion) {
            let count = latest.and_then(|count| count.parse::<i64>().ok());
            return count.unwrap_or(0).saturating_add(1).to_string();
        }
        let present = |type_name: &String| {
            let sql = format!("SELECT to_jsonb(now()::{type_name})::text");
            with_settings(&ENTRY_SETTINGS, || query::values::<String>(&sql, &[])).concat()
        };
        self.0
            .entry(column.type_name.clone())
            .or_insert_with_key(present)
            .clone()
    }
}

/// Returns new values for the columns named like `updated_at` or `lock_version`: the current time,
/// or one more than in the row `latest`.
pub fn next_bookkeeping_values(target: &UndoTarget, latest: &PackedRow) -> PackedRow {
    let mut stamps = BookkeepingValues::default();
    let columns = target
        .columns
        .iter()
        .filter(|(_, column)| column.is_bookkeeping_by_name());
    columns
        .map(|(name, column)| (name, stamps.next(column, latest.get(name))))
        .collect()
}

/// Returns the name of the table's column like `lock_version`, if it has one.
pub fn lock_versions(target: &UndoTarget) -> impl Iterator<Item = &String> {
    let is_counter = |column: &TargetColumn| {
        column.bookkeeping == Some(Bookkeeping::LockVersion) && !column.is_computed()
    };
    let columns = target.columns.iter();
    columns
        .filter(move |(_, column)| is_counter(column))
        .map(|(name, _)| name)
}

/// Makes an undo's UPDATE increase `lock_version`. If it restored the former number, the next save
/// would use a number again, and a form that was opened before the undo could overwrite that save.
pub fn raise_lock_version(target: &UndoTarget, write: &mut UndoWrite) {
    if write.operation != Operation::Update {
        return;
    }
    for name in lock_versions(target) {
        let next = BookkeepingValues::default().next(&target.columns[name], write.live.get(name));
        write.wanted.set(name, &next);
        if !write.columns.contains(name) {
            write.columns = write.columns.iter().chain([name]).cloned().collect();
        }
    }
}
