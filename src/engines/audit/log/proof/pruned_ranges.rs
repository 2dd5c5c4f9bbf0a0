//! Reads a log's cuts from its notes, and checks them against the terms that allowed them.

use super::fault::{Fault, FaultKind};
use super::scope::{self, Range};
use crate::engines::audit::log::note::{Note, NoteEvent, Terms};
use crate::engines::audit::log::removal::pack;
use crate::engines::audit::log::{Log, statements};
use crate::pg::query;
use pgrx::datum::DatumWithOid;
use pgrx::datum::datetime_support::clock_timestamp;
use std::collections::BTreeMap;

/// The part of one chain that one cut removed.
#[derive(Clone)]
pub struct PrunedRange {
    pub range: Range,
    /// The number of its note.
    pub note: i64,
    at: i64,
    /// The terms that were sealed then.
    pub terms: Terms,
}

#[derive(Clone, Default)]
pub struct PruningHistory {
    pub all: Vec<PrunedRange>,
    /// The number of the last removed seal of each chain.
    pub ends: BTreeMap<String, i64>,
    /// The terms that were sealed last.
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

    /// Returns the chains and their ends as two arrays.
    pub fn arguments(&self) -> [DatumWithOid<'static>; 2] {
        [
            self.ends.keys().cloned().collect::<Vec<_>>().into(),
            self.ends.values().copied().collect::<Vec<_>>().into(),
        ]
    }
}

/// Returns the latest time in each range of seals, if it is known. A seal without a time is as old as the next one that has one.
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

/// Finds the cuts that their terms did not allow. `source` says whose terms these are.
pub fn forbidden(log: &Log, pruned: &[PrunedRange], source: &str) -> Vec<Fault> {
    if pruned.is_empty() {
        return Vec::new();
    }
    let ranges: Vec<_> = pruned.iter().map(|cut| cut.range.clone()).collect();
    let times = latest_times(log, &ranges);
    // A forged note can claim a time that has not come yet.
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
