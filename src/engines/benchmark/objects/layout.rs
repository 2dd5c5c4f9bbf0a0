//! Migrates the tables of a benchmark that an earlier release has created. They exist until the
//! extension is updated, and can arrive with any restore.

use super::name::BenchmarkName;
use super::options::{ON, SUBJECTS_ARE_USERS};
use super::person_id::IdType;
use super::statements as sql;
use crate::attachment::options;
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
    if !has_bracket_counts(name) {
        add_bracket_counts(name);
    }
}

/// Checks whether the tables are those of release 0.15.0 or later. With older ones, each read of
/// brackets runs the whole source.
pub fn has_bracket_counts(name: &BenchmarkName) -> bool {
    name.has_column("groups", "bracket_counts")
}

/// Migrates the tables of a release before 0.15.0. Its `benchmark_position()` took every subject for
/// a user, so the benchmark gets the option that keeps this function working.
pub fn add_bracket_counts(name: &BenchmarkName) {
    query::execute_ddl(&name.sql(
        "ALTER TABLE IF EXISTS <groups> ADD IF NOT EXISTS brackets float8[], ADD IF NOT EXISTS bracket_counts bigint[]",
    ));
    if let Some(view) = name.oid("")
        && name.oid("queue").is_some()
        && name.id_type() != IdType::Uuid
        && options::stored(view, SUBJECTS_ARE_USERS.name).is_none()
    {
        options::store_without_hook(view, SUBJECTS_ARE_USERS.name, Some(ON.to_owned()));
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
