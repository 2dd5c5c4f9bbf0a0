//! Tells a BEFORE INSERT row trigger that its row is being moved in from another partition.
//!
//! `UPDATE tickets SET state = 'closed'` fires BEFORE UPDATE on `tickets_open`, deletes the row
//! there, and fires BEFORE INSERT on `tickets_closed`. That trigger is not told of the UPDATE. So
//! BEFORE UPDATE records where the row is stored, and the next BEFORE INSERT looks whether it has
//! left that place for another partition. An INSERT that merely follows an UPDATE, as in a WITH or
//! a MERGE, finds no such mark.
//!
//! The test is `a_row_that_moves_to_another_partition_is_not_inserted`.

use super::moved_rows::MOVED;
use crate::pg::transaction::{self, open_statements, rollback};
use crate::pg::{catalog, writer};
use pgrx::PgTrigger;
use pgrx::pg_sys::{self, CommandId, Oid, SubTransactionId, TransactionId};
use rustc_hash::FxHashMap;
use std::cell::RefCell;

struct UpdatedRow {
    /// Identifies the statement. The one after ROLLBACK TO SAVEPOINT can have the command id of a
    /// failed one.
    statement: (Option<TransactionId>, SubTransactionId, CommandId),
    partition: Oid,
    place: pg_sys::ItemPointerData,
}

backend_state! {
    /// The latest updated row, by partitioned table, trigger function and trigger depth. The depth
    /// keeps it from being replaced if an application's trigger updates the same table.
    static UPDATED: RefCell<FxHashMap<(Oid, Oid, i32), UpdatedRow>> = RefCell::default();
}

/// Returns true if the same trigger has just seen this INSERT's row as an UPDATE. A BEFORE row
/// trigger must call it for each INSERT and UPDATE. `origin` is the table on which the trigger was
/// created.
pub fn is_arriving(trigger: &PgTrigger, origin: Oid) -> bool {
    let data = trigger.trigger_data();
    // SAFETY: a row trigger has an open relation, and its row as a heap tuple.
    let (table, place) = unsafe { (&*data.tg_relation, (*data.tg_trigtuple).t_self) };
    if table.rd_id == origin {
        return false;
    }

    let key = (origin, trigger.trigger().tgfoid, writer::trigger_depth());
    let statement = (
        transaction::id(),
        rollback::subtransaction(),
        open_statements::command(),
    );
    if trigger.event().fired_by_update() {
        let row = UpdatedRow {
            statement,
            partition: table.rd_id,
            place,
        };
        UPDATED.with_borrow_mut(|updated| updated.insert(key, row));
        return false;
    }

    let row = UPDATED.with_borrow_mut(|updated| updated.remove(&key));
    row.is_some_and(|row| row.statement == statement && row.has_moved())
}

impl UpdatedRow {
    fn has_moved(&self) -> bool {
        let partition = catalog::open_relation(self.partition, pg_sys::AccessShareLock as _);
        let mut row = pg_sys::HeapTupleData {
            t_self: self.place,
            ..Default::default()
        };
        let mut buffer = 0;
        // SAFETY: the running statement has locked the row in this heap, so its page exists and
        // nobody else changes its header. With `keep_buf`, heap_fetch leaves the page pinned
        // whenever it sets `t_data`, even for a row that is not visible.
        unsafe {
            if (*(*partition.as_ptr()).rd_rel).relam != pg_sys::HEAP_TABLE_AM_OID {
                return false;
            }
            let own = &raw mut pg_sys::SnapshotSelfData;
            // A move that was rolled back leaves its mark on a row that is still visible.
            let is_visible =
                pg_sys::heap_fetch(partition.as_ptr(), own, &mut row, &mut buffer, true);
            let Some(header) = row.t_data.as_ref() else {
                return false;
            };
            let is_marked = header.t_ctid.ip_posid == MOVED;
            pg_sys::ReleaseBuffer(buffer);
            is_marked && !is_visible
        }
    }
}
