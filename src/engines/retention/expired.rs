//! The health check for expired values that have left their table, but remain in its audit log.
//!
//! A retention policy clears `visits.address` after 7 days, but the audit entry of the INSERT still
//! has the address. The check searches a sample of the log for such entries, if they are erasable,
//! and suggests a call of `erase_audit_record`.
//!
//! In the generated SQL, `l` is an entry (a row of the log), `image` is its old or new row as
//! `jsonb`, and `t` is a row of the audited table. The argument `live` is a query for the current
//! row with the primary key of `image`.

use super::policy::{self, Policy, with_fixed_settings};
use crate::attachment::finding::Finding;
use crate::attachment::fix::Fix;
use crate::attachment::guard;
use crate::attachment::table::Table;
use crate::engines::audit::log_copies::logged_table::LoggedTable;
use crate::engines::audit::log_copies::{AuditedTable, NEW, OLD, Source};
use crate::pg::catalog::{self, lookup, operators, quote_ident, quote_literal};
use crate::pg::owner_rights::as_owner;
use crate::pg::query;
use crate::pg::transaction::subtransaction::attempt_unless_locked;
use pgrx::datum::datetime_support::now;
use pgrx::pg_sys::Oid;
use std::collections::HashSet;

/// Returns the TABLESAMPLE percentage that reads about 200 pages of log $1, or 100 for a smaller
/// log.
const PERCENT: &str = "
SELECT least(100, 100.0 * 200 * current_setting('block_size')::int / greatest(pg_relation_size($1::oid), 1))::float8";

/// Lists the table of a policy and those to which its deletions cascade.
fn affected_tables(policy: &Policy) -> Vec<Oid> {
    let mut tables = vec![policy.table];
    if policy.spec.deletes_rows() {
        tables.extend(catalog::constraints::cascade_targets(policy.table));
    }
    tables.sort_by_key(|table| table.to_u32());
    tables.dedup();
    tables
}

/// Returns a warning for each of the current user's tables whose sampled entries have expired
/// values. Checks the tables that have a policy, and those to which a policy's deletions cascade.
pub fn findings() -> Vec<Finding> {
    let erasable = AuditedTable::tables();
    let policies = policy::all(None);
    if erasable.is_empty() {
        return Vec::new();
    }

    let mut tables: Vec<_> = policies.iter().flat_map(affected_tables).collect();
    let mut seen = HashSet::new();
    tables.retain(|table| erasable.contains(table) && seen.insert(*table));

    let check = |table: Oid| {
        let owner = lookup::owner(table)
            .filter(|owner| catalog::has_privileges_of(catalog::current_user(), *owner))?;
        let own: Vec<_> = policies
            .iter()
            .filter(|policy| policy.table == table)
            .collect();
        let try_with =
            |policies| attempt_unless_locked(|| as_owner(owner, || search(table, policies)));
        // Testing the table's policies casts logged values to the columns' current types, which can
        // fail after ALTER COLUMN TYPE. Then retry without the policies, which finds only deleted
        // rows whose entries show that a policy has processed them.
        try_with(&own).or_else(|_| try_with(&[])).ok()?
    };
    with_fixed_settings(|| guard::each(tables, check))
}

fn search(table: Oid, policies: &[&Policy]) -> Option<Finding> {
    let audited = AuditedTable::of(table)?;
    let table = &audited.table;
    let logs = audited.searchable();
    // Report nothing while a legal hold defers erasures, because the suggested call could not erase
    // the values yet.
    if logs.iter().any(LoggedTable::defers_erasure) {
        return None;
    }

    logs.iter().find_map(|logged| {
        let percent = query::value::<f64>(PERCENT, &[logged.log().oid.into()])?;
        let sample = expired_keys_query(
            policies,
            table,
            logged,
            &format!(" TABLESAMPLE SYSTEM ({percent}) REPEATABLE (0)"),
        )?;
        let rows = query::value::<i64>(&format!("SELECT count(*) FROM ({sample}) k"), &[])?;

        let all = expired_keys_query(policies, table, logged, "")?;
        let call = format!(
            "community_core.erase_audit_record({}, k.key)",
            table.literal()
        );
        if rows == 0 {
            return None;
        }

        let detail = format!(
            "expired values of at least {rows} rows stay in the log of {}",
            table.name
        );
        let erase = format!("SELECT sum(e.erased) FROM ({all}) k (key), {call} e");
        Some(Finding::warning(&table.name, detail).with_fix(Fix::repair("to erase them", erase)))
    })
}

/// Returns a query for the primary keys of the rows whose erasable entries still have expired
/// values. `sample` is a TABLESAMPLE clause, or empty to search the whole log.
fn expired_keys_query(
    policies: &[&Policy],
    table: &Table,
    logged: &LoggedTable,
    sample: &str,
) -> Option<String> {
    let live = live_row(table)?;
    let tests = policies
        .iter()
        .filter_map(|policy| is_due(policy, table, logged, &live));
    let tests: Vec<_> = tests.chain(was_removed(table, logged, &live)).collect();
    Some(format!(
        "SELECT DISTINCT {} FROM {} l{sample}, {} WHERE CASE WHEN {} AND {} AND jsonb_typeof(image) = 'object' \
         THEN CASE WHEN {} THEN {} END END",
        logged.logged_key()?,
        logged.log().name,
        logged.images(),
        logged.is_own,
        logged.has_present_key(),
        tests
            .into_iter()
            .reduce(|all, one| format!("{all} OR {one}"))?,
        logged.is_erasable()?
    ))
}

/// Returns SQL that is true if the row of `image` has been deleted, and an entry shows that a
/// policy removed one of the values in `image`.
///
/// The entries that a policy causes are recognizable, because their old row omits the removed
/// values: for a DELETE, it has only the primary key. So this test also finds rows that were
/// deleted by cascade, and needs neither the parent's entries nor the policy's current definition.
fn was_removed(table: &Table, logged: &LoggedTable, live: &str) -> Option<String> {
    let image = |sources| Some(logged.layout.find(sources)? + "::jsonb");
    let old = image(&OLD)?;
    let new = image(&NEW)?;
    let key = table
        .primary_key()
        .iter()
        .map(|name| quote_literal(name))
        .collect::<Vec<_>>()
        .join(", ");

    Some(format!(
        "NOT EXISTS ({live}) AND EXISTS (SELECT FROM (SELECT {id}, image) own (id, image), {log} l, jsonb_each(own.image) v \
         WHERE {id} = own.id AND {is_named} AND {} AND v.value <> 'null' AND NOT {old} ? v.key \
         AND CASE WHEN {new} IS NULL THEN {old} - ARRAY[{key}] = '{{}}' ELSE {new} -> v.key <> v.value END)",
        logged.has_present_key(),
        id = logged.layout.find(&[Source::Key])?,
        log = logged.log().name,
        is_named = logged.is_own
    ))
}

/// Returns the query for the row `t` that has the key of `image`.
fn live_row(table: &Table) -> Option<String> {
    let is_row = table.primary_key().into_iter().map(|name| {
        let base = table.column(&name)?.base_type;
        let equal = operators::equal(base, base)?;
        let type_name = catalog::type_name(base, -1);
        Some(format!(
            "t.{} {equal} (image ->> {})::{type_name}",
            quote_ident(&name),
            quote_literal(&name)
        ))
    });
    let is_row = is_row.collect::<Option<Vec<_>>>()?.join(" AND ");
    Some(format!("SELECT FROM {} t WHERE {is_row}", table.name))
}

/// Returns SQL that is true if `image` has values that have expired under `policy`, and that the
/// table no longer has, because the row was deleted or the policy's columns were overwritten.
fn is_due(policy: &Policy, table: &Table, logged: &LoggedTable, live: &str) -> Option<String> {
    let spec = &policy.spec;
    let cutoff = query::value::<String>("SELECT $1::text", &[policy.cutoff(now()).into()])?;
    let cutoff = format!("{}::timestamptz", quote_literal(&cutoff));
    let is_gone = format!(
        "NOT EXISTS ({live}) AND {}",
        would_be_due(policy, table, logged, &cutoff)?
    );
    if spec.deletes_rows() {
        return Some(is_gone);
    }

    let mut differs_from_row = Vec::new();
    let mut is_untreated = Vec::new();
    for (name, replacement) in &spec.columns {
        let value = format!("image -> {}", quote_literal(name));
        let differs = |other: String| {
            format!("{value} <> 'null' AND {value} IS DISTINCT FROM to_jsonb({other})")
        };
        let replacement = if spec.action == "null" {
            "NULL"
        } else {
            replacement
        };
        differs_from_row.push(differs(format!("t.{}", quote_ident(name))));
        is_untreated.push(differs(format!(
            "CAST(({replacement}) AS {})",
            table.column(name)?.type_name
        )));
    }

    Some(format!(
        "EXISTS ({live} AND t.{} < {cutoff} AND ({}) AND ({})) OR {is_gone} AND {}",
        quote_ident(&spec.age_column),
        spec.condition.as_deref().unwrap_or("true"),
        differs_from_row.join(" OR "),
        image_meets(table, &is_untreated.join(" OR "))
    ))
}

/// Returns SQL that is true if the deleted row of entry `l` would have expired by now: the greatest
/// value of the policy's timestamp column in all its entries is before `cutoff`, and the row met
/// the policy's condition.
fn would_be_due(
    policy: &Policy,
    table: &Table,
    logged: &LoggedTable,
    cutoff: &str,
) -> Option<String> {
    let id = logged.layout.find(&[Source::Key])?;
    let age = format!(
        "(image ->> {})::timestamptz",
        quote_literal(&policy.spec.age_column)
    );

    let mut verdict = format!("max({age}) < {cutoff}");
    if let Some(condition) = &policy.spec.condition {
        // Test the condition on the row's last version, which is in the DELETE entry (the one
        // without a new row). If that entry has no values, all logged versions must meet it.
        let meets = format!("bool_and({})", image_meets(table, condition));
        let new = logged.layout.column(&NEW);
        verdict += &format!(" AND coalesce({meets} FILTER (WHERE {new} IS NULL), {meets})");
    }

    Some(format!(
        "({age} < {cutoff}) IS NOT FALSE AND (SELECT {verdict} FROM (SELECT {id}) own (id), {} l, {} \
         WHERE {id} = own.id AND CASE WHEN {} THEN {age} IS NOT NULL END)",
        logged.log().name,
        logged.images(),
        logged.is_own
    ))
}

/// Returns SQL that is true if `image`, read as row `t` of the table, meets a condition.
fn image_meets(table: &Table, condition: &str) -> String {
    format!(
        "EXISTS (SELECT FROM jsonb_populate_record(NULL::{}, image) t WHERE {condition})",
        table.name
    )
}
