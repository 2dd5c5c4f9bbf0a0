//! Follows DDL on a log or a recorded table: seals what has changed, or refuses a change that would alter entries.

use super::log::Log;
use super::log::create;
use super::log::entries;
use super::log::note::{Event, Fill};
use super::log::personal::Column;
use super::log::seal;
use super::log::seal_shape;
use super::log::shape::constant_defaults;
use super::recording::mapping;
use super::recording::setup;
use super::recording::{self, Identity};
use crate::error;
use crate::pg::context::message_start;
use crate::pg::lookup::{self, Name};
use crate::pg::subtransaction::{attempt, message};
use crate::pg::{catalog, keeper, latest_snapshot, table_lock};
use pgrx::PgRelation;
use pgrx::pg_sys::{self, Oid};
use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet, HashMap};

/// The catalog's description of a log.
#[derive(PartialEq)]
struct Description {
    name: String,
    key: String,
    key_type: &'static str,
    columns: Vec<Column>,
    /// Facts on which the bytes of the entries depend. The entries are compared again if one no longer holds.
    storage: BTreeSet<String>,
    /// The columns that each INSERT must fill, and those that take no NULL.
    required: Vec<String>,
    not_null: Vec<String>,
    /// SQL for the text of each default that a recording can take over.
    defaults: BTreeMap<String, String>,
}

struct Before {
    message: pg_sys::TimestampTz,
    log: Option<Description>,
    identity: Identity,
    key: Vec<i16>,
    partitions: Vec<(Oid, Name)>,
    types: Vec<Oid>,
}

thread_local! {
    static BEFORE: RefCell<HashMap<Oid, Before>> = RefCell::default();
}

/// Remembers the table as it is. Writes nothing, so that a restore stays undisturbed.
pub fn before(table: Oid) {
    let relation = catalog::open(table);
    let before = latest_snapshot::reading(|| Before {
        message: message_start(),
        log: Log::look_up(table).ok().map(|log| describe(&log)),
        identity: Identity::of(&relation),
        key: key_numbers(table),
        partitions: partitions(table),
        types: types(&relation),
    });
    BEFORE.with_borrow_mut(|all| {
        all.retain(|_, earlier| earlier.message == before.message);
        all.insert(table, before);
    });
}

/// Compares the table with what `before` has remembered.
pub fn after(table: Oid) {
    let before = BEFORE.with_borrow_mut(|all| all.remove(&table));
    let Some(before) = before.filter(|before| before.message == message_start()) else {
        return;
    };
    if let (Some(before), Ok(log)) = (&before.log, Log::look_up(table)) {
        follow_log(&log, before);
    }
    let relation = catalog::open(table);
    let is_retyped = |(now, before): (Oid, Oid)| now != before && now != Oid::INVALID;
    if types(&relation)
        .into_iter()
        .zip(before.types.iter().copied())
        .any(is_retyped)
    {
        require_casts(&relation);
        require_room_for_strings(&relation, &before.types);
        for (recorded, _) in recording::tables_of(table) {
            require_casts(&catalog::open(recorded));
        }
    }
    follow_recording(&relation, before);
}

/// Seals the former names of a recorded table and its partitions. Refuses another key for erasable entries.
fn follow_recording(relation: &PgRelation, before: Before) {
    let Some(found) = recording::of(relation) else {
        return;
    };
    let used_log = || {
        let log = Log::look_up(recording::log_of(relation, &found)?).ok()?;
        log.has_entries().then_some(log)
    };
    let (table, key) =
        latest_snapshot::reading(|| (Identity::of(relation), key_numbers(relation.oid())));
    let types = types(relation);
    let is_converted = |number: &i16| {
        let place = usize::from(number.unsigned_abs()) - 1;
        before
            .types
            .get(place)
            .zip(types.get(place))
            .is_some_and(|(former, now)| former != now && !keeps_text(*former, *now))
    };
    let is_key_lost = !before.key.is_empty() && (key != before.key || key.iter().any(is_converted));
    if found.erasable && is_key_lost && (key.is_empty() || used_log().is_some()) {
        error::raise(error::audit::erasable_key(&catalog::qualified_name(
            relation,
        )));
    }
    let former = before.identity;
    let identity = |name: &Name| Identity {
        schema: name.schema.clone(),
        name: name.relation.clone(),
        key: former.key.clone(),
    };
    let present: HashMap<_, _> = partitions(relation.oid()).into_iter().collect();
    let mut events = Vec::new();
    for (partition, name) in &before.partitions {
        match present.get(partition) {
            Some(now) if now == name => (),
            Some(now) => events.push(Event::TableRenamed {
                former: identity(name),
                table: identity(now),
            }),
            None => events.push(Event::PartitionLeft {
                partition: identity(name),
                table: former.clone(),
            }),
        }
    }
    if key == before.key && former.key != table.key || !former.has_name_of(&table) {
        events.push(Event::TableRenamed { former, table });
    }
    if !events.is_empty()
        && let Some(log) = used_log()
    {
        for event in events {
            seal::note_of(relation, &log, event);
        }
    }
}

/// Checks whether a value can have the same text in its new type, as a wider number or a string has.
fn keeps_text(former: Oid, now: Oid) -> bool {
    let sql = "SELECT true FROM pg_type f, pg_type n WHERE (f.oid, n.oid) = ($1, $2) AND n.typcategory IN (f.typcategory, 'S')";
    !catalog::values::<bool>(sql, &[former.into(), now.into()]).is_empty()
}

fn key_numbers(table: Oid) -> Vec<i16> {
    let key = "SELECT unnest(conkey) FROM pg_constraint WHERE conrelid = $1 AND contype = 'p'";
    catalog::values(key, &[table.into()])
}

fn partitions(table: Oid) -> Vec<(Oid, Name)> {
    let named = |partition| Some((partition, Name::of(partition)?));
    lookup::partitions(table)
        .into_iter()
        .filter_map(named)
        .collect()
}

/// Returns the type of each column. A dropped one has none.
fn types(table: &PgRelation) -> Vec<Oid> {
    table
        .tuple_desc()
        .iter()
        .map(|column| column.atttypid)
        .collect()
}

/// Refuses types with which a recorded table could no longer write its entries.
fn require_casts(table: &PgRelation) {
    if let Some(found) = recording::of(table)
        && let Some(Ok(log)) = recording::log_of(table, &found).map(Log::look_up)
        && let Err(reason) = setup::plan_inserts(table, &log, &found)
    {
        error::raise(error::audit::unfit_type(
            &catalog::qualified_name(table),
            &reason,
        ));
    }
}

/// Refuses to make a column a string if the log copies it into another type.
fn require_room_for_strings(table: &PgRelation, former_types: &[Oid]) {
    let Some(found) = recording::of(table) else {
        return;
    };
    let Some(Ok(log)) = recording::log_of(table, &found).map(Log::look_up) else {
        return;
    };
    for (column, &former) in table.tuple_desc().iter().zip(former_types) {
        if !column.attisdropped
            && mapping::is_string(column.atttypid)
            && !mapping::is_string(former)
            && let Some(field) = mapping::unfit_for_string(table, &log, &found, column.name())
        {
            let reason = format!(
                "column {} of type {} cannot hold every value of {}",
                field.name,
                field.type_name,
                column.name()
            );
            error::raise(error::audit::unfit_type(
                &catalog::qualified_name(table),
                &reason,
            ));
        }
    }
}

fn describe(log: &Log) -> Description {
    let fields = mapping::fields(log);
    let names = |wanted: fn(&&mapping::Field) -> bool| {
        fields
            .iter()
            .filter(wanted)
            .map(|field| field.name.clone())
            .collect()
    };
    let mut defaults = log.as_owner(|| constant_defaults(log));
    for field in &fields {
        if let Some(call) = field.default.as_ref().filter(|text| field.evaluates(text)) {
            defaults.insert(field.name.clone(), catalog::quote_literal(call));
        }
    }
    Description {
        name: log.name(),
        key: log.spec.key.clone(),
        key_type: log.key_type(),
        columns: log.columns.clone(),
        storage: BTreeSet::from_iter(catalog::values(STORAGE, &[log.table.into()])),
        required: names(|field| field.is_required()),
        not_null: names(|field| !field.is_nullable),
        defaults,
    }
}

/// Lists the file of log $1, its columns' types, and the labels and fields of each type within these.
const STORAGE: &str = "
WITH RECURSIVE used (type) AS (
    SELECT atttypid FROM pg_attribute WHERE attrelid = $1 AND attnum > 0
    UNION
    SELECT part FROM used JOIN pg_type t ON t.oid = used.type, LATERAL (
        VALUES (t.typelem), (t.typbasetype)
        UNION ALL SELECT atttypid FROM pg_attribute WHERE attrelid = t.typrelid AND attnum > 0
        UNION ALL SELECT rngsubtype FROM pg_range WHERE t.oid IN (rngtypid, rngmultitypid)) parts (part))
SELECT format('file %s', relfilenode) FROM pg_class WHERE oid = $1
UNION ALL SELECT format('column %s %s', attnum, atttypid) FROM pg_attribute WHERE attrelid = $1 AND attnum > 0
UNION ALL SELECT format('label %s %s', oid, enumlabel) FROM pg_enum WHERE enumtypid = ANY (ARRAY(TABLE used))
UNION ALL SELECT format('fields %s %s', oid, ARRAY(SELECT atttypid FROM pg_attribute WHERE attrelid = typrelid ORDER BY attnum))
          FROM pg_type WHERE oid = ANY (ARRAY(TABLE used)) AND typrelid <> 0";

fn follow_log(log: &Log, before: &Description) {
    let now = latest_snapshot::reading(|| describe(log));
    if now == *before {
        return;
    }
    let may_differ = !before.storage.is_subset(&now.storage);
    if may_differ {
        // ALTER TYPE locks no table, so other transactions may still be writing entries.
        table_lock::lock_all(&[(log.table, pg_sys::ShareLock as pg_sys::LOCKMODE)]);
    }
    if (&now.key, now.key_type) != (&before.key, before.key_type) {
        refuse(log, &format!("the seals refer to its key {}", before.key));
    }
    if now.columns != before.columns || now.not_null != before.not_null {
        attempt(|| create::check_columns(&catalog::open(log.table), &log.spec))
            .unwrap_or_else(|failure| refuse(log, &message(&failure)));
    }
    if (may_differ || now.columns != before.columns) && log.has_entries() {
        follow_columns(log, &before.columns, may_differ);
    }
    // A recording writes its operations and kept defaults as text, which can be a label.
    if before
        .storage
        .difference(&now.storage)
        .any(|fact| fact.starts_with("label "))
    {
        for (recorded, _) in recording::tables_of(log.table) {
            require_casts(&catalog::open(recorded));
        }
    }
    for column in now
        .required
        .iter()
        .filter(|column| !before.required.contains(column))
    {
        keep_recordings_working(log, column, before.defaults.get(column));
    }
    if now.name != before.name {
        seal::note(
            log,
            Event::LogRenamed {
                former: before.name.clone(),
            },
        );
    }
}

fn follow_columns(log: &Log, before: &[Column], may_differ: bool) {
    if let Some(Column {
        name, type_name, ..
    }) = before
        .iter()
        .find(|column| !log.columns.iter().any(|now| now.is_like(column)))
    {
        refuse(
            log,
            &format!("its entries are sealed with column {name} of type {type_name}"),
        );
    }
    let mut added = BTreeMap::new();
    for (place, column) in log.columns.iter().enumerate() {
        if before.iter().any(|known| known.is_like(column)) {
            continue;
        }
        let arguments = [
            log.table.into(),
            column.number.into(),
            log.spec.erasable.clone().into(),
        ];
        if let Some(source) = catalog::values::<String>(ERASABLE_SOURCES, &arguments).pop() {
            refuse(
                log,
                &format!(
                    "an erasure of {source} would change the generated column {}",
                    column.name
                ),
            );
        }
        added.insert(
            place,
            latest_snapshot::reading(|| log.as_owner(|| fill(log, place, may_differ))),
        );
    }
    let shape = seal_shape::seal(log, added);
    if may_differ && latest_snapshot::reading(|| entries::compare(log, &shape, None).has_changes())
    {
        refuse(log, "entries would differ from their seals");
    }
}

/// Finds the columns among $3 from which column $2 of log $1 is generated.
const ERASABLE_SOURCES: &str = "
SELECT a.attname::text FROM pg_attrdef e
JOIN pg_depend d ON (d.classid, d.objid, d.refobjid) = ('pg_attrdef'::regclass, e.oid, e.adrelid) AND d.refobjsubid <> e.adnum
JOIN pg_attribute a ON (a.attrelid, a.attnum) = (d.refobjid, d.refobjsubid)
WHERE e.adrelid = $1 AND e.adnum = $2 AND a.attname::text IN (SELECT split_part(unnest($3), '.', 1))";

/// Reads the fill of a column that was just added. Only a rewrite can give each entry its own value.
fn fill(log: &Log, place: usize, is_rewritten: bool) -> Option<Fill> {
    let (name, bytes) = (log.name(), &log.sent[place]);
    let first =
        catalog::values::<Vec<u8>>(&format!("SELECT {bytes} FROM ONLY {name} l LIMIT 1"), &[])
            .pop();
    let other = format!("SELECT true FROM ONLY {name} l WHERE {bytes} IS DISTINCT FROM $1 LIMIT 1");
    if is_rewritten && !catalog::values::<bool>(&other, &[first.clone().into()]).is_empty() {
        return Some(Fill::Each(BTreeMap::new()));
    }
    first.map(|value| Fill::Same(hex::encode(value)))
}

/// Has the recordings write the former default into a NOT NULL column that has lost it.
fn keep_recordings_working(log: &Log, column: &str, default: Option<&String>) {
    for (table, mut found) in latest_snapshot::reading(|| recording::tables_of(log.table)) {
        if found.mapping.contains_key(column) {
            continue;
        }
        let (name, owner) = {
            let table = catalog::open(table);
            (catalog::qualified_name(&table), catalog::owner(&table))
        };
        let text = |default| {
            log.with_text_settings(|| {
                catalog::values::<String>(&format!("SELECT ({default})::text"), &[]).pop()
            })
        };
        let Some(text) = default.and_then(text) else {
            error::raise(error::audit::unfilled_column(&log.name(), column, &name))
        };
        found
            .mapping
            .insert(column.to_owned(), format!("default.{text}"));
        keeper::as_owner(owner, || recording::store(&name, &found));
    }
}

fn refuse(log: &Log, reason: &str) -> ! {
    error::raise(error::audit::refused_change(&log.name(), reason))
}
