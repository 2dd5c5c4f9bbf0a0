//! Handles *bookkeeping* columns, such as `updated_at` and `lock_version`, which only store when or
//! how often a row was saved.
//!
//! Computes their next values, for example for a row that was saved again since. Also finds out
//! whether a trigger sets another timestamp or a column `version`, which makes it bookkeeping too.

use super::statements::{self, UndoCommand};
use crate::engines::audit::{ENTRY_SETTINGS, Operation};
use crate::pg::catalog::quote_ident;
use crate::pg::context::with_settings;
use crate::pg::owner_rights;
use crate::pg::query;
use crate::pg::transaction::subtransaction::{attempt_unless_locked, run_and_roll_back};
use crate::undo::planning::column::{Bookkeeping, TargetColumn};
use crate::undo::planning::target::{UndoTarget, WritePurpose};
use crate::undo::planning::write::UndoWrite;
use crate::undo::reading::packed_row::PackedRow;
use pgrx::pg_sys;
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
    if write.operation != Operation::Update || target.purpose == WritePurpose::Restore {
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

/// Checks for each of the `rows` just written whether a trigger has set column `name`. A timestamp
/// must lie within the current transaction, and `version` must differ from the written value.
pub fn is_set_by_trigger(target: &UndoTarget, rows: &[&PackedRow], name: &str) -> Vec<bool> {
    let column = &target.columns[name];
    let mut found = vec![false; rows.len()];
    if column.bookkeeping == Some(Bookkeeping::TriggerVersion) {
        target.each_image(rows, &[name.to_owned()], "", &mut |index, live| {
            found[index] = live.get(name) != rows[index].get(name)
        });
        return found;
    }

    let between = |zone: &str| {
        let name = quote_ident(name);
        let type_name = &column.type_name;
        format!(
            "r.{name} BETWEEN (now(){zone})::{type_name} AND (clock_timestamp(){zone})::{type_name}"
        )
    };
    let test = match column.base_type {
        pg_sys::TIMESTAMPOID => format!("{} OR {}", between(""), between(" AT TIME ZONE 'UTC'")),
        _ => between(""),
    };
    owner_rights::as_owner(target.table.owner, || {
        target.select(rows, &test, "", &mut |index, row| {
            found[index] = row.value(2)
        })
    });
    found
}

/// Updates `columns` of the rows, checks for each whether a trigger has set column `name`, and
/// rolls back. If the UPDATE is rejected, the result is false for all rows.
pub fn probe(
    target: &UndoTarget,
    rows: &[&PackedRow],
    columns: &[String],
    name: &str,
) -> Vec<bool> {
    let write = || {
        statements::run(&[UndoCommand {
            target,
            operation: Operation::Update,
            columns: columns.into(),
            rows: rows.iter().map(|row| (target.key_of(row), *row)).collect(),
        }]);
        is_set_by_trigger(target, rows, name)
    };
    attempt_unless_locked(|| run_and_roll_back(write)).unwrap_or_else(|_| vec![false; rows.len()])
}
