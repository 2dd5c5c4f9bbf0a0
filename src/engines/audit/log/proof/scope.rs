//! The part of a log that a verification or an export reads.

use crate::engines::audit::log::hash::{Hash, from_bytes};
use crate::engines::audit::log::note::CHAIN as NOTES;
use crate::engines::audit::log::sealing::lane;
use crate::engines::audit::log::{Log, statements};
use crate::pg::query;
use pgrx::datum::DatumWithOid;
use std::collections::BTreeMap;

/// The seals of a chain or lane behind number `after`, up to number `until`.
#[derive(Clone)]
pub struct Range {
    pub chain: String,
    pub after: i64,
    pub until: i64,
}

pub enum ProofScope {
    Whole,
    /// Whole chains with their lanes, and the notes.
    Chains(Vec<String>),
    /// At most one range of each chain. Entries without a seal lie in none.
    Ranges(Vec<Range>),
}

/// The size and last hash of each chain and lane.
pub type Ends = BTreeMap<String, (i64, Hash)>;

impl ProofScope {
    pub fn of_chain(chain: Option<&str>) -> ProofScope {
        chain.map_or(ProofScope::Whole, |chain| {
            ProofScope::Chains([lane::with_lanes(chain), vec![NOTES.to_owned()]].concat())
        })
    }

    /// Returns the names of the chains and lanes, unless the scope has all.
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

    /// Returns the one of two statements that suits the scope, with its arguments.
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

    /// Reads the heads of the chains.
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

/// Returns ranges as three arrays.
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
