//! Reads retention policies from the triggers that store them, and provides the settings under
//! which they run.

use super::spec::Retention;
use crate::attachment::store::{self, Attachment};
use crate::attachment::table::Table;
use crate::attachment::trigger;
use crate::error::{self, retention as errors};
use crate::pg::OpenRelation;
use crate::pg::catalog::trigger_path::TriggerPath;
use crate::pg::catalog::unpinned::TableWrite;
use crate::pg::catalog::{self, qualified_name};
use crate::pg::context::{SAFE_SEARCH_PATH, with_settings};
use crate::pg::query;
use pgrx::prelude::*;

pub struct Policy {
    pub table: pg_sys::Oid,
    pub table_name: String,
    pub spec: Retention,
}

impl Policy {
    /// Returns `now` minus the retention period. Rows with an earlier timestamp have expired.
    pub fn cutoff(&self, now: TimestampWithTimeZone) -> TimestampWithTimeZone {
        let keep = self.spec.keep.as_str();
        let cutoff = query::values("SELECT $1 - $2::interval", &[now.into(), keep.into()]);
        cutoff.into_iter().next().unwrap_or(now)
    }
}

/// Returns the search path for the statement that deletes, summarizes or updates expired rows. It
/// lets the application's functions on the written tables resolve unqualified names.
pub fn trigger_path(table: &Table, spec: &Retention) -> TriggerPath {
    let columns: Vec<_> = spec.columns.keys().cloned().collect();
    let writes = match spec.summary.as_deref().and_then(Table::parse) {
        Some(summary) => vec![
            (table.oid, TableWrite::Delete),
            (summary.oid, TableWrite::Insert),
            (summary.oid, TableWrite::Update(&columns)),
        ],
        None if columns.is_empty() => vec![(table.oid, TableWrite::Delete)],
        None => vec![(table.oid, TableWrite::Update(&columns))],
    };
    TriggerPath::derive(table.owner, &writes)
}

/// Returns the policies of `table`, or for `None` those of all tables whose owner's privileges the
/// current user has. It reads only the catalog, so a lock on one of the tables does not block it.
pub fn all(table: Option<pg_sys::Oid>) -> Vec<Policy> {
    let mut found = table.map_or_else(store::all::<Retention>, store::attachments::<Retention>);
    let caller = catalog::current_user();
    found.retain(|one| table.is_some() || catalog::has_privileges_of(caller, one.table.owner));
    let policy = |one: &Attachment| {
        Some(Policy {
            table: one.table.oid,
            table_name: one.table.name.to_string(),
            spec: one.typed::<Retention>()?.clone(),
        })
    };
    let mut policies: Vec<_> = found.iter().filter_map(policy).collect();
    policies.sort_by(|a, b| a.table_name.cmp(&b.table_name));
    policies
}

/// Opens a table with the lock mode `lock`. Raises an error if the current user lacks its owner's
/// privileges, or if it is an audit log or one of a log's internal tables.
pub fn open(table: pg_sys::Oid, lock: u32) -> OpenRelation {
    let relation = catalog::open_table(table, lock as pg_sys::LOCKMODE);
    catalog::require_owner(&relation);
    let guards = ["audit_append", "audit_append_only", "audit_protect"];
    let triggers = trigger::on(&[table]);
    if triggers
        .iter()
        .any(|one| guards.contains(&one.function.as_str()))
    {
        error::raise(errors::audit_log(&qualified_name(&relation)));
    }
    relation
}

/// Runs `work` with `search_path = pg_catalog, pg_temp`, in UTC, with fixed date and interval
/// styles, and without notices. So `made_at::date` gives the same day in every session.
pub fn with_fixed_settings<T>(work: impl FnOnce() -> T) -> T {
    let settings = [
        SAFE_SEARCH_PATH,
        (c"timezone", "UTC"),
        (c"datestyle", "ISO, YMD"),
        (c"intervalstyle", "postgres"),
        (c"client_min_messages", "warning"),
    ];
    with_settings(&settings, work)
}

/// Checks whether deleting a row can delete others of the same table, as a comment's replies.
pub fn cascades_to_itself(table: pg_sys::Oid) -> bool {
    let mut reached = catalog::constraints::cascade_targets(table).into_iter();
    reached.any(|other| other == table || catalog::lookup::ancestors(other).contains(&table))
}
