//! Reads, checks and stores a benchmark's option `brackets`, which contains the edges between the
//! brackets. `calls::brackets_switch` applies a change of the option.

use super::edges::Edges;
use super::source::edges_for_values;
use crate::attachment::options;
use crate::engines::benchmark::objects::name::BenchmarkName;
use crate::error::{self, brackets as errors};
use crate::pg::query;
use crate::pg::transaction::subtransaction::attempt;
use pgrx::PgLogLevel;

pub const NAME: &str = "brackets";

/// The value that the option's copy on `<name>_benchmark` gets when the option is reset. Options
/// are stored in a trigger, so removing the copy would run DROP TRIGGER, whose lock blocks all
/// readers.
const OFF: &str = "off";

/// Returns the edges as an array literal, if the benchmark publishes brackets.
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

pub fn store_copy(name: &BenchmarkName, edges: Option<&str>) {
    let edges = edges.unwrap_or(OFF).to_owned();
    options::store_without_hook(name.required("benchmark"), NAME, Some(edges));
}

/// Converts valid edges to their stored form, so that `{0, 20.0, 40}` equals `{0,20,40}`.
pub fn parse(edges: &str) -> Option<String> {
    let trimmed = "SELECT ARRAY(SELECT trim_scale(unnest($1::numeric[])))::text";
    attempt(|| Edges::parse(edges, false)).ok()??;
    query::value(trimmed, &[edges.into()])
}

pub fn require_fit(name: &BenchmarkName, edges: &str) {
    if edges_for_values(name, edges).is_none() {
        error::raise(errors::too_narrow(&name.view()));
    }
}

/// Checks the option against the source of a repeated create call, and reports that it is kept.
pub fn keep_after_create(name: &BenchmarkName) {
    if let Some(edges) = value(name) {
        require_fit(name, &edges);
        store_copy(name, Some(&edges));
        errors::kept(&name.view(), &edges).report(PgLogLevel::NOTICE);
    }
}
