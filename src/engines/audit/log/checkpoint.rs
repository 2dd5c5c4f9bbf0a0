//! Writes checkpoints, and compares logs with them.

use super::fault::Fault;
use super::hash::{START, from_bytes};
use super::note;
use super::shape::Shape;
use super::{Log, table_name};
use crate::error;
use crate::pg::catalog;
use crate::pg::subtransaction::{attempt, message};
use pgrx::pg_sys::Oid;
use pgrx::prelude::*;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// A line of a checkpoint: the end that a chain had.
#[derive(Serialize, Deserialize)]
pub struct Mark {
    log: String,
    chain: String,
    size: i64,
    hash: String,
}

/// The lines of a checkpoint, by the name of their log.
pub struct Checkpoint(BTreeMap<String, Vec<Mark>>);

impl Checkpoint {
    /// Raises 22023 for an invalid line, and for a text without lines.
    pub fn parse(text: &str) -> Checkpoint {
        let mut marks = BTreeMap::<String, Vec<Mark>>::new();
        let lines = text
            .lines()
            .map(|line| line.trim_start_matches('\u{feff}').trim());
        for (number, line) in (1..).zip(lines).filter(|(_, line)| !line.is_empty()) {
            let mark: Mark = serde_json::from_str(line)
                .unwrap_or_else(|_| error::raise(error::audit::wrong_checkpoint(number, line)));
            marks.entry(mark.log.clone()).or_default().push(mark);
        }
        if marks.is_empty() {
            error::raise(error::audit::empty_checkpoint());
        }
        Checkpoint(marks)
    }

    /// Compares one log with the lines of its present and former names. Ignores the lines of other logs.
    pub fn compare_one(&self, table: Oid, chain: Option<&str>) -> Vec<Fault> {
        let mut own = Vec::new();
        for name in names(table) {
            // Beside lines of a later name, those of a former one are about the log that has taken it.
            if self.0.contains_key(&name)
                && !own.contains(&name)
                && (own.is_empty() || !is_taken(&name))
            {
                own.push(name);
            }
        }
        // Release 0.2.0 sealed no renames, so the hashes alone decide.
        if let ([], [(name, marks)]) = (&own[..], &Vec::from_iter(&self.0)[..])
            && marks
                .iter()
                .any(|mark| mark.size > 0 && chain.is_none_or(|chain| chain == mark.chain))
            && attempt(|| Shape::of(&Log::open(table)).has_untyped_entries).unwrap_or_default()
        {
            own.push(name.to_string());
        }
        if own.is_empty() {
            return vec![Fault::of_log(
                table_name(table),
                "checkpoint",
                "the checkpoint has no line about this log",
            )];
        }
        if let Some(chain) = chain
            && !own
                .iter()
                .flat_map(|name| &self.0[name])
                .any(|mark| mark.chain == chain)
        {
            warning!(
                "the checkpoint has no line about chain \"{chain}\", and proves nothing about it"
            );
        }
        own.iter()
            .flat_map(|name| broken(table, &self.0[name], chain))
            .collect()
    }

    /// Checks that each log of the checkpoint is continued by a log that has or had its name.
    pub fn compare_all(&self, tables: &[Oid], chain: Option<&str>) -> Vec<Fault> {
        let logs: Vec<_> = tables.iter().map(|table| (*table, names(*table))).collect();
        let of_log = |(name, marks): (&String, &Vec<Mark>)| {
            let named = logs.iter().filter(|(_, names)| names.contains(name));
            let best = named
                .map(|(table, _)| broken(*table, marks, chain))
                .min_by_key(Vec::len);
            let gone = |mark: &Mark| {
                Fault::of_log(
                    name.clone(),
                    "checkpoint",
                    "the caller has no audit log of this name any more",
                )
                .in_chain(&mark.chain)
            };
            best.unwrap_or_else(|| marks.iter().map(gone).collect())
        };
        self.0.iter().flat_map(of_log).collect()
    }
}

/// Returns the present name of a log, then its former ones.
fn names(table: Oid) -> Vec<String> {
    let former = attempt(|| note::former_names(&Log::open(table)));
    [vec![table_name(table)], former.unwrap_or_default()].concat()
}

/// Checks whether a log has this name now.
pub fn is_taken(name: &str) -> bool {
    Log::all(true)
        .into_iter()
        .any(|table| table_name(table) == name)
}

/// Finds the chains that do not continue the lines. A log that cannot be read continues none.
fn broken(table: Oid, marks: &[Mark], chain: Option<&str>) -> Vec<Fault> {
    let is_wanted =
        |mark: &&Mark| mark.chain == note::CHAIN || chain.is_none_or(|chain| chain == mark.chain);
    let wanted = marks.iter().filter(is_wanted);
    let broken = attempt(|| {
        let log = Log::open(table);
        let sql = format!(
            "SELECT hash FROM {} WHERE chain = $1 AND sequence = $2",
            log.seal
        );
        let is_broken = |mark: &&Mark| {
            let hash = match mark.size {
                0 => Some(START.to_vec()),
                size => catalog::values(&sql, &[mark.chain.as_str().into(), size.into()]).pop(),
            };
            hash.is_none() || hash != hex::decode(&mark.hash).ok()
        };
        log.as_owner(|| Vec::from_iter(wanted.clone().filter(is_broken)))
    });
    let fault = |mark: &Mark| {
        let detail = format!(
            "the chain does not continue the checkpoint of {} entries",
            mark.size
        );
        Fault::of_log(table_name(table), "checkpoint", &detail)
            .in_chain(&mark.chain)
            .at(Some(mark.size), None)
    };
    broken
        .unwrap_or_else(|_| wanted.collect())
        .into_iter()
        .map(fault)
        .collect()
}

/// Returns the present end of each chain. A log that cannot be read has none, and a warning says why.
pub fn take(table: Oid) -> Vec<Mark> {
    let marks = attempt(|| ends(&Log::open(table)));
    marks.unwrap_or_else(|failure| {
        warning!(
            "audit log {} is not in the checkpoint: {}",
            table_name(table),
            message(&failure)
        );
        Vec::new()
    })
}

/// An empty log has one line of size 0, so that the checkpoint names it.
fn ends(log: &Log) -> Vec<Mark> {
    let sql = format!(
        "WITH ends AS (SELECT chain, size, hash FROM {} WHERE size > 0)
         TABLE ends UNION ALL SELECT '', 0, NULL WHERE NOT EXISTS (TABLE ends) ORDER BY chain",
        log.head
    );
    log.as_owner(|| {
        catalog::rows(&sql, &[], |row| {
            Ok(Mark {
                log: log.name(),
                chain: row.get(1)?.unwrap_or_default(),
                size: row.get(2)?.unwrap_or_default(),
                hash: hex::encode(from_bytes(row.get(3)?)),
            })
        })
    })
}
