//! Collects the audit log entries of one table that an erasure will erase, and those that it
//! reports as retained.

use super::row_history::HistoryVersion;
use std::collections::{BTreeMap, BTreeSet};

/// The ids of entries, by their log's index in `LoggedRows::logs` and then by their row's key.
type EntryIds = BTreeMap<usize, BTreeMap<String, BTreeSet<String>>>;

#[derive(Default)]
pub struct ChosenEntries {
    pub by_log: EntryIds,
    /// The entries that one link retains. Another link may still have chosen them.
    retained: EntryIds,
    /// The primary keys of the person's rows that still exist, including those without entries.
    pub live_keys: BTreeSet<String>,
}

impl ChosenEntries {
    pub fn add<'a>(&mut self, key: &str, versions: impl IntoIterator<Item = &'a HistoryVersion>) {
        insert(&mut self.by_log, key, versions);
    }

    pub fn add_retained<'a>(
        &mut self,
        key: &str,
        versions: impl IntoIterator<Item = &'a HistoryVersion>,
    ) {
        let with_values = versions
            .into_iter()
            .filter(|version| version.keeps_values());
        insert(&mut self.retained, key, with_values);
    }

    /// Checks whether one of a row's entries still has values, and was not chosen for erasure.
    pub fn retains_any(&self, key: &str, versions: &[HistoryVersion]) -> bool {
        versions.iter().any(|version| match &version.entry {
            Some((log, id)) => version.keeps_values() && !self.has(*log, version.key_or(key), id),
            None => false,
        })
    }

    /// Counts the retained entries that `erase_person` reports as `kept`.
    pub fn count_reported(&self) -> i64 {
        let mut count = 0;
        for (log, rows) in &self.retained {
            for (key, ids) in rows {
                count += ids.iter().filter(|id| !self.has(*log, key, id)).count() as i64;
            }
        }
        count
    }

    fn has(&self, log: usize, key: &str, id: &str) -> bool {
        let ids = self.by_log.get(&log).and_then(|rows| rows.get(key));
        ids.is_some_and(|ids| ids.contains(id))
    }
}

fn insert<'a>(
    all: &mut EntryIds,
    key: &str,
    versions: impl IntoIterator<Item = &'a HistoryVersion>,
) {
    for version in versions {
        if let Some((log, id)) = &version.entry {
            let rows = all.entry(*log).or_default();
            let ids = rows.entry(version.key_or(key).to_owned()).or_default();
            ids.insert(id.clone());
        }
    }
}
