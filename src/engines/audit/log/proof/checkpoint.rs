//! Writes checkpoints, and compares audit logs with them.
//!
//! A checkpoint is text that is stored outside the database. It has one JSON line per hash chain,
//! such as `{"log": "public.audit_log", "chain": "orders", "size": 120, "hash": "…"}`. The log
//! matches that line if seal 120 of `orders` still has that hash. A line also records the retention
//! period (`keep`) and legal hold (`hold`), which later pruning must respect.
//!
//! Terms:
//! - seal: the row of `<log>_seal` that links an entry to its hash chain
//! - note: metadata in the log's hash chain `~notes`, such as a rename
//! - pruning: deleting a chain's oldest entries, while their seals are retained
//! - fault: a verification failure that `verify_audit` reports

use super::fault::{Fault, FaultKind};
use super::pruned_ranges::{self, PrunedRange, PruningHistory};
use super::scope::{ProofScope, Range};
use crate::engines::audit::log::hash::START;
use crate::engines::audit::log::note::{self, Note, NoteEvent, Terms};
use crate::engines::audit::log::shape::LogShape;
use crate::engines::audit::log::{Log, find, table_name};
use crate::error;
use crate::pg::query::Snapshot;
use crate::pg::transaction;
use crate::pg::transaction::subtransaction::{attempt, attempt_unless_locked};
use pgrx::pg_sys::Oid;
use pgrx::prelude::*;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The length and latest hash that one chain had when the checkpoint was taken.
#[derive(Serialize, Deserialize)]
pub struct CheckpointLine {
    log: String,
    chain: String,
    size: i64,
    hash: String,
    /// The checkpoint's date in UTC. Releases before 0.4.0 wrote none.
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

    /// Returns those current and former names of a log under which the checkpoint has lines about
    /// it.
    fn names_of(&self, table: Oid) -> Vec<String> {
        let mut own = Vec::new();
        for name in names(table) {
            // Suppose that `log` was renamed to `archive`, and a new `log` was created. If the
            // checkpoint has lines for both names, ignore those for `log` when checking `archive`.
            if self.0.contains_key(&name)
                && !own.contains(&name)
                && (own.is_empty() || !is_taken(&name))
            {
                own.push(name);
            }
        }
        own
    }

    /// Returns the length of each of a log's chains at the checkpoint. The result is empty if no
    /// line is about the log.
    pub fn sizes(&self, table: Oid) -> BTreeMap<String, i64> {
        let mut sizes = BTreeMap::new();
        for line in self.names_of(table).iter().flat_map(|name| &self.0[name]) {
            let size = sizes.entry(line.chain.clone()).or_insert(0);
            *size = line.size.max(*size);
        }
        sizes
    }

    /// Compares one log with the lines for its current and former names, and ignores other lines.
    /// It is a fault if no line is about the log.
    pub fn compare_one(&self, table: Oid, chain: Option<&str>) -> Vec<Fault> {
        let mut own = self.names_of(table);
        let scope = ProofScope::of_chain(chain);

        // Release 0.2.0 did not record renames. If the log is that old and the checkpoint is about
        // a single log of another name, assume a rename and compare the hashes.
        if own.is_empty()
            && self.0.len() == 1
            && let Some((name, lines)) = self.0.first_key_value()
            && lines
                .iter()
                .any(|line| line.size > 0 && chain.is_none_or(|chain| chain == line.chain))
            && may_have_unsealed_name(table)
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
            error::audit::chain_after_checkpoint(chain).report(PgLogLevel::WARNING);
        }

        own.iter()
            .flat_map(|name| compare_lines(table, &self.0[name], chain))
            .collect()
    }

    /// Compares each log in the checkpoint with the one of `tables` that has or had its name. If
    /// there are several, the one with the fewest faults counts. It is a fault if there is none.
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

/// Returns the current name of a log, then its former names, the latest first.
fn names(table: Oid) -> Vec<String> {
    let _snapshot = Snapshot::Active.enter();
    let former = attempt_unless_locked(|| note::former_names(&Log::open(table)));
    [vec![table_name(table)], former.unwrap_or_default()].concat()
}

/// Checks whether any log currently has this qualified name.
pub fn is_taken(name: &str) -> bool {
    find::all()
        .into_iter()
        .any(|table| table_name(table) == name)
}

/// Returns a fault for each line that the log does not match, and for later pruning that a line's
/// `keep` or `hold` forbids. An unreadable log matches no line. `chain` limits the check to that
/// chain and the notes.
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

/// Returns the ranges of entries that existed at the checkpoint and were pruned afterwards. Each
/// gets the checkpoint's `keep` and `hold`, so that shortening `keep` later cannot justify it.
fn pruned_since(lines: &[CheckpointLine], notes: &[Note]) -> Vec<PrunedRange> {
    let mut by_chain = BTreeMap::<&str, Vec<&CheckpointLine>>::new();
    for line in lines {
        by_chain.entry(&line.chain).or_default().push(line);
    }
    let of_chain = |chain: &str| by_chain.get(chain).into_iter().flatten();

    // Counts the notes that existed when `line` was written, so a pruning whose note has a higher
    // number happened later. Several checkpoints may be concatenated, so use the `~notes` line with
    // the same date, `keep` and `hold`.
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

/// Returns a suffix for a fault's message that quotes the last `seal_audit_note()`, which may
/// explain the mismatch, such as by a failover. It is empty if that note predates the line's day.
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

/// Returns the checkpoint lines for a log. Raises 55000 if the log is damaged.
pub fn take(table: Oid) -> Vec<CheckpointLine> {
    let _snapshot = Snapshot::Active.enter();
    attempt_unless_locked(|| current_lines(&Log::open(table))).unwrap_or_else(|reason| {
        error::raise(error::audit::checkpoint_failed(&table_name(table), &reason))
    })
}

/// Returns one line per nonempty chain. An empty log gets one line of size 0, so that it still
/// appears in the checkpoint.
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

/// Checks whether the log's oldest entries were written by release 0.2.0. That release did not
/// record renames, so a checkpoint may refer to the log by an unknown former name.
fn may_have_unsealed_name(log: Oid) -> bool {
    let _snapshot = Snapshot::Active.enter();
    attempt_unless_locked(|| LogShape::of(&Log::open(log)).has_untyped_entries).unwrap_or_default()
}
