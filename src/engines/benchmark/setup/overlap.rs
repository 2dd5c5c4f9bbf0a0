//! Finds benchmarks and bracket views of one owner that compute their value from the same column,
//! such as `users.salary`. The difference between two of them can reveal a person's value.

use crate::attachment::{finding::Finding, fix::Fix, guard, table::Table};
use crate::engines::benchmark::brackets::existing;
use crate::engines::benchmark::objects::name::{BenchmarkName, SOURCE};
use crate::engines::benchmark::objects::triggers;
use crate::engines::benchmark::over_view::ties;
use crate::error;
use crate::pg::catalog::{self, columns, defaults, lookup, types::PgType};
use crate::pg::trees::column_origin::{self, ColumnOrigin, ColumnUse};
use pgrx::pg_sys::{JSONBOID, JSONOID, Oid};
use std::collections::{BTreeMap, BTreeSet};

/// The columns from which a benchmark or a bracket view computes its value.
#[derive(Default)]
pub struct ValueColumns {
    pub all: BTreeSet<ColumnOrigin>,
    /// Those that have a numeric type. The others are often conditions, as `is_active` is in
    /// `CASE WHEN is_active THEN salary END`.
    pub numbers: BTreeSet<ColumnOrigin>,
    /// The divisors, such as `hours` in `pay / hours`, and the columns of tables that describe no
    /// person, such as an exchange rate. Two values may share them. Empty if the value computes with
    /// no other column, as in `CASE WHEN is_active THEN 1000 / hours END`.
    pub auxiliary: BTreeSet<ColumnOrigin>,
}

impl ValueColumns {
    pub fn of_benchmark(name: &BenchmarkName) -> Option<ValueColumns> {
        let source = name.oid(SOURCE)?;
        let value = lookup::column_number(source, "value")?;
        Some(ValueColumns::of(source, value))
    }

    pub fn of_bracket_view(view: Oid) -> Option<ValueColumns> {
        // Find `average` by its position, because the owner may have renamed it.
        let average = columns::all(view).into_iter().nth_back(1)?;
        Some(ValueColumns::of(view, average.number))
    }

    /// Adds the inputs of generated columns, such as `salary` for `yearly_salary`. JSON inputs are
    /// skipped, because one JSON column usually contains the answers to several questions. The
    /// column of a partition counts as that of its partitioned table.
    fn of(view: Oid, number: i16) -> ValueColumns {
        let origins = column_origin::with_computed(view, number);
        let untied = untied_tables(view, origins.keys().map(|(table, _)| *table).collect());
        let mut found = ValueColumns::default();
        let mut uses = BTreeMap::new();
        let mut has_own_operand = false;
        for ((table, number), column_use) in origins {
            let is_untied = untied.contains(&table);
            let name = lookup::column_name(table.into(), number);
            let table = lookup::ancestors(table.into())
                .pop()
                .unwrap_or(table.into());
            let all = columns::all(table);
            let Some(column) = all.iter().find(|one| Some(&one.name) == name.as_ref()) else {
                continue;
            };

            let inputs = defaults::inputs(table, column);
            let inputs = all.iter().filter(|one| {
                inputs.contains(&one.name) && ![JSONOID, JSONBOID].contains(&one.type_oid)
            });
            let divisors = defaults::divisors(table, column);
            for one in inputs.chain([column]) {
                let origin = (table.to_u32(), one.number);
                found.all.insert(origin);
                let category = PgType::of(one.type_oid).category;
                if category == b'N' {
                    found.numbers.insert(origin);
                }

                let own_use = if divisors.contains(&one.number) {
                    column_use.of_divisor()
                } else {
                    column_use
                };
                let known = uses.entry(origin).or_insert(own_use);
                *known = own_use.max(*known);
                if is_untied || *known == ColumnUse::Divisor {
                    found.auxiliary.insert(origin);
                } else {
                    found.auxiliary.remove(&origin);
                    // Booleans, enums and strings only select rows, as in FILTER or a simple CASE.
                    has_own_operand |= own_use == ColumnUse::Operand && !b"BES".contains(&category);
                }
            }
        }

        if !has_own_operand {
            found.auxiliary.clear();
        }
        found
    }

    pub fn tables(&self) -> Vec<Oid> {
        self.all.iter().map(|(table, _)| (*table).into()).collect()
    }

    /// Checks whether both share a numeric column that is not auxiliary in both, or one has all
    /// columns of the other.
    fn overlaps(&self, other: &ValueColumns) -> bool {
        let contains = self.all.is_subset(&other.all) || other.all.is_subset(&self.all);
        let shared = &self.numbers & &other.numbers;
        !shared.is_subset(&(&self.auxiliary & &other.auxiliary))
            || contains && !self.all.is_disjoint(&other.all)
    }
}

/// Returns those of the `tables` of a source's value that its query does not join to the person.
/// Returns none if that is true of all, because the person's data is then joined in a way that
/// [`ties`] does not follow, such as through two keys.
fn untied_tables(source: Oid, tables: BTreeSet<u32>) -> BTreeSet<u32> {
    let Some(subject) = lookup::column_number(source, "subject").filter(|_| tables.len() > 1)
    else {
        return BTreeSet::new();
    };
    let tied = ties::personal_tables(source, subject);
    let mut untied = tables.clone();
    untied.retain(|table| !lookup::is_view((*table).into()) && !tied.contains(&(*table).into()));
    if untied == tables {
        BTreeSet::new()
    } else {
        untied
    }
}

/// Maps the qualified name of each benchmark or bracket view to the columns of its value.
struct PublishedColumns(BTreeMap<String, ValueColumns>);

/// Returns the findings of `status()`, for each owner whose privileges the caller has.
pub fn findings() -> Vec<Finding> {
    let benchmarks = triggers::benchmarks();
    let views = existing::views(None);
    let owners = benchmarks.iter().filter_map(owner_of);
    let owners: BTreeSet<u32> = owners
        .chain(views.iter().map(|view| view.owner))
        .filter(|owner| catalog::has_privileges_of(catalog::current_user(), *owner))
        .map(Oid::to_u32)
        .collect();

    guard::each(owners, |owner| {
        let published = PublishedColumns::of(owner.into(), &benchmarks, &views);
        let mut findings = Vec::new();
        for (name, columns) in &published.0 {
            let mut others = published.overlapping(columns);
            others.retain(|other| other != name);
            if !others.is_empty() {
                let report = error::benchmark::same_column(name, &others.join(", "));
                let finding = Finding::warning(name, report.message());
                let finding = finding.with_value(others.len() as i64);
                findings.push(finding.with_fixes(report.hint().map(Fix::advice)));
            }
        }
        findings
    })
}

/// Returns the names of the current user's benchmarks and bracket views that publish the same value
/// as `columns`.
pub fn publishers_of(columns: &ValueColumns) -> Vec<String> {
    let mut tables = columns.tables();
    tables.extend(tables.clone().into_iter().flat_map(lookup::partitions));
    let views = existing::views(Some(&tables));
    PublishedColumns::of(catalog::current_user(), &readers_of(&tables), &views).overlapping(columns)
}

/// Returns the benchmarks whose source reads one of the `tables`. Finding the columns of all others
/// would wait for locks on unrelated tables.
pub fn readers_of(tables: &[Oid]) -> Vec<BenchmarkName> {
    let names = BTreeSet::from_iter(triggers::benchmarks()).into_iter();
    let reads_one = |name: &BenchmarkName| {
        let read = name
            .consent()
            .map(|consent| consent.source_inputs.relations());
        read.is_some_and(|read| read.iter().any(|table| tables.contains(table)))
    };
    names.filter(reads_one).collect()
}

/// Returns the table columns from which a benchmark computes its value, such as `users.salary`.
pub fn value_origins(name: &BenchmarkName) -> Option<BTreeSet<ColumnOrigin>> {
    let source = name.oid(SOURCE)?;
    let value = lookup::column_number(source, "value")?;
    Some(column_origin::of(source, value))
}

/// Unlike [`BenchmarkName::owner`], this acquires no lock, so it does not wait for a migration.
pub fn owner_of(name: &BenchmarkName) -> Option<Oid> {
    lookup::owner(name.oid("benchmark")?)
}

impl PublishedColumns {
    fn of(owner: Oid, benchmarks: &[BenchmarkName], views: &[Table]) -> PublishedColumns {
        let mut all = BTreeMap::new();
        for name in BTreeSet::from_iter(benchmarks) {
            if owner_of(name) == Some(owner)
                && let Some(columns) = ValueColumns::of_benchmark(name)
            {
                all.insert(name.view(), columns);
            }
        }
        for view in views.iter().filter(|view| view.owner == owner) {
            if let Some(columns) = ValueColumns::of_bracket_view(view.oid) {
                all.insert(view.name.to_string(), columns);
            }
        }
        PublishedColumns(all)
    }

    fn overlapping(&self, columns: &ValueColumns) -> Vec<String> {
        let others = self.0.iter().filter(|(_, other)| columns.overlaps(other));
        others.map(|(name, _)| name.clone()).collect()
    }
}
