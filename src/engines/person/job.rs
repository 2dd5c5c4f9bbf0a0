//! One search of the erasable recordings for people's rows. The commit of a deletion, `erase_person` and `maintain()`
//! all run it.

use super::foreign_keys::{Action, Place};
use super::link::{Link, Takes};
use super::map;
use super::search::{self, Person, Value, Values};
use super::spec::Holds;
use crate::attachment::recorded::{Past, Recorded};
use crate::attachment::table::Table;
use crate::pg::catalog::{self, operators, quote_ident, written};
use crate::pg::keeper::as_owner;
use crate::pg::transaction::subtransaction::{attempt, message, sql_error_code};
use pgrx::PgSqlErrorCode;
use pgrx::datum::TimestampWithTimeZone;
use pgrx::pg_sys::Oid;
use std::collections::{BTreeMap, HashMap, HashSet};

/// The values of each link in a person's rows.
pub type Found = Vec<(Place, Vec<Value>)>;

/// Stands in [`Found`] in place of a column, beside the keys of rows that were erased and stayed in their table. After
/// SET NULL, nothing else leads from their DELETE entry to the person.
const OUTLIVING: &str = "";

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

pub struct Job {
    pub links: Vec<Link>,
    recorded: Vec<Oid>,
    reason: Reason,
    /// For each table, the numbers of entries that lost their values and that keep them.
    pub counts: BTreeMap<String, (i64, i64)>,
}

/// Returns the links that lead to a recorded table, and of which an erasure takes rows.
pub fn links(people: Option<Oid>, recorded: &[Oid]) -> Vec<Link> {
    if recorded.is_empty() {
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
    let mut needed = HashSet::<Oid>::from_iter(recorded.iter().copied());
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

/// Returns the values that a search has added to the known ones.
pub fn added(mut found: Found, known: &Found) -> Found {
    let known = known
        .iter()
        .flat_map(|(place, values)| values.iter().map(move |value| (place, value)));
    let known = HashSet::<_>::from_iter(known);
    for (place, values) in &mut found {
        values.retain(|value| !known.contains(&(&*place, value)));
    }
    found
}

/// Pairs the values with the columns of their links.
pub fn found(links: &[Link], values: Values) -> Found {
    let pairs = links.iter().zip(values);
    Vec::from_iter(pairs.map(|(link, values)| (link.place.clone(), Vec::from_iter(values))))
}

/// Adds found values to those of the links.
pub fn add(
    links: &[Link],
    values: &mut Values,
    found: impl IntoIterator<Item = (Place, Vec<Value>)>,
) {
    for (place, found) in found {
        if let Some(number) = links.iter().position(|link| link.place == place) {
            values[number].extend(found);
        }
    }
}

impl Job {
    pub fn new(people: Option<Oid>, reason: Reason) -> Job {
        let recorded = Recorded::tables();
        Job {
            links: links(people, &recorded),
            recorded,
            reason,
            counts: BTreeMap::new(),
        }
    }

    /// Returns a job without links, for [`Job::read_log`] alone.
    pub fn reading() -> Job {
        Job {
            links: Vec::new(),
            recorded: Recorded::tables(),
            reason: Reason::Deletion,
            counts: BTreeMap::new(),
        }
    }

    /// Returns the values that the person's present rows have. A live row that is not the person's own leads nowhere.
    pub fn in_tables(&self, person: &Person) -> Found {
        let mut values = search::start(&self.links, person);
        search::descend(&self.links, &mut values, |link, values, keys| {
            match link.is_default && link.parent.is_none() && link.takes() == Takes::Deleted {
                true => Vec::new(),
                false => search::read_table(link, values, keys, person),
            }
        });
        found(&self.links, values)
    }

    /// Returns a log of the job that is on hold.
    pub fn held_log(&self) -> Option<String> {
        let mut recorded = self.links.iter().filter_map(|link| self.recording(link));
        recorded
            .find(Recorded::is_held)
            .map(|one| one.log().to_string())
    }

    /// Erases the rows that the values lead to. Returns the values, with those that the logs added.
    pub fn run(&mut self, known: impl IntoIterator<Item = (Place, Vec<Value>)>) -> Found {
        let mut values: Values = vec![Default::default(); self.links.len()];
        let (mut outliving, known): (Found, Found) = known
            .into_iter()
            .partition(|(place, _)| place.1 == OUTLIVING);
        add(&self.links, &mut values, known);
        self.erase_deleted(&outliving);
        let mut counts = BTreeMap::<String, (i64, i64)>::new();
        search::descend(&self.links, &mut values, |link, values, keys| {
            self.read_log(link, values, keys, |recorded, rows| {
                if link.action == Some(Action::Clears) {
                    let keys = Vec::from_iter(rows.iter().map(|key| vec![key.clone()]));
                    outliving.push(((link.table.oid, OUTLIVING.to_owned()), keys));
                }
                let (erased, kept) = recorded.erase(rows);
                let sum = counts.entry(link.table.name.to_string()).or_default();
                *sum = (sum.0 + erased, sum.1.max(kept));
            })
        });
        self.counts = counts;
        [found(&self.links, values), outliving].concat()
    }

    /// Erases those of the rows that were deleted since the last search.
    fn erase_deleted(&self, rows: &Found) {
        let Reason::Repetition(since) = self.reason else {
            return;
        };
        for link in self
            .links
            .iter()
            .filter(|link| link.action == Some(Action::Clears))
        {
            let own = rows.iter().filter(|(place, _)| place.0 == link.table.oid);
            let keys = Vec::from_iter(own.flat_map(|(_, keys)| search::texts(keys, 0)));
            if let Some(recorded) = self.recording(link).filter(|_| !keys.is_empty()) {
                as_owner(link.table.owner, || {
                    recorded.erase(recorded.deleted_among(&keys, since))
                });
            }
        }
    }

    fn recording(&self, link: &Link) -> Option<Recorded> {
        self.recorded
            .contains(&link.table.oid)
            .then(|| Recorded::of(link.table.oid))?
    }

    /// Passes the keys of the rows that the link takes to `treat`, and returns their values of each `referenced` key.
    pub fn read_log(
        &self,
        link: &Link,
        values: &[Value],
        referenced: &[&[String]],
        mut treat: impl FnMut(&Recorded, Vec<String>),
    ) -> Vec<Vec<Value>> {
        let Some(recorded) = self.recording(link) else {
            return Vec::new();
        };
        let work = || {
            let (keys, rows) = self.taken_rows(&recorded, link, values);
            if !keys.is_empty() {
                treat(&recorded, keys);
            }
            let of_key = |key: &&[String]| {
                let value = |row: &Past| {
                    key.iter()
                        .map(|name| row.texts.get(name).cloned())
                        .collect()
                };
                rows.iter().filter_map(value).collect()
            };
            referenced.iter().map(of_key).collect()
        };
        let is_deletion = matches!(self.reason, Reason::Deletion);
        match attempt(|| as_owner(link.table.owner, work)) {
            Ok(rows) => rows,
            Err(failure) if !is_deletion || is_passing(sql_error_code(&failure)) => {
                failure.rethrow()
            }
            Err(failure) => {
                let (table, reason) = (&link.table.name, message(&failure));
                pgrx::warning!(
                    "the log of {table} keeps the values of a person who was deleted: {reason}"
                );
                Vec::new()
            }
        }
    }

    /// Returns the keys of the rows to erase, and the past of those that the log has.
    fn taken_rows(
        &self,
        recorded: &Recorded,
        link: &Link,
        values: &[Value],
    ) -> (Vec<String>, Vec<Past>) {
        let (takes, since) = match self.reason {
            Reason::Repetition(since) => (Takes::Deleted, Some(since)),
            _ => (link.takes(), None),
        };
        let meets = |past: &Past, condition: &String| {
            let sql = format!(
                "SELECT true FROM jsonb_populate_record(NULL::{}, $1::jsonb) t WHERE {condition}",
                link.table.name
            );
            !catalog::values::<bool>(&sql, &[past.image.as_str().into()]).is_empty()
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
                .entry(value.first())
                .or_default()
                .push(value.clone());
        }
        let mut rows = recorded.rows_with(&link.place.1, &search::texts(values, 0), since);
        rows.retain(|(key, past)| {
            let values = by_first.get(&past.texts.get(&link.place.1));
            let whole_key = search::has_whole_key(link, values.map_or(&[], Vec::as_slice));
            let mut conditions = whole_key.iter().chain(&link.entry.condition);
            (takes == Takes::All || past.is_deleted || live.contains(key))
                && conditions.all(|one| meets(past, one))
        });
        let (mut keys, rows): (Vec<_>, Vec<_>) = rows.into_iter().unzip();
        keys.extend(live);
        keys.sort();
        keys.dedup();
        (keys, rows)
    }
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
