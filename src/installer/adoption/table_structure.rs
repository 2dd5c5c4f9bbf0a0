//! Finds the application's existing tables whose structure prevents a module from using them, such
//! as a partitioned `audit_logs` or a `profiles` with another primary key.

use super::dangers::NewAdoption;
use super::finding::{InstallEffect, InstallFinding};
use crate::attachment::table::Table;
use crate::attachment::trigger_text::TriggerText;
use crate::engines::rollup::spec::{CHILD, PARENT};
use crate::installer::compare::describe::FactKey;
use crate::installer::compare::difference::Difference;
use crate::installer::compare::facts::DefaultFact;
use crate::installer::compare::kind::ObjectKind;
use crate::installer::compare::rollup_list;
use crate::installer::compare::sql_names::mentions;
use crate::pg::catalog::{self, lookup};
use crate::pg::query;
use pgrx::PgSqlErrorCode::*;

/// A table with a trigger that calls `LOG` is an audit log, and one that calls `CHOICES` stores
/// mutual choices. Neither may use partitioning or inheritance.
const LOG: &str = "audit_append";
const CHOICES: &str = "maintain_mutual_choice";

/// Returns the columns of table $1's partition key. An expression is returned as `an expression`,
/// which matches no column, so every new unique key on such a table is reported as a conflict.
const PARTITION_KEY: &str = "
SELECT coalesce(a.attname::text, 'an expression') FROM pg_partitioned_table p CROSS JOIN unnest(p.partattrs::int2[]) AS k (number)
LEFT JOIN pg_attribute a ON (a.attrelid, a.attnum) = (p.partrelid, k.number) WHERE p.partrelid = $1";

impl NewAdoption<'_> {
    /// Reports unsuitable storage, primary keys, partition keys and counter columns. `new` lists
    /// the constraints, indexes and other objects that the module adds to the tables.
    pub fn structure_obstacles(&self, new: &[Difference]) -> Vec<InstallFinding> {
        let mut findings = Vec::new();
        for name in self.tables {
            let Some(table) = catalog::find(self.schema, name).and_then(Table::of) else {
                continue;
            };
            let reasons = [
                self.unfit_storage(name, &table),
                self.other_primary_key(name, new),
                unfit_partition_key(name, &table, new),
            ];
            findings.extend(reasons.into_iter().flatten().map(|reason| {
                let key = FactKey::of(ObjectKind::Table, name, "");
                InstallEffect::Stop(ERRCODE_INVALID_TABLE_DEFINITION)
                    .of(&key, format!("table {name} {reason}"))
            }));
        }

        let counters = rollup_list::columns(self.expected);
        findings.extend(counters.iter().filter_map(|key| self.unfit_counter(key)));
        findings
    }

    /// If an existing table becomes an append-only audit log, reports its foreign keys with an
    /// action such as ON DELETE SET NULL, which would change its rows. Excludes keys whose names
    /// appear in the module's SQL (`topics`), because that SQL drops them.
    pub fn keys_that_write_logs(&self, topics: &str) -> Vec<InstallFinding> {
        let is_log = |table: &String| {
            self.expected
                .of_kind(ObjectKind::Trigger)
                .any(|(key, text)| {
                    key.relation == *table
                        && TriggerText::parse(text).is_some_and(|call| call.function == LOG)
                })
        };
        let writes = |(key, text): &&(FactKey, String)| {
            text.starts_with("FOREIGN KEY")
                && (text.contains(" CASCADE") || text.contains(" SET "))
                && self.tables.contains(&key.relation)
                && is_log(&key.relation)
                && !mentions(topics, &key.name)
        };

        let obstacle = |(key, _): &(FactKey, String)| {
            let name = &key.name;
            let table = &key.relation;
            let detail =
                format!("foreign key {name} would change or delete entries of the log {table}");
            InstallEffect::Stop(ERRCODE_INVALID_TABLE_DEFINITION).of(key, detail)
        };
        self.found
            .of_kind(ObjectKind::Constraint)
            .filter(writes)
            .map(obstacle)
            .collect()
    }

    fn unfit_storage(&self, name: &str, table: &Table) -> Option<String> {
        let triggers = self.expected.of_kind(ObjectKind::Trigger);
        let triggers: Vec<_> = triggers.filter(|(key, _)| key.relation == name).collect();
        let calls = |function| {
            let mut calls = triggers
                .iter()
                .filter_map(|(_, text)| TriggerText::parse(text));
            calls.any(|call| call.function == function)
        };
        let is_counted = calls(CHILD) || calls(PARENT);
        let must_be_one = calls(LOG) || calls(CHOICES);

        let shape = if table.inherits() && (must_be_one || is_counted) {
            "takes part in table inheritance"
        } else if must_be_one && (table.has_parent_table() || lookup::is_partitioned(table.oid)) {
            "is partitioned or a partition"
        } else if !table.survives_a_crash() && (calls(LOG) || self.is_referenced(name, "")) {
            "is unlogged"
        } else {
            return None;
        };
        Some(format!("{shape}, and the module needs an ordinary table"))
    }

    /// Reports a primary key that differs from the module's, such as `(user_id)` instead of `(id)`.
    /// One with the module's constraint name is accepted, because no second key is then added,
    /// unless a foreign key of the module references `(id)` and that column is not unique.
    fn other_primary_key(&self, name: &str, new: &[Difference]) -> Option<String> {
        let is_primary = |(key, text): &&(FactKey, String)| {
            key.relation == name && text.starts_with("PRIMARY KEY")
        };
        let (key, wanted) = self
            .expected
            .of_kind(ObjectKind::Constraint)
            .find(is_primary)?;
        let (_, found) = self
            .found
            .of_kind(ObjectKind::Constraint)
            .find(is_primary)?;

        let columns = wanted.strip_prefix("PRIMARY KEY ")?;
        let is_unique = self.found.facts.iter().any(|(key, text)| {
            key.relation == name
                && (text.contains("UNIQUE") || text.starts_with("PRIMARY KEY"))
                && text.contains(columns)
        });
        let is_added = new.iter().any(|rule| rule.key == *key);
        (is_added || !is_unique && self.is_referenced(name, columns))
            .then(|| format!("has {found}, and the module needs {wanted}"))
    }

    /// Checks whether a foreign key of the module references `columns`, such as `(id)`, of the
    /// table `name`. If `columns` is empty, checks whether any other table references that table.
    fn is_referenced(&self, name: &str, columns: &str) -> bool {
        let columns = columns.strip_prefix('(').unwrap_or_default();
        let reference = format!(" REFERENCES {name}({columns}");
        let mut constraints = self.expected.of_kind(ObjectKind::Constraint);
        constraints.any(|(key, text)| {
            text.contains(&reference) && (key.relation != name || !columns.is_empty())
        })
    }

    fn unfit_counter(&self, column: &FactKey) -> Option<InstallFinding> {
        let key = column.as_kind(ObjectKind::Default);
        let found = self.found.get(&key)?;
        let is_other_number = found.parse::<f64>().is_ok_and(|start| start != 0.0);
        let reason = if DefaultFact::decode(found).is_generated() {
            "is generated"
        } else if is_other_number && self.expected.get(&key) == Some("0") {
            "does not start at 0"
        } else {
            return None;
        };

        let name = &column.name;
        let table = &column.relation;
        let detail = format!("column {name} of table {table} {reason}, and a counter needs it");
        (self.tables.contains(table))
            .then(|| InstallEffect::Stop(ERRCODE_INVALID_PARAMETER_VALUE).of(&key, detail))
    }
}

/// Reports a new unique or primary key that lacks a column of the table's partition key, which
/// PostgreSQL would reject.
fn unfit_partition_key(name: &str, table: &Table, new: &[Difference]) -> Option<String> {
    let columns = query::values::<String>(PARTITION_KEY, &[table.oid.into()]);
    let rules = new.iter().filter(|rule| rule.key.relation == name);
    let mut keys = rules
        .filter_map(|rule| rule.expected.as_deref())
        .filter(|text| text.contains("UNIQUE") || text.starts_with("PRIMARY KEY"));
    let key = keys.find(|text| !columns.iter().all(|column| mentions(text, column)))?;
    Some(format!(
        "is partitioned by {}, which the module's key lacks: {key}",
        columns.join(", ")
    ))
}
