//! The verification of a large log in slices, for `maintain`.

use super::access;
use super::log::note::Fill;
use super::log::proof::scope::ProofScope;
pub use super::log::proof::scope::Range;
use super::log::proof::verify;
use super::log::shape::LogShape;
use super::log::{Log, statements, table_name};
use crate::pg::query;
use pgrx::pg_sys::Oid;
use std::collections::BTreeMap;

/// Returns the logs of the current user with their names. Takes no lock.
pub fn own_logs() -> Vec<(Oid, String)> {
    let logs = access::owned(None).into_iter();
    logs.map(|log| (log, table_name(log))).collect()
}

/// Returns the size of each chain and lane. It locks the log's tables first, because a verifier would report a lock timeout
/// as a fault.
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

/// Looks for the faults that no range shows: entries without a seal, and changes to the fill of a volatile default. Only a
/// verification of the whole log can judge that fill.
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
