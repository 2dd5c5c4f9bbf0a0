//! Resolves the names in a spec, and remembers their objects. A name that still exists stays. Any other name follows the
//! object that it had last.

use super::attachment::Attachment;
use crate::pg::catalog;
use crate::pg::context::with_settings;
use crate::pg::expression::Expression;
use crate::pg::keeper::as_owner;
use crate::pg::lookup::{self, Name};
use crate::pg::subtransaction::{attempt, message, rehearse, sql_error_code};
use pgrx::PgSqlErrorCode::{ERRCODE_LOCK_NOT_AVAILABLE, ERRCODE_T_R_DEADLOCK_DETECTED};
use pgrx::pg_sys::Oid;
use std::collections::HashMap;

/// The objects that the names of one spec have had in this transaction.
#[derive(Clone, Default)]
pub struct Memory {
    tables: HashMap<Name, Oid>,
    columns: HashMap<(Oid, String), Vec<i16>>,
    expressions: HashMap<String, Expression>,
}

/// The objects that a spec uses now.
#[derive(Clone, Default)]
pub struct Uses {
    pub relations: Vec<Oid>,
    pub columns: Vec<(Oid, i16)>,
    pub expressions: Vec<String>,
    /// A sentence for each name without an object.
    pub missing: Vec<String>,
}

pub struct Resolver<'a> {
    /// The attachment when its spec was written.
    pub then: &'a Attachment,
    pub now: &'a Attachment,
    pub memory: &'a mut Memory,
    /// Parsing an expression briefly locks its tables. If this is false, expressions are only listed.
    pub parses: bool,
    pub uses: Uses,
}

impl Resolver<'_> {
    /// Returns the table that a name stands for. A table that was itself renamed keeps its partners: their former names
    /// belong to the partners of its successor.
    pub fn optional_table(&mut self, name: &Name) -> Option<Oid> {
        let known = self
            .memory
            .tables
            .get(name)
            .copied()
            .filter(|oid| Name::of(*oid).is_some());
        let found = match self.then.name == self.now.name {
            true => name.find_table().or(known),
            false => known.or(name.find_table()),
        }?;
        self.memory.tables.insert(name.clone(), found);
        self.uses.relations.push(found);
        Some(found)
    }

    pub fn table(&mut self, name: &Name) -> Option<Oid> {
        let found = self.optional_table(name);
        if found.is_none() {
            self.uses
                .missing
                .push(format!("table {name} does not exist"));
        }
        found
    }

    /// Notes a relation that an engine made, whose name is fixed.
    pub fn fixed(&mut self, name: &Name, found: Option<Oid>) {
        match found {
            Some(oid) => self.uses.relations.push(oid),
            None => self
                .uses
                .missing
                .push(format!("relation {name} does not exist")),
        }
    }

    /// Returns the present names of all columns that had this name, the latest last. Returns the name itself if no column
    /// is known to have had it.
    pub fn columns(&mut self, table: Oid, name: &str) -> Vec<String> {
        let numbers = self
            .memory
            .columns
            .entry((table, name.to_owned()))
            .or_default();
        if let Some(number) = lookup::column_number(table, name) {
            numbers.retain(|other| *other != number);
            numbers.push(number);
        }
        if numbers.is_empty() {
            self.lacks(table, name);
            return vec![name.to_owned()];
        }
        numbers
            .iter()
            .filter_map(|number| lookup::column_name(table, *number))
            .collect()
    }

    /// Returns the present name of a column that the engine needs.
    pub fn column(&mut self, table: Option<Oid>, name: &str) -> String {
        let Some(table) = table else {
            return name.to_owned();
        };
        let Some(present) = self.columns(table, name).pop() else {
            self.lacks(table, name);
            return name.to_owned();
        };
        self.uses
            .columns
            .extend(lookup::column_number(table, &present).map(|number| (table, number)));
        present
    }

    /// Checks whether a column has had this name in this transaction.
    pub fn has_known(&self, table: Oid, name: &str) -> bool {
        self.memory.columns.contains_key(&(table, name.to_owned()))
    }

    fn lacks(&mut self, table: Oid, column: &str) {
        let table = Name::of(table).unwrap_or_default();
        self.uses
            .missing
            .push(format!("column \"{column}\" of {table} does not exist"));
    }

    /// Returns an expression over the table with the present names of its columns, labels, types, functions and tables.
    pub fn expression(&mut self, sql: &str) -> String {
        self.uses.expressions.push(sql.to_owned());
        if !self.parses {
            return sql.to_owned();
        }
        let (table, known) = (self.now.table, self.memory.expressions.get(sql));
        // Without the column, `t.count` still parses, as a function of the whole row.
        let checked = |found: Expression| match found.columns.contains(&0)
            && known.is_some_and(|known| !known.columns.contains(&0))
        {
            true => Err("one of its columns does not exist".to_owned()),
            false => Ok(found),
        };
        let kept = parse(self.now, || sql.to_owned()).and_then(checked);
        let kept = kept.map(|mut found| {
            found.sql = sql.to_owned();
            found
        });
        let followed = |reason| {
            known
                .and_then(|known| parse(self.now, || known.with_present_names(table)).ok())
                .ok_or(reason)
        };
        match kept.or_else(followed) {
            Ok(found) => {
                self.uses
                    .columns
                    .extend(found.columns.iter().map(|number| (table, *number)));
                self.memory
                    .expressions
                    .insert(sql.to_owned(), found.clone());
                found.sql
            }
            Err(reason) => {
                self.uses
                    .missing
                    .push(format!("expression {sql} is invalid: {reason}"));
                sql.to_owned()
            }
        }
    }
}

/// Parses an expression as the table's owner, because constants can run the owner's code. Keeps no lock.
pub fn parse(on: &Attachment, sql: impl FnOnce() -> String) -> Result<Expression, String> {
    let settings = [
        (c"DateStyle", "ISO"),
        (c"IntervalStyle", "postgres"),
        (c"extra_float_digits", "1"),
    ];
    let resolve = || {
        with_settings(&settings, || {
            Expression::resolve(&sql(), &catalog::open(on.table))
        })
    };
    attempt(|| rehearse(|| as_owner(on.owner, resolve))).map_err(|failure| {
        match sql_error_code(&failure) {
            ERRCODE_LOCK_NOT_AVAILABLE | ERRCODE_T_R_DEADLOCK_DETECTED => failure.rethrow(),
            _ => message(&failure),
        }
    })
}
