//! The benchmark engine: figures stay near the truth, and each describes at least k consenting people.
//!
//! People enter the figures in blocks. A block's members never change. They are at least k people who were in no
//! published figure during the last 30 days. Every published count and average is a sum over whole blocks. So no linear
//! combination of those that were readable within 30 days describes fewer than k people. `docs/benchmarks.md` has the proof.
//!
//! [`create`] makes the tables and views of a benchmark, and [`triggers`] its triggers. The triggers run [`report`], which
//! reports changed people to the next refresh, and hides the blocks of people who withdrew. [`refresh`] retires blocks,
//! [`renewal`] publishes changed values, and [`form`] makes new blocks. [`read`] adds them up.

use crate::error::required;
use crate::pg::arguments::{Document, Regclass, Texts};
use pgrx::prelude::*;
use pgrx::{AllocatedByPostgres, AnyNumeric, JsonB};

mod accuracy;
mod aggregate;
mod anonymous;
mod blocks;
mod consent;
mod create;
mod deal;
mod definition;
mod figures;
mod form;
mod hidden;
mod name;
mod position;
mod read;
mod refresh;
mod renewal;
mod report;
pub mod spec;
mod statements;
mod subject;
mod triggers;
mod views;

/// Creates a benchmark, or repairs or changes the one of that name. With other dimensions, another rounding or category,
/// or a larger k, its published people rest for 30 days.
///
/// - `name`: `name` or `schema.name`, at most 40 bytes. The schema defaults to that of the consent table.
/// - `source`: a SELECT that returns `subject`, `value` (a number), `observed_at timestamptz` and a column for each
///   dimension. A subject is a uuid, an integer or a text, and its latest value counts.
/// - `dimensions`: up to 4 columns of the source to group by.
/// - `consent_category`: the category in the consent table.
/// - `k`: the fewest people of a figure, at least `community_core.min_k`.
/// - `consent`: a table with `user_id`, `category text` and `enabled boolean`; by default `consent_preferences` in
///   the benchmark's schema.
/// - `watch`: the tables of the source, as `{"table": "column with the person's id"}`. Without it every refresh reads
///   the whole source, and only withdrawn consent takes effect before the next refresh.
/// - `minimum`, `maximum`: the range of the value. Figures are rounded to 1 % of it, and values outside do not count.
/// - `band`: contributors are rounded down to a multiple of it, by default of k.
///
/// Volatile. Errors: 22004 NULL, 22023 wrong argument, 42501 not the owner of the tables, 42703, 42804 and 42P01 for a
/// wrong column, type or table, 42710 and 42P07 the name is taken, 2BP01 other dimensions while a view reads the benchmark.
///
/// ```sql
/// SELECT community_core.create_benchmark('founders.irs',
///     'SELECT user_id AS subject, score AS value, created_at AS observed_at, stage FROM founders.scores',
///     dimensions => '{stage}', watch => '{"founders.scores": "user_id"}', minimum => 0, maximum => 100);
/// ```
#[pg_extern(volatile, parallel_unsafe)]
fn create_benchmark(
    name: Option<&str>,
    source: Option<&str>,
    dimensions: default!(Option<Texts>, "'{}'"),
    consent_category: default!(Option<&str>, "'benchmarks'"),
    k: default!(Option<i32>, 5),
    consent: default!(Option<Regclass>, "NULL"),
    watch: default!(Option<Document>, "NULL"),
    minimum: default!(Option<f64>, "NULL"),
    maximum: default!(Option<f64>, "NULL"),
    band: default!(Option<i32>, "NULL"),
) {
    let k = required(k, "k");
    let watch = watch.map(|Document(watch)| {
        let wanted = "{\"table\": \"column with the person's id\"}";
        let parsed = serde_json::from_value(watch.clone());
        parsed.unwrap_or_else(|_| create::refuse("watch", &watch, wanted))
    });
    create::create(&definition::Definition {
        name: required(name, "name"),
        source: required(source, "source").trim().trim_end_matches(';'),
        dimensions: required(dimensions, "dimensions").0,
        category: required(consent_category, "consent_category"),
        k,
        consent: consent.map(|table| table.oid()),
        watch,
        minimum,
        maximum,
        band: band.unwrap_or(k),
    });
}

/// Drops a benchmark with its triggers, views and tables. The people in it count as never published.
#[pg_extern(volatile, parallel_unsafe)]
fn drop_benchmark(name: &str) {
    create::drop(name);
}

/// Brings a benchmark up to date. Returns false, with a message, while another session does it or the source is gone.
#[pg_extern(volatile, parallel_unsafe)]
fn refresh_benchmark(name: &str, full: default!(bool, false)) -> bool {
    refresh::refresh(name, full)
}

/// Returns the published groups.
#[pg_extern(stable, parallel_restricted)]
fn benchmark(
    name: &str,
) -> TableIterator<
    'static,
    (
        name!(dimensions, JsonB),
        name!(contributors, i64),
        name!(average, Option<AnyNumeric>),
        name!(median, Option<AnyNumeric>),
        name!(p25, Option<AnyNumeric>),
        name!(p75, Option<AnyNumeric>),
        name!(p90, Option<AnyNumeric>),
        name!(released_at, Option<TimestampWithTimeZone>),
    ),
> {
    TableIterator::new(read::groups(name).into_iter().map(|(dimensions, group)| {
        // As numeric, 0.3 has one digit.
        let values = group.values.map(|value| AnyNumeric::try_from(value?).ok());
        let [average, median, p25, p75, p90] = values;
        (
            dimensions,
            group.contributors,
            average,
            median,
            p25,
            p75,
            p90,
            group.released_at,
        )
    }))
}

/// Returns the benchmarks that the caller may read.
#[pg_extern(stable, parallel_restricted)]
fn benchmarks() -> TableIterator<
    'static,
    (
        name!(name, String),
        name!(k, i64),
        name!(consent_category, String),
        name!(dimensions, Vec<String>),
        name!(refreshed_at, Option<TimestampWithTimeZone>),
    ),
> {
    TableIterator::new(read::benchmarks())
}

/// Returns for each group whether it is published, and why not.
#[pg_extern(stable, parallel_restricted)]
fn benchmark_coverage(
    name: &str,
) -> TableIterator<
    'static,
    (
        name!(dimensions, JsonB),
        name!(reason, Option<&'static str>),
        name!(back_on, Option<Date>),
        name!(people, Option<i64>),
        name!(published, Option<i64>),
    ),
> {
    TableIterator::new(read::coverage(name))
}

/// Returns the caller's place in each published group that the caller belongs to, the smallest group first.
#[pg_extern(stable, parallel_restricted)]
fn benchmark_position(
    name: &str,
) -> TableIterator<'static, (name!(dimensions, JsonB), name!(position, &'static str))> {
    TableIterator::new(position::position(name))
}

/// Compares each group's published figures with the true ones. Only the benchmark's owner may call it.
///
/// - `name`: `name` or `schema.name`.
/// - `full`: reads the whole source. If false, the truth is the rounded values at the last refresh, which is much faster.
///
/// `people` consent and have a value, and the share `covered` of them is in the figure. The published figures of a hidden
/// group are NULL. `is_far` marks a large difference of the averages.
///
/// Stable. Errors: 42P01 no such benchmark, 42501 not its owner.
///
/// ```sql
/// SELECT * FROM community_core.benchmark_accuracy('founders.irs') WHERE is_far;
/// ```
#[pg_extern(stable, parallel_restricted)]
fn benchmark_accuracy(
    name: &str,
    full: default!(bool, true),
) -> TableIterator<
    'static,
    (
        name!(dimensions, JsonB),
        name!(people, i64),
        name!(covered, Option<AnyNumeric>),
        name!(published_average, Option<AnyNumeric>),
        name!(true_average, Option<AnyNumeric>),
        name!(published_median, Option<AnyNumeric>),
        name!(true_median, Option<AnyNumeric>),
        name!(is_far, bool),
    ),
> {
    TableIterator::new(accuracy::accuracy(name, full))
}

/// Trigger of `create_benchmark`: notes the person whose row changed, and hides the person's block where it must.
#[pg_trigger]
fn benchmark_changed<'a>(
    trigger: &'a PgTrigger<'a>,
) -> Result<Option<PgHeapTuple<'a, AllocatedByPostgres>>, PgTriggerError> {
    report::report(trigger);
    Ok(trigger.new())
}

extension_sql_file! {
    "../../../sql/extension/benchmarks.sql",
    name = "benchmark_comments",
    requires = [
        create_benchmark, drop_benchmark, refresh_benchmark, benchmark, benchmarks, benchmark_coverage, benchmark_position,
        benchmark_accuracy, benchmark_changed, k_anonymous_count_step, k_anonymous_avg_step, k_anonymous_avg_latest_step, k_anonymous_percentile_step,
        k_anonymous_percentile_latest_step, k_anonymous_count_result, k_anonymous_avg_result, k_anonymous_percentile_result
    ],
}
