//! Erases the rows of a deleted person from erasable recordings.
//!
//! The deletion notes the person, and reads the keys of the person's parent rows while they exist. The work is done right
//! before the commit, when every cascade has written its entries. It finds rows in the log, so it also reaches those
//! that were deleted earlier, as by an ORM that deletes the children first.

use super::foreign_keys::Place;
use super::link::Link;
use super::map;
use super::search::{self, Person, Value, Values};
use super::spec::Holds;
use crate::attachment::recorded::{Past, Recorded};
use crate::attachment::table::Table;
use crate::pg::catalog::operators;
use crate::pg::catalog::{self, quote_ident, written};
use crate::pg::context::{SAFE_SEARCH_PATH, message_start, with_settings};
use crate::pg::keeper::as_owner;
use crate::pg::transaction;
use crate::pg::transaction::subtransaction::{attempt, message, sql_error_code};
use pgrx::PgSqlErrorCode;
use pgrx::pg_sys::{Oid, TimestampTz, TransactionId};
use std::cell::RefCell;
use std::collections::{HashMap, HashSet};
use std::rc::Rc;

/// The key of a table of people, and the table's OID unless it is that of the accounts.
pub type Source = (Place, Option<Oid>);

struct Deleted {
    by: TransactionId,
    source: Source,
    id: String,
    /// The values of each link, as far as the tables showed them.
    values: Vec<(Place, Vec<Value>)>,
}

#[derive(Default)]
struct Noted {
    transaction: Option<TransactionId>,
    deleted: Vec<Deleted>,
    /// Reading the map is slow, so the statements of one client message share the result.
    links: Vec<((TimestampTz, Option<Oid>), Rc<[Link]>)>,
}

thread_local! {
    static NOTED: RefCell<Noted> = RefCell::default();
}

/// Notes a person whose row was just deleted. `old` returns a column of that row.
pub fn note(source: Source, old: impl Fn(&str) -> Option<String>) {
    let by = transaction::current();
    if NOTED.with_borrow(|noted| noted.transaction != transaction::id()) {
        NOTED.set(Noted {
            transaction: transaction::id(),
            ..Noted::default()
        });
        transaction::before_commit(erase_noted);
    }
    let links = cached_links(source.1);
    let Some(id) = old(&source.0.1).filter(|_| !links.is_empty()) else {
        return;
    };
    let person = Person {
        ids: vec![id.clone()],
        ..Person::default()
    };
    let mut values = search::start(&links, &person);
    search::descend(&links, &mut values, |link, values, keys| {
        if link.place == source.0 {
            let value = |key: &[String]| key.iter().map(|column| old(column)).collect();
            return Vec::from_iter(
                keys.iter()
                    .map(|key| Vec::from_iter::<Option<_>>(value(key))),
            );
        }
        let mut found = search::read_table(link, values, keys, &person);
        // The audit engine is about to erase the entries that name the account, and they lead to the rows behind them.
        if source.1.is_none() && !keys.is_empty() {
            let logged = read_log(link, values, keys, &Recorded::tables(), |_, _| ());
            found
                .iter_mut()
                .zip(logged)
                .for_each(|(found, logged)| found.extend(logged));
        }
        found
    });
    let values = links.iter().zip(values);
    let values = values
        .map(|(link, values)| (link.place.clone(), Vec::from_iter(values)))
        .collect();
    let deleted = Deleted {
        by,
        source,
        id,
        values,
    };
    NOTED.with_borrow_mut(|noted| noted.deleted.push(deleted));
}

fn cached_links(people: Option<Oid>) -> Rc<[Link]> {
    let key = (message_start(), people);
    let known = NOTED.with_borrow_mut(|noted| {
        noted.links.retain(|((time, _), _)| *time == key.0);
        Some(
            noted
                .links
                .iter()
                .find(|(other, _)| *other == key)?
                .1
                .clone(),
        )
    });
    known.unwrap_or_else(|| {
        let links = Rc::<[Link]>::from(links(people, &Recorded::tables()));
        NOTED.with_borrow_mut(|noted| noted.links.push((key, links.clone())));
        links
    })
}

/// Returns the links that lead to a recorded table, and whose rows go with the person or are the person's own.
fn links(people: Option<Oid>, recorded: &[Oid]) -> Vec<Link> {
    if recorded.is_empty() {
        return Vec::new();
    }
    let mut links = map::links();
    links.retain(|link| {
        link.serves(people)
            && !link.entry.stays
            && (link.entry.exported
                || link.is_dependent()
                || Some(link.table.oid) == people && link.action.is_none())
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

fn erase_noted() {
    let mut deleted = NOTED.take().deleted;
    deleted.retain(|one| !transaction::is_rolled_back(one.by));
    while let Some(source) = deleted.first().map(|one| one.source.clone()) {
        let (own, others) = deleted.into_iter().partition(|one| one.source == source);
        with_settings(&[SAFE_SEARCH_PATH, (c"jit", "off")], || erase(&source, own));
        deleted = others;
    }
}

fn erase(source: &Source, mut deleted: Vec<Deleted>) {
    let present = present(
        &source.0,
        deleted.iter().map(|one| one.id.clone()).collect(),
    );
    deleted.retain(|one| !present.contains(&one.id));
    let recorded = Recorded::tables();
    let links = links(source.1, &recorded);
    let mut values: Values = vec![Default::default(); links.len()];
    for (place, found) in deleted.into_iter().flat_map(|one| one.values) {
        if let Some(number) = links.iter().position(|link| link.place == place) {
            values[number].extend(found);
        }
    }
    search::descend(&links, &mut values, |link, values, keys| {
        read_log(link, values, keys, &recorded, Recorded::erase)
    });
}

/// Returns the ids that have a row again, as after an UPDATE that moved it to another partition.
fn present((table, key): &Place, ids: Vec<String>) -> HashSet<String> {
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

/// Passes the keys of the rows that the link finds in the log to `treat`, and returns their values of each `referenced` key.
/// A log that cannot be read or erased stops no deletion.
fn read_log(
    link: &Link,
    values: &[Value],
    referenced: &[&[String]],
    recorded: &[Oid],
    treat: fn(&Recorded, Vec<String>),
) -> Vec<Vec<Value>> {
    let Some(recorded) = Some(link.table.oid)
        .filter(|table| recorded.contains(table))
        .and_then(Recorded::of)
    else {
        return Vec::new();
    };
    let meets = |past: &Past, condition: &String| {
        let sql = format!(
            "SELECT true FROM jsonb_populate_record(NULL::{}, $1::jsonb) t WHERE {condition}",
            link.table.name
        );
        !catalog::values::<bool>(&sql, &[past.image.as_str().into()]).is_empty()
    };
    let work = || {
        let mut rows = recorded.rows_with(&link.place.1, &search::texts(values, 0));
        let mut by_first = HashMap::<_, Vec<Value>>::new();
        for value in values {
            by_first
                .entry(value.first())
                .or_default()
                .push(value.clone());
        }
        rows.retain(|(_, past)| {
            let values = by_first.get(&past.texts.get(&link.place.1));
            let whole_key = search::has_whole_key(link, values.map_or(&[], Vec::as_slice));
            let mut conditions = whole_key.iter().chain(&link.entry.condition);
            (link.entry.exported || past.is_deleted) && conditions.all(|one| meets(past, one))
        });
        let (keys, rows): (Vec<_>, Vec<_>) = rows.into_iter().unzip();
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
    match attempt(|| as_owner(link.table.owner, work)) {
        Ok(rows) => rows,
        Err(failure) if is_passing(sql_error_code(&failure)) => failure.rethrow(),
        Err(failure) => {
            let (table, reason) = (&link.table.name, message(&failure));
            pgrx::warning!(
                "the log of {table} keeps the values of a person who was deleted: {reason}"
            );
            Vec::new()
        }
    }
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
