//! Sorts the logged changes of one row.
//!
//! An *entry* is a row of the audit log, and its *images* are the changed row as JSON before and
//! after the change. *Partial* images have only the changed columns. Ids and times do not suffice
//! for sorting, because a nested statement writes its entries before the statement around it. So
//! entries are also linked by their values: a change of `products.price` from 30 to 25 precedes one
//! from 25 to 20.

use super::audited_row::AuditedRow;
use super::column_trail::{ImagePair, NetChange, column_trail};
use super::eulerian_trail::find;
use super::live_row;
use super::reader::{HistoryReader, parsed};
use super::removals::Removals;
use super::round_trips::{self, ChangeGroup, Period};
use crate::engines::audit::log::{KeyType, Log};
use crate::engines::audit::operation::Operation;
use crate::engines::audit::reading::entry::LogEntry;
use crate::engines::audit::reading::image::Image;
use crate::engines::audit::reading::timeline::Timeline;
use crate::pg::rows::stored_jsonb::StoredJsonb;
use std::collections::HashMap;
use std::rc::Rc;

/// Returns the changes of the row, the oldest first.
pub fn changes(audited_row: &AuditedRow) -> Vec<LogEntry> {
    listed(audited_row, history(audited_row).changes)
}

pub struct RowHistory {
    /// The row's changes and each TRUNCATE of its table, oldest first.
    pub changes: Vec<LogEntry>,
    pub undecided: Vec<UndecidedColumn>,
}

/// A column that one transaction changed and changed back, in an order that nothing shows. The
/// value with which that transaction began and ended is therefore unknown.
pub struct UndecidedColumn {
    /// The column's name at `moment`.
    pub name: String,
    /// The time of the last of these changes.
    pub moment: i64,
}

pub fn history(audited_row: &AuditedRow) -> RowHistory {
    in_order(audited_row, audited_row.changes())
}

/// Returns the changes of the row, oldest first, with their images as unparsed `jsonb`. Avoids all
/// parsing if the ids are integers, each transaction made one change, and none is a TRUNCATE.
pub fn stored_changes(audited_row: &AuditedRow) -> Vec<LogEntry<StoredJsonb>> {
    let mut changes = audited_row.unparsed_changes();
    if audited_row.reader.log.key_type() == KeyType::Integer {
        sort_as_logged(&audited_row.reader.log, &mut changes);
        let are_apart = changes.is_sorted_by(|one, next| !one.shares_transaction(next));
        if are_apart && !changes.iter().any(LogEntry::is_truncation) {
            return changes;
        }
    }

    let ordered = in_order(audited_row, changes.iter().cloned().map(parsed).collect());
    let ordered = listed(audited_row, ordered.changes);
    // Match each sorted, parsed copy with its original by the address of the `origin` that the two
    // share. Ids are not unique here, because one entry can cover several changed rows.
    let by_origin = changes
        .into_iter()
        .map(|one| (Rc::as_ptr(&one.origin), one));
    let mut stored = HashMap::<_, _>::from_iter(by_origin);
    let origins = ordered.iter().map(|one| Rc::as_ptr(&one.origin));
    origins.filter_map(|one| stored.remove(&one)).collect()
}

fn in_order(audited_row: &AuditedRow, mut changes: Vec<LogEntry>) -> RowHistory {
    let reader = &audited_row.reader;
    let mut truncations: Vec<_> = changes
        .iter()
        .filter(|one| one.is_truncation())
        .cloned()
        .collect();
    sort_as_logged(&reader.log, &mut truncations);
    let live = || live_row::final_values(reader, &audited_row.key.ids[0]);
    let undecided = order(reader, &mut changes, &truncations, live);
    RowHistory { changes, undecided }
}

/// Drops each TRUNCATE from the sorted `changes`, unless the preceding change shows that this row
/// existed, and may have been in the truncated table or partition.
fn listed(audited_row: &AuditedRow, changes: Vec<LogEntry>) -> Vec<LogEntry> {
    let mut removals = Removals::new(audited_row.reader.clone());
    let mut listed = Vec::<LogEntry>::new();
    for change in changes {
        let removes =
            |last: &LogEntry| last.exists && removals.truncates(&change, &audited_row.key);
        if !change.is_truncation() || listed.last().is_some_and(removes) {
            listed.push(change);
        }
    }
    listed
}

/// Sorts the changes of one row, oldest first. [`link_columns`] describes the other arguments, and
/// the result.
pub fn order(
    reader: &HistoryReader,
    changes: &mut [LogEntry],
    truncations: &[LogEntry],
    live: impl FnOnce() -> Image,
) -> Vec<UndecidedColumn> {
    // Without integer ids, whole images are also linked across transactions, whose times may be
    // only those of their starts. Partial images cannot link transactions that changed different
    // columns, so exact times are preferred for them.
    let is_exact = reader.partial_until().is_some() && reader.layout.has_exact_times();
    let needs_links = reader.log.key_type() != KeyType::Integer && !is_exact;
    sort_as_logged(&reader.log, changes);
    if needs_links {
        changes.sort_by_key(|change| change.origin.time);
        changes
            .chunk_by_mut(LogEntry::shares_transaction)
            .for_each(link);
    }
    let undecided = link_columns(&reader.log, &reader.timeline, changes, truncations, live);
    if needs_links {
        changes.split_mut(LogEntry::is_truncation).for_each(link);
    }
    undecided
}

/// Sorts by integer ids, which are drawn while the row is locked, and so follow the order of the
/// transactions' writes. Sorts by time if the log has other ids.
pub fn sort_as_logged<I>(log: &Log, changes: &mut [LogEntry<I>]) {
    match log.key_type() {
        KeyType::Integer => changes.sort_by_cached_key(|change| change.id.parse::<i64>().ok()),
        _ => changes.sort_by_key(|change| change.moment),
    }
}

/// Reorders the changes so that each old image equals the previous new image. Leaves them unchanged
/// if there is no such order.
fn link(changes: &mut [LogEntry]) {
    if let Some(order) = all_images(changes).and_then(|steps| find(&steps)) {
        rearrange(changes, order);
    }
}

/// Reorders the changes within each transaction so that, column by column, each old value is the
/// one last written. Works with partial images. No change moves across a migration, or across one
/// of the table's `truncations`, which are sorted oldest first.
///
/// A transaction that changes A to B and B to A has two possible orders. The row's other changes
/// decide then, or else `live`, which returns the known values of the current row. Returns the
/// columns for which nothing decides, and keeps the logged order for them.
pub fn link_columns(
    log: &Log,
    timeline: &Timeline,
    changes: &mut [LogEntry],
    truncations: &[LogEntry],
    live: impl FnOnce() -> Image,
) -> Vec<UndecidedColumn> {
    if changes.is_sorted_by(|one, next| !one.shares_transaction(next)) {
        return Vec::new();
    }

    let gaps = timeline.gaps();
    let period_at = |moment: i64, truncations: usize| Period {
        version: timeline.columns.version(moment),
        truncations,
        gaps: gaps.partition_point(|one| one.at < moment),
    };
    let period = |change: &LogEntry| {
        let earlier = truncations.partition_point(|one| change.may_follow(one, log));
        period_at(change.moment.unwrap_or(i64::MAX), earlier)
    };
    let mut parts: Vec<_> = changes
        .split_mut(LogEntry::is_truncation)
        .flat_map(|part| {
            part.chunk_by_mut(|one, next| {
                one.shares_transaction(next) && period(one) == period(next)
            })
        })
        .collect();

    let groups: Vec<_> = parts
        .iter()
        .map(|part| ChangeGroup {
            period: period(&part[0]),
            net: NetChange::of(&known_images(part)),
            is_erased: all_images(part).is_none(),
        })
        .collect();
    let present = period_at(i64::MAX, truncations.len());
    let starts = round_trips::starts(timeline, &groups, present, live);

    // An INSERT and a DELETE are logged in their order, unless a trigger deletes the new row.
    let mut undecided = Vec::new();
    for ((group, start), part) in groups.iter().zip(&starts).zip(&parts) {
        if part[0].operation != Operation::Update {
            continue;
        }
        let moment = part.iter().filter_map(|change| change.moment).max();
        for name in group
            .net
            .round_trips
            .keys()
            .filter(|name| !start.contains_key(**name))
        {
            undecided.push(UndecidedColumn {
                name: (*name).to_owned(),
                moment: moment.unwrap_or(i64::MAX),
            });
        }
    }

    for (part, start) in parts.iter_mut().zip(starts) {
        if part.len() > 1 {
            let pairs = known_images(part);
            let mut state = NetChange::of(&pairs).before;
            state.extend(
                start
                    .iter()
                    .map(|(name, value)| (name.as_str(), value.as_str())),
            );
            if let Some(order) = column_trail(&pairs, state) {
                rearrange(part, order);
            }
        }
    }
    undecided
}

/// Returns the images of the changes. If any is missing, returns empty ones that only show whether
/// the row existed.
fn known_images(changes: &[LogEntry]) -> Vec<ImagePair<'_>> {
    static EMPTY: Image = Image::new();
    let existence =
        |change: &LogEntry| [change.existed, change.exists].map(|is| is.then_some(&EMPTY));
    all_images(changes).unwrap_or_else(|| changes.iter().map(existence).collect())
}

fn all_images(changes: &[LogEntry]) -> Option<Vec<ImagePair<'_>>> {
    changes.iter().map(images).collect()
}

/// Returns the row before and after a change, with `None` for a side on which it did not exist.
/// Returns `None` altogether if an image is missing, for example after an erasure.
fn images(change: &LogEntry) -> Option<ImagePair<'_>> {
    let old = if change.existed {
        Some(change.old.as_ref()?)
    } else {
        None
    };
    let new = if change.exists {
        Some(change.new.as_ref()?)
    } else {
        None
    };
    Some([old, new])
}

fn rearrange(changes: &mut [LogEntry], order: Vec<usize>) {
    if !order.is_sorted() {
        let ordered: Vec<_> = order
            .into_iter()
            .map(|index| changes[index].clone())
            .collect();
        changes.clone_from_slice(&ordered);
    }
}

/// Checks whether a JSON text contains `"erased <32 hex digits>"`, which replaces the id of an
/// erased person in the log.
pub fn has_pseudonym(value: &str) -> bool {
    let is_hash = |rest: &str| {
        rest.split('"')
            .next()
            .is_some_and(|hash| hex::decode_to_slice(hash, &mut [0; 16]).is_ok())
    };
    value.split("\"erased ").skip(1).any(is_hash)
}
