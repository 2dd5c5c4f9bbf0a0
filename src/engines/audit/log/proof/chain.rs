//! Verifies one hash chain of an audit log, seal by seal. Each seal has a sequence number, and a
//! hash that covers its own digest and the previous seal's hash. Contains no calls to PostgreSQL.
//!
//! Terms:
//! - seal: the row of `<log>_seal` that links an entry to its hash chain
//! - digest: the hash of an entry's contents
//! - head: the row of `<log>_head` with a chain's length and latest hash
//! - commitment: the salted hash that replaces a personal value in a digest, and survives erasure
//! - erasure record: a sealed list of the personal values that an erasure removed
//! - note: metadata in the log's hash chain `~notes`, such as a rename
//! - fault: a verification failure that `verify_audit` reports

use super::fault::{ChainFault, FaultKind};
use crate::engines::audit::log::hash::{Hash, START, link, sha256};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// Lists the values that one erasure removed from a chain's entries. It is appended to that chain,
/// and verification reports an erased value that no record lists.
#[derive(Debug, Serialize, Deserialize)]
pub struct ErasureRecord {
    /// The role that ran the erasure.
    pub by: String,
    /// The commitments whose values were erased, by the sequence number of their entry.
    pub erased: BTreeMap<i64, Vec<String>>,
}

/// Returns the digest for the seal of an erasure record or note, from its JSON text.
pub fn text_digest(text: &str) -> Hash {
    sha256(&[text.as_bytes()])
}

pub struct Seal {
    pub sequence: i64,
    pub written_at: Option<i64>,
    pub digest: Hash,
    pub hash: Hash,
    /// The commitments of the values that were erased from this seal's entry.
    pub erased: Vec<String>,
    /// The JSON text, if this is the seal of an erasure record or note instead of an entry.
    pub order: Option<String>,
}

pub struct ChainVerifier {
    pub name: String,
    /// When verification starts in the middle of a chain, the sequence number of the preceding
    /// seal, whose hash is trusted. Cleared when the first seal is read.
    awaited: Option<i64>,
    size: i64,
    /// The stored hash of the last seal that was read.
    hash: Hash,
    /// The recomputed hash of the last seal that was read.
    expected: Hash,
    /// Seals whose hash does not follow from the previous seal, each with its entry's primary key.
    suspects: Vec<(Seal, Option<String>)>,
    /// Erased values that no erasure record has listed so far. Maps the sequence number and
    /// commitment to the entry's primary key. Any that remain at the end are faults.
    erased: BTreeMap<(i64, String), Option<String>>,
    faults: Vec<ChainFault>,
}

impl ChainVerifier {
    /// Starts verification after the seal with sequence number `after`. Pass 0 for the whole chain.
    pub fn new(name: String, after: i64) -> ChainVerifier {
        ChainVerifier {
            name,
            awaited: Some(after).filter(|after| *after > 0),
            size: (after - 1).max(0),
            hash: START,
            expected: START,
            suspects: Vec::new(),
            erased: BTreeMap::new(),
            faults: Vec::new(),
        }
    }

    /// If verification starts after seal `sequence`, trusts `hash` as the starting point and
    /// returns true. Returns false for any other seal, which the caller must then check.
    pub fn accept_start(&mut self, sequence: i64, hash: Hash) -> bool {
        let is_start = self.awaited.take() == Some(sequence);
        if is_start {
            self.size = sequence;
            self.hash = hash;
            self.expected = hash;
        }
        is_start
    }

    /// Checks whether an erased value was found that no erasure record has listed so far.
    pub fn has_unrecorded_erasures(&self) -> bool {
        !self.erased.is_empty()
    }

    /// Checks the next seal of the chain. `entry` returns its entry's primary key, and is called
    /// only if a fault may have to report it.
    pub fn check_seal(&mut self, mut seal: Seal, entry: impl Fn() -> Option<String>) {
        for commitment in std::mem::take(&mut seal.erased) {
            self.erased.insert((seal.sequence, commitment), entry());
        }
        if let Some(text) = &seal.order {
            if text_digest(text) == seal.digest {
                self.account_for(text);
            } else {
                self.report(
                    seal.sequence,
                    None,
                    FaultKind::Changed,
                    "the order or note is not what was sealed",
                );
            }
        }

        let follows = seal.sequence == self.size + 1;
        if !follows {
            let detail = format!(
                "the seals from {} to {} are gone",
                self.size + 1,
                seal.sequence - 1
            );
            self.report(self.size + 1, None, FaultKind::MissingSeal, &detail);
        }

        let before = self.hash;
        let expected = self.expected;
        self.size = seal.sequence;
        self.hash = seal.hash;
        self.expected = self.link(&before, &seal);
        // Accept a hash that follows from the previous seal's stored or recomputed hash. Otherwise,
        // overwriting the hash of seal 5 would also report the intact seal 6.
        if follows && seal.hash != self.expected && seal.hash != self.link(&expected, &seal) {
            self.suspects.push((seal, entry()));
        }
    }

    /// Marks the values that an erasure record lists as legitimately erased. `order` is the
    /// record's JSON text.
    pub fn account_for(&mut self, order: &str) {
        let order = serde_json::from_str::<ErasureRecord>(order);
        for (sequence, commitments) in order.map(|order| order.erased).unwrap_or_default() {
            for commitment in commitments {
                self.erased.remove(&(sequence, commitment));
            }
        }
    }

    /// Returns the faults of a verification that ends at seal `until`, before the end of the chain.
    /// Reports seals that are missing up to `until`, and does not check the head.
    pub fn finish_at(mut self, until: i64) -> Vec<ChainFault> {
        if self.size < until {
            let detail = format!("the seals from {} to {until} are gone", self.size + 1);
            self.report(self.size + 1, None, FaultKind::MissingSeal, &detail);
        }
        let end = (self.size, self.hash);
        self.finish(Some(end))
    }

    /// Returns all faults, after the last seal has been checked. `head` is the chain's stored
    /// length and latest hash, or `None` if that row is missing.
    pub fn finish(mut self, head: Option<(i64, Hash)>) -> Vec<ChainFault> {
        for (index, (suspect, entry)) in self.suspects.iter().enumerate() {
            // If seals 4 and 5 were swapped, the intact seal 6 no longer follows its predecessor.
            // So do not report a seal that follows from another mismatching seal. The search is
            // quadratic, and therefore limited to 1,000 candidates.
            let others = self
                .suspects
                .iter()
                .enumerate()
                .filter(|(other, _)| *other != index);
            let is_right = others
                .take(1000)
                .any(|(_, (other, _))| self.link(&other.hash, suspect) == suspect.hash);
            if !is_right {
                self.faults.push(ChainFault {
                    sequence: Some(suspect.sequence),
                    entry: entry.clone(),
                    fault: FaultKind::BrokenLink,
                    detail: "the seal does not follow from the one before it".to_owned(),
                });
            }
        }

        let erased = std::mem::take(&mut self.erased);
        let entries: BTreeSet<_> = erased
            .into_iter()
            .map(|((sequence, _), entry)| (sequence, entry))
            .collect();
        for (sequence, entry) in entries {
            self.report(
                sequence,
                entry,
                FaultKind::Erased,
                "a personal value is gone, and no sealed order says so",
            );
        }

        match head {
            None => self.report(
                self.size,
                None,
                FaultKind::MissingHead,
                "the head of the chain is gone",
            ),
            Some((size, _)) if size > self.size => {
                let detail = format!("the chain had {size} entries and has {}", self.size);
                self.report(self.size + 1, None, FaultKind::Truncated, &detail);
            }
            Some((size, _)) if size < self.size => {
                let detail = format!(
                    "the head of the chain knows {size} of {} entries",
                    self.size
                );
                self.report(size + 1, None, FaultKind::BrokenHead, &detail);
            }
            Some((_, hash)) if hash != self.hash && hash != self.expected => {
                self.report(
                    self.size,
                    None,
                    FaultKind::BrokenHead,
                    "the head does not have the hash of the last seal",
                );
            }
            Some(_) => (),
        }
        self.faults
    }

    fn link(&self, previous: &Hash, seal: &Seal) -> Hash {
        link(
            previous,
            &self.name,
            seal.sequence,
            seal.written_at,
            &seal.digest,
        )
    }

    pub fn report(&mut self, sequence: i64, entry: Option<String>, fault: FaultKind, detail: &str) {
        self.faults.push(ChainFault {
            sequence: Some(sequence),
            entry,
            fault,
            detail: detail.to_owned(),
        });
    }
}
