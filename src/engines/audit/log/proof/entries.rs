//! Hashes the entries of an audit log again, and compares them with the digests in their seals.
//!
//! Terms:
//! - entry: a row of an audit log
//! - digest: the hash of an entry's contents
//! - seal: the row of `<log>_seal` that links an entry to its hash chain
//! - fill: the value that existing entries got when a column was added to the log

use super::fault::{Fault, FaultKind};
use super::scope::ProofScope;
use crate::engines::audit::log::Log;
use crate::engines::audit::log::hash::{Hash, from_bytes, sha256};
use crate::engines::audit::log::note::Fill;
use crate::engines::audit::log::sealing::unsealed;
use crate::engines::audit::log::shape::LogShape;
use crate::engines::audit::log::statements;
use crate::engines::audit::log::stored_secrets;
use crate::pg::context::with_settings;
use crate::pg::query::{self, Record};
use rustc_hash::FxHashMap;
use std::collections::{BTreeMap, BTreeSet};

#[derive(Default)]
pub struct EntryComparison {
    pub faults: Vec<Fault>,
    pub matched: MatchedSeals,
    /// The recomputed hashes of fills that differ between entries, as with `DEFAULT random()`, by
    /// column index and chain.
    pub hashes: BTreeMap<usize, BTreeMap<String, String>>,
}

impl EntryComparison {
    pub fn has_changes(&self) -> bool {
        self.faults
            .iter()
            .any(|fault| fault.finding.fault == FaultKind::Changed)
    }
}

/// Runs `work` with settings that favor a parallel plan, so that workers convert values to bytes
/// while this backend hashes them. The planner underestimates that conversion.
///
/// Disables workers unless the database uses UTF8: they would write text in the database's
/// encoding, and the hashes would differ.
fn in_parallel<T>(work: impl FnOnce() -> T) -> T {
    let workers = match query::values("SELECT getdatabaseencoding() = 'UTF8'", &[])[..] {
        [true] => (c"parallel_tuple_cost", "0"),
        _ => (c"max_parallel_workers_per_gather", "0"),
    };
    // Each entry is looked up once, so Memoize would only fill `work_mem` with copies.
    let no_memoize = (c"enable_memoize", "off");
    with_settings(&[workers, no_memoize, (c"work_mem", "64MB")], work)
}

/// The seals whose entry was found: for each chain, a bit for each sequence number.
#[derive(Default)]
pub struct MatchedSeals(FxHashMap<Vec<u8>, FxHashMap<i64, u64>>);

impl MatchedSeals {
    /// Marks a seal as having an entry. Returns false if it was already marked.
    pub fn insert(&mut self, chain: &[u8], sequence: i64) -> bool {
        let words = match self.0.get_mut(chain) {
            Some(words) => words,
            None => self.0.entry(chain.to_owned()).or_default(),
        };
        let word = words.entry(sequence >> 6).or_default();
        let bit = 1 << (sequence & 63);
        let is_new = *word & bit == 0;
        *word |= bit;
        is_new
    }
}

/// Compares each entry in `scope` with its seal. An entry of the current transaction has no seal
/// yet, and is compared with the digest that is buffered for the commit.
pub fn compare(log: &Log, shape: &LogShape, scope: &ProofScope) -> EntryComparison {
    let (sql, arguments) = scope.query(log, statements::ENTRIES, statements::ENTRIES_OF_RANGES);
    let waiting = unsealed::entries(log.table);
    let mut compared = EntryComparison::default();
    let mut varying = BTreeMap::<(usize, String), Vec<Hash>>::new();

    let read = |found: &Record| {
        let values = log.values(found, 7);
        let chain = found.bytes(1).unwrap_or_default();
        // If the log's primary key was dropped, copies of an entry can join the same seal. Only the
        // first one gets it, and the others are reported as unsealed.
        let sequence = found
            .get(2)
            .filter(|sequence| compared.matched.insert(chain, *sequence));
        let mut report = |kind, detail| {
            let fault =
                Fault::of_log(log.name(), kind, detail).in_chain(&found.required::<String>(1));
            compared.faults.push(fault.at(sequence, found.text(6)));
        };

        let (secrets, sealed) = match sequence {
            Some(_) => (
                stored_secrets::read(found.get(4)),
                from_bytes(found.bytes(3)),
            ),
            None => match found.text(6).and_then(|key| waiting.get(&key)) {
                Some(item) => (Some(item.secrets.clone()), item.digest),
                None => return report(FaultKind::Unsealed, "the entry has no seal of its own"),
            },
        };

        let younger =
            secrets.and_then(|secrets| shape.younger_columns(log, &values, &secrets, &sealed));
        let Some(younger) = younger else {
            return report(FaultKind::Changed, "the entry is not what was sealed");
        };
        if found.value(5) {
            report(
                FaultKind::InventedTime,
                "the entry has another time than that at which it was written",
            );
        }

        for &index in younger {
            if let (Some(Fill::Each(_)), Some(value)) = (&shape.fills[index], &values[index]) {
                varying
                    .entry((index, found.required(1)))
                    .or_default()
                    .push(sha256(&[&sealed, value]));
            }
        }
    };

    log.owner_switch()
        .run(|| in_parallel(|| query::for_each(&sql, &arguments, read)));

    for ((index, chain), mut hashes) in varying {
        hashes.sort_unstable();
        let hash = hex::encode(sha256(&[hashes.as_flattened()]));
        compared
            .hashes
            .entry(index)
            .or_default()
            .insert(chain, hash);
    }
    compare_varying_fills(log, shape, scope, &mut compared);
    compared
}

/// Reports chains in which a fill that differs between entries no longer has its recorded hash.
/// That hash covers a whole chain, so partly verified chains are skipped.
fn compare_varying_fills(
    log: &Log,
    shape: &LogShape,
    scope: &ProofScope,
    compared: &mut EntryComparison,
) {
    for (index, fill) in shape.fills.iter().enumerate() {
        let Some(Fill::Each(sealed)) = fill else {
            continue;
        };
        let now = compared.hashes.entry(index).or_default();
        for chain in BTreeSet::from_iter(sealed.keys().chain(now.keys())) {
            if scope.has_whole(chain) && sealed.get(chain) != now.get(chain) {
                let detail = format!(
                    "column {} lacks the values with which it was added",
                    log.columns[index].name
                );
                compared
                    .faults
                    .push(Fault::of_log(log.name(), FaultKind::Changed, &detail).in_chain(chain));
            }
        }
    }
}
