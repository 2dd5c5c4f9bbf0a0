//! The tables that a log records, and what its notes say about them.

use super::entries::EntryOrigin;
use super::packed_row::PackedRow;
use crate::engines::audit::history::names::EntryName;
use crate::engines::audit::history::reader;
use crate::engines::audit::history::timeline::Timeline;
use crate::engines::audit::log::Log;
use crate::engines::audit::recording;
use crate::engines::audit::spec::Recording;
use crate::ordering::OrderBy;
use crate::pg::catalog::lookup;
use crate::pg::transaction::latest_snapshot;
use pgrx::pg_sys::Oid;

pub struct RecordedTable {
    pub oid: Oid,
    /// The table and its partitions.
    pub family: Vec<Oid>,
    pub recording: Recording,
    timeline: Timeline,
}

/// Returns the recorded tables without their partitions, the oldest first.
pub fn all(log: &Log) -> Vec<RecordedTable> {
    latest_snapshot::reading(|| {
        let mut tables = recording::tables_of(log.table);
        let partitions =
            Vec::from_iter(tables.iter().flat_map(|(oid, _)| lookup::partitions(*oid)));
        tables.retain(|(oid, _)| !partitions.contains(oid));
        tables.order_by_key(|(oid, _)| oid.to_u32());
        let describe = |(oid, recording)| {
            let family = [vec![oid], lookup::partitions(oid)].concat();
            RecordedTable {
                oid,
                timeline: reader::timeline(log, &family, &[]),
                family,
                recording,
            }
        };
        tables.into_iter().map(describe).collect()
    })
}

/// Returns the place of the table that had this name when a transaction started.
pub fn find(tables: &[RecordedTable], origin: &EntryOrigin) -> Option<usize> {
    let name = EntryName {
        schema: origin.schema.as_ref(),
        table: origin.table.as_ref(),
        start: Some(origin.start),
    };
    name.bearer(tables.iter().map(|table| &table.timeline.aliases[..]))
}

impl RecordedTable {
    /// Returns the reason why the entries from a time on may not show all that happened to the table.
    pub fn gap_since(&self, moment: i64) -> Option<String> {
        let mut breaks = self.timeline.breaks.iter();
        let reason = breaks.find(|one| one.at > moment).map(|one| one.reason());
        let is_off = || !recording::is_on(self.oid);
        reason.or_else(|| {
            is_off().then(|| "a trigger of the recording is missing or disabled".to_owned())
        })
    }

    /// Returns a reason if the transaction of this start dropped a column. Its changes may then hold the only copy of the values.
    pub fn drop_by(&self, start: i64) -> Option<String> {
        let migrations = self.timeline.columns.0.iter();
        migrations
            .filter(|one| one.began == Some(start))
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
        let columns = &self.timeline.columns;
        PackedRow::from_iter(columns.fills(columns.version(moment), columns.present()))
    }

    /// Returns the latest cut of the log, with the time before which entries may be gone.
    pub fn cut(&self) -> Option<(i64, String)> {
        self.timeline.last_cut().map(|cut| (cut.at, cut.reason()))
    }

    /// Gives an entry's image the present names of the columns.
    pub fn as_of_today(&self, image: PackedRow, moment: i64) -> PackedRow {
        let columns = &self.timeline.columns;
        match columns.version(moment) {
            version if version == columns.present() => image,
            version => {
                PackedRow::from_iter(columns.convert(image.unpack(), version, columns.present()))
            }
        }
    }

    /// Returns those of the recorded columns that an entry of this time has.
    pub fn known_at(&self, columns: &[String], moment: i64) -> Vec<String> {
        let existed = |name: &&String| self.timeline.columns.existed(name, moment);
        columns.iter().filter(existed).cloned().collect()
    }
}
