//! A row of `status`.

use crate::pg::catalog::{self, Query};
use pgrx::AnyNumeric;
use pgrx::datum::DatumWithOid;

/// The check's name, the object, level, value, unit, detail and hint.
pub type Row = (
    String,
    Option<String>,
    String,
    Option<AnyNumeric>,
    Option<String>,
    Option<String>,
    Option<String>,
);

/// Runs a query that has the columns of `status`.
pub fn query(check: impl Query, arguments: &[DatumWithOid]) -> Vec<Row> {
    catalog::rows(check, arguments, |row| {
        let text = |column: usize| row.get::<String>(column);
        let (name, level) = (text(1)?.unwrap_or_default(), text(3)?.unwrap_or_default());
        Ok((
            name,
            text(2)?,
            level,
            row.get(4)?,
            text(5)?,
            text(6)?,
            text(7)?,
        ))
    })
}
