//! Finds the entries about one row of an audited table.
//!
//! An *entry* is a row of the audit log, and its *images* are the changed row as JSON before and
//! after the change. Most entries have the row's primary key in `record_id`. *Unkeyed* ones do not,
//! like a TRUNCATE or a bulk entry for many rows.

use super::reader::{HistoryReader, parsed};
use crate::engines::audit::reading::entry::{KEY_COLUMNS, LogEntry};
use crate::engines::audit::reading::key::RowKey;
use crate::pg::context::preferring_indexes;
use crate::pg::limited::MemoryGrowth;
use crate::pg::query::{self, Record};
use crate::pg::rows::jsonb_text::JsonbText;
use crate::pg::rows::stored_jsonb::StoredJsonb;
use crate::pg::transaction::rewrite;
use pgrx::datum::DatumWithOid;
use serde_json::{Map, Value};
use std::rc::Rc;

pub struct AuditedRow {
    pub reader: Rc<HistoryReader>,
    pub key: RowKey,
}

impl AuditedRow {
    pub fn new(reader: Rc<HistoryReader>, key: &str) -> AuditedRow {
        AuditedRow {
            key: reader.key.read(key),
            reader,
        }
    }

    /// Returns the row's entries that the current user may read, and each TRUNCATE of the table,
    /// unsorted.
    pub fn changes(&self) -> Vec<LogEntry> {
        self.unparsed_changes().into_iter().map(parsed).collect()
    }

    /// Returns the row's entries and the table's TRUNCATEs, unsorted, with the images as unparsed
    /// `jsonb`.
    pub fn unparsed_changes(&self) -> Vec<LogEntry<StoredJsonb>> {
        let changes = self.read();
        // A log that ALTER TABLE rewrote after our snapshot looks empty, so check for that only if
        // nothing was found. `lock_and_read` then uses a newer snapshot, or raises 40001 if the
        // isolation level forbids one.
        if changes.is_empty() {
            rewrite::lock_and_read(&[self.reader.log.table], || self.read())
        } else {
            changes
        }
    }

    /// Checks whether the table has an unkeyed entry that may concern this row.
    pub fn has_unkeyed(&self) -> bool {
        self.has_unkeyed_for(&self.arguments())
    }

    fn has_unkeyed_for(&self, arguments: &[DatumWithOid]) -> bool {
        let reader = &self.reader;
        if !reader.has_seen_unkeyed.get() && !query::is_true(&reader.any_unkeyed, &[]) {
            return false;
        }
        reader.has_seen_unkeyed.set(true);
        query::is_true(&reader.has_unkeyed, arguments)
    }

    fn arguments(&self) -> Vec<DatumWithOid<'static>> {
        let part = |names: &Vec<String>| {
            let key = Map::from_iter(names.iter().cloned().zip(self.key.values.clone()));
            DatumWithOid::from(JsonbText(Value::Object(key).to_string()))
        };
        let ids = DatumWithOid::from(self.key.ids.clone());
        [ids]
            .into_iter()
            .chain(self.reader.key_names.iter().map(part))
            .collect()
    }

    fn read(&self) -> Vec<LogEntry<StoredJsonb>> {
        // Discourage sequential scans. The planner would choose one for a log with few entries,
        // without knowing that it must then read huge bulk entries.
        let mut changes =
            preferring_indexes(|| self.read_unmoved().unwrap_or_else(|| self.read_by_images()));
        for period in 0..self.reader.timeline.former_keys.len() {
            self.remove_entries_of_other_row(&mut changes, period);
        }
        changes
    }

    /// Reads the entries with a single query by `record_id`. Returns `None` if that may not
    /// suffice: the table has an unkeyed entry, the row's key has changed, or the log cannot show
    /// key changes.
    fn read_unmoved(&self) -> Option<Vec<LogEntry<StoredJsonb>>> {
        let reader = &self.reader;
        if reader.has_seen_unkeyed.get() {
            return None;
        }
        let statement = reader.unmoved.as_ref()?;
        let mut changes = Some(Vec::new());
        let mut growth = MemoryGrowth::default();
        query::for_each(statement, &[self.key.ids.clone().into()], |row| {
            match (KEY_COLUMNS.map(|column| row.bytes(column)), &mut changes) {
                ([Some(_), None], Some(changes)) => changes.extend(self.load(row, &mut growth)),
                _ => changes = None,
            }
        });
        changes
    }

    /// Reads the entries by `record_id`, and also searches the images for the key. This is slower,
    /// but handles bulk entries and key changes.
    fn read_by_images(&self) -> Vec<LogEntry<StoredJsonb>> {
        let reader = &self.reader;
        let arguments = self.arguments();
        let mut changes = Vec::new();
        let mut growth = MemoryGrowth::default();
        let mut add = |row: &Record| changes.extend(self.load(row, &mut growth));
        query::for_each(&reader.keyed, &arguments, &mut add);
        if self.has_unkeyed_for(&arguments) {
            query::for_each(&reader.unkeyed, &arguments, &mut add);
        }
        changes
    }

    /// Converts a result row to an entry. Raises 53200 before a long history exhausts the memory.
    fn load(&self, row: &Record, growth: &mut MemoryGrowth) -> Option<LogEntry<StoredJsonb>> {
        let change = self.reader.change(row)?;
        let images = change.old.iter().chain(&change.new);
        growth.add(1024 + images.map(StoredJsonb::size).sum::<usize>());
        Some(change)
    }

    /// After a migration replaced the primary key, an older entry with `record_id` 42 can be about
    /// another row than today's 42. Removes the entries from the time of one previous primary key
    /// (`period`, 0 for the oldest), unless their images show 42 in today's key column too, and no
    /// migration has since recomputed the key.
    fn remove_entries_of_other_row(&self, changes: &mut Vec<LogEntry<StoredJsonb>>, period: usize) {
        let HistoryReader { timeline, key, .. } = &*self.reader;
        let is_older = |change: &LogEntry<_>| {
            change.key.is_some() && timeline.key_period(change.moment) == period
        };
        let mut older: Vec<_> = changes
            .iter()
            .filter(|one| is_older(one))
            .cloned()
            .map(parsed)
            .collect();
        older.sort_by_key(|change| change.moment);

        if !timeline.kept_key(&older, &key.names()) {
            changes.retain(|change| !is_older(change));
        }
    }
}
