//! Reads, checks and stores a benchmark's option `brackets`, which is `on` or contains the edges
//! between the brackets. `calls::brackets_switch` applies a change of the option.

use super::edges::{self, Edges};
use super::unread;
use crate::attachment::options;
use crate::engines::benchmark::changes::cooldown;
use crate::engines::benchmark::objects::name::{BenchmarkName, SOURCE};
use crate::engines::benchmark::objects::person_id::IdType;
use crate::engines::benchmark::objects::range;
use crate::error::{self, brackets as errors};
use crate::pg::transaction::subtransaction::{attempt, attempt_unless_locked};
use crate::pg::trees::projection;
use crate::pg::{catalog, query};
use pgrx::PgLogLevel;

pub const NAME: &str = "brackets";

/// The value that the option's copy on `<name>_benchmark` gets when the option is reset. Options
/// are stored in a trigger, so removing the copy would run DROP TRIGGER, whose lock blocks all
/// readers.
const OFF: &str = "off";

/// Another option on `<name>_benchmark`, which lists each version of the edges that readers may have
/// seen, separated by semicolons. Comparing new edges with the last version alone would allow to
/// remove the top bracket, and then to add narrower ones in its place.
const PUBLISHED: &str = "published_edges";

/// The tenths of a smaller range would contain fewer than three integers.
const NARROWEST_RANGE: f64 = 30.0;

const TENTHS: &str = "
SELECT ARRAY(SELECT trim_scale($1::numeric + ($2::numeric - $1::numeric) * n * 0.1) FROM generate_series(0, 10) AS n)::text";

const IS_READ_BY_VIEW: &str = "
SELECT count(*) > 0 FROM pg_depend JOIN pg_rewrite r ON (r.tableoid, r.oid) = (classid, objid)
WHERE refclassid = 'pg_class'::regclass AND refobjid = $1 AND ev_class <> $1";

/// Returns `on` or the edges as an array literal, if the benchmark publishes brackets.
pub fn value(name: &BenchmarkName) -> Option<String> {
    match name.oid("") {
        Some(view) => options::stored(view, NAME),
        None => copy(name),
    }
}

/// Reads the option's copy on the table `<name>_benchmark`. Options are dropped with their view, so
/// without the copy, repairing a dropped view would publish the same people in blocks.
pub fn copy(name: &BenchmarkName) -> Option<String> {
    options::stored(name.oid("benchmark")?, NAME).filter(|edges| edges != OFF)
}

/// Gives the view its option back if `table` is a `<name>_benchmark` whose options were restored,
/// as they are when a removed module is installed again.
pub fn restore_from_copy(schema: &str, table: &str) {
    let table = catalog::find(schema, table);
    if let Some(name) = table.and_then(|table| BenchmarkName::of_table(table, "benchmark"))
        && let Some(view) = name.oid("")
    {
        options::store_without_hook(view, NAME, copy(&name));
    }
}

pub fn store_copy(name: &BenchmarkName, edges: Option<&str>) {
    let edges = edges.unwrap_or(OFF).to_owned();
    options::store_without_hook(name.required("benchmark"), NAME, Some(edges));
}

/// Converts valid edges to their stored form, so that `{0, 20.0, 40}` equals `{0,20,40}`.
pub fn parse(edges: &str) -> Option<String> {
    if edges.trim().eq_ignore_ascii_case(edges::DEFAULT) {
        return Some(edges::DEFAULT.to_owned());
    }
    let trimmed = "SELECT ARRAY(SELECT trim_scale(unnest($1::numeric[])))::text";
    attempt(|| Edges::parse(edges, false)).ok()??;
    query::value(trimmed, &[edges.into()])
}

/// Replaces `on` by the tenths of the benchmark's range, if it has one.
pub fn resolve(name: &BenchmarkName, value: &str) -> String {
    if value == edges::DEFAULT
        && let Some((minimum, maximum)) = range::of(name)
        && let Some(tenths) = query::value(TENTHS, &[minimum.into(), maximum.into()])
    {
        return tenths;
    }
    value.to_owned()
}

/// Describes the option's edges for the type that the values have in the user's source query.
/// Returns `None` if a bracket is too narrow for integers.
pub fn edges(name: &BenchmarkName, value: &str) -> Option<Edges> {
    let Some(source) = name.oid(SOURCE) else {
        error::raise(error::benchmark::no_source(&name.view()));
    };
    let value_type = projection::subquery_column_type(source, "value");
    let is_integer = value_type.and_then(IdType::of) == Some(IdType::Integer);
    Edges::parse(&resolve(name, value), is_integer)
}

/// Checks whether readers may have seen somebody's bracket. Nothing records whom the brackets have
/// included, so this assumes it unless nobody consents now, or a cooldown excludes everybody anyway.
pub fn may_have_published(name: &BenchmarkName) -> bool {
    let has_people = || query::is_true(&name.sql("SELECT count(*) > 0 FROM <source>"), &[]);
    !unread::contains(name)
        && !cooldown::excludes_everybody(name)
        && attempt_unless_locked(has_people) != Ok(false)
}

/// Checks whether `value` splits a bracket that was published before the option was reset.
pub fn splits_published(name: &BenchmarkName, value: &str) -> bool {
    let stored = options::stored(name.required("benchmark"), PUBLISHED).unwrap_or_default();
    edges(name, value).is_some_and(|edges| splits(&edges, stored.split_terminator(';')))
}

fn splits<'a>(edges: &Edges, versions: impl Iterator<Item = &'a str>) -> bool {
    let published = versions.filter_map(|one| Edges::parse(one, false));
    edges.split(&published.flat_map(|one| one.all).collect::<Vec<_>>())
}

/// Raises an error unless the option's new `value` fits the source, and splits no bracket that was
/// published. `former` is its previous value, or `None` if no brackets were published in the last
/// 30 days.
pub fn admit(name: &BenchmarkName, value: &str, former: Option<&str>) {
    let view = name.view();
    let is_narrow = |(minimum, maximum): (f64, f64)| maximum - minimum < NARROWEST_RANGE;
    if value == edges::DEFAULT && range::of(name).is_some_and(is_narrow) {
        error::raise(errors::narrow_range(&view));
    }
    let Some(edges) = edges(name, value) else {
        error::raise(errors::too_narrow(&view));
    };

    let table = name.required("benchmark");
    let stored = former
        .map(|former| options::stored(table, PUBLISHED).unwrap_or_else(|| resolve(name, former)));
    let mut versions: Vec<&str> = stored.iter().flat_map(|all| all.split(';')).collect();
    if splits(&edges, versions.iter().copied()) {
        if may_have_published(name) {
            // `drop_benchmark()` would fail while another view reads the benchmark.
            if query::is_true(IS_READ_BY_VIEW, &[name.oid("").into()]) {
                error::raise(errors::splits_brackets_under_view(&view));
            }
            error::raise(errors::splits_brackets(&view));
        }
        versions.clear();
    }

    let current = resolve(name, value);
    if !versions.contains(&current.as_str()) {
        versions.push(&current);
    }
    options::store_without_hook(table, PUBLISHED, Some(versions.join(";")));
}

/// Stores the `former` value of a reset option as published, unless [`admit`] has done so already.
pub fn remember(name: &BenchmarkName, former: &str) {
    let table = name.required("benchmark");
    if options::stored(table, PUBLISHED).is_none() {
        options::store_without_hook(table, PUBLISHED, Some(former.to_owned()));
    }
}

/// Checks the option against the source of a repeated create call, and reports that it is kept.
pub fn keep_after_create(name: &BenchmarkName) {
    if let Some(value) = value(name) {
        admit(name, &value, Some(&value));
        store_copy(name, Some(&value));
        errors::kept(&name.view(), &value).report(PgLogLevel::NOTICE);
    }
}
