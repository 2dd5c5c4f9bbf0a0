//! Finds rows by the values that their entries hold. One query serves all tables and columns of a log.

use super::logged_table::{DatedColumn, LoggedTable};
use crate::pg::catalog::quote_ident;
use crate::pg::owner_rights::as_owner;
use crate::pg::query::{self, snapshot};
use crate::pg::transaction::rewrite;
use pgrx::datum::{DatumWithOid, TimestampWithTimeZone};
use pgrx::pg_sys::Oid;
use std::collections::{BTreeMap, BTreeSet, HashMap};

/// The rows of one table that a search looks for.
pub struct EntrySearch<'a> {
    pub logs: &'a [LoggedTable],
    /// The column that has one of the values. Without it, they are keys.
    pub column: Option<DatedColumn>,
    pub values: Vec<String>,
}

/// The query of one log.
#[derive(Default)]
struct Scan {
    /// For each test of the values, the tests of the tables that share it.
    filters: BTreeMap<String, BTreeSet<String>>,
    /// For each [`EntrySearch`], a row with its number, and with the entry's key if the entry matches.
    hits: Vec<String>,
    time_column: Option<String>,
}

/// Returns for each of `wanted` the keys of the entries that match. Reads the entries since a time, or else all.
pub fn keys(wanted: &[EntrySearch], since: Option<TimestampWithTimeZone>) -> Vec<BTreeSet<String>> {
    let lists: BTreeSet<_> = wanted.iter().map(|one| &one.values).collect();
    let mut scans = HashMap::<(String, Oid), Scan>::new();
    for (number, one) in wanted.iter().enumerate() {
        let place = lists
            .iter()
            .take_while(|list| ***list != one.values)
            .count();
        let values = format!("${}", 2 + place);
        for logged in one.logs {
            if snapshot::is_repeatable_read() {
                let table = logged.reader().map(|reader| reader.table);
                rewrite::require_not_rewritten(
                    &table
                        .into_iter()
                        .chain([logged.layout.log.table])
                        .collect::<Vec<_>>(),
                );
            }
            let Some(key) = logged.logged_key() else {
                continue;
            };
            let has_key =
                |key: &str| format!("{key} = ANY ({values}) AND ({})", logged.has_values());
            let test = match &one.column {
                Some(column) => match logged.key_field(column) {
                    Some(field) => has_key(&field),
                    None => logged.has_value(column, &values),
                },
                None => has_key(&key),
            };
            let scan = scans
                .entry((logged.layout.log.name(), logged.role))
                .or_default();
            let table = logged.is_own.clone();
            scan.hits.push(format!(
                "({number}, CASE WHEN {table} AND ({test}) THEN {key} END)"
            ));
            scan.filters.entry(test).or_default().insert(table);
            scan.time_column = since.and(logged.layout.log.spec.times.first().cloned());
        }
    }
    let lists = lists
        .into_iter()
        .map(|list| DatumWithOid::from(list.clone()));
    let arguments: Vec<_> = [since.into()].into_iter().chain(lists).collect();
    let mut keys = vec![BTreeSet::new(); wanted.len()];
    for ((log, role), scan) in scans {
        as_owner(role, || {
            query::rows(&scan.sql(&log), &arguments, |row| {
                keys[row.required::<i32>(1) as usize].insert(row.required::<String>(2))
            })
        });
    }
    keys
}

impl Scan {
    fn sql(self, log: &str) -> String {
        let filters = self.filters.into_iter().map(|(test, tables)| {
            format!("({}) AND ({test})", Vec::from_iter(tables).join(" OR "))
        });
        let is_recent = self
            .time_column
            .map(|time| format!("l.{} >= $1", quote_ident(&time)));
        format!(
            "SELECT DISTINCT hit.number, hit.key FROM ONLY {log} l, LATERAL (VALUES {}) hit (number, key)
             WHERE ({}) AND {} AND hit.key IS NOT NULL",
            self.hits.join(", "),
            Vec::from_iter(filters).join(" OR "),
            is_recent.as_deref().unwrap_or("true")
        )
    }
}
