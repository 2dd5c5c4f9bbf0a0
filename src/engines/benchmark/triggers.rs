//! Creates, finds and drops the triggers of a benchmark. They run [`super::report`].

use super::consent;
use super::name::{Name, TABLES};
use super::spec::{self, Holds};
use crate::attachment::argument;
use crate::error;
use crate::pg::catalog::{self, quote_ident, quote_literal, run};
use pgrx::{PgRelation, pg_sys};

/// A table whose changes the benchmark follows.
pub struct Watched {
    pub owner: pg_sys::Oid,
    pub schema: String,
    /// The qualified name.
    pub table: String,
    /// The table and its partitions, if it is partitioned.
    tree: Vec<String>,
    /// The column with the person's id.
    subject: String,
    holds: Holds,
}

impl Watched {
    pub fn new(table: &PgRelation, subject: &str, holds: Holds) -> Watched {
        let tree = "SELECT relid::text FROM pg_partition_tree($1) ORDER BY level, relid";
        Watched {
            owner: catalog::owner(table),
            schema: table.namespace().to_owned(),
            table: catalog::qualified_name(table),
            tree: catalog::values(tree, &[table.oid().into()]),
            subject: subject.to_owned(),
            holds,
        }
    }
}

pub struct Trigger {
    pub benchmark: Name,
    table: String,
    name: String,
    spec: spec::Benchmark,
    is_enabled: bool,
}

/// Returns the triggers of all benchmarks.
pub fn all() -> Vec<Trigger> {
    catalog::rows(
        "SELECT t.tgargs, t.tgrelid::regclass::text, t.tgname::text, t.tgenabled IN ('O', 'A'), n.nspname::text
         FROM pg_trigger t JOIN pg_class c ON c.oid = t.tgrelid JOIN pg_namespace n ON n.oid = c.relnamespace
         WHERE t.tgparentid = 0 AND t.tgfoid = 'community_core.benchmark_changed()'::regprocedure",
        &[],
        |row| {
            let (table, name): (String, String) = (row.get(2)?.unwrap_or_default(), row.get(3)?.unwrap_or_default());
            let arguments = catalog::trigger_arguments(row.get(1)?.unwrap_or_default());
            let spec: spec::Benchmark = argument::read(&name, &table, &arguments);
            let schema = spec.schema.clone().or(row.get(5)?).unwrap_or_default();
            Ok(Trigger { benchmark: Name { schema, table: spec.name.clone() }, spec, is_enabled: row.get(4)? == Some(true), table, name })
        },
    )
}

/// Returns the columns of a consent table, under the names that the triggers of its benchmarks know.
pub fn consent_columns(table: &PgRelation) -> consent::Columns {
    let (name, triggers) = (catalog::qualified_name(table), all());
    let trigger = triggers
        .iter()
        .find(|one| one.table == name && one.spec.holds == Holds::Consent);
    consent::Columns::of(table, trigger.map(|one| &one.spec))
}

/// Creates the triggers on the tables, and drops those on tables that are watched no longer. Returns true if a trigger
/// was missing, disabled or about another column.
pub fn create(category: &str, consent: &consent::Columns, name: &Name, tables: &[Watched]) -> bool {
    let existing = all();
    let mut missing = false;
    for watched in tables {
        // A partition may lie in another schema.
        let is_home = watched.schema == name.schema && watched.tree.is_empty();
        let is_consent_table = watched.table == tables[0].table;
        let side_tables = TABLES.iter().filter(|_| is_home && is_consent_table);
        let renamed = |column: &str, default: &str| {
            (is_consent_table && column != default).then(|| column.to_owned())
        };
        let arguments = quote_literal(&argument::write(&spec::Benchmark {
            schema: (!is_home).then(|| name.schema.clone()),
            name: name.table.clone(),
            subject: watched.subject.clone(),
            holds: watched.holds,
            category: category.to_owned(),
            side_tables: side_tables
                .map(|part| format!("{}_{part}", name.table))
                .collect(),
            category_column: renamed(&consent.category, "category"),
            enabled_column: renamed(&consent.enabled, "enabled"),
        }));
        let own = ["insert", "update", "delete", "truncate"].map(|event| (&watched.table, event));
        // Partitions inherit row triggers only.
        let partitions = watched.tree.iter().skip(1).map(|table| (table, "truncate"));
        for (table, event) in own.into_iter().chain(partitions) {
            let level = match event {
                "truncate" => "STATEMENT",
                _ => "ROW",
            };
            let trigger = format!("benchmark_{}_{event}", name.table);
            let old = existing
                .iter()
                .find(|old| old.table == *table && old.name == trigger);
            if old.is_some_and(|old| old.benchmark != *name) {
                error::raise(error::benchmark::name_is_taken(&name.table, table));
            }
            missing |=
                !old.is_some_and(|old| old.is_enabled && old.spec.subject == watched.subject);
            run(&format!(
                "CREATE OR REPLACE TRIGGER {} AFTER {event} ON {table} FOR EACH {level}
                 EXECUTE FUNCTION community_core.benchmark_changed({arguments})",
                quote_ident(&trigger)
            ));
        }
    }
    drop_all(name, |table| {
        let has = |one: &Watched| one.table == *table || one.tree.contains(table);
        !tables.iter().any(has)
    });
    missing
}

/// Drops the triggers on the tables for which `is_obsolete` holds.
pub fn drop_all(name: &Name, is_obsolete: impl Fn(&String) -> bool) {
    let triggers = all()
        .into_iter()
        .filter(|trigger| trigger.benchmark == *name);
    for Trigger { table, name, .. } in triggers.filter(|trigger| is_obsolete(&trigger.table)) {
        run(&format!("DROP TRIGGER {} ON {table}", quote_ident(&name)));
    }
}
