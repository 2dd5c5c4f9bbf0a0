//! The checks of the map of personal data, and of expired values in logs.

use super::row::{Row, Severity};
use crate::engines::{self, person, retention};

/// Returns for each table of people a warning with its open questions, and a row on what the defaults leave out.
pub fn gaps() -> Vec<Row> {
    let mut rows = Vec::new();
    for person::questions::gaps::Gaps {
        people,
        questions,
        left_out,
    } in person::questions::gaps::all(&engines::all())
    {
        if !questions.is_empty() {
            let texts: Vec<_> = questions
                .iter()
                .map(|question| question.text.as_str())
                .collect();
            let row = Row::warning("personal_data", people.clone(), texts.join("; "));
            rows.push(
                row.with_value(texts.len() as i64, "columns")
                    .with_hint(person::questions::wording::hint(&questions)),
            );
        }
        if !left_out.is_empty() {
            let row = Row::new(
                Severity::Ok,
                "personal_data_left_out",
                people,
                left_out.join("; "),
            );
            rows.push(row.with_value(left_out.len() as i64, "columns"));
        }
    }
    rows
}

/// Returns one row for each large log that an erasure would read whole.
pub fn indexes() -> Vec<Row> {
    let rows = person::erasure::indexes::missing_indexes()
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
