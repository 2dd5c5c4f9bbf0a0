//! Keeps idle runs of a retention policy, which found no expired rows, from filling
//! `retention_log`. One entry a day is enough to show that the policy is being applied.

use super::policy::Policy;
use crate::pg::query;
use pgrx::prelude::*;

/// How many pages at the end of the log are searched before the whole log is. It has no suitable
/// index, and today's entries are nearly always at its end.
const RECENT_PAGES: i32 = 16;

/// Returns true if the log has an idle run of this policy whose cutoff (the run's time minus the
/// retention period) is less than a day from `cutoff`.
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
