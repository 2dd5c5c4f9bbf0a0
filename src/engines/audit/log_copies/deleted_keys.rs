//! Scans a whole audit log for the keys of rows that may have been deleted, but whose values are
//! still in its entries (the log's rows). One scan serves all audited tables, and only one batch of
//! keys is in memory at a time.
//!
//! An entry is erasable, so that its values can still be removed, if its table was audited with
//! `erasable => true` when it was written.

use super::live;
use super::logged_table::LoggedTable;
use crate::attachment::table::Table;
use crate::engines::audit::log::removal::subjects::ErasureSubjects;
use crate::engines::audit::log::{in_entry_format, note, personal};
use crate::engines::audit::reading::key;
use crate::engines::audit::spec::key_columns;
use crate::pg::context::preferring_indexes;
use crate::pg::limited::{MB, in_scratch_memory, require_free_memory};
use crate::pg::owner_rights::as_owner;
use crate::pg::query::{self, Cursor, Record};
use pgrx::pg_sys::Oid;

const BATCH_SIZE: u32 = 100_000;

/// Groups the entries by table and key, and checks whether a row with that key may have been
/// deleted, even if the key is in use again. That is so if an entry is flagged `may_be_last`, as a
/// DELETE is, or if an INSERT (`is_first`) follows an older entry with the same key.
const BY_KEY: &str = "
SELECT index, key COLLATE \"C\", bool_or(may_be_last) OR max(moment) FILTER (WHERE is_first) > min(moment)
FROM entry WHERE index IS NOT NULL GROUP BY 1, 2";

/// Selects the entries with the ids $1, and whether each is a DELETE that logged only the key
/// columns $2.
const LISTED: &str = "
SELECT <entry_id>::text, <new> IS NULL AND <old> - $2 = '{}' FROM ONLY <log> l WHERE <entry_id> = ANY ($1::<id_type>[])";

/// The tables that have entries in one log.
pub struct LogScan<'a>(pub Vec<(&'a Table, &'a LoggedTable)>);

impl LogScan<'_> {
    /// Returns SQL for the index in `self.0` of the table to which entry `l` belongs. Tables are
    /// tested in the order in which they first gave up a name: if `orders` was renamed and a new
    /// `orders` created, both match the older entries, and the renamed table must win.
    fn table_index(&self) -> String {
        let mut tables: Vec<_> = self
            .0
            .iter()
            .map(|(_, logged)| logged)
            .enumerate()
            .collect();
        tables.sort_by_cached_key(|(_, logged)| {
            logged.timeline().aliases.first().map(|name| name.until)
        });
        let cases = tables
            .iter()
            .map(|(index, logged)| format!("WHEN {} THEN {index} ", logged.is_own));
        format!("CASE {}END", String::from_iter(cases))
    }

    /// Calls `visit` with a table's index in `self.0` and a batch of keys whose entries may contain
    /// a deleted row's values: the log suggests a deletion, or the table no longer has the key.
    pub fn each_batch(&self, mut visit: impl FnMut(usize, &[String])) {
        let Some((_, first)) = self.0.first() else {
            return;
        };
        let mut layout = first.layout.clone();
        layout.mappings = self
            .0
            .iter()
            .flat_map(|(_, logged)| logged.layout.mappings.clone())
            .collect();

        let table_index = self.table_index();
        // An entry may be its row's last if it is a DELETE, precedes an unlogged removal such as a
        // dropped partition, or was written under a previous primary key.
        let mut may_be_last = layout.sql("<new> IS NULL");
        for (index, (_, logged)) in self.0.iter().enumerate() {
            if let Some(removal) = logged.timeline().removals.first() {
                let emptied = note::moment(removal.at);
                may_be_last += &format!(
                    " OR t.index = {index} AND {} < '{emptied}'",
                    layout.sql("<happened_at>")
                );
            }
            if !logged.timeline().former_keys.is_empty() {
                may_be_last += &format!(
                    " OR t.index = {index} AND NOT ({})",
                    logged.has_present_key()
                );
            }
        }

        // `OFFSET 0` stops the planner from flattening the subquery, which would carry the large
        // `jsonb` values through the sort for GROUP BY.
        let sql = format!(
            "WITH entry (index, may_be_last, key, moment, is_first) AS (
                 SELECT t.index, {may_be_last}, {} FROM ONLY {} l, LATERAL (SELECT {table_index}) t (index) WHERE {} OFFSET 0)
             {BY_KEY}",
            layout.sql("<key>, <happened_at>, <old> IS NULL"),
            layout.log.name(),
            layout.sql("<key> IS NOT NULL AND coalesce(<old>, <new>) IS NOT NULL"),
        );

        let mut cursor = as_owner(first.role, || Cursor::open(&sql, &[]));
        while !cursor.is_over() {
            let mut keys = vec![[Vec::new(), Vec::new()]; self.0.len()];
            fetch(&mut cursor, first.role, |row| {
                keys[row.required::<i32>(1) as usize][usize::from(row.value::<bool>(3))]
                    .extend(row.text(2));
            });

            for (index, [open, mut ended]) in keys.into_iter().enumerate() {
                let (table, _) = self.0[index];
                in_scratch_memory(|| {
                    let is_live = live::has_keys(table, &key_columns(table.oid), &open);
                    for (key, is_live) in open.into_iter().zip(is_live) {
                        if !is_live {
                            ended.push(key);
                        }
                    }
                });
                visit(index, &ended);
            }
        }
    }

    /// Filters `entries`, given as (row key, entry id), to those that belong to table `index` and
    /// were written as erasable. Returns each id, and whether it is a DELETE that logged only the
    /// key.
    pub fn erasable<'e>(
        &self,
        index: usize,
        entries: impl Iterator<Item = (&'e str, &'e str)>,
    ) -> Vec<(String, bool)> {
        let (_, logged) = self.0[index];
        let records = entries.map(|(key, entry)| (personal::record(key), [entry.to_owned()]));
        let subjects = ErasureSubjects::chosen(records, None);
        if subjects.names().is_empty() {
            return Vec::new();
        }

        let is_of_table = &format!("{} = {index}", self.table_index());
        let mut seals = as_owner(logged.role, || {
            preferring_indexes(|| subjects.seals(&logged.layout.log))
        });
        seals.retain(|seal| subjects.includes(&seal.subject, &seal.entry));
        let entries: Vec<_> = seals.into_iter().map(|seal| seal.entry).collect();

        let sql = format!("{} AND {is_of_table}", logged.layout.sql(LISTED));
        let arguments = [entries.into(), logged.key_columns().to_vec().into()];
        let mut found = Vec::new();
        let add = |row: &Record| found.push((row.required(1), row.value(2)));
        as_owner(logged.role, || query::for_each(&sql, &arguments, add));
        found
    }
}

/// Passes the primary keys of a table's current rows to `visit`, in batches. Does nothing for a
/// table without a key.
pub fn each_live_batch(table: &Table, mut visit: impl FnMut(&[String])) {
    let columns = key_columns(table.oid);
    if columns.is_empty() {
        return;
    }
    let sql = format!("SELECT {} FROM {} t", key::stored_sql(&columns), table.name);
    let mut cursor = as_owner(table.owner, || Cursor::open(&sql, &[]));
    while !cursor.is_over() {
        let mut keys = Vec::new();
        fetch(&mut cursor, table.owner, |row| keys.extend(row.text(1)));
        visit(&keys);
    }
}

fn fetch(cursor: &mut Cursor, role: Oid, read: impl FnMut(&Record)) {
    require_free_memory(24 * MB);
    in_entry_format(role, || cursor.fetch(BATCH_SIZE, read));
}
