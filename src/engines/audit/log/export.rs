//! Exports a log as JSON Lines, for review outside the database. Each line contains what was hashed.

use super::checkpoint;
use super::entries::without_seal;
use super::hash::from_bytes;
use super::note::{self, CHAIN as NOTES};
use super::protection;
use super::shape::Shape;
use super::unsealed;
use super::{Log, Row};
use crate::pg::catalog;
use crate::pg::statement::each_row;
use pgrx::pg_sys::Oid;
use pgrx::prelude::*;
use serde_json::{Map, Value, json};
use std::collections::VecDeque;

/// Reads a log portion by portion, each chain from its beginning or from behind entry `since`. The notes are always whole.
pub struct Export {
    table: Oid,
    only: Option<String>,
    since: i64,
    /// The last seal that was read.
    place: (String, i64),
    lines: VecDeque<Value>,
    is_over: bool,
}

impl Export {
    pub fn new(table: Oid, only: Option<String>, since: i64) -> Export {
        let log = Log::open(table);
        let mut lines = VecDeque::from([header(&log, only.as_deref())]);
        log.as_owner(|| {
            lines.extend(heads(&log, only.as_deref(), since));
            lines.extend(unsealed_entries(&log, only.as_deref()));
        });
        Export {
            table,
            only,
            since,
            place: Default::default(),
            lines,
            is_over: false,
        }
    }

    /// Reads the next seals with their entries.
    fn read(&mut self) {
        const PORTION: i64 = 1000;
        let log = Log::open(self.table);
        let sql = format!(
            "SELECT s.chain, s.sequence, s.written_at, s.digest, s.hash, s.entry::text, s.personal::text,
                    s.erasure::text, {reader}
             FROM (SELECT * FROM {seal} WHERE (chain, sequence) > ($1, $2)
                   AND ($3::text IS NULL OR chain IN ($3, '{NOTES}')) AND (sequence > $4 OR chain = '{NOTES}')
                   ORDER BY chain, sequence LIMIT {PORTION}) s
             LEFT JOIN ONLY {log} l ON {key} = s.entry ORDER BY s.chain, s.sequence",
            reader = log.reader(),
            seal = log.seal,
            log = log.name(),
            key = log.key(),
        );
        let (chain, sequence) = self.place.clone();
        let arguments = [
            chain.into(),
            sequence.into(),
            self.only.as_deref().into(),
            self.since.into(),
        ];
        self.is_over = true;
        log.as_owner(|| {
            each_row(&sql, &arguments, |found| {
                let text = |place| found.get::<String>(place);
                let json = |text: Option<String>| serde_json::from_str(&text.unwrap_or_default()).unwrap_or(Value::Null);
                self.place = (found.value(1), found.value(2));
                let row = Row::read(&log, found, 9);
                let values = log.columns.iter().zip(&row.values);
                let values: Map<String, Value> = values
                    .filter_map(|(column, value)| Some((column.name.clone(), hex::encode(value.as_ref()?).into())))
                    .collect();
                self.lines.push_back(json!({
                    "chain": self.place.0,
                    "sequence": self.place.1,
                    "written_at": found.get::<TimestampWithTimeZone>(3).map(|time| time.into_inner()),
                    "digest": hex::encode(from_bytes(found.bytes(4))),
                    "hash": hex::encode(from_bytes(found.bytes(5))),
                    "entry": text(6),
                    "values": (!row.key.is_empty()).then_some(values),
                    "personal": json(text(7)),
                    "order": text(8),
                }));
                self.is_over = false;
            });
        });
    }
}

impl Iterator for Export {
    type Item = String;

    fn next(&mut self) -> Option<String> {
        if self.lines.is_empty() && !self.is_over {
            self.read();
        }
        self.lines.pop_front().map(|line| line.to_string())
    }
}

fn header(log: &Log, only: Option<&str>) -> Value {
    let shape = Shape::of(log);
    let fills = shape
        .latest
        .iter()
        .map(|place| json!([log.columns[*place].name, shape.fills[*place]]));
    let mut reused = note::former_names(log);
    reused.retain(|name| checkpoint::is_taken(name));
    json!({
        "format": "community_core audit export",
        "version": 2,
        "log": log.name(),
        "only": only,
        "reused_names": reused,
        "columns": log.column_types(),
        "times": log.spec.times,
        "fills": fills.collect::<Vec<_>>(),
        "protection": protection::faults(log),
    })
}

/// Returns a line for each chain: its head, and the hash of entry `since`, which the first exported one follows.
fn heads(log: &Log, only: Option<&str>, since: i64) -> Vec<Value> {
    let sql = format!(
        "SELECT h.chain, h.size, h.hash, p.hash, after FROM {} h
         CROSS JOIN LATERAL (SELECT CASE h.chain WHEN '{NOTES}' THEN 0 ELSE least($2, h.size) END) start (after)
         LEFT JOIN {} p ON p.chain = h.chain AND p.sequence = after
         WHERE ($1::text IS NULL OR h.chain IN ($1, '{NOTES}')) ORDER BY h.chain",
        log.head, log.seal,
    );
    catalog::rows(&sql, &[only.into(), since.into()], |row| {
        Ok(json!({
            "chain": row.get::<String>(1)?,
            "head": [json!(row.get::<i64>(2)?), json!(hex::encode(from_bytes(row.get(3)?)))],
            "after": row.get::<i64>(5)?,
            "hash": hex::encode(from_bytes(row.get(4)?)),
        }))
    })
}

/// Returns a line for each entry that has no seal.
fn unsealed_entries(log: &Log, only: Option<&str>) -> Vec<Value> {
    let waiting = unsealed::entries(log.table);
    let sql = format!(
        "SELECT {chain}, {key}::text FROM {log} l WHERE ($1::text IS NULL OR {chain} = $1) AND {}",
        without_seal(log),
        chain = log.chain(),
        key = log.key(),
        log = log.name(),
    );
    let mut lines = Vec::new();
    each_row(&sql, &[only.into()], |row| {
        let (chain, entry) = (row.get::<String>(1), row.value::<String>(2));
        if !waiting.contains_key(&entry) {
            lines.push(json!({"chain": chain, "unsealed": entry}));
        }
    });
    lines
}
