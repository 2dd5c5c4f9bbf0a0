//! Retention policies, which delete, clear, anonymize or summarize expired rows, and record their
//! work in an audit log.
//!
//! A policy is a trigger on its table. The trigger does nothing when it fires. Its argument
//! ([`spec`]) stores the policy, so the policy is dumped, renamed and dropped with the table.
//!
//! [`create`] writes that trigger, [`policy`] reads it, and [`feature`] keeps it valid through
//! migrations. The procedure `apply_retention`, in `sql/extension/retention.sql`, runs one
//! [`batch`] per transaction. If the table is audited, [`log_copies`] can erase the rows' logged
//! values too. For the health checks, [`due`] counts the expired rows in the table, and [`expired`]
//! finds expired values in its audit log. [`timestamps`] finds the policies that would rewrite their
//! rows in every run.

mod batch;
mod create;
pub mod due;
pub mod expired;
mod feature;
mod idle;
mod log_copies;
pub mod policy;
pub mod spec;
pub mod timestamps;

use self::spec::Retention;
use crate::error::{self, required, retention as errors};
use crate::pg::arguments::{Appended, Document, Regclass};
use crate::pg::catalog;
use crate::pg::query::Snapshot;
use pgrx::datum::Interval;
use pgrx::prelude::*;
use pgrx::{AllocatedByPostgres, JsonB};
use policy::with_fixed_settings;
use serde_json::json;
use std::collections::BTreeMap;

/// In microseconds.
const MINUTE: i64 = 60_000_000;
const HOUR: i64 = 60 * MINUTE;

#[pg_extern]
fn create_retention_policy(
    target: Option<Regclass>,
    age_column: Option<&str>,
    keep: Option<Interval>,
    action: Option<&str>,
    columns: default!(Option<Document>, "NULL"),
    summary: default!(Option<Regclass>, "NULL"),
    condition: default!(Option<&str>, "NULL"),
    log: default!(Option<&str>, "'retention_log'"),
    name: default!(Appended<String, 8>, "NULL"),
) -> String {
    let _snapshot = Snapshot::PerQuery.enter();
    let keep = required(keep, "keep");
    let months = keep.months();
    let days = keep.days();
    let micros = keep.micros();
    let keep = with_fixed_settings(|| keep.to_string());
    if months.min(days) < 0 || micros < 0 || (months, days, micros) == (0, 0, 0) {
        error::raise(errors::keep_nothing(&keep));
    }
    // PostgreSQL reads `'3650'` as seconds, and the `m` of `'12m'` or `'1y 6m'` as minutes. Rails
    // writes a year as 31,556,952 seconds, which is no whole number of minutes.
    let may_be_misread = days == 0
        && match months {
            0 => micros < HOUR || micros < 24 * HOUR && micros % MINUTE != 0,
            _ => (MINUTE..HOUR).contains(&micros),
        };

    let spec = Retention {
        name: String::new(),
        age_column: required(age_column, "age_column").to_owned(),
        keep,
        action: required(action, "action").to_owned(),
        columns: BTreeMap::new(),
        summary: summary.map(|summary| catalog::qualified_name(&summary.open())),
        condition: condition.map(str::to_owned),
        log: required(log, "log").to_owned(),
        log_schema: None,
        is_named: name.0.is_some(),
        erases_log: false,
    };
    let columns = columns.map(|columns| columns.0);
    create::create(
        required(target, "target").oid(),
        spec,
        columns,
        name.0.as_deref(),
        may_be_misread,
    )
}

#[pg_extern]
fn drop_retention_policy(target: Option<Regclass>, policy: Option<&str>) -> bool {
    let _snapshot = Snapshot::PerQuery.enter();
    let target = required(target, "target").oid();
    let policy = required(policy, "policy");
    with_fixed_settings(|| create::remove(target, policy))
}

#[pg_extern(stable, strict)]
fn has_retention_policy(target: Regclass, policy: &str) -> bool {
    let _snapshot = Snapshot::showing_own_writes().enter();
    let policies = policy::all(Some(target.oid()));
    policies.iter().any(|one| one.spec.name == policy)
}

#[pg_extern(stable)]
fn retention_policies() -> TableIterator<
    'static,
    (
        name!(target, pg_sys::Oid),
        name!(table_name, String),
        name!(policy, String),
        name!(age_column, String),
        name!(keep, String),
        name!(action, String),
        name!(columns, Option<JsonB>),
        name!(summary, Option<String>),
        name!(condition, Option<String>),
        name!(log, String),
    ),
> {
    let _snapshot = Snapshot::showing_own_writes().enter();
    TableIterator::new(policy::all(None).into_iter().map(|policy| {
        let spec = policy.spec;
        let columns = (!spec.columns.is_empty()).then(|| JsonB(json!(spec.columns)));
        (
            policy.table,
            policy.table_name,
            spec.name,
            spec.age_column,
            spec.keep,
            spec.action,
            columns,
            spec.summary,
            spec.condition,
            spec.log,
        )
    }))
}

#[pg_extern(stable)]
fn retention_due(
    now: default!(Option<TimestampWithTimeZone>, "now()"),
    at_most: default!(Option<i64>, "NULL"),
) -> TableIterator<
    'static,
    (
        name!(table_name, String),
        name!(policy, String),
        name!(action, String),
        name!(cutoff, TimestampWithTimeZone),
        name!(rows, i64),
        name!(oldest, Option<TimestampWithTimeZone>),
    ),
> {
    let _snapshot = Snapshot::Active.enter();
    let now = required(now, "now");
    let all = due::all(now, at_most, due::ScanExtent::Whole).into_iter();
    TableIterator::new(all.map(|one| {
        (
            one.table_name,
            one.policy,
            one.action,
            one.cutoff,
            one.rows,
            one.oldest,
        )
    }))
}

#[pg_extern]
fn apply_retention_batch(
    target: Option<Regclass>,
    policy: Option<&str>,
    batch: Option<i32>,
    now: Option<TimestampWithTimeZone>,
    run: Option<pgrx::Uuid>,
    after: default!(Option<&str>, "NULL"),
) -> TableIterator<
    'static,
    (
        name!(treated, i64),
        name!(stayed, i64),
        name!(last, Option<String>),
        name!(failure, Option<String>),
    ),
> {
    let _snapshot = Snapshot::PerQuery.enter();
    let target = required(target, "target").oid();
    let policy = required(policy, "policy");
    let size = required(batch, "batch");
    let now = required(now, "now");
    let run = required(run, "run");
    if size < 1 {
        error::raise(errors::invalid_batch(size));
    }

    let outcome = with_fixed_settings(|| batch::apply(target, policy, size, now, run, after));
    TableIterator::once((
        outcome.treated,
        outcome.stayed,
        outcome.last,
        outcome.failure,
    ))
}

/// Fires before TRUNCATE and does nothing. The trigger exists only to store the policy.
#[pg_trigger]
fn retention_policy<'a>(
    _trigger: &'a PgTrigger<'a>,
) -> Result<Option<PgHeapTuple<'a, AllocatedByPostgres>>, PgHeapTupleError> {
    Ok(None)
}

extension_sql_file!(
    "../../../sql/extension/retention.sql",
    name = "retention_procedure",
    requires = [
        create_retention_policy,
        drop_retention_policy,
        has_retention_policy,
        retention_policies,
        retention_due,
        apply_retention_batch,
        retention_policy
    ]
);
