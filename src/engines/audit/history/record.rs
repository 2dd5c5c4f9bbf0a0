//! Finds the entries about one row of a recorded table.

use crate::engines::audit::log::note::{self, Event};
use crate::engines::audit::log::personal::Kind;
use crate::engines::audit::log::{DATE_SETTINGS, Log, OpenLog, TEXT_SETTINGS, table_name};
use crate::engines::audit::recording::entry_sql::{HASH_LENGTH, hashed_if};
use crate::engines::audit::recording::mapping;
use crate::engines::audit::recording::{self, Identity, column_of};
use crate::engines::audit::spec::Recording;
use crate::error;
use crate::pg::catalog::{self, quote_ident, quote_literal};
use crate::pg::context::with_settings;
use crate::pg::keeper;
use crate::pg::statement::each_row;
use pgrx::PgRelation;
use pgrx::pg_sys::Oid;
use pgrx::prelude::*;
use serde_json::{Map, Value};
use std::collections::{BTreeMap, BTreeSet};

/// The JSON text of each recorded value of a row.
pub type Image = BTreeMap<String, String>;

/// An entry about the row, or the row's part of a bulk entry.
#[derive(Clone)]
pub struct Change {
    pub entry: String,
    pub time: Option<TimestampWithTimeZone>,
    pub actor: Option<String>,
    pub operation: String,
    pub transaction: Option<String>,
    pub context: Option<String>,
    pub old: Option<Image>,
    pub new: Option<Image>,
    /// A row had this key before the change, and after it.
    pub existed: bool,
    pub exists: bool,
    /// The table or partition that the statement named.
    pub table: Oid,
}

/// A name that entries have for the table or one of its partitions.
struct Alias {
    /// Invalid for a former partition, whose bounds are unknown.
    table: Oid,
    identity: Identity,
    /// The time of the migration that ended it.
    until: i64,
}

pub struct Record {
    pub table: PgRelation,
    pub log: OpenLog,
    pub recording: Recording,
    /// The key as the source `key` writes it, and its values as images have them.
    pub id: String,
    key: Vec<Value>,
    /// The hash that an indexed or short column has in place of a long key.
    hashed_id: Option<String>,
    /// The caller's text for each column of the key.
    pub texts: Vec<String>,
    aliases: Vec<Alias>,
}

const IS: &str = "OPERATOR(pg_catalog.=)";

impl Record {
    /// `log` is needed where the table is no longer recorded in it. The usual mapping then applies.
    pub fn find(table: Oid, key: &str, log: Option<Oid>) -> Record {
        let table = catalog::open(table);
        let recording = recording::of(&table);
        let present = recording
            .as_ref()
            .and_then(|found| recording::log_of(&table, found));
        let Some(log) = log.or(present).map(Log::open) else {
            error::raise(error::audit::not_recorded(&table_name(table.oid())))
        };
        let recording = recording
            .filter(|_| present == Some(log.table))
            .unwrap_or_else(|| Recording {
                schema: None,
                log: log.relation.clone(),
                mapping: mapping::usual(&table, &log, &[]),
                exclude: Vec::new(),
                absent: Vec::new(),
                erasable: false,
            });
        let tables = recording::with_partitions(table.oid());
        if column_of(&recording, &["table"]).is_none()
            && recording::tables_of(log.table)
                .iter()
                .any(|(other, _)| !tables.contains(other))
        {
            error::raise(error::audit::no_history(
                &log.name(),
                "to which of its tables an entry belongs",
                "table_name text",
            ));
        }
        let texts = split_key(&table, key);
        let (id, hashed_id, key) = read_key(&table, &texts);
        let aliases = aliases(&log, &tables);
        Record {
            table,
            log,
            recording,
            id,
            key,
            hashed_id,
            texts,
            aliases,
        }
    }

    /// Returns the texts by which entries can name the row.
    pub fn ids(&self) -> impl Iterator<Item = &String> {
        std::iter::once(&self.id).chain(&self.hashed_id)
    }

    /// Returns the log's column with the time of an entry.
    pub fn time_column(&self) -> Option<&String> {
        let is_call = |source: &String| {
            source
                .strip_prefix("default.")
                .is_some_and(|text| mapping::CALLS.contains(&text))
        };
        let times = self.log.columns.iter().filter(|column| {
            column.type_name.starts_with("timestamp")
                && column.type_name.ends_with("zone")
                && self.recording.mapping.get(&column.name).is_none_or(is_call)
        });
        let first =
            times.min_by_key(|column| (!self.log.spec.times.contains(&column.name), column.number));
        first.map(|column| &column.name)
    }

    /// Returns the changes that the current user may read, and each TRUNCATE of the table, in no order.
    pub fn changes(&self) -> Vec<Change> {
        let mut changes = Vec::new();
        with_settings(&[(c"jit", "off")], || {
            each_row(&self.query(), &[], |row| {
                let time = row.get::<TimestampWithTimeZone>(2);
                let (name, schema) = (row.text(7), row.text(8));
                let Some(alias) = self.aliases.iter().find(|alias| {
                    name.as_ref()
                        .is_none_or(|name| *name == alias.identity.name)
                        && schema
                            .as_ref()
                            .is_none_or(|schema| *schema == alias.identity.schema)
                        && time.is_none_or(|time| time.into_inner() <= alias.until)
                }) else {
                    return;
                };
                let [old, new] =
                    [9, 10].map(|place| serde_json::from_str::<Image>(&row.text(place)?).ok());
                let is_about_row: bool = row.value(11);
                let inferred = match (&old, &new) {
                    _ if !is_about_row => "TRUNCATE",
                    (None, Some(_)) => "INSERT",
                    (Some(_), None) => "DELETE",
                    _ => "UPDATE",
                };
                let operation = row
                    .text(4)
                    .map_or(inferred.to_owned(), |text| text.trim_end().to_owned());
                if is_about_row || operation == "TRUNCATE" && alias.table != Oid::INVALID {
                    let is_moved = |from: usize, to: usize| {
                        row.value::<bool>(from) && row.get(to) == Some(false)
                    };
                    changes.push(Change {
                        entry: row.text(1).unwrap_or_default(),
                        time,
                        actor: row.text(3),
                        transaction: row.text(5),
                        context: row.text(6),
                        existed: operation != "INSERT" && !is_moved(13, 12),
                        exists: is_about_row && operation != "DELETE" && !is_moved(12, 13),
                        operation,
                        old,
                        new,
                        table: alias.table,
                    });
                }
            })
        });
        changes
    }

    /// Qualifies every name: the query runs under the caller's search path, which the log's policies may need.
    fn query(&self) -> String {
        let of_log = |name: &String| format!("l.{}", quote_ident(name));
        let column = |sources: &[&str]| {
            column_of(&self.recording, sources).map_or("NULL".to_owned(), of_log)
        };
        let comparable = |source: &str, kinds: &[Kind]| {
            let is_fit = |name: &&String| {
                self.log
                    .kind(name)
                    .is_some_and(|kind| kinds.contains(&kind))
            };
            column_of(&self.recording, &[source])
                .filter(is_fit)
                .map(of_log)
        };
        let kinds = match self.key.len() {
            1 => &[Kind::Text, Kind::Uuid, Kind::Integer][..],
            _ => &[Kind::Text],
        };
        let [id, old_id] =
            ["key", "old.key"].map(|source| comparable(source, kinds).unwrap_or("NULL".to_owned()));
        let is_of_table = comparable("table", &[Kind::Text]).map_or("true".to_owned(), |name| {
            let names = Vec::from_iter(
                self.aliases
                    .iter()
                    .map(|alias| quote_literal(&alias.identity.name)),
            );
            format!("{name} {IS} ANY (ARRAY[{}])", names.join(", "))
        });
        let [old, new] = [["old", "old.changed"], ["new", "new.changed"]]
            .map(|sources| format!("{}::pg_catalog.jsonb", column(&sources)));
        let only = |kind: &str, json: &str| {
            format!("CASE WHEN pg_catalog.jsonb_typeof({json}) {IS} '{kind}' THEN {json} END")
        };
        let is_in_bulk = format!(
            "({} OR {})",
            self.has_key(&old, true),
            self.has_key(&new, true)
        );
        let [old_rows, new_rows] = [&old, &new].map(|image| {
            format!(
                "pg_catalog.jsonb_array_elements(CASE WHEN {is_in_bulk} THEN {} END)",
                only("array", image)
            )
        });
        let [old_texts, new_texts] = ["r.before", "r.after"].map(|image| {
            format!("(SELECT pg_catalog.json_object_agg(e.key, e.value::pg_catalog.text) FROM pg_catalog.jsonb_each({}) e)", only("object", image))
        });
        let [had_key, has_key] = ["r.before", "r.after"].map(|image| self.has_key(image, false));
        // The key can be too large for the log's column.
        let [cast, old_cast] = ["key", "old.key"].map(|source| {
            comparable(source, &[Kind::Integer])
                .filter(|_| self.key.len() == 1)
                .map_or("", |_| "::pg_catalog.int8")
        });
        let is_wanted = self.ids().map(|wanted| {
            let wanted = quote_literal(wanted);
            format!("{id} {IS} {wanted}{cast} OR {old_id} {IS} {wanted}{old_cast}")
        });
        let is_wanted = Vec::from_iter(is_wanted).join(" OR ");
        let is_about_row = format!("{id} IS NOT NULL OR {had_key} OR {has_key}");
        format!(
            "SELECT {entry}, {time}::pg_catalog.timestamptz, {facts}, {old_texts}, {new_texts}, {is_about_row}, {had_key}, {has_key}
             FROM ONLY {log} l LEFT JOIN LATERAL ROWS FROM ({old_rows}, {new_rows}) bulk (before, after) ON true,
                  LATERAL (SELECT coalesce(bulk.before, {old}), coalesce(bulk.after, {new})) r (before, after)
             WHERE ({is_wanted} OR {id} IS NULL) AND {is_of_table}
               AND ({is_about_row} OR {old} IS NULL AND {new} IS NULL)",
            entry = self.log.key(),
            time = self.time_column().map_or("NULL".to_owned(), of_log),
            facts = ["user", "operation", "transaction", "context", "table", "schema"].map(|source| column(&[source])).join(", "),
            log = self.log.name(),
        )
    }

    /// Returns SQL that checks whether an image, or an array of images, has the key under its present or former names.
    fn has_key(&self, image: &str, is_array: bool) -> String {
        let keys = BTreeSet::from_iter(self.aliases.iter().map(|alias| &alias.identity.key));
        let tests = keys
            .into_iter()
            .filter(|names| names.len() == self.key.len())
            .map(|names| {
                let key =
                    Value::Object(Map::from_iter(names.iter().cloned().zip(self.key.clone())));
                let wanted = if is_array {
                    Value::Array(vec![key])
                } else {
                    key
                };
                format!(
                    "{image} OPERATOR(pg_catalog.@>) {}",
                    quote_literal(&wanted.to_string())
                )
            });
        format!("({})", Vec::from_iter(tests).join(" OR "))
    }
}

/// Types whose length or precision can cut or round a value to the key of another row.
const LIMITED: [Oid; 5] = [
    pg_sys::VARCHAROID,
    pg_sys::BPCHAROID,
    pg_sys::NUMERICOID,
    pg_sys::TIMESTAMPOID,
    pg_sys::TIMESTAMPTZOID,
];

/// Returns the caller's text for each column of the primary key.
fn split_key(table: &PgRelation, text: &str) -> Vec<String> {
    let (name, columns) = (table_name(table.oid()), Identity::of(table).key);
    let texts = match (&columns[..], serde_json::from_str::<Vec<Value>>(text)) {
        ([], _) => error::raise(error::audit::no_key(&name)),
        ([_], _) => vec![text.to_owned()],
        (_, Ok(values)) if values.len() == columns.len() => Vec::from_iter(
            values
                .iter()
                .map(|value| value.as_str().map_or(value.to_string(), str::to_owned)),
        ),
        _ => error::raise(error::audit::wrong_key(&name, text, &columns.join(", "))),
    };
    if texts.iter().any(|text| text.contains('\0')) {
        error::raise(error::audit::wrong_key(&name, text, &columns.join(", ")));
    }
    texts
}

/// Reads the texts with the types of the primary key. Returns the key as entries spell it, its hash if it is long, and its values.
fn read_key(table: &PgRelation, texts: &[String]) -> (String, Option<String>, Vec<Value>) {
    let columns = Identity::of(table).key;
    let values = Vec::from_iter(columns.iter().zip(texts).map(|(column, text)| {
        let column = catalog::column(table, column);
        let (text, base) = (quote_literal(text), catalog::base_type(column.type_oid));
        let stored = format!("{text}::{}", catalog::type_name(column.type_oid, column.type_mod));
        if !LIMITED.contains(&base) {
            return stored;
        }
        let base = catalog::type_name(base, -1);
        format!("CASE {text}::{base} WHEN {stored}::{base} THEN {stored}::{base} ELSE {text}::{base} END")
    }));
    let array = format!("jsonb_build_array({})", values.join(", "));
    let id = if let [value] = &values[..] {
        value
    } else {
        &array
    };
    let hashed = hashed_if(&format!("length(({id})::text) > {HASH_LENGTH}"), id);
    let sql = format!("SELECT ({id})::text, {array}::text, {hashed}");
    let read = || {
        catalog::rows(&sql, &[], |row| {
            Ok(row
                .get::<String>(1)?
                .zip(row.get::<String>(2)?)
                .zip(row.get::<String>(3)?))
        })
    };
    let settings = [&DATE_SETTINGS[..], &TEXT_SETTINGS].concat();
    let mut found = keeper::as_owner(catalog::owner(table), || with_settings(&settings, read));
    let ((id, array), indexed) = found.pop().flatten().unwrap_or_default();
    let hashed = (indexed != id).then_some(indexed);
    (
        id,
        hashed,
        serde_json::from_str(&array).unwrap_or_else(|_| error::raise(error::too_deep())),
    )
}

/// Returns the present names of the tables, and follows the log's notes back to former names and partitions.
fn aliases(log: &Log, tables: &[Oid]) -> Vec<Alias> {
    let mut earliest = Vec::from_iter(tables.iter().map(|&table| Alias {
        table,
        identity: Identity::of(&catalog::open(table)),
        until: i64::MAX,
    }));
    let mut aliases = Vec::new();
    for note in note::all(log).into_iter().rev() {
        match note.event {
            Event::TableRenamed { former, table } => {
                for alias in earliest
                    .iter_mut()
                    .filter(|alias| alias.identity.has_name_of(&table))
                {
                    let earlier = Alias {
                        table: alias.table,
                        identity: former.clone(),
                        until: note.at,
                    };
                    aliases.push(std::mem::replace(alias, earlier));
                }
            }
            Event::PartitionLeft { partition, table }
                if earliest
                    .iter()
                    .any(|alias| alias.identity.has_name_of(&table)) =>
            {
                earliest.push(Alias {
                    table: Oid::INVALID,
                    identity: partition,
                    until: note.at,
                });
            }
            _ => (),
        }
    }
    aliases.extend(earliest);
    // An entry belongs to the table that was the first to give up the name after it.
    aliases.sort_by_key(|alias| alias.until);
    aliases
}
