//! The retention engine: data leaves on the day that its policy names, and a log records it.
//!
//! A policy is a trigger on its table. The trigger does nothing when it fires. Its argument stores the policy, so the
//! policy is dumped, renamed and dropped with the table.

mod batch;
mod create;
mod policy;
pub mod spec;

use self::spec::Retention;
use crate::error::{self, required, retention as errors};
use crate::pg::arguments::{Appended, Document, Regclass};
use crate::pg::catalog;
use crate::pg::context::as_role_restricted;
use batch::Batch;
use pgrx::datum::Interval;
use pgrx::prelude::*;
use pgrx::{AllocatedByPostgres, JsonB};
use policy::safely;
use serde_json::json;
use std::collections::BTreeMap;

/// In microseconds.
const HOUR: i64 = 3_600_000_000;

/// Deletes or empties the rows of a table once they are old enough. Calling this again with the same name changes the policy.
/// Warns if that replaces another condition or other columns, and if `keep` is under an hour.
///
/// - `target`: an ordinary or partitioned table of the caller's, but no audit log.
/// - `age_column`: timestamptz, timestamp (read as UTC) or date. A row without an age stays.
/// - `keep`: how long a row stays.
/// - `action`: `delete`; `null` with a list of `columns`; `anonymize` with an object of `columns` and SQL expressions;
///   `summarize` with an object of columns of `summary` and SQL expressions: count, sum, min and max are added up, the
///   others are the unique key.
/// - `condition`: an SQL condition that a row must also meet. Names in expressions resolve now, as in any SQL.
/// - `log`: the audit log, in the schema of the table, that records each batch. Created if it does not exist.
/// - `name`: the policy's name among those of the table, of 1 to 53 bytes. NULL is `<action>_<age_column>`.
///
/// Returns the policy's name. Volatile. Errors: 22004 NULL, 22023 arguments that do not fit together, 42501 not the owner,
/// 42703 no such column, 42809 not a table, 55000 an audit log, and PostgreSQL's own for an expression.
///
/// ```sql
/// SELECT community_core.create_retention_policy('sms_messages', 'created_at', '90 days', 'null',
///     '["body_ciphertext", "body_iv", "body_tag"]');
/// ```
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
    let keep = required(keep, "keep");
    let (months, days, micros) = (keep.months(), keep.days(), keep.micros());
    let keep = safely(|| keep.to_string());
    if months.min(days) < 0 || micros < 0 || (months, days, micros) == (0, 0, 0) {
        error::raise(errors::keep_nothing(&keep));
    }
    if (months, days) == (0, 0) && micros < HOUR {
        warning!(
            "rows are kept for only {keep}: a number without a unit means seconds, so write days as '30 days'"
        );
    }
    let spec = Retention {
        age_column: required(age_column, "age_column").to_owned(),
        keep,
        action: required(action, "action").to_owned(),
        columns: BTreeMap::new(),
        summary: summary.map(|summary| catalog::qualified_name(&summary.open())),
        condition: condition.map(str::to_owned),
        log: required(log, "log").to_owned(),
        log_schema: None,
        is_named: name.0.is_some(),
    };
    let columns = columns.map(|columns| columns.0);
    create::create(
        required(target, "target").oid(),
        spec,
        columns,
        name.0.as_deref(),
    )
}

/// Drops a policy. Its log stays.
///
/// - `target`: a table of the caller's; `policy`: the name that `create_retention_policy` returned.
///
/// Returns whether there was one. Volatile. Errors: 22004 NULL, 42501 not the owner.
///
/// ```sql
/// SELECT community_core.drop_retention_policy('linkup.magic_links', 'delete_expires_at');
/// ```
#[pg_extern]
fn drop_retention_policy(target: Option<Regclass>, policy: Option<&str>) -> bool {
    let (target, policy) = (required(target, "target").oid(), required(policy, "policy"));
    safely(|| create::remove(target, policy))
}

/// Checks whether a table has a policy of that name. NULL for NULL. Stable.
///
/// ```sql
/// SELECT community_core.has_retention_policy('linkup.magic_links', 'delete_expires_at');
/// ```
#[pg_extern(stable, strict)]
fn has_retention_policy(target: Regclass, policy: &str) -> bool {
    let policies = policy::all(Some(target.oid()));
    policies.iter().any(|one| one.name == policy)
}

/// Lists the policies of the caller's tables. Stable; takes no transaction id.
///
/// ```sql
/// SELECT * FROM community_core.retention_policies();
/// ```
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
    TableIterator::new(policy::all(None).into_iter().map(|policy| {
        let spec = policy.spec;
        let columns = (!spec.columns.is_empty()).then(|| JsonB(json!(spec.columns)));
        (
            policy.table,
            policy.table_name,
            policy.name,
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

/// Counts the rows that are due at `now`, per policy of the caller's tables. Counting ends at `at_most` rows, unless that
/// is NULL. Stable; takes no transaction id. Errors: 22004 NULL, 2201W a negative limit.
///
/// ```sql
/// SELECT * FROM community_core.retention_due();
/// ```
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
    let now = required(now, "now");
    let due = |policy: policy::Policy| {
        let lock = pg_sys::AccessShareLock as pg_sys::LOCKMODE;
        let table = catalog::open_table(policy.table, lock);
        let cutoff = policy.cutoff(now);
        let count = || Batch::of(&table, &policy, cutoff).due(at_most);
        let (rows, oldest) = as_role_restricted(catalog::owner(&table), count);
        (
            policy.table_name,
            policy.name,
            policy.spec.action,
            cutoff,
            rows,
            oldest,
        )
    };
    let policies = policy::all(None).into_iter();
    TableIterator::new(safely(|| policies.map(due).collect::<Vec<_>>()))
}

/// Applies a policy to one batch of rows and records it, in the caller's transaction.
///
/// - `batch`: at most so many rows. `now`: the time by which rows are due. `run`: an id that the records of one run share.
/// - `after`: `last` of the batch before. NULL begins with the oldest row.
///
/// Returns how many rows it deleted or changed, how many refused, the last row (NULL: none was due), and why rows stayed
/// or the policy failed. Rows that other sessions have locked wait for the next run. Volatile. Errors: 22004 NULL, 22023 a
/// batch without rows, 42501 not the owner, 42704 no such policy, 55000 an audit log.
///
/// ```sql
/// SELECT treated, failure
/// FROM community_core.apply_retention_batch('linkup.magic_links', 'delete_expires_at', 1000, now(), gen_random_uuid());
/// ```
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
    let (target, policy) = (required(target, "target").oid(), required(policy, "policy"));
    let (size, now, run) = (
        required(batch, "batch"),
        required(now, "now"),
        required(run, "run"),
    );
    if size < 1 {
        error::raise(errors::invalid_batch(size));
    }
    let outcome = safely(|| batch::apply(target, policy, size, now, run, after));
    TableIterator::once((
        outcome.treated,
        outcome.stayed,
        outcome.last,
        outcome.failure,
    ))
}

/// Trigger function of retention policies. It fires before TRUNCATE and does nothing: the trigger only stores the policy.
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
