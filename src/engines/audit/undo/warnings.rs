//! Warns of what an undo could not bring back.

use super::constraints::TargetLink;
use super::log_tables::RecordedTable;
use super::plan::UndoWrite;
use super::target::UndoTarget;
use crate::engines::audit::log::table_name;
use crate::engines::audit::recording::operation::Operation;
use crate::error::undo as errors;
use crate::pg::catalog::constraints::KeyAction;
use pgrx::PgLogLevel;
use pgrx::pg_sys::Oid;
use std::collections::BTreeSet;

/// Names each column that a restored row had no entry for.
pub fn of_defaults(target: &UndoTarget, table: &RecordedTable, writes: &[UndoWrite]) {
    for (name, column) in &target.columns {
        let lacks = |write: &UndoWrite| {
            write.operation == Operation::Insert && !write.wanted.contains_key(name)
        };
        if !column.is_computed() && writes.iter().any(lacks) {
            let reason = match table.recording.excludes(name) {
                true => "it is excluded from the recording",
                false => "the entries are older than the column or its recording",
            };
            errors::default_taken(&target.name, name, reason).report(PgLogLevel::WARNING);
        }
    }
}

/// Names each table that a cascade of the restored rows can reach, unless the log shows what happened to it.
pub fn of_cascades(
    keys: &[TargetLink],
    targets: &[UndoTarget],
    writes: &[UndoWrite],
    is_shown: impl Fn(Oid) -> bool,
) {
    let mut restored = BTreeSet::new();
    restored.extend(
        writes
            .iter()
            .filter(|write| write.was_deleted && write.operation != Operation::Delete)
            .map(|write| write.table),
    );
    let mut parents = Vec::from_iter(
        restored
            .into_iter()
            .flat_map(|table| targets[table].relatives.clone()),
    );
    let (mut names, mut next) = (BTreeSet::new(), 0);
    while let Some(&parent) = parents.get(next) {
        next += 1;
        let reached = keys.iter().filter(|key| {
            key.constraint.referenced == parent && key.constraint.on_delete != KeyAction::Refuse
        });
        for key in reached.filter(|key| !is_shown(key.constraint.table)) {
            names.insert(table_name(key.constraint.table));
            if key.constraint.on_delete == KeyAction::Cascade
                && !parents.contains(&key.constraint.table)
            {
                parents.push(key.constraint.table);
            }
        }
    }
    for name in names {
        errors::unrecorded_cascade(&name).report(PgLogLevel::WARNING);
    }
}
