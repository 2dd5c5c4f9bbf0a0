//! Tells the UPDATE of a foreign key's SET NULL, SET DEFAULT or CASCADE from the statements of clients.

use crate::pg::catalog::lookup::{column_name, text};
use pgrx::pg_sys::{self, Oid};

/// Checks whether a referential action has fired the running BEFORE trigger, and sets this column.
///
/// Engines, and the triggers that an action fires, run in the same security context as the action. So the innermost
/// statement must also have the form that `ri_triggers.c` writes.
pub fn sets(table: Oid, column: i16) -> bool {
    // SAFETY: both read backend state. The context is NULL or NUL-terminated, with the innermost statement first.
    let context =
        unsafe { pg_sys::InNoForceRLSOperation().then(|| text(pg_sys::GetErrorContextStack())) };
    let assignments = context.flatten().and_then(|context| {
        let (_, statement) = context.lines().next()?.split_once("UPDATE ")?;
        let (assignments, condition) = statement.split_once(" SET ")?.1.split_once(" WHERE $")?;
        condition
            .contains(" OPERATOR(")
            .then(|| assignments.to_owned())
    });
    assignments.is_some_and(|assignments| {
        column_name(table, column).is_some_and(|name| {
            assignments.contains(&format!("\"{}\" = ", name.replace('"', "\"\"")))
        })
    })
}
