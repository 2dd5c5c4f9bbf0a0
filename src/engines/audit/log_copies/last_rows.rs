//! Separates the entries (rows of an audit log) of the last row with a primary key from those of
//! earlier rows with that key.
//!
//! A page is created as `untitled` and renamed to `opening-hours`. A draft then takes the key
//! `untitled`, and expires. Only the draft's entries may be erased. If `opening-hours` expires
//! instead, its first entries under `untitled` must be erased too.
//!
//! While the audit triggers are disabled (a gap), another row can take a key without an entry. So
//! former keys are followed across a gap only if the row has the same values on both sides of it.

use super::entries;
use super::logged_table::{LoggedTable, NOW};
use crate::engines::audit::history::live_row;
use crate::engines::audit::reading::entry::LogEntry;
use crate::engines::audit::reading::image::Image;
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
    /// The ids of the entries under former keys that have values, and that may be about another row
    /// because of a gap. They must not be erased.
    pub uncertain: HashSet<String>,
}

/// The UPDATE that took a row away from a former key.
struct Departure {
    key: String,
    entry_id: String,
    /// False if a later gap leaves open whether this row is the one to erase.
    is_certain: bool,
}

impl LastRows {
    pub fn read(logged: &LoggedTable, keys: &[String]) -> LastRows {
        let mut found = LastRows::default();
        let mut departures = Vec::new();
        for batch in keys.chunks(BATCH_SIZE) {
            // The result also has the other key of each UPDATE that changed one.
            let mut by_key = entries::read(logged, batch);
            for (key, all) in batch.iter().filter_map(|key| by_key.remove_entry(key)) {
                let (earlier, own) = split_off_last_row(&all);
                let earlier_ids = earlier.iter().map(|entry| entry.id.clone());
                found.of_earlier_rows.extend(earlier_ids);
                if own[0].former_key.is_some() {
                    let is_certain = first_certain(logged, &key, own) == 0;
                    departures.extend(departure(own, is_certain));
                }
                if !earlier.is_empty() || !own[0].existed {
                    found.begun.insert(key);
                }
            }
        }

        let mut followed = HashSet::new();
        while !departures.is_empty() {
            let batch = departures.split_off(departures.len().saturating_sub(BATCH_SIZE));
            let keys: Vec<_> = batch.iter().map(|one| one.key.clone()).collect();
            let by_key = entries::read(logged, &keys);
            for one in batch {
                let all = by_key.get(&one.key).map_or(&[][..], Vec::as_slice);
                let Some(end) = all.iter().position(|entry| entry.id == one.entry_id) else {
                    continue;
                };
                if !followed.insert((one.key.clone(), one.entry_id)) {
                    continue;
                }

                let (_, own) = split_off_last_row(&all[..=end]);
                // The last entry is the departure itself, which also belongs to the next key.
                let start = if one.is_certain {
                    first_certain(logged, &one.key, own)
                } else {
                    own.len() - 1
                };
                departures.extend(departure(own, one.is_certain && start == 0));

                let (uncertain, certain) = own.split_at(start);
                let with_values = uncertain
                    .iter()
                    .filter(|entry| entry.old.is_some() || entry.new.is_some());
                found
                    .uncertain
                    .extend(with_values.map(|entry| entry.id.clone()));
                if one.is_certain {
                    let ids = found.under_former_keys.entry(one.key).or_default();
                    ids.extend(certain.iter().map(|entry| entry.id.clone()));
                }
            }
        }
        found
    }
}

/// Returns the index from which the `entries` under `key`, oldest first, are known to be about the
/// key's last row. That is 0, unless the row's values differ on the two sides of a gap.
fn first_certain(logged: &LoggedTable, key: &str, entries: &[LogEntry]) -> usize {
    let timeline = logged.timeline();
    let gaps = timeline.gaps();
    let precedes_gap = |index: usize| {
        let until = entries.get(index + 1).and_then(|next| next.moment);
        // An entry may be dated by the start of its transaction, so compare it with that of the
        // gap.
        let start = |at: i64| {
            timeline
                .notes
                .iter()
                .find(|note| note.0 == at)
                .and_then(|note| note.1)
        };
        gaps.iter().any(|gap| {
            gap.converted.is_empty()
                && entries[index].moment < Some(gap.at)
                && until.is_none_or(|until| start(gap.at).unwrap_or(gap.at) <= until)
        })
    };
    let renamed = |entry: &LogEntry, image: &Option<Image>| match image {
        Some(image) => timeline
            .columns
            .translate(image, entry.moment.unwrap_or(NOW), NOW),
        None => Image::new(),
    };

    for index in (0..entries.len()).rev() {
        if !entries[index].exists || !precedes_gap(index) {
            continue;
        }
        let (earlier, later) = entries.split_at(index + 1);
        let before: Image = earlier
            .iter()
            .flat_map(|entry| renamed(entry, &entry.new))
            .collect();

        let mut after = match logged.reader() {
            Some(reader) if later.iter().all(|entry| entry.exists) => {
                live_row::final_values(reader, key)
            }
            _ => Image::new(),
        };
        after.extend(
            later
                .iter()
                .rev()
                .flat_map(|entry| renamed(entry, &entry.old)),
        );
        if before.is_empty()
            || before
                .iter()
                .any(|(name, value)| after.get(name) != Some(value))
        {
            return index + 1;
        }
    }
    0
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

/// Returns the first of a row's entries under one key, if it is an UPDATE that changed the key.
fn departure(own: &[LogEntry], is_certain: bool) -> Option<Departure> {
    let first = own.first().filter(|entry| !entry.existed)?;
    Some(Departure {
        key: first.former_key.clone()?,
        entry_id: first.id.clone(),
        is_certain,
    })
}
