//! One search of the erasable recordings for people's rows. The commit of a deletion, `erase_person` and `maintain()`
//! all run it.

use super::foreign_keys::Place;
use super::found::{FoundKeys, KeyOrigin};
use super::link::{Link, Takes};
use super::map;
use super::search::{self, Person, Referenced, Value, Visit};
use super::spec::Holds;
use crate::attachment::table::Table;
use crate::engines::audit::log_copies::Recorded;
use crate::engines::audit::log_copies::search as log_search;
use crate::engines::audit::log_copies::search::{EntrySearch, Past};
use crate::pg::catalog::{self, operators, quote_ident, written};
use crate::pg::owner_rights::as_owner;
use crate::pg::transaction::subtransaction::{attempt, message, sql_error_code};
use pgrx::PgSqlErrorCode;
use pgrx::datum::TimestampWithTimeZone;
use pgrx::pg_sys::Oid;
use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};

/// The reason for a search.
#[derive(Clone, Copy)]
pub enum Reason {
    /// The person was deleted. A log that cannot be erased stops no deletion.
    Deletion,
    /// `erase_person` was called.
    Request,
    /// `maintain()` looks for deleted rows in the entries since this time.
    Repetition(TimestampWithTimeZone),
}

/// The rows of one link that an erasure takes.
pub struct Taken {
    keys: Vec<String>,
    /// The keys of those that stay in their table and no longer name the person.
    outliving: Vec<String>,
}

pub struct Job {
    pub links: Vec<Link>,
    /// The erasable recordings among the tables of the links.
    recorded: HashMap<Oid, Recorded>,
    reason: Reason,
    /// For each table, the numbers of entries that lost their values and that keep them.
    pub counts: BTreeMap<String, (i64, i64)>,
}

/// Returns the links that lead to a recorded table, and of which an erasure takes rows.
pub fn links(people: Option<Oid>) -> Vec<Link> {
    if Recorded::tables().is_empty() {
        return Vec::new();
    }
    let mut links = map::links();
    links.retain(|link| {
        link.serves(people)
            && link.takes() != Takes::Nothing
            && match link.entry.holds {
                Holds::Person => people.is_some() || search::holds_uuids(link),
                holds => holds == Holds::Parent,
            }
    });
    // A table's owner has to put it on the map before another owner's deletion reads it.
    let owner = people.and_then(Table::of).map(|people| people.owner);
    links.retain(|link| !link.is_default || Some(link.table.owner) == owner);
    let mut needed = HashSet::<Oid>::from_iter(links.iter().map(|link| link.table.oid));
    needed.retain(|table| Recorded::erasable(*table).is_some());
    // `verify_erasure` needs the keys that lead to entries and rows which the erasure leaves.
    if people.is_some() && !needed.is_empty() {
        let can_stay =
            |link: &&Link| link.action.is_none() || Recorded::of(link.table.oid).is_some();
        let children = links.iter().filter(|link| link.parent.is_some());
        needed.extend(children.filter(can_stay).map(|link| link.table.oid));
    }
    let missing = |needed: &HashSet<Oid>| {
        let children = links.iter().filter(|link| needed.contains(&link.table.oid));
        children
            .filter_map(|link| Some(link.parent.as_ref()?.table))
            .find(|parent| !needed.contains(parent))
    };
    while let Some(parent) = missing(&needed) {
        needed.insert(parent);
    }
    links.retain(|link| needed.contains(&link.table.oid));
    // Beside a foreign key, a condition only narrows the export. Without one, it says which rows are meant.
    for link in links.iter_mut().filter(|link| link.action.is_some()) {
        link.entry.condition = None;
    }
    links
}

impl Job {
    pub fn new(people: Option<Oid>, reason: Reason) -> Job {
        let links = links(people);
        let reading = Job::reading(&links.iter().map(|link| link.table.oid).collect());
        Job {
            links,
            reason,
            ..reading
        }
    }

    /// Returns a job without links, for [`Job::read_logs`] on these tables.
    pub fn reading(tables: &HashSet<Oid>) -> Job {
        let recording = |table: &Oid| Some((*table, Recorded::erasable(*table)?));
        Job {
            recorded: tables.iter().filter_map(recording).collect(),
            links: Vec::new(),
            reason: Reason::Deletion,
            counts: BTreeMap::new(),
        }
    }

    /// Returns the keys of the person's present rows. A live row that is not the person's own leads nowhere.
    pub fn in_tables(&self, person: &Person) -> FoundKeys {
        let mut values = search::start(&self.links, person);
        search::descend(&self.links, &mut values, |visit| {
            let link = visit.link;
            match link.is_default && link.parent.is_none() && link.takes() == Takes::Deleted {
                true => Vec::new(),
                false => search::read_table(visit, person),
            }
        });
        FoundKeys::of(&self.links, values)
    }

    /// Returns a log of the job that is on hold.
    pub fn held_log(&self) -> Option<String> {
        let recorded = self.recorded.values().flat_map(Recorded::in_each_log);
        let logs = BTreeMap::from_iter(recorded.map(|one| (one.log().to_string(), one)));
        logs.into_iter()
            .find_map(|(log, one)| one.is_held().then_some(log))
    }

    /// Erases the rows that the ids and the known keys lead to. Returns these keys, with those that the logs added.
    pub fn run(&mut self, person: &Person, mut known: FoundKeys) -> FoundKeys {
        let mut values = search::start(&self.links, person);
        known.pass_to(&self.links, &mut values);
        self.erase_deleted(&known);
        let mut counts = BTreeMap::<String, (i64, i64)>::new();
        search::descend_by_level(&self.links, &mut values, |visits| {
            self.read_logs(visits, |link, recorded, rows| {
                let keys = rows.outliving.into_iter().map(|key| vec![key]);
                known.add((link.table.oid, KeyOrigin::Outliving), keys);
                let (erased, kept) = recorded.erase(rows.keys);
                let sum = counts.entry(link.table.name.to_string()).or_default();
                *sum = (sum.0 + erased, sum.1.max(kept));
            })
        });
        self.counts = counts;
        known.with(&FoundKeys::of(&self.links, values))
    }

    fn since(&self) -> Option<TimestampWithTimeZone> {
        match self.reason {
            Reason::Repetition(since) => Some(since),
            _ => None,
        }
    }

    /// Erases the rows that outlived the person, and were deleted since the last search.
    fn erase_deleted(&self, known: &FoundKeys) {
        let outliving = self.recorded.iter().filter(|_| self.since().is_some());
        let wanted = Vec::from_iter(outliving.filter_map(|(table, recorded)| {
            let keys = known.0.get(&(*table, KeyOrigin::Outliving))?;
            let values = keys.iter().flatten().cloned().collect();
            Some(EntrySearch {
                recorded,
                column: None,
                values,
            })
        }));
        for (EntrySearch { recorded, .. }, keys) in wanted.iter().zip(self.search(&wanted)) {
            let is_deleted =
                |key: &String| Past::of(recorded, key).is_some_and(|past| past.is_deleted);
            as_owner(recorded.table.owner, || {
                recorded.erase(keys.into_iter().filter(is_deleted).collect())
            });
        }
    }

    /// Returns the candidates for each of `wanted`. Neighbours with one owner share the queries.
    fn search(&self, wanted: &[EntrySearch]) -> Vec<BTreeSet<String>> {
        let owner = |one: &EntrySearch| one.recorded.table.owner;
        let search = |own: &[EntrySearch]| {
            match self.attempt_as(owner(&own[0]), || log_search::keys(own, self.since())) {
                Ok(keys) => keys,
                // One broken recording must not hide the rows of the others.
                Err(_) if own.len() > 1 => own.chunks(1).flat_map(|one| self.search(one)).collect(),
                Err(reason) => vec![warn(&own[0].recorded.table, &reason)],
            }
        };
        wanted
            .chunk_by(|one, other| owner(one) == owner(other))
            .flat_map(search)
            .collect()
    }

    /// Passes the keys of the rows that each link takes to `treat`, and returns the values to which its children refer.
    pub fn read_logs(
        &self,
        visits: &[Visit],
        mut treat: impl FnMut(&Link, &Recorded, Taken),
    ) -> Vec<Referenced> {
        let wanted = visits.iter().enumerate().filter_map(|(number, visit)| {
            let wanted = EntrySearch {
                recorded: self.recorded.get(&visit.link.table.oid)?,
                column: Some(&visit.link.place.1),
                values: search::texts(&visit.values, 0),
            };
            Some((number, wanted))
        });
        let (numbers, wanted): (Vec<_>, Vec<_>) = wanted.unzip();
        let mut referenced = vec![Vec::new(); visits.len()];
        for ((number, one), candidates) in
            numbers.into_iter().zip(&wanted).zip(self.search(&wanted))
        {
            let Visit {
                link, values, keys, ..
            } = &visits[number];
            let work = || {
                let (taken, rows) = self.taken_rows(one.recorded, link, values, candidates);
                if !taken.keys.is_empty() {
                    treat(link, one.recorded, taken);
                }
                let of_key = |key: &&[String]| {
                    let value = |row: &Past| key.iter().map(|name| row.text(name)).collect();
                    rows.iter().filter_map(value).collect()
                };
                keys.iter().map(of_key).collect()
            };
            let result = self.attempt_as(link.table.owner, work);
            referenced[number] = result.unwrap_or_else(|reason| warn(&link.table, &reason));
        }
        referenced
    }

    /// Runs `work` as a table's owner. Returns the message of an error that must not stop a deletion, and raises any other.
    fn attempt_as<T>(&self, owner: Oid, work: impl FnOnce() -> T) -> Result<T, String> {
        attempt(|| as_owner(owner, work)).map_err(|failure| match self.reason {
            Reason::Deletion if !is_passing(sql_error_code(&failure)) => message(&failure),
            _ => failure.rethrow(),
        })
    }

    /// Returns the keys of the rows to erase, and the past of those that the log has.
    fn taken_rows(
        &self,
        recorded: &Recorded,
        link: &Link,
        values: &[Value],
        candidates: BTreeSet<String>,
    ) -> (Taken, Vec<Past>) {
        let takes = self.since().map_or(link.takes(), |_| Takes::Deleted);
        let meets = |past: &Past, condition: &String| {
            let sql = format!(
                "SELECT true FROM jsonb_populate_record(NULL::{}, $1::jsonb) t WHERE {condition}",
                link.table.name
            );
            !catalog::values::<bool>(&sql, &[past.json().into()]).is_empty()
        };
        // The entry of an UPDATE may lack the column, so the table says which live rows name the person.
        let mut live = HashSet::new();
        if takes != Takes::Deleted {
            let (key, table) = (recorded.key(), &link.table.name);
            let condition = search::condition(link, values, &Person::default());
            live.extend(written::<String>(
                &format!("SELECT {key} FROM {table} t WHERE {condition}"),
                &[],
            ));
        }
        let mut by_first = HashMap::<_, Vec<Value>>::new();
        for value in values {
            by_first
                .entry(value.first().cloned())
                .or_default()
                .push(value.clone());
        }
        let with_past = |key: String| Past::of(recorded, &key).map(|past| (key, past));
        let mut rows = Vec::from_iter(candidates.into_iter().filter_map(with_past));
        rows.retain(|(key, past)| {
            let Some(values) = by_first.get(&past.text(&link.place.1)) else {
                return false;
            };
            let whole_key = search::has_whole_key(link, values);
            let mut conditions = whole_key.iter().chain(&link.entry.condition);
            let is_former_key = past.has_moved && takes == Takes::Named && !link.is_nullable;
            (takes == Takes::All || past.is_deleted || is_former_key || live.contains(key))
                && conditions.all(|one| meets(past, one))
        });
        let outliving = rows
            .iter()
            .filter(|(key, past)| !past.is_deleted && !live.contains(key));
        let outliving = outliving.map(|(key, _)| key.clone()).collect();
        let (mut keys, rows): (Vec<_>, Vec<_>) = rows.into_iter().unzip();
        keys.extend(live);
        keys.sort();
        keys.dedup();
        (Taken { keys, outliving }, rows)
    }
}

/// Warns that a table's entries could not be erased, and returns an empty result.
fn warn<T: Default>(table: &Table, reason: &str) -> T {
    pgrx::warning!(
        "the log of {} keeps the values of a person who was deleted: {reason}",
        table.name
    );
    T::default()
}

/// Returns the ids that have a row again, as after an UPDATE that moved it to another partition.
pub fn present((table, key): &Place, ids: Vec<String>) -> HashSet<String> {
    let Some((table, column)) =
        Table::of(*table).and_then(|table| Some((table.clone(), table.column(key)?)))
    else {
        return HashSet::from_iter(ids);
    };
    let sql = format!(
        "SELECT id FROM unnest($1) id WHERE EXISTS (SELECT FROM {} t WHERE t.{} {} id.id::{})",
        table.name,
        quote_ident(key),
        operators::equal(column.base_type, column.base_type).unwrap_or("=".to_owned()),
        catalog::type_name(column.base_type, -1),
    );
    HashSet::from_iter(as_owner(table.owner, || {
        written::<String>(&sql, &[ids.into()])
    }))
}

/// Checks for errors that the next attempt may not meet, such as a deadlock or a full disk.
fn is_passing(code: PgSqlErrorCode) -> bool {
    use PgSqlErrorCode::{
        ERRCODE_DISK_FULL, ERRCODE_LOCK_NOT_AVAILABLE, ERRCODE_TRANSACTION_ROLLBACK,
    };
    let class = |code: PgSqlErrorCode| code as i32 & 0xfff;
    code == ERRCODE_LOCK_NOT_AVAILABLE
        || [ERRCODE_TRANSACTION_ROLLBACK, ERRCODE_DISK_FULL]
            .map(class)
            .contains(&class(code))
}
