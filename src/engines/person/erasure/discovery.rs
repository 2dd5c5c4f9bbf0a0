//! Searches the audit logs for the rows that last belonged to the person who is being erased.
//!
//! For user 42, the link `orders.user_id` finds log entries about order 7, even if that order was
//! deleted. The child link `items.order_id` is then searched for 7. The logs are scanned once, and
//! again for each level of parents that only the logs still have.
//!
//! A *history* is the sequence of one row's entries under one primary key value. A value that was
//! deleted and inserted again has several.

use super::former_ids::IdPeriods;
use super::logged_rows::{self, LoggedRows};
use super::row_history::{RowHistory, RowStatus};
use crate::attachment::table::Table;
use crate::engines::audit::log_copies::logged_table::{LoggedTable, NOW};
use crate::engines::audit::log_copies::row_key;
use crate::engines::audit::log_copies::search::{self as log_search, EntrySearch};
use crate::engines::person::map::case::ErasureScope;
use crate::engines::person::map::condition::LoggedCondition;
use crate::engines::person::map::link::{Link, RowState};
use crate::engines::person::map::search::{
    self, LinkValue, Person, Referenced, ValuesByLink, Visit,
};
use crate::engines::person::spec::{Holds, is_citext};
use crate::error::person as errors;
use crate::pg::catalog::lookup::RelationName;
use crate::pg::owner_rights::as_owner;
use crate::pg::query;
use crate::pg::transaction::subtransaction::{attempt, message, sql_error_code};
use pgrx::datum::TimestampWithTimeZone;
use pgrx::pg_sys::{self, Oid};
use pgrx::{PgLogLevel, PgSqlErrorCode};
use std::borrow::Cow;
use std::cell::Cell;
use std::collections::{BTreeMap, BTreeSet, HashMap};

/// What started the search. It determines which entries are read, and whether errors are raised.
#[derive(Clone, Copy, PartialEq)]
pub enum Reason {
    /// The person's row was deleted. A permanent error in a log only causes a warning.
    Deletion,
    /// `erase_person` was called. The person's row may still exist, and all errors are raised.
    Request,
    /// `maintain()` repeats an erasure, to cover rows that were deleted after the person. It looks
    /// for such rows in the entries written since this time.
    Repetition(TimestampWithTimeZone),
    /// The rows of people who are erased and still marked were written again. The search covers
    /// only those rows, which are in [`Discovery::written`].
    LateWrite,
    Verification,
}

backend_state! {
    static SKIPPED_TABLES: Cell<u64> = const { Cell::new(0) };
}

/// Keeps the running erasure queued, so that `maintain()` repeats it.
pub fn note_skipped_table() {
    SKIPPED_TABLES.set(SKIPPED_TABLES.get() + 1);
}

/// Returns how often an erasure has skipped a table or log with a warning in this session.
pub fn skipped_tables() -> u64 {
    SKIPPED_TABLES.get()
}

impl Reason {
    pub fn since(self) -> Option<TimestampWithTimeZone> {
        match self {
            Reason::Repetition(since) => Some(since),
            _ => None,
        }
    }

    /// Runs `work`. For [`Reason::Deletion`], an error is returned as its message so that the
    /// DELETE can succeed, unless it is transient, such as a deadlock. A repetition does that only
    /// for a missing privilege, so that a table of another owner does not stop it in all the others.
    /// All other errors are raised.
    fn attempt<T>(self, work: impl FnOnce() -> T) -> Result<T, String> {
        let is_skipped: fn(PgSqlErrorCode) -> bool = match self {
            Reason::Deletion => |code| !is_transient(code),
            Reason::Repetition(_) | Reason::LateWrite => {
                |code| code == PgSqlErrorCode::ERRCODE_INSUFFICIENT_PRIVILEGE
            }
            Reason::Request | Reason::Verification => return Ok(work()),
        };
        attempt(work).map_err(|failure| {
            if !is_skipped(sql_error_code(&failure)) {
                failure.rethrow();
            }
            message(&failure)
        })
    }

    /// Runs `work` on the log entries of `table`. An error that [`Reason::attempt`] returns becomes a
    /// warning that the log retains the person's values, and the result is `T::default()`.
    pub fn guard<T: Default>(self, table: &Table, work: impl FnOnce() -> T) -> T {
        self.attempt(work).unwrap_or_else(|reason| {
            note_skipped_table();
            errors::erasure_skipped_table(&table.name.to_string(), &reason)
                .report(PgLogLevel::WARNING);
            T::default()
        })
    }
}

/// The rows that one link has found, such as user 42's orders, identified by their primary keys as
/// the log writes them.
#[derive(Clone, Default)]
pub struct LinkRows {
    /// The primary keys of all candidates: the rows in `live`, and those that the log search found.
    /// This includes rows that were later transferred to somebody else. An erasure omits the rows
    /// that it has only found below another party's link, so that their personal columns stay.
    pub keys: BTreeSet<String>,
    /// The primary keys of the live rows that lead to the person now. An erasure may leave this
    /// empty if it covers only deleted rows.
    pub live: BTreeSet<String>,
    /// The rows selected for erasure: a primary key, and the index among that key's histories.
    pub to_erase: BTreeSet<(String, usize)>,
    /// The link's last value in each row to erase, as the log writes it. This can differ from the
    /// text that was searched for: a timestamp in a composite key has a `T` in JSON, but not in
    /// SQL.
    pub spellings: BTreeSet<LinkValue>,
}

pub type KeysByValue = HashMap<LinkValue, Vec<String>>;

pub struct Discovery<'a> {
    pub links: &'a [Link],
    pub reason: Reason,
    /// The tables of the links that have an audit log to search, with the histories read so far.
    pub tables: HashMap<RelationName, LoggedRows>,
    /// The tables of the links that have no audit log to search. Only their live rows can be read.
    pub unlogged: HashMap<RelationName, LoggedRows>,
    /// Parallel to `links`: the person's rows that each link has found so far.
    pub found: Vec<LinkRows>,
    /// Shared rows that were deleted after this time are skipped, because their deletion may be a
    /// mistake that the log option `erase_after` leaves time to revert.
    pub spares_shared_since: i64,
    /// The people are marked, so `spares_shared_since` applies to all of their rows.
    pub spares_all_links: bool,
    /// Parallel to `links`: the keys of the rows that have had each value. If this is set, it
    /// replaces the search of the logs.
    pub written: Option<&'a [KeysByValue]>,
    pub has_spared_rows: bool,
    /// Parallel to `links`: the rows that an earlier erasure has stored as
    /// [`super::found::KeyOrigin::Surviving`].
    pub surviving: Vec<HashMap<String, i64>>,
    /// When the people had their present and former ids. [`Discovery::descend`] fills it.
    pub ids: IdPeriods,
    /// Entries after this time, in microseconds, are retained, because a new person has the id.
    pub until: i64,
}

impl<'a> Discovery<'a> {
    /// Prepares a search. `audited` returns the logs to search for a table that is audited now. The
    /// logs of dropped and no longer audited tables come from the links themselves.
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
            spares_shared_since: i64::MAX,
            spares_all_links: false,
            written: None,
            has_spared_rows: false,
            surviving: vec![HashMap::new(); links.len()],
            ids: IdPeriods::default(),
            until: NOW,
        }
    }

    /// Returns each log to search, with one of its tables. They are ordered by the log's name.
    pub fn logs(&self) -> Vec<(&Table, &LoggedTable)> {
        let mut logs = BTreeMap::new();
        let mut seen = Vec::new();
        for (_, _, rows) in self.logged_links() {
            for logged in &rows.logs {
                if !seen.contains(&logged.layout.log.table) {
                    seen.push(logged.layout.log.table);
                    logs.insert(logged.log().name.to_string(), (&rows.table, logged));
                }
            }
        }
        logs.into_values().collect()
    }

    /// Checks whether a link's value was the id of one of the people at `moment`. Returns `None`
    /// unless it is an id that an UPDATE has changed.
    pub fn was_own_id(&self, link: &Link, value: &LinkValue, moment: i64) -> Option<bool> {
        match &value[..] {
            [id] if link.parent.is_none() => self.ids.was_own_at(id, moment),
            _ => None,
        }
    }

    /// Returns each link whose table has an audit log, with its index in `links` and the table's
    /// rows.
    pub fn logged_links(&self) -> impl Iterator<Item = (usize, &Link, &LoggedRows)> {
        let links = self.links.iter().enumerate();
        links.filter_map(|(link_index, link)| {
            Some((link_index, link, self.tables.get(&link.table.name)?))
        })
    }

    /// Returns the logged rows of the table that a link references: `orders` for `items.order_id`,
    /// and the table `people` for `orders.user_id`. Returns `None` if that table has no log.
    pub fn referenced_rows(&self, link: &Link, people: Oid) -> Option<&LoggedRows> {
        self.tables.values().find(|rows| match link.parent {
            Some(_) => link.is_child_of(&rows.table),
            None => rows.table.oid == people,
        })
    }

    /// Searches the logs level by level. Adds the keys of the parent rows that it finds, such as
    /// order 7, to the `values` of their child links, or to `of_others` below another party's link.
    pub fn descend(&mut self, values: &mut ValuesByLink, of_others: &mut ValuesByLink) {
        self.ids = self.read_id_periods(values).unwrap_or_default();
        let former_ids: Vec<_> = self
            .ids
            .former_ids
            .iter()
            .map(|id| vec![id.clone()])
            .collect();
        let holds_ids = |link: &Link| link.entry.holds == Holds::Person;
        for (link, values) in self.links.iter().zip(&mut *values) {
            if holds_ids(link) {
                values.extend(former_ids.iter().cloned());
            }
        }

        search::descend_by_level(self.links, values, of_others, |visits| {
            self.read_logs(visits)
        });

        // The caller may search the tables for `values`, where a former id can be a newcomer's.
        for (link, values) in self.links.iter().zip(values) {
            if holds_ids(link) {
                for id in &former_ids {
                    values.remove(id);
                }
            }
        }
    }

    /// Returns `None` if the table of people has no log. A repeated erasure skips this too: it does
    /// not know whether a row that has one of the ids by now is the person's.
    fn read_id_periods(&self, values: &ValuesByLink) -> Option<IdPeriods> {
        if self.reason.since().is_some() {
            return None;
        }
        let mut links = self.logged_links();
        let (link_index, link, rows) = links.find(|(_, link, _)| link.is_key_of_people())?;
        let ids: Vec<_> = values[link_index].iter().flatten().cloned().collect();
        Some(
            self.reason
                .guard(&link.table, || IdPeriods::read(rows, &ids, self.until)),
        )
    }

    /// Searches the logs for one level of links, and adds the matching rows to `self.found`.
    /// Returns the keys that their child links must be searched for next.
    pub fn read_logs(&mut self, visits: &[Visit]) -> Vec<Referenced> {
        let visits: Vec<_> = visits
            .iter()
            .map(|one| self.with_equal_values(one))
            .collect();
        let reason = self.reason;
        let each = visits.iter().zip(self.candidates(&visits));
        each.map(|(visit, keys)| reason.guard(&visit.link.table, || self.read_rows(visit, keys)))
            .collect()
    }

    /// Adds the other spellings that the log has for the visit's values. A foreign key to a
    /// `citext` column can have `Ada` for `ada`, and a `char(n)` column is logged with its padding.
    fn with_equal_values<'r, 'v>(&mut self, visit: &'r Visit<'v>) -> Cow<'r, Visit<'v>> {
        let mut visit = Cow::Borrowed(visit);
        let link = visit.link;
        let own = link
            .table
            .column(&link.column.name)
            .map(|one| one.base_type);
        let referenced = link.referenced_column().map(|one| one.base_type);
        let fold = match referenced {
            Some(referenced) if is_citext(referenced) => "lower",
            _ if [own, referenced].contains(&Some(pg_sys::BPCHAROID)) => "rtrim",
            _ => return visit,
        };

        if let (Some(rows), [column]) = (self.tables.get(&link.table.name), &link.columns()[..]) {
            for logged in &rows.logs {
                let values = search::texts(&visit.values, 0);
                let read = || logged.equal_values(column, values, fold, self.reason.since());
                let equal = self.reason.guard(&link.table, read);
                let spellings = &mut self.found[visit.link_index].spellings;
                spellings.extend(equal.iter().map(|text| vec![text.clone()]));
                visit
                    .to_mut()
                    .values
                    .extend(equal.into_iter().map(|text| vec![text]));
            }
        }
        visit
    }

    /// Returns the keys of the written rows in which a link has had one of `values`, or `None`
    /// unless the search is limited to [`Discovery::written`].
    pub fn written_keys(
        &self,
        link_index: usize,
        values: &[LinkValue],
    ) -> Option<BTreeSet<String>> {
        let keys = &self.written?[link_index];
        Some(
            values
                .iter()
                .flat_map(|value| keys.get(value))
                .flatten()
                .cloned()
                .collect(),
        )
    }

    /// Returns for each visit the keys of the rows whose entries have one of its values.
    fn candidates(&self, visits: &[Cow<Visit>]) -> Vec<BTreeSet<String>> {
        let written = |visit: &Cow<Visit>| self.written_keys(visit.link_index, &visit.values);
        if let Some(keys) = visits.iter().map(written).collect() {
            return keys;
        }

        let wanted: Vec<_> = visits
            .iter()
            .map(AsRef::as_ref)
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
        // Search all tables together. If that fails during a DELETE, search each link separately,
        // so that one unreadable log does not prevent the erasure of the others.
        reason.attempt(|| find(&wanted)).unwrap_or_else(|_| {
            let each = visits.iter().zip(wanted.chunks(1));
            each.map(|(visit, one)| reason.guard(&visit.link.table, || find(one).remove(0)))
                .collect()
        })
    }

    fn read_rows(&mut self, visit: &Visit, mut keys: BTreeSet<String>) -> Referenced {
        let link = visit.link;
        let Some(rows) = self.tables.get(&link.table.name) else {
            return Vec::new();
        };

        let scope = match self.reason {
            Reason::Repetition(_) => ErasureScope::Deleted,
            _ if visit.is_below_other_party => link.erasure_scope().min(ErasureScope::Deleted),
            _ => link.erasure_scope(),
        };
        let counts_live = self.reason != Reason::Deletion && self.reason.since().is_none();
        let live = if link.ended.is_none() && (scope != ErasureScope::Deleted || counts_live) {
            let mut values = visit.values.clone();
            values.retain(|value| self.was_own_id(link, value, NOW) != Some(false));
            live_keys(link, &values, rows)
        } else {
            BTreeSet::new()
        };
        if self.written.is_none() {
            keys.extend(live.iter().cloned());
        }

        let surviving = &self.surviving[visit.link_index];
        if !surviving.is_empty() {
            let wanted = EntrySearch {
                logs: &rows.logs,
                column: None,
                values: surviving.keys().cloned().collect(),
            };
            keys.extend(log_search::keys(&[wanted], self.reason.since()).remove(0));
        }
        rows.read(&keys);

        let indexes = rows.column_indexes(&link.columns());
        let wanted: BTreeSet<_> = visit.values.iter().cloned().collect();
        let mut spellings = BTreeSet::new();
        let mut referenced = vec![Vec::new(); visit.children.len()];
        let mut to_erase = Vec::new();
        let continued = rows.continued(&keys);

        for key in &keys {
            let histories = rows.histories(key);
            let is_live = histories
                .last()
                .is_some_and(|last| last.status == RowStatus::Live);
            for (history_index, history) in histories.iter().enumerate() {
                let last = history.values(&indexes).next_back();
                let is_last = || {
                    let is_own = |(value, moment): &(LinkValue, i64)| {
                        is_wanted(link, &wanted, value, history)
                            && self.was_own_id(link, value, *moment) != Some(false)
                    };
                    let has_survived = |since: &i64| history.lost_last_value(&indexes, *since);
                    last.as_ref().is_some_and(is_own)
                        || surviving.get(key).is_some_and(has_survived)
                };
                let should_erase = match (scope, history.status) {
                    (ErasureScope::Nothing, _) => false,
                    // This history ends where a migration replaced the table's primary key. Skip it
                    // if the row continues under the new key, whose history then decides. When
                    // `maintain()` repeats an erasure, always skip it: that search does not look up
                    // the person's live rows, so it could mistake one for a deleted row.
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
                if !should_erase {
                    continue;
                }

                let may_revert = self.spares_shared_since != NOW
                    && history.status != RowStatus::Live
                    && (self.spares_all_links || link.entry.is_shared());
                let was_reverted = history.was_restored && is_live;
                if may_revert && history.end() > self.spares_shared_since {
                    self.has_spared_rows = true;
                } else if !(may_revert && was_reverted && scope == ErasureScope::Deleted) {
                    to_erase.push((key.clone(), history_index));
                    spellings.extend(
                        last.map(|(value, _)| value)
                            .filter(|_| !surviving.contains_key(key)),
                    );
                }
            }
        }

        let mut seen = BTreeSet::new();
        while let Some((key, history_index)) = to_erase.pop() {
            let history = &rows.histories(&key)[history_index];
            if !seen.insert((key, history_index)) {
                continue;
            }
            let state = match history.status {
                RowStatus::Live => RowState::Live,
                _ => RowState::Deleted,
            };
            if visit.passes_keys(state) {
                for (child, values) in visit.children.iter().zip(&mut referenced) {
                    let child = &self.links[*child];
                    values.extend(values_for(child, rows, history, &indexes, &wanted));
                }
            }
            // If an UPDATE changed the row's primary key while the row was already the person's,
            // also erase its history under the previous key.
            if history
                .values(&indexes)
                .next()
                .is_some_and(|(first, _)| wanted.contains(&first))
            {
                to_erase.extend(rows.predecessor(history));
            }
        }

        let found = &mut self.found[visit.link_index];
        found.spellings.extend(spellings);
        add_all(&mut found.to_erase, seen);
        if !visit.is_below_other_party || self.reason == Reason::Verification {
            add_all(&mut found.keys, keys);
            add_all(&mut found.live, live);
        }
        referenced
    }
}

/// Works like `extend`, which would leave the nodes of a new set half empty.
fn add_all<T: Ord>(set: &mut BTreeSet<T>, items: BTreeSet<T>) {
    if set.is_empty() {
        *set = items.into_iter().collect();
    } else {
        set.extend(items);
    }
}

/// Returns the primary keys of the live rows in which the link has one of `values`. Searching the
/// log is not enough, because the entry of an UPDATE may contain only the changed columns.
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

/// Evaluates an SQL condition, such as `owner_type = 'User'`, on the last non-NULL value that was
/// logged for each column of a row.
pub fn meets(link: &Link, history: &RowHistory, condition: &str) -> bool {
    LoggedCondition::new(&link.table, condition).is_met(|column| history.last.get(column))
}

/// Checks whether a row meets the link's condition, or the one that an ended link had.
pub fn meets_condition(link: &Link, history: &RowHistory) -> bool {
    if let Some(condition) = &link.entry.condition {
        return meets(link, history, condition);
    }
    let Some(met_by) = link.ended.as_ref().and_then(|ended| ended.met_by.as_ref()) else {
        return true;
    };
    met_by.iter().any(|values| {
        let mut columns = values.iter();
        columns.all(|(column, value)| history.last.get(column) == value.as_ref())
    })
}

/// Checks whether `last`, the link's last value in a row, is one of `wanted`, and the row meets the
/// link's declared condition, if any, such as `owner_type = 'User'`.
fn is_wanted(
    link: &Link,
    wanted: &BTreeSet<LinkValue>,
    last: &LinkValue,
    history: &RowHistory,
) -> bool {
    // A timestamp in a composite foreign key has a different text in the log's JSON than in SQL. So
    // if only the first column matches as text, let PostgreSQL compare the typed values.
    let is_equal = || {
        let near = wanted
            .range(last[..1].to_vec()..)
            .take_while(|value| value.first() == last.first());
        let near: Vec<_> = near.cloned().collect();
        !near.is_empty()
            && link.ended.is_none()
            && search::has_whole_key(link, &near).is_some_and(|test| meets(link, history, &test))
    };
    (wanted.contains(last) || is_equal()) && meets_condition(link, history)
}

/// Returns the values to search the link `child` for, given one of the person's rows: for
/// `items.order_id`, the order's `id`. `own` has the indexes of the row's own link, `user_id`, and
/// `wanted` the values in it that lead to the person.
fn values_for(
    child: &Link,
    rows: &LoggedRows,
    history: &RowHistory,
    own: &[usize],
    wanted: &BTreeSet<LinkValue>,
) -> Vec<LinkValue> {
    let indexes = rows.column_indexes(&logged_rows::referenced(child));
    let last = |indexes| history.values(indexes).next_back().map(|(value, _)| value);
    if !child.is_owned() {
        // Include the former values from the person's time, such as a user's name before a rename.
        // Values from before a migration replaced the primary key may be those of another column.
        let mut values = BTreeSet::from_iter(last(&indexes));
        for version in &history.versions {
            if !rows.has_new_key_since(version.moment) {
                let sides = version
                    .values(own)
                    .into_iter()
                    .zip(version.values(&indexes));
                let own_sides = sides
                    .filter(|(holder, _)| holder.as_ref().is_some_and(|one| wanted.contains(one)));
                values.extend(own_sides.filter_map(|(_, value)| value));
            }
        }
        return values.into_iter().collect();
    }

    // With `holds => 'owned'` on `orders.address_id`, the order may have had several addresses.
    // Return all from the time when it belonged to its last owner, but not a previous owner's.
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

/// Checks for errors that may not recur in a retry, such as a deadlock or a full disk.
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
