//! Reads findings from the queries in `queries/`.
//!
//! The first four columns are the object, the level, the value and the detail. The others are
//! optional, and found by name:
//!
//! - `repair` and `purpose`: a statement that is safe to run unchanged, and the words that
//!   introduce it in `doctor()`.
//! - `advice`: sentences on a step without SQL.
//! - `choices`: an array in which conditions alternate with their statements.
//! - `hint`: all fixes in one text, as the functions of modules return them.
//! - `heading`, `explanation` and `triggers`: the fields of [`Finding`]. A trigger is an array of
//!   schema, table and name.

use crate::attachment::cause::TriggerName;
use crate::attachment::finding::{Finding, Severity};
use crate::attachment::fix::{self, Fix};
use crate::pg::catalog::lookup::RelationName;
use crate::pg::query::{self, Query, Record};
use pgrx::datum::DatumWithOid;

/// Runs a query without caching its plan, which may contain the OIDs of roles and functions as
/// constants.
pub fn once(query: &'static str) -> Vec<Finding> {
    findings(&query::with_triggers(query), &[])
}

pub fn findings(query: impl Query, arguments: &[DatumWithOid]) -> Vec<Finding> {
    query::rows(query, arguments, |row| {
        let names: Vec<String> = row.named("triggers").unwrap_or_default();
        let triggers = names
            .as_chunks()
            .0
            .iter()
            .map(|[schema, table, name]| TriggerName {
                table: RelationName::new(schema, table),
                name: name.clone(),
            });
        Finding {
            object: row.required(1),
            level: Severity::parse(row.get::<String>(2).as_deref()),
            value: row.get(3),
            detail: row.required(4),
            fixes: fixes(row),
            heading: row.named("heading"),
            explanation: row.named("explanation"),
            triggers: triggers.collect(),
            ..Finding::default()
        }
    })
}

fn fixes(row: &Record) -> Vec<Fix> {
    let text = |name| row.named::<String>(name);
    let mut fixes = text("hint").map_or_else(Vec::new, |hint| fix::parse(&hint));
    if let (Some(purpose), Some(sql)) = (text("purpose"), text("repair")) {
        fixes.push(Fix::repair(purpose, sql));
    }
    fixes.extend(text("advice").map(Fix::Advice));
    let choices: Vec<String> = row.named("choices").unwrap_or_default();
    for [condition, sql] in choices.as_chunks().0 {
        fixes.push(Fix::choice(condition, sql));
    }
    fixes
}
