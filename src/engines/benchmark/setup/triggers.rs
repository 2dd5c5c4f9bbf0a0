//! Creates, finds and drops the triggers of a benchmark. They run [`crate::engines::benchmark::changes::report`].

use crate::attachment::check;
use crate::attachment::store::{self, Attachment};
use crate::engines::benchmark::consent;
use crate::engines::benchmark::name::{BenchmarkName, TABLES};
use crate::engines::benchmark::spec::{Benchmark, Holds};
use crate::error;
use crate::pg::catalog;
use pgrx::{PgRelation, pg_sys};

/// Why a benchmark is created.
#[derive(Clone, Copy, PartialEq)]
pub enum CreatePurpose {
    Publish,
    /// The caller rolls the benchmark back. It gets no triggers, because creating them would block writers.
    DryRun,
}

/// A table whose changes the benchmark follows.
pub struct Watched {
    pub oid: pg_sys::Oid,
    pub schema: String,
    /// The qualified name.
    pub table: String,
    is_partitioned: bool,
    /// The column with the person's id.
    pub subject: String,
    holds: Holds,
}

impl Watched {
    pub fn new(table: &PgRelation, subject: &str, holds: Holds) -> Watched {
        Watched {
            oid: table.oid(),
            schema: table.namespace().to_owned(),
            table: catalog::qualified_name(table),
            is_partitioned: table.is_partitioned_table(),
            subject: subject.to_owned(),
            holds,
        }
    }
}

/// Returns the benchmark that an attachment reports to.
fn benchmark_of(attachment: &Attachment) -> Option<(BenchmarkName, &Benchmark)> {
    let spec = attachment.typed::<Benchmark>()?;
    let view = attachment.table.name_in_schema(&spec.schema, &spec.name);
    let schema = view.schema;
    let table = view.relation;
    Some((BenchmarkName { schema, table }, spec))
}

/// Returns the benchmarks that have a trigger.
pub fn benchmarks() -> Vec<BenchmarkName> {
    names(&store::all::<Benchmark>())
}

/// Returns the benchmarks that have a trigger on the table.
pub fn benchmarks_of(table: pg_sys::Oid) -> Vec<BenchmarkName> {
    names(&store::attachments::<Benchmark>(table))
}

/// Returns the column with the person's id, if the benchmark watches the table.
pub fn subject_in(table: pg_sys::Oid, name: &BenchmarkName) -> Option<String> {
    let all = store::attachments::<Benchmark>(table);
    let own = all
        .iter()
        .filter_map(benchmark_of)
        .find(|(found, _)| found == name);
    own.map(|(_, spec)| spec.subject.clone())
}

/// Returns the tables that have a trigger of the benchmark.
pub fn tables(name: &BenchmarkName) -> Vec<pg_sys::Oid> {
    let all = store::all::<Benchmark>();
    let is_own = |one: &&Attachment| benchmark_of(one).is_some_and(|(found, _)| found == *name);
    all.iter().filter(is_own).map(|one| one.table.oid).collect()
}

fn names(attachments: &[Attachment]) -> Vec<BenchmarkName> {
    let all = attachments.iter();
    all.filter_map(|one| Some(benchmark_of(one)?.0)).collect()
}

/// Returns the columns of a consent table, under the names that the triggers of its benchmarks know.
pub fn consent_columns(table: &PgRelation) -> consent::Columns {
    let all = store::attachments::<Benchmark>(table.oid());
    let mut specs = all.iter().filter_map(Attachment::typed::<Benchmark>);
    consent::Columns::of(table, specs.find(|spec| spec.holds == Holds::Consent))
}

/// Creates the triggers on the tables, and drops those on tables that are watched no longer. Returns true if a trigger
/// was missing, disabled or about another column. The first table is the consent table, or one behind the consent view.
pub fn create(
    category: &str,
    purpose: CreatePurpose,
    consent: &consent::Columns,
    name: &BenchmarkName,
    tables: &[Watched],
) -> bool {
    let mut has_missed = false;
    for watched in tables {
        // A partition may lie in another schema.
        let is_home = watched.schema == name.schema && !watched.is_partitioned;
        let is_first = watched.oid == tables[0].oid;
        let is_consent_table = is_first && tables[0].holds == Holds::Consent;
        let side_tables: &[&str] = if is_home && is_consent_table {
            &TABLES
        } else {
            &[]
        };
        let renamed = |column: &str, default: &str| {
            (is_consent_table && column != default).then(|| column.to_owned())
        };
        let spec = Benchmark {
            schema: (!is_home).then(|| name.schema.clone()),
            name: name.table.clone(),
            subject: watched.subject.clone(),
            holds: watched.holds,
            stands_for_view: is_first && !is_consent_table,
            category: category.to_owned(),
            side_tables: side_tables
                .iter()
                .map(|suffix| format!("{}_{suffix}", name.table))
                .collect(),
            category_column: renamed(&consent.category, "category"),
            enabled_column: renamed(&consent.enabled, "enabled"),
        };
        has_missed |= !has_reported(watched, name);
        check::require_valid(watched.oid, &spec);
        if purpose == CreatePurpose::Publish {
            store::write(watched.oid, &spec);
        }
    }
    drop_all(name, |table| {
        !tables.iter().any(|watched| watched.oid == table)
    });
    has_missed
}

/// Checks whether the table has reported all its changes to the benchmark.
fn has_reported(watched: &Watched, name: &BenchmarkName) -> bool {
    store::attachments::<Benchmark>(watched.oid)
        .iter()
        .any(|attachment| {
            let Some((benchmark, spec)) = benchmark_of(attachment) else {
                return false;
            };
            if benchmark.table == name.table && benchmark != *name {
                error::raise(error::benchmark::name_is_taken(&name.table, &watched.table));
            }
            benchmark == *name
                && spec.subject == watched.subject
                && check::has_all_triggers(attachment)
        })
}

/// Drops the triggers on the tables for which `is_obsolete` holds.
pub fn drop_all(name: &BenchmarkName, is_obsolete: impl Fn(pg_sys::Oid) -> bool) {
    for attachment in store::all::<Benchmark>() {
        if let Some((benchmark, spec)) = benchmark_of(&attachment)
            && benchmark == *name
            && is_obsolete(attachment.table.oid)
        {
            store::remove(attachment.table.oid, spec);
        }
    }
}
