//! Helpers for the tables that store two ids in ascending order: a canonical pair such as
//! `friendships (a, b)`, and the matches table that a mutual choice fills from its choices table.

use crate::attachment::table::Table;
use crate::error::{self, pair as errors};
use crate::pg::OpenRelation;
use crate::pg::catalog::unpinned::TableWrite;
use crate::pg::catalog::{lookup, operators, trigger_path};
use crate::pg::catalog::{qualified_name, quote_ident};
use crate::pg::context::with_settings;
use crate::pg::query::{self, Snapshot};
use crate::pg::role_switch::{RoleSwitch, SAFE_PATH};
use pgrx::prelude::*;

/// Runs `work` as `owner`, with the deferrable constraints of `tables` set to IMMEDIATE, because
/// PostgreSQL refuses to alter a table with pending trigger events. Afterwards defers the INITIALLY
/// DEFERRED ones again.
pub fn altering_tables<T>(
    owner: pg_sys::Oid,
    tables: &[pg_sys::Oid],
    work: impl FnOnce() -> T,
) -> T {
    let deferrable = |is_deferred: bool| {
        query::values::<String>("SELECT string_agg(format('%I.%I', n.nspname, c.conname), ', ')
             FROM pg_constraint c JOIN pg_namespace n ON n.oid = c.connamespace
             WHERE (c.conrelid = ANY ($1) OR c.confrelid = ANY ($1)) AND c.condeferrable AND c.condeferred >= $2",
            &[tables.to_vec().into(), is_deferred.into()],
        )
    };

    RoleSwitch::restricted(owner)
        .with_settings(SAFE_PATH)
        .run(|| {
            for names in deferrable(false) {
                query::execute_ddl(&format!("SET CONSTRAINTS {names} IMMEDIATE"));
            }
            let result = work();
            for names in deferrable(true) {
                query::execute_ddl(&format!("SET CONSTRAINTS {names} DEFERRED"));
            }
            result
        })
}

/// Runs `work` under the search path that [`trigger_path`] derives for the application's INSERT
/// triggers on `matches`, which may use unqualified names. `None` keeps the current path: either
/// `work` inserts no match, or the table is missing and the INSERT itself reports that.
pub fn writing_matches<T>(matches: Option<pg_sys::Oid>, work: impl FnOnce() -> T) -> T {
    match matches {
        Some(table) => trigger_path::writing(table, TableWrite::Insert, work),
        None => work(),
    }
}

/// Rejects a choices table that takes part in partitioning or inheritance. Statement triggers fire
/// only for the table that a statement names, so ours would miss writes through a parent or child
/// table.
pub fn require_one_table(choices: &OpenRelation) {
    let inherits = !lookup::inheritance_relatives(choices.oid()).is_empty();
    if inherits || choices.is_partitioned_table() || lookup::is_partition(choices.oid()) {
        error::raise(errors::not_one_table(&qualified_name(choices)));
    }
}

/// Returns the less-than operator for the types of columns `a` and `b` as SQL, such as `<`. Returns
/// `None` if a column is missing or the types cannot be compared.
pub fn less(table: &Table, a: &str, b: &str) -> Option<String> {
    operators::less(table.column(a)?.base_type, table.column(b)?.base_type)
}

/// Checks for a partitioned table that cannot store a row yet.
pub fn lacks_partitions(table: pg_sys::Oid) -> bool {
    let mut tables = lookup::partitions(table).into_iter().chain([table]);
    tables.all(lookup::is_partitioned)
}

/// Returns the conditions that the CHECKs of table $1 join with AND, without parentheses, and
/// without the casts to `text` that PostgreSQL adds to `varchar` columns.
const CHECKED_CONDITIONS: &str = r"
SELECT regexp_split_to_table(regexp_replace(text, '[()]|::text', '', 'g'), ' AND ')
FROM pg_constraint, pg_get_expr(conbin, conrelid) AS text
WHERE conrelid = $1 AND contype = 'c' AND convalidated AND text !~ ' OR |\(NOT \('";

/// Returns true if the table's constraints guarantee `a < b`. It asks the planner, which then
/// proves that `WHERE NOT (a < b)` returns no rows. A table without partitions returns no rows
/// whatever its constraints are, so there it reads the text of the CHECKs.
pub fn is_ordered(table: &Table, a: &str, b: &str) -> bool {
    let Some(less) = less(table, a, b) else {
        return false;
    };
    let a = quote_ident(a);
    let b = quote_ident(b);

    if lacks_partitions(table.oid) {
        let read = || query::values::<String>(CHECKED_CONDITIONS, &[table.oid.into()]);
        let spellings = [format!("{a} {less} {b}"), format!("{b} > {a}")];
        let conditions = Snapshot::Latest.run(read);
        return conditions.iter().any(|one| spellings.contains(one));
    }

    let table = &table.name;
    let sql = format!("EXPLAIN (COSTS off) SELECT FROM {table} WHERE NOT ({a} {less} {b})");
    let plan: Vec<String> = with_settings(&[(c"constraint_exclusion", "on")], || {
        query::values(&sql, &[])
    });
    plan.iter()
        .any(|line| line.contains("One-Time Filter: false"))
}

/// Adds `CHECK (low < high)`, unless constraints keep that order already.
pub fn add_order_check(table: &Table, low: &str, high: &str) {
    if is_ordered(table, low, high) {
        return;
    }
    let less = less(table, low, high).unwrap_or("<".into());
    let name = &table.name;
    let check = format!("{}_pair_check", table.name.relation);
    let [low, high, check] = [low, high, check.as_str()].map(quote_ident);
    query::execute_ddl(&format!(
        "ALTER TABLE {name} ADD CONSTRAINT {check} CHECK ({low} {less} {high})"
    ));
}

/// Finds an enforced CHECK of table $1 on exactly the two columns $2 whose text has `<`, `>` or
/// `<>`, and no OR. This is a heuristic for rejecting equal ids: it also matches `NOT (a > b)`,
/// which allows them.
const STRICT_CHECK: &str = r"
SELECT true FROM pg_constraint WHERE conrelid = $1 AND contype = 'c' AND cardinality(conkey) = 2 AND conkey <@ $2
  AND pg_get_constraintdef(oid) ~ '[ .](<|>|<>)[ )]' AND pg_get_constraintdef(oid) !~ ' OR | NOT ENFORCED$'";

/// Returns true if the text of a CHECK, such as `a < b` or `a <> b`, suggests that it rejects equal
/// ids. This reads only the catalog, so it needs no privilege on the table.
pub fn has_strict_check(table: pg_sys::Oid, low: &str, high: &str) -> bool {
    let columns: Vec<_> = [low, high]
        .into_iter()
        .filter_map(|name| lookup::column_number(table, name))
        .collect();
    Snapshot::Latest.run(|| query::is_true(STRICT_CHECK, &[table.into(), columns.into()]))
}
