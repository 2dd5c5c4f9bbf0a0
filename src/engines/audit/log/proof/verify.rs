//! Verifies an audit log: its protective triggers, its rows (entries) against their seals, and its
//! seals against each other. All queries share one snapshot, so commits of other sessions cause no
//! false faults.
//!
//! Terms:
//! - seal: the row of `<log>_seal` that links an entry to its hash chain
//! - head: the row of `<log>_head` with a chain's length and latest hash
//! - lane: one of a chain's parallel subchains, which let transactions commit concurrently
//! - note: metadata in the log's hash chain `~notes`, such as a rename
//! - erasure record: a sealed list of the personal values that an erasure removed
//! - fault: a verification failure that `verify_audit` reports

use super::chain::{ChainVerifier, Seal, text_digest};
use super::checkpoint::Checkpoint;
use super::entries::{self, MatchedSeals};
use super::fault::{Fault, FaultKind};
use super::pruned_ranges::{self, PruningHistory};
use super::scope::{ProofScope, Range};
use crate::attachment::cause::Cause;
use crate::engines::audit::log::hash::from_bytes;
use crate::engines::audit::log::note::CHAIN as NOTES;
use crate::engines::audit::log::removal::pack;
use crate::engines::audit::log::sealing::{lane, unsealed};
use crate::engines::audit::log::setup::protection;
use crate::engines::audit::log::shape::LogShape;
use crate::engines::audit::log::stored_secrets;
use crate::engines::audit::log::{Log, statements, table_name};
use crate::error;
use crate::pg::catalog;
use crate::pg::query::{self, Snapshot};
use crate::pg::transaction::rewrite;
use crate::pg::transaction::subtransaction::{attempt, message, sql_error_code};
use pgrx::pg_sys::Oid;
use pgrx::prelude::*;
use std::collections::{BTreeMap, BTreeSet};

/// Returns the faults of `logs`, optionally skipping all chains but `chain` and `~notes`.
/// `is_chosen` means that the user specified a single log, so the checkpoint's lines about other
/// logs are ignored.
pub fn verify(
    logs: &[Oid],
    is_chosen: bool,
    chain: Option<&str>,
    checkpoint: Option<Checkpoint>,
) -> Vec<Fault> {
    let of_log = |table: &Oid| verify_log(*table, |_| ProofScope::of_chain(chain));
    let mut faults: Vec<_> = logs.iter().flat_map(of_log).collect();

    let chosen = if is_chosen {
        logs.first().copied()
    } else {
        None
    };
    if let Some(chain) = chain
        && !logs
            .iter()
            .any(|table| attempt(|| has_chain(&Log::open(*table), chain)).unwrap_or(true))
    {
        let log = chosen.map(table_name).unwrap_or_default();
        faults.push(
            Fault::of_log(
                log,
                FaultKind::UnknownChain,
                "there is no chain of this name",
            )
            .in_chain(chain),
        );
    }

    match (checkpoint, chosen) {
        (Some(checkpoint), Some(table)) => faults.extend(checkpoint.compare_one(table, chain)),
        (Some(checkpoint), None) => faults.extend(checkpoint.compare_all(logs, chain)),
        (None, _) => (),
    }
    faults
}

/// Compares `logs` with an earlier result of `audit_checkpoint()`, and verifies only the entries
/// that were sealed since. Skips logs that the checkpoint does not mention.
pub fn verify_since(logs: &[Oid], checkpoint: &Checkpoint) -> Vec<Fault> {
    let mut faults = Vec::new();
    for &table in logs {
        let known = checkpoint.sizes(table);
        let new = |(chain, _): (String, i64)| Range {
            // Verify all notes, even those before the checkpoint, because the verification of
            // entries relies on what they say about added columns and pruning.
            after: if chain == NOTES {
                0
            } else {
                known.get(&chain).copied().unwrap_or(0)
            },
            until: i64::MAX,
            chain,
        };
        if !known.is_empty() {
            faults.extend(verify_ranges(table, |sizes| {
                sizes.into_iter().map(new).collect()
            }));
        }
    }

    faults.extend(checkpoint.compare_all(logs, None));
    faults
}

/// Returns the faults in ranges of a log's chains, without reading the whole log. `choose` gets the
/// length of each chain and lane, including `~notes`, and returns at most one range of each.
///
/// This cannot find entries without a seal, or changes to the values that older entries got from a
/// new column's volatile default. The caller must check the user's privileges.
pub fn verify_ranges(
    table: Oid,
    choose: impl FnOnce(BTreeMap<String, i64>) -> Vec<Range>,
) -> Vec<Fault> {
    verify_log(table, |log| {
        let sizes = ProofScope::Whole
            .ends(log)
            .into_iter()
            .map(|(chain, (size, _))| (chain, size));

        // Also offer `choose` the chains that have seals but no head, with length 0. Otherwise,
        // deleting a head would hide its chain from verification.
        let sealed = log.sql(statements::SEALED_CHAINS);
        let sealed = log
            .owner_switch()
            .run(|| query::values::<String>(&sealed, &[]));
        let sealed = sealed.into_iter().map(|chain| (chain, 0));
        ProofScope::Ranges(choose(sealed.chain(sizes).collect::<BTreeMap<_, _>>()))
    })
}

fn has_chain(log: &Log, chain: &str) -> bool {
    let _snapshot = Snapshot::Active.enter();
    let sql = log.sql(statements::HAS_CHAIN);
    !log.owner_switch()
        .run(|| query::values::<bool>(&sql, &[lane::with_lanes(chain).into()]))
        .is_empty()
        || unsealed::batches(log.table)
            .flatten()
            .any(|item| item.chain == chain)
}

/// Returns the faults of a log. An error while reading it becomes the single fault `unreadable`,
/// except that a serialization failure is raised.
fn verify_log(table: Oid, scope: impl FnOnce(&Log) -> ProofScope) -> Vec<Fault> {
    // Entries, seals and heads are read by separate queries. A commit between two of them would
    // look like tampering.
    let _snapshot = Snapshot::Active.enter();

    let faults = attempt(|| {
        // Lock the log before using its cached definition. If the lock waits for a migration,
        // acquiring it invalidates the cache, so that the new columns are used.
        let _locked = catalog::open(table);
        let log = Log::open(table);
        rewrite::lock_and_read(&log.tables(), || {
            let shape = LogShape::of(&log);
            let scope = scope(&log);
            if !shape.pruning.all.is_empty() && !matches!(scope, ProofScope::Ranges(_)) {
                let seals: i64 = shape.pruning.ends.values().sum();
                error::audit::was_pruned(&log.name(), seals).report(PgLogLevel::NOTICE);
            }
            faults(&log, &shape, &scope)
        })
    });

    faults.unwrap_or_else(|failure| {
        if sql_error_code(&failure) == PgSqlErrorCode::ERRCODE_T_R_SERIALIZATION_FAILURE {
            failure.rethrow();
        }
        vec![Fault::of_log(
            table_name(table),
            FaultKind::Unreadable,
            &message(&failure),
        )]
    })
}

pub fn faults(log: &Log, shape: &LogShape, scope: &ProofScope) -> Vec<Fault> {
    let mut faults = Vec::new();
    for (kind, details) in [
        (FaultKind::Protection, &protection::faults(log)),
        (FaultKind::Shape, &shape.faults),
    ] {
        faults.extend(
            details
                .iter()
                .map(|detail| Fault::of_log(log.name(), kind, detail)),
        );
    }

    let mut compared = entries::compare(log, shape, scope);
    faults.extend(compared.faults);

    let ranges = ranges_by_chain(scope);
    faults.extend(
        log.owner_switch()
            .run(|| verify_chains(log, scope, &shape.pruning, &mut compared.matched)),
    );

    let mut pruned = shape.pruning.all.clone();
    pruned.retain(|cut| match ranges.get(cut.range.chain.as_str()) {
        Some(range) => range.after < cut.range.until && cut.range.after < range.until,
        None => scope.has_whole(&cut.range.chain),
    });
    faults.extend(pruned_ranges::forbidden(log, &pruned, "the log"));

    faults.sort_by(|a, b| (&a.chain, a.finding.sequence).cmp(&(&b.chain, b.finding.sequence)));
    faults
}

fn ranges_by_chain(scope: &ProofScope) -> BTreeMap<&str, &Range> {
    match scope {
        ProofScope::Ranges(ranges) => ranges
            .iter()
            .map(|range| (range.chain.as_str(), range))
            .collect::<BTreeMap<_, _>>(),
        _ => BTreeMap::new(),
    }
}

/// Checks each chain's hashes and head, and reports seals whose entry was deleted other than by
/// pruning. `matched` has the seals whose entry exists.
fn verify_chains(
    log: &Log,
    scope: &ProofScope,
    pruning: &PruningHistory,
    matched: &mut MatchedSeals,
) -> Vec<Fault> {
    let mut heads = scope.ends(log);
    let ranges = ranges_by_chain(scope);
    let start = |name: String| {
        let after = ranges.get(name.as_str()).map_or(0, |range| range.after);
        ChainVerifier::new(name, after)
    };

    let (sql, arguments) = scope.query(log, statements::SEALS, statements::SEALS_OF_RANGES);
    let mut chains = Vec::<ChainVerifier>::new();
    let mut cut = 0;
    let mut wanted = i64::MIN..=i64::MAX;
    query::for_each(&sql, &arguments, |row| {
        let name = row.bytes(5).unwrap_or_default();
        if chains
            .last()
            .is_none_or(|chain| chain.name.as_bytes() != name)
        {
            let chain = start(row.required(5));
            cut = pruning.end(&chain.name);
            if let Some(range) = ranges.get(chain.name.as_str()) {
                wanted = range.after..=range.until;
            }
            chains.push(chain);
        }
        let Some(chain) = chains.last_mut() else {
            return;
        };

        for (index, link) in pack::unpack(&chain.name, row).enumerate() {
            let sequence = link.sequence;
            // When expired entries are deleted, up to 40 of their seals are packed into one row.
            // Its columns `entry`, `personal` and `erasure` belong only to the first seal.
            let own = if index == 0 { Some(row) } else { None };
            if !wanted.contains(&sequence) || chain.accept_start(sequence, link.hash) {
                continue;
            }

            let entry = || own?.text(6);
            if own.is_none_or(|row| row.required(9))
                && sequence > cut
                && matched.insert(name, sequence)
            {
                chain.report(sequence, entry(), FaultKind::Missing, "the entry is gone");
            }

            // Treat an unparsable column `personal` as listing no erased values. `entries::compare`
            // already reports that entry as changed.
            let secrets = stored_secrets::read(own.and_then(|row| row.get(7)));
            let secrets = secrets.into_iter().flatten();
            let seal = Seal {
                sequence,
                written_at: link.written_at,
                digest: link.digest,
                hash: link.hash,
                erased: secrets.filter_map(|secret| secret.commitment).collect(),
                order: own.and_then(|row| row.get(8)),
            };
            chain.check_seal(seal, entry);
        }
    });

    let mut chains: Vec<_> = chains
        .into_iter()
        .map(|chain| (heads.remove(&chain.name), chain))
        .collect();
    // The remaining heads have no seals. Verify them too, so that a chain whose seals were all
    // deleted is reported as truncated.
    chains.extend(
        heads
            .into_iter()
            .map(|(name, head)| (Some(head), start(name))),
    );

    // The current transaction's erasure records are not sealed until it commits. Read them from its
    // buffer, or its own erasures would be reported as faults.
    let waiting: Vec<_> = unsealed::batches(log.table)
        .flatten()
        .filter(|item| item.order.is_some())
        .collect();

    let mut faults = Vec::new();
    for (head, mut chain) in chains {
        let name = chain.name.clone();
        let own = waiting
            .iter()
            .filter(|item| (item.chain.as_str(), item.lane.unwrap_or(1)) == lane::split(&name));
        for record in own.filter_map(|item| item.order.as_ref()) {
            chain.account_for(record);
        }

        let until = ranges
            .get(name.as_str())
            .map_or(i64::MAX, |range| range.until);
        let findings = match head {
            Some((size, _)) if until < size => {
                account_for_later_erasures(log, &mut chain, until);
                chain.finish_at(until)
            }
            _ => chain.finish(head),
        };
        faults.extend(findings.into_iter().map(|finding| Fault {
            log: log.name(),
            chain: Some(name.clone()),
            finding,
        }));
    }
    faults
}

/// Reads the erasure records after sequence number `after`, where the verified range ends. A value
/// in the range may have been erased much later, and would otherwise be reported as a fault.
fn account_for_later_erasures(log: &Log, chain: &mut ChainVerifier, after: i64) {
    if chain.has_unrecorded_erasures() {
        let arguments = [chain.name.clone().into(), after.into()];
        query::for_each(
            &log.sql(statements::LATER_ERASURE_RECORDS),
            &arguments,
            |row| {
                let order: String = row.required(1);
                if text_digest(&order) == from_bytes(row.bytes(2)) {
                    chain.account_for(&order);
                }
            },
        );
    }
}

/// Returns a row of `audit_logs()`: the log's name, its numbers of chains and of unpruned seals
/// (both without notes), and problems such as a disabled trigger.
pub fn summary(table: Oid) -> (String, Option<i64>, Option<i64>, Option<String>) {
    let _snapshot = Snapshot::Active.enter();
    let read = attempt(|| {
        let log = Log::open(table);
        let mut ends = ProofScope::Whole.ends(&log);
        ends.retain(|chain, (size, _)| *size > 0 && chain != NOTES);
        let chains: BTreeSet<_> = ends.keys().map(|name| lane::split(name).0).collect();
        let shape = LogShape::of(&log);
        let entries = ends
            .iter()
            .map(|(chain, (size, _))| size - shape.pruning.end(chain))
            .sum();
        let faults = [protection::faults(&log), shape.faults].concat();
        (
            log.name(),
            Some(chains.len() as i64),
            Some(entries),
            (!faults.is_empty()).then(|| faults.join("; ")),
        )
    });

    read.unwrap_or_else(|failure| match sql_error_code(&failure) {
        // Raise a lock timeout instead of reporting it as a problem of the log.
        PgSqlErrorCode::ERRCODE_LOCK_NOT_AVAILABLE => failure.rethrow(),
        _ => (table_name(table), None, None, Some(message(&failure))),
    })
}

/// Returns the problems with a log's triggers, tables and columns, such as a disabled trigger.
/// Returns none if the log cannot be read.
pub fn weaknesses(table: Oid) -> Vec<Cause> {
    let _snapshot = Snapshot::Active.enter();
    let read = attempt(|| {
        let log = Log::open(table);
        let mut causes = protection::causes(&log);
        causes.extend(LogShape::of(&log).faults.into_iter().map(Cause::Other));
        causes
    });
    read.unwrap_or_default()
}
