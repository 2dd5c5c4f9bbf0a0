//! Detects an `anonymize` policy that sets a column to the current time, as in
//! `{"anonymized_at": "now()"}`. A row is due as long as it differs from its replacements, so such a
//! policy rewrites all old rows in every run. New ones are refused, and stored ones are reported.

use super::policy::Policy;
use super::spec::Retention;
use crate::attachment::feature::FeatureHooks;
use crate::attachment::fix::{self, Fix};
use crate::attachment::names::parse_expression;
use crate::attachment::table::Table;
use crate::error::{self, retention as errors};
use crate::pg::catalog::{lookup, quote_ident};

/// Returns the columns whose expression reads the clock but not the column itself, each with an
/// expression that keeps its first value.
pub fn stamped_columns(table: &Table, spec: &Retention) -> Vec<(String, String)> {
    if spec.action != "anonymize" {
        return Vec::new();
    }
    let mut stamped = Vec::new();
    for (name, sql) in &spec.columns {
        if let Ok(value) = parse_expression(table, || sql.clone())
            && let Some(own) = lookup::column_number(table.oid, name)
            && value.reads_clock()
            && !value.columns.contains(&own)
        {
            stamped.push((
                name.clone(),
                format!("coalesce({}, {sql})", quote_ident(name)),
            ));
        }
    }
    stamped
}

/// Checks whether the policy can keep a row from being due again, by writing its age column or one
/// that its condition reads, as in `anonymized_at IS NULL`.
fn may_exclude_written_rows(table: &Table, spec: &Retention) -> bool {
    let parse = |sql: &String| parse_expression(table, || sql.clone()).ok();
    let condition = spec.condition.as_ref().and_then(parse);
    let read = condition.map(|one| one.columns).unwrap_or_default();
    spec.columns.keys().any(|name| {
        let number = lookup::column_number(table.oid, name);
        *name == spec.age_column || number.is_some_and(|number| read.contains(&number))
    })
}

/// Raises 22023 for an expression that would rewrite the rows in every run, unless one of the
/// `replaced` policies has it already. A program may repeat its call at each deployment.
pub fn refuse_if_new(table: &Table, spec: &Retention, replaced: &[Policy]) {
    for (column, better) in stamped_columns(table, spec) {
        let has_same = |old: &Policy| old.spec.columns.get(&column) == spec.columns.get(&column);
        if !replaced.iter().any(has_same) && !may_exclude_written_rows(table, spec) {
            let table = table.name.to_string();
            error::raise(errors::rewrites_rows(&table, &column, &better));
        }
    }
}

/// Returns the call that corrects a stored policy, or `None` if it needs no correction. A policy that
/// may exclude its written rows needs one only if some rows are overdue nonetheless.
pub fn correction(policy: &Policy, is_overdue: bool) -> Option<Fix> {
    let table = Table::of(policy.table)?;
    let stamped = stamped_columns(&table, &policy.spec);
    if stamped.is_empty() || !is_overdue && may_exclude_written_rows(&table, &policy.spec) {
        return None;
    }
    let mut corrected = policy.spec.clone();
    corrected.columns.extend(stamped);
    let call = fix::select(&corrected.create_call(&table)?);
    Some(Fix::choice(
        "to set the time only in rows that have none",
        call,
    ))
}
