//! The health check for expired values that have left their table, but remain in its audit log.
//!
//! A retention policy clears `visits.address` after 7 days, but the audit entry of the INSERT still
//! has the address. The check searches a sample of the log for such entries, if they are erasable,
//! and suggests a statement that erases them.
//!
//! That statement erases all entries that it sees under a key, and several rows may have had the key in turn, its
//! *holders*. So a key is reported only if each holder has expired values, and none has moved to
//! another key. A deleted holder is judged by its last values: a document that was in the trash
//! last year, and is deleted by mistake today, has not expired.
//!
//! In the generated SQL, `l` is an entry (a row of the log), `image` is its old or new row as
//! `jsonb`, and `t` is a row of the audited table.

use super::log_copies::ERASE_LOG;
use super::policy::{self, Policy, with_fixed_settings};
use crate::attachment::finding::Finding;
use crate::attachment::fix::Fix;
use crate::attachment::guard;
use crate::attachment::literal::text_array;
use crate::attachment::table::Table;
use crate::engines::audit::log_copies::logged_table::LoggedTable;
use crate::engines::audit::log_copies::{AuditedTable, Source};
use crate::pg::catalog::{self, lookup, operators, quote_ident, quote_literal};
use crate::pg::owner_rights::as_owner;
use crate::pg::query;
use crate::pg::transaction::subtransaction::attempt_unless_locked;
use crate::text::template;
use pgrx::datum::datetime_support::now;
use pgrx::pg_sys::Oid;
use std::collections::{HashMap, HashSet};

/// Returns the TABLESAMPLE percentage that reads about 200 pages of log $1, or 100 for a smaller
/// log.
const PERCENT: &str = "
SELECT least(100, 100.0 * 200 * current_setting('block_size')::int / greatest(pg_relation_size($1::oid), 1))::float8";

/// Lists the keys whose erasable entries have expired values, with the ids of their entries. The sample only selects the keys `k` to
/// examine, and the entries of each are then read once. A DELETE ends the entries of a holder `h`.
///
/// `s` sums up a holder's entries. A policy's own entries are recognizable, because their old row
/// omits the removed values: a DELETE has only the primary key (`is_purged`), and an UPDATE has
/// columns that are only in its new row (`replaced`). This also finds rows that were deleted by
/// cascade, and needs neither the parent's entries nor the policy's current definition.
const EXPIRED_KEYS: &str = "
SELECT k.key, ARRAY(SELECT <entry_id>::text FROM <log> l WHERE <key_column> = k.id AND CASE WHEN <is_own> THEN true END) FROM (
    SELECT DISTINCT <key>, <key_column> FROM <log> l<sample>, <images>
    WHERE CASE WHEN <is_own> AND jsonb_typeof(image) = 'object' THEN <is_candidate> END OFFSET 0) k (key, id)
WHERE CASE WHEN (
    SELECT bool_and(EXISTS (
        SELECT FROM unnest(h.entries) l, <images> WHERE CASE WHEN
            CASE WHEN jsonb_typeof(image) <> 'object' THEN false
                 WHEN h.is_deleted OR NOT EXISTS (<live_holder>)
                 THEN <would_be_due> OR EXISTS (
                     SELECT FROM jsonb_each(image - <key_names>) v
                     WHERE v.value <> 'null' AND (s.is_purged OR s.replaced -> v.key <> v.value))
                 ELSE <is_overwritten> END
        THEN <is_erasable> END))
    FROM (SELECT array_agg(entry ORDER BY place) AS entries, bool_or(is_delete) AS is_deleted
          FROM (SELECT l, <new> IS NULL, row_number() OVER w,
                       count(*) FILTER (WHERE <new> IS NULL) OVER (w ROWS UNBOUNDED PRECEDING EXCLUDE CURRENT ROW)
                FROM <log> l WHERE <key_column> = k.id AND CASE WHEN <is_own> THEN <has_values> END
                WINDOW w AS (ORDER BY <order>)) e (entry, is_delete, place, holder)
          GROUP BY holder) h,
         LATERAL (SELECT jsonb_object_agg(v.key, v.value) AS last_values,
                         jsonb_object_agg(v.key, v.value) FILTER (WHERE NOT <old> ? v.key AND v.key <> '') AS replaced,
                         bool_or(<new> IS NULL AND <old> - <key_names> = '{}') AS is_purged
                  FROM unnest(h.entries) l, jsonb_each(coalesce(<old> || <new>, <old>, <new>)) v
                  WHERE jsonb_typeof(coalesce(<old> || <new>, <old>, <new>)) = 'object') s)
THEN NOT EXISTS (SELECT FROM <log> l WHERE <has_left_key> AND CASE WHEN <is_own> THEN <has_values> END) END OFFSET 0";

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
    if logs.iter().any(LoggedTable::postpones_erasure) {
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
            "community_core.erase_audit_record_entries({}, k.key, {}, k.entries)",
            audited.root().as_ref().unwrap_or(&audited).table.literal(),
            logged.log().literal()
        );
        if rows == 0 {
            return None;
        }

        let detail = format!(
            "expired values of at least {rows} rows stay in the log of {}",
            table.name
        );
        let erase = format!("SELECT sum({call}) FROM ({all}) k (key, entries)");
        let clears_columns = policies.iter().any(|one| !one.spec.deletes_rows());
        let is_requested = ERASE_LOG
            .value(table.oid)
            .is_some_and(|value| value == "on");
        let fix = if clears_columns && !is_requested {
            Fix::choice("to erase them with the whole history of their rows", erase)
        } else {
            Fix::repair("to erase them", erase)
        };
        Some(Finding::warning(&table.name, detail).with_fix(fix))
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
    let live = live_row(table, "image")?;
    let mut would_be_due = "false".to_owned();
    let mut is_overwritten = "false".to_owned();
    for policy in policies {
        let cutoff = query::value::<String>("SELECT $1::text", &[policy.cutoff(now()).into()])?;
        let cutoff = format!("{}::timestamptz", quote_literal(&cutoff));
        would_be_due += &format!(" OR {}", would_be_due_sql(policy, table, &cutoff)?);
        if !policy.spec.deletes_rows() {
            is_overwritten += &format!(" OR {}", is_overwritten_sql(policy, &live, &cutoff));
        }
    }

    let layout = &logged.layout;
    let key_column = layout.find(&[Source::Key])?;
    let has_left_key = match layout.find(&[Source::OldKey]) {
        Some(old_key) => format!("{old_key}::text = k.id::text AND {key_column} <> k.id"),
        None => "false".to_owned(),
    };
    let parts = HashMap::from([
        ("sample", sample.to_owned()),
        ("images", logged.images()),
        ("order", logged.entry_order()),
        ("key_column", key_column),
        (
            "key_names",
            format!("{}::text[]", text_array(&table.primary_key())),
        ),
        (
            "is_own",
            format!("{} AND {}", logged.is_own, logged.has_present_key()),
        ),
        ("has_values", logged.has_values()),
        ("has_left_key", has_left_key),
        ("is_erasable", logged.is_erasable()?),
        (
            "is_candidate",
            format!("NOT EXISTS ({live}) OR {is_overwritten}"),
        ),
        ("live_holder", live_row(table, "s.last_values")?),
        ("would_be_due", would_be_due),
        ("is_overwritten", is_overwritten),
    ]);
    let part = |name: &str| {
        parts
            .get(name)
            .cloned()
            .or_else(|| layout.placeholder(name))
    };
    Some(template::fill(EXPIRED_KEYS.trim(), part))
}

/// Returns the query for the row `t` that has the primary key of the `jsonb` value `image`.
fn live_row(table: &Table, image: &str) -> Option<String> {
    let is_row = table.primary_key().into_iter().map(|name| {
        let base = table.column(&name)?.base_type;
        let equal = operators::equal(base, base)?;
        let type_name = catalog::type_name(base, -1);
        Some(format!(
            "t.{} {equal} ({image} ->> {})::{type_name}",
            quote_ident(&name),
            quote_literal(&name)
        ))
    });
    let is_row = is_row.collect::<Option<Vec<_>>>()?.join(" AND ");
    Some(format!("SELECT FROM {} t WHERE {is_row}", table.name))
}

/// Returns SQL that is true if the row that the query `live` finds has expired, and `image` has a
/// value in one of the policy's columns that this row no longer has.
fn is_overwritten_sql(policy: &Policy, live: &str, cutoff: &str) -> String {
    let spec = &policy.spec;
    let columns = spec.columns.keys();
    let differences = columns.map(|name| differs(name, &format!("t.{}", quote_ident(name))));
    format!(
        "EXISTS ({live} AND t.{} < {cutoff} AND ({}) AND ({}))",
        quote_ident(&spec.age_column),
        spec.condition.as_deref().unwrap_or("true"),
        differences.collect::<Vec<_>>().join(" OR ")
    )
}

/// Returns SQL that is true if a deleted row with the values `s.last_values` would have expired by
/// now, and `image` has a value that the policy would have removed.
fn would_be_due_sql(policy: &Policy, table: &Table, cutoff: &str) -> Option<String> {
    let spec = &policy.spec;
    let meets = |image: &str, condition: &str| {
        format!(
            " AND EXISTS (SELECT FROM jsonb_populate_record(NULL::{}, {image}) t WHERE {condition})",
            table.name
        )
    };

    let age_column = quote_literal(&spec.age_column);
    let mut sql = format!("(s.last_values ->> {age_column})::timestamptz < {cutoff}");
    if let Some(condition) = &spec.condition {
        sql += &meets("s.last_values", condition);
    }
    if spec.deletes_rows() {
        return Some(sql);
    }

    let mut is_untreated = Vec::new();
    for (name, replacement) in &spec.columns {
        let replacement = if spec.action == "null" {
            "NULL"
        } else {
            replacement
        };
        let type_name = table.column(name)?.type_name;
        is_untreated.push(differs(
            name,
            &format!("CAST(({replacement}) AS {type_name})"),
        ));
    }
    Some(sql + &meets("image", &is_untreated.join(" OR ")))
}

/// Returns SQL that is true if `image` has a value for `column`, and it is not that of `other`.
fn differs(column: &str, other: &str) -> String {
    let value = format!("image -> {}", quote_literal(column));
    format!("{value} <> 'null' AND {value} IS DISTINCT FROM to_jsonb({other})")
}
