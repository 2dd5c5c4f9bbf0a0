//! Finds benchmarks and bracket views of one owner that compute their value from the same column,
//! such as `users.salary`. The difference between two of them can reveal a person's value.

use crate::attachment::{finding::Finding, fix::Fix, guard, table::Table};
use crate::engines::benchmark::brackets::existing;
use crate::engines::benchmark::objects::name::{BenchmarkName, SOURCE};
use crate::engines::benchmark::objects::triggers;
use crate::error;
use crate::pg::catalog::{self, columns, defaults, lookup};
use crate::pg::trees::column_origin::{self, ColumnOrigin};
use pgrx::PgLogLevel;
use pgrx::pg_sys::{JSONBOID, JSONOID, Oid, panic::ErrorReport};
use std::collections::{BTreeMap, BTreeSet};

/// Maps the qualified name of each benchmark or bracket view to the table columns of its value.
struct PublishedColumns(BTreeMap<String, BTreeSet<ColumnOrigin>>);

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
        let finding = |name: &String| {
            let (others, report) = published.overlap(name)?;
            let finding = Finding::warning(name, report.message()).with_value(others);
            Some(finding.with_fixes(report.hint().map(Fix::advice)))
        };
        published.0.keys().filter_map(finding).collect::<Vec<_>>()
    })
}

/// Compares a new benchmark with the bracket views, and with the other benchmarks that have
/// triggers on one of the `watched` tables.
pub fn warn_of_benchmark(name: &BenchmarkName, watched: impl Iterator<Item = Oid>) {
    let benchmarks: Vec<_> = watched.flat_map(triggers::benchmarks_of).collect();
    let origins = value_origins(name).into_iter().flatten();
    let tables: Vec<_> = origins.map(|(table, _)| table.into()).collect();
    warn(name, &benchmarks, &existing::views(Some(&tables)));
}

/// Compares a new bracket view with the benchmarks and bracket views that read its table. Others
/// are skipped, because finding their columns would wait for locks on unrelated tables.
pub fn warn_of_bracket_view(name: &BenchmarkName, table: Oid) {
    let mut benchmarks = triggers::benchmarks();
    benchmarks.retain(|benchmark| {
        let inputs = benchmark.consent().map(|consent| consent.source_inputs);
        inputs.is_some_and(|inputs| inputs.relations().contains(&table))
    });
    warn(name, &benchmarks, &existing::views(Some(&[table])));
}

fn warn(name: &BenchmarkName, benchmarks: &[BenchmarkName], views: &[Table]) {
    let published = PublishedColumns::of(catalog::current_user(), benchmarks, views);
    if let Some((_, report)) = published.overlap(&name.view()) {
        report.report(PgLogLevel::WARNING);
    }
}

/// Returns the table columns from which a benchmark computes its value, such as `users.salary`.
pub fn value_origins(name: &BenchmarkName) -> Option<BTreeSet<ColumnOrigin>> {
    let source = name.oid(SOURCE)?;
    let value = lookup::column_number(source, "value")?;
    Some(column_origin::of(source, value))
}

/// Adds the inputs of generated columns, such as `salary` for `yearly_salary`. JSON inputs are
/// skipped, because one JSON column usually contains the answers to several questions.
fn with_inputs(mut origins: BTreeSet<ColumnOrigin>) -> BTreeSet<ColumnOrigin> {
    for (table, number) in origins.clone() {
        let all = columns::all(table.into());
        let Some(column) = all.iter().find(|column| column.number == number) else {
            continue;
        };
        let inputs = defaults::inputs(table.into(), column);
        for input in all.iter().filter(|column| inputs.contains(&column.name)) {
            if ![JSONOID, JSONBOID].contains(&input.type_oid) {
                origins.insert((table, input.number));
            }
        }
    }
    origins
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
                && let Some(origins) = value_origins(name)
            {
                all.insert(name.view(), with_inputs(origins));
            }
        }
        for view in views.iter().filter(|view| view.owner == owner) {
            // Find `average` by its position, because the owner may have renamed it.
            if let [.., average, _median] = &columns::all(view.oid)[..] {
                let origins = column_origin::of(view.oid, average.number);
                all.insert(view.name.to_string(), with_inputs(origins));
            }
        }
        PublishedColumns(all)
    }

    /// Returns how many others share a column with `name`, and the warning about them. Returns
    /// `None` if there are none.
    fn overlap(&self, name: &str) -> Option<(i64, ErrorReport)> {
        let own = self.0.get(name)?;
        let others = self.0.iter();
        let others = others.filter(|(other, columns)| *other != name && !own.is_disjoint(columns));
        let others: Vec<_> = others.map(|(other, _)| other.as_str()).collect();
        let report = error::benchmark::same_column(name, &others.join(", "));
        (!others.is_empty()).then_some((others.len() as i64, report))
    }
}
