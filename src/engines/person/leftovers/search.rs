//! Lists the *leftovers* of one audit log: erasable entries with values of deleted rows, whose
//! owner is either a deleted (*departed*) person or unknown. The log and the tables are read under
//! one snapshot, each as its owner.
//!
//! Leftovers are counted and erased in batches. Memory still grows with the entries of rows whose
//! primary key has changed, and with the number of entries that one transaction erases. If that
//! memory cannot be allocated, the call raises 53200.

use super::leads::{Lead, LinkGraph};
use crate::attachment::table::Table;
use crate::engines::audit::log_copies::deleted_keys::{self, LogScan};
use crate::engines::audit::log_copies::postponed;
use crate::engines::person::erasure::logged_rows::LoggedRows;
use crate::engines::person::erasure::row_history::RowStatus;
use crate::pg::catalog::lookup::RelationName;
use crate::pg::limited::{MemoryGrowth, in_scratch_memory};
use crate::pg::query::{self, Snapshot, Uncached};
use crate::pg::transaction::rewrite;
use crate::state;
use pgrx::pg_sys::Oid;
use serde::{Deserialize, Serialize};
use std::collections::{HashMap, HashSet};

pub const MARKS: &str = "leftover_entry";

/// The logged histories of this many rows, and those of their parents, are in memory at a time.
const BATCH_SIZE: usize = 10_000;

/// The estimated memory per entry in a set or map, for checking that enough memory is free.
const BYTES_PER_ID: usize = 256;

#[derive(Serialize, Deserialize)]
pub struct Leftover {
    pub key: String,
    pub entry: String,
    /// True if the row belonged to a deleted person, and false if its owner is unknown.
    pub is_departed: bool,
}

/// Keyed by the id of the log entry, so that an entry that is found twice counts once.
type Leftovers = HashMap<String, Leftover>;

/// The state of the search in one table's entries. Between batches, it retains only the entries of
/// rows whose primary key has changed, because a later batch may find them under their other key.
struct TableSearch<'a> {
    rows: &'a LoggedRows,
    log_index: usize,
    /// Leftovers that can be found under two keys, such as an UPDATE that changed `id` from 1 to 2.
    /// They are collected until the end of the search, so that each counts once.
    shared: Leftovers,
    /// Entries written before a migration replaced the table's primary key, such as `id` by `uuid`.
    /// They count as leftovers only if no row under the new key turns out to be the same row.
    unpaired: Leftovers,
    continued: HashSet<(usize, String)>,
    growth: MemoryGrowth,
}

/// Locks the tables that erasures search and their logs for reading, and runs `work` under one
/// snapshot. Does not run `work` if none of these tables was audited in `log`.
pub fn with_tables_locked(graph: &LinkGraph, log: &Table, work: impl FnOnce()) {
    let logs = graph.discovery.tables.values().flat_map(|rows| &rows.logs);
    let mut tables: HashSet<_> = logs.map(|logged| logged.layout.log.table).collect();
    if tables.contains(&log.oid) {
        tables.extend(graph.discovery.links.iter().map(|link| link.table.oid));
        tables.extend(graph.people.iter().map(|key| key.table));
        tables.remove(&Oid::INVALID);
        let tables: Vec<_> = tables.into_iter().collect();
        Snapshot::Latest.run(|| rewrite::lock_and_read(&tables, work));
    }
}

/// Calls `visit` with each batch of leftovers and the name of their table. Call this within
/// [`with_tables_locked`].
pub fn each_batch(
    graph: &LinkGraph,
    log: &Table,
    mut visit: impl FnMut(&RelationName, Vec<Leftover>),
) {
    let mut scan = LogScan(Vec::new());
    let mut searches = Vec::new();
    for rows in graph.discovery.tables.values() {
        if let Some(log_index) = rows.logs.iter().position(|one| one.log().oid == log.oid) {
            scan.0.push((&rows.table, &rows.logs[log_index]));
            searches.push(TableSearch {
                rows,
                log_index,
                shared: HashMap::new(),
                unpaired: HashMap::new(),
                continued: HashSet::new(),
                growth: MemoryGrowth::default(),
            });
        }
    }

    let mut report = |index: usize, found: Leftovers| {
        let mut rest = found.into_iter().peekable();
        while rest.peek().is_some() {
            in_scratch_memory(|| {
                let mut leftovers =
                    erasable(&scan, index, rest.by_ref().take(BATCH_SIZE).collect());
                apply_marks(log.oid, &mut leftovers);
                visit(&scan.0[index].0.name, leftovers);
            });
        }
    };

    scan.each_batch(|index, keys| {
        for keys in keys.chunks(BATCH_SIZE) {
            in_scratch_memory(|| report(index, searches[index].classify(graph, keys)));
        }
    });
    for (index, search) in searches.into_iter().enumerate() {
        report(index, search.finish());
    }
}

fn erasable(scan: &LogScan, index: usize, mut found: Leftovers) -> Vec<Leftover> {
    let entries = found.values().map(|one| (&*one.key, &*one.entry));
    let mut leftovers = Vec::new();
    for (entry, has_only_key) in scan.erasable(index, entries) {
        // A retention policy logs DELETEs that contain only the primary key, which an erasure would
        // retain anyway. Do not report such an entry merely because its owner is unknown.
        if let Some(one) = found.remove(&entry)
            && (!has_only_key || one.is_departed)
        {
            leftovers.push(one);
        }
    }
    leftovers
}

impl TableSearch<'_> {
    /// Returns the leftovers of the rows with these primary keys. Those of rows whose key has
    /// changed are held back until [`TableSearch::finish`], because another batch may find them
    /// again.
    fn classify(&mut self, graph: &LinkGraph, keys: &[String]) -> Leftovers {
        let rows = self.rows;
        let parents = graph.read_parents(rows, keys);
        let continued = rows.continued(keys);
        self.growth.add(continued.len() * BYTES_PER_ID);
        self.continued.extend(continued);

        let mut found = HashMap::new();
        for key in keys {
            for history in rows.histories(key).iter() {
                for (version, lead) in parents.leftovers(rows, history) {
                    let mut list = &mut found;
                    if history.changes_key() || rows.has_new_key_since(version.moment) {
                        self.growth.add(BYTES_PER_ID);
                        list = match history.status {
                            RowStatus::Unpaired => &mut self.unpaired,
                            _ => &mut self.shared,
                        };
                    }
                    if let Some((log_index, entry)) = version.entry.clone()
                        && log_index == self.log_index
                    {
                        let key = version.key_or(key).to_owned();
                        let is_departed = lead == Lead::Departed;
                        list.insert(
                            entry.clone(),
                            Leftover {
                                key,
                                entry,
                                is_departed,
                            },
                        );
                    }
                }
            }
        }

        graph.discovery.tables.values().for_each(LoggedRows::forget);
        found
    }

    fn finish(mut self) -> Leftovers {
        for (_, entry) in &self.continued {
            self.unpaired.remove(entry);
        }

        if !self.unpaired.is_empty() {
            deleted_keys::each_live_batch(&self.rows.table, |keys| {
                for keys in keys.chunks(BATCH_SIZE) {
                    in_scratch_memory(|| self.rows.read(keys));
                    for (_, entry) in self.rows.continued(keys) {
                        self.unpaired.remove(&entry);
                    }
                    self.rows.forget();
                }
            });
        }

        self.growth.add(self.unpaired.len() * BYTES_PER_ID);
        self.shared.extend(self.unpaired);
        self.shared
    }
}

/// Applies what `settle_leftovers` has stored in `leftover_entry`: drops the unknown entries that
/// were accepted, and marks as departed those that it had traced to a deleted person. Also drops
/// the entries whose erasure is deferred by a legal hold.
fn apply_marks(log: Oid, leftovers: &mut Vec<Leftover>) {
    let sql = "SELECT entry, is_accepted FROM community_state.leftover_entry WHERE log::oid = $1 AND entry = ANY ($2)";
    let entries: Vec<_> = leftovers.iter().map(|one| one.entry.as_str()).collect();
    let mut is_accepted = HashMap::<String, bool>::new();
    state::as_owner_of(MARKS, || {
        query::for_each(Uncached(sql), &[log.into(), entries.into()], |row| {
            is_accepted.insert(row.required(1), row.required(2));
        })
    });

    let waiting = postponed::entries(log, leftovers.iter().map(|one| &*one.key));
    leftovers.retain_mut(|one| {
        match is_accepted.get(&one.entry) {
            Some(true) if !one.is_departed => return false,
            Some(false) => one.is_departed = true,
            _ => (),
        }
        !waiting.contains(&one.entry)
    });
}
