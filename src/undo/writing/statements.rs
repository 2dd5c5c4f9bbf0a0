//! Builds and runs the SQL of an undo, with the caller's privileges. It qualifies every name,
//! because it runs under the caller's search path, which the application's triggers may need.
//!
//! A *write* is the INSERT, UPDATE or DELETE that reverts one row. A *command* combines writes with
//! the same table, operation and columns. It reads their values as JSON from the relation
//! `undo_rows`.

use super::schedule::{self, Edge, UndoStep};
use crate::engines::audit::Operation;
use crate::pg::catalog::{ident_list, quote_ident};
use crate::pg::limited::in_scratch_memory;
use crate::pg::query::{self, Connection, Repeated};
use crate::pg::rows::argument_rows::{ArgumentRows, with_argument_rows};
use crate::undo::model::packed_row::PackedRow;
use crate::undo::model::target::UndoTarget;
use crate::undo::model::unique_index::UniqueIndex;
use crate::undo::model::write::UndoWrite;
use pgrx::prelude::*;
use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::rc::Rc;

pub struct UndoCommand<'a> {
    pub target: &'a UndoTarget,
    pub operation: Operation,
    pub columns: Rc<[String]>,
    /// The current primary key of each row (empty for an INSERT), and the values to write.
    pub rows: Vec<(PackedRow, &'a PackedRow)>,
}

/// Runs the writes in an order that satisfies the dependencies in `edges`, and returns their
/// indexes in that order. `late` has the indexes of the `targets` to write last within each
/// operation, such as `swipes`, whose trigger would recreate `matches` before they are restored.
/// Only the writes whose index `is_due` accepts are run.
pub fn apply(
    targets: &[UndoTarget],
    writes: &[UndoWrite],
    edges: &[Edge],
    indexes: &[UniqueIndex],
    late: &[usize],
    is_due: impl Fn(usize) -> bool,
) -> Vec<usize> {
    let parking_values = |position: usize| {
        parking_values(&targets[writes[position].table], &writes[position], indexes)
    };
    let mut order = Vec::new();
    let mut parked = HashMap::<usize, PackedRow>::new();
    let groups = groups(writes, late);

    for step in schedule::steps(&groups, edges, |position| {
        !parking_values(position).is_empty()
    }) {
        pgrx::check_for_interrupts();
        // Returns the row's primary key at this step. A parent's ON UPDATE CASCADE, or a temporary
        // value for a swap, may already have changed it.
        let key = |position: usize| {
            let write = &writes[position];
            let target = &targets[write.table];
            let key = target
                .key_of(&write.expected)
                .with(&write.wanted.project(&write.cascaded));
            parked
                .get(&position)
                .map(|values| key.with(values))
                .unwrap_or(key)
        };

        match step {
            UndoStep::Park(position) if !is_due(position) => (),
            UndoStep::Park(position) => {
                let values = parking_values(position);
                run(&[UndoCommand {
                    target: &targets[writes[position].table],
                    operation: Operation::Update,
                    columns: values.names().map(str::to_owned).collect(),
                    rows: vec![(key(position), &values)],
                }]);
                parked.insert(position, values);
            }
            UndoStep::Write(mut parts) => {
                for positions in &mut parts {
                    positions.retain(|position| is_due(*position));
                }
                let command = |positions: &Vec<usize>| {
                    let first = &writes[*positions.first()?];
                    let columns = first.written();
                    let rows = positions
                        .iter()
                        .map(|position| (key(*position), &writes[*position].wanted));
                    if first.operation == Operation::Update && columns.is_empty() {
                        return None;
                    }
                    Some(UndoCommand {
                        target: &targets[first.table],
                        operation: first.operation,
                        columns,
                        rows: rows.collect(),
                    })
                };
                run(&parts.iter().filter_map(command).collect::<Vec<_>>());
                order.extend(parts.concat());
            }
        }
    }
    order
}

/// Sets the columns that some writes have omitted. `omitted` has them by the index of the write.
pub fn set_columns(
    targets: &[UndoTarget],
    writes: &[UndoWrite],
    omitted: &BTreeMap<usize, BTreeSet<String>>,
) {
    let mut groups = BTreeMap::<_, Vec<_>>::new();
    for (index, columns) in omitted {
        let write = &writes[*index];
        groups
            .entry((write.table, columns))
            .or_default()
            .push(&write.wanted);
    }

    for ((table, columns), rows) in groups {
        let columns = columns.iter().cloned().collect();
        run(&[UndoCommand::update(&targets[table], columns, &rows)]);
    }
}

/// Returns a number for each write, which is equal for writes that can share a command. The numbers
/// give the preferred order: inserts, updates, deletes. Older tables are assumed to be parents, so
/// they are inserted into first and deleted from last.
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
    writes
        .iter()
        .map(|write| all.binary_search(&group(write)).unwrap_or_default())
        .collect()
}

/// Returns temporary values for the unique columns of a write, so that two rows can swap values.
/// Uses the temporary value that the undone transaction itself used, or else NULL if allowed.
fn parking_values(target: &UndoTarget, write: &UndoWrite, indexes: &[UniqueIndex]) -> PackedRow {
    let is_unique = |name: &String| {
        indexes
            .iter()
            .any(|index| index.table == write.table && index.columns.contains(name))
    };
    let value = |name: &String| {
        let null = target.columns[name].is_nullable.then_some("null");
        Some((name.clone(), write.intermediate_values.get(name).or(null)?))
    };
    write
        .written()
        .iter()
        .filter(|name| is_unique(name))
        .filter_map(value)
        .collect()
}

/// Runs the commands in order as one statement, so that foreign keys are checked only after the last.
///
/// There is a command for each row if one unique column was shifted up and another one down, and
/// each part of a WITH needs half a megabyte. So the commands run one by one, unless a primary key
/// is deferrable. A command's key would then also match a row that an earlier command has given that
/// key, whereas the parts of a WITH do not see each other's rows.
pub fn run(commands: &[UndoCommand]) {
    if commands.len() > 1 && !commands.iter().any(|one| one.target.has_deferrable_key()) {
        return query::as_one_statement(|execute| {
            for command in commands.chunks(1) {
                with_rows(command, execute);
            }
        });
    }

    let rows = commands.iter().map(|command| command.rows.len()).sum();
    with_rows(commands, |connection, sql| {
        connection.execute(Repeated::new(sql, rows).unpinned(), &[]);
    });
}

/// Passes one SQL statement for the commands to `execute`, with a connection in which it can read
/// `undo_rows`. That relation spills to a temporary file if it is large.
fn with_rows(commands: &[UndoCommand], execute: impl FnOnce(&Connection, &str)) {
    let sql = match commands {
        [] => return,
        [one] => one.sql(0, 1),
        _ => {
            let part = |(position, command): (usize, &UndoCommand)| {
                let sql = command.sql(position, commands.len());
                format!("part{position} AS ({sql} RETURNING 1)")
            };
            let parts: Vec<_> = commands.iter().enumerate().map(part).collect();
            format!(
                "WITH {} SELECT pg_catalog.count(*) FROM part{}",
                parts.join(", "),
                parts.len() - 1
            )
        }
    };

    let fill_and_execute = |rows: &ArgumentRows| {
        for (position, command) in (0_i32..).zip(commands) {
            let target = command.target;
            for batch in command.rows.chunks(100) {
                pgrx::check_for_interrupts();
                in_scratch_memory(|| {
                    for (key, values) in batch {
                        rows.add(&[
                            position.into(),
                            target.encode(key, &target.key).into(),
                            target.encode(values, &command.columns).into(),
                        ]);
                    }
                });
            }
        }

        query::connect(|connection| {
            rows.register(connection, c"undo_rows");
            execute(connection, &sql);
        });
    };
    let types = [pg_sys::INT4OID, pg_sys::TEXTOID, pg_sys::TEXTOID];
    in_scratch_memory(|| with_argument_rows(&types, fill_and_execute));
}

impl<'a> UndoCommand<'a> {
    /// Sets the `columns` to their values in `rows`, which also have the current primary keys.
    pub fn update(target: &'a UndoTarget, columns: Vec<String>, rows: &[&'a PackedRow]) -> Self {
        UndoCommand {
            target,
            operation: Operation::Update,
            columns: columns.into(),
            rows: rows.iter().map(|row| (target.key_of(row), *row)).collect(),
        }
    }

    /// Returns the SQL of the command at the zero-based `position`, in a statement with a total of
    /// `commands` commands.
    fn sql(&self, position: usize, commands: usize) -> String {
        let UndoCommand {
            target, columns, ..
        } = self;
        let table = &target.name;

        // `p1` is the position of a row's command. Omit the filter for a single command, because
        // the planner assumes that it is selective, and would plan for far too few rows.
        let rows = match commands {
            1 => "(SELECT p2, p3 FROM undo_rows)".to_owned(),
            _ => {
                format!("(SELECT p2, p3 FROM undo_rows WHERE p1 OPERATOR(pg_catalog.=) {position})")
            }
        };

        // PostgreSQL runs data-modifying CTEs in no fixed order. Counting the result of the
        // previous command forces that one to finish first.
        let is_due = position.checked_sub(1).map_or("true".to_owned(), |before| {
            format!("(SELECT pg_catalog.count(*) FROM part{before}) IS NOT NULL")
        });

        let value = |name: &String| {
            let column = &target.columns[name];
            // Entries of releases up to 0.13.0 do not mark JSON's null, so it is read back as SQL
            // NULL. In a NOT NULL column it must have been JSON's null, so write that.
            if column.is_json() && !column.is_nullable {
                format!("coalesce(v.{}, 'null')", quote_ident(name))
            } else {
                format!("v.{}", quote_ident(name))
            }
        };
        let names = ident_list(columns.iter());
        let news = columns.iter().map(value).collect::<Vec<_>>().join(", ");
        let keys = target.keys(&rows);
        let values = target.record(r#"k."audit rest""#, "v", columns);
        let has_key = target.has_key();

        match self.operation {
            Operation::Insert => format!(
                r#"INSERT INTO {table} ({names}) OVERRIDING SYSTEM VALUE
                   SELECT {news} FROM {rows} k (key, "audit rest"), {values} WHERE {is_due}"#
            ),
            Operation::Update => format!(
                "UPDATE {table} r SET ({names}) = ROW({news}) FROM {keys}, {values} WHERE {has_key} AND {is_due}"
            ),
            _ => format!("DELETE FROM {table} r USING {keys} WHERE {has_key} AND {is_due}"),
        }
    }
}
