//! Reads, checks and stores a benchmark's option `brackets`, which is `on` or contains the edges
//! between the brackets. `calls::brackets_switch` applies a change of the option.

use super::edges::{self, Edges};
use super::unread;
use crate::attachment::options;
use crate::engines::benchmark::arithmetic::statistics::WIDEST_RANGE;
use crate::engines::benchmark::changes::cooldown;
use crate::engines::benchmark::objects::name::{BenchmarkName, SOURCE};
use crate::engines::benchmark::objects::options::period;
use crate::engines::benchmark::objects::person_id::IdType;
use crate::engines::benchmark::objects::range;
use crate::error::{self, brackets as errors};
use crate::pg::catalog::{self, column_value};
use crate::pg::query;
use crate::pg::transaction::subtransaction::{attempt, attempt_unless_locked};
use crate::pg::trees::projection;
use pgrx::PgLogLevel;
use pgrx::pg_sys::{NUMERICOID, Oid, VARHDRSZ};

pub const NAME: &str = "brackets";

/// The value that the option's copy on `<name>_benchmark` gets when the option is reset. Options
/// are stored in a trigger, so removing the copy would run DROP TRIGGER, whose lock blocks all
/// readers.
const OFF: &str = "off";

/// Another option on `<name>_benchmark`, which lists each version of the edges that readers may have
/// seen, separated by semicolons. Comparing new edges with the last version alone would allow to
/// remove the top bracket, and then to add narrower ones in its place.
const PUBLISHED: &str = "published_edges";

/// Another option on the view and on `<name>_benchmark`, which keeps `on` from changing its meaning,
/// because two sets of edges reveal more than one. It has the default edges for the type that the
/// values had when the option was set. A benchmark without it got `on` before release 0.15.0, when a
/// range had tenths, and all types had the edges for whole numbers.
const DEFAULT_EDGES: &str = "default_edges";

/// The brackets of a smaller range would contain about three integers or fewer.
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
    let literal: String = attempt(|| query::value(trimmed, &[edges.into()])).ok()??;
    Edges::parse(&literal, false).map(|_| literal)
}

/// Replaces `on` by the edges that it stands for in this benchmark.
fn resolve(name: &BenchmarkName, value: &str) -> String {
    if value != edges::DEFAULT {
        return value.to_owned();
    }
    match (range::of(name), default_edges(name)) {
        (Some((minimum, maximum)), Some(_)) => edges::ninths(minimum, maximum),
        (Some((minimum, maximum)), None) => {
            query::values::<String>(TENTHS, &[minimum.into(), maximum.into()]).concat()
        }
        (None, chosen) => chosen.unwrap_or(edges::DEFAULT.to_owned()),
    }
}

/// Reads [`DEFAULT_EDGES`] from the view or the table, because a repair may have replaced either.
pub fn default_edges(name: &BenchmarkName) -> Option<String> {
    let mut relations = ["benchmark", ""]
        .into_iter()
        .filter_map(|one| name.oid(one));
    relations.find_map(|relation| options::stored(relation, DEFAULT_EDGES))
}

pub fn store_default_edges(name: &BenchmarkName, chosen: Option<String>) {
    for relation in ["benchmark", ""]
        .into_iter()
        .filter_map(|one| name.oid(one))
    {
        options::store_without_hook(relation, DEFAULT_EDGES, chosen.clone());
    }
}

/// Decides what `on` means from now on. Integers, `numeric(p, 0)` and `numeric(p, 1)` get the edges
/// for whole numbers, because narrower brackets would reveal small values exactly.
pub fn choose_default_edges(name: &BenchmarkName) {
    let (base_type, modifier) = value_type(name);
    // The modifier of `numeric` has the scale in its lowest 11 bits, as a signed number.
    let scale = ((modifier - VARHDRSZ) << 21) >> 21;
    let is_whole = IdType::of(base_type) == Some(IdType::Integer)
        || base_type == NUMERICOID && modifier >= 0 && scale <= 1;
    let chosen = if is_whole {
        edges::DEFAULT
    } else {
        edges::FRACTIONS
    };
    store_default_edges(name, Some(chosen.to_owned()));
}

/// Returns the base type and the type modifier that the values have in the user's source query.
fn value_type(name: &BenchmarkName) -> (Oid, i32) {
    let source = name.oid(SOURCE);
    match source.and_then(|source| projection::subquery_column_type(source, "value")) {
        Some((type_oid, modifier)) => column_value::base_type(type_oid, modifier),
        None => error::raise(error::benchmark::no_source(&name.view())),
    }
}

/// Returns the edges of the option's `value`, or `None` if a bracket is too narrow for integers.
pub fn edges(name: &BenchmarkName, value: &str) -> Option<Edges> {
    let is_integer = IdType::of(value_type(name).0) == Some(IdType::Integer);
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
    edges(name, value).is_some_and(|edges| splits_stored(name, &edges.all))
}

/// Checks whether `range` cuts off a part of a published bracket that the present range includes.
/// The people who vanish would reveal on which side of the new limit their values lie.
pub fn is_split_by_range(name: &BenchmarkName, range: Option<(f64, f64)>) -> bool {
    let (Some((minimum, maximum)), true) = (range, name.is_complete()) else {
        return false;
    };
    let (lowest, highest) = range::of(name).unwrap_or(WIDEST_RANGE);
    let mut limits = vec![minimum, maximum];
    limits.retain(|limit| lowest < *limit && *limit < highest);
    value(name).is_some() && splits_stored(name, &limits) && may_have_published(name)
}

fn splits_stored(name: &BenchmarkName, new: &[f64]) -> bool {
    let stored = options::stored(name.required("benchmark"), PUBLISHED).unwrap_or_default();
    splits(new, stored.split_terminator(';'))
}

fn splits<'a>(new: &[f64], versions: impl Iterator<Item = &'a str>) -> bool {
    let published = versions.filter_map(|one| Edges::parse(one, false));
    edges::split(new, &published.flat_map(|one| one.all).collect::<Vec<_>>())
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
    if splits(&edges.all, versions.iter().copied()) {
        if may_have_published(name) {
            refuse_split(name);
        }
        versions.clear();
    }

    let current = resolve(name, value);
    if !versions.contains(&current.as_str()) {
        versions.push(&current);
    }
    options::store_without_hook(table, PUBLISHED, Some(versions.join(";")));
}

pub fn refuse_split(name: &BenchmarkName) -> ! {
    // `drop_benchmark()` would fail while another view reads the benchmark, and the option cannot
    // be reset if there is a period.
    if query::is_true(IS_READ_BY_VIEW, &[name.oid("").into()]) && period(name).is_none() {
        error::raise(errors::splits_brackets_under_view(&name.view()));
    }
    error::raise(errors::splits_brackets(&name.view()))
}

/// Stores the `former` value of a reset option as published, unless [`admit`] has done so already.
pub fn remember(name: &BenchmarkName, former: &str) {
    let table = name.required("benchmark");
    if options::stored(table, PUBLISHED).is_none() {
        options::store_without_hook(table, PUBLISHED, Some(resolve(name, former)));
    }
}

/// Checks the option against the source of a repeated create call, which keeps it.
pub fn keep_after_create(name: &BenchmarkName) {
    if let Some(value) = value(name) {
        admit(name, &value, Some(&value));
        store_copy(name, Some(&value));
        store_default_edges(name, default_edges(name));
    }
}

/// Tells the caller of a create call for blocks that the benchmark has none.
pub fn report_if_kept(name: &BenchmarkName) {
    if let Some(value) = value(name) {
        errors::kept(&name.view(), &value).report(PgLogLevel::NOTICE);
    }
}
