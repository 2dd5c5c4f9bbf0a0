//! Checks the seals of one chain in their order. Contains no calls to PostgreSQL.

use super::fault::{ChainFault, FaultKind};
use crate::engines::audit::log::hash::{Hash, START, link};
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};
use std::collections::{BTreeMap, BTreeSet};

/// An order to erase personal values. It is sealed as entries are, so no value can go without one.
#[derive(Debug, Serialize, Deserialize)]
pub struct ErasureRecord {
    /// The role that ordered it.
    pub by: String,
    /// The commitments whose values were erased, by the sequence number of their entry.
    pub erased: BTreeMap<i64, Vec<String>>,
}

/// Returns the digest under which the text of an order is sealed.
pub fn text_digest(text: &str) -> Hash {
    Sha256::digest(text).into()
}

pub struct Seal {
    pub sequence: i64,
    pub written_at: Option<i64>,
    pub digest: Hash,
    pub hash: Hash,
    /// The commitments whose values are gone.
    pub erased: Vec<String>,
    pub order: Option<String>,
}

pub struct ChainVerifier {
    pub name: String,
    /// The number of the seal behind which the check begins, until that seal is read.
    awaited: Option<i64>,
    size: i64,
    /// The stored hash of the last seal, and the one that it should have.
    hash: Hash,
    expected: Hash,
    suspects: Vec<(Seal, Option<String>)>,
    /// Values that are gone, until an order accounts for them.
    erased: BTreeMap<(i64, String), Option<String>>,
    faults: Vec<ChainFault>,
}

impl ChainVerifier {
    /// Begins the check behind the seal with number `after`.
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

    /// Takes the hash of the seal behind which the check begins. Returns false for any other seal.
    pub fn accept_start(&mut self, sequence: i64, hash: Hash) -> bool {
        let is_start = self.awaited.take() == Some(sequence);
        if is_start {
            self.size = sequence;
            self.hash = hash;
            self.expected = hash;
        }
        is_start
    }

    /// Checks whether a value is gone for which no order was seen.
    pub fn has_unrecorded_erasures(&self) -> bool {
        !self.erased.is_empty()
    }

    /// Checks the next seal. `entry` returns the key of its entry, which only a finding needs.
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
        // A seal that follows from what the one before should be is right: the fault is the other's.
        if follows && seal.hash != self.expected && seal.hash != self.link(&expected, &seal) {
            self.suspects.push((seal, entry()));
        }
    }

    /// Accepts the erasures that the order lists.
    pub fn account_for(&mut self, order: &str) {
        let order = serde_json::from_str::<ErasureRecord>(order);
        for (sequence, commitments) in order.map(|order| order.erased).unwrap_or_default() {
            for commitment in commitments {
                self.erased.remove(&(sequence, commitment));
            }
        }
    }

    /// As [`ChainVerifier::finish`], for a range that ends before the chain does.
    pub fn finish_at(mut self, until: i64) -> Vec<ChainFault> {
        if self.size < until {
            let detail = format!("the seals from {} to {until} are gone", self.size + 1);
            self.report(self.size + 1, None, FaultKind::MissingSeal, &detail);
        }
        let end = (self.size, self.hash);
        self.finish(Some(end))
    }

    /// Returns what is wrong, when the last seal was taken. `head` is the stored size and hash of the chain.
    pub fn finish(mut self, head: Option<(i64, Hash)>) -> Vec<ChainFault> {
        for (index, (suspect, entry)) in self.suspects.iter().enumerate() {
            // The seal before may have been moved away. Comparing each with each is for the few of one tampering.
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
