//! Keeps `maintain()` from running in a database that is being restored. A row that it wrote into a
//! table of `community_state` (a state table) would collide with the dump's row, and the restore
//! would stop before it creates the application's constraints.

use super::tables;
use crate::error::{self, batch as errors};
use crate::pg::catalog::{self, constraints};
use crate::pg::query;

/// Finds the `pg_restore` sessions in this database. Any role could block maintenance by setting
/// that `application_name`, so only superusers and members of the database's owner or of role $1
/// count.
const RESTORING: &str = "
SELECT a.pid FROM pg_stat_get_activity(NULL) a JOIN pg_database d ON d.oid = a.datid
WHERE d.datname = current_database() AND a.application_name = 'pg_restore'
  AND (pg_has_role(a.usesysid, d.datdba, 'MEMBER') OR pg_has_role(a.usesysid, $1, 'MEMBER'))";

const PAUSE: &str = "SELECT true FROM pg_sleep(0.05), pg_stat_clear_snapshot()";

fn missing_keys() -> impl Iterator<Item = (&'static str, &'static str)> {
    let keys = tables::ALL.iter().map(|table| (table.name, table.key));
    keys.filter(|(name, _)| {
        let table = catalog::find("community_state", name);
        table.is_some_and(|table| constraints::key_columns(table).is_empty())
    })
}

/// Returns a state table that lacks its primary key, as all do until the last section of a dump is
/// restored.
pub fn table_without_key() -> Option<&'static str> {
    missing_keys().next().map(|(name, _)| name)
}

/// Returns the statements that remove duplicate rows and add the missing keys. The extension never
/// runs them itself, because a restore that is still running would fail when it adds the same key.
pub fn add_keys_sql() -> String {
    let statements = missing_keys().map(|(name, columns)| {
        let table = format!("community_state.{name}");
        format!(
            "DELETE FROM {table} WHERE ctid IN (SELECT lag(ctid) OVER (PARTITION BY {columns} ORDER BY ctid) FROM {table});\n\
             ALTER TABLE {table} ADD PRIMARY KEY ({columns})"
        )
    });
    statements.collect::<Vec<_>>().join(";\n")
}

/// Returns the advice that `status()` and `doctor()` print while `table` lacks its primary key.
pub fn advice(table: &str) -> String {
    format!(
        "Table community_state.{table} has no primary key. Complete the restore, including its post-data section, \
         and then repeat the health check."
    )
}

/// Raises 55000 if a state table lacks its primary key, or [`RESTORING`] finds a `pg_restore`
/// session. Must run as the owner of `community_state`.
pub fn refuse_if_running() {
    if let Some(name) = table_without_key() {
        error::raise(errors::restore_is_incomplete(name, &add_keys_sql()));
    }

    // Wait up to half a second before failing. The backend of `pg_restore` outlasts the program for
    // a moment, and a script may call `maintain()` right after it.
    let mut pauses = 0;
    while let Some(pid) = query::value::<i32>(RESTORING, &[catalog::current_user().into()]) {
        if pauses == 10 {
            error::raise(errors::restore_is_running(pid));
        }
        query::values::<bool>(PAUSE, &[]);
        pauses += 1;
    }
}
