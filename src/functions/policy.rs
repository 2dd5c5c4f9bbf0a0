//! Lets a row-level security policy check a shared parent once, such as the space of many posts.
//!
//! A subquery would run for each row, and its estimated cost triggers JIT compilation. A list of
//! all permitted parents would grow with the site. [`memoized`] checks only the parents of the rows
//! that the query reads, and caches up to 100,000 results.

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
