//! Removes erased values from the planner's statistics, by analyzing each audit log once a day.
//!
//! `pg_stats` shows sampled values of a log, and the salts and seeds of its hash records (seals).
//! An erasure changes too few rows to make autovacuum sample them again. `SET STATISTICS 0` is no
//! alternative: it keeps the old samples, misses the seals' expression index, and causes sequential
//! scans.

use crate::attachment::daily::DailyCheck;
use crate::attachment::store;
use crate::attachment::table::Table;
use crate::engines::audit::log::find;
use crate::engines::audit::spec::AuditLog;
use crate::pg::catalog::side_table;
use crate::pg::owner_rights::as_owner;
use crate::pg::query::{self, Snapshot};
use crate::pg::transaction::table_lock::try_with_lock;
use pgrx::pg_sys::{LOCKMODE, ShareUpdateExclusiveLock};

pub const CHECK: DailyCheck = DailyCheck {
    name: "analyze_log",
    subjects: logs_with_statistics,
    run: analyze,
};

/// The names are parameters, because a join with `pg_class` would make `pg_stats` read the columns
/// of all tables.
const HAS_STATISTICS: &str =
    "SELECT true FROM pg_stats WHERE schemaname = $1::name AND tablename = $2::name LIMIT 1";

/// Checks whether the table has been analyzed, as far as the current user can see in `pg_stats`.
pub fn has_statistics(table: &Table) -> bool {
    let name = &table.name;
    let arguments = [name.schema.as_str().into(), name.relation.as_str().into()];
    Snapshot::Latest.run(|| query::is_true(HAS_STATISTICS, &arguments))
}

fn logs_with_statistics() -> Vec<Table> {
    let logs = find::all().into_iter().filter_map(Table::of);
    logs.filter(|log| log_and_seals(log).iter().any(has_statistics))
        .collect()
}

fn log_and_seals(log: &Table) -> Vec<Table> {
    let mut tables = vec![log.clone()];
    if let Some(spec) = store::read::<AuditLog>(log.oid) {
        let [seals, _heads] = &spec.side_tables;
        tables.extend(side_table::find(log.oid, seals).and_then(|side| Table::of(side.oid)));
    }
    tables
}

fn analyze(log: &Table) {
    for table in log_and_seals(log) {
        let statement = format!("ANALYZE (SKIP_LOCKED) {}", table.name);
        let run = || Some(as_owner(log.owner, || query::execute(&statement, &[])));
        // ANALYZE succeeds even if it skips the table. Acquiring its lock first detects that case,
        // so that the task stays due instead of leaving the values for another day.
        if try_with_lock((table.oid, ShareUpdateExclusiveLock as LOCKMODE), run).is_none() {
            return;
        }
    }
    CHECK.store_finding(log, &());
}
