//! Lets a policy judge many rows by a parent that they share.
//!
//! A subquery runs for each row, and its estimated cost makes PostgreSQL compile the query. A list of all permitted
//! parents grows with the site. [`memoized`] looks up only the parents that the query meets, each once.

use crate::pg::query::Snapshot;
use pgrx::Uuid;
use pgrx::prelude::*;

#[pg_extern(sql = r#"
CREATE FUNCTION "memoized"("condition" regprocedure, "key" uuid) RETURNS bool
STRICT STABLE COST 10 LANGUAGE c AS 'MODULE_PATHNAME', 'memoized_wrapper';
"#)]
fn memoized(
    condition: Option<pg_sys::Oid>,
    key: Uuid,
    call: pg_sys::FunctionCallInfo,
) -> Option<bool> {
    let _snapshot = Snapshot::Active.enter();
    crate::pg::memoized::evaluate(call, condition?, key)
}

extension_sql_file!(
    "../../sql/extension/policy.sql",
    name = "policy_comments",
    requires = [memoized]
);
