//! Creates, finds and drops the triggers that report changed people to a benchmark. They run
//! [`crate::engines::benchmark::changes::report`]. An *attachment* is one benchmark's triggers on
//! one *watched* table, with their JSON argument.

use super::consent;
use super::name::{BenchmarkName, TABLES};
use crate::attachment::store::{self, Attachment};
use crate::attachment::{check, table::Table};
use crate::engines::benchmark::spec::{Benchmark, Holds, Tie};
use crate::error;
use crate::pg::OpenRelation;
use crate::pg::catalog;
use pgrx::pg_sys;

/// Whether a benchmark is created to stay, or only for `benchmark_table(dry_run => true)`.
#[derive(Clone, Copy, PartialEq)]
pub enum CreatePurpose {
    Publish,
    /// The caller rolls the benchmark back. It gets no triggers, because creating them would block
    /// writers.
    DryRun,
}

/// A table that gets the benchmark's triggers: the consent table, or one listed in `watch`.
pub struct Watched {
    pub oid: pg_sys::Oid,
    pub schema: String,
    /// The table's name with its schema, such as `public.users`, for error messages.
    pub table: String,
    is_partitioned: bool,
    /// The column with the person's id, such as `user_id`.
    pub subject: String,
    holds: Holds,
    ties: Vec<Tie>,
}

impl Watched {
    pub fn new(table: &OpenRelation, subject: &str, holds: Holds) -> Watched {
        Watched {
            oid: table.oid(),
            schema: table.namespace().to_owned(),
            table: catalog::qualified_name(table),
            is_partitioned: table.is_partitioned_table(),
            subject: subject.to_owned(),
            holds,
            ties: Vec::new(),
        }
    }

    /// Describes a table under the view of a `benchmark_table()`. `ties` must not be empty.
    pub fn tied(table: &OpenRelation, ties: &[Tie]) -> Watched {
        Watched {
            ties: ties.to_vec(),
            ..Watched::new(table, &ties[0].column, Holds::Value)
        }
    }

    pub fn id_columns(&self) -> Vec<(pg_sys::Oid, String)> {
        columns_with_id(self.oid, &self.subject, &self.ties)
    }
}

/// Returns the columns of a watched table that contain the person's id, and not the key of a link.
fn columns_with_id(table: pg_sys::Oid, subject: &str, ties: &[Tie]) -> Vec<(pg_sys::Oid, String)> {
    if ties.is_empty() {
        return vec![(table, subject.to_owned())];
    }
    let direct = ties.iter().filter(|tie| tie.link.is_none());
    direct.map(|tie| (table, tie.column.clone())).collect()
}

/// Returns the tables and columns in which the benchmark's triggers find a person's id.
pub fn id_columns(name: &BenchmarkName) -> Vec<(pg_sys::Oid, String)> {
    let of_table = |table| {
        let spec = argument_in(table, name)?;
        Some(columns_with_id(table, &spec.subject, &spec.ties))
    };
    tables(name)
        .into_iter()
        .filter_map(of_table)
        .flatten()
        .collect()
}

/// Returns the name of an attachment's benchmark, and its parsed trigger argument.
pub fn benchmark_of(attachment: &Attachment) -> Option<(BenchmarkName, &Benchmark)> {
    let spec = attachment.typed::<Benchmark>()?;
    let view = attachment.table.name_in_schema(&spec.schema, &spec.name);
    let schema = view.schema;
    let table = view.relation;
    Some((BenchmarkName { schema, table }, spec))
}

/// Returns the benchmarks that have triggers in this database. A name is repeated for each table.
pub fn benchmarks() -> Vec<BenchmarkName> {
    names(&store::all::<Benchmark>())
}

/// Returns the benchmarks that have a trigger on the table.
pub fn benchmarks_of(table: pg_sys::Oid) -> Vec<BenchmarkName> {
    names(&store::attachments::<Benchmark>(table))
}

/// Returns the column with the person's id, if the benchmark watches the table.
pub fn subject_in(table: pg_sys::Oid, name: &BenchmarkName) -> Option<String> {
    Some(argument_in(table, name)?.subject)
}

/// Returns the ties of the triggers on a table under the benchmark's view, in sorted order.
pub fn ties_in(table: pg_sys::Oid, name: &BenchmarkName) -> Vec<Tie> {
    let mut ties = argument_in(table, name).map_or_else(Vec::new, |spec| spec.ties);
    // A rename can have changed the order.
    ties.sort();
    ties
}

fn argument_in(table: pg_sys::Oid, name: &BenchmarkName) -> Option<Benchmark> {
    let all = store::attachments::<Benchmark>(table);
    let own = all
        .iter()
        .filter_map(benchmark_of)
        .find(|(found, _)| found == name);
    own.map(|(_, spec)| spec.clone())
}

/// Returns each table under the view of a benchmark, with the ties of its triggers.
pub fn tied_tables() -> Vec<(BenchmarkName, Table, Vec<Tie>)> {
    let mut all = Vec::new();
    for attachment in store::all::<Benchmark>() {
        if let Some((name, spec)) = benchmark_of(&attachment)
            && !spec.ties.is_empty()
        {
            all.push((name, attachment.table.clone(), spec.ties.clone()));
        }
    }
    all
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

/// Returns the current names of a consent table's `user_id`, `category` and `enabled`. If they were
/// renamed, the triggers of an existing benchmark on the table have the new names.
pub fn consent_columns(table: &OpenRelation) -> consent::Columns {
    let all = store::attachments::<Benchmark>(table.oid());
    let mut specs = all.iter().filter_map(Attachment::typed::<Benchmark>);
    consent::Columns::of(table, specs.find(|spec| spec.holds == Holds::Consent))
}

/// Creates the triggers on `tables`, and drops those on tables that are no longer watched. The
/// first table must be the consent table, or one that the consent view reads. Returns true if
/// changes may have been missed, because a trigger was missing, disabled or used another id column.
pub fn create(
    category: &str,
    purpose: CreatePurpose,
    consent: &consent::Columns,
    name: &BenchmarkName,
    tables: &[Watched],
) -> bool {
    let mut has_missed = false;
    for watched in tables {
        // The argument omits the benchmark's schema if it is the table's. A partitioned table
        // always stores it, because its triggers also fire on partitions in other schemas.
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
            ties: watched.ties.clone(),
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

/// Checks whether the table already has all the benchmark's triggers, enabled and for the same id
/// column. Raises an error if a benchmark of the same name in another schema watches it.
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
                && spec.ties == watched.ties
                && check::has_all_triggers(attachment)
        })
}

/// Drops the benchmark's triggers from each table for which `is_obsolete` returns true.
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
