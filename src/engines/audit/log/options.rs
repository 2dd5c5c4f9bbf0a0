//! The options of an audit log, which `set_option()` stores in a trigger.
//!
//! `keep` is the retention period, after which entries are pruned. `hold` is a legal hold, which
//! stops pruning, and `on_hold` decides whether it also defers erasures. `erase_after` delays the
//! erasure of deleted people. Changes of `keep` and `hold` are additionally written as notes:
//! tamper-evident metadata in the log's hash chain `~notes`.

use super::note::{self, NoteEvent, Terms};
use super::proof::pruned_ranges::PruningHistory;
use super::removal::queue::waiting;
use super::sealing::{lane, seal};
use super::setup::auditor;
use super::{LANES, Log, accepted, name_list};
use crate::attachment::options::{self, OptionDefinition};
use crate::error::ErrorReport;
use crate::pg::context::with_settings;
use crate::pg::library;
use crate::pg::query::{self, Snapshot};
use crate::pg::transaction::subtransaction::{attempt, attempt_unless_locked, run_and_roll_back};
use crate::{error, state};
use pgrx::pg_sys::Oid;
use std::cmp::Ordering;

const KEEP: &str = "keep";
const HOLD: &str = "hold";

pub const ON_HOLD: OptionDefinition = OptionDefinition {
    name: "on_hold",
    accepts: "erase or wait",
    default: Some("wait"),
    description: "Decides whether erasures run or are deferred during a legal hold.",
    applies: is_log,
    parse: |text| Some(text.trim().to_lowercase()).filter(|word| word == "erase" || word == "wait"),
    changed: |_, _| (),
};

const ERASE_AFTER: OptionDefinition = OptionDefinition {
    name: "erase_after",
    accepts: "0, or an interval with its unit, at most 28 days, such as 3 days",
    default: None,
    description: "The time for which the deletion of a person from a table of declare_people can be reverted, before maintain() erases their entries. It is seven days if none of their logs has the option. With 0, a DELETE erases at its commit.",
    applies: is_log,
    parse: parse_delay,
    changed: |table, _| {
        if erasure_delay(table).is_some() && !state::has_table(waiting::TABLE) {
            error::raise(error::person::delay_before_update());
        }
    },
};

/// 28 days in microseconds, which leaves time to erase a person within the month of the GDPR.
const LONGEST_DELAY: i64 = 28 * 86_400 * 1_000_000;

fn parse_delay(text: &str) -> Option<String> {
    match attempt(|| microseconds(text)).ok()?? {
        0 => Some("0".to_owned()),
        1..=LONGEST_DELAY => parse_interval(text),
        _ => None,
    }
}

/// Returns the log's option `erase_after` in microseconds.
pub fn erasure_delay(log: Oid) -> Option<i64> {
    microseconds(&options::stored(log, "erase_after")?)
}

fn microseconds(interval: &str) -> Option<i64> {
    let sql = "SELECT (extract(epoch FROM $1::interval) * 1e6)::int8";
    query::value(sql, &[interval.into()])
}

pub const IGNORE_REFERENCES: OptionDefinition = OptionDefinition {
    name: "ignore_references",
    accepts: "existing columns as schema.table.column, separated by commas and quoted as in SQL",
    default: None,
    description: "The columns without a foreign key that revert_changes does not treat as references, although their names suggest one.",
    applies: is_log,
    parse: name_list::normalize,
    changed: require_ignored_columns,
};

fn require_ignored_columns(log: Oid, former: Option<&str>) {
    name_list::require_objects(
        log,
        &IGNORE_REFERENCES,
        former,
        name_list::is_existing_column,
    );
}

pub const COMPACT_SEALS: OptionDefinition = OptionDefinition {
    name: super::COMPACT_SEALS,
    accepts: "on or off",
    default: Some("off"),
    description: "Stores the seals of new entries in a smaller form. Every standby and subscriber needs version 0.8.0 or later to read it.",
    applies: is_log,
    parse: |text| Some(text.trim().to_lowercase()).filter(|word| word == "on" || word == "off"),
    changed: |table, _| {
        if options::stored(table, super::COMPACT_SEALS).as_deref() == Some("on")
            && let Some(refusal) = refusal_of_compact_seals()
        {
            error::raise(refusal);
        }
    },
};

/// Returns the error for enabling `compact_seals` while a library before 0.8.0 may still be in use.
/// That library cannot read the compact format, so it would skip new entries in an erasure, and
/// report them as tampered with.
pub fn refusal_of_compact_seals() -> Option<ErrorReport> {
    if library::compare_extension_with("0.8.0") == Some(Ordering::Less) {
        return Some(error::audit::compact_seals_before_update());
    }
    let sessions = library::older_sessions();
    (!sessions.is_empty())
        .then(|| error::audit::compact_seals_with_old_sessions(&sessions.join(", ")))
}

pub const OPTIONS: [OptionDefinition; 9] = [
    OptionDefinition {
        name: LANES,
        accepts: "a whole number from 1 to 64",
        default: Some("1"),
        description: "The number of transactions that can commit to one chain of an audit log at the same time.",
        applies: is_log,
        parse: |text| {
            Some(
                text.trim()
                    .parse::<u8>()
                    .ok()
                    .filter(|lanes| (1..=lane::MAX_LANES).contains(lanes))?
                    .to_string(),
            )
        },
        changed: |_, _| (),
    },
    OptionDefinition {
        name: KEEP,
        accepts: "a positive interval with its unit, at most 1000 years, such as 7 years or 6 months",
        default: None,
        description: "The log's retention period. maintain() prunes older entries.",
        applies: is_log,
        parse: parse_interval,
        changed: change_terms,
    },
    OptionDefinition {
        name: HOLD,
        accepts: "a reason of 1 to 1000 bytes",
        default: None,
        description: "Places a legal hold, which stops pruning. The value is the reason.",
        applies: is_log,
        parse: |text| (!text.trim().is_empty() && text.len() <= 1000).then(|| text.to_owned()),
        changed: change_terms,
    },
    ON_HOLD,
    OptionDefinition {
        name: auditor::OPTION,
        accepts: "the name of a role",
        default: None,
        description: "A role that may verify an audit log, take its checkpoints and export it, without owning it.",
        applies: is_log,
        parse: |text| auditor::role(text).map(|_| text.to_owned()),
        changed: auditor::replace,
    },
    accepted::OPTION,
    COMPACT_SEALS,
    ERASE_AFTER,
    IGNORE_REFERENCES,
];

fn is_log(table: Oid) -> bool {
    Log::look_up(table).is_ok()
}

/// Normalizes the value $1 of `keep` or `erase_after`, or returns no row if it is not allowed.
/// PostgreSQL reads `5` as seconds and `6m` as minutes, which as `keep` would prune nearly the whole
/// log, so both are rejected.
const INTERVAL: &str = "
SELECT keep::text FROM CAST($1 AS interval) AS keep
WHERE keep > interval '0' AND keep <= interval '1000 years' AND now() - keep < now() AND $1 !~* '^[ @+]*[0-9.]+ *m? *$'";

fn parse_interval(text: &str) -> Option<String> {
    let read = || query::value::<String>(INTERVAL, &[text.into()]);
    attempt(|| with_settings(&[(c"IntervalStyle", "postgres")], read)).ok()?
}

fn change_terms(table: Oid, _former: Option<&str>) {
    let log = Log::open(table);
    if seal::is_replica(&log) {
        error::raise(error::audit::note_on_replica(&log.name()));
    }
    seal_terms(&log);
}

/// Returns `keep` and `hold` from the last note about them, or nothing without such a note. They
/// override the stored options, because a logical replica receives notes but no triggers.
pub fn sealed(table: Oid) -> Vec<(&'static str, Option<String>)> {
    let Ok(log) = Log::look_up(table) else {
        return Vec::new();
    };
    let terms = attempt_unless_locked(|| note::terms(&log)).unwrap_or_default();
    let terms = terms.map(|terms| vec![(KEEP, terms.keep), (HOLD, terms.hold)]);
    terms.unwrap_or_default()
}

/// Writes a note with the stored options `keep` and `hold`, unless the notes already show these
/// values.
pub fn seal_terms(log: &Log) {
    let keep = options::stored(log.table, KEEP);
    let terms = Terms {
        keep_microseconds: keep.as_deref().and_then(microseconds),
        keep,
        hold: options::stored(log.table, HOLD),
    };
    if terms != PruningHistory::of(&Snapshot::Latest.run(|| note::all(log))).terms {
        seal::write_note(log, NoteEvent::Terms(terms));
    }
}

/// Checks whether `maintain()` should prune the log: it has `keep`, has no `hold`, and is not a
/// logical replica.
pub fn should_be_pruned(table: Oid) -> bool {
    // If the notes cannot be read, as after a lock timeout, use the stored options. That is safe
    // because pruning checks the notes again. The rollback releases the locks, which would
    // otherwise accumulate over many logs.
    let sealed = attempt(|| run_and_roll_back(|| sealed(table))).unwrap_or_default();
    let has = |option| match sealed.iter().find(|(name, _)| *name == option) {
        Some((_, value)) => value.is_some(),
        None => options::stored(table, option).is_some(),
    };
    has(KEEP) && !has(HOLD) && Log::look_up(table).is_ok_and(|log| !seal::is_replica(&log))
}
