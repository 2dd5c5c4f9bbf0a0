//! Finds the entries that a row had under the former primary keys of its table. Equal keys of two periods prove nothing,
//! so the row must still have the former columns, or its older entries must have the present ones.

use super::logged_table::{LoggedTable, NOW};
use super::{entries, live};
use crate::attachment::table::Table;
use crate::engines::audit::reading::entry::LogEntry;
use crate::engines::audit::reading::image::Image;
use crate::engines::audit::reading::key;
use crate::engines::audit::reading::timeline::{FormerKey, Timeline};
use std::collections::{BTreeMap, HashMap};

/// A row, as far back as it has been followed.
struct FollowedRow {
    key: String,
    /// The period in which it had this key.
    period: usize,
    /// The oldest first.
    entries: Vec<LogEntry>,
    live: Option<Image>,
    /// Its entries of a later period could not be found, and these may have changed any column.
    has_gap: bool,
}

impl FollowedRow {
    /// Returns the key that the row had at the end of a period, from the first values that are known after it.
    fn key_at(&self, timeline: &Timeline, former: &FormerKey) -> Option<String> {
        if self.has_gap {
            return None;
        }
        let mut values = match &self.live {
            Some(row) => timeline.columns.translate(row, NOW, former.until),
            None => Image::new(),
        };
        for entry in self.entries.iter().rev() {
            match &entry.old {
                Some(old) => {
                    values.extend(timeline.columns.translate(old, entry.moment?, former.until))
                }
                None => values.clear(),
            }
        }
        key::in_image(&values, &former.columns)
    }
}

/// The entries that the first row of a key had before a period, by that period. The oldest come first.
pub type EarlierEntries = BTreeMap<usize, Vec<LogEntry>>;

/// Follows the rows of the present period, and those that were deleted in a former one.
pub fn entries(
    logged: &LoggedTable,
    table: &Table,
    keys: &[String],
) -> HashMap<String, EarlierEntries> {
    let timeline = logged.timeline();
    if timeline.former_keys.is_empty() {
        return HashMap::new();
    }
    let mut rows = first_rows(logged, table, keys);
    for (period, former) in timeline.former_keys.iter().enumerate().rev() {
        if former.is_rewritten {
            break;
        }
        let mut rows: Vec<_> = rows.iter_mut().filter(|row| row.period > period).collect();
        let mut former_keys = Vec::new();
        for row in &mut rows {
            let key = row.key_at(timeline, former);
            row.has_gap = key.is_none();
            former_keys.push(key.unwrap_or(row.key.clone()));
        }
        let found = entries::read(logged, &former_keys);
        for (row, key) in rows.iter_mut().zip(&former_keys) {
            let mut own = found.get(key).cloned().unwrap_or_default();
            own.retain(|entry| timeline.key_period(entry.moment) == period);
            own.drain(..own.iter().rposition(|entry| !entry.existed).unwrap_or(0));
            let is_continued = own.iter().all(|entry| entry.exists)
                && row.entries.first().is_none_or(|first| first.existed);
            let is_present = row.period == timeline.former_keys.len();
            if is_continued
                && (!row.has_gap || is_present && timeline.kept_key(&own, logged.key_columns()))
            {
                row.entries.splice(..0, own);
                row.has_gap = false;
            }
        }
    }
    let mut earlier = HashMap::<_, EarlierEntries>::new();
    for mut row in rows {
        row.entries
            .retain(|entry| timeline.key_period(entry.moment) < row.period);
        earlier
            .entry(row.key)
            .or_default()
            .insert(row.period, row.entries);
    }
    earlier
}

/// Reads the first row that each key has had in each period.
fn first_rows(logged: &LoggedTable, table: &Table, keys: &[String]) -> Vec<FollowedRow> {
    let timeline = logged.timeline();
    let columns = &timeline.columns;
    let mut names = Vec::new();
    for former in &timeline.former_keys {
        let version = columns.version(former.until);
        names.extend(
            former
                .columns
                .iter()
                .filter_map(|name| columns.name(name.clone(), version, columns.present())),
        );
    }
    let mut live = live::rows(table, keys, names);
    let mut found = entries::read(logged, keys);
    let mut rows = Vec::new();
    for key in keys {
        let mut all = found.remove(key).unwrap_or_default();
        let mut live = live.remove(key);
        for period in (1..=timeline.former_keys.len()).rev() {
            let entries: Vec<_> = all
                .extract_if(.., |entry| timeline.key_period(entry.moment) == period)
                .collect();
            let is_last =
                |entry: &LogEntry| !entry.exists || !timeline.has_former_key(entry.moment);
            if live.is_some() || entries.iter().any(is_last) {
                rows.push(FollowedRow {
                    key: key.clone(),
                    period,
                    entries,
                    live: live.take(),
                    has_gap: false,
                });
            }
        }
    }
    rows
}
