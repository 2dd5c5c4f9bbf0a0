//! Refuses a value as PostgreSQL refuses one that violates a CHECK constraint.

use crate::error::{self, Violation};
use crate::pg::{OpenRelation, catalog};

/// Raises 23514 with the names of the table, the column and the constraint.
pub fn refuse(table: &OpenRelation, column: &str, constraint: &str, requirement: &str) -> ! {
    let mut report = error::input::refused(column, &catalog::qualified_name(table), requirement);
    report.violation = Some(Violation {
        schema: table.namespace(),
        table: table.name(),
        column: column.to_owned(),
        constraint: constraint.to_owned(),
    });
    error::raise(report)
}
