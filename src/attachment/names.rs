//! Resolves the table names, column names and expressions in a trigger's argument, and updates them
//! after a rename. An attachment is one feature configured on one table, such as a rollup, stored
//! as the JSON argument of its triggers.
//!
//! Suppose that a rollup stores the column name `post_id`. Before a migration, [`NameHistory`]
//! records that column's number. After `RENAME post_id TO old_id`, the name no longer resolves, so
//! the number yields `old_id`. If the same transaction then adds a new `post_id`, the original name
//! resolves again, and the rollup uses the new column.
//!
//! A *marked* column is one to which a feature only gives a property, such as being immutable.
//! Unlike a required column, it may be dropped.
//!
//! Preferring the name is wrong if its new holder has a purpose of its own, as when `user_id`
//! becomes `author_id` and then `owner_id` becomes `user_id`. Each [`ObjectRole`] is recorded, so
//! that such a migration can be rejected.

use super::table::Table;
use crate::error::{self, ErrorReport, attachment as errors};
use crate::pg::catalog::lookup::{self, RelationName};
use crate::pg::catalog::{self, side_table};
use crate::pg::owner_rights::as_owner;
use crate::pg::transaction::subtransaction::{attempt_unless_locked, run_and_roll_back};
use crate::pg::trees::comparisons::FragileComparison;
use crate::pg::trees::expression::Expression;
use pgrx::pg_sys::Oid;
use serde::Serialize;
use std::collections::{BTreeMap, HashMap};

/// The tables, column numbers and parsed expressions to which one attachment's stored names have
/// resolved in this transaction.
#[derive(Clone, Default)]
pub struct NameHistory {
    tables: HashMap<RelationName, Oid>,
    columns: HashMap<(Oid, String), Vec<i16>>,
    expressions: HashMap<String, Expression>,
}

/// What an attachment uses a table or column for.
#[derive(Clone, PartialEq)]
pub struct ObjectRole {
    /// The table, and the column's number or 0 for the table itself.
    pub object: (Oid, i16),
    /// The stored name of a required table or column, or the property of a marked column.
    pub role: String,
}

/// Checks whether `table` has a column `name` for which `is_used` is false. For the previous name
/// of a column that a feature still uses, this means that another column has replaced it.
pub fn is_replaced(table: Oid, name: &str, is_used: impl FnOnce((Oid, i16)) -> bool) -> bool {
    lookup::column_number(table, name).is_some_and(|number| !is_used((table, number)))
}

/// The objects that an attachment uses now.
#[derive(Clone, Default)]
pub struct UsedObjects {
    pub relations: Vec<Oid>,
    pub columns: Vec<(Oid, i16)>,
    pub expressions: Vec<String>,
    pub roles: Vec<ObjectRole>,
    /// The marked columns that this transaction has dropped.
    pub dropped: Vec<String>,
    /// An expression casts an enum to text, so renaming a label can change its result. Always false
    /// after [`NameResolver::listing`], which parses no expressions.
    pub reads_labels: bool,
    /// The comparisons in the expressions that do not mean what their author wrote.
    pub changed_comparisons: Vec<FragileComparison>,
    /// The number of stored names and expressions that could not be resolved.
    pub missing: usize,
}

pub struct NameResolver<'a> {
    /// The attachment's table, with the name that it had when the argument was written.
    pub then: &'a Table,
    pub now: &'a Table,
    /// Parsing an expression briefly locks its tables. If this is false, expressions are only
    /// listed.
    parses: bool,
    history: &'a mut NameHistory,
    /// The feature is being created, so it is no error that its internal tables are still missing.
    pub is_creating: bool,
    pub uses: UsedObjects,
    /// An error for each stored name or expression that could not be resolved.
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

    /// Returns the table that has this name, or else the one that had it earlier in the
    /// transaction.
    ///
    /// The preference is reversed if the attachment's own table was renamed. When `likes` and
    /// `posts` are both replaced by copies, the rollup on `likes_old` must keep updating
    /// `posts_old`.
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
        self.note_role((found.oid, 0), name.to_string());
        Some(found)
    }

    fn table(&mut self, name: &RelationName) -> Option<Table> {
        let found = self.optional_table(name);
        if found.is_none() {
            self.add_missing(errors::no_table(&name.to_string()));
        }
        found
    }

    /// Resolves and updates a required table's name, which is qualified and quoted as in SQL.
    pub fn qualified_table(&mut self, name: &mut String) -> Option<Oid> {
        let table = self.table(&RelationName::parse(name)?)?;
        *name = table.name.to_string();
        Some(table.oid)
    }

    /// Resolves and updates a required table's name. `schema` is `None` for the schema of the
    /// attachment's table, both before and after the call.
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

    /// Records the use of a feature's internal relation, such as `audit_log_seal`, whose renames
    /// are not tracked. If it was not `found`, that is an error unless the feature is still being
    /// created.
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

    /// Resolves and updates the name of a required column of the attachment's table.
    pub fn own_column(&mut self, name: &mut String) {
        self.column(Some(self.now.oid), name);
    }

    /// Resolves and updates the name of a required column. Does nothing if `table` is `None`,
    /// because the missing table has already been reported.
    pub fn column(&mut self, table: Option<Oid>, name: &mut String) {
        let Some(table) = table else { return };
        let Some(present) = self.current_column_names(table, name).pop() else {
            return self.add_missing_column(table, name);
        };
        if let Some(number) = lookup::column_number(table, &present) {
            self.uses.columns.push((table, number));
            self.note_role((table, number), name.clone());
        }
        *name = present;
    }

    fn note_role(&mut self, object: (Oid, i16), role: String) {
        self.uses.roles.push(ObjectRole { object, role });
    }

    /// Records that the marked column `name` has the property `role`, such as `immutable`.
    pub fn note_mark(&mut self, name: &str, role: &str) {
        let table = self.now.oid;
        if let Some(number) = lookup::column_number(table, name) {
            self.note_role((table, number), role.to_owned());
        }
    }

    /// Resolves and updates the keys of `map`, which are names of required columns.
    pub fn column_keys<V>(&mut self, table: Option<Oid>, map: &mut BTreeMap<String, V>) {
        for (mut name, value) in std::mem::take(map) {
            self.column(table, &mut name);
            map.insert(name, value);
        }
    }

    /// Updates a list of marked columns. A renamed column stays in the list under its new name, a
    /// new column with the old name is listed too, and a dropped column is removed.
    pub fn marked_columns(&mut self, list: &mut Vec<String>) {
        for name in std::mem::take(list) {
            for present in self.current_marked_names(&name) {
                if !list.contains(&present) {
                    list.push(present);
                }
            }
        }
    }

    /// Updates a map whose keys are marked columns. A renamed column keeps its value, a new column
    /// with the old name gets a copy, and a dropped column is removed.
    pub fn marked_column_keys<V: Clone + Serialize>(&mut self, map: &mut BTreeMap<String, V>) {
        for (name, value) in std::mem::take(map) {
            self.note_mark(&name, &serde_json::json!(value).to_string());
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

    /// Returns the columns that have taken the name of a dropped or renamed marked column. Also
    /// suppresses the notice on dropped columns, because the feature remembers their names.
    pub fn heirs(&mut self, name: &str) -> Vec<String> {
        let heirs = if self.has_known(name) {
            self.current_marked_names(name)
        } else {
            Vec::new()
        };
        self.uses.dropped.retain(|dropped| dropped != name);
        heirs
    }

    /// Checks whether a column of the attachment's table has this name, or the [`NameHistory`] has
    /// it from an earlier lookup.
    pub fn has_known(&self, name: &str) -> bool {
        let table = self.now.oid;
        lookup::column_number(table, name).is_some()
            || self.history.columns.contains_key(&(table, name.to_owned()))
    }

    /// Returns the current names of the remaining columns to which `name` resolves or has resolved
    /// in the [`NameHistory`], with its most recent holder last. If it has never resolved, records
    /// an error and returns `name`.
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

    /// Updates an SQL expression over the attachment's table after a column, enum label, type,
    /// function or table was renamed. Records an error if the expression is no longer valid.
    pub fn expression(&mut self, sql: &mut String) {
        self.uses.expressions.push(sql.clone());
        if !self.parses {
            return;
        }

        let table = self.now;
        let known = self.history.expressions.get(sql);
        // Keep the text if it still parses. But if the column `count` was renamed or dropped,
        // `t.count` parses as `count(t)`. So a new whole-row reference counts as a failure.
        let reads_row = |expression: &Expression| expression.columns.contains(&0);
        let kept = parse_expression(table, || sql.clone()).and_then(|mut found| {
            if reads_row(&found) && known.is_some_and(|known| !reads_row(known)) {
                return Err("one of its columns does not exist".to_owned());
            }
            found.sql.clone_from(sql);
            Ok(found)
        });

        for number in kept.iter().flat_map(|kept| &kept.columns) {
            if let Some(role) = lookup::column_name(table.oid, *number) {
                let object = (table.oid, *number);
                self.uses.roles.push(ObjectRole { object, role });
            }
        }

        // If the text no longer parses, print its earlier parse tree, which yields the current
        // names. That adds explicit casts, which must not make a changed comparison look intended.
        let renamed = |known: &Expression| {
            let found = parse_expression(table, || known.with_present_names(table.oid)).ok()?;
            let hides_change =
                known.changed_comparison().is_some() && found.changed_comparison().is_none();
            (!hides_change).then_some(found)
        };
        match kept.or_else(|reason| known.and_then(renamed).ok_or(reason)) {
            Ok(found) => {
                let columns = found.columns.iter().map(|number| (table.oid, *number));
                self.uses.columns.extend(columns);
                self.uses
                    .changed_comparisons
                    .extend(found.changed_comparison());
                self.uses.reads_labels |= !found.labels.cast_enums.is_empty();
                let former = std::mem::replace(sql, found.sql.clone());
                self.history.expressions.insert(former, found);
            }
            Err(reason) => {
                let [sql, reason] = [sql.as_str(), &reason].map(without_alias);
                self.add_missing(errors::invalid_expression(&sql, &reason))
            }
        }
    }
}

/// Turns `t.approved` into `approved` for a message, because the user never wrote that alias.
fn without_alias(text: &str) -> String {
    let words = text.split_inclusive([' ', '(', '[']);
    words
        .map(|word| word.strip_prefix("t.").unwrap_or(word))
        .collect()
}

/// Parses a stored expression as the table's owner, because constants can run the owner's code.
/// Keeps no lock.
pub fn parse_expression(table: &Table, sql: impl FnOnce() -> String) -> Result<Expression, String> {
    let resolve = || Expression::resolve(&sql(), &catalog::open(table.oid));
    attempt_unless_locked(|| run_and_roll_back(|| as_owner(table.owner, resolve)))
}
