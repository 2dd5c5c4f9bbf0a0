//! Finds *leftover entries*: those that keep values of a row that is gone, and that no erasure will take.
//!
//! An erasure walks from a person down to the rows. The `search` walks the other way: it lists the rows of a log that are
//! gone, and `leads` follows their links up. `maintain()` only counts, because a reload may be half done. This file reports
//! the counts, and carries out the owner's decision. Only the erasure locks rows.

mod leads;
mod search;

use self::leads::{Lead, Trails};
use self::search::Leftover;
use super::erasure::logged_rows::LoggedRows;
use super::erasure::{notes, request};
use super::map::defaults;
use crate::attachment::daily::DailyCheck;
use crate::attachment::finding::Finding;
use crate::attachment::fix::Fix;
use crate::attachment::table::Table;
use crate::engines::audit::log_copies::{self, entries};
use crate::error::{self, person as errors};
use crate::pg::catalog::lookup::Name;
use crate::pg::catalog::{self, quote_ident, quote_literal, unpinned, written};
use crate::pg::context::with_settings;
use crate::state;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

const MARK: &str = "
INSERT INTO community_state.leftover_entry SELECT $1::regclass, unnest($2), $3
ON CONFLICT (log, entry) DO UPDATE SET is_accepted = $3";

const UNMARK: &str =
    "DELETE FROM community_state.leftover_entry WHERE log::oid = $1 AND entry = ANY ($2)";

pub static CHECK: DailyCheck = DailyCheck {
    name: "find_leftovers",
    subjects: || {
        if defaults::all_people().is_empty() {
            Vec::new()
        } else {
            log_copies::logs()
        }
    },
    run: count,
};

#[derive(Clone, Copy, PartialEq)]
pub enum Settlement {
    EraseDeparted,
    EraseUnknown,
    AcceptUnknown,
}

impl Settlement {
    pub fn named(action: &str) -> Settlement {
        match action {
            "erase_departed" => Settlement::EraseDeparted,
            "erase_unknown" => Settlement::EraseUnknown,
            "accept_unknown" => Settlement::AcceptUnknown,
            _ => error::raise(errors::unknown_choice(
                "action",
                action,
                "erase_departed, erase_unknown and accept_unknown",
            )),
        }
    }
}

/// The numbers of one table's leftover entries in one log.
#[derive(Default, Serialize, Deserialize)]
struct LeftoverCounts {
    departed: i64,
    unknown: i64,
}

fn count(log: &Table) {
    // The search leaves recent entries to the repeated erasures, whose own task may come later in this call.
    if notes::is_due() {
        with_settings(
            &[(c"timezone", "UTC"), (c"jit", "off")],
            request::search_again,
        );
    }
    leads::with_trails(|trails| remember(log, &search::leftovers(trails, log)));
}

fn remember(log: &Table, leftovers: &[Leftover]) {
    let mut tables = BTreeMap::<String, LeftoverCounts>::new();
    for own in leftovers.chunk_by(|one, other| one.table == other.table) {
        let departed = own.iter().filter(|one| one.lead == Lead::Departed).count() as i64;
        let unknown = own.len() as i64 - departed;
        tables.insert(
            own[0].table.to_string(),
            LeftoverCounts { departed, unknown },
        );
    }
    CHECK.remember(log, &tables);
}

/// Returns a warning for each table in which the last search found leftover entries, with their number.
pub fn findings() -> Vec<Finding> {
    let mut findings = Vec::new();
    for (log, tables) in CHECK.findings::<BTreeMap<String, LeftoverCounts>>() {
        for (object, LeftoverCounts { departed, unknown }) in tables {
            let mut fixes = Vec::new();
            for (count, case, action) in [
                (
                    departed,
                    "If these people are gone for good",
                    "erase_departed",
                ),
                (
                    unknown,
                    "To erase entries that may be a living person's",
                    "erase_unknown",
                ),
                (unknown, "To keep them", "accept_unknown"),
            ] {
                if count > 0 {
                    let table = quote_literal(&object);
                    let call =
                        format!("SELECT community_core.settle_leftovers({table}, '{action}')");
                    fixes.push(Fix::choice(case, call));
                }
            }
            let detail = format!(
                "entries of {} keep values of rows that are gone: {departed} of departed people, and {unknown} of unknown ones",
                log.name
            );
            let finding = Finding::warning(object, detail).with_value(departed + unknown);
            findings.push(finding.with_fixes(fixes));
        }
    }
    findings
}

/// Returns the number of entries that were erased or accepted.
pub fn settle(table_name: &str, settlement: Settlement) -> i64 {
    // A dropped table has only its name, so the caller's search path is tried by hand.
    let schemas = unpinned::search_path().into_iter();
    let mut names: Vec<_> = schemas
        .map(|schema| format!("{}.{table_name}", quote_ident(&schema)))
        .collect();
    names.push(table_name.to_owned());
    leads::with_trails(|trails| {
        let tables = &trails.discovery.tables;
        let mut names = names.iter().filter_map(|name| Name::parse(name));
        let name = names.find(|name| tables.contains_key(name) || name.find().is_some());
        let Some(rows) = name.and_then(|name| tables.get(&name)) else {
            error::raise(errors::no_mapped_entries(table_name))
        };
        (0..rows.logs.len())
            .map(|index| settle_in(trails, rows, index, settlement))
            .sum()
    })
}

fn settle_in(trails: &Trails, rows: &LoggedRows, log_index: usize, settlement: Settlement) -> i64 {
    let logged = &rows.logs[log_index];
    let log = logged.log();
    catalog::require_owner(&catalog::open(log.oid));
    if settlement != Settlement::AcceptUnknown && logged.is_held() {
        error::raise(errors::held(&log.name.to_string()));
    }
    let mut leftovers = search::leftovers(trails, &log);
    let is_chosen = |one: &mut Leftover| {
        *one.table == rows.table.name
            && (one.lead == Lead::Departed) == (settlement == Settlement::EraseDeparted)
    };
    let chosen: Vec<_> = leftovers.extract_if(.., is_chosen).collect();
    remember(&log, &leftovers);
    if settlement == Settlement::AcceptUnknown {
        write_marks(MARK, &log, &chosen, settlement);
        return chosen.len() as i64;
    }
    // Once a parent's entries are erased, nothing else tells that its children were a departed person's.
    leftovers.retain(|one| one.lead == Lead::Departed && !chosen.is_empty());
    write_marks(MARK, &log, &leftovers, settlement);
    write_marks(UNMARK, &log, &chosen, settlement);
    let mut by_key = BTreeMap::<String, BTreeSet<String>>::new();
    for one in chosen {
        by_key.entry(one.key).or_default().insert(one.entry);
    }
    let (erased, _) = entries::erase(logged, &by_key);
    erased
}

fn write_marks(sql: &str, log: &Table, leftovers: &[Leftover], settlement: Settlement) {
    let entries: Vec<_> = leftovers.iter().map(|one| one.entry.as_str()).collect();
    let is_accepted = settlement == Settlement::AcceptUnknown;
    let arguments = [log.oid.into(), entries.into(), is_accepted.into()];
    if state::as_owner_of(search::MARKS, || written::<bool>(sql, &arguments)).is_none() {
        error::raise(errors::outdated_state());
    }
}
