//! Collects the audit log entries of one table that an erasure will erase, and those that it
//! reports as retained.

use super::discovery::Discovery;
use super::logged_rows::LoggedRows;
use super::row_history::HistoryVersion;
use crate::engines::person::map::case::ErasureScope;
use std::collections::{BTreeMap, BTreeSet};

/// Pairs of a row's key and an entry's id, by their log's index in `LoggedRows::logs`. A set of ids
/// for each row would take three times as much memory.
type EntryIds = BTreeMap<usize, BTreeSet<(Box<str>, Box<str>)>>;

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

    /// Adds the entries that are retained because a link erases only deleted rows: those of the
    /// live items of the person's orders, and of their shared posts. `erase_person` reports them as
    /// `kept`.
    pub fn add_retained_of_live_rows(&mut self, discovery: &Discovery, rows: &LoggedRows) {
        let own = discovery
            .logged_links()
            .filter(|(_, link, _)| link.table.name == rows.table.name);
        let withheld = own.filter(|(_, link, _)| {
            (link.parent.is_some() || link.entry.is_shared())
                && link.erasure_scope() == ErasureScope::Deleted
                && !link.is_acting()
        });
        let keys: BTreeSet<_> = withheld
            .flat_map(|(link_index, ..)| &discovery.found[link_index].live)
            .collect();
        for key in keys {
            if let Some(history) = rows.histories(key).last() {
                self.add_retained(key, &history.versions);
            }
        }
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
        for (log, entries) in &self.retained {
            let unchosen = entries.iter().filter(|(key, id)| !self.has(*log, key, id));
            count += unchosen.count() as i64;
        }
        count
    }

    fn has(&self, log: usize, key: &str, id: &str) -> bool {
        let entries = self.by_log.get(&log);
        entries.is_some_and(|entries| entries.contains(&(key.into(), id.into())))
    }
}

fn insert<'a>(
    all: &mut EntryIds,
    key: &str,
    versions: impl IntoIterator<Item = &'a HistoryVersion>,
) {
    for version in versions {
        if let Some((log, id)) = &version.entry {
            let entries = all.entry(*log).or_default();
            entries.insert((version.key_or(key).into(), id.as_str().into()));
        }
    }
}
