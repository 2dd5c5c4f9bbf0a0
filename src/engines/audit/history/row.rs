//! Implements `audit_row_at`, which rebuilds one row as it was at a given time.
//!
//! An *entry* is a row of the audit log, and its *images* are the changed row as JSON before and
//! after the change. If images contain only the changed columns, they are replayed from the row's
//! INSERT. If that or a change in between is missing, the unknown columns are computed backwards
//! from the DELETE entry or from the current row. If neither method works, the call can fail
//! (55000).

use super::audited_row::AuditedRow;
use super::instant::Instant;
use super::order::RowHistory;
use super::replay::Replay;
use super::{live_row, order, table, version};
use crate::engines::audit::log::table_name;
use crate::engines::audit::reading::entry::LogEntry;
use crate::engines::audit::reading::image::Image;
use crate::engines::audit::reading::timeline::ChangeKind;
use crate::engines::audit::source::Source;
use crate::error;
use crate::pg::query::Snapshot;
use pgrx::prelude::*;

/// Returns the row as it was at `time`. Returns `None` if it did not exist then, has no entries, or
/// its values were erased.
pub fn row_at(audited_row: &AuditedRow, time: TimestampWithTimeZone) -> Option<Image> {
    let reader = &audited_row.reader;
    reader.require_time();
    reader.require_new_values();

    // Read the entries and the current row under one snapshot. Otherwise the row could contain a
    // concurrent change that the entries lack.
    Snapshot::Active.run(|| {
        let RowHistory {
            changes,
            is_certain,
            unordered_until,
        } = order::history(audited_row);
        version::require_all_visible(audited_row, &changes);
        if Some(time.into_inner()) < unordered_until {
            let reason =
                "the changes of this row fit several orders, and the table was truncated later";
            error::raise(error::audit::unknown_past(
                &table_name(reader.table),
                reason,
            ));
        }
        if !is_certain && unordered_until.is_none() {
            let reason = "the changes of one transaction fit several orders";
            error::audit::doubtful_past(&table_name(reader.table), reason)
                .report(PgLogLevel::WARNING);
        }

        let instant = Instant::of_row(reader, time, &changes);
        let (earlier, later) = changes.split_at(instant.count(&changes));
        warn_of_breaks(audited_row, &changes, earlier.len(), instant.microseconds());
        rebuild(audited_row, &instant, earlier, later)
    })
}

fn rebuild(
    audited_row: &AuditedRow,
    instant: &Instant,
    earlier: &[LogEntry],
    later: &[LogEntry],
) -> Option<Image> {
    let reader = &audited_row.reader;
    let version = instant.version(reader);
    let mut replay = Replay::new(reader, version);
    let names = reader.names(version);

    // A log column can be mapped to `new.changed` (only the changed columns) instead of `new` (the
    // row). An incomplete row is then a valid result, and raises no error.
    let promises_whole = reader.has(Source::New);
    let since = match earlier.last() {
        Some(_) if !replay.apply(earlier, promises_whole) => return None,
        Some(last) => last.moment,
        // No entry precedes the requested time. If the first later one changed an existing row, the
        // row predates auditing, and is computed backwards from that entry.
        None if later.first().is_some_and(|first| first.existed) => None,
        None => return None,
    };
    let was_whole = replay.is_whole;
    if let Some(first) = earlier
        .iter()
        .rfind(|change| !change.existed)
        .or(earlier.first())
        && was_whole
    {
        replay.add_columns_since(first);
    }

    // Earlier releases did not log which columns a migration changed, so `names` may be wrong for
    // the requested time. In that case, trust a whole image, and neither add nor remove columns.
    let columns_since = reader.timeline.columns_since;
    let is_partial = |last: &LogEntry| !replay.is_whole_image(last, &last.new);
    let knows_names = match columns_since {
        Some(known) => known <= instant.microseconds(),
        None => version > 0 || earlier.last().is_some_and(is_partial),
    };
    if !replay.has(&names) && (knows_names || !was_whole) {
        replay.fill_from_later(later, since, || visible_row(audited_row));
    }
    if knows_names && columns_since.is_some() && reader.is_current_log && replay.has(&names) {
        replay.values.retain(|name, _| names.contains(name));
    }

    if !was_whole && replay.has_lost_values() && !replay.has(&names) {
        return None;
    }
    if !replay.is_whole && !replay.has(&names) && promises_whole {
        error::raise(error::audit::partial_past(&table_name(reader.table)));
    }

    let columns = &reader.timeline.columns;
    for name in names
        .iter()
        .filter(|name| !replay.values.contains_key(*name))
    {
        let table = table_name(reader.table);
        if columns
            .name(name.clone(), version, columns.present())
            .is_none()
        {
            error::audit::dropped_past(&table, name).report(PgLogLevel::WARNING);
        } else if knows_names || !replay.is_whole {
            error::audit::unlogged_past(&table, name).report(PgLogLevel::WARNING);
        }
    }

    // Release 0.5.0 logged null for a virtual generated column, which may have been renamed since.
    replay.values.retain(|name, value| {
        names.contains(name) || value != "null" || !reader.virtual_columns.contains(name)
    });
    Some(replay.values)
}

/// Warns if changes of the row around `time` may be missing, because they were not logged or have
/// been pruned. `earlier` is the number of `changes` that had taken effect by then. A row without
/// entries only gets the warning on pruning.
fn warn_of_breaks(audited_row: &AuditedRow, changes: &[LogEntry], earlier: usize, time: i64) {
    let reader = &audited_row.reader;
    let table = || table_name(reader.table);
    let used = changes.get(earlier.saturating_sub(1));
    let known = used.and_then(|change| change.moment);
    let gap = known.and_then(|known| {
        let between = known.min(time)..=known.max(time);
        let mut breaks = reader.timeline.breaks.iter();
        breaks.find(|one| one.kind == ChangeKind::Gap && between.contains(&one.at))
    });
    if let Some(gap) = gap {
        error::audit::doubtful_past(&table(), &gap.reason()).report(PgLogLevel::WARNING);
    }

    // Before a copy-and-swap migration, an entry of the copy does not show what the original table
    // contained. Afterwards, an entry of the original does not show what the copy contains.
    if let Some(swap) = reader.timeline.swapped_at
        && let Some(alias) = used.and_then(|change| change.origin.among(&reader.timeline.aliases))
        && (alias.until <= swap || known > Some(swap)) == (time <= swap)
    {
        error::audit::doubtful_past(&table(), &table::swap_reason(swap))
            .report(PgLogLevel::WARNING);
    }

    // A log that stores only changed columns (`new.changed`) needs all entries since the INSERT. If
    // the INSERT is missing, warn about any pruning of the log, however long ago.
    let lacks_start =
        !reader.has(Source::New) && changes.first().is_some_and(|first| first.existed);
    if let Some(cut) = reader.timeline.last_cut()
        && (lacks_start || known.is_none_or(|known| cut.at > known.min(time)))
    {
        error::audit::cut_past(&table(), &cut.reason()).report(PgLogLevel::WARNING);
    }
}

/// Returns the row as it is in the table now. Returns `None` unless the caller may read all rows of
/// the table and the log, and the audit triggers are enabled and write to this log.
fn visible_row(audited_row: &AuditedRow) -> Option<Image> {
    let reader = &audited_row.reader;
    let may_see = |table| table::access_error(table).is_none();
    if !(may_see(reader.table) && may_see(reader.log.table) && live_row::is_logged(reader)) {
        return None;
    }
    live_row::read(reader, &audited_row.key)
}
