//! Refuses a consent view or a source with a function that needs its caller's search path. The triggers read both under
//! `pg_catalog, pg_temp`, so such a function would make the application's writes fail.

use crate::engines::benchmark::name::{BenchmarkName, SOURCE};
use crate::error;
use crate::pg::query::{self, Snapshot};
use crate::pg::transaction::{rewrite, subtransaction};
use pgrx::PgSqlErrorCode::{
    ERRCODE_UNDEFINED_FUNCTION, ERRCODE_UNDEFINED_OBJECT, ERRCODE_UNDEFINED_TABLE,
};
use pgrx::pg_sys::Oid;

/// Returns a statement for each function of the views $1 that has no search path of its own.
const REMEDIES: &str = "
SELECT DISTINCT format('ALTER FUNCTION %s SET search_path FROM CURRENT', f.oid::regprocedure)
FROM pg_rewrite r JOIN pg_depend d ON (d.classid, d.objid) = (r.tableoid, r.oid)
JOIN pg_proc f ON (f.tableoid, f.oid) = (d.refclassid, d.refobjid)
WHERE r.ev_class = ANY ($1) AND f.prokind = 'f' AND f.probin IS NULL
  AND NOT EXISTS (SELECT FROM unnest(f.proconfig) setting WHERE setting LIKE 'search_path=%') ORDER BY 1";

const ONE_ROW: &str = "
SELECT (SELECT answer FROM <answers> AS answer LIMIT 1), (SELECT source FROM <source> AS source LIMIT 1)";

/// Checks a view of the application that has a new definition. `create_benchmark` replaces and checks the source itself.
pub fn check_replaced(name: &BenchmarkName, view: Oid) {
    if name
        .oid(SOURCE)
        .is_some_and(|source| source != view && rewrite::relations_of_view(source).contains(&view))
    {
        name.owner_switch().run(|| require_independent(name));
    }
}

/// Reads one row of each. The caller has the role and the settings of the triggers.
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
    // Another error depends on the row, and the refresh reports it.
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
