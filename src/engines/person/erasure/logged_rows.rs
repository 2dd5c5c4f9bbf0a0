//! Reads a table's audit log entries by primary key value (*key*), and groups them into histories.
//!
//! A *history* has the entries of one row under one key. If order 7 is inserted, deleted and
//! inserted again, key 7 has two histories. An UPDATE of its id to 8 ends the history and begins
//! one under key 8. A migration can also *replace* the primary key, such as `id` by `uuid`. A row's
//! history under the new key then begins with its older entries, if these can be identified.
//!
//! For each entry, a history keeps the values of the links, such as `orders.user_id`, and of the
//! columns that child tables reference.

use super::fingerprints::ComparedColumns;
use super::row_history::{HistoryVersion, RowHistory, RowStatus};
use crate::attachment::table::Table;
use crate::engines::audit::log_copies::entries::{self, BYTES_PER_ENTRY, KeyColumn, LoggedValue};
use crate::engines::audit::log_copies::logged_table::{DatedColumn, LoggedTable, NOW};
use crate::engines::audit::log_copies::{LogEntry, earlier, is_restored};
use crate::engines::person::map::link::Link;
use crate::engines::person::map::search::LinkValue;
use crate::pg::limited::MemoryGrowth;
use pgrx::pg_sys::Oid;
use std::cell::{OnceCell, RefCell};
use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};
use std::rc::Rc;

/// The complete entries, with all columns, are in memory for this many keys at a time.
const BATCH_SIZE: usize = 200;

/// Selects the values that are nobody's id, such as the 0 in `SET user_id = 0`.
pub type PlaceholderTest = dyn Fn(HashSet<String>) -> HashSet<String>;

/// A cache of one table's histories, which reads each key from the logs when it is first requested.
pub struct LoggedRows {
    pub table: Table,
    pub logs: Vec<LoggedTable>,
    /// The columns whose values the histories keep. For `orders`, these are its link `user_id`, and
    /// `id` if `items.order_id` references it.
    columns: Vec<KeyColumn>,
    needs_last_values: bool,
    /// Makes the histories keep fingerprints of the values that can be personal. It must be set
    /// before the first history is read.
    pub keeps_fingerprints: bool,
    /// The indexes of the columns that have people's ids without a foreign key, each with a test of
    /// their values. It must be set before the first history is read.
    pub loose_ids: Vec<(usize, Rc<PlaceholderTest>)>,
    compared: OnceCell<ComparedColumns>,
    histories: RefCell<HashMap<String, Rc<[RowHistory]>>>,
    growth: RefCell<MemoryGrowth>,
}

/// Returns the columns of the parent table that a link references: `id` for `items.order_id`.
/// Returns none for a link that contains the person's id.
pub fn referenced(link: &Link) -> Vec<DatedColumn> {
    let names = link
        .parent
        .iter()
        .flat_map(|parent| parent.referenced.clone());
    names.map(|name| DatedColumn { name, at: NOW }).collect()
}

fn is_key_of(link: &Link, column: &DatedColumn) -> bool {
    link.column.name == column.name && link.until() == column.at
}

impl LoggedRows {
    /// Creates an empty cache. It reads `logs`, and also the logs that were stored with the table's
    /// removed links, so that it finds the entries of a dropped or no longer audited table.
    pub fn new(table: &Table, mut logs: Vec<LoggedTable>, links: &[Link]) -> LoggedRows {
        let own = || links.iter().filter(|link| link.table.name == table.name);
        let mut remembered: Vec<_> = own()
            .flat_map(|link| &link.ended)
            .flat_map(|ended| &ended.logs)
            .collect();
        remembered.sort_by_key(|logged| -logged.until);
        for logged in remembered {
            if logs.iter().all(|known| known.log().oid != logged.log().oid) {
                logs.push(logged.clone());
            }
        }

        let children = links.iter().filter(|link| link.is_child_of(table));
        let mut columns = Vec::<KeyColumn>::new();
        for column in own()
            .flat_map(Link::columns)
            .chain(children.flat_map(referenced))
        {
            if columns.iter().all(|known| known.column != column) {
                let link = own().find(|link| is_key_of(link, &column));
                let others = link.map_or(&[][..], |link| &link.keys_to_others);
                columns.push(KeyColumn::new(column, others, &logs));
            }
        }

        LoggedRows {
            table: table.clone(),
            logs,
            columns,
            needs_last_values: own().any(|link| {
                let had_condition = link.ended.as_ref().is_some_and(|one| one.met_by.is_some());
                link.entry.condition.is_some() || had_condition || link.columns().len() > 1
            }),
            keeps_fingerprints: false,
            loose_ids: Vec::new(),
            compared: OnceCell::new(),
            histories: RefCell::default(),
            growth: RefCell::default(),
        }
    }

    /// Returns the positions of `columns` among those whose values the histories keep, for passing
    /// to [`HistoryVersion::values`].
    pub fn column_indexes(&self, columns: &[DatedColumn]) -> Vec<usize> {
        columns
            .iter()
            .filter_map(|column| {
                self.columns
                    .iter()
                    .position(|known| known.column == *column)
            })
            .collect()
    }

    /// Returns the ids of the entries of `log` in the histories that were read so far.
    pub fn read_entries(&self, log: Oid) -> Vec<String> {
        let mut ids = Vec::new();
        for history in self.histories.borrow().values().flat_map(|own| own.iter()) {
            for (log_index, id) in history.versions.iter().flat_map(|one| &one.entry) {
                if self.logs[*log_index].log().oid == log {
                    ids.push(id.clone());
                }
            }
        }
        ids
    }

    pub fn compared(&self) -> &ComparedColumns {
        self.compared
            .get_or_init(|| ComparedColumns::of(&self.table, &self.logs))
    }

    /// Returns the time until which the link's column referenced another table, such as `users`
    /// before its foreign key moved to `authors`. Returns `i64::MIN` if it never did.
    pub fn since(&self, link: &Link) -> i64 {
        let key = self.columns.iter().find(|key| is_key_of(link, &key.column));
        key.map_or(i64::MIN, |key| key.since)
    }

    /// Checks whether a link was valid at `moment`. If the foreign key of `author_id` moved from
    /// `users` to `authors`, the link to `users` is valid until then, and the other from then on.
    pub fn applies(&self, link: &Link, moment: i64) -> bool {
        (self.since(link)..=link.until()).contains(&moment)
    }

    /// Returns the histories of a key, the oldest first.
    pub fn histories(&self, key: &String) -> Rc<[RowHistory]> {
        self.read([key]);
        self.histories.borrow()[key].clone()
    }

    /// If a history begins with an UPDATE of the key, returns the previous key, and the index of
    /// the row's history among those of that key.
    pub fn predecessor(&self, history: &RowHistory) -> Option<(String, usize)> {
        let key = history.former_key.as_ref()?;
        let first = &history.versions.first()?.entry;
        let leads_here = |earlier: &RowHistory| {
            earlier
                .versions
                .last()
                .is_some_and(|last| last.entry == *first)
        };
        Some((
            key.clone(),
            self.histories(key).iter().position(leads_here)?,
        ))
    }

    /// Checks whether the row is live, under this key or one that it got later.
    pub fn lives_on(&self, history: &RowHistory) -> bool {
        self.ends_with(history, |last| last.status == RowStatus::Live)
    }

    /// Follows the row through all UPDATEs of its key, and applies `test` to its final history.
    pub fn ends_with(&self, history: &RowHistory, test: fn(&RowHistory) -> bool) -> bool {
        match self.last_successor(history) {
            Some((key, index)) => test(&self.histories(&key)[index]),
            None => test(history),
        }
    }

    /// Returns the key that the row of a history has now, or `None` if it was deleted.
    pub fn live_key(&self, key: &String, history_index: usize) -> Option<String> {
        let history = &self.histories(key)[history_index];
        let (key, index) = self
            .last_successor(history)
            .unwrap_or((key.clone(), history_index));
        (self.histories(&key)[index].status == RowStatus::Live).then_some(key)
    }

    /// If the row's key was changed, returns its last key and the index of its history there.
    fn last_successor(&self, history: &RowHistory) -> Option<(String, usize)> {
        let mut last = None;
        let mut next = history.departure();
        while let Some((key, entry)) = next.take() {
            for (index, later) in self.histories(&key).iter().enumerate() {
                if later.former_key.is_some() && later.versions[0].entry.as_ref() == Some(&entry) {
                    last = Some((key.clone(), index));
                    next = later.departure();
                }
            }
        }
        last
    }

    /// Maps each value that `columns` have ever had in the rows with these `keys` to the keys of
    /// the rows that had it, such as user 42 to orders 7 and 8.
    pub fn values_of(
        &self,
        keys: &[String],
        columns: &[DatedColumn],
    ) -> HashMap<LinkValue, Vec<String>> {
        self.read(keys);
        let indexes = self.column_indexes(columns);
        let mut found = HashMap::<LinkValue, Vec<String>>::new();

        for key in keys {
            for (value, _) in self
                .histories(key)
                .iter()
                .flat_map(|history| history.values(&indexes))
            {
                let holders = found.entry(value).or_default();
                if holders.last() != Some(key) {
                    holders.push(key.clone());
                }
            }
        }
        found
    }

    /// Empties the cache of histories to free memory. They are read again when requested.
    pub fn forget(&self) {
        self.histories.take();
        self.growth.take();
    }

    /// Reads many keys together, so that [`LoggedRows::histories`] needs no query for them.
    pub fn read<'a>(&self, keys: impl IntoIterator<Item = &'a String>) {
        let missing = keys
            .into_iter()
            .filter(|key| !self.histories.borrow().contains_key(*key));
        let missing = Vec::from_iter(missing.cloned().collect::<BTreeSet<_>>());
        if missing.is_empty() {
            return;
        }

        self.growth
            .borrow_mut()
            .add(missing.len() * BYTES_PER_ENTRY);
        // Look up the live rows once for all batches, because this query may scan the whole table.
        let mut live = entries::live_rows(&self.table, &missing, &self.columns);

        for keys in missing.chunks(BATCH_SIZE) {
            let mut logged: Vec<_> = self
                .logs
                .iter()
                .map(|log| entries::read(log, keys))
                .collect();
            let mut earlier = self
                .logs
                .first()
                .map_or_else(HashMap::new, |log| earlier::entries(log, &self.table, keys));

            let mut batch = Vec::new();
            for key in keys {
                let mut entries_by_log: Vec<_> = logged
                    .iter_mut()
                    .map(|log| log.remove(key).unwrap_or_default())
                    .enumerate()
                    .collect();
                entries_by_log.sort_by_key(|(_, entries)| entries.last().map(|last| last.moment));
                let histories = self.split_periods(
                    entries_by_log,
                    earlier.remove(key).unwrap_or_default(),
                    live.remove(key),
                );
                let versions: usize = histories.iter().map(|one| one.versions.len()).sum();
                self.growth.borrow_mut().add(versions * BYTES_PER_ENTRY);
                batch.push(histories);
            }

            for (index, placeholders) in &self.loose_ids {
                let ids = batch.iter().flatten().flat_map(|one| one.texts(*index));
                let cleared = placeholders(ids.cloned().collect());
                for history in batch.iter_mut().flatten() {
                    history.clear_values(*index, &cleared);
                }
            }
            let histories = keys.iter().cloned().zip(batch.into_iter().map(Rc::from));
            self.histories.borrow_mut().extend(histories);
        }
    }

    /// Checks whether a migration has replaced the table's primary key since `moment`.
    pub fn has_new_key_since(&self, moment: i64) -> bool {
        self.logs
            .iter()
            .any(|log| log.timeline().has_former_key(Some(moment)))
    }

    /// Returns the entries that the rows with these keys had before the primary key was replaced,
    /// as pairs of the log's index and the entry's id.
    pub fn continued<'a>(
        &self,
        keys: impl IntoIterator<Item = &'a String>,
    ) -> HashSet<(usize, String)> {
        let mut entries = HashSet::new();
        if !self.has_new_key_since(i64::MIN) {
            return entries;
        }

        for key in keys {
            for history in self
                .histories(key)
                .iter()
                .filter(|one| one.status != RowStatus::Unpaired)
            {
                let earlier = history
                    .versions
                    .iter()
                    .filter(|one| one.earlier_key.is_some());
                entries.extend(earlier.filter_map(|version| version.entry.clone()));
            }
        }
        entries
    }

    /// Checks whether `key` may have identified a different row at `moment`, before the primary key
    /// was replaced. After a renumbering, today's order 7 need not be the old order 7. Returns
    /// false if the row's history shows that it kept its key.
    pub fn may_have_meant_another_row(&self, key: &String, moment: i64) -> bool {
        let histories = self.histories(key);
        let (older, newer): (Vec<_>, Vec<_>) = histories
            .iter()
            .partition(|history| self.has_new_key_since(history.end()));
        let Some(first) = newer.first() else {
            return false;
        };

        let timeline = self.logs[0].timeline();
        let mut columns = self.logs[0].key_columns().iter();
        let is_new = timeline.is_key_rewritten_since(moment)
            || columns.any(|name| !timeline.columns.existed(name, moment));
        let is_kept = first
            .versions
            .iter()
            .any(|version| version.earlier_key.as_ref() == Some(key));
        !is_kept && (is_new || !older.is_empty())
    }

    /// Builds the histories of one key, separately for each period between replacements of the
    /// primary key, because 7 may identify unrelated rows in two periods. `earlier` has, for each
    /// period, the entries that its first row had under previous primary keys. They are put first.
    fn split_periods(
        &self,
        entries_by_log: Vec<(usize, Vec<LogEntry>)>,
        earlier: earlier::EarlierEntries,
        live: Option<Vec<LoggedValue>>,
    ) -> Vec<RowHistory> {
        let continued: BTreeSet<_> = earlier
            .values()
            .flatten()
            .map(|entry| entry.id.clone())
            .collect();

        let mut present = Vec::new();
        let mut periods = BTreeMap::<_, Vec<_>>::new();
        for (period, entries) in earlier {
            let list = if period == self.logs[0].timeline().former_keys.len() {
                &mut present
            } else {
                periods.entry((0, period)).or_default()
            };
            list.extend(entries.into_iter().map(|entry| (0, entry)));
        }

        for (log, entries) in entries_by_log {
            for entry in entries {
                if !self.has_new_key_since(entry.moment.unwrap_or(NOW)) {
                    present.push((log, entry));
                } else if log > 0 || !continued.contains(&entry.id) {
                    let period = self.logs[log].timeline().key_period(entry.moment);
                    periods.entry((log, period)).or_default().push((log, entry));
                }
            }
        }

        let older = periods
            .into_values()
            .flat_map(|entries| self.split(entries, None, RowStatus::Unpaired));
        // A row counts as deleted unless the table has its key, because TRUNCATE and DROP TABLE
        // write no entry for it.
        older
            .chain(self.split(present, live, RowStatus::Deleted))
            .collect()
    }

    /// Detects a reload that gave the key to a different row: the table was emptied after
    /// `history`, as by TRUNCATE, and the key reappears without a logged INSERT, but with another
    /// value in a column such as `user_id`. `later` has the key's remaining entries.
    fn was_replaced(
        &self,
        history: &RowHistory,
        later: &[(usize, LogEntry)],
        live: Option<&[LoggedValue]>,
    ) -> bool {
        let next = later.first().and_then(|(_, entry)| entry.moment);
        let between = history.end()..next.unwrap_or(NOW);
        let mut removals = self.logs.iter().flat_map(|log| &log.timeline().removals);
        if !removals.any(|removal| between.contains(&removal.at)) {
            return false;
        }

        let readable = later
            .iter()
            .take_while(|(_, entry)| entry.existed && entry.has_values());
        let reaches_live_row = readable.clone().count() == later.len();
        let live = if reaches_live_row { live } else { None };
        self.columns.iter().enumerate().any(|(index, column)| {
            let before = history
                .versions
                .iter()
                .rev()
                .take_while(|version| !version.is_erased)
                .find_map(|version| version.columns[index][1].clone());
            let logged = readable
                .clone()
                .find_map(|(log, entry)| entry.values(&self.logs[*log], column)[0].take());
            let after = logged.or_else(|| live?[index].clone());
            before
                .flatten()
                .zip(after.flatten())
                .is_some_and(|(before, after)| before != after)
        })
    }

    /// Splits one key's entries into histories at each INSERT, DELETE, key change or reload after
    /// TRUNCATE, and appends the `live` row. The argument `open` is the status to give the last
    /// history if it has neither a logged end nor a live row.
    fn split(
        &self,
        entries: Vec<(usize, LogEntry)>,
        live: Option<Vec<LoggedValue>>,
        open: RowStatus,
    ) -> Vec<RowHistory> {
        let mut histories = Vec::new();
        let mut history = RowHistory::default();
        let mut entries = entries.into_iter();

        loop {
            if self.was_replaced(&history, entries.as_slice(), live.as_deref()) {
                histories.push(std::mem::take(&mut history));
            }
            let Some((log, entry)) = entries.next() else {
                break;
            };

            let logged = &self.logs[log];
            let is_earlier = entry.exists && self.has_new_key_since(entry.moment.unwrap_or(NOW));
            if !entry.existed {
                histories.push(std::mem::take(&mut history));
                history.has_logged_start = true;
                history.former_key = entry.former_key.clone();
            }

            let next = entries.as_slice().first();
            history.was_restored = !entry.exists
                && next.is_some_and(|(_, next)| !next.existed && is_restored(&entry, next));
            if self.needs_last_values {
                history.last.add(logged, &entry);
            }
            history.versions.push(HistoryVersion {
                earlier_key: if is_earlier { entry.key.clone() } else { None },
                moment: entry.moment.unwrap_or(i64::MIN),
                is_erased: !entry.has_values(),
                columns: self
                    .columns
                    .iter()
                    .map(|column| entry.values(logged, column))
                    .collect(),
                fingerprints: (self.keeps_fingerprints && entry.has_values())
                    .then(|| self.compared().fingerprints(log, logged, &entry).into()),
                entry: Some((log, entry.id)),
            });

            if !entry.exists {
                history.has_logged_end = true;
                history.status = if entry.former_key.is_some() {
                    history.next_key = entry.key;
                    RowStatus::Moved
                } else {
                    RowStatus::Deleted
                };
                histories.push(std::mem::take(&mut history));
            }
        }

        history.status = open;
        if let Some(values) = live {
            let columns = values
                .into_iter()
                .map(|value| [value.clone(), value])
                .collect();
            history.versions.push(HistoryVersion {
                entry: None,
                earlier_key: None,
                moment: NOW,
                is_erased: false,
                columns,
                fingerprints: None,
            });
            history.status = RowStatus::Live;
        }

        histories.push(history);
        histories.retain(|history| !history.versions.is_empty());
        for history in &mut histories {
            history.fill(&self.columns);
            history.versions.shrink_to_fit();
        }
        histories
    }
}
