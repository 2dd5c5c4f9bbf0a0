//! Moves bookkeeping columns on, so that caches and optimistic locks notice a write, and finds those that a trigger sets.

use super::statements::{self, UndoCommand};
use crate::engines::audit::log::ENTRY_SETTINGS;
use crate::engines::audit::recording::operation::Operation;
use crate::engines::audit::undo::planning::column::{Bookkeeping, TargetColumn};
use crate::engines::audit::undo::planning::target::UndoTarget;
use crate::engines::audit::undo::reading::packed_row::PackedRow;
use crate::pg::catalog::quote_ident;
use crate::pg::context::with_settings;
use crate::pg::owner_rights;
use crate::pg::query;
use crate::pg::transaction::subtransaction::{attempt_unless_locked, run_and_roll_back};
use pgrx::pg_sys;
use std::collections::BTreeMap;

/// The present time as a value of each type that was asked for. A type without a time zone has it in UTC, as ORMs write it.
#[derive(Default)]
pub struct BookkeepingValues(BTreeMap<String, String>);

impl BookkeepingValues {
    /// Returns the value that an ORM's save would give to `lock_version`, or to a time such as `updated_at`.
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

/// Returns the bookkeeping of a save that follows the row's latest version.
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

/// Checks for each row whether a trigger has set a column: a time to the present, or `version` to another value than the row's.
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

/// Writes some columns of the rows, asks [`is_set_by_trigger`], and rolls the write back.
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
