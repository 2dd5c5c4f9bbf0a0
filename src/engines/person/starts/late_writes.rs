//! Erases what is logged about a marked person after their erasure, as when a job blanks
//! `users.name` a month later. Each such *late write* waits as long as a mark does.
//!
//! An ordinary erasure descends from the person, which would take longer with each person who has
//! left. This one starts at the log entries whose wait has just ended, and ascends from their rows to
//! the people. `community_state.late_write` stores how far the logs have been read.

use super::marks;
use crate::attachment::store;
use crate::engines::audit::log_copies::logged_table::LoggedTable;
use crate::engines::audit::log_copies::queue;
use crate::engines::audit::log_copies::recent;
use crate::engines::person::erasure::attribution::key_of;
use crate::engines::person::erasure::discovery::{Discovery, KeysByValue, Reason};
use crate::engines::person::erasure::found::{FoundKeys, KeyOrigin};
use crate::engines::person::erasure::job::{self, Job};
use crate::engines::person::erasure::logged_rows::LoggedRows;
use crate::engines::person::erasure::{queued, unique_values};
use crate::engines::person::map::link::Link;
use crate::engines::person::map::search::Person;
use crate::engines::person::map::{self, defaults};
use crate::engines::person::spec::People;
use crate::pg::query::{self, Uncached};
use crate::pg::transaction;
use crate::state;
use pgrx::datum::TimestampWithTimeZone;
use pgrx::pg_sys::Oid;
use std::collections::HashSet;

const TABLE: &str = "late_write";

/// The histories of this many written rows are in memory at a time.
const BATCH_SIZE: usize = 5000;

/// The stored time stays an hour behind the clock, because a running transaction may yet commit
/// older entries. That matters only if `erase_after` is shorter.
const ADVANCE: &str = "
UPDATE community_state.late_write SET examined_until = greatest(examined_until, least($2, now() - interval '1 hour'))
WHERE people = $1::regclass";

const START: &str = "
INSERT INTO community_state.late_write SELECT $1::regclass, now() - interval '1 hour'
WHERE NOT EXISTS (SELECT FROM community_state.late_write WHERE people = $1::regclass) ON CONFLICT DO NOTHING";

const READ: &str =
    "SELECT examined_until FROM community_state.late_write WHERE people = $1::regclass";

fn has_marks(people: Oid) -> bool {
    store::read::<People>(people).is_some_and(|people| people.deleted_if.is_some())
}

/// Stores the time from which late writes count, unless the table has one already.
pub fn start_watching(people: Oid) {
    if has_marks(people) {
        state::as_owner_of(TABLE, || query::execute(Uncached(START), &[people.into()]));
    }
}

/// Returns the time after which the entries of the table's marked people will still be examined.
pub fn examined_until(people: Oid) -> Option<TimestampWithTimeZone> {
    state::as_owner_of(TABLE, || query::value(READ, &[people.into()]))?
}

/// Forgets all tables of people except `kept`.
pub fn stop_watching_except(kept: Vec<Oid>) {
    let delete = "DELETE FROM community_state.late_write WHERE people::oid <> ALL ($1)";
    state::as_owner_of(TABLE, || query::execute(Uncached(delete), &[kept.into()]));
}

/// The late writes of one table of people that have not been examined yet.
pub struct LateWrites {
    people: Oid,
    /// `None` if only an earlier release has erased the table's marked people.
    examined_until: Option<i64>,
}

impl LateWrites {
    /// Lists the tables whose logs have new entries that have waited long enough.
    pub fn due() -> Vec<LateWrites> {
        let mut found = Vec::new();
        for people in defaults::declared().into_iter().map(|one| one.table.oid) {
            if !has_marks(people)
                || !state::has_table(TABLE)
                || !queue::people::has_remaining(people)
            {
                continue;
            }
            let stored = examined_until(people);
            let writes = LateWrites {
                people,
                examined_until: stored.map(TimestampWithTimeZone::into_inner),
            };
            if stored.is_none() || writes.next_period(&writes.links()).is_some() {
                found.push(writes);
            }
        }
        found
    }

    fn links(&self) -> Vec<Link> {
        map::select_links(self.people, job::links)
    }

    fn job<'a>(&self, links: &'a [Link]) -> Job<'a> {
        let key = defaults::key_of(self.people).unwrap_or_default();
        Job::new(links, key, Reason::LateWrite)
    }

    /// Returns the times between which the next batch of entries was written. Returns `None` if no
    /// entry has waited long enough, or a log is under a legal hold.
    fn next_period(&self, links: &[Link]) -> Option<(i64, i64)> {
        let job = self.job(links);
        let start = self.examined_until?;
        let end = transaction::start() - job.delay_of_mark();
        if start >= end || job.find_log(LoggedTable::is_on_hold).is_some() {
            return None;
        }
        let logs = job.discovery.logs().into_iter();
        let ends =
            logs.filter_map(|(_, logged)| recent::end_of_batch(logged, start, end, BATCH_SIZE));
        Some((start, ends.min()?))
    }

    /// Examines the next batch of entries, and returns whether there was one.
    pub fn run_batch(&mut self) -> bool {
        start_watching(self.people);
        let links = self.links();
        let Some((start, end)) = self.next_period(&links) else {
            return false;
        };

        let job = self.job(&links);
        let tables: Vec<_> = job.discovery.tables.values().collect();
        let logs: Vec<_> = tables.iter().map(|rows| &rows.logs[..]).collect();
        let (keys_by_table, last_moment) = recent::overwritten_keys(&logs, start, end);
        let until = last_moment.max(transaction::start() - job.delay_of_mark());

        let written = tables.into_iter().zip(&keys_by_table);
        let written: Vec<_> = written
            .flat_map(|(rows, keys)| keys.iter().map(move |key| (rows, key)))
            .collect();
        for batch in written.chunks(BATCH_SIZE) {
            self.erase(&links, Ascent::of(&job.discovery, batch), until);
            let discovery = &job.discovery;
            let read = discovery.tables.values().chain(discovery.unlogged.values());
            read.for_each(LoggedRows::forget);
        }

        self.examined_until = Some(end);
        let arguments = [
            self.people.into(),
            TimestampWithTimeZone::try_from(end).ok().into(),
        ];
        state::as_owner_of(TABLE, || query::execute(Uncached(ADVANCE), &arguments));
        true
    }

    /// Erases the entries up to `until` of the written rows that belong to erased, marked people.
    fn erase(&self, links: &[Link], ascent: Ascent, until: i64) {
        let ids = queue::people::remaining_ids(self.people, Some(ascent.ids(links, self.people)));
        if ids.is_empty() {
            return;
        }
        let locked = queue::people::lock_remaining(self.people, ids);
        let person = Person {
            ids: marks::marked_ids(self.people, locked).into_iter().collect(),
            ..Person::default()
        };
        if person.ids.is_empty() {
            return;
        }

        let stored = queued::of_people(self.people, person.ids.clone());
        let stored: Vec<_> = stored.iter().collect();
        let parents = stored.iter().map(|erasure| &erasure.parents);
        let known = parents.fold(FoundKeys::default(), FoundKeys::with);

        let mut job = self.job(links);
        job.erasures = &stored;
        job.discovery.written = Some(&ascent.keys);
        job.spare_writes_since(until);
        let found = job.run(&person, job.in_tables(&person).with(&known));
        job.store_keys(person.ids, found.without(&known));
    }
}

/// The values that lead from some written rows to their people.
struct Ascent {
    /// Parallel to the links. It has the written rows and their ancestors.
    keys: Vec<KeysByValue>,
    /// The tables and keys of the rows whose person only an erased entry has shown.
    detached: HashSet<(Oid, String)>,
}

impl Ascent {
    fn of(discovery: &Discovery, written: &[(&LoggedRows, &String)]) -> Ascent {
        let mut ascent = Ascent {
            keys: vec![KeysByValue::new(); discovery.links.len()],
            detached: HashSet::new(),
        };
        let by_table = written.chunk_by(|one, other| one.0.table.name == other.0.table.name);
        let mut open: Vec<(_, Vec<_>)> = by_table
            .map(|own| {
                (
                    own[0].0,
                    own.iter().map(|(_, key)| (*key).clone()).collect(),
                )
            })
            .collect();

        let mut seen = HashSet::new();
        while let Some((rows, mut keys)) = open.pop() {
            pgrx::check_for_interrupts();
            keys.retain(|key| seen.insert((rows.table.oid, key.clone())));
            for (link_index, link) in discovery.links.iter().enumerate() {
                if keys.is_empty() || link.table.name != rows.table.name || link.ended.is_some() {
                    continue;
                }
                let values = rows.values_of(&keys, &link.columns());
                ascent.note_detached(rows, link, &keys);

                let mut tables = discovery.tables.values().chain(discovery.unlogged.values());
                if let Some(parent) = tables.find(|one| link.is_child_of(&one.table)) {
                    let mut parent_keys = Vec::new();
                    let mut others = Vec::new();
                    for value in values.keys() {
                        match key_of(parent, link, value) {
                            Some(key) => parent_keys.push(key),
                            None => others.push(value.clone()),
                        }
                    }
                    if !others.is_empty() {
                        parent_keys.extend(unique_values::live_keys(parent, link, &others));
                    }
                    open.push((parent, parent_keys));
                }
                for (value, holders) in values {
                    ascent.keys[link_index]
                        .entry(value)
                        .or_default()
                        .extend(holders);
                }
            }
        }
        ascent
    }

    fn note_detached(&mut self, rows: &LoggedRows, link: &Link, keys: &[String]) {
        let indexes = rows.column_indexes(&link.columns());
        for key in keys {
            if let Some(history) = rows.histories(key).last()
                && history.lost_last_value(&indexes, history.versions[0].moment)
            {
                self.detached.insert((rows.table.oid, key.clone()));
            }
        }
    }

    /// Returns the ids in the links to people, and those of the people whose erasure has stored one of
    /// the detached rows.
    fn ids(&self, links: &[Link], people: Oid) -> Vec<String> {
        let direct = links
            .iter()
            .zip(&self.keys)
            .filter(|(link, _)| link.parent.is_none());
        let mut ids: Vec<_> = direct
            .flat_map(|(_, keys)| keys.keys().flatten().cloned())
            .collect();
        if self.detached.is_empty() {
            return ids;
        }

        for erasure in queued::all().into_iter().filter(|one| one.people == people) {
            let has_row = erasure.parents.0.iter().any(|((table, origin), values)| {
                let is_detached =
                    |value: &Vec<String>| self.detached.contains(&(*table, value[0].clone()));
                *origin != KeyOrigin::PartlyKept && values.iter().any(is_detached)
            });
            ids.extend(has_row.then_some(erasure.id));
        }
        ids
    }
}
