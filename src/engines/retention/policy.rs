//! Reads the policies of a table. Each is a trigger, so it is dumped, renamed and dropped with the table.

use super::spec::Retention;
use crate::attachment::store::{self, Attachment};
use crate::attachment::table::Table;
use crate::attachment::trigger;
use crate::error::{self, retention as errors};
use crate::pg::catalog::trigger_path::TriggerPath;
use crate::pg::catalog::unpinned::TableWrite;
use crate::pg::catalog::{self, qualified_name};
use crate::pg::context::{SAFE_SEARCH_PATH, with_settings};
use crate::pg::query;
use pgrx::PgRelation;
use pgrx::prelude::*;

pub struct Policy {
    pub table: pg_sys::Oid,
    pub table_name: String,
    pub spec: Retention,
}

impl Policy {
    /// Returns the time before which a row is due.
    pub fn cutoff(&self, now: TimestampWithTimeZone) -> TimestampWithTimeZone {
        let keep = self.spec.keep.as_str();
        let cutoff = query::values("SELECT $1 - $2::interval", &[now.into(), keep.into()]);
        cutoff.into_iter().next().unwrap_or(now)
    }
}

/// Derives the search path for the statement that deletes, summarizes or updates the expired rows.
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

/// Returns the policies of a table, or of all that the current user owns. Opens no table, and so never waits for a lock.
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

/// Opens a table of the caller's that can have policies.
pub fn open(table: pg_sys::Oid, lock: u32) -> PgRelation {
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

/// Names resolve in PostgreSQL's own schema only, and times are read and written alike, whoever calls.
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
