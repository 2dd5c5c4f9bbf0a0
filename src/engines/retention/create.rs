//! Creates and drops retention policies. A new policy is validated and its statements are planned
//! at once, so that a mistake is reported to its author instead of failing a nightly run.
//!
//! The log is the table that records a policy's batches, by default `retention_log`.

use super::batch::{self, Batch};
use super::policy::{Policy, all, cascades_to_itself, open, trigger_path, with_fixed_settings};
use super::spec::{LOG_COLUMNS, Retention, TRIGGER_PREFIX};
use super::timestamps;
use crate::attachment::call::CallKind;
use crate::attachment::locks::SetupLocks;
use crate::attachment::table::Table;
use crate::attachment::{check, side_tables, store};
use crate::error::{self, retention as errors};
use crate::pg::OpenRelation;
use crate::pg::catalog::lookup;
use crate::pg::catalog::lookup::RelationName;
use crate::pg::catalog::side_table;
use crate::pg::catalog::{self, qualified_name, quote_ident, quote_literal};
use crate::pg::query;
use crate::pg::role_switch::RoleSwitch;
use crate::pg::transaction::subtransaction::{attempt, attempt_unless_locked};
use crate::pg::trees::expression::Expression;
use pgrx::prelude::*;
use serde_json::Value;
use std::collections::BTreeMap;

const DEFAULT_LOG: &str = "retention_log";

/// Creates or replaces a policy, and returns its name. `columns` is the caller's JSON argument,
/// such as `["address"]`, from which `spec.columns` is filled. `may_be_misread` says that the period
/// looks like a mistaken number of seconds or minutes.
pub fn create(
    table: pg_sys::Oid,
    mut spec: Retention,
    columns: Option<Value>,
    name: Option<&str>,
    may_be_misread: bool,
) -> String {
    let relation = open(table, pg_sys::AccessShareLock);
    let table_name = qualified_name(&relation);
    let owner = catalog::owner(&relation);

    spec.columns = expressions(&relation, &spec, columns);
    let condition = spec.condition.filter(|text| !text.trim().is_empty());
    spec.condition =
        condition.map(|text| Expression::of_condition("condition", &text, &relation).sql);
    spec.name = policy_name(name, &spec);
    spec.log_schema = log_schema(&Table::existing(table), &spec.log);
    lock_for_create(&Table::existing(table), &spec);

    let replaced = replaced_by(table, &spec);
    timestamps::refuse_if_new(&Table::existing(table), &spec, &replaced);

    let mut earlier = store::definitions::<Retention>(table);
    earlier.retain(|old| spec.replaces(old));
    let call = CallKind::new(table, || !earlier.is_empty());
    spec.erases_log = earlier
        .first()
        .map_or(call == CallKind::New, |old| old.erases_log);
    if matches!(call, CallKind::New | CallKind::Repeated) {
        if may_be_misread && earlier.iter().all(|old| old.keep != spec.keep) {
            error::raise(errors::misread_keep(&spec.keep));
        }
        refuse_to_end(&relation, &spec, &replaced);
        if spec.summary.is_some()
            && earlier.iter().all(|old| old.summary.is_none())
            && cascades_to_itself(table)
        {
            error::raise(errors::summary_misses_cascade(&table_name));
        }
    }
    if spec.deletes_rows() && call != CallKind::Module {
        warn_of_cascades(table, &table_name);
    }

    let policy = Policy {
        table,
        table_name,
        spec,
    };
    let work = || {
        make_log(&policy, owner);
        check::require_valid_in(call, table, &policy.spec);
        let now = pgrx::datum::datetime_support::now();
        Batch::of(&relation, &policy, policy.cutoff(now)).require_plannable();

        // Close our handle before changing the table's triggers. PostgreSQL refuses to alter a
        // table that this session still has open.
        drop(relation);
        store::write(table, &policy.spec);
        for old in replaced
            .iter()
            .filter(|old| old.spec.name != policy.spec.name)
        {
            store::remove(table, &old.spec);
        }
    };
    with_fixed_settings(|| RoleSwitch::restricted(owner).run(work));

    let derive = || trigger_path(&Table::existing(table), &policy.spec);
    check::require_that(table, |check| check.writes_under(derive));
    policy.spec.name
}

fn replaced_by(table: pg_sys::Oid, spec: &Retention) -> Vec<Policy> {
    let mut replaced = all(Some(table));
    replaced.retain(|old| spec.replaces(&old.spec));
    replaced
}

/// Acquires the locks for changing the table's triggers. Also locks an existing log and its
/// internal tables, because [`make_log`] calls `create_audit_log` on it again.
fn lock_for_create(table: &Table, spec: &Retention) {
    let mut locks = SetupLocks::default().for_write(table.oid, spec);
    for old in replaced_by(table.oid, spec) {
        if old.spec.name != spec.name {
            locks = locks.for_removal(table.oid, &old.spec);
        }
    }
    if let Some(log) = Table::named(&spec.log_name(table))
        && log.owner == table.owner
    {
        locks = locks
            .block_writers([log.oid])
            .block_everybody(side_table::bound_to(log.oid));
    }
    locks.acquire();
}

/// Returns the log's schema, or `None` for the table's own schema.
///
/// Prefers an existing log that a policy of this table uses, and then one in the table's schema. A
/// new log goes to `community_core.side_schema` only if it is named `retention_log`.
fn log_schema(table: &Table, log: &str) -> Option<String> {
    let running = all(Some(table.oid)).into_iter().map(|policy| policy.spec);
    let known = running
        .filter(|spec| spec.log == log)
        .map(|spec| spec.log_schema);
    let mut existing = known
        .chain([None])
        .filter(|schema| table.name_in_schema(schema, log).find().is_some());
    if let Some(schema) = existing.next() {
        return schema;
    }

    if log != DEFAULT_LOG {
        return None;
    }
    let schema = side_tables::schema_for_log::<Retention>(table, log);
    (schema != table.name.schema).then_some(schema)
}

pub(super) fn policy_name(given: Option<&str>, spec: &Retention) -> String {
    // The trigger is named `retention_<policy>`, and PostgreSQL truncates names to 63 bytes.
    const LONGEST: usize = 63 - TRIGGER_PREFIX.len();
    match given {
        Some(name) if (1..=LONGEST).contains(&name.len()) => name.to_owned(),
        Some(name) => error::raise(errors::invalid_name(name, LONGEST)),
        None => {
            let name = format!("{}_{}", spec.action, spec.age_column);
            name[..name.floor_char_boundary(LONGEST)].to_owned()
        }
    }
}

fn treats_same_values(table: &OpenRelation, one: &Retention, other: &Retention) -> bool {
    // A stored condition has the casts that its columns needed then, as from `varchar` to `text`.
    let simplified = |spec: &Retention| {
        let condition = Expression::resolve(spec.condition.as_ref()?, table);
        Some(condition.simplified(table.oid()))
    };
    let is_equivalent = || {
        let owner = RoleSwitch::restricted(catalog::owner(table));
        with_fixed_settings(|| owner.run(|| simplified(one) == simplified(other)))
    };
    (&one.action, &one.age_column, &one.summary)
        == (&other.action, &other.age_column, &other.summary)
        && one.columns.keys().eq(other.columns.keys())
        && (one.condition == other.condition
            || attempt_unless_locked(is_equivalent).unwrap_or(false))
}

/// Refuses an unnamed policy that would end another one. The caller probably wants both. A policy
/// that processes no row, because storing its comparison has changed the meaning, may be replaced.
fn refuse_to_end(table: &OpenRelation, new: &Retention, replaced: &[Policy]) {
    let is_stopped = |old: &Policy| {
        attempt(|| batch::changed_comparison(table, old)).is_ok_and(|found| found.is_some())
    };
    if !new.is_named
        && let Some(old) = replaced
            .iter()
            .find(|old| !treats_same_values(table, &old.spec, new) && !is_stopped(old))
    {
        error::raise(errors::ends_other_policy(&old.table_name, &old.spec.name));
    }
}

fn warn_of_cascades(table: pg_sys::Oid, name: &str) {
    let tables = catalog::constraints::cascade_targets(table).into_iter();
    let mut reached: Vec<_> = tables
        .filter_map(RelationName::of)
        .map(|name| name.to_string())
        .collect();
    reached.sort();
    reached.dedup();
    if !reached.is_empty() {
        errors::cascades(name, &reached.join(", ")).report(PgLogLevel::WARNING);
    }
}

/// Drops a policy, and returns whether there was one.
pub fn remove(table: pg_sys::Oid, name: &str) -> bool {
    catalog::require_own_table(table);
    let policies = all(Some(table));
    let Some(policy) = policies.iter().find(|policy| policy.spec.name == name) else {
        return false;
    };

    SetupLocks::default()
        .for_removal(table, &policy.spec)
        .acquire();
    store::remove(table, &policy.spec);
    true
}

/// Converts the argument `columns` to a map from column to resolved SQL: for the action `null`,
/// `["address"]` maps `address` to a typed NULL. Raises 22023 if `columns` or the summary table
/// does not fit the action.
fn expressions(
    table: &OpenRelation,
    spec: &Retention,
    columns: Option<Value>,
) -> BTreeMap<String, String> {
    let name = qualified_name(table);
    let is_summary = spec.action == "summarize";
    let columns: Option<BTreeMap<String, String>> = match (spec.action.as_str(), columns) {
        _ if is_summary != spec.summary.is_some() || spec.summary.as_ref() == Some(&name) => None,
        ("delete", None) => return BTreeMap::new(),
        ("null", Some(Value::Array(names))) => {
            let null = |name: &Value| Some((name.as_str()?.to_owned(), "NULL".to_owned()));
            names.iter().map(null).collect()
        }
        ("anonymize" | "summarize", Some(columns)) => serde_json::from_value(columns).ok(),
        _ => None,
    };
    let Some(columns) = columns.filter(|columns| !columns.is_empty()) else {
        error::raise(errors::invalid_action(&spec.action))
    };

    let resolve = |sql: &str| {
        let expression = Expression::resolve(sql, table);
        expression.require_storable("columns", sql);
        expression.sql
    };
    let resolved = columns.into_iter().map(|(column, sql)| {
        if is_summary {
            return (column, resolve(&sql));
        }
        let stored = catalog::column(table, &column);
        let type_name = catalog::type_name(stored.type_oid, stored.type_mod);
        let sql = format!("CAST(({sql}\n) AS {type_name})");
        (column, resolve(&sql))
    });
    resolved.collect()
}

/// Creates the log unless it exists, and makes it an append-only audit log. Rejects an existing
/// table that has a different owner or lacks one of the required columns.
fn make_log(policy: &Policy, owner: pg_sys::Oid) {
    let log = policy.spec.log_name(&Table::existing(policy.table));
    let name = log.to_string();
    match log.find() {
        Some(oid) => {
            let lock = pg_sys::AccessShareLock as pg_sys::LOCKMODE;
            if catalog::owner(&catalog::open_table(oid, lock)) != owner {
                error::raise(errors::log_of_another(&name, &policy.table_name));
            }
            if LOG_COLUMNS.iter().any(|column| lookup::column_number(oid, column).is_none()) {
                error::raise(errors::not_a_log(&name));
            }
        }
        None => query::execute_ddl(&format!(
            "CREATE TABLE {name} (
                 id         uuid        NOT NULL DEFAULT pg_catalog.gen_random_uuid(),
                 run_id     uuid        NOT NULL,
                 table_name text        NOT NULL,
                 policy     text        NOT NULL,
                 cutoff     timestamptz NOT NULL,
                 rows       bigint      NOT NULL,
                 failure    text,
                 logged_at  timestamptz NOT NULL DEFAULT pg_catalog.clock_timestamp(),
                 CONSTRAINT {} PRIMARY KEY (id));
             ALTER TABLE {name} ENABLE ROW LEVEL SECURITY;
             REVOKE ALL ON {name} FROM PUBLIC, anon, authenticated, service_role;
             COMMENT ON TABLE {name} IS 'The work of retention policies, one row per batch. failure: why rows stayed, or why the policy failed.'",
            quote_ident(&format!("{}_pkey", log.relation))
        )),
    }

    query::execute_ddl(&format!(
        "SELECT community_core.create_audit_log({}::pg_catalog.regclass)",
        quote_literal(&name)
    ));
}
