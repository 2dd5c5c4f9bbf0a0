//! Reads a whole log for the keys of rows that may be gone. One scan serves all tables, and memory holds a portion of keys.

use super::live;
use super::logged_table::LoggedTable;
use crate::attachment::table::Table;
use crate::engines::audit::log::removal::subjects::ErasureSubjects;
use crate::engines::audit::log::{ENTRY_SETTINGS, note, personal};
use crate::engines::audit::spec::key_columns;
use crate::pg::context::preferring_indexes;
use crate::pg::limited::{MB, in_scratch_memory, require_free_memory};
use crate::pg::owner_rights::as_owner;
use crate::pg::query::{self, Cursor, Record};
use crate::pg::role_switch::RoleSwitch;
use pgrx::pg_sys::Oid;
use std::collections::{BTreeMap, BTreeSet};

const BATCH_SIZE: u32 = 100_000;

/// Says for each key whether one of its rows may have ended, even if another has the key now.
const BY_KEY: &str = "
SELECT index, key COLLATE \"C\", bool_or(may_be_last) OR max(moment) FILTER (WHERE is_first) > min(moment)
FROM entry WHERE index IS NOT NULL GROUP BY 1, 2";

const LISTED: &str = "
SELECT <entry_id>::text, <new> IS NULL AND <old> - $2 = '{}' FROM ONLY <log> l WHERE <entry_id> = ANY ($1::<id_type>[])";

/// The tables that have entries in one log.
pub struct LogScan<'a>(pub Vec<(&'a Table, &'a LoggedTable)>);

impl LogScan<'_> {
    /// Returns SQL for the index of the table of entry `l`. A table that has given up a name had it before its successor.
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

    /// Passes the index of a table to `visit`, with some of the keys whose entries have values of a row that may be gone.
    pub fn each_portion(&self, mut visit: impl FnMut(usize, &[String])) {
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
        // OFFSET keeps the entries' values out of the sort.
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

    /// Takes keys with the ids of their entries, and returns those entries that are the table's and erasable. Each says
    /// whether it is a DELETE with the key alone.
    pub fn erasable<'e>(
        &self,
        index: usize,
        entries: impl Iterator<Item = (&'e str, &'e str)>,
    ) -> Vec<(String, bool)> {
        let (_, logged) = self.0[index];
        let mut records = BTreeMap::<_, BTreeSet<_>>::new();
        for (key, entry) in entries {
            records
                .entry(personal::record(key))
                .or_default()
                .insert(entry.to_owned());
        }
        if records.is_empty() {
            return Vec::new();
        }
        let is_of_table = &format!("{} = {index}", self.table_index());
        let subjects = ErasureSubjects::Chosen {
            records,
            is_of_table,
        };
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

/// Passes the keys of a table's rows to `visit`, a portion at a time.
pub fn each_live_portion(table: &Table, mut visit: impl FnMut(&[String])) {
    let columns = key_columns(table.oid);
    if columns.is_empty() {
        return;
    }
    let sql = format!("SELECT {} FROM {} t", live::key_sql(&columns), table.name);
    let mut cursor = as_owner(table.owner, || Cursor::open(&sql, &[]));
    while !cursor.is_over() {
        let mut keys = Vec::new();
        fetch(&mut cursor, table.owner, |row| keys.extend(row.text(1)));
        visit(&keys);
    }
}

fn fetch(cursor: &mut Cursor, role: Oid, read: impl FnMut(&Record)) {
    require_free_memory(24 * MB);
    RoleSwitch::restricted(role)
        .with_settings(&ENTRY_SETTINGS)
        .run(|| cursor.fetch(BATCH_SIZE, read));
}
