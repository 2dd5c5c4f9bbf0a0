//! Finds *leftovers*: erasable audit log entries with values of deleted rows, which no automatic
//! erasure will remove. They are *departed* if the row belonged to a deleted person, such as a user
//! removed by TRUNCATE, or to an erased person who is still marked as deleted. They are *unknown*
//! if the logs do not show its owner.
//!
//! An erasure starts at a person and finds their rows. The `search` works in the other direction:
//! it lists the deleted rows of a log, and `leads` follows their foreign keys to a person.
//! `sources` selects the logs and foreign keys for that.
//!
//! `maintain()` only counts leftovers, because everybody would seem deleted while `users` is being
//! reloaded. This file reports the counts, and implements `settle_leftovers`, which erases or
//! accepts the entries.

mod leads;
mod search;
mod sources;

use self::leads::LinkGraph;
use self::search::Leftover;
use super::erasure::logged_rows::LoggedRows;
use super::map::defaults;
use super::starts::queue::ErasureQueue;
use crate::attachment::argument;
use crate::attachment::daily::DailyCheck;
use crate::attachment::finding::Finding;
use crate::attachment::fix::Fix;
use crate::attachment::table::Table;
use crate::engines::audit::log_copies::queue;
use crate::engines::audit::log_copies::{self, entries};
use crate::error::{self, person as errors};
use crate::pg::catalog::lookup::RelationName;
use crate::pg::catalog::{self, quote_ident, quote_literal, unpinned};
use crate::pg::limited::{MemoryGrowth, in_scratch_memory};
use crate::pg::query::{self, Uncached};
use crate::pg::rows::spool::{Extent, Spool};
use crate::pg::transaction::lock_waiters;
use crate::state;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

const MARK: &str = "
INSERT INTO community_state.leftover_entry SELECT $1::regclass, unnest($2), $3
ON CONFLICT (log, entry) DO UPDATE SET is_accepted = $3";

const UNMARK: &str =
    "DELETE FROM community_state.leftover_entry WHERE log::oid = $1 AND entry = ANY ($2)";

const BYTES_PER_ERASURE: usize = 256;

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
    // `maintain()` repeats recent erasures daily, but that task may run after this one. Run it
    // first, because the count skips the entries that the next repetition is expected to erase.
    // Leave a large purge to that task, which commits between its batches.
    if queue::people::is_due() {
        let queue = ErasureQueue::list();
        if !queue.has_backlog() {
            queue.run_all();
        }
    }

    let mut counts = BTreeMap::new();
    leads::with_link_graph(|graph| {
        search::with_tables_locked(graph, log, || {
            let add = |table: &RelationName, leftovers: Vec<_>| {
                add_counts(&mut counts, table, &leftovers)
            };
            if lock_waiters::unless_blocking(|| search::each_batch(graph, log, add)).is_none() {
                error::raise(error::batch::search_blocked_session(&log.name.to_string()));
            }
        })
    });
    CHECK.store_finding(log, &counts);
}

fn add_counts(
    counts: &mut BTreeMap<String, LeftoverCounts>,
    table: &RelationName,
    leftovers: &[Leftover],
) {
    if !leftovers.is_empty() {
        let departed = leftovers.iter().filter(|one| one.is_departed).count() as i64;
        let sum = counts.entry(table.to_string()).or_default();
        sum.departed += departed;
        sum.unknown += leftovers.len() as i64 - departed;
    }
}

/// Returns a warning for each table in which the last search found leftover entries, with their
/// number.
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

/// Implements `settle_leftovers`: erases a table's departed or unknown leftovers, or accepts the
/// unknown ones so that they are no longer reported. Returns the number of affected entries.
pub fn settle(table_name: &str, settlement: Settlement) -> i64 {
    // The table may have been dropped, so PostgreSQL cannot resolve its name. Try each schema of
    // the caller's search path, and then the name as it was given.
    let schemas = unpinned::search_path().into_iter();
    let mut names: Vec<_> = schemas
        .map(|schema| format!("{}.{table_name}", quote_ident(&schema)))
        .collect();
    names.push(table_name.to_owned());

    leads::with_link_graph(|graph| {
        let tables = &graph.discovery.tables;
        let mut names = names.iter().filter_map(|name| RelationName::parse(name));
        let name = names.find(|name| tables.contains_key(name) || name.find().is_some());
        let Some(rows) = name.and_then(|name| tables.get(&name)) else {
            error::raise(errors::no_mapped_entries(table_name))
        };
        (0..rows.logs.len())
            .map(|index| Spool::scoped(|spool| settle_in(graph, rows, index, settlement, spool)))
            .sum()
    })
}

/// Erases or accepts a table's leftovers in one log, and returns their number. The search needs the
/// entries of parent rows to classify their children. So its results are buffered in `spool`, and
/// nothing is erased until it has finished.
fn settle_in(
    graph: &LinkGraph,
    rows: &LoggedRows,
    log_index: usize,
    settlement: Settlement,
    spool: &mut Spool,
) -> i64 {
    let logged = &rows.logs[log_index];
    let log = logged.log();
    catalog::require_own_table(log.oid);
    if settlement != Settlement::AcceptUnknown && logged.is_on_hold() {
        error::raise(errors::held(&log.name.to_string()));
    }

    let mut counts = BTreeMap::new();
    let mut chosen = Vec::new();
    let mut other_departed = Vec::new();
    let mut save = |batch: Vec<Leftover>| {
        if batch.is_empty() {
            return None;
        }
        Some(spool.append(argument::write(&batch).as_bytes()))
    };
    search::with_tables_locked(graph, &log, || {
        search::each_batch(graph, &log, |table, leftovers| {
            let (own, mut others): (Vec<_>, Vec<_>) = leftovers.into_iter().partition(|one| {
                *table == rows.table.name
                    && one.is_departed == (settlement == Settlement::EraseDeparted)
            });
            chosen.extend(save(own));
            add_counts(&mut counts, table, &others);
            others.retain(|one| one.is_departed);
            other_departed.extend(save(others));
        })
    });
    CHECK.store_finding(&log, &counts);

    let mut settled = 0;
    if settlement == Settlement::AcceptUnknown {
        each_saved(spool, &chosen, |batch| {
            write_marks(MARK, &log, &batch, settlement);
            settled += batch.len() as i64;
        });
    } else if !chosen.is_empty() {
        // Once the entries of `orders` are erased, nothing shows that their `items` belonged to a
        // deleted person. So first store this log's remaining departed entries in `leftover_entry`.
        each_saved(spool, &other_departed, |batch| {
            write_marks(MARK, &log, &batch, settlement)
        });

        // The log keeps a record of each erasure in memory until the commit. Track that growth, to
        // raise an error before memory runs out.
        let mut growth = MemoryGrowth::default();
        each_saved(spool, &chosen, |batch| {
            growth.add(batch.len() * BYTES_PER_ERASURE);
            write_marks(UNMARK, &log, &batch, settlement);
            let by_key = batch.into_iter().map(|one| (one.key, [one.entry]));
            settled += entries::erase(logged, by_key).0;
        });
    }
    settled
}

fn each_saved(spool: &Spool, batches: &[Extent], mut visit: impl FnMut(Vec<Leftover>)) {
    for extent in batches {
        let batch = serde_json::from_slice(&spool.read(*extent))
            .unwrap_or_else(|_| error::raise(error::audit::unreadable_spool()));
        in_scratch_memory(|| visit(batch));
    }
}

fn write_marks(sql: &str, log: &Table, leftovers: &[Leftover], settlement: Settlement) {
    let entries: Vec<_> = leftovers.iter().map(|one| one.entry.as_str()).collect();
    let is_accepted = settlement == Settlement::AcceptUnknown;
    let arguments = [log.oid.into(), entries.into(), is_accepted.into()];
    if state::as_owner_of(search::MARKS, || query::execute(Uncached(sql), &arguments)).is_none() {
        error::raise(errors::outdated_state());
    }
}
