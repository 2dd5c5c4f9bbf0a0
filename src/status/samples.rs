//! The checks that read the application's rows. They read no large table whole, and name the index that it lacks.

use super::row::{self, Row};
use crate::engines::retention::due::{self, Reading};
use crate::engines::rollup;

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
            rows.extend(missing_index(&policy, detail, &statement));
        }
    }
    rows
}

pub fn counters() -> Vec<Row> {
    let (mut drifts, unindexed) = rollup::repair::sample::indexed(SAMPLED_PARENTS);
    drifts.sort_by(Ord::cmp);
    let sampled = drifts
        .into_iter()
        .flat_map(|(parent, column, sampled, wrong)| {
            let arguments = [parent.into(), column.into(), sampled.into(), wrong.into()];
            row::query(include_str!("counter_drift.sql"), &arguments)
        });
    let skipped = unindexed.into_iter().flat_map(|rollup| {
        let detail = format!(
            "the key of {} has no index, so maintain() reads that whole table, and status() samples no parent",
            rollup.child
        );
        missing_index(&rollup.title, &detail, &rollup.statement)
    });
    sampled.chain(skipped).collect()
}

fn missing_index(object: &str, detail: &str, statement: &str) -> Vec<Row> {
    let arguments = [object.into(), detail.into(), statement.into()];
    row::query(include_str!("missing_index.sql"), &arguments)
}
