//! Refuses a benchmark's consent view or source query if it calls a function that needs its
//! caller's search path, for example to find `users` without a schema. The triggers read both under
//! `pg_catalog, pg_temp`, so such a function would make the application's writes fail. The check
//! reads only one row of each, so it can miss the function, as when the tables are empty.

use crate::engines::benchmark::objects::name::{BenchmarkName, SOURCE};
use crate::error;
use crate::pg::query::{self, Snapshot};
use crate::pg::transaction::{rewrite, subtransaction};
use pgrx::PgSqlErrorCode::{
    ERRCODE_UNDEFINED_FUNCTION, ERRCODE_UNDEFINED_OBJECT, ERRCODE_UNDEFINED_TABLE,
};
use pgrx::pg_sys::Oid;

/// Returns an ALTER FUNCTION for the error's hint, for each function that the views $1 call and
/// that has no `SET search_path`. Functions written in C are skipped.
const REMEDIES: &str = "
SELECT DISTINCT format('ALTER FUNCTION %s SET search_path FROM CURRENT', f.oid::regprocedure)
FROM pg_rewrite r JOIN pg_depend d ON (d.classid, d.objid) = (r.tableoid, r.oid)
JOIN pg_proc f ON (f.tableoid, f.oid) = (d.refclassid, d.refobjid)
WHERE r.ev_class = ANY ($1) AND f.prokind = 'f' AND f.probin IS NULL
  AND NOT EXISTS (SELECT FROM unnest(f.proconfig) setting WHERE setting LIKE 'search_path=%') ORDER BY 1";

const ONE_ROW: &str = "
SELECT (SELECT answer FROM <answers> AS answer LIMIT 1), (SELECT source FROM <source> AS source LIMIT 1)";

/// Repeats the check after CREATE OR REPLACE VIEW of a `view` that the benchmark reads. Skips
/// `<name>_source` itself, which `create_benchmark()` replaces and checks.
pub fn check_replaced(name: &BenchmarkName, view: Oid) {
    if name
        .oid(SOURCE)
        .is_some_and(|source| source != view && rewrite::relations_of_view(source).contains(&view))
    {
        name.owner_switch().run(|| require_independent(name));
    }
}

/// Reads one row of the consents and one of the source, and raises an error if a function cannot
/// find an object. The caller must have switched to the benchmark's owner and the triggers' path.
pub fn require_independent(name: &BenchmarkName) {
    let views = name
        .oid(SOURCE)
        .map(rewrite::relations_of_view)
        .unwrap_or_default();
    let remedies = Snapshot::Latest.run(|| query::values::<String>(REMEDIES, &[views.into()]));
    if remedies.is_empty() {
        return;
    }

    let Err(failure) =
        subtransaction::attempt(|| query::execute_on_latest(&name.sql(ONE_ROW), &[]))
    else {
        return;
    };

    // Only a missing object points to the search path. Ignore other errors, such as a division by
    // zero, which depend on the row and which the refresh reports.
    if matches!(
        subtransaction::sql_error_code(&failure),
        ERRCODE_UNDEFINED_TABLE | ERRCODE_UNDEFINED_FUNCTION | ERRCODE_UNDEFINED_OBJECT
    ) {
        let reason = subtransaction::message(&failure);
        error::raise(error::benchmark::needs_search_path(
            &name.view(),
            &reason,
            &remedies.join("; "),
        ));
    }
}
