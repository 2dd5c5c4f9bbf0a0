//! Finds out how migrations have changed an audited table since an entry was written.
//!
//! An *entry* is a row of the audit log, and its *images* are the changed row as JSON before and
//! after the change. An image has the column names of its time. Times (`moment`) are in
//! microseconds.

use crate::engines::audit::scope::{ListedTable, LogScope};
use crate::engines::audit::{self, Log};
use crate::undo::model::packed_row::PackedRow;
use crate::undo::model::target::UndoTarget;
use std::rc::Rc;

/// Returns the tables that are currently audited in `log`, without their partitions, in OID order.
pub fn all(log: &Log) -> Vec<Rc<ListedTable>> {
    audited_in(&LogScope::of(log.table))
}

pub fn audited_in(scope: &LogScope) -> Vec<Rc<ListedTable>> {
    let mut tables = scope.tables.clone();
    tables.retain(|table| table.recording.is_some());
    tables
}

impl ListedTable {
    /// Returns the reason why the log may lack changes of the table after `moment`, such as
    /// disabled audit triggers, or `None` if there is no such reason.
    pub fn gap_since(&self, moment: Option<i64>) -> Option<String> {
        let gap = self.timeline().breaks_since(moment).next();
        let reason = gap.map(|one| one.reason());
        let is_off = || !audit::is_recorded(self.oid);
        reason.or_else(|| {
            is_off().then(|| "a trigger of the recording is missing or disabled".to_owned())
        })
    }

    /// Returns the audited columns of `target` that were added after its undone change. A column that
    /// has replaced another was filled from that one, and counts as converted instead.
    pub fn added_columns(&self, target: &UndoTarget) -> Vec<String> {
        let mut names = target.audited();
        names.retain(|name| {
            !target.is_converted(name)
                && !self.timeline().columns.existed(name, target.first_change)
        });
        names
    }

    /// Returns a reason to refuse the undo if the transaction that began at `start` dropped a
    /// column or excluded it from auditing. It may have copied `name` to `full_name` before, and
    /// the undo would destroy that only copy. If `start` is unknown, checks every migration that
    /// was running at `first`, the time of its first entry, which may be rounded to milliseconds.
    pub fn column_dropped_by(&self, start: Option<i64>, first: i64) -> Option<String> {
        let migrations = self.timeline().columns.0.iter();
        migrations
            .filter(|one| match start {
                Some(_) => one.began == start,
                None => one.began <= Some(first.saturating_add(500)) && first <= one.at,
            })
            .find_map(|one| {
                let is_gone = |(number, _): &&(i16, String)| {
                    one.change.after.iter().all(|kept| kept.0 != *number)
                };
                let (_, name) = one.change.before.iter().find(is_gone)?;
                Some(format!(
                    "the transaction also dropped or excluded column \"{name}\""
                ))
            })
    }

    /// Returns the values that existing rows got in the columns added after `moment`, such as 0 for
    /// `ADD COLUMN stock integer DEFAULT 0`.
    pub fn fills_since(&self, moment: i64) -> PackedRow {
        let columns = &self.timeline().columns;
        PackedRow::from_iter(columns.fills(columns.version(moment), columns.present()))
    }

    /// Renames the columns of an image from `moment` to their current names, and removes dropped
    /// ones.
    pub fn with_current_names(&self, image: PackedRow, moment: i64) -> PackedRow {
        let columns = &self.timeline().columns;
        match columns.version(moment) {
            version if version == columns.present() => image,
            version => {
                PackedRow::from_iter(columns.convert(image.unpack(), version, columns.present()))
            }
        }
    }

    /// Renames the columns of an entry's old and new image to their current names. If the entry
    /// changed `price`, and another column has since taken that name, the values are also listed
    /// under that new column. The undo then refuses to write them, instead of overlooking the
    /// change.
    pub fn change_with_current_names(
        &self,
        images: [Option<PackedRow>; 2],
        moment: i64,
    ) -> [Option<PackedRow>; 2] {
        let mut replaced = self.timeline().columns.replacements(moment);
        replaced.retain(|one| {
            let [old, new] = images
                .each_ref()
                .map(|image| image.as_ref()?.get(&one.logged));
            old != new
        });

        images.map(|image| {
            let image = image?;
            if replaced.is_empty() {
                return Some(self.with_current_names(image, moment));
            }
            let values = replaced
                .iter()
                .filter_map(|one| Some((&one.present, image.get(&one.logged)?)))
                .collect();
            Some(self.with_current_names(image, moment).with(&values))
        })
    }

    /// Returns the columns that an entry from `moment` has overwritten or deleted, and that were
    /// dropped since. A migration may have converted `is_private` to `visibility`, which an undo
    /// cannot know.
    pub fn dropped_changes(
        &self,
        target: &UndoTarget,
        [old, new]: [Option<&PackedRow>; 2],
        moment: i64,
    ) -> Vec<String> {
        let columns = &self.timeline().columns;
        let version = columns.version(moment);
        let Some(old) = old.filter(|_| version < columns.present()) else {
            return Vec::new();
        };

        let mut dropped = Vec::new();
        for (name, value) in old.iter() {
            let is_changed = new.map_or(Some("null"), |new| new.get(name)) != Some(value);
            let present_name = columns.name(name.to_owned(), version, columns.present());
            // An excluded column has no present name in the log either, but it still exists.
            if is_changed && present_name.is_none() && !target.columns.contains_key(name) {
                dropped.push(name.to_owned());
            }
        }
        dropped
    }

    /// Returns those of `columns`, given by their current names, that were already audited at
    /// `moment`.
    pub fn columns_existing_at(&self, columns: &[String], moment: i64) -> Vec<String> {
        let existed = |name: &&String| self.timeline().columns.existed(name, moment);
        columns.iter().filter(existed).cloned().collect()
    }
}
