//! Resolves the names in a trigger's argument, and replaces them by the present ones. A name that still exists stays. Any
//! other name follows the object that it had last.

use super::table::Table;
use crate::error::{self, attachment as errors};
use crate::pg::catalog::lookup::{self, RelationName};
use crate::pg::catalog::{self, side_table};
use crate::pg::owner_rights::as_owner;
use crate::pg::transaction::subtransaction::{attempt_unless_locked, run_and_roll_back};
use crate::pg::trees::expression::Expression;
use pgrx::pg_sys::Oid;
use pgrx::pg_sys::panic::ErrorReport;
use std::collections::{BTreeMap, HashMap};

/// The objects that the names of one attachment have had in this transaction.
#[derive(Clone, Default)]
pub struct NameHistory {
    tables: HashMap<RelationName, Oid>,
    columns: HashMap<(Oid, String), Vec<i16>>,
    expressions: HashMap<String, Expression>,
}

/// The objects that an attachment uses now.
#[derive(Clone, Default)]
pub struct UsedObjects {
    pub relations: Vec<Oid>,
    pub columns: Vec<(Oid, i16)>,
    pub expressions: Vec<String>,
    /// The dropped columns to which the attachment gave a property.
    pub dropped: Vec<String>,
    /// An expression casts an enum to text. This is known only if expressions were parsed.
    pub reads_labels: bool,
    /// The number of names without an object.
    pub missing: usize,
}

pub struct NameResolver<'a> {
    /// The attachment's table when the argument was written.
    pub then: &'a Table,
    pub now: &'a Table,
    /// Parsing an expression briefly locks its tables. If this is false, expressions are only listed.
    parses: bool,
    history: &'a mut NameHistory,
    /// The create call is running, and has yet to make the engine's own relations.
    pub is_creating: bool,
    pub uses: UsedObjects,
    /// An error for each name without an object.
    pub errors: Vec<ErrorReport>,
}

impl<'a> NameResolver<'a> {
    pub fn following(
        then: &'a Table,
        now: &'a Table,
        history: &'a mut NameHistory,
    ) -> NameResolver<'a> {
        NameResolver {
            then,
            now,
            parses: true,
            history,
            is_creating: false,
            uses: UsedObjects::default(),
            errors: Vec::new(),
        }
    }

    /// Returns a resolver that lists expressions without parsing them, and so takes no lock.
    pub fn listing(table: &'a Table, history: &'a mut NameHistory) -> NameResolver<'a> {
        NameResolver {
            parses: false,
            ..NameResolver::following(table, table, history)
        }
    }

    /// Returns the table that a name stands for. A table that was itself renamed keeps its partners: their former names
    /// belong to the partners of its successor.
    pub fn optional_table(&mut self, name: &RelationName) -> Option<Table> {
        let known = self.history.tables.get(name).copied().and_then(Table::of);
        let named = name.find_table().and_then(Table::of);
        let found = if self.then.name == self.now.name {
            named.or(known)
        } else {
            known.or(named)
        }?;
        self.history.tables.insert(name.clone(), found.oid);
        self.uses.relations.push(found.oid);
        Some(found)
    }

    fn table(&mut self, name: &RelationName) -> Option<Table> {
        let found = self.optional_table(name);
        if found.is_none() {
            self.add_missing(errors::no_table(&name.to_string()));
        }
        found
    }

    /// Follows a table that is written as in SQL.
    pub fn qualified_table(&mut self, name: &mut String) -> Option<Oid> {
        let table = self.table(&RelationName::parse(name)?)?;
        *name = table.name.to_string();
        Some(table.oid)
    }

    /// Follows a table whose schema is left out while it is that of the attachment's table.
    pub fn table_in_schema(
        &mut self,
        schema: &mut Option<String>,
        relation: &mut String,
    ) -> Option<Oid> {
        let Table { oid, name, .. } = self.table(&self.then.name_in_schema(schema, relation))?;
        *relation = name.relation;
        *schema = (name.schema != self.now.name.schema).then_some(name.schema);
        Some(oid)
    }

    /// Notes a relation that an engine made, whose name is fixed.
    pub fn fixed_relation(&mut self, name: &RelationName, found: Option<Oid>) {
        match found {
            Some(oid) => self.uses.relations.push(oid),
            None if self.is_creating => (),
            None => self.add_missing(errors::no_relation(&name.to_string())),
        }
    }

    pub fn side_tables(&mut self, sides: &[String]) {
        for side in sides {
            let name = self.now.name_in_schema(&None, side);
            let bound = || side_table::find(self.now.oid, side).map(|side| side.oid);
            self.fixed_relation(&name, name.find().or_else(bound));
        }
    }

    /// Follows a column that the engine needs in its own table.
    pub fn own_column(&mut self, name: &mut String) {
        self.column(Some(self.now.oid), name);
    }

    /// Follows a column that the engine needs. A missing table has been noted already.
    pub fn column(&mut self, table: Option<Oid>, name: &mut String) {
        let Some(table) = table else { return };
        let Some(present) = self.current_column_names(table, name).pop() else {
            return self.add_missing_column(table, name);
        };
        let number = lookup::column_number(table, &present);
        self.uses.columns.extend(number.map(|one| (table, one)));
        *name = present;
    }

    /// Follows the needed columns that are the keys of a map.
    pub fn column_keys<V>(&mut self, table: Option<Oid>, map: &mut BTreeMap<String, V>) {
        for (mut name, value) in std::mem::take(map) {
            self.column(table, &mut name);
            map.insert(name, value);
        }
    }

    /// Follows a list that gives columns a property. A renamed column keeps it, a new column of the same name gets it,
    /// and a dropped column leaves the others in force.
    pub fn marked_columns(&mut self, list: &mut Vec<String>) {
        for name in std::mem::take(list) {
            for present in self.current_marked_names(&name) {
                if !list.contains(&present) {
                    list.push(present);
                }
            }
        }
    }

    /// As [`NameResolver::marked_columns`], for the keys of a map.
    pub fn marked_column_keys<V: Clone>(&mut self, map: &mut BTreeMap<String, V>) {
        for (name, value) in std::mem::take(map) {
            for present in self.current_marked_names(&name) {
                if present == name || !map.contains_key(&present) {
                    map.insert(present, value.clone());
                }
            }
        }
    }

    fn current_marked_names(&mut self, name: &str) -> Vec<String> {
        let current = self.current_column_names(self.now.oid, name);
        if current.is_empty() && !self.uses.dropped.iter().any(|known| known == name) {
            self.uses.dropped.push(name.to_owned());
        }
        current
    }

    /// Checks whether a column of the attachment's table has this name, or has had it in this transaction.
    pub fn has_known(&self, name: &str) -> bool {
        let table = self.now.oid;
        lookup::column_number(table, name).is_some()
            || self.history.columns.contains_key(&(table, name.to_owned()))
    }

    /// Returns the present names of all columns that had this name, the latest last. Returns the name itself if no column
    /// is known to have had it.
    fn current_column_names(&mut self, table: Oid, name: &str) -> Vec<String> {
        let key = (table, name.to_owned());
        let numbers = self.history.columns.entry(key).or_default();
        if let Some(number) = lookup::column_number(table, name) {
            numbers.retain(|other| *other != number);
            numbers.push(number);
        }
        if numbers.is_empty() {
            self.add_missing_column(table, name);
            return vec![name.to_owned()];
        }
        let present = |number: &i16| lookup::column_name(table, *number);
        numbers.iter().filter_map(present).collect()
    }

    fn add_missing(&mut self, error: ErrorReport) {
        self.uses.missing += 1;
        self.errors.push(error);
    }

    fn add_missing_column(&mut self, table: Oid, column: &str) {
        let table = RelationName::of(table).unwrap_or_default().to_string();
        self.add_missing(error::undefined_column(&table, column));
    }

    /// Gives an expression over the table the present names of its columns, labels, types, functions and tables.
    pub fn expression(&mut self, sql: &mut String) {
        self.uses.expressions.push(sql.clone());
        if !self.parses {
            return;
        }
        let table = self.now;
        let known = self.history.expressions.get(sql);
        // Without the column, `t.count` still parses, as a function of the whole row.
        let reads_row = |expression: &Expression| expression.columns.contains(&0);
        let kept = parse_expression(table, || sql.clone()).and_then(|mut found| {
            if reads_row(&found) && known.is_some_and(|known| !reads_row(known)) {
                return Err("one of its columns does not exist".to_owned());
            }
            found.sql.clone_from(sql);
            Ok(found)
        });
        let renamed = |known: &Expression| {
            parse_expression(table, || known.with_present_names(table.oid)).ok()
        };
        match kept.or_else(|reason| known.and_then(renamed).ok_or(reason)) {
            Ok(found) => {
                let columns = found.columns.iter().map(|number| (table.oid, *number));
                self.uses.columns.extend(columns);
                self.uses.reads_labels |= !found.labels.cast_enums.is_empty();
                let former = std::mem::replace(sql, found.sql.clone());
                self.history.expressions.insert(former, found);
            }
            Err(reason) => self.add_missing(errors::invalid_expression(sql, &reason)),
        }
    }
}

/// Parses a stored expression as the table's owner, because constants can run the owner's code. Keeps no lock.
pub fn parse_expression(table: &Table, sql: impl FnOnce() -> String) -> Result<Expression, String> {
    let resolve = || Expression::resolve(&sql(), &catalog::open(table.oid));
    attempt_unless_locked(|| run_and_roll_back(|| as_owner(table.owner, resolve)))
}
