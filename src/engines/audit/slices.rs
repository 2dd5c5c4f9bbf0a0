//! Lets `maintain()` verify a large audit log in several runs. Each run verifies ranges of its hash
//! chains, such as entries 5,001 to 10,000 of the chain `orders`.
//!
//! Terms:
//! - seal: the row of `<log>_seal` that links an entry to its hash chain
//! - lane: one of a chain's parallel subchains, which let transactions commit concurrently
//! - fault: a verification failure that `verify_audit` reports

use super::log::access;
use super::log::note::Fill;
use super::log::proof::scope::ProofScope;
pub use super::log::proof::scope::Range;
use super::log::proof::verify;
use super::log::shape::LogShape;
use super::log::{Log, statements, table_name};
use crate::pg::query;
use pgrx::pg_sys::Oid;
use std::collections::BTreeMap;

/// Returns the logs that the current user owns, with their names. Does not lock them.
pub fn own_logs() -> Vec<(Oid, String)> {
    let logs = access::owned(None).into_iter();
    logs.map(|log| (log, table_name(log))).collect()
}

/// Locks the log and its hash chain tables for reading, and returns the length of each chain and
/// lane. A lock timeout thus raises an error here, whereas the verifier would report it as a fault.
pub fn lock_and_measure(table: Oid) -> BTreeMap<String, i64> {
    let log = Log::open(table);
    let lock = log.sql("SELECT true FROM <log> l, <seal> s WHERE false");
    log.owner_switch().run(|| query::values::<bool>(&lock, &[]));
    let ends = ProofScope::Whole.ends(&log).into_iter();
    ends.map(|(chain, (size, _))| (chain, size)).collect()
}

pub fn count_faults(table: Oid, ranges: &[Range]) -> usize {
    verify::verify_ranges(table, |_| ranges.to_vec()).len()
}

/// Counts the entries without a seal, which belong to no range.
///
/// If a column was added to the log with a volatile default, such as `random()`, counts the faults
/// of the whole log instead. One hash covers all those values of a chain, so no range can check it.
pub fn count_faults_outside_ranges(table: Oid) -> usize {
    let log = Log::open(table);
    let varies = |fill: &Option<Fill>| matches!(fill, Some(Fill::Each(_)));
    if LogShape::of(&log).fills.iter().any(varies) {
        return verify::verify(&[table], true, None, None).len();
    }

    let count = format!(
        "SELECT count(*) FROM ({}) AS unsealed",
        log.sql(statements::UNSEALED)
    );
    let all_chains = [None::<Vec<String>>.into()];
    let count = log
        .owner_switch()
        .run(|| query::values::<i64>(&count, &all_chains));
    count.into_iter().sum::<i64>() as usize
}
