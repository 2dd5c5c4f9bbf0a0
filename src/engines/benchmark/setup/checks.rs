//! Finds sources that give wrong or revealing figures. `status()` reports them, and so does the call that meets them.

use super::{consent_checks, triggers};
use crate::attachment::lapse::Lapse;
use crate::engines::benchmark::compat::Layout;
use crate::engines::benchmark::name::{BenchmarkName, SOURCE};
use crate::pg::catalog;
use crate::pg::transaction::subtransaction::rehearse;
use crate::pg::trees::column_origin::{self, Origin};
use crate::{error, pg::catalog::lookup};
use pgrx::prelude::*;
use std::collections::{BTreeMap, BTreeSet};

/// A warning of `status()`.
pub struct Warning {
    pub check: &'static str,
    pub benchmark: String,
    pub count: i64,
    pub unit: &'static str,
    pub report: pg_sys::panic::ErrorReport,
}

/// Returns the warnings about the current user's benchmarks.
pub fn warnings() -> Vec<Warning> {
    let origins = own_origins(triggers::benchmarks());
    let mut warnings = Vec::new();
    for (name, values) in &origins {
        let people = rehearse(|| ambiguous_people(name));
        warnings.extend((people > 0).then(|| Warning {
            check: "benchmark_groups",
            benchmark: name.view(),
            count: people,
            unit: "people",
            report: error::benchmark::ambiguous_people(&name.view(), people),
        }));
        warnings.extend(overlap(name, &origins));
        warnings.extend(rehearse(|| {
            name.owner_switch().run(|| of_consent(name, values))
        }));
    }
    warnings
}

/// Returns the gravest warning about a benchmark's consent.
fn of_consent(name: &BenchmarkName, values: &BTreeSet<Origin>) -> Option<Warning> {
    let consent = name.consent()?;
    let warning = |count, unit, report| Warning {
        check: "benchmark_consent",
        benchmark: name.view(),
        count,
        unit,
        report,
    };
    if let Some(report) = consent_checks::unwatched_table(name, &consent) {
        return Some(warning(1, "tables", report));
    }
    if let Some((people, report)) = consent_checks::contradictions(name, &consent) {
        return Some(warning(people, "people", report));
    }
    consent_checks::nobody_consents(name, &consent, values)
        .map(|report| warning(0, "people", report))
}

/// Returns the current user's benchmarks in which all people rest, as after `note_lost_commits`.
pub fn resting() -> Vec<Lapse> {
    let end = "SELECT to_char(rests_until AT TIME ZONE 'UTC', 'YYYY-MM-DD HH24:MI \"UTC\"') FROM <memory> WHERE person = <everybody>";
    let lapse = |name: BenchmarkName| {
        name.oid("memory")
            .filter(|table| lookup::owner(*table) == Some(catalog::current_user()))?;
        let end: String = rehearse(|| name.rows(end, &[], |row| row.value(1))).pop()?;
        let view = catalog::quote_literal(&name.view());
        Some(Lapse {
            object: name.view(),
            detail: format!(
                "publishes nothing until the first refresh after {end}, because it cannot tell whom it has published"
            ),
            hint: format!("SELECT community_core.refresh_benchmark({view}) -- after {end}"),
        })
    };
    BTreeSet::from_iter(triggers::benchmarks())
        .into_iter()
        .filter_map(lapse)
        .collect()
}

/// Returns the number of people who were in several groups, or had several latest rows, at the last refresh.
pub fn ambiguous_people(name: &BenchmarkName) -> i64 {
    let count = "SELECT ambiguous_people FROM <benchmark>";
    let read = || name.rows(count, &[], |row| row.value(1)).pop();
    (name.layout() >= Layout::V0_4)
        .then(read)
        .flatten()
        .unwrap_or(0)
}

/// Warns if another benchmark with a trigger on one of these tables publishes the same column, or if they lack one of the
/// consent view.
pub fn warn_at_creation(name: &BenchmarkName, tables: impl Iterator<Item = pg_sys::Oid>) {
    if let Some(report) = name
        .consent()
        .and_then(|consent| consent_checks::unwatched_table(name, &consent))
    {
        report.report(PgLogLevel::WARNING);
    }
    let origins = own_origins(tables.flat_map(triggers::benchmarks_of).collect());
    if let Some(warning) = overlap(name, &origins) {
        warning.report.report(PgLogLevel::WARNING);
    }
}

/// Returns the columns from which each benchmark of the current user takes its value.
fn own_origins(names: Vec<BenchmarkName>) -> BTreeMap<BenchmarkName, BTreeSet<Origin>> {
    let names = BTreeSet::from_iter(names).into_iter();
    let own = |name: BenchmarkName| {
        let is_own = lookup::owner(name.oid("benchmark")?)? == catalog::current_user();
        let source = name.oid(SOURCE).filter(|_| is_own)?;
        let value = lookup::column_number(source, "value")?;
        Some((name, column_origin::of(source, value)))
    };
    names.filter_map(own).collect()
}

fn overlap(
    name: &BenchmarkName,
    origins: &BTreeMap<BenchmarkName, BTreeSet<Origin>>,
) -> Option<Warning> {
    let own = origins.get(name)?;
    let others = origins.iter();
    let others = others.filter(|(other, columns)| *other != name && !own.is_disjoint(columns));
    let others: Vec<_> = others.map(|(other, _)| other.view()).collect();
    (!others.is_empty()).then(|| Warning {
        check: "benchmark_overlap",
        benchmark: name.view(),
        count: others.len() as i64,
        unit: "benchmarks",
        report: error::benchmark::same_column(&name.view(), &others.join(", ")),
    })
}
