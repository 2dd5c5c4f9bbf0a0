//! Exports an audit log as JSON Lines, for verification outside the database. A header and one line
//! per hash chain are followed by one line per seal, with everything that was hashed. See
//! docs/details/audit-format.md.
//!
//! Terms:
//! - entry: a row of an audit log
//! - seal: the row of `<log>_seal` that links an entry to its hash chain
//! - note: metadata in the log's hash chain `~notes`, such as a rename

use super::checkpoint;
use super::export_line::SealWriter;
use super::scope::ProofScope;
use crate::engines::audit::log::hash::START;
use crate::engines::audit::log::note::{self, CHAIN as NOTES};
use crate::engines::audit::log::removal::pack;
use crate::engines::audit::log::sealing::{lane, unsealed};
use crate::engines::audit::log::setup::protection;
use crate::engines::audit::log::shape::LogShape;
use crate::engines::audit::log::{Log, statements};
use crate::error;
use crate::pg::context::{IN_INDEX_ORDER, with_settings};
use crate::pg::query;
use crate::pg::transaction::rewrite;
use pgrx::pg_sys::Oid;
use serde_json::{Value, json};
use std::collections::{BTreeMap, VecDeque};

/// The sequence number after which the export of each chain begins. Notes are always exported in
/// full.
pub enum Since {
    Number(i64),
    /// The length of each chain at a checkpoint. A chain that is not listed is exported in full.
    Sizes(BTreeMap<String, i64>),
}

/// The number of lines after which a batch ends. [`statements::EXPORT`] must read at least this
/// many new seals, because a shorter batch is taken for the end of the chain.
const BATCH_SIZE: usize = 1000;

/// An iterator over the lines of an export. It reads seals in batches to limit memory use.
pub struct Export {
    table: Oid,
    /// The chains that remain to be exported, each with the sequence number after which to
    /// continue.
    chains: BTreeMap<String, i64>,
    lines: VecDeque<String>,
}

impl Export {
    pub fn new(table: Oid, only: Option<&str>, since: Since) -> Export {
        // All batches are read under the calling statement's snapshot. A table that was rewritten
        // after that snapshot would look empty, so raise a serialization failure instead.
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
        // The search for entries without a seal reads the whole log, so the export since a
        // checkpoint omits it.
        let lists_unsealed = matches!(since, Since::Number(_));
        let mut first_line = header(&log, only);
        if !lists_unsealed {
            first_line["omits_unsealed"] = true.into();
        }

        let mut lines = vec![first_line];
        let mut sealed = log.owner_switch().run(|| {
            for (chain, (size, hash)) in &ends {
                let after = after(chain).min(*size);
                let previous = if after > 0 {
                    log.hash_at(chain, after)
                } else {
                    None
                };
                lines.push(json!({
                    "chain": chain,
                    "head": [size, hex::encode(hash)],
                    "after": after,
                    "hash": hex::encode(previous.unwrap_or(START)),
                }));
            }
            if lists_unsealed {
                lines.extend(unsealed_entries(&log, only));
            }
            query::values::<String>(&log.sql(statements::SEALED_CHAINS), &[])
        });

        sealed.retain(|chain| scope.has_whole(chain));
        let chains = sealed
            .into_iter()
            .map(|chain| (chain.clone(), after(&chain)));
        Export {
            table,
            chains: chains.collect(),
            lines: lines.iter().map(Value::to_string).collect(),
        }
    }

    /// Queues the lines for the next batch of seals after sequence number `after`. If the batch is
    /// full, puts the chain back into `self.chains` to be continued.
    fn read(&mut self, chain: String, after: i64) {
        let log = Log::open(self.table);
        let writer = SealWriter::new(&log, &chain);
        let mut last = after;
        let read = || {
            query::for_each(
                &log.sql(statements::EXPORT),
                &[chain.as_str().into(), after.into()],
                |found| {
                    // End a full batch only at a new sequence number. Forged copies of an entry
                    // share one seal, and the next batch would skip the remaining copies.
                    if self.lines.len() >= BATCH_SIZE && found.required::<i64>(1) > last {
                        return;
                    }

                    let seals = pack::unpack(&chain, found).enumerate();
                    for (index, seal) in seals.filter(|(_, seal)| seal.sequence > after) {
                        last = seal.sequence;
                        // The other columns of a packed row belong to its first seal.
                        let row = (index == 0).then_some(found);
                        self.lines.push_back(writer.line(&seal, row));
                    }
                },
            );
        };
        // Without statistics, the planner would sort the rest of the chain for each batch.
        let owner = log.owner_switch();
        owner.run(|| with_settings(IN_INDEX_ORDER, read));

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
        self.lines.pop_front()
    }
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

/// Returns a line for each entry that has no seal, except those that the current transaction will
/// seal when it commits.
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
