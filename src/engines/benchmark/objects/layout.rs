//! Migrates the tables of a benchmark that an earlier release has created. They exist until the
//! extension is updated, and can arrive with any restore.

use super::name::BenchmarkName;
use super::statements as sql;
use crate::pg::query;

/// Each step finds the current user's benchmarks that lack its columns.
const MIGRATIONS: [&str; 3] = [
    include_str!("../../../../sql/extension/migrations/0.3.0/20_benchmark.sql"),
    include_str!("../../../../sql/extension/migrations/0.4.0/20_benchmark.sql"),
    include_str!("../../../../sql/extension/migrations/0.14.0/20_benchmark.sql"),
];

/// Checks whether the tables are those of release 0.4.0 or later. With older ones, the triggers
/// still store withdrawals, but a read fails until a refresh has migrated them.
pub fn is_usable(name: &BenchmarkName) -> bool {
    name.has_column("benchmark", "deal_in")
}

/// Checks whether the tables have the columns for the margin of error: `exclusions` in
/// `<name>_benchmark`, and `drifts` and `drift_counts` in `<name>_groups`.
pub fn is_current(name: &BenchmarkName) -> bool {
    name.has_column("benchmark", "exclusions")
}

/// Adds the missing columns, which blocks readers until the transaction ends. The caller must have
/// switched to the benchmark's owner.
pub fn migrate(name: &BenchmarkName) {
    if !is_current(name) {
        // Without the lock, two sessions could both find that a column is missing.
        query::execute_ddl(&name.sql("LOCK TABLE <benchmark>"));
        MIGRATIONS.into_iter().for_each(query::execute_ddl);
    }
}

pub fn make_usable(name: &BenchmarkName) {
    if !is_usable(name) {
        migrate(name);
    }
}

/// Prepares a change of the blocks outside a refresh. Waits for a running refresh, and prevents
/// others until the transaction ends.
pub fn lock_out_refreshes(name: &BenchmarkName) {
    make_usable(name);
    query::execute_ddl(&name.sql(sql::WAIT_FOR_REFRESH));
}
