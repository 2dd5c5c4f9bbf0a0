//! Selects the hash chains of an audit log, or the ranges of them, that a verification or an export
//! reads.
//!
//! Terms:
//! - seal: the row of `<log>_seal` that links an entry to its hash chain
//! - head: the row of `<log>_head` with a chain's length and latest hash
//! - lane: one of a chain's parallel subchains, which let transactions commit concurrently
//! - note: metadata in the log's hash chain `~notes`, such as a rename

use crate::engines::audit::log::hash::{Hash, from_bytes};
use crate::engines::audit::log::note::CHAIN as NOTES;
use crate::engines::audit::log::sealing::lane;
use crate::engines::audit::log::{Log, statements};
use crate::pg::query;
use pgrx::datum::DatumWithOid;
use std::collections::BTreeMap;

/// The seals of one chain or lane with `after < sequence <= until`.
#[derive(Clone)]
pub struct Range {
    pub chain: String,
    pub after: i64,
    pub until: i64,
}

pub enum ProofScope {
    Whole,
    /// The listed chains and lanes in full. [`ProofScope::of_chain`] lists one chain, its lanes and
    /// `~notes`.
    Chains(Vec<String>),
    /// At most one range of sequence numbers per chain. Entries without a seal have no number, so
    /// this scope never finds them.
    Ranges(Vec<Range>),
}

/// The length and latest hash of each chain and lane, by name.
pub type Ends = BTreeMap<String, (i64, Hash)>;

impl ProofScope {
    pub fn of_chain(chain: Option<&str>) -> ProofScope {
        chain.map_or(ProofScope::Whole, |chain| {
            ProofScope::Chains([lane::with_lanes(chain), vec![NOTES.to_owned()]].concat())
        })
    }

    /// Returns the names of the selected chains and lanes, or `None` for the whole log.
    pub fn names(&self) -> Option<Vec<String>> {
        match self {
            ProofScope::Whole => None,
            ProofScope::Chains(names) => Some(names.clone()),
            ProofScope::Ranges(ranges) => {
                Some(ranges.iter().map(|range| range.chain.clone()).collect())
            }
        }
    }

    pub fn has_whole(&self, chain: &str) -> bool {
        match self {
            ProofScope::Whole => true,
            ProofScope::Chains(names) => names.iter().any(|name| name == chain),
            ProofScope::Ranges(_) => false,
        }
    }

    /// Returns the SQL and arguments that read this scope: the statement `of_ranges` for ranges,
    /// and otherwise `of_chains`, whose $1 is the chain names or NULL for all.
    pub fn query(
        &self,
        log: &Log,
        of_chains: &str,
        of_ranges: &str,
    ) -> (String, Vec<DatumWithOid<'static>>) {
        match self {
            ProofScope::Ranges(ranges) => (log.sql(of_ranges), arguments(ranges).into()),
            _ => (log.sql(of_chains), vec![self.names().into()]),
        }
    }

    /// Reads the length and latest hash of each selected chain from `<log>_head`.
    pub fn ends(&self, log: &Log) -> Ends {
        let mut ends = Ends::new();
        log.owner_switch().run(|| {
            query::for_each(&log.sql(statements::HEADS), &[self.names().into()], |row| {
                ends.insert(row.required(1), (row.required(2), from_bytes(row.bytes(3))));
            })
        });
        ends
    }
}

/// Returns the ranges as three parallel SQL arrays: `chain`, `after` and `until`.
pub fn arguments(ranges: &[Range]) -> [DatumWithOid<'static>; 3] {
    [
        ranges
            .iter()
            .map(|range| range.chain.clone())
            .collect::<Vec<_>>()
            .into(),
        ranges
            .iter()
            .map(|range| range.after)
            .collect::<Vec<_>>()
            .into(),
        ranges
            .iter()
            .map(|range| range.until)
            .collect::<Vec<_>>()
            .into(),
    ]
}
