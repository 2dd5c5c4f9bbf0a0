//! Input validation and daily quotas. `create_value_rules` adds up to three triggers ([`attach`]),
//! whose arguments are defined in [`spec`]:
//!
//! - [`values`] normalizes new and changed values and rejects invalid ones, by a [`rule`] such as
//!   `email` or `text 500`.
//! - [`checks`] reports a violated CHECK constraint with a readable message, which the caller
//!   supplies or [`clause`] generates.
//! - [`quota`] limits how many rows a member can insert per day.
//!
//! Value rules are triggers because a CHECK constraint would also reject a row's unchanged, older
//! values on every UPDATE.

mod attach;
mod checks;
mod clause;
mod feature;
pub mod findings;
mod quota;
pub mod quota_settings;
mod refusal;
mod rule;
mod signup;
pub mod spec;
mod values;

use crate::attachment::store;
use crate::error::required;
use crate::pg::arguments::{Document, Regclass};
use crate::pg::catalog;
use crate::pg::limited::{Long, Short};
use crate::pg::query::Snapshot;
use crate::pg::rows::row_trigger::row_trigger;
use crate::pg::utf8::Utf8;
use crate::text::clean;
use pgrx::AllocatedByPostgres;
use pgrx::prelude::*;
use rule::ValueRule;

#[pg_extern]
fn create_value_rules(
    table: Option<Regclass>,
    columns: default!(Option<Document>, "'{}'"),
    checks: default!(Option<Document>, "'{}'"),
    quota: default!(Option<String>, "NULL"),
) {
    let _snapshot = Snapshot::PerQuery.enter();
    attach::attach(
        required(table, "table").oid(),
        attach::parse_text_map(columns, "columns"),
        attach::parse_text_map(checks, "checks"),
        quota,
    );
}

#[pg_extern]
fn drop_value_rules(table: Option<Regclass>) {
    let _snapshot = Snapshot::PerQuery.enter();
    attach::detach(required(table, "table").oid());
}

#[pg_extern(stable, strict)]
fn value_rules(
    table: Regclass,
) -> TableIterator<
    'static,
    (
        name!(column_name, String),
        name!(kind, Option<String>),
        name!(constraint_name, Option<String>),
        name!(requirement, String),
    ),
> {
    let _snapshot = Snapshot::showing_own_writes().enter();
    let table = catalog::open(table.oid());
    let rules = store::read(table.oid()).unwrap_or_default();
    let columns = values::columns(&table, rules).into_iter();
    let constraints = match store::read(table.oid()) {
        Some(sentences) => checks::constraints(&table, &sentences),
        None => Vec::new(),
    };

    let columns = columns.map(|column| {
        (
            column.name,
            Some(column.rule.name.to_owned()),
            None,
            column.rule.limit_requirement(),
        )
    });
    let constraints = constraints
        .into_iter()
        .map(|check| (check.column, None, Some(check.name), check.requirement));
    TableIterator::new(columns.chain(constraints).collect::<Vec<_>>())
}

#[pg_extern(immutable, parallel_safe, strict)]
fn clean_value(rule: Short, value: Long) -> Option<Utf8> {
    ValueRule::parse(&rule).clean(&value).ok().map(Utf8)
}

#[pg_extern(immutable, parallel_safe, strict)]
fn email_spellings(address: Short) -> Vec<Utf8> {
    clean::email_spellings(&address)
        .into_iter()
        .map(Utf8)
        .collect()
}

/// AFTER INSERT statement trigger. Adds the inserted rows to the member's daily count, and raises
/// an error if that exceeds the quota.
#[pg_trigger]
fn count_quota<'a>(
    trigger: &'a PgTrigger<'a>,
) -> Result<Option<PgHeapTuple<'a, AllocatedByPostgres>>, PgTriggerError> {
    let _snapshot = Snapshot::PerQuery.enter();
    quota::count(trigger);
    Ok(None)
}

row_trigger!(apply_value_rules, values::apply);
row_trigger!(explain_checks, checks::explain);

extension_sql_file!(
    "../../../sql/extension/input.sql",
    name = "input",
    requires = [
        create_value_rules,
        drop_value_rules,
        value_rules,
        clean_value,
        email_spellings,
        count_quota
    ]
);
