//! Refuses to restore a row if the log has no value for a NOT NULL column without a default.

use crate::attachment::secrets;
use crate::engines::audit::Operation;
use crate::error::{self, ErrorReport, undo as errors};
use crate::pg::catalog::{quote_ident, triggers};
use crate::pg::transaction::subtransaction::{attempt, message, sql_error_code};
use crate::undo::model::target::UndoTarget;
use crate::undo::model::write::{UndoWrite, by_table};
use pgrx::PgSqlErrorCode;

/// Refuses to insert a row that lacks a value for a NOT NULL column without a default, unless the
/// table has a BEFORE INSERT trigger, which may supply it.
pub fn require_values(target: &UndoTarget, writes: &[UndoWrite]) {
    if let Some((_, refusal)) = missing_values(target, writes).into_iter().next()
        && !triggers::may_fill_new_rows(&target.relatives)
    {
        error::raise(refusal);
    }
}

/// Runs `apply`, which executes the writes. If it violates NOT NULL in a column for which the log
/// has no value, raises our own error instead, because PostgreSQL's has no hint.
pub fn explaining_missing_values<T>(
    targets: &[UndoTarget],
    writes: &[UndoWrite],
    apply: impl FnOnce() -> T,
) -> T {
    let missing: Vec<_> = by_table(writes)
        .flat_map(|(table, own)| missing_values(&targets[table], own))
        .collect();
    if missing.is_empty() {
        return apply();
    }

    attempt(apply).unwrap_or_else(|failure| {
        if sql_error_code(&failure) == PgSqlErrorCode::ERRCODE_NOT_NULL_VIOLATION {
            for (column, refusal) in missing {
                // Search the message for the column, because pgrx does not expose that error field.
                if message(&failure).contains(&format!("\"{column}\"")) {
                    error::raise(refusal);
                }
            }
        }
        failure.rethrow()
    })
}

/// Returns each NOT NULL column without a default that a row to insert lacks, with its error.
fn missing_values(target: &UndoTarget, writes: &[UndoWrite]) -> Vec<(String, ErrorReport)> {
    let mut missing = Vec::new();
    for (name, column) in &target.columns {
        let lacks_value =
            |write: &&UndoWrite| write.operation == Operation::Insert && !write.wanted.has(name);
        if column.is_required
            && !column.is_computed()
            && let Some(write) = writes.iter().find(lacks_value)
        {
            let mut refusal = errors::required_value(&target.action(write.row()), name);
            // Suggest adding a default, unless the column looks like a password or token: every new
            // row would get the same secret.
            if !secrets::suspects(target.table.oid, &[]).contains(name) {
                refusal = refusal.set_hint(errors::default_hint(&target.name, &quote_ident(name)));
            }
            missing.push((name.clone(), refusal));
        }
    }
    missing
}
