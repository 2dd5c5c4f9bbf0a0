//! Keeps runs without work from filling the log. One such entry a day shows that a policy is being applied.

use super::policy::Policy;
use crate::pg::query;
use pgrx::prelude::*;

/// The log has no index for this search, and today's entries nearly always lie in its last pages.
const RECENT_PAGES: i32 = 16;

/// Checks whether the log has an idle run of the policy with a cutoff that lies less than a day from this one.
pub fn is_logged(log: &str, policy: &Policy, cutoff: TimestampWithTimeZone) -> bool {
    let entries = format!(
        "SELECT FROM {log} WHERE table_name = $1 AND policy = $2 AND rows = 0 AND failure IS NULL
                             AND cutoff > $3 - interval '1 day' AND cutoff < $3 + interval '1 day'"
    );
    let page = "SELECT greatest(pg_relation_size($1::regclass) / current_setting('block_size')::int - $2, 0)";
    let page = query::values::<i64>(page, &[log.into(), RECENT_PAGES.into()]);
    let page = page.first().unwrap_or(&0);
    let sql = format!("SELECT EXISTS ({entries} AND ctid >= '({page},0)') OR EXISTS ({entries})");
    let table = policy.table_name.as_str();
    let name = policy.spec.name.as_str();
    query::is_true(&sql, &[table.into(), name.into(), cutoff.into()])
}
