//! Rebuilds the *version* of a row just before or after one entry, for `restore_row`. All columns
//! have their current names.
//!
//! An *entry* is a row of the audit log. A *gap* is a change that has no entries, such as a write
//! with disabled triggers. A column is *converted* if a migration changed its type or replaced it,
//! so that its logged values no longer fit.

use super::audited_row::AuditedRow;
use super::order;
use super::reader::{HistoryReader, parsed_exactly};
use super::replay::Replay;
use crate::engines::audit::log::audited_tables::refuse_partition;
use crate::engines::audit::log::table_name;
use crate::engines::audit::operation::Operation;
use crate::engines::audit::reading::columns::ColumnReplacement;
use crate::engines::audit::reading::entry::LogEntry;
use crate::engines::audit::reading::image::Image;
use crate::engines::audit::reading::scope;
use crate::engines::audit::reading::timeline::{ChangeKind, HistoryBreak};
use crate::engines::audit::recording;
use crate::error::{self, undo as errors};
use crate::pg::catalog;
use crate::pg::rows::changed_rows::RowSide;
use pgrx::PgLogLevel;
use std::collections::{BTreeMap, BTreeSet};

pub struct RowVersion {
    /// The currently audited columns that already existed in this version.
    pub names: Vec<String>,
    /// The row's values in this version. A column is absent if neither the entries nor the current
    /// row reveal its value.
    pub values: Image,
    /// The values that existing rows got in the columns added after this version, such as 0 for
    /// `ADD COLUMN stock integer DEFAULT 0`.
    pub fills: Image,
    /// The last logged value of each column, even if it is newer than this version. A reinserted
    /// row continues its `lock_version` from there.
    pub latest: Image,
    /// The columns that the entry's transaction changed in this row before it reached this version,
    /// and those that it changed afterwards.
    pub changed_around: [BTreeSet<String>; 2],
    /// The columns that were converted after this version, each with a description of the
    /// migration.
    pub conversions: BTreeMap<String, String>,
    /// The logged columns whose name another column has since taken, such as a copy with a wider
    /// type.
    pub replacements: Vec<ColumnReplacement>,
}

/// Returns the row before or after `entry`, as `side` selects. A DELETE always yields the row
/// before it. `live` is the current row. Raises an error if the version was erased, or precedes a
/// gap. Only warns if triggers were merely disabled for a while, `entry` is a DELETE, and the row
/// is still missing.
pub fn at_entry(
    audited_row: &AuditedRow,
    entry: &str,
    side: RowSide,
    live: Option<Image>,
) -> RowVersion {
    let reader = &audited_row.reader;
    refuse_partition(reader.table, None);
    scope::require_visible(reader.log.table, reader.table, &reader.timeline);
    reader.require_new_values();
    let row = format!(
        "row {} of {}",
        audited_row.key.ids[0],
        table_name(reader.table)
    );
    let changes = order::stored_changes(audited_row).into_iter();
    let changes: Vec<_> = changes.map(parsed_exactly).collect();

    // One entry can cover many rows. If they swapped primary keys, it has two changes for this key:
    // one row left it, and another took it. Prefer the change with a row on the requested side.
    let own = (0..changes.len()).filter(|index| changes[*index].id == entry);
    let has_side = |index: &usize| match side {
        RowSide::Old => changes[*index].existed,
        RowSide::New => changes[*index].exists,
    };
    let Some(index) = own.max_by_key(has_side) else {
        error::raise(errors::no_version(&row, entry))
    };
    require_all_visible(audited_row, &changes);
    let change = &changes[index];
    let is_before = side == RowSide::Old || !change.exists;
    if is_before && !change.existed {
        error::raise(errors::no_earlier_version(&row, entry));
    }

    let moment = reader.timeline.date(&reader.log, change.moment);
    let timeline = &reader.timeline;
    let may_return = change.operation == Operation::Delete && live.is_none();
    let mut pause = None;
    for gap in timeline.breaks_since(change.moment) {
        if may_return && is_pause(reader, gap) {
            pause = Some(gap);
        } else if gap.kind == ChangeKind::Gap || Some(gap.at) == timeline.columns_since {
            error::raise(errors::version_before_gap(&row, entry, &gap.reason()));
        }
    }
    if let Some(gap) = pause {
        errors::version_before_pause(&row, &gap.reason()).report(PgLogLevel::WARNING);
    }

    let (earlier, later) = changes.split_at(index + usize::from(!is_before));
    let changed_around =
        [earlier, later].map(|part| columns_changed_by_transaction(reader, change, part));
    let mut earlier = earlier.to_vec();
    if is_before && change.operation != Operation::Truncate {
        // The version before the entry is wanted. Replay the entry's old values last, as if they
        // had been written, so that they override those from earlier entries.
        earlier.push(LogEntry {
            new: change.old.clone(),
            exists: true,
            ..change.clone()
        });
    }

    let columns = &timeline.columns;
    let mut replay = Replay::new(reader, columns.present());
    if !replay.apply(&earlier, true) {
        error::raise(errors::erased_version(&row, entry));
    }
    replay.skips_conversions = true;
    replay.fill_from_later(later, change.moment, || live);

    let mut names = reader.names(columns.present());
    names.retain(|name| columns.existed(name, moment));
    let images = changes.iter().filter_map(|change| {
        let image = change.new.as_ref().or(change.old.as_ref())?;
        Some(columns.translate(image, change.moment.unwrap_or(i64::MAX), i64::MAX))
    });
    RowVersion {
        names,
        values: replay.values,
        fills: columns.fills(columns.version(moment), columns.present()),
        conversions: timeline.conversions_since(moment),
        replacements: columns.replacements(moment),
        changed_around,
        latest: images.flatten().collect(),
    }
}

/// Checks whether the gap only comes from audit triggers that were off and now fire again. Returns
/// false if auditing was set up anew since, because migrations are not logged while a table has no
/// audit triggers at all.
fn is_pause(reader: &HistoryReader, gap: &HistoryBreak) -> bool {
    let mut later = reader.timeline.breaks_since(Some(gap.at));
    gap.is_trigger_switch()
        && later.all(|one| one.kind != ChangeKind::Start)
        && recording::is_on(reader.table)
}

/// Raises 42501 if row-level security shows the caller some, but not all, of a row's entries.
/// Replaying only the `visible` ones would produce a wrong row.
fn require_all_visible(audited_row: &AuditedRow, visible: &[LogEntry]) {
    let log = &audited_row.reader.log;
    if !visible.is_empty()
        && catalog::is_row_security_active(log.table)
        && log.owner_switch().run(|| order::changes(audited_row).len()) > visible.len()
    {
        error::raise(errors::hidden_entries(&log.name(), "row"));
    }
}

/// Returns the columns that were changed by those `changes` that belong to `entry`'s transaction.
fn columns_changed_by_transaction(
    reader: &HistoryReader,
    entry: &LogEntry,
    changes: &[LogEntry],
) -> BTreeSet<String> {
    let columns = &reader.timeline.columns;
    let mut names = BTreeSet::new();
    let is_known = entry.origin.transaction.is_some() || entry.origin.time.is_some();

    for change in changes
        .iter()
        .filter(|one| is_known && one.shares_transaction(entry))
    {
        let mut image = change
            .new
            .clone()
            .or(change.old.clone())
            .unwrap_or_default();
        if let (Some(old), Some(_)) = (&change.old, &change.new) {
            image.retain(|name, value| old.get(name) != Some(value));
        }
        let renamed = columns.convert(image, reader.version_of(change), columns.present());
        names.extend(renamed.into_keys());
    }
    names
}
