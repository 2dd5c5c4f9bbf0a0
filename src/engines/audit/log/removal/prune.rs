//! Prunes an audit log: deletes the entries of each hash chain that are older than the retention
//! period `keep`, packs their seals into fewer rows, and records that in a note. SQL names and
//! messages call this a cut.
//!
//! Terms:
//! - entry: a row of an audit log
//! - seal: the row of `<log>_seal` that links an entry to its hash chain
//! - note: metadata in the log's hash chain `~notes`, such as a rename
//! - erasure record: a sealed list of the personal values that an erasure removed

use super::pack;
use crate::engines::audit::log::note::{Fill, NoteEvent};
use crate::engines::audit::log::proof::entries::{self, EntryComparison};
use crate::engines::audit::log::proof::fault::FaultKind;
use crate::engines::audit::log::proof::scope::{ProofScope, Range};
use crate::engines::audit::log::proof::verify;
use crate::engines::audit::log::sealing::seal;
use crate::engines::audit::log::shape::LogShape;
use crate::engines::audit::log::{Log, statements};
use crate::error;
use crate::pg::context::with_settings;
use crate::pg::query::{self, Snapshot, Statement, Uncached, snapshot};
use crate::pg::transaction::table_lock;
use pgrx::pg_sys::Oid;
use pgrx::prelude::*;
use std::collections::BTreeMap;

/// The maximum number of entries that one call of [`prune_batch`] deletes.
const BATCH: i64 = 10_000;

/// Returns the time before which entries have expired. `keep` is given as an interval ($1) and as
/// the microseconds that verifiers use ($2). Months vary in length, so the earlier result applies.
///
/// The second column is that time rounded down, so that frequent runs write few notes. The unit is
/// a hundredth of `keep`, but at most a day.
const CUTOFF: &str = "
SELECT latest, date_bin(least(interval '1 day', greatest(span / 100, interval '1 microsecond')), latest, timestamptz 'epoch')
FROM make_interval(secs => $2 / 1e6) AS span, least(now() - $1::interval, now() - span) AS latest";

/// Deletes one batch of the entries that were written before `before`, or by default of the expired
/// ones. Returns their number, and whether the batch was full. Raises an error if they or the log's
/// protection fail verification, since pruning would destroy the evidence.
pub fn prune_batch(table: Oid, before: Option<TimestampWithTimeZone>) -> (i64, bool) {
    if snapshot::is_repeatable_read() {
        error::raise(error::audit::cut_in_snapshot());
    }

    // Lock the log and then its `~notes` chain, so that no other transaction prunes it, changes
    // `keep` or places a legal hold until this one ends.
    table_lock::lock_all(&[(table, pg_sys::RowExclusiveLock as pg_sys::LOCKMODE)]);
    let log = Log::open(table);
    seal::lock_notes(&log);

    let shape = LogShape::of(&log);
    let before = allowed_cutoff(&log, &shape, before);
    let ranges = log.owner_switch().run(|| due_ranges(&log, &shape, before));
    if ranges.is_empty() {
        return (0, false);
    }

    // Verify the entries under a single snapshot. With one per query, a concurrent erasure could
    // appear without its erasure record, and be mistaken for tampering.
    let scope = ProofScope::Ranges(ranges.clone());
    let faults = Snapshot::Latest.run(|| verify::faults(&log, &shape, &scope));
    let varying = varying_fills(&log, &shape, &ranges).map(|compared| compared.faults);
    let is_harmless = |kind| kind == FaultKind::Unsealed;
    if let Some(fault) = faults
        .iter()
        .chain(varying.iter().flatten())
        .find(|fault| !is_harmless(fault.finding.fault))
    {
        error::raise(error::audit::cut_of_fault(
            &log.name(),
            fault.finding.fault.name(),
            &fault.finding.detail,
        ));
    }

    let (entries, latest) = seal::with_changes_allowed(&log, || delete(&log, &ranges));

    let hashes = varying_fills(&log, &shape, &ranges).map(|compared| compared.hashes);
    let of_ranges = |mut hashes: BTreeMap<String, String>| {
        ranges
            .iter()
            .map(|range| (range.chain.clone(), hashes.remove(&range.chain)))
            .collect::<BTreeMap<_, _>>()
    };
    let fills = hashes
        .into_iter()
        .flatten()
        .map(|(index, hashes)| (log.columns[index].name.clone(), of_ranges(hashes)));
    let event = NoteEvent::Cut {
        before: before.into_inner().max(latest.unwrap_or(i64::MIN)),
        entries,
        fills: fills.collect(),
        chains: ranges
            .iter()
            .map(|range| (range.chain.clone(), range.until))
            .collect(),
    };
    seal::write_note(&log, event);

    let seals: i64 = ranges.iter().map(|range| range.until - range.after).sum();
    (entries, seals >= BATCH)
}

/// Returns the time before which to prune. Raises an error if the log is under a legal hold, has no
/// `keep` or is a logical replica, or if `before` lies within the retention period.
fn allowed_cutoff(
    log: &Log,
    shape: &LogShape,
    before: Option<TimestampWithTimeZone>,
) -> TimestampWithTimeZone {
    if seal::is_replica(log) {
        error::raise(error::audit::cut_on_replica(&log.name()));
    }
    let terms = &shape.pruning.terms;
    if let Some(reason) = &terms.hold {
        error::raise(error::audit::cut_on_hold(&log.name(), reason));
    }
    let (Some(keep), Some(microseconds)) = (&terms.keep, terms.keep_microseconds) else {
        error::raise(error::audit::cut_without_keep(&log.name()))
    };

    let mut limits = None;
    log.with_text_settings(|| {
        query::for_each(
            Uncached(CUTOFF),
            &[keep.as_str().into(), microseconds.into()],
            |row| limits = Some((row.required::<TimestampWithTimeZone>(1), row.required(2))),
        )
    });

    match (limits, before) {
        (Some((_, rounded)), None) => rounded,
        (Some((latest, _)), Some(before)) if before.into_inner() <= latest.into_inner() => before,
        _ => error::raise(error::audit::cut_too_recent(&log.name(), keep)),
    }
}

/// Returns the range of sequence numbers to prune in each chain, at most `BATCH` numbers in total.
/// A range stops before the first entry written at or after `before`, even if older ones follow.
fn due_ranges(log: &Log, shape: &LogShape, before: TimestampWithTimeZone) -> Vec<Range> {
    let [chains, ends] = shape.pruning.arguments();
    let mut due = Vec::<(String, i64)>::new();
    query::for_each(
        &log.sql(statements::DUE_CHAINS),
        &[chains, ends, before.into()],
        |row| due.push((row.required(1), row.required(2))),
    );

    let mut ranges = Vec::new();
    let mut room = BATCH;
    for (chain, after) in due {
        let arguments = [
            chain.as_str().into(),
            after.into(),
            room.into(),
            before.into(),
        ];
        if let Some(end) = query::value::<i64>(&log.sql(statements::END_OF_PRUNING), &arguments) {
            let until = end.min(after + room);
            room -= until - after;
            ranges.push(Range {
                chain,
                after,
                until,
            });
        }
        if room == 0 {
            break;
        }
    }
    ranges
}

/// Hashes all entries in the chains of `ranges`, if some got values from a new column's volatile
/// default. One hash covers those values for a whole chain, so it must be verified before pruning
/// and recomputed afterwards. Returns `None` if no chain has such values.
fn varying_fills(log: &Log, shape: &LogShape, ranges: &[Range]) -> Option<EntryComparison> {
    let is_varying = |range: &Range| {
        shape.fills.iter().any(
            |fill| matches!(fill, Some(Fill::Each(hashes)) if hashes.contains_key(&range.chain)),
        )
    };
    if !ranges.iter().any(is_varying) {
        return None;
    }

    let chains = ranges.iter().map(|range| range.chain.clone());
    Some(entries::compare(
        log,
        shape,
        &ProofScope::Chains(chains.collect()),
    ))
}

/// Deletes the entries in `ranges` and packs their seals. Returns the number of deleted entries,
/// and their latest `happened_at` if the log has that column.
fn delete(log: &Log, ranges: &[Range]) -> (i64, Option<i64>) {
    let mut count = 0;
    let mut latest = None;
    let types = [pg_sys::TEXTOID, pg_sys::INT8OID, pg_sys::INT8OID];
    let [prune, pack] =
        [statements::PRUNE, pack::PACK].map(|sql| Statement::new(log.sql(sql), &types));

    with_settings(&[(c"enable_seqscan", "off")], || {
        query::connect(|connection| {
            for Range {
                chain,
                after,
                until,
            } in ranges
            {
                let range = [chain.as_str().into(), (*after).into(), (*until).into()];
                connection.for_each(&prune, &range, |row| {
                    count += row.required::<i64>(1);
                    latest = latest.max(row.get(2).map(TimestampWithTimeZone::into_inner));
                });
                connection.for_each(&pack, &range, |_| ());
            }
        })
    });
    (count, latest)
}
