//! Keeps an undo or `restore_row` from writing back values that were erased while it ran.
//!
//! A revert reads a member's former phone number from an *entry* (a row of the audit log), and then
//! waits for her row, which `erase_person` has locked. That erasure rewrites the entry, but cannot
//! see what the revert is going to write. So the call finally locks the entries that it has used,
//! and fails if another transaction has rewritten one. If it locked them first, it would deadlock
//! with that erasure.

use crate::engines::audit::layout::EntryLayout;
use crate::error::{self, undo as errors};
use crate::pg::query::{self, Snapshot};
use crate::pg::transaction;
use crate::undo::guards;
use pgrx::pg_sys::TransactionId;
use std::collections::HashMap;

/// The planner needs more than half a kilobyte for each id in a batch.
const BATCH_SIZE: usize = 1_000;

/// Returns the transaction that wrote the current version of each entry in $1.
const WRITERS: &str = "
SELECT l.xmin, <entry_id> FROM ONLY <log> l WHERE <entry_id> = ANY ($1::<id_type>[])";

const OLDEST_UNSEEN: &str = "SELECT pg_snapshot_xmin(pg_current_snapshot())::xid";

/// Locks the entries with these `ids` until the commit. Raises 40001 if another transaction has
/// rewritten one since the calling statement began. Under REPEATABLE READ, the lock itself raises
/// that error for a change after the transaction's snapshot.
pub fn lock(layout: &EntryLayout, ids: &[String]) {
    let log = &layout.log;
    let sql = layout.sql(WRITERS);
    log.owner_switch().run(|| {
        let oldest_unseen = Snapshot::Active.run(|| query::value(OLDEST_UNSEEN, &[]));
        // A row lock needs the UPDATE privilege, which the log's owner can have given up.
        let (snapshot, locking_sql) = if guards::has_privilege(log.table, "UPDATE") {
            (Snapshot::PerQuery, format!("{sql} FOR SHARE"))
        } else {
            (Snapshot::Latest, sql.clone())
        };

        for batch in ids.chunks(BATCH_SIZE) {
            let recent = snapshot.run(|| other_writers(&locking_sql, batch, oldest_unseen));
            if recent.is_empty() {
                continue;
            }
            let recent_ids: Vec<_> = recent.keys().cloned().collect();
            let before = Snapshot::Active.run(|| other_writers(&sql, &recent_ids, None));
            if before.iter().any(|(id, writer)| recent[id] != *writer) {
                error::raise(errors::rewritten_entries(&log.name()));
            }
        }
    });
}

/// Runs a form of [`WRITERS`], and returns the writers by entry. Omits the current transaction, and
/// those before `oldest`.
fn other_writers(
    sql: &String,
    ids: &[String],
    oldest: Option<TransactionId>,
) -> HashMap<String, TransactionId> {
    // Transaction ids wrap around, so the sign of their difference tells which is older.
    let is_older = |writer: TransactionId, other: TransactionId| {
        (writer.into_inner().wrapping_sub(other.into_inner()) as i32) < 0
    };

    let mut writers = HashMap::new();
    // Build the array inside an SPI connection, so that closing it frees the memory.
    query::connect(|connection| {
        connection.for_each(sql, &[ids.to_vec().into()], |row| {
            let writer = row.required(1);
            let is_old = oldest.is_some_and(|oldest| is_older(writer, oldest));
            if !is_old && !transaction::is_own(writer) {
                writers.insert(row.text(2).unwrap_or_default(), writer);
            }
        })
    });
    writers
}
