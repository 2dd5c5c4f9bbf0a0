//! Reads from an audit log's notes which entries were pruned, and checks that its [`Terms`] allowed
//! that: there was no legal hold, and the entries were older than the retention period `keep`.
//!
//! Terms:
//! - seal: the row of `<log>_seal` that links an entry to its hash chain
//! - note: metadata in the log's hash chain `~notes`, such as a rename
//! - pruning: deleting a chain's oldest entries, while their seals are retained
//! - fault: a verification failure that `verify_audit` reports

use super::fault::{Fault, FaultKind};
use super::scope::{self, Range};
use crate::engines::audit::log::note::{Note, NoteEvent, Terms};
use crate::engines::audit::log::removal::pack;
use crate::engines::audit::log::{Log, statements};
use crate::pg::query;
use pgrx::datum::DatumWithOid;
use pgrx::datum::datetime_support::clock_timestamp;
use std::collections::BTreeMap;

/// The consecutive entries that one pruning deleted from one chain.
#[derive(Clone)]
pub struct PrunedRange {
    pub range: Range,
    /// The sequence number, in `~notes`, of the note that records this pruning.
    pub note: i64,
    at: i64,
    /// The retention period and legal hold to check against: those at the time of the pruning, or
    /// those of an earlier checkpoint.
    pub terms: Terms,
}

#[derive(Clone, Default)]
pub struct PruningHistory {
    pub all: Vec<PrunedRange>,
    /// For each pruned chain, the sequence number up to which its entries were deleted.
    pub ends: BTreeMap<String, i64>,
    /// The current retention period and legal hold, according to the notes.
    pub terms: Terms,
}

impl PruningHistory {
    pub fn of(notes: &[Note]) -> PruningHistory {
        let mut pruning = PruningHistory::default();
        for note in notes {
            match &note.event {
                NoteEvent::Terms(terms) => pruning.terms = terms.clone(),
                NoteEvent::Cut { chains, .. } => {
                    for (chain, &until) in chains {
                        let after = pruning.end(chain);
                        if until > after {
                            pruning.ends.insert(chain.clone(), until);
                            pruning.all.push(PrunedRange {
                                range: Range {
                                    chain: chain.clone(),
                                    after,
                                    until,
                                },
                                note: note.sequence,
                                at: note.at,
                                terms: pruning.terms.clone(),
                            });
                        }
                    }
                }
                _ => (),
            }
        }
        pruning
    }

    pub fn end(&self, chain: &str) -> i64 {
        self.ends.get(chain).copied().unwrap_or(0)
    }

    /// Returns two parallel SQL arrays: the pruned chains, and the sequence number up to which each
    /// is pruned.
    pub fn arguments(&self) -> [DatumWithOid<'static>; 2] {
        [
            self.ends.keys().cloned().collect::<Vec<_>>().into(),
            self.ends.values().copied().collect::<Vec<_>>().into(),
        ]
    }
}

/// Returns the latest `written_at` in each range of seals. A seal without one, such as that of a
/// row which predates the log, counts as being as old as the next seal that has one. The result is
/// `None` if there is no such seal.
fn latest_times(log: &Log, ranges: &[Range]) -> Vec<Option<i64>> {
    let sql = log.sql(statements::TIMES_OF_RANGES);
    let arguments = scope::arguments(ranges);
    let mut so_far = vec![None; ranges.len()];
    let mut times = vec![None; ranges.len()];

    log.owner_switch().run(|| {
        query::for_each(&sql, &arguments, |row| {
            let index = row.required::<i64>(5) as usize - 1;
            let range = &ranges[index];
            for seal in pack::unpack(&range.chain, row).filter(|seal| seal.sequence > range.after) {
                so_far[index] = seal.written_at.max(so_far[index]);
                if seal.sequence >= range.until && seal.written_at.is_some() {
                    times[index] = times[index].or(so_far[index]);
                }
            }
        })
    });
    times
}

/// Returns a fault for each range that was pruned under a legal hold, without `keep`, or too early.
/// `source` tells the message where the terms came from: "the log" or "the checkpoint".
pub fn forbidden(log: &Log, pruned: &[PrunedRange], source: &str) -> Vec<Fault> {
    if pruned.is_empty() {
        return Vec::new();
    }

    let ranges: Vec<_> = pruned.iter().map(|cut| cut.range.clone()).collect();
    let times = latest_times(log, &ranges);

    // A forged note could date the pruning in the future, when the entries will have expired. So
    // the note's time is capped at the current time.
    let now = clock_timestamp().into_inner();
    let fault = |(cut, latest): (&PrunedRange, Option<i64>)| {
        let reason = match (&cut.terms.hold, cut.terms.keep_microseconds) {
            (Some(_), _) => "has a hold",
            (None, None) => "has no keep",
            (None, Some(keep))
                if latest.is_none_or(|time| time > cut.at.min(now).saturating_sub(keep)) =>
            {
                "keeps them longer"
            }
            _ => return None,
        };

        let Range {
            chain,
            after,
            until,
        } = &cut.range;
        let detail = format!(
            "the entries from {} to {until} were cut, but {source} {reason}",
            after + 1
        );
        Some(
            Fault::of_log(log.name(), FaultKind::Cut, &detail)
                .in_chain(chain)
                .at(Some(after + 1), None),
        )
    };
    pruned.iter().zip(times).filter_map(fault).collect()
}
