//! Exports a log as JSON Lines, for review outside the database. Each line contains what was hashed.

use super::checkpoint;
use super::scope::ProofScope;
use crate::engines::audit::log::hash::START;
use crate::engines::audit::log::note::{self, CHAIN as NOTES};
use crate::engines::audit::log::removal::pack;
use crate::engines::audit::log::sealing::{lane, unsealed};
use crate::engines::audit::log::setup::protection;
use crate::engines::audit::log::shape::LogShape;
use crate::engines::audit::log::{Log, statements, stored_secrets};
use crate::error;
use crate::pg::query::{self, Record};
use crate::pg::transaction::rewrite;
use pgrx::pg_sys::Oid;
use serde_json::{Map, Value, json};
use std::collections::{BTreeMap, VecDeque};

/// The place behind which the export of each chain begins. The notes are always whole.
pub enum Since {
    Number(i64),
    /// Chains without a number begin at their start.
    Sizes(BTreeMap<String, i64>),
}

/// The number of lines after which a portion ends. [`statements::EXPORT`] reads as many.
const BATCH_SIZE: usize = 1000;

/// Reads a log portion by portion.
pub struct Export {
    table: Oid,
    /// The chains that are left, each with the number of the last seal that was read.
    chains: BTreeMap<String, i64>,
    lines: VecDeque<Value>,
}

impl Export {
    pub fn new(table: Oid, only: Option<&str>, since: Since) -> Export {
        // All portions are read under the snapshot of the calling statement.
        rewrite::require_not_rewritten(&Log::open(table).tables());
        let log = Log::open(table);
        let scope = ProofScope::of_chain(only);
        let ends = scope.ends(&log);
        if matches!(since, Since::Number(1..))
            && let Some(name) = ends
                .keys()
                .find(|name| lane::split(name).1 > 1 && Some(name.as_str()) != only)
        {
            error::raise(error::audit::since_with_lanes(
                &log.name(),
                lane::split(name).0,
            ));
        }
        let after = |chain: &str| match &since {
            _ if chain == NOTES => 0,
            Since::Number(number) => *number,
            Since::Sizes(sizes) => sizes.get(chain).copied().unwrap_or(0),
        };
        let mut lines = VecDeque::from([header(&log, only)]);
        let mut sealed = log.owner_switch().run(|| {
            for (chain, (size, hash)) in &ends {
                let after = after(chain).min(*size);
                let previous = if after > 0 {
                    log.hash_at(chain, after)
                } else {
                    None
                };
                lines.push_back(json!({
                    "chain": chain,
                    "head": [size, hex::encode(hash)],
                    "after": after,
                    "hash": hex::encode(previous.unwrap_or(START)),
                }));
            }
            lines.extend(unsealed_entries(&log, only));
            query::values::<String>(&log.sql(statements::SEALED_CHAINS), &[])
        });
        sealed.retain(|chain| scope.has_whole(chain));
        let chains = sealed
            .into_iter()
            .map(|chain| (chain.clone(), after(&chain)));
        Export {
            table,
            chains: chains.collect(),
            lines,
        }
    }

    /// Reads the next seals of a chain with their entries.
    fn read(&mut self, chain: String, after: i64) {
        let log = Log::open(self.table);
        let mut last = after;
        log.owner_switch().run(|| {
            query::for_each(
                &log.sql(statements::EXPORT),
                &[chain.as_str().into(), after.into()],
                |found| {
                    // Copies of an entry share a seal, and stay in one portion.
                    if self.lines.len() >= BATCH_SIZE && found.required::<i64>(1) > last {
                        return;
                    }
                    let seals = pack::unpack(&chain, found).enumerate();
                    for (index, seal) in seals.filter(|(_, seal)| seal.sequence > after) {
                        let text = |column| {
                            if index == 0 {
                                found.get::<String>(column)
                            } else {
                                None
                            }
                        };
                        let personal = text(6).and_then(|text| stored_secrets::exported(&text));
                        last = seal.sequence;
                        self.lines.push_back(json!({
                            "chain": chain,
                            "sequence": last,
                            "written_at": seal.written_at,
                            "digest": hex::encode(seal.digest),
                            "hash": hex::encode(seal.hash),
                            "entry": text(5),
                            "values": text(8).map(|_| values(&log, found)),
                            "personal": personal,
                            "order": text(7),
                        }));
                    }
                },
            );
        });
        if self.lines.len() >= BATCH_SIZE {
            self.chains.insert(chain, last);
        }
    }
}

impl Iterator for Export {
    type Item = String;

    fn next(&mut self) -> Option<String> {
        while self.lines.is_empty() {
            let (chain, after) = self.chains.pop_first()?;
            self.read(chain, after);
        }
        self.lines.pop_front().map(|line| line.to_string())
    }
}

/// Returns the values of the entry in a row of [`statements::EXPORT`].
fn values(log: &Log, row: &Record) -> Map<String, Value> {
    (log.columns.iter().zip(log.values(row, 9)))
        .filter_map(|(column, value)| Some((column.name.clone(), hex::encode(value?).into())))
        .collect()
}

fn header(log: &Log, only: Option<&str>) -> Value {
    let shape = LogShape::of(log);
    let fills = shape
        .latest
        .iter()
        .map(|index| json!([log.columns[*index].name, shape.fills[*index]]));
    let mut reused = note::former_names(log);
    reused.retain(|name| checkpoint::is_taken(name));
    json!({
        "format": "community_core audit export",
        "version": 2,
        "log": log.name(),
        "only": only,
        "reused_names": reused,
        "columns": log.column_types(),
        "times": log.spec.times,
        "fills": fills.collect::<Vec<_>>(),
        "protection": protection::faults(log),
    })
}

/// Returns a line for each entry that has no seal.
fn unsealed_entries(log: &Log, only: Option<&str>) -> Vec<Value> {
    let waiting = unsealed::entries(log.table);
    let mut lines = Vec::new();
    query::for_each(
        &log.sql(statements::UNSEALED),
        &[only.map(|chain| vec![chain]).into()],
        |row| {
            let chain = row.get::<String>(1);
            let entry = row.value::<String>(2);
            if !waiting.contains_key(&entry) {
                lines.push(json!({"chain": chain, "unsealed": entry}));
            }
        },
    );
    lines
}
