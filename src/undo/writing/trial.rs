//! Finds out whether a trigger sets a timestamp or a column `version`, if necessary by an UPDATE
//! that is rolled back.

use super::statements::{self, UndoCommand};
use crate::pg::catalog::quote_ident;
use crate::pg::owner_rights;
use crate::pg::transaction::subtransaction::{attempt_unless_locked, run_and_roll_back};
use crate::undo::model::column::Bookkeeping;
use crate::undo::model::packed_row::PackedRow;
use crate::undo::model::target::UndoTarget;
use pgrx::pg_sys;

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
        statements::run(&[UndoCommand::update(target, columns.to_vec(), rows)]);
        is_set_by_trigger(target, rows, name)
    };
    attempt_unless_locked(|| run_and_roll_back(write)).unwrap_or_else(|_| vec![false; rows.len()])
}
