//! Finds the rows whose last person is the one to erase. It passes the person's ids down the links, and searches the logs
//! once for each level of parents that only the logs still have.

use super::logged_rows::{self, LoggedRows};
use super::row_history::{RowHistory, RowStatus};
use crate::attachment::table::Table;
use crate::engines::audit::log_copies::logged_table::LoggedTable;
use crate::engines::audit::log_copies::row_key;
use crate::engines::audit::log_copies::search::{self as log_search, EntrySearch};
use crate::engines::person::map::case::ErasureScope;
use crate::engines::person::map::link::Link;
use crate::engines::person::map::search::{
    self, LinkValue, Person, Referenced, ValuesByLink, Visit,
};
use crate::pg::catalog::lookup::RelationName;
use crate::pg::owner_rights::as_owner;
use crate::pg::query;
use crate::pg::transaction::subtransaction::{attempt, message, sql_error_code};
use pgrx::PgSqlErrorCode;
use pgrx::datum::TimestampWithTimeZone;
use pgrx::pg_sys::Oid;
use std::collections::{BTreeSet, HashMap};

/// The reason for a search.
#[derive(Clone, Copy, PartialEq)]
pub enum Reason {
    /// The person was deleted. A log that cannot be erased stops no deletion.
    Deletion,
    /// `erase_person` was called.
    Request,
    /// `maintain()` looks for deleted rows in the entries since this time.
    Repetition(TimestampWithTimeZone),
    Verification,
}

impl Reason {
    pub fn since(self) -> Option<TimestampWithTimeZone> {
        match self {
            Reason::Repetition(since) => Some(since),
            _ => None,
        }
    }

    /// Returns the message of an error that must not stop a deletion, and raises any other.
    fn attempt<T>(self, work: impl FnOnce() -> T) -> Result<T, String> {
        match self {
            Reason::Deletion => attempt(work).map_err(|failure| {
                if is_transient(sql_error_code(&failure)) {
                    failure.rethrow()
                } else {
                    message(&failure)
                }
            }),
            _ => Ok(work()),
        }
    }

    /// Runs work on a table's entries. If that fails in a deletion, it warns and returns an empty result.
    pub fn guard<T: Default>(self, table: &Table, work: impl FnOnce() -> T) -> T {
        self.attempt(work).unwrap_or_else(|reason| {
            pgrx::warning!(
                "the log of {} keeps the values of a person who was deleted: {reason}",
                table.name
            );
            T::default()
        })
    }
}

/// The rows that one link has found, by the keys that their entries have.
#[derive(Clone, Default)]
pub struct LinkRows {
    /// The rows with an entry that leads to the person, and those of `live`.
    pub keys: BTreeSet<String>,
    /// The rows of the table that lead to the person now.
    pub live: BTreeSet<String>,
    /// The rows that go with the person, each with the index of that history.
    pub to_erase: BTreeSet<(String, usize)>,
    /// The last values of these, as entries spell them. They can differ as text from the equal ones of the search.
    pub spellings: BTreeSet<LinkValue>,
}

pub struct Discovery<'a> {
    pub links: &'a [Link],
    pub reason: Reason,
    /// The tables of the links that have entries.
    pub tables: HashMap<RelationName, LoggedRows>,
    /// The other tables, of which only the live rows are known.
    pub unlogged: HashMap<RelationName, LoggedRows>,
    /// For each link, its rows.
    pub found: Vec<LinkRows>,
}

impl<'a> Discovery<'a> {
    /// `recorded` returns the logs of a table's present recording.
    pub fn new(
        links: &'a [Link],
        reason: Reason,
        audited: impl Fn(&Table) -> Vec<LoggedTable>,
    ) -> Discovery<'a> {
        let mut tables = HashMap::new();
        for Link { table, .. } in links {
            tables
                .entry(table.name.clone())
                .or_insert_with(|| LoggedRows::new(table, audited(table), links));
        }
        let (unlogged, tables) = tables
            .into_iter()
            .partition(|(_, rows)| rows.logs.is_empty());
        Discovery {
            links,
            reason,
            tables,
            unlogged,
            found: vec![LinkRows::default(); links.len()],
        }
    }

    /// Returns each link that has entries, with its index and its table's rows.
    pub fn logged_links(&self) -> impl Iterator<Item = (usize, &Link, &LoggedRows)> {
        let links = self.links.iter().enumerate();
        links.filter_map(|(link_index, link)| {
            Some((link_index, link, self.tables.get(&link.table.name)?))
        })
    }

    /// Returns the rows to which a link refers: its parent's, or those of the table of people.
    pub fn referenced_rows(&self, link: &Link, people: Oid) -> Option<&LoggedRows> {
        self.tables.values().find(|rows| match link.parent {
            Some(_) => link.is_child_of(&rows.table),
            None => rows.table.oid == people,
        })
    }

    /// Completes the values of the `parent` links from the logs.
    pub fn descend(&mut self, values: &mut ValuesByLink) {
        search::descend_by_level(self.links, values, |visits| self.read_logs(visits));
    }

    /// Notes the rows of each link, and returns the values to which its children refer.
    pub fn read_logs(&mut self, visits: &[Visit]) -> Vec<Referenced> {
        let wanted: Vec<_> = visits
            .iter()
            .map(|Visit { link, values, .. }| EntrySearch {
                logs: self
                    .tables
                    .get(&link.table.name)
                    .map_or(&[], |rows| &rows.logs),
                column: link.columns().into_iter().next(),
                values: search::texts(values, 0),
            })
            .collect();
        let reason = self.reason;
        let find = |wanted| log_search::keys(wanted, reason.since());
        // One broken recording must not hide the rows of the others.
        let candidates = reason.attempt(|| find(&wanted)).unwrap_or_else(|_| {
            let each = visits.iter().zip(wanted.chunks(1));
            each.map(|(visit, one)| reason.guard(&visit.link.table, || find(one).remove(0)))
                .collect()
        });
        let each = visits.iter().zip(candidates);
        each.map(|(visit, keys)| reason.guard(&visit.link.table, || self.read_rows(visit, keys)))
            .collect()
    }

    fn read_rows(&mut self, visit: &Visit, mut keys: BTreeSet<String>) -> Referenced {
        let link = visit.link;
        let Some(rows) = self.tables.get(&link.table.name) else {
            return Vec::new();
        };
        let scope = match self.reason {
            Reason::Repetition(_) => ErasureScope::Deleted,
            _ => link.erasure_scope(),
        };
        let counts_live = matches!(self.reason, Reason::Request | Reason::Verification);
        let live = if link.ended.is_none() && (scope != ErasureScope::Deleted || counts_live) {
            live_keys(link, &visit.values, rows)
        } else {
            BTreeSet::new()
        };
        keys.extend(live.iter().cloned());
        rows.read(&keys);
        let indexes = rows.column_indexes(&link.columns());
        let wanted: BTreeSet<_> = visit.values.iter().cloned().collect();
        let found = &mut self.found[visit.link_index];
        let mut referenced = vec![Vec::new(); visit.children.len()];
        let mut to_erase = Vec::new();
        let continued = rows.continued(&keys);
        for key in &keys {
            for (history_index, history) in rows.histories(key).iter().enumerate() {
                let last = history.values(&indexes).next_back().map(|(value, _)| value);
                let is_last = || {
                    last.as_ref()
                        .is_some_and(|last| is_wanted(link, &wanted, last, history))
                };
                let should_erase = match (scope, history.status) {
                    (ErasureScope::Nothing, _) => false,
                    // A row that continues the history decides about it. A later search does not read the live ones.
                    (_, RowStatus::Unpaired) => {
                        let first = history.versions[0].entry.as_ref();
                        self.reason.since().is_none()
                            && !first.is_some_and(|entry| continued.contains(entry))
                            && is_last()
                    }
                    (ErasureScope::Named | ErasureScope::All, RowStatus::Live)
                        if live.contains(key) =>
                    {
                        true
                    }
                    (ErasureScope::All, _) | (_, RowStatus::Deleted) => is_last(),
                    (ErasureScope::Named, RowStatus::Moved) => !link.is_nullable && is_last(),
                    _ => false,
                };
                if should_erase {
                    to_erase.push((key.clone(), history_index));
                    found.spellings.extend(last);
                }
            }
        }
        let mut seen = BTreeSet::new();
        while let Some((key, history_index)) = to_erase.pop() {
            let history = &rows.histories(&key)[history_index];
            if !seen.insert((key, history_index)) {
                continue;
            }
            for (child, values) in visit.children.iter().zip(&mut referenced) {
                values.extend(values_for(&self.links[*child], rows, history, &indexes));
            }
            // The row was already the person's when it got this key.
            if history
                .values(&indexes)
                .next()
                .is_some_and(|(first, _)| wanted.contains(&first))
            {
                to_erase.extend(rows.predecessor(history));
            }
        }
        found.to_erase.extend(seen);
        found.keys.extend(keys);
        found.live.extend(live);
        referenced
    }
}

/// The entry of an UPDATE may lack the column, so the table says which live rows lead to the person.
pub fn live_keys(link: &Link, values: &[LinkValue], rows: &LoggedRows) -> BTreeSet<String> {
    let condition = search::condition(link, values, &Person::default());
    let sql = format!(
        "SELECT {} FROM {} t WHERE {condition}",
        row_key(&link.table),
        link.table.name
    );
    let keys = as_owner(link.table.owner, || query::values::<String>(&sql, &[]));
    match rows.logs.first() {
        Some(logged) => keys.iter().flat_map(|key| logged.spellings(key)).collect(),
        None => keys.into_iter().collect(),
    }
}

/// Evaluates a condition over the last values of a row.
pub fn meets(link: &Link, history: &RowHistory, condition: &str) -> bool {
    let table = &link.table;
    let sql = format!(
        "SELECT true FROM jsonb_populate_record(NULL::{}, $1::jsonb) t WHERE {condition}",
        table.name
    );
    let row = [history.last.json().into()];
    !as_owner(table.owner, || query::values::<bool>(&sql, &row)).is_empty()
}

/// Checks whether a row's last value is one of `wanted`, and the row meets the link's condition.
fn is_wanted(
    link: &Link,
    wanted: &BTreeSet<LinkValue>,
    last: &LinkValue,
    history: &RowHistory,
) -> bool {
    let meets = |condition: &String| meets(link, history, condition);
    // A time in a key of several columns has another text in an entry than in its table.
    let is_equal = || {
        let near = wanted
            .range(last[..1].to_vec()..)
            .take_while(|value| value.first() == last.first());
        let near: Vec<_> = near.cloned().collect();
        !near.is_empty()
            && link.ended.is_none()
            && search::has_whole_key(link, &near).is_some_and(|test| meets(&test))
    };
    (wanted.contains(last) || is_equal()) && link.entry.condition.as_ref().is_none_or(meets)
}

/// Returns the values by which a child refers to the row. `own` are the indexes of the columns that lead to the person.
fn values_for(
    child: &Link,
    rows: &LoggedRows,
    history: &RowHistory,
    own: &[usize],
) -> Vec<LinkValue> {
    let indexes = rows.column_indexes(&logged_rows::referenced(child));
    let last = |indexes| history.values(indexes).next_back().map(|(value, _)| value);
    if !child.is_owned() {
        return Vec::from_iter(last(&indexes));
    }
    // A row can have owned several rows in turn, also before it was this person's.
    let person = last(own);
    let sides = history.versions.iter().flat_map(|version| {
        version
            .values(own)
            .into_iter()
            .zip(version.values(&indexes))
    });
    sides
        .filter(|(holder, _)| *holder == person)
        .filter_map(|(_, owned)| owned)
        .collect()
}

/// Checks for errors that the next attempt may not meet, such as a deadlock or a full disk.
fn is_transient(code: PgSqlErrorCode) -> bool {
    use PgSqlErrorCode::{
        ERRCODE_DISK_FULL, ERRCODE_LOCK_NOT_AVAILABLE, ERRCODE_TRANSACTION_ROLLBACK,
    };
    let class = |code: PgSqlErrorCode| code as i32 & 0xfff;
    code == ERRCODE_LOCK_NOT_AVAILABLE
        || [ERRCODE_TRANSACTION_ROLLBACK, ERRCODE_DISK_FULL]
            .map(class)
            .contains(&class(code))
}
