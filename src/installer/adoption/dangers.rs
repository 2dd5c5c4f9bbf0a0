//! Warns of the side effects when a module *adopts* the application's existing tables: writes that
//! begin to fail, overwritten values, and rows exposed to the app roles `anon` and `authenticated`.

use super::finding::{InstallEffect, InstallFinding};
use super::moved_columns::{MOVED_COLUMNS, MovedColumn};
use super::obstacles::count;
use super::roles;
use super::table_access::own_columns;
use super::usage::TableUsage;
use crate::installer::compare::describe::{FactKey, SchemaDescription};
use crate::installer::compare::difference::Difference;
use crate::installer::compare::facts::{Grant, admits_app_role};
use crate::installer::compare::kind::ObjectKind;
use crate::installer::compare::rollup_list;
use crate::installer::compare::sql_names::mentions;
use crate::pg::catalog::{self, quote_ident, unpinned};
use std::collections::HashSet;

/// The tables that this installation adopts, with the module's definition (`expected`) and the
/// schema's current objects (`found`).
pub struct NewAdoption<'a> {
    pub schema: &'a str,
    pub tables: &'a [String],
    pub withheld: &'a HashSet<FactKey>,
    pub expected: &'a SchemaDescription,
    pub found: &'a SchemaDescription,
    pub before: &'a SchemaDescription,
}

impl NewAdoption<'_> {
    /// Returns the warnings for the adopted tables. `new` lists the constraints, indexes and other
    /// objects that the module adds to them.
    pub fn dangers(&self, new: &[Difference]) -> Vec<InstallFinding> {
        let theirs = self
            .found
            .facts
            .iter()
            .filter(|(key, _)| self.tables.contains(&key.relation));
        let theirs = theirs.filter_map(|(key, definition)| {
            let detail = match key.kind {
                ObjectKind::NotNull => self.required_column(key),
                ObjectKind::Policy => self.open_policy(key, definition),
                ObjectKind::Table => self.open_table(key),
                _ => None,
            };
            Some(InstallEffect::Warn.of(key, detail?))
        });

        let rules = new
            .iter()
            .filter_map(|rule| Some(InstallEffect::Warn.of(&rule.key, self.new_rule(rule)?)));

        theirs
            .chain(rules)
            .chain(self.recounted())
            .chain(self.moved())
            .chain(
                self.tables
                    .iter()
                    .flat_map(|table| self.unpinned_triggers(table)),
            )
            .chain(
                self.tables
                    .iter()
                    .filter_map(|table| roles::warning(self.usage(table))),
            )
            .collect()
    }

    pub(super) fn usage<'a>(&'a self, table: &'a str) -> TableUsage<'a> {
        TableUsage {
            schema: self.schema,
            table,
            definition: self.expected,
            before: self.before,
        }
    }

    fn unpinned_triggers(&self, table: &str) -> Vec<InstallFinding> {
        let Some(oid) = catalog::find(self.schema, table) else {
            return Vec::new();
        };
        let triggers = self.usage(table).unpinned_triggers(oid, unpinned::find_all);
        let warnings = triggers.into_iter().map(|found| {
            InstallEffect::Warn.of(
                &FactKey::of(ObjectKind::Trigger, table, &found.trigger),
                found.to_string(),
            )
        });

        // Do not warn of an application's trigger that the module replaces, such as
        // `audit_customers`. During `plan_module()` it is still in the catalog, but `found` already
        // describes the schema without it.
        warnings
            .filter(|warning| self.found.get(&warning.key).is_some())
            .collect()
    }

    fn is_granted(&self, table: &str) -> bool {
        let mut grants = self.found.of_kind(ObjectKind::Grant);
        grants.any(|(key, _)| key.relation == table && Grant::decode(&key.name).is_for_app_role())
    }

    fn required_column(&self, key: &FactKey) -> Option<String> {
        let is_unknown = self
            .expected
            .get(&key.as_kind(ObjectKind::Column))
            .is_none();
        let is_filled = self.found.get(&key.as_kind(ObjectKind::Default)).is_some();
        (is_unknown && !is_filled && self.usage(&key.relation).is_inserted()).then(|| {
            format!(
                "column {} of table {} is NOT NULL without a default, so the module's triggers and functions cannot insert rows",
                key.name, key.relation
            )
        })
    }

    /// Checks whether the table gets a permissive policy of the module for an app role.
    fn has_policies(&self, table: &str) -> bool {
        let mut policies = self.expected.of_kind(ObjectKind::Policy);
        policies.any(|(key, text)| {
            key.relation == table && admits_app_role(text) && !self.withheld.contains(key)
        })
    }

    /// Checks whether the module's policies hide rows by a column that it adds to a table without
    /// columns of the application, such as `is_public`. The application's policies ignore it.
    fn hides_by_added_column(&self, table: &str) -> bool {
        let usage = self.usage(table);
        let mut added = usage.columns();
        added.retain(|column| !usage.had_column(column));
        let mut policies = self.expected.of_kind(ObjectKind::Policy);
        own_columns(usage).is_empty()
            && policies.any(|(key, text)| {
                key.relation == table && added.iter().any(|column| mentions(text, column))
            })
    }

    fn open_policy(&self, key: &FactKey, definition: &str) -> Option<String> {
        let hides_rows =
            self.has_policies(&key.relation) || self.hides_by_added_column(&key.relation);
        (admits_app_role(definition) && hides_rows && self.expected.get(key).is_none()).then(|| {
            format!(
                "policy {} of table {} stays, and opens rows that the module's policies would hide or protect",
                key.name, key.relation
            )
        })
    }

    fn open_table(&self, key: &FactKey) -> Option<String> {
        let is_open = self
            .found
            .get(&key.as_kind(ObjectKind::RowSecurity))
            .is_none()
            && self.is_granted(&key.relation);
        (is_open && self.has_policies(&key.relation)).then(|| {
            format!(
                "app roles keep all rows of table {} through policies such as select_as_before, also those that the module would hide",
                key.relation
            )
        })
    }

    /// Returns a warning if a new constraint or unique index covers existing columns, or if a
    /// column becomes NOT NULL without a default. Either can reject the application's current
    /// writes.
    fn new_rule(&self, rule: &Difference) -> Option<String> {
        let key = &rule.key;
        let definition = rule.expected.as_deref()?;
        let name = &key.name;
        let table = &key.relation;
        let is_about_theirs = |text: &str| {
            let mut columns = self.found.of_kind(ObjectKind::Column);
            columns.any(|(column, _)| column.relation == *table && mentions(text, &column.name))
        };
        let own_columns = definition.split(" REFERENCES ").next()?;

        match key.kind {
            ObjectKind::Constraint if is_about_theirs(own_columns) => {}
            ObjectKind::Index
                if definition.starts_with("CREATE UNIQUE") && is_about_theirs(definition) => {}
            ObjectKind::NotNull
                if self
                    .expected
                    .get(&key.as_kind(ObjectKind::Default))
                    .is_none() =>
            {
                return Some(format!(
                    "column {name} of table {table} becomes NOT NULL, so your writes must fill it"
                ));
            }
            _ => return None,
        }

        Some(format!(
            "table {table} gets {} {name}, and your writes that violate it will fail: {definition}",
            key.kind
        ))
    }

    fn recounted(&self) -> Vec<InstallFinding> {
        let recount = |key: FactKey| {
            // Compare as text, because a rollup can have any type.
            let rows = self.rows_with(&key, "::text !~ '^[0.]+$'")?;
            let detail = format!(
                "column {} of table {} becomes a rollup, so its values in {rows} rows are replaced by a recount",
                key.name, key.relation
            );
            Some(InstallEffect::Overwrite.of(&key, detail))
        };
        rollup_list::columns(self.expected)
            .into_iter()
            // `sql/tenancy/05_sale_dates.sql` keeps these dates through the recount.
            .filter(|key| key.name != "last_purchase_date")
            .filter_map(recount)
            .collect()
    }

    fn moved(&self) -> Vec<InstallFinding> {
        let moved = |moved: MovedColumn| {
            let table = moved.table;
            let column = moved.column;
            let secrets = moved.store;
            let mut tables = self.expected.of_kind(ObjectKind::Table);
            tables.find(|(key, _)| key.relation == secrets)?;
            let key = FactKey::of(ObjectKind::Column, table, column);
            let rows = self.rows_with(&key, "::text <> '{}'")?;
            let detail = format!(
                "the values of column {column} in {rows} rows of table {table} move to table {secrets}"
            );
            Some(InstallEffect::Overwrite.of(&key, detail))
        };
        MOVED_COLUMNS.into_iter().filter_map(moved).collect()
    }

    /// Counts the rows of an adopted table whose column passes `test`. Returns `None`
    /// if there are none, or if the column does not exist.
    fn rows_with(&self, column: &FactKey, test: &str) -> Option<i64> {
        if self.found.get(column).is_none() || !self.tables.contains(&column.relation) {
            return None;
        }
        let table = quote_ident(&column.relation);
        let column = quote_ident(&column.name);
        count(
            self.schema,
            &format!("SELECT FROM {table} WHERE {column} {test}"),
        )
    }
}
