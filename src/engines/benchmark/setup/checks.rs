//! The health checks for benchmarks whose set-up gives wrong, missing or revealing statistics. A
//! *finding* is one result that `status()` and `doctor()` print. `create_benchmark()` and the
//! refresh raise some of them as warnings too.

use super::{consent_checks, triggers};
use crate::attachment::finding::Finding;
use crate::attachment::fix::Fix;
use crate::attachment::guard;
use crate::engines::benchmark::compat::Layout;
use crate::engines::benchmark::name::{BenchmarkName, SOURCE};
use crate::pg::catalog;
use crate::pg::trees::column_origin::{self, ColumnOrigin};
use crate::{error, pg::catalog::lookup};
use pgrx::pg_sys::panic::ErrorReport;
use pgrx::prelude::*;
use std::collections::{BTreeMap, BTreeSet};

/// Converts a warning to a finding. Its hint becomes advice to read, not SQL to run.
fn finding(name: &BenchmarkName, report: &ErrorReport) -> Finding {
    Finding::warning(name.view(), report.message()).with_fixes(report.hint().map(Fix::advice))
}

/// Finds the benchmarks whose source has a person in several groups, or in several latest rows.
pub fn groups() -> Vec<Finding> {
    guard::each(own(triggers::benchmarks()), |name| {
        let people = ambiguous_people(&name);
        let report = error::benchmark::ambiguous_people(&name.view(), people);
        (people > 0).then(|| finding(&name, &report).with_value(people))
    })
}

/// Finds the benchmarks that publish the same column as another one of the current user's.
pub fn overlaps() -> Vec<Finding> {
    let origins = own_origins(triggers::benchmarks());
    let of = |name| {
        let (others, report) = overlap(name, &origins)?;
        Some(finding(name, &report).with_value(others))
    };
    origins.keys().filter_map(of).collect()
}

pub fn unwatched_consents() -> Vec<Finding> {
    guard::each(own(triggers::benchmarks()), |name| {
        let search = || consent_checks::unwatched_table(&name, &name.consent()?);
        Some(finding(&name, &name.owner_switch().run(search)?))
    })
}

/// Finds the benchmarks in which a person has both a consent and a refusal, or in which nobody
/// consents although a table with the values has k rows. A module's benchmarks are exempt from the
/// latter.
pub fn consents() -> Vec<Finding> {
    guard::each(own(triggers::benchmarks()), |name| {
        name.owner_switch().run(|| of_consent(&name))
    })
}

fn of_consent(name: &BenchmarkName) -> Option<Finding> {
    let consent = name.consent()?;
    if let Some((people, report)) = consent_checks::contradictions(name, &consent) {
        let fixes = [
            Fix::repair(
                "to create a view of each person's latest answer",
                consent_checks::latest_answers(&consent),
            ),
            Fix::advice(
                "If the latest answer should count, pass this view as consent to create_benchmark, and add its table to watch.",
            ),
        ];
        let finding = Finding::warning(name.view(), report.message());
        return Some(finding.with_value(people).with_fixes(fixes));
    }

    let report = consent_checks::nobody_consents(name, &consent, &value_origins(name)?)?;
    Some(finding(name, &report).with_value(0))
}

/// Finds the current user's benchmarks that exclude everybody for 30 days, as they do after
/// `note_lost_commits()`.
pub fn in_cooldown() -> Vec<Finding> {
    let end = "SELECT to_char(rests_until AT TIME ZONE 'UTC', 'YYYY-MM-DD HH24:MI \"UTC\"') FROM <memory> WHERE person = <everybody>";
    let finding = |name: BenchmarkName| {
        if lookup::owner(name.oid("memory")?) != Some(catalog::current_user()) {
            return None;
        }
        let end: String = name.rows(end, &[], |row| row.value(1)).pop()?;

        let view = catalog::quote_literal(&name.view());
        let detail = format!(
            "publishes nothing until the first refresh after {end}, because it cannot tell whom it has published"
        );
        let refresh = format!("SELECT community_core.refresh_benchmark({view}) -- after {end}");
        Some(
            Finding::warning(name.view(), detail).with_fix(Fix::repair("after that time", refresh)),
        )
    };
    guard::each(BTreeSet::from_iter(triggers::benchmarks()), finding)
}

/// Returns how many people the source had in several groups, or in several rows with their latest
/// time, at the last refresh. Returns 0 for tables older than 0.4.0.
pub fn ambiguous_people(name: &BenchmarkName) -> i64 {
    if name.layout() < Layout::V0_4 {
        return 0;
    }
    let count = "SELECT ambiguous_people FROM <benchmark>";
    name.rows(count, &[], |row| row.value(1)).pop().unwrap_or(0)
}

/// Warns if the consent view reads a recognizable id column of a table that `watch` omits, where no
/// trigger would see a withdrawal. Also warns if another benchmark with triggers on one of `tables`
/// publishes the same column, because the difference between the two can reveal a person's value.
pub fn warn_at_creation(name: &BenchmarkName, tables: impl Iterator<Item = pg_sys::Oid>) {
    if let Some(report) = name
        .consent()
        .and_then(|consent| consent_checks::unwatched_table(name, &consent))
    {
        report.report(PgLogLevel::WARNING);
    }
    let origins = own_origins(tables.flat_map(triggers::benchmarks_of).collect());
    if let Some((_, report)) = overlap(name, &origins) {
        report.report(PgLogLevel::WARNING);
    }
}

/// Keeps the benchmarks that belong to the current user, and whose view `<name>_source` still
/// exists.
fn own(names: Vec<BenchmarkName>) -> BTreeSet<BenchmarkName> {
    let is_own = |name: &BenchmarkName| {
        name.oid("benchmark").and_then(lookup::owner) == Some(catalog::current_user())
            && name.oid(SOURCE).is_some()
    };
    names.into_iter().filter(is_own).collect()
}

/// Returns the table columns from which a benchmark computes its value, such as `users.salary`.
fn value_origins(name: &BenchmarkName) -> Option<BTreeSet<ColumnOrigin>> {
    let source = name.oid(SOURCE)?;
    Some(column_origin::of(
        source,
        lookup::column_number(source, "value")?,
    ))
}

fn own_origins(names: Vec<BenchmarkName>) -> BTreeMap<BenchmarkName, BTreeSet<ColumnOrigin>> {
    let with_origins = |name| value_origins(&name).map(|origins| (name, origins));
    own(names).into_iter().filter_map(with_origins).collect()
}

/// Returns how many other benchmarks compute their value from a column that `name` uses too, and
/// the warning about them. Returns `None` if there are none.
fn overlap(
    name: &BenchmarkName,
    origins: &BTreeMap<BenchmarkName, BTreeSet<ColumnOrigin>>,
) -> Option<(i64, ErrorReport)> {
    let own = origins.get(name)?;
    let others = origins.iter();
    let others = others.filter(|(other, columns)| *other != name && !own.is_disjoint(columns));
    let others: Vec<_> = others.map(|(other, _)| other.view()).collect();
    let report = error::benchmark::same_column(&name.view(), &others.join(", "));
    (!others.is_empty()).then_some((others.len() as i64, report))
}
