//! Finds the `json` values in a statement's changed rows that `jsonb` cannot hold, such as those
//! with `\u0000` or half an emoji. The audit log stores them as strings, so that the write
//! succeeds.

use super::entry_sql::EntrySql;
use crate::pg::query::{self, Statement};
use crate::pg::rows::transition_tables::with_transition_tables;
use crate::pg::transaction::subtransaction::{attempt, is_about_values};
use pgrx::prelude::*;

/// The queries that try to convert one column's values to `jsonb`. Errors are caught in
/// subtransactions, which only read and therefore consume no transaction ids.
pub struct JsonProbe {
    convert_all: Statement,
    texts: Statement,
    convert_one: Statement,
}

/// Returns a probe for each audited column whose type is or contains `json`, such as `json[]`.
pub fn probes(entry_sql: &EntrySql) -> Vec<JsonProbe> {
    let probes = entry_sql.columns.iter().filter_map(|column| {
        let name = &column.quoted;
        let type_name = column.json_type.as_ref()?;
        let rows = format!(
            "FROM {} WHERE NOT {}",
            entry_sql.all_rows(),
            column.is_large()
        );
        Some(JsonProbe {
            convert_all: Statement::new(format!("SELECT count(to_jsonb(r.{name})) {rows}"), &[]),
            texts: Statement::new(format!("SELECT r.{name}::text {rows}"), &[]),
            convert_one: Statement::new(
                format!("SELECT to_jsonb($1::{type_name})"),
                &[pg_sys::TEXTOID],
            ),
        })
    });
    probes.collect()
}

impl JsonProbe {
    /// Returns the texts of the values that `jsonb` rejects. It first converts all values in one
    /// query, and tries them one by one only if that fails.
    pub fn unfit(&self, trigger: &PgTrigger, rows: i64) -> Vec<String> {
        let mut unfit = Vec::new();
        if fails(|| {
            with_transition_tables(trigger, |connection| {
                connection.for_each(self.convert_all.sized(rows), &[], |_| ())
            })
        }) {
            with_transition_tables(trigger, |connection| {
                connection.for_each(self.texts.sized(rows), &[], |row| {
                    let text: String = row.value(1);
                    // Open an SPI connection for each value, so that the copy of `text` in
                    // PostgreSQL's memory is freed at once instead of accumulating.
                    if fails(|| {
                        query::connect(|connection| {
                            connection.for_each(&self.convert_one, &[text.as_str().into()], |_| ())
                        })
                    }) {
                        unfit.push(text);
                    }
                })
            });
        }
        unfit
    }
}

fn fails<T>(work: impl FnOnce() -> T) -> bool {
    match attempt(work) {
        Ok(_) => false,
        Err(failure) if is_about_values(&failure) => true,
        Err(failure) => failure.rethrow(),
    }
}
