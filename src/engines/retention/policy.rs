//! Reads the policies of a table. Each is a trigger, so it is dumped, renamed and dropped with the table.

use super::spec::Retention;
use crate::error::{self, retention as errors};
use crate::pg::catalog::{self, qualified_name};
use crate::pg::context::{SAFE_SEARCH_PATH, with_settings};
use pgrx::PgRelation;
use pgrx::prelude::*;

pub const TRIGGER: &str = "retention_";

pub struct Policy {
    pub table: pg_sys::Oid,
    pub table_name: String,
    pub name: String,
    pub spec: Retention,
}

impl Policy {
    /// Returns the time before which a row is due.
    pub fn cutoff(&self, now: TimestampWithTimeZone) -> TimestampWithTimeZone {
        let keep = self.spec.keep.as_str();
        let cutoff = catalog::values("SELECT $1 - $2::interval", &[now.into(), keep.into()]);
        cutoff.into_iter().next().unwrap_or(now)
    }
}

/// The triggers of one table, or of all that the current user owns.
const POLICIES: &str = "
SELECT c.oid, format('%I.%I', n.nspname, c.relname), t.tgname::text, t.tgargs
FROM pg_trigger t JOIN pg_class c ON c.oid = t.tgrelid JOIN pg_namespace n ON n.oid = c.relnamespace
WHERE t.tgfoid = (SELECT to_regprocedure('community_core.retention_policy()')) AND t.tgparentid = 0
  AND CASE WHEN $1 IS NULL THEN pg_has_role(c.relowner, 'USAGE') ELSE c.oid = $1 END
ORDER BY 2, 3";

/// Returns the policies of a table, or of all that the current user owns. Opens no table, and so never waits for a lock.
pub fn all(table: Option<pg_sys::Oid>) -> Vec<Policy> {
    let policies = catalog::rows(POLICIES, &[table.into()], |row| {
        let text = |column| row.get::<String>(column).map(Option::unwrap_or_default);
        let arguments = catalog::trigger_arguments(&row.get::<Vec<u8>>(4)?.unwrap_or_default());
        let spec = serde_json::from_str(arguments.first().map_or("", String::as_str));
        let (table, table_name, trigger) = (row.get(1)?, text(2)?, text(3)?);
        let name = trigger.strip_prefix(TRIGGER).map(str::to_owned);
        let (Some(table), Some(name), Ok(spec)) = (table, name, spec) else {
            // A trigger that was made by hand is no policy.
            return Ok(None);
        };
        Ok(Some(Policy {
            table,
            table_name,
            name,
            spec,
        }))
    });
    policies.into_iter().flatten().collect()
}

/// Opens a table of the caller's that can have policies.
pub fn open(table: pg_sys::Oid, lock: u32) -> PgRelation {
    let relation = catalog::open_table(table, lock as pg_sys::LOCKMODE);
    catalog::require_owner(&relation);
    let is_log = "SELECT true FROM pg_trigger t JOIN pg_proc p ON p.oid = t.tgfoid
        WHERE t.tgrelid = $1 AND p.pronamespace = (SELECT to_regnamespace('community_core'))
          AND p.proname IN ('audit_append', 'audit_append_only', 'audit_protect')";
    if !catalog::values::<bool>(is_log, &[table.into()]).is_empty() {
        error::raise(errors::audit_log(&qualified_name(&relation)));
    }
    relation
}

/// Names resolve in PostgreSQL's own schema only, and times are read and written alike, whoever calls.
pub fn safely<T>(work: impl FnOnce() -> T) -> T {
    let settings = [
        SAFE_SEARCH_PATH,
        (c"timezone", "UTC"),
        (c"datestyle", "ISO, YMD"),
        (c"intervalstyle", "postgres"),
        (c"client_min_messages", "warning"),
    ];
    with_settings(&settings, work)
}
