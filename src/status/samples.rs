//! The checks that read the application's rows. They read no large table whole, and name the index that it lacks.

use super::row::{self, Row};
use crate::engines::counter;
use crate::engines::retention::due::{self, Reading};

const SAMPLED_PARENTS: i32 = 100;
/// `retention_due.sql` has this number too.
const MOST_DUE_ROWS: i64 = 1000;

pub fn retention() -> Vec<Row> {
    let mut rows = Vec::new();
    for due in due::all(pgrx::datum::now(), Some(MOST_DUE_ROWS), Reading::Brief) {
        let policy = format!("{} {}", due.table_name, due.policy);
        let arguments = [
            policy.as_str().into(),
            due.rows.into(),
            due.cutoff.into(),
            due.oldest.into(),
            due.missing_index.is_some().into(),
        ];
        rows.extend(row::query(include_str!("retention_due.sql"), &arguments));
        if let Some(statement) = due.missing_index {
            let detail = "the age column has no index, so maintain() reads the whole table, and status() only a sample";
            rows.push(missing_index(policy.clone(), detail.to_owned(), statement));
        }
    }
    rows
}

pub fn counters() -> Vec<Row> {
    let missing = counter::unindexed::of_caller();
    let mut drifts = counter::drift(SAMPLED_PARENTS, &missing);
    drifts.sort();
    let sampled = drifts.into_iter().map(|(parent, column, sampled, wrong)| {
        let table = crate::pg::catalog::quote_literal(&parent);
        (
            "counter_drift".to_owned(),
            Some(format!("{parent}.{column}")),
            if wrong == 0 { "ok" } else { "error" }.to_owned(),
            Some(wrong.into()),
            Some("rows".to_owned()),
            Some(format!("{wrong} of {sampled} sampled parents are wrong")),
            (wrong > 0).then(|| format!("SELECT community_core.recount_counters({table})")),
        )
    });
    let skipped = missing.into_iter().map(|index| {
        let detail = format!(
            "the key of {} has no index, so maintain() reads that whole table, and status() samples no parent",
            index.child
        );
        missing_index(format!("{}.{}", index.parent, index.column), detail, index.statement)
    });
    sampled.chain(skipped).collect()
}

fn missing_index(object: String, detail: String, statement: String) -> Row {
    (
        "index".to_owned(),
        Some(object),
        "warn".to_owned(),
        Some(1.into()),
        Some("indexes".to_owned()),
        Some(detail),
        Some(statement),
    )
}
