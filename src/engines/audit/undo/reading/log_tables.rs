//! Answers an undo's questions about a table from its timeline.

use super::packed_row::PackedRow;
use crate::engines::audit::log::Log;
use crate::engines::audit::reading::scope::{ListedTable, LogScope};
use crate::engines::audit::recording;
use std::rc::Rc;

/// Returns the recorded tables without their partitions, the oldest first.
pub fn all(log: &Log) -> Vec<Rc<ListedTable>> {
    let mut tables = LogScope::of(log.table).tables.clone();
    tables.retain(|table| table.recording.is_some());
    tables
}

impl ListedTable {
    /// Returns the reason why the entries from a time on may not show all that happened to the table.
    pub fn gap_since(&self, moment: Option<i64>) -> Option<String> {
        let gap = self.timeline().breaks_since(moment).next();
        let reason = gap.map(|one| one.reason());
        let is_off = || !recording::is_on(self.oid);
        reason.or_else(|| {
            is_off().then(|| "a trigger of the recording is missing or disabled".to_owned())
        })
    }

    /// Returns a reason if the transaction dropped a column. Its changes may then hold the only copy of the values. Without
    /// its `start`, any migration counts that was running at its `first` entry, whose time may be rounded to milliseconds.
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

    /// Returns the values that rows got in the columns that were added after a time.
    pub fn fills_since(&self, moment: i64) -> PackedRow {
        let columns = &self.timeline().columns;
        PackedRow::from_iter(columns.fills(columns.version(moment), columns.present()))
    }

    /// Gives an entry's image the present names of the columns.
    pub fn with_current_names(&self, image: PackedRow, moment: i64) -> PackedRow {
        let columns = &self.timeline().columns;
        match columns.version(moment) {
            version if version == columns.present() => image,
            version => {
                PackedRow::from_iter(columns.convert(image.unpack(), version, columns.present()))
            }
        }
    }

    /// Gives the old and the new image of an entry the present names. If the entry changed a column that was replaced since,
    /// the values appear under the replacement, which counts as converted. So an undo sees the change, and refuses to write it.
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

    /// Returns those of the recorded columns that an entry of this time has.
    pub fn columns_existing_at(&self, columns: &[String], moment: i64) -> Vec<String> {
        let existed = |name: &&String| self.timeline().columns.existed(name, moment);
        columns.iter().filter(existed).cloned().collect()
    }
}
