//! Recognizes a person who was deleted and then loaded again unchanged, as by a script that empties
//! `users` and fills it from a copy. Their waiting erasure is cancelled.
//!
//! The log shows the deleted row and its successor. If the table of people is not audited, a hash of
//! the deleted row is stored instead, and compared with the live row.

use crate::attachment::table::Table;
use crate::engines::audit::log_copies::waiting::{Wait, WaitCause};
use crate::engines::audit::log_copies::{AuditedTable, LogEntry, entries, in_entry_format, live};
use crate::engines::person::erasure::discovery::Reason;
use crate::engines::person::erasure::{job, queued};
use crate::engines::person::map::foreign_keys::ColumnRef;
use crate::engines::person::map::search;
use crate::pg::catalog::{self, columns, quote_ident, quote_literal};
use crate::pg::query;
use crate::pg::rows::row::TriggerTuple;
use pgrx::datum::DatumWithOid;
use pgrx::pg_sys::Oid;
use std::collections::{BTreeMap, HashSet};

const BATCH_SIZE: usize = 200;

fn hash_sql(values: impl Iterator<Item = String>) -> String {
    let values: Vec<_> = values.collect();
    format!(
        "encode(sha256(textsend(ROW({})::text)), 'hex')",
        values.join(", ")
    )
}

/// Returns the hash of a row that was deleted from `relation`, which is the table `people` or one of
/// its partitions. Returns `None` if the log has the row.
pub fn hash(people: Oid, relation: Oid, row: &TriggerTuple) -> Option<String> {
    if AuditedTable::erasable(people).is_some() {
        return None;
    }
    let mut arguments = Vec::new();
    for column in columns::all(people) {
        let column = catalog::stored_column(&columns::named(relation, &column.name)?);
        let null = || vec![DatumWithOid::null_oid(column.type_oid)];
        arguments.extend(row.arguments(&[column]).unwrap_or_else(null));
    }
    let parameters = (1..=arguments.len()).map(|number| format!("${number}"));
    let sql = format!("SELECT {}", hash_sql(parameters));
    in_entry_format(Table::of(people)?.owner, || query::value(&sql, &arguments))
}

/// Returns the id and the time of each deletion in `waits` after which the same row has returned.
pub fn unchanged(key: &ColumnRef, waits: &[&Wait]) -> HashSet<(String, i64)> {
    let mut found = HashSet::new();
    let Some(table) = Table::of(key.table).filter(|_| !waits.is_empty()) else {
        return found;
    };
    let logs = job::erasable_logs(&table, Reason::Deletion);
    let names: Vec<_> = columns::all(table.oid)
        .into_iter()
        .map(|one| one.name)
        .collect();

    for batch in waits.chunks(BATCH_SIZE) {
        let ids: Vec<_> = batch.iter().map(|wait| wait.id.clone()).collect();
        let by_hash = with_stored_hash(&table, key, &names, ids.clone());
        let read = || logs.first().map(|logged| entries::read(logged, &ids));
        let logged = Reason::Deletion.guard(&table, read).unwrap_or_default();
        let live_rows = live::rows(&table, &ids, names.clone());

        for wait in batch
            .iter()
            .filter(|wait| wait.cause == WaitCause::Deletion)
        {
            let is_shown =
                |own: &Vec<LogEntry>| has_returned(own, wait.at, live_rows.get(&wait.id));
            if by_hash.contains(&wait.id) || logged.get(&wait.id).is_some_and(is_shown) {
                found.insert((wait.id.clone(), wait.at));
            }
        }
    }
    found
}

/// Returns those of `ids` whose live row has the hash that was stored at their deletion.
fn with_stored_hash(
    table: &Table,
    key: &ColumnRef,
    names: &[String],
    ids: Vec<String>,
) -> HashSet<String> {
    let stored = queued::of_people(table.oid, ids).into_iter();
    let (ids, hashes): (Vec<_>, Vec<_>) = stored
        .filter_map(|erasure| Some((erasure.id, quote_literal(&erasure.row_hash?))))
        .unzip();
    if ids.is_empty() {
        return HashSet::new();
    }
    let hash = hash_sql(names.iter().map(|name| format!("t.{}", quote_ident(name))));
    let condition = format!("{hash} IN ({})", hashes.join(", "));
    in_entry_format(table.owner, || search::ids_where(key, ids, &condition))
}

/// Checks whether the row that followed the last DELETE until `deleted_at` began with the deleted
/// values. A reload may bypass the triggers, so later entries and the live row count too.
fn has_returned(
    entries: &[LogEntry],
    deleted_at: i64,
    live: Option<&BTreeMap<String, String>>,
) -> bool {
    let is_deletion = |entry: &LogEntry| !entry.exists && entry.moment <= Some(deleted_at);
    let Some(place) = entries.iter().rposition(is_deletion) else {
        return false;
    };
    let later = &entries[place + 1..];
    let Some(deleted) = entries[place].old.as_ref() else {
        return false;
    };
    if later
        .first()
        .map_or(live.is_none(), |next| !next.has_values())
    {
        return false;
    }

    deleted.iter().all(|(column, value)| {
        let images = later
            .iter()
            .filter_map(|one| one.old.as_ref().or(one.new.as_ref()));
        let first = images.chain(live).find_map(|image| image.get(column));
        first.is_none_or(|first| first == value)
    })
}
