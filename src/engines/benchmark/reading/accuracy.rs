//! Compares the published figures with the true ones, for the benchmark's owner.

use super::figures::{Histogram, Rules};
use super::read::{Benchmark, Label};
use crate::engines::benchmark::name::{BenchmarkName, SOURCE};
use crate::engines::benchmark::publish::deal;
use crate::engines::benchmark::setup::anonymous;
use crate::pg::rows::record::Record;
use crate::pg::transaction::rewrite;
use pgrx::{AnyNumeric, JsonB};
use std::collections::BTreeMap;

/// The number of people per combination and value, from the source.
const NOW: &str = "
SELECT dimensions, array_agg(value), array_agg(count) FROM (
    SELECT dimensions, value, count(*)
    FROM (SELECT DISTINCT ON (<key>) dimensions COLLATE \"C\", value FROM <consenting> AS source
          ORDER BY <key>, <latest_first>) AS latest
    GROUP BY dimensions, value) AS bin
GROUP BY dimensions";

/// The same for the buckets at the last refresh. Members of a block with a wider label move to their own combination.
const AT_LAST_REFRESH: &str = "
SELECT dimensions, array_agg(bucket), array_agg(count) FROM (
    <present>
    UNION ALL
    SELECT moved.dimensions, released, count
    FROM <groups> AS wider JOIN <blocks> ON label = wider.dimensions JOIN <people> AS person ON subject = ANY (members) <in_series>,
        LATERAL (VALUES (label, -1), (person.dimensions, 1)) AS moved (dimensions, count)
    WHERE num_nulls(VARIADIC wider.dimensions) > 0 AND person.dimensions <> label) AS bin
GROUP BY dimensions";

type Number = Option<AnyNumeric>;
/// The columns of `benchmark_accuracy`.
pub type Accuracy = (JsonB, i64, Number, Number, Number, Number, Number, bool);

pub fn accuracy(name: &str, full: bool) -> Vec<Accuracy> {
    let name = BenchmarkName::find(name);
    name.require_owner();
    Benchmark::open(&name, |benchmark| {
        let figures = benchmark.figures().into_iter();
        let figures: BTreeMap<_, _> = figures.map(|group| (group.label.clone(), group)).collect();
        let groups = true_values(&benchmark, full)
            .into_iter()
            .filter_map(|(label, bins)| {
                let truth = Histogram::new(bins);
                let people = Some(truth.people()).filter(|people| *people > 0)?;
                let group = figures.get(&label);
                let [average, median, ..] = group.map_or([None; 5], |group| group.values);
                let percent_covered = 100 * group.map_or(0, |group| group.people) / people;
                Some((
                    benchmark.object(&label),
                    people,
                    number(percent_covered as f64 / 100.0),
                    average.and_then(number),
                    number(truth.mean(0..people)),
                    median.and_then(number),
                    number(truth.mean((people - 1) / 2..people / 2 + 1)),
                    average.is_some_and(|average| is_far(average, &truth, benchmark.rules)),
                ))
            });
        groups.collect()
    })
}

/// Checks whether a published average is far from the true one. Without a range, one or two absurd values can move the
/// true average anywhere, and enter no block. So the average must also be far from that of the other values.
fn is_far(average: f64, truth: &Histogram, rules: Rules) -> bool {
    let differs = |truth: &Histogram| {
        (average - truth.mean(0..truth.people())).abs() > tolerance(rules.step, truth)
    };
    differs(truth) && (rules.step.is_some() || differs(&without_dominant(truth, rules.k)))
}

/// Leaves out up to two values that would dominate any block of k people.
fn without_dominant(truth: &Histogram, k: i64) -> Histogram {
    let mut rest = truth.clone();
    for _ in 0..2 {
        let largest = rest.largest(k.max(3) as usize);
        if rest.people() <= k || deal::is_balanced(largest.iter().copied()) {
            break;
        }
        rest.add(&Histogram::new(vec![(largest[0], -1)]));
    }
    rest
}

/// Returns the largest difference that rounding, resting people and pending renewals usually explain.
fn tolerance(step: Option<f64>, truth: &Histogram) -> f64 {
    let of_large_group = step.map_or_else(|| 0.15 * truth.mean_size(), |step| 5.0 * step);
    of_large_group * if truth.people() < 100 { 2.0 } else { 1.0 }
}

fn number(value: f64) -> Number {
    AnyNumeric::try_from(value).ok()
}

fn true_values(benchmark: &Benchmark, full: bool) -> BTreeMap<Label, Vec<(f64, i64)>> {
    let name = &benchmark.name;
    let read = |row: &Record| {
        (
            row.value::<Label>(1),
            row.value::<Vec<f64>>(2),
            row.value::<Vec<i64>>(3),
        )
    };
    let combinations = if full {
        let tables = name
            .oid(SOURCE)
            .map(rewrite::under_view)
            .unwrap_or_default();
        rewrite::reading(&tables, || {
            name.rows(&anonymous::leave_out(name, NOW), &[], read)
        })
    } else {
        name.indexed_rows(AT_LAST_REFRESH, &[], read)
    };
    let mut groups: BTreeMap<Label, Vec<_>> = BTreeMap::new();
    for (label, values, counts) in combinations {
        for group in benchmark.groups_of(&label) {
            let bins = values.iter().copied().zip(counts.iter().copied());
            groups.entry(group).or_default().extend(bins);
        }
    }
    groups
}
