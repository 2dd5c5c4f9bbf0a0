//! Finds the entries (rows of an audit log) that a row had under its table's previous primary keys.
//!
//! Suppose that the key of `users` changed from `id` to `uuid`. Entries before that migration are
//! in key period 0, and later ones in period 1. To erase a user by `uuid`, we read the row's `id`
//! from the table or from its later entries, and then search period 0 for that `id`.
//!
//! Equal keys in two periods can mean different rows. So the row must still have the old key's
//! columns, or its older entries must already contain the new key's.

use super::logged_table::{LoggedTable, NOW};
use super::{entries, live};
use crate::attachment::table::Table;
use crate::engines::audit::reading::entry::LogEntry;
use crate::engines::audit::reading::image::Image;
use crate::engines::audit::reading::key;
use crate::engines::audit::reading::timeline::{FormerKey, Timeline};
use std::collections::{BTreeMap, HashMap};

/// A row that is being traced backwards through the key periods, with the entries found so far.
struct FollowedRow {
    key: String,
    /// The key period in which the row had `key`. Only earlier periods are searched.
    period: usize,
    /// The row's entries found so far, oldest first. Those of each earlier period are prepended.
    entries: Vec<LogEntry>,
    /// The current values of the previous keys' columns, if the table still has a row with `key`.
    live: Option<Image>,
    /// The row's key in the last period searched is unknown, so its entries there are missing. They
    /// may have changed any column, so no still older key can be derived from its values.
    has_gap: bool,
}

impl FollowedRow {
    /// Returns the value that the row had for the `former` key when that key was replaced. Starts
    /// from the current row, and reverts its entries. Returns `None` if the value is unknown.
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

/// The entries that one key's row had under previous primary keys. For a `uuid` of key period 1, it
/// maps 1 to the row's entries from period 0, oldest first. If several rows had that key in turn
/// within a period, these are the entries of the first.
pub type EarlierEntries = BTreeMap<usize, Vec<LogEntry>>;

/// Returns for each of `keys` the entries that its row had under previous primary keys. A key is
/// looked up in the current period, and in each earlier one in which a row with it was deleted.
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
            // A key can be reused after a DELETE, so discard the entries before the last INSERT.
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

/// Returns the rows from which the backward search starts, one per key and period after period 0.
/// In the current period, the key needs a row or an entry. In an earlier one, it needs an entry
/// that deleted the row or changed its key.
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
