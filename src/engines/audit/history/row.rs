//! Implements `audit_row_at`, which rebuilds one row as it was at a given time.
//!
//! An *entry* is a row of the audit log, and its *images* are the changed row as JSON before and
//! after the change. The earlier entries are replayed, unless [`Breaks`] finds them outdated. The
//! columns that remain unknown are computed backwards from the later entries and the current row. If
//! neither method is certain, the call fails (55000).

use super::audited_row::AuditedRow;
use super::breaks::Breaks;
use super::instant::Instant;
use super::order::RowHistory;
use super::removals::Removals;
use super::replay::Replay;
use super::{live_row, order, table};
use crate::engines::audit::log::{DATE_SETTINGS, table_name};
use crate::engines::audit::reading::entry::LogEntry;
use crate::engines::audit::reading::image::Image;
use crate::engines::audit::source::Source;
use crate::error;
use crate::pg::catalog;
use crate::pg::context::with_settings;
use crate::pg::query::{self, Snapshot, Unpinned};
use pgrx::prelude::*;
use std::cell::LazyCell;

/// Returns the row as it was at `time`. Returns `None` if it did not exist then, if its values were
/// erased, or if policies hide both the row and its entries from the caller.
pub fn row_at(audited_row: &AuditedRow, time: TimestampWithTimeZone) -> Option<Image> {
    let reader = &audited_row.reader;
    reader.require_time();
    reader.require_new_values();
    let refuse = |reason: &str| -> ! {
        error::raise(error::audit::unknown_past(
            &table_name(reader.table),
            reason,
        ))
    };

    // Read the entries and the current row under one snapshot. Otherwise the row could contain a
    // concurrent change that the entries lack.
    Snapshot::Active.run(|| {
        let RowHistory {
            mut changes,
            undecided,
        } = visible_history(audited_row)?;
        let mut removals = Removals::new(reader.clone());
        changes.retain(|one| !one.is_truncation() || removals.truncates(one, &audited_row.key));

        let instant = Instant::of_row(reader, time, &changes);
        let breaks = Breaks::around(reader, &instant);
        if let Some(reason) = breaks.blackout() {
            refuse(&reason);
        }
        let version = instant.version(reader);
        if undecided
            .iter()
            .any(|one| breaks.depend_on(one, version, &changes))
        {
            refuse("the changes of one transaction to this row fit several orders");
        }

        changes.retain(|one| breaks.is_of_table(one));
        let (mut earlier, later) = changes.split_at(instant.count(&changes));
        let live = LazyCell::new(|| live_row::read(reader, &audited_row.key));
        if earlier.last().is_none_or(|last| breaks.outdate(last)) {
            if let Some(reason) = breaks.obstacle_before(later.first()) {
                refuse(&reason);
            }
            if !later
                .first()
                .map_or_else(|| live.is_some(), |first| first.existed)
            {
                return None;
            }
            if earlier.is_empty() && !table::has_started(reader, time) {
                refuse(table::NOT_STARTED);
            }
            earlier = &[];
        }

        let visible_row = || {
            let is_usable = live_row::is_logged(reader) && breaks.later_swap().is_none();
            (is_usable && is_selectable(audited_row)).then(|| live.clone())?
        };
        let past = PastRow {
            audited_row,
            instant: &instant,
            version,
            cutoff: breaks.cutoff,
        };
        past.rebuild(earlier, later, visible_row)
    })
}

/// Returns the row's whole history, also with a TRUNCATE that the log's policies hide. Raises 42501
/// if they hide one of the row's own entries, because the others would give a wrong row. Returns
/// `None` if the caller can see neither an entry nor the current row.
fn visible_history(audited_row: &AuditedRow) -> Option<RowHistory> {
    let log = &audited_row.reader.log;
    if !catalog::is_row_security_active(log.table) {
        return Some(order::history(audited_row));
    }

    let count = |changes: &[LogEntry]| changes.iter().filter(|one| !one.is_truncation()).count();
    let visible = count(&audited_row.changes());
    if visible == 0 && !is_selectable(audited_row) {
        return None;
    }
    let whole = log.owner_switch().run(|| order::history(audited_row));
    if count(&whole.changes) > visible {
        error::raise(error::undo::hidden_entries(&log.name(), "row"));
    }
    Some(whole)
}

/// Checks whether the row exists now, and the caller's privileges and policies show it.
fn is_selectable(audited_row: &AuditedRow) -> bool {
    let reader = &audited_row.reader;
    let sql = format!(
        "SELECT true FROM {} t WHERE {}",
        table_name(reader.table),
        reader.key.has_key(&audited_row.key)
    );
    table::may_select(reader.table)
        && with_settings(&DATE_SETTINGS, || query::is_true(Unpinned(&sql), &[]))
}

/// A row at the requested time, which is known to have existed unless its entries say otherwise.
struct PastRow<'a> {
    audited_row: &'a AuditedRow,
    instant: &'a Instant,
    version: usize,
    /// The time after which a gap ends the search in later entries.
    cutoff: i64,
}

impl PastRow<'_> {
    fn rebuild(
        &self,
        earlier: &[LogEntry],
        later: &[LogEntry],
        live: impl FnOnce() -> Option<Image>,
    ) -> Option<Image> {
        let reader = &self.audited_row.reader;
        let version = self.version;
        let mut replay = Replay::new(reader, version);
        let names = reader.names(version);

        if !replay.apply(earlier, true) {
            return None;
        }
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
            Some(known) => known <= self.instant.microseconds(),
            None => version > 0 || earlier.last().is_some_and(is_partial),
        };
        if !replay.has(&names) && (knows_names || !was_whole) {
            let since = earlier
                .last()
                .and_then(|last| last.moment)
                .max(Some(self.cutoff));
            replay.fill_from_later(later, since, live);
        }
        if knows_names && columns_since.is_some() && reader.is_current_log && replay.has(&names) {
            replay.values.retain(|name, _| names.contains(name));
        }

        let has_old_values = reader.has(Source::Old) || reader.has(Source::OldChanged);
        if !was_whole && has_old_values && replay.has_lost_values() && !replay.has(&names) {
            return None;
        }
        // A log column can be mapped to `new.changed` (only the changed columns) instead of `new` (the
        // row). The columns that the earlier entries have are then a valid result.
        let promises_whole = reader.has(Source::New) || earlier.is_empty();
        if !replay.is_whole && !replay.has(&names) && promises_whole {
            error::raise(error::audit::partial_past(&table_name(reader.table)));
        }

        let columns = &reader.timeline.columns;
        for name in replay.missing(&names) {
            let table = table_name(reader.table);
            if columns
                .name(name.clone(), version, columns.present())
                .is_none()
            {
                error::audit::dropped_past(&table, name).report(PgLogLevel::WARNING);
            } else if knows_names || !replay.is_whole {
                error::raise(error::audit::partial_past(&table));
            }
        }

        // Release 0.5.0 logged null for a virtual generated column, which may have been renamed since.
        replay.values.retain(|name, value| {
            names.contains(name) || value != "null" || !reader.virtual_columns.contains(name)
        });
        Some(replay.values)
    }
}
