//! Lists the leftover entries of one log. It reads the log and the tables under one snapshot, each as its owner.

use super::leads::{Lead, Trails};
use crate::attachment::table::Table;
use crate::engines::audit::log_copies::gone::{self, LogScan};
use crate::engines::audit::log_copies::postponed;
use crate::engines::person::erasure::logged_rows::LoggedRows;
use crate::engines::person::erasure::row_history::RowStatus;
use crate::pg::catalog::lookup::Name;
use crate::pg::catalog::{self, Required};
use crate::pg::transaction::{latest_snapshot, rewrite};
use crate::state;
use pgrx::pg_sys::Oid;
use std::collections::{HashMap, HashSet};

pub const MARKS: &str = "leftover_entry";

/// The histories of this many rows, and those of their parents, are in memory at a time.
const PORTION: usize = 10_000;

pub struct Leftover<'a> {
    pub table: &'a Name,
    pub key: String,
    pub entry: String,
    pub lead: Lead,
}

/// The findings on one table.
struct TableSearch<'a> {
    rows: &'a LoggedRows,
    log_index: usize,
    found: HashMap<String, Leftover<'a>>,
    /// Entries under a former primary key. They count only if no row turns out to continue them.
    unpaired: HashMap<String, Leftover<'a>>,
    continued: HashSet<(usize, String)>,
}

/// Returns the entries of each table together.
pub fn leftovers<'a>(trails: &'a Trails, log: &Table) -> Vec<Leftover<'a>> {
    let mut scan = LogScan(Vec::new());
    let mut searches = Vec::new();
    for rows in trails.discovery.tables.values() {
        if let Some(log_index) = rows.logs.iter().position(|one| one.log().oid == log.oid) {
            scan.0.push((&rows.table, &rows.logs[log_index]));
            searches.push(TableSearch {
                rows,
                log_index,
                found: HashMap::new(),
                unpaired: HashMap::new(),
                continued: HashSet::new(),
            });
        }
    }
    if searches.is_empty() {
        return Vec::new();
    }
    let mut tables: Vec<_> = trails
        .discovery
        .links
        .iter()
        .map(|link| link.table.oid)
        .collect();
    tables.extend(trails.people.iter().map(|key| key.table).chain([log.oid]));
    tables.retain(|table| *table != Oid::INVALID);
    latest_snapshot::reading(|| {
        rewrite::reading(&tables, || {
            scan.each_portion(|index, keys| {
                keys.chunks(PORTION)
                    .for_each(|keys| searches[index].judge(trails, keys))
            });
            let mut leftovers = Vec::new();
            for (index, search) in searches.into_iter().enumerate() {
                let mut found = search.finish();
                let entries = found.values().map(|one| (&*one.key, &*one.entry));
                for (entry, is_bare) in scan.erasable(index, entries) {
                    // Retention writes such entries. They name nobody, and an erasure would leave their key.
                    let one = found.remove(&entry);
                    leftovers.extend(one.filter(|one| !is_bare || one.lead == Lead::Departed));
                }
            }
            apply_marks(log.oid, &mut leftovers);
            leftovers
        })
    })
}

impl<'a> TableSearch<'a> {
    fn judge(&mut self, trails: &Trails, keys: &[String]) {
        let rows = self.rows;
        let parents = trails.read_parents(rows, keys);
        self.continued.extend(rows.continued(keys));
        for key in keys {
            for history in rows.histories(key).iter() {
                let list = match history.status {
                    RowStatus::Unpaired => &mut self.unpaired,
                    _ => &mut self.found,
                };
                for (version, lead) in parents.leftovers(rows, history) {
                    if let Some((log_index, entry)) = version.entry.clone()
                        && log_index == self.log_index
                    {
                        let key = version.key_or(key).to_owned();
                        list.insert(
                            entry.clone(),
                            Leftover {
                                table: &rows.table.name,
                                key,
                                entry,
                                lead,
                            },
                        );
                    }
                }
            }
        }
        trails
            .discovery
            .tables
            .values()
            .for_each(LoggedRows::forget);
    }

    fn finish(mut self) -> HashMap<String, Leftover<'a>> {
        for (_, entry) in &self.continued {
            self.unpaired.remove(entry);
        }
        if !self.unpaired.is_empty() {
            gone::each_live_portion(&self.rows.table, |keys| {
                for keys in keys.chunks(PORTION) {
                    self.rows.read(keys);
                    for (_, entry) in self.rows.continued(keys) {
                        self.unpaired.remove(&entry);
                    }
                    self.rows.forget();
                }
            });
        }
        self.found.extend(self.unpaired);
        self.found
    }
}

/// Applies earlier settlements, and leaves out the entries whose erasure waits for a hold.
fn apply_marks(log: Oid, leftovers: &mut Vec<Leftover>) {
    let sql = "SELECT entry, is_accepted FROM community_state.leftover_entry WHERE log::oid = $1";
    let read = || {
        catalog::rows(sql, &[log.into()], |row| {
            Ok((row.required(1)?, row.required(2)?))
        })
    };
    let is_accepted =
        HashMap::<String, bool>::from_iter(state::as_owner_of(MARKS, read).unwrap_or_default());
    let waiting = postponed::entries(log);
    leftovers.retain_mut(|one| {
        match is_accepted.get(&one.entry) {
            Some(true) if one.lead != Lead::Departed => return false,
            Some(false) => one.lead = Lead::Departed,
            _ => (),
        }
        !waiting.contains(&one.entry)
    });
}
