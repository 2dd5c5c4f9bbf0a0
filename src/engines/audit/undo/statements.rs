//! Writes rows with the caller's rights. The statements qualify every name: they run under the caller's search path,
//! which the application's triggers may need.

use super::constraints::UniqueIndex;
use super::net::part;
use super::plan::UndoWrite;
use super::schedule::{self, Edge, UndoStep};
use super::target::UndoTarget;
use crate::engines::audit::history::image::Image;
use crate::engines::audit::recording::operation::Operation;
use crate::pg::catalog::quote_ident;
use crate::pg::statement::Statement;
use pgrx::datum::DatumWithOid;
use pgrx::prelude::*;
use std::collections::{BTreeSet, HashMap};

/// One INSERT, UPDATE or DELETE.
pub struct UndoCommand<'a> {
    pub target: &'a UndoTarget,
    pub operation: Operation,
    pub columns: Vec<String>,
    /// The key and the new values of each row, encoded.
    pub keys: Vec<String>,
    pub values: Vec<String>,
}

/// Runs the writes in an order that the edges allow, and returns that order. The tables `late` get their rows after the others.
pub fn apply(
    targets: &[UndoTarget],
    writes: &[UndoWrite],
    edges: &[Edge],
    indexes: &[UniqueIndex],
    late: &[usize],
) -> Vec<usize> {
    let detour = |place: usize| detour(&targets[writes[place].table], &writes[place], indexes);
    let (mut order, mut parked) = (Vec::new(), HashMap::<usize, Image>::new());
    let groups = groups(writes, late);
    for step in schedule::steps(&groups, edges, |place| !detour(place).is_empty()) {
        pgrx::check_for_interrupts!();
        let key = |place: usize| {
            let write = &writes[place];
            let target = &targets[write.table];
            let mut key = target.key_of(&write.expected);
            key.extend(part(&write.wanted, &write.cascaded));
            key.extend(parked.get(&place).cloned().unwrap_or_default());
            target.encode(&key, &target.key)
        };
        match step {
            UndoStep::Park(place) => {
                let (target, values) = (&targets[writes[place].table], detour(place));
                let columns = Vec::from_iter(values.keys().cloned());
                run(vec![UndoCommand {
                    target,
                    operation: Operation::Update,
                    keys: vec![key(place)],
                    values: vec![target.encode(&values, &columns)],
                    columns,
                }]);
                parked.insert(place, values);
            }
            UndoStep::Write(parts) => {
                let command = |places: &Vec<usize>| {
                    let first = &writes[*places.first()?];
                    let (target, columns) = (&targets[first.table], first.written());
                    let values = places
                        .iter()
                        .map(|place| target.encode(&writes[*place].wanted, &columns));
                    (first.operation != Operation::Update || !columns.is_empty()).then(|| {
                        UndoCommand {
                            target,
                            operation: first.operation,
                            keys: places.iter().copied().map(key).collect(),
                            values: values.collect(),
                            columns: columns.clone(),
                        }
                    })
                };
                run(parts.iter().filter_map(command).collect());
                order.extend(parts.concat());
            }
        }
    }
    order
}

/// Returns the group of each write: inserts, then updates, then deletes. Without a foreign key that says otherwise, older
/// tables are taken for parents.
fn groups(writes: &[UndoWrite], late: &[usize]) -> Vec<usize> {
    let group = |write: &UndoWrite| {
        let (phase, table) = match write.operation {
            Operation::Insert => (0, write.table),
            Operation::Update => (1, write.table),
            _ => (2, usize::MAX - write.table),
        };
        (phase, late.contains(&write.table), table, write.written())
    };
    let mut all = BTreeSet::new();
    all.extend(writes.iter().map(group));
    let all = Vec::from_iter(all);
    Vec::from_iter(
        writes
            .iter()
            .map(|write| all.binary_search(&group(write)).unwrap_or_default()),
    )
}

/// Returns values with which a row leaves its unique values: those by which the transaction did so, or else NULL.
fn detour(target: &UndoTarget, write: &UndoWrite, indexes: &[UniqueIndex]) -> Image {
    let is_unique = |name: &String| {
        indexes
            .iter()
            .any(|index| index.table == write.table && index.columns.contains(name))
    };
    let value = |name: String| {
        let null = target.columns[&name].is_nullable.then(|| "null".to_owned());
        let value = write.passed.get(&name).cloned().or(null)?;
        Some((name, value))
    };
    write
        .written()
        .into_iter()
        .filter(is_unique)
        .filter_map(value)
        .collect()
}

/// Runs the commands one after the other, as one statement.
pub fn run(commands: Vec<UndoCommand>) {
    let texts = commands
        .iter()
        .enumerate()
        .map(|(place, command)| command.sql(place));
    let sql = match &Vec::from_iter(texts)[..] {
        [] => return,
        [one] => one.clone(),
        texts => {
            let named = texts
                .iter()
                .enumerate()
                .map(|(place, text)| format!("part{place} AS ({text} RETURNING 1)"));
            let named = Vec::from_iter(named).join(", ");
            format!(
                "WITH {named} SELECT pg_catalog.count(*) FROM part{}",
                texts.len() - 1
            )
        }
    };
    let arrays = commands
        .into_iter()
        .flat_map(|command| [command.keys, command.values]);
    Spi::connect_mut(|client| {
        let arguments = Vec::from_iter(arrays.map(DatumWithOid::from));
        Statement::once(&sql, &arguments).execute(client, &arguments)
    });
}

impl UndoCommand<'_> {
    /// `place` is the number of commands before it in the statement.
    fn sql(&self, place: usize) -> String {
        let UndoCommand {
            target, columns, ..
        } = self;
        let (table, first) = (&target.name, 2 * place + 1);
        let [keys, values] =
            [first, first + 1].map(|number| format!("pg_catalog.unnest(${number})"));
        let is_due = place.checked_sub(1).map_or("true".to_owned(), |before| {
            format!("(SELECT pg_catalog.count(*) FROM part{before}) IS NOT NULL")
        });
        let value = |name: &String| {
            let column = &target.columns[name];
            // An image has the same null for both kinds.
            match column.is_json() && !column.is_nullable {
                true => format!("coalesce(v.{}, 'null')", quote_ident(name)),
                false => format!("v.{}", quote_ident(name)),
            }
        };
        let names = Vec::from_iter(columns.iter().map(|name| quote_ident(name))).join(", ");
        let news = Vec::from_iter(columns.iter().map(value)).join(", ");
        let (k, v) = (
            target.record("u.key", "k", &target.key),
            target.record("u.new", "v", columns),
        );
        let has_key = target.has_key();
        match self.operation {
            Operation::Insert => format!(
                "INSERT INTO {table} ({names}) OVERRIDING SYSTEM VALUE SELECT {news} FROM {values} u (new), {v} WHERE {is_due}"
            ),
            Operation::Update => format!(
                "UPDATE {table} t SET ({names}) = ROW({news}) FROM ROWS FROM ({keys}, {values}) u (key, new), {k}, {v}
                 WHERE {has_key} AND {is_due}"
            ),
            _ => format!("DELETE FROM {table} t USING {keys} u (key), {k} WHERE {has_key} AND {is_due}"),
        }
    }
}
