//! Verifies a log: its protection, its entries against their seals, and its seals against each other. All queries share
//! one snapshot, so commits of other sessions cause no false faults.

use super::chain::{Chain, Seal};
use super::checkpoint::Checkpoint;
use super::entries::{self, Matched};
use super::fault::Fault;
use super::hash::{Hash, from_bytes};
use super::note::CHAIN as NOTES;
use super::personal::Secret;
use super::protection;
use super::shape::Shape;
use super::unsealed;
use super::{Log, table_name};
use crate::pg::catalog;
use crate::pg::statement::each_row;
use crate::pg::subtransaction::{attempt, message, sql_error_code};
use pgrx::pg_sys::Oid;
use pgrx::prelude::*;
use std::collections::BTreeMap;

/// Returns the faults of the logs. `is_chosen`: the caller named the one log.
pub fn verify(
    logs: &[Oid],
    is_chosen: bool,
    chain: Option<&str>,
    checkpoint: Option<Checkpoint>,
) -> Vec<Fault> {
    let mut faults = Vec::from_iter(logs.iter().flat_map(|table| verify_log(*table, chain)));
    let chosen = logs.first().copied().filter(|_| is_chosen);
    if let Some(chain) = chain
        && !logs
            .iter()
            .any(|table| attempt(|| has_chain(&Log::open(*table), chain)).unwrap_or(true))
    {
        let log = chosen.map(table_name).unwrap_or_default();
        faults.push(
            Fault::of_log(log, "unknown chain", "there is no chain of this name").in_chain(chain),
        );
    }
    match (checkpoint, chosen) {
        (Some(checkpoint), Some(table)) => faults.extend(checkpoint.compare_one(table, chain)),
        (Some(checkpoint), None) => faults.extend(checkpoint.compare_all(logs, chain)),
        (None, _) => (),
    }
    faults
}

fn has_chain(log: &Log, chain: &str) -> bool {
    let sql = format!(
        "SELECT true FROM {} WHERE chain = $1 UNION ALL SELECT true FROM {} WHERE chain = $1 LIMIT 1",
        log.head, log.seal
    );
    !log.as_owner(|| catalog::values::<bool>(&sql, &[chain.into()]))
        .is_empty()
        || unsealed::portions(log.table, None)
            .flatten()
            .any(|item| item.chain == chain)
}

/// Returns the faults of a log. One that cannot be read has a single fault that says why.
fn verify_log(table: Oid, chain: Option<&str>) -> Vec<Fault> {
    let faults = attempt(|| {
        let log = Log::open(table);
        let shape = Shape::of(&log);
        let mut faults = Vec::new();
        for (kind, details) in [
            ("protection", &protection::faults(&log)),
            ("shape", &shape.faults),
        ] {
            faults.extend(
                details
                    .iter()
                    .map(|detail| Fault::of_log(log.name(), kind, detail)),
            );
        }
        let mut compared = entries::compare(&log, &shape, chain);
        faults.extend(compared.faults);
        faults.extend(log.as_owner(|| links(&log, chain, &mut compared.matched)));
        faults.sort_by(|a, b| (&a.chain, a.finding.sequence).cmp(&(&b.chain, b.finding.sequence)));
        faults
    });
    faults.unwrap_or_else(|failure| {
        vec![Fault::of_log(
            table_name(table),
            "unreadable",
            &message(&failure),
        )]
    })
}

/// Follows each chain from seal to seal, and finds the seals whose entry is gone.
fn links(log: &Log, only: Option<&str>, matched: &mut Matched) -> Vec<Fault> {
    let heads = format!(
        "SELECT chain, size, hash FROM {} WHERE $1::text IS NULL OR chain IN ($1, '{NOTES}')",
        log.head
    );
    let heads = catalog::rows(&heads, &[only.into()], |row| {
        let head = (
            row.get::<i64>(2)?.unwrap_or_default(),
            from_bytes(row.get(3)?),
        );
        Ok((row.get::<String>(1)?.unwrap_or_default(), head))
    });
    let mut heads: BTreeMap<String, (i64, Hash)> = heads.into_iter().collect();
    let waiting = Vec::from_iter(
        unsealed::portions(log.table, None)
            .flatten()
            .filter(|item| item.order.is_some()),
    );
    let mut faults = Vec::new();
    let mut finish = |mut chain: Chain, head: Option<(i64, Hash)>| {
        let waiting = waiting.iter().filter(|item| item.chain == chain.name);
        let orders: Vec<_> = waiting.filter_map(|item| item.order.as_ref()).collect();
        orders.iter().for_each(|order| chain.account_for(order));
        let name = chain.name.clone();
        faults.extend(chain.finish(head).into_iter().map(|finding| Fault {
            log: log.name(),
            chain: Some(name.clone()),
            finding,
        }));
    };
    let seals = format!(
        "SELECT chain, sequence, written_at, digest, hash, entry,
                personal::text, erasure::text, entry IS NOT NULL OR erasure IS NULL
         FROM {} WHERE $1::text IS NULL OR chain IN ($1, '{NOTES}') ORDER BY chain, sequence",
        log.seal,
    );
    let mut current: Option<Chain> = None;
    each_row(&seals, &[only.into()], |row| {
        let (name, sequence): (_, i64) = (row.bytes(1).unwrap_or_default(), row.value(2));
        if let Some(chain) = current.take_if(|chain| chain.name.as_bytes() != name) {
            let head = heads.remove(&chain.name);
            finish(chain, head);
        }
        let chain = current.get_or_insert_with(|| Chain::new(row.value(1)));
        if row.value(9) && matched.insert(name, sequence) {
            chain.find(sequence, row.text(6), "missing", "the entry is gone");
        }
        let secrets = Secret::list(row.get(7)).into_iter();
        let seal = Seal {
            sequence,
            written_at: row.get(3).map(TimestampWithTimeZone::into_inner),
            digest: from_bytes(row.bytes(4)),
            hash: from_bytes(row.bytes(5)),
            erased: secrets.filter_map(|secret| secret.commitment).collect(),
            order: row.get(8),
        };
        chain.take(seal, || row.text(6));
    });
    if let Some(chain) = current {
        let head = heads.remove(&chain.name);
        finish(chain, head);
    }
    // A chain whose seals are all gone is truncated.
    for (name, head) in heads {
        finish(Chain::new(name), Some(head));
    }
    faults
}

/// Returns the log's name, its number of chains and of sealed entries, and what weakens its protection.
pub fn summary(table: Oid) -> (String, Option<i64>, Option<i64>, Option<String>) {
    let read = attempt(|| {
        let log = Log::open(table);
        let sql = format!(
            "SELECT count(*), coalesce(sum(size), 0)::bigint FROM {} WHERE size > 0 AND chain <> '{NOTES}'",
            log.head
        );
        let sizes = log.as_owner(|| catalog::rows(&sql, &[], |row| Ok((row.get(1)?, row.get(2)?))));
        let (chains, entries) = sizes.into_iter().next().unwrap_or_default();
        let faults = [protection::faults(&log), Shape::of(&log).faults].concat();
        (
            log.name(),
            chains,
            entries,
            (!faults.is_empty()).then(|| faults.join("; ")),
        )
    });
    read.unwrap_or_else(|failure| match sql_error_code(&failure) {
        // Another session's lock is no fault of the log.
        PgSqlErrorCode::ERRCODE_LOCK_NOT_AVAILABLE => failure.rethrow(),
        _ => (table_name(table), None, None, Some(message(&failure))),
    })
}
