//! Reads the entries (rows of an audit log) for given primary keys of an audited table, and erases
//! the values in chosen ones. Erasure and its verification both read through this file.

use super::live;
use super::logged_table::{DatedColumn, LoggedTable, NOW};
use crate::attachment::table::Table;
use crate::engines::audit::history::{live_row, order};
use crate::engines::audit::log::personal;
use crate::engines::audit::log::removal::erase::erase_subjects;
use crate::engines::audit::log::removal::subjects::ErasureSubjects;
use crate::engines::audit::log::sealing::unsealed::BATCH_SIZE;
use crate::engines::audit::reading::entry::LogEntry;
use crate::engines::audit::reading::image::{self, Image};
use crate::engines::audit::source::Source;
use crate::pg::catalog;
use crate::pg::context::preferring_indexes;
use crate::pg::limited::{MemoryGrowth, in_scratch_memory, release_freed_memory};
use crate::pg::owner_rights::as_owner;
use crate::pg::query::{self, Record};
use std::collections::HashMap;

/// The estimated memory for one loaded entry, excluding its logged values. Searches add it up to
/// check that enough memory is free.
pub const BYTES_PER_ENTRY: usize = 1024;

/// A column's value as `->>` returns it. `Some(None)` is NULL, and `None` means unknown, for
/// example because the entry contains only the changed columns.
pub type LoggedValue = Option<Option<String>>;

/// The last non-null value of each column in a row's entries. A renamed column is listed under both
/// its logged and its current name.
#[derive(Default)]
pub struct LastValues(Image);

impl LastValues {
    pub fn add(&mut self, logged: &LoggedTable, entry: &LogEntry) {
        for mut image in entry.old.iter().chain(&entry.new).cloned() {
            image.retain(|_, value| value != "null");
            let renamed =
                logged
                    .timeline()
                    .columns
                    .translate(&image, entry.moment.unwrap_or(NOW), NOW);
            self.0.extend(image.into_iter().chain(renamed));
        }
    }

    pub fn get(&self, column: &str) -> Option<&String> {
        self.0.get(column)
    }
}

/// A referencing column such as `orders.user_id`, with the time span in which its logged values
/// refer to one parent table. A migration may have redirected it from `users` to `accounts`.
pub struct KeyColumn {
    pub column: DatedColumn,
    /// Before this time, the column referenced a different table, so older logged values are
    /// ignored.
    pub since: i64,
    /// Another column has had the same name, say `owner_id`, and referenced a different table. A
    /// logged `owner_id` then counts only if the recorded migrations show that it is this column.
    is_name_ambiguous: bool,
}

impl KeyColumn {
    /// Determines since when `column` has referenced its parent table. `others` are the same
    /// table's columns that reference or referenced other parents, each dated at the end of that
    /// reference. If `author_id` referenced `users` until May and then `authors`, `since` is May.
    pub fn new(column: DatedColumn, others: &[DatedColumn], logs: &[LoggedTable]) -> KeyColumn {
        let mut since = i64::MIN;
        let mut is_name_ambiguous = false;
        for other in others {
            let Some(history) = logs.first().map(|logged| &logged.timeline().columns) else {
                break;
            };
            let [from, to] = [column.at, other.at].map(|at| history.version(at));
            if history.name(column.name.clone(), from, to).as_ref() != Some(&other.name) {
                is_name_ambiguous |= history
                    .all_names(&other.name, other.at)
                    .contains(&column.name);
            } else if other.at < column.at {
                since = since.max(other.at);
            }
        }

        KeyColumn {
            column,
            since,
            is_name_ambiguous,
        }
    }
}

impl LogEntry {
    /// Returns the old and the new value of a referencing column such as `user_id`. Both are
    /// unknown if the entry is from outside the time span in which `key` referenced its parent
    /// table.
    pub fn values(&self, logged: &LoggedTable, key: &KeyColumn) -> [LoggedValue; 2] {
        let column = &key.column;
        if !(key.since..=column.at).contains(&self.moment.unwrap_or(i64::MIN)) {
            return [None, None];
        }
        let columns = &logged.timeline().columns;
        let version = columns.version(self.moment.unwrap_or(column.at));
        let name = columns.name(column.name.clone(), columns.version(column.at), version);
        [&self.old, &self.new].map(|image| {
            // Try the column's name at the entry's time, and then its latest name. If a migration
            // replaced `user_id` with a copy, older entries have the original under that name.
            let same_name = (!key.is_name_ambiguous).then_some(&column.name);
            let names = name.iter().chain(same_name);
            let values = names
                .filter_map(|name| image.as_ref()?.get(name))
                .map(|json| text(json));
            values.reduce(Option::or)
        })
    }
}

fn text(json: &str) -> Option<String> {
    (json != "null").then(|| image::plain_text(json))
}

/// Returns the entries of each key, oldest first. An UPDATE that changes the key appears under both
/// keys, if the log stores the previous one. Bulk entries, which cover many rows and have no key,
/// are omitted.
pub fn read(logged: &LoggedTable, keys: &[String]) -> HashMap<String, Vec<LogEntry>> {
    let mut found = HashMap::<String, Vec<LogEntry>>::new();
    let layout = &logged.layout;
    let select = layout.sql("SELECT <facts>, <old>, <new> FROM ONLY <log> l");
    let [has_key, had_key] = [Source::Key, Source::OldKey].map(|key| layout.is_among(key));
    let is_own = &logged.is_own;
    // UNION ALL and CASE make the planner use the indexes on the key and the previous key. With OR,
    // or without the CASE, it searches a log that lacks statistics by the table name alone.
    let sql = format!(
        "{select} WHERE {has_key} AND {is_own}
         UNION ALL {select} WHERE {had_key} AND CASE WHEN {has_key} THEN false ELSE {is_own} END"
    );

    let mut growth = MemoryGrowth::default();
    let add = |row: &Record| {
        let entry = LogEntry::read(layout, row, image::parse);
        let values = entry.old.iter().chain(&entry.new).flat_map(Image::values);
        growth.add(BYTES_PER_ENTRY + values.map(|value| 128 + value.len()).sum::<usize>());
        let Some(key) = entry.key.clone() else {
            return;
        };
        if let Some(former) = entry.former_key.clone() {
            found.entry(former).or_default().push(LogEntry {
                existed: true,
                exists: false,
                ..entry.clone()
            });
        }
        found.entry(key).or_default().push(entry);
    };
    let find = || query::for_each(&sql, &[keys.to_vec().into()], add);
    in_scratch_memory(|| as_owner(logged.role, || preferring_indexes(find)));

    for (key, entries) in &mut found {
        order::sort_as_logged(&logged.layout.log, entries);
        // If an application's trigger updates the row again, that nested statement is logged before
        // the outer one. So reorder each transaction's entries by matching old to new values.
        link(logged, key, entries);
    }
    found
}

/// Reorders each transaction's entries about the row with `key`, by matching old to new values.
pub(super) fn link(logged: &LoggedTable, key: &str, entries: &mut [LogEntry]) {
    let live = || match logged.reader() {
        Some(reader) => live_row::final_values(reader, key),
        None => Image::new(),
    };
    order::link_columns(&logged.layout.log, logged.timeline(), entries, &[], live);
}

/// Returns the current values of `columns`, as `->>` prints them, for each of `keys` that still has
/// a row in the table. The value is `None` for a column that no longer references its parent table,
/// for example because a migration dropped it.
pub fn live_rows(
    table: &Table,
    keys: &[String],
    columns: &[KeyColumn],
) -> HashMap<String, Vec<LoggedValue>> {
    let columns = columns.iter().map(|key| &key.column);
    let present = columns.clone().filter(|column| column.at == NOW);
    let mut rows = HashMap::new();
    let names = present.map(|column| column.name.clone()).collect();
    live::each_row(table, keys, names, |key, row| {
        let values = columns.clone().map(|column| {
            if column.at == NOW {
                row.get(&column.name)
            } else {
                None
            }
        });
        rows.insert(key, values.map(|json| Some(text(json?))).collect());
    });
    rows
}

/// Erases the logged values in the given entries. `rows` has rows' keys with their entries' ids.
/// Returns the number of erased entries, and of those that still have values, for example because
/// they were logged without `erasable => true`.
pub fn erase(
    logged: &LoggedTable,
    rows: impl IntoIterator<Item = (String, impl IntoIterator<Item = String>)>,
) -> (i64, i64) {
    let log = &logged.layout.log;
    as_owner(logged.role, || {
        catalog::require_own_table(log.table);
        let records = rows
            .into_iter()
            .map(|(key, entries)| (personal::record(&key), entries));
        let chosen = ErasureSubjects::chosen(records, Some(logged.entries()));
        let erased = erase_subjects(log, &chosen);

        let sql = format!(
            "SELECT count(*) FROM ONLY {} l WHERE {} = ANY ($1::{}[]) AND ({})",
            log.name(),
            log.key(),
            log.key_type().sql(),
            logged.has_values()
        );
        // The planner needs memory for each element of the array.
        let mut kept = 0;
        for batch in chosen.chosen_entries().chunks(BATCH_SIZE) {
            in_scratch_memory(|| {
                let count = || query::value::<i64>(&sql, &[batch.to_vec().into()]);
                kept += preferring_indexes(count).unwrap_or(0);
            });
        }
        // The commit needs several copies of the erasure record, which lists each entry.
        drop(chosen);
        if erased > BATCH_SIZE as i64 {
            release_freed_memory();
        }
        (erased, kept)
    })
}
