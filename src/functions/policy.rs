//! Lets a policy judge many rows by a parent that they share.
//!
//! A subquery runs for each row, and its estimated cost makes PostgreSQL compile the query. A list of all permitted
//! parents grows with the site. [`memoized`] looks up only the parents that the query meets, each once.

use pgrx::Uuid;
use pgrx::prelude::*;

/// Returns `condition(key)`, and calls the condition once for each distinct key in a query.
///
/// - `condition`: a stable or immutable function from `uuid` to `boolean`.
/// - `key`: a column, or an expression with one.
///
/// NULL gives NULL. Stable. Errors: 42501 the caller cannot call the function by name, 22023 another kind of function.
///
/// ```sql
/// SELECT count(*) FROM spaces.spaces WHERE community_core.memoized('spaces.may_read_space(uuid)', id);
/// ```
#[pg_extern(sql = r#"
CREATE FUNCTION "memoized"("condition" regprocedure, "key" uuid) RETURNS bool
STRICT STABLE COST 10 LANGUAGE c AS 'MODULE_PATHNAME', 'memoized_wrapper';
COMMENT ON FUNCTION memoized(regprocedure, uuid) IS
'Returns condition(key), and calls the condition once for each distinct key in a query. For policies. condition: a stable or immutable function from uuid to boolean; key: a column. NULL gives NULL. Stable. Errors: 42501 the caller cannot call the function by name, 22023 another kind of function. Example: SELECT count(*) FROM spaces.spaces WHERE community_core.memoized(''spaces.may_read_space(uuid)'', id)';
"#)]
fn memoized(
    condition: Option<pg_sys::Oid>,
    key: Uuid,
    call: pg_sys::FunctionCallInfo,
) -> Option<bool> {
    crate::pg::memoized::evaluate(call, condition?, key)
}
