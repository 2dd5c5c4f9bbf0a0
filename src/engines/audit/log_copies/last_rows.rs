//! Separates the entries (rows of an audit log) of the last row with a primary key from those of
//! earlier rows with that key.
//!
//! A page is created as `untitled` and renamed to `opening-hours`. A draft then takes the key
//! `untitled`, and expires. Only the draft's entries may be erased. If `opening-hours` expires
//! instead, its first entries under `untitled` must be erased too.

use super::entries;
use super::logged_table::LoggedTable;
use crate::engines::audit::reading::entry::LogEntry;
use std::collections::{BTreeMap, BTreeSet, HashSet};

/// The entries of this many keys are in memory at a time.
const BATCH_SIZE: usize = 200;

#[derive(Default)]
pub struct LastRows {
    /// The ids of the entries that earlier rows have under the keys.
    pub of_earlier_rows: HashSet<String>,
    /// The keys whose last row began in this log. Older logs only have other rows with these keys.
    pub begun: HashSet<String>,
    /// The ids of the entries that the last rows have under their former keys, by key.
    pub under_former_keys: BTreeMap<String, BTreeSet<String>>,
}

impl LastRows {
    pub fn read(logged: &LoggedTable, keys: &[String]) -> LastRows {
        let mut found = LastRows::default();
        // Each former key, with the id of the UPDATE that took the row away from it.
        let mut departures = Vec::new();
        for batch in keys.chunks(BATCH_SIZE) {
            // The result also has the other key of each UPDATE that changed one.
            let mut by_key = entries::read(logged, batch);
            for (key, all) in batch.iter().filter_map(|key| by_key.remove_entry(key)) {
                let (earlier, own) = split_off_last_row(&all);
                let earlier_ids = earlier.iter().map(|entry| entry.id.clone());
                found.of_earlier_rows.extend(earlier_ids);
                if !earlier.is_empty() || !own[0].existed {
                    found.begun.insert(key);
                }
                departures.extend(departure(own));
            }
        }

        while !departures.is_empty() {
            let batch = departures.split_off(departures.len().saturating_sub(BATCH_SIZE));
            let keys: Vec<_> = batch.iter().map(|(key, _)| key.clone()).collect();
            let by_key = entries::read(logged, &keys);
            for (key, update_id) in batch {
                let all = by_key.get(&key).map_or(&[][..], Vec::as_slice);
                let Some(end) = all.iter().position(|entry| entry.id == update_id) else {
                    continue;
                };
                let (_, own) = split_off_last_row(&all[..=end]);
                let ids = found.under_former_keys.entry(key).or_default();
                if ids.insert(update_id) {
                    ids.extend(own.iter().map(|entry| entry.id.clone()));
                    departures.extend(departure(own));
                }
            }
        }
        found
    }
}

/// Splits the entries of one key, oldest first, before the first entry of its last row.
fn split_off_last_row(entries: &[LogEntry]) -> (&[LogEntry], &[LogEntry]) {
    let begins_row = |pair: &[LogEntry]| {
        let (before, entry) = (&pair[0], &pair[1]);
        let is_reinserted = [before, entry].iter().all(|one| one.former_key.is_none())
            && !before.exists
            && (is_restored(before, entry) || before.shares_transaction(entry));
        // A DELETE and an INSERT are about one row if an undo has restored it, or if a transaction
        // has replaced it.
        (!before.exists || !entry.existed) && !is_reinserted
    };
    let start = entries.windows(2).rposition(begins_row);
    entries.split_at(start.map_or(0, |index| index + 1))
}

/// Checks whether an INSERT has the values of the row that a DELETE removed. An undo changes only a
/// few numbers and times, such as `lock_version` and `updated_at`.
pub fn is_restored(deletion: &LogEntry, insertion: &LogEntry) -> bool {
    let (Some(old), Some(new)) = (&deletion.old, &insertion.new) else {
        return false;
    };
    let mut changed = new.clone();
    changed.retain(|name, json| old.get(name).is_some_and(|before| before != json));
    // JSON has a time as `"2026-05-01T12:00:00"`.
    let is_number_or_time =
        |json: &String| json.parse::<f64>().is_ok() || json.get(11..12) == Some("T");
    2 * changed.len() < new.len() && changed.values().all(is_number_or_time)
}

/// If a row's entries begin with an UPDATE of its key, returns the former key and that entry's id.
fn departure(own: &[LogEntry]) -> Option<(String, String)> {
    let first = own.first().filter(|entry| !entry.existed)?;
    Some((first.former_key.clone()?, first.id.clone()))
}
