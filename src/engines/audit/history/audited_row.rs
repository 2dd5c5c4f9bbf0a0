//! Finds the entries about one row of a recorded table.

use super::reader::{HistoryReader, parsed};
use crate::engines::audit::reading::entry::{KEY_COLUMNS, LogEntry};
use crate::engines::audit::reading::key::RowKey;
use crate::pg::context::preferring_indexes;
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

    /// Returns the changes that the current user may read, and each TRUNCATE of the table, in no order.
    pub fn changes(&self) -> Vec<LogEntry> {
        self.unparsed_changes().into_iter().map(parsed).collect()
    }

    /// As [`AuditedRow::changes`], with the stored images only.
    pub fn unparsed_changes(&self) -> Vec<LogEntry<StoredJsonb>> {
        let changes = self.read();
        // A log that was rewritten after the snapshot looks empty, so only an empty result is in doubt.
        if changes.is_empty() {
            rewrite::lock_and_read(&[self.reader.log.table], || self.read())
        } else {
            changes
        }
    }

    /// Checks whether an entry without a key can concern the row, as a bulk entry or a TRUNCATE does.
    pub fn has_unkeyed(&self) -> bool {
        self.has_unkeyed_for(&self.arguments())
    }

    fn has_unkeyed_for(&self, arguments: &[DatumWithOid]) -> bool {
        let reader = &self.reader;
        if !reader.has_seen_unkeyed.get() {
            query::for_each(&reader.any_unkeyed, &[], |_| {
                reader.has_seen_unkeyed.set(true)
            });
        }
        let mut has_unkeyed = false;
        if reader.has_seen_unkeyed.get() {
            query::for_each(&reader.has_unkeyed, arguments, |row| {
                has_unkeyed = row.required(1)
            });
        }
        has_unkeyed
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
        // A log of few rows can hold huge bulk entries, which the planner does not expect a scan to read.
        let mut changes =
            preferring_indexes(|| self.read_unmoved().unwrap_or_else(|| self.read_by_images()));
        for period in 0..self.reader.timeline.former_keys.len() {
            self.remove_entries_of_other_row(&mut changes, period);
        }
        changes
    }

    /// Reads the usual history with one query. Returns `None` if an entry has no key, or has changed the key.
    fn read_unmoved(&self) -> Option<Vec<LogEntry<StoredJsonb>>> {
        let reader = &self.reader;
        if reader.has_seen_unkeyed.get() {
            return None;
        }
        let statement = reader.unmoved.as_ref()?;
        let mut changes = Some(Vec::new());
        query::for_each(statement, &[self.key.ids.clone().into()], |row| {
            match (KEY_COLUMNS.map(|column| row.bytes(column)), &mut changes) {
                ([Some(_), None], Some(changes)) => changes.extend(reader.change(row)),
                _ => changes = None,
            }
        });
        changes
    }

    /// Reads any history, by also searching for the key in the images.
    fn read_by_images(&self) -> Vec<LogEntry<StoredJsonb>> {
        let reader = &self.reader;
        let arguments = self.arguments();
        let mut changes = Vec::new();
        let mut add = |row: &Record| changes.extend(reader.change(row));
        query::for_each(&reader.keyed, &arguments, &mut add);
        if self.has_unkeyed_for(&arguments) {
            query::for_each(&reader.unkeyed, &arguments, &mut add);
        }
        changes
    }

    /// Drops the entries that have the same text under a former primary key, unless they show that they are this row's.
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
        let columns: Vec<_> = key
            .columns
            .iter()
            .map(|column| column.name.clone())
            .collect();
        if !timeline.kept_key(&older, &columns) {
            changes.retain(|change| !is_older(change));
        }
    }
}
