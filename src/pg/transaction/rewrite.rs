//! Locks tables before a reader relies on its snapshot. A rewrite, such as that of `ALTER … TYPE`,
//! stores every row anew, so an older snapshot sees an empty table.

use super::table_lock;
use crate::error;
use crate::pg::catalog::lookup::{self, RelationName};
use crate::pg::query::{self, Snapshot, snapshot};
use pgrx::pg_sys::{self, Oid};

/// Reads the `relfilenode` of the tables $1, which a rewrite changes. `OFFSET 0` makes the planner
/// look up each table by index.
const FILES: &str = "
SELECT c.* FROM unnest($1) AS t (oid), LATERAL (SELECT oid, relfilenode FROM pg_class WHERE oid = t.oid OFFSET 0) c";

const UNDER_VIEW: &str = "
WITH RECURSIVE used (relation) AS (
    SELECT $1
    UNION
    SELECT d.refobjid FROM used JOIN pg_rewrite r ON r.ev_class = relation AND r.ev_type = '1'
    JOIN pg_depend d ON (d.classid, d.objid, d.refclassid) = ('pg_rewrite'::regclass, r.oid, 'pg_class'::regclass))
SELECT relation FROM used";

/// Returns a view and the relations that it reads, directly or through other views.
pub fn relations_of_view(view: Oid) -> Vec<Oid> {
    Snapshot::Latest.run(|| query::values(UNDER_VIEW, &[view.into()]))
}

/// Locks the tables and their partitions for reading. Returns one that was rewritten after the
/// active snapshot.
fn lock(tables: &[Oid]) -> Option<Oid> {
    let share = |tables: &[Oid]| {
        let mode = pg_sys::AccessShareLock as pg_sys::LOCKMODE;
        table_lock::lock_all(
            &tables
                .iter()
                .map(|table| (*table, mode))
                .collect::<Vec<_>>(),
        );
    };
    share(tables);
    let partitions: Vec<_> = tables
        .iter()
        .flat_map(|table| lookup::partitions(*table))
        .collect();
    share(&partitions);

    let all = [[tables, &partitions].concat().into()];
    let files = || {
        query::rows(FILES, &all, |row| {
            (row.required::<Oid>(1), row.required::<Oid>(2))
        })
    };
    let now = Snapshot::Latest.run(files);
    let mut seen = Snapshot::Active.run(files).into_iter();
    seen.find(|file| !now.contains(file))
        .map(|(table, _)| table)
}

fn raise(table: Oid) -> ! {
    error::raise(error::rewritten_table(
        &RelationName::of(table).unwrap_or_default().to_string(),
    ))
}

/// Locks the tables, then runs `work`, which only reads, under a snapshot that shows their rows.
/// Raises 40001 if that takes a later snapshot than the isolation level allows.
pub fn lock_and_read<T>(tables: &[Oid], work: impl FnOnce() -> T) -> T {
    match lock(tables) {
        None => work(),
        Some(table) if snapshot::is_repeatable_read() => raise(table),
        Some(_) => Snapshot::Latest.run(work),
    }
}

/// Locks the tables and runs `work`, which only reads. All its queries share one snapshot, which
/// also shows the writes of the calling statement. Otherwise a row that moves between two tables
/// could appear twice or never.
pub fn lock_and_read_consistently<T>(tables: &[Oid], work: impl FnOnce() -> T) -> T {
    let mode = if snapshot::has_written() {
        // The new snapshot must be younger than a migration that these locks wait for.
        lock(tables);
        Snapshot::New
    } else {
        Snapshot::Active
    };
    mode.run(|| lock_and_read(tables, work))
}

/// Locks the tables, and raises 40001 unless the active snapshot shows their rows. It is for a
/// caller that cannot change its snapshot.
pub fn require_not_rewritten(tables: &[Oid]) {
    if let Some(table) = lock(tables) {
        raise(table);
    }
}
