//! Writes checkpoints, and compares logs with them.

use super::fault::{Fault, FaultKind};
use super::pruned_ranges::{self, PrunedRange, PruningHistory};
use super::scope::{ProofScope, Range};
use crate::engines::audit::compat;
use crate::engines::audit::log::hash::START;
use crate::engines::audit::log::note::{self, Note, NoteEvent, Terms};
use crate::engines::audit::log::{Log, find, table_name};
use crate::error;
use crate::pg::query::Snapshot;
use crate::pg::transaction;
use crate::pg::transaction::subtransaction::{attempt, attempt_unless_locked, message};
use pgrx::pg_sys::Oid;
use pgrx::prelude::*;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// A line of a checkpoint: the end that a chain had.
#[derive(Serialize, Deserialize)]
pub struct CheckpointLine {
    log: String,
    chain: String,
    size: i64,
    hash: String,
    /// The day in UTC. Releases before 0.4.0 wrote none.
    #[serde(default)]
    date: Option<String>,
    #[serde(flatten)]
    terms: Terms,
}

/// The lines of a checkpoint, by the name of their log.
pub struct Checkpoint(BTreeMap<String, Vec<CheckpointLine>>);

impl Checkpoint {
    /// Raises 22023 for an invalid line, and for a text without lines.
    pub fn parse(text: &str) -> Checkpoint {
        let mut by_log = BTreeMap::<String, Vec<CheckpointLine>>::new();
        let lines = text
            .lines()
            .map(|line| line.trim_start_matches('\u{feff}').trim());
        for (number, line) in (1..).zip(lines).filter(|(_, line)| !line.is_empty()) {
            let parsed: CheckpointLine = serde_json::from_str(line)
                .unwrap_or_else(|_| error::raise(error::audit::wrong_checkpoint(number, line)));
            by_log.entry(parsed.log.clone()).or_default().push(parsed);
        }
        if by_log.is_empty() {
            error::raise(error::audit::empty_checkpoint());
        }
        Checkpoint(by_log)
    }

    /// Returns the present and former names of a log that have lines about it.
    fn names_of(&self, table: Oid) -> Vec<String> {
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
        own
    }

    /// Returns the size that each chain of a log had. It is empty if no line is about the log.
    pub fn sizes(&self, table: Oid) -> BTreeMap<String, i64> {
        let mut sizes = BTreeMap::new();
        for line in self.names_of(table).iter().flat_map(|name| &self.0[name]) {
            let size = sizes.entry(line.chain.clone()).or_insert(0);
            *size = line.size.max(*size);
        }
        sizes
    }

    /// Compares one log with the lines of its present and former names. Ignores the lines of other logs.
    pub fn compare_one(&self, table: Oid, chain: Option<&str>) -> Vec<Fault> {
        let mut own = self.names_of(table);
        let scope = ProofScope::of_chain(chain);
        // After a rename without a note, the hashes alone decide.
        if own.is_empty()
            && self.0.len() == 1
            && let Some((name, lines)) = self.0.first_key_value()
            && lines
                .iter()
                .any(|line| line.size > 0 && chain.is_none_or(|chain| chain == line.chain))
            && compat::may_have_unsealed_name(table)
        {
            own.push(name.to_string());
        }
        if own.is_empty() {
            return vec![Fault::of_log(
                table_name(table),
                FaultKind::Checkpoint,
                "the checkpoint has no line about this log",
            )];
        }
        if let Some(chain) = chain
            && !own.iter().flat_map(|name| &self.0[name]).any(|line| {
                scope.has_whole(&line.chain) && (line.chain != note::CHAIN || chain == note::CHAIN)
            })
        {
            warning!(
                "the checkpoint has no line about chain \"{chain}\", and proves nothing about it"
            );
        }
        own.iter()
            .flat_map(|name| compare_lines(table, &self.0[name], chain))
            .collect()
    }

    /// Checks that each log of the checkpoint is continued by a log that has or had its name.
    pub fn compare_all(&self, tables: &[Oid], chain: Option<&str>) -> Vec<Fault> {
        let logs: Vec<_> = tables.iter().map(|table| (*table, names(*table))).collect();
        let of_log = |(name, lines): (&String, &Vec<CheckpointLine>)| {
            let named = logs.iter().filter(|(_, names)| names.contains(name));
            let best = named
                .map(|(table, _)| compare_lines(*table, lines, chain))
                .min_by_key(Vec::len);
            let gone = |line: &CheckpointLine| {
                Fault::of_log(
                    name.clone(),
                    FaultKind::Checkpoint,
                    "the caller has no audit log of this name any more",
                )
                .in_chain(&line.chain)
            };
            best.unwrap_or_else(|| lines.iter().map(gone).collect())
        };
        self.0.iter().flat_map(of_log).collect()
    }
}

/// Returns the present name of a log, then its former ones.
fn names(table: Oid) -> Vec<String> {
    let _snapshot = Snapshot::Active.enter();
    let former = attempt_unless_locked(|| note::former_names(&Log::open(table)));
    [vec![table_name(table)], former.unwrap_or_default()].concat()
}

/// Checks whether a log has this name now.
pub fn is_taken(name: &str) -> bool {
    find::all()
        .into_iter()
        .any(|table| table_name(table) == name)
}

/// Finds the chains that do not continue the lines, and the cuts that these did not allow. A log that cannot be read
/// continues none.
fn compare_lines(table: Oid, lines: &[CheckpointLine], chain: Option<&str>) -> Vec<Fault> {
    let _snapshot = Snapshot::Active.enter();
    let scope = ProofScope::of_chain(chain);
    let wanted = lines.iter().filter(|line| scope.has_whole(&line.chain));
    let fault = |line: &CheckpointLine, notes: &[Note]| {
        let detail = format!(
            "the chain does not continue the checkpoint of {} entries{}",
            line.size,
            remark(line, notes)
        );
        Fault::of_log(table_name(table), FaultKind::Checkpoint, &detail)
            .in_chain(&line.chain)
            .at(Some(line.size), None)
    };
    let faults = attempt(|| {
        let log = Log::open(table);
        let notes = note::all(&log);
        let is_broken = |line: &&CheckpointLine| {
            let hash = match line.size {
                0 => Some(START),
                size => log.hash_at(&line.chain, size),
            };
            hash.is_none_or(|hash| !hex::encode(hash).eq_ignore_ascii_case(&line.hash))
        };
        let mut faults: Vec<_> = wanted
            .clone()
            .filter(is_broken)
            .map(|line| fault(line, &notes))
            .collect();
        let mut later = pruned_since(lines, &notes);
        later.retain(|cut| scope.has_whole(&cut.range.chain));
        faults.extend(pruned_ranges::forbidden(&log, &later, "the checkpoint"));
        faults
    });
    faults.unwrap_or_else(|_| wanted.map(|line| fault(line, &[])).collect())
}

/// Returns the cuts since the checkpoint, as far as they removed entries that it covers, each with the checkpoint's terms.
fn pruned_since(lines: &[CheckpointLine], notes: &[Note]) -> Vec<PrunedRange> {
    let mut by_chain = BTreeMap::<&str, Vec<&CheckpointLine>>::new();
    for line in lines {
        by_chain.entry(&line.chain).or_default().push(line);
    }
    let of_chain = |chain: &str| by_chain.get(chain).into_iter().flatten();
    // A text can hold the checkpoints of several days.
    let known = |line: &CheckpointLine| {
        let sizes = of_chain(note::CHAIN)
            .filter(|notes| (&notes.date, &notes.terms) == (&line.date, &line.terms));
        sizes.map(|notes| notes.size).min().unwrap_or(0)
    };
    let mut later = Vec::new();
    for cut in PruningHistory::of(notes).all {
        for line in of_chain(&cut.range.chain)
            .filter(|line| cut.range.after < line.size && cut.note > known(line))
        {
            let mut covered = cut.clone();
            covered.range = Range {
                until: cut.range.until.min(line.size),
                ..covered.range
            };
            covered.terms = line.terms.clone();
            later.push(covered);
        }
    }
    later
}

/// Quotes the latest note of `seal_audit_note`, unless it is older than the line.
fn remark(line: &CheckpointLine, notes: &[Note]) -> String {
    let quoted = notes.iter().rev().find_map(|note| match &note.event {
        NoteEvent::Remark { text } => Some((note::day(note.at), &note.by, text)),
        _ => None,
    });
    match quoted {
        Some((day, by, text)) if line.date.as_ref().is_none_or(|date| *date <= day) => {
            format!("; on {day}, {by} sealed the note \"{text}\"")
        }
        _ => String::new(),
    }
}

/// Returns the present end of each chain. A log that cannot be read has none, and a warning says why.
pub fn take(table: Oid) -> Vec<CheckpointLine> {
    let _snapshot = Snapshot::Active.enter();
    let lines = attempt(|| current_lines(&Log::open(table)));
    lines.unwrap_or_else(|failure| {
        warning!(
            "audit log {} is not in the checkpoint: {}",
            table_name(table),
            message(&failure)
        );
        Vec::new()
    })
}

/// An empty log has one line of size 0, so that the checkpoint names it.
fn current_lines(log: &Log) -> Vec<CheckpointLine> {
    let mut ends = ProofScope::Whole.ends(log);
    ends.retain(|_, (size, _)| *size > 0);
    if ends.is_empty() {
        ends.insert(String::new(), (0, START));
    }
    let date = note::day(transaction::start());
    let terms = PruningHistory::of(&note::all(log)).terms;
    let line = |(chain, (size, hash))| CheckpointLine {
        log: log.name(),
        chain,
        size,
        hash: hex::encode(hash),
        date: Some(date.clone()),
        terms: terms.clone(),
    };
    ends.into_iter().map(line).collect()
}
