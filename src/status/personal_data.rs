//! The checks of the map of personal data, and of expired values in logs.

use super::row::Row;
use crate::engines::{person, retention};

/// Returns one row for each table of people whose map has gaps.
pub fn gaps() -> Vec<Row> {
    let rows = person::gaps::all().into_iter().map(|gaps| {
        let (texts, calls): (Vec<_>, Vec<_>) = gaps.items.into_iter().unzip();
        let calls = calls
            .iter()
            .map(|call| format!("SELECT community_core.{call}"));
        warning(
            "personal_data",
            gaps.people,
            "columns",
            texts.join("; "),
            calls.collect(),
        )
    });
    rows.collect()
}

/// Returns one row for each large log that an erasure would read whole.
pub fn indexes() -> Vec<Row> {
    let rows = person::gaps::missing_indexes()
        .into_iter()
        .map(|(log, statements)| {
            let detail = "each erasure of a person reads the whole log".to_owned();
            warning(
                "erasure_index",
                log,
                "indexes",
                detail,
                statements.into_iter().collect(),
            )
        });
    rows.collect()
}

/// Returns one row for each table whose log has values that a policy has removed.
pub fn expired_copies() -> Vec<Row> {
    let rows = retention::expired::all().into_iter().map(|one| {
        let detail = format!(
            "expired values of at least {} rows stay in the log of {}",
            one.rows, one.table
        );
        warning(
            "retention_copies",
            one.table,
            "tables",
            detail,
            vec![one.remedy],
        )
    });
    rows.collect()
}

fn warning(
    check: &str,
    object: String,
    unit: &str,
    detail: String,
    statements: Vec<String>,
) -> Row {
    Row::warning(check, object, detail)
        .with_value(statements.len() as i64, unit)
        .with_hint(statements.join("; "))
}
