//! Refuses a MERGE that moves a row to another partition without the statement triggers seeing it.
//!
//! An UPDATE puts a moved row into its own transition tables. A MERGE puts it into those of DELETE
//! and INSERT, whose statement triggers fire only if the MERGE has these actions. No trigger is
//! told which command is running. So the triggers of a statement collect evidence, in the order in
//! which they fire:
//!
//! 1. BEFORE INSERT records that the statement has an INSERT action.
//! 2. The AFTER DELETE row trigger of a partition records a hash of each row that has left it.
//! 3. AFTER DELETE records that the statement also has a DELETE action.
//! 4. AFTER UPDATE looks for the moved rows among its old rows, unless the statement has both
//!    actions.
//! 5. AFTER INSERT drops the record of step 1.
//!
//! Several features may repeat each step. All this is needed until MERGE reports a moved row as
//! UPDATE does. The test is `a_merge_that_would_lose_a_moved_row_is_refused`.

use crate::error;
use crate::pg::OpenRelation;
use crate::pg::catalog::{self, lookup};
use crate::pg::rows::transition_tables::{read_values, start_reading};
use pgrx::pg_sys::{self, CommandId, Oid, TransactionId};
use pgrx::{PgTrigger, varlena};
use rustc_hash::{FxHashMap, FxHashSet};
use std::cell::RefCell;
use std::hash::{DefaultHasher, Hash, Hasher};

/// `MovedPartitionsOffsetNumber`, which a moved row has in `t_ctid` instead of a link to its next
/// version.
pub(super) const MOVED: pg_sys::OffsetNumber = 0xfffd;

/// A statement of the transaction, and a table that it writes.
type StatementWrite = (CommandId, Oid);

/// The evidence that the transaction's triggers have collected. That of a failed statement remains,
/// which is harmless because no later statement has the same command id.
#[derive(Default)]
struct Notes {
    transaction: Option<TransactionId>,
    /// The statements with an INSERT action, and whether they have a DELETE action too.
    inserts: FxHashMap<StatementWrite, bool>,
    /// The hashes of the moved rows, by the partition that they have left.
    moved: FxHashMap<StatementWrite, FxHashSet<u64>>,
}

backend_state! {
    static NOTES: RefCell<Notes> = RefCell::default();
}

/// Performs the step of the heading's list that matches this trigger's event. Returns true for the
/// triggers of steps 1 and 2, which have no other work.
pub fn watch(trigger: &PgTrigger) -> bool {
    use pg_sys::{TRIGGER_EVENT_BEFORE, TRIGGER_EVENT_OPMASK};
    let data = trigger.trigger_data();
    let table = catalog::trigger_identity(trigger).relation;
    let is = |kind: u32| trigger.trigger().tgtype as u32 == kind;
    if is(pg_sys::TRIGGER_TYPE_ROW | pg_sys::TRIGGER_TYPE_DELETE) {
        note_if_moved(trigger, &table);
        return true;
    }

    if table.is_partitioned_table() {
        let is_before = data.tg_event & TRIGGER_EVENT_BEFORE != 0;
        match (is_before, data.tg_event & TRIGGER_EVENT_OPMASK) {
            (true, pg_sys::TRIGGER_EVENT_INSERT) => with_notes(&table, |notes, write| {
                notes.inserts.insert(write, false);
            }),
            (false, pg_sys::TRIGGER_EVENT_DELETE) => with_notes(&table, |notes, write| {
                notes.inserts.entry(write).and_modify(|both| *both = true);
            }),
            (false, pg_sys::TRIGGER_EVENT_UPDATE) => require_moved_rows(trigger, &table),
            (false, pg_sys::TRIGGER_EVENT_INSERT) => with_notes(&table, |notes, write| {
                notes.inserts.remove(&write);
            }),
            _ => (),
        }
    }

    is(pg_sys::TRIGGER_TYPE_BEFORE | pg_sys::TRIGGER_TYPE_INSERT)
}

fn with_notes<T>(table: &OpenRelation, work: impl FnOnce(&mut Notes, StatementWrite) -> T) -> T {
    // SAFETY: the triggers of INSERT, UPDATE and DELETE run under the snapshot of their statement.
    // Taking the id early changes nothing for a statement that writes.
    let (transaction, command) = unsafe {
        let transaction = Some(pg_sys::GetTopTransactionId());
        (transaction, (*pg_sys::GetActiveSnapshot()).curcid)
    };
    NOTES.with_borrow_mut(|notes| {
        if notes.transaction != transaction {
            *notes = Notes {
                transaction,
                ..Notes::default()
            };
        }
        work(notes, (command, table.oid()))
    })
}

/// Checks whether an AFTER DELETE row trigger fires because an UPDATE has moved the row to another
/// partition.
pub fn is_move(trigger: &PgTrigger) -> bool {
    let row = trigger.trigger_data().tg_trigtuple;
    // SAFETY: a row trigger has its row as a heap tuple, and a statement trigger has NULL there.
    !row.is_null() && unsafe { (*(*row).t_data).t_ctid.ip_posid == MOVED }
}

fn note_if_moved(trigger: &PgTrigger, partition: &OpenRelation) {
    let data = trigger.trigger_data();
    // SAFETY: a row trigger has its row in a slot of the partition.
    let row = is_move(trigger).then(|| unsafe { hash(partition, data.tg_trigslot) });
    if let Some(row) = row {
        with_notes(partition, |notes, write| {
            notes.moved.entry(write).or_default().insert(row)
        });
    }
}

fn require_moved_rows(trigger: &PgTrigger, table: &OpenRelation) {
    let (is_complete, mut writes) = with_notes(table, |notes, write| {
        let own = notes.moved.keys().filter(|other| other.0 == write.0);
        let is_complete = notes.inserts.get(&write) == Some(&true);
        (is_complete, own.copied().collect::<Vec<_>>())
    });
    writes.retain(|(_, partition)| lookup::ancestors(*partition).contains(&table.oid()));
    let mut missing: FxHashSet<u64> = NOTES.with_borrow_mut(|notes| {
        let moved = writes.iter().filter_map(|write| notes.moved.remove(write));
        moved.flatten().collect()
    });

    let old_rows = trigger.trigger_data().tg_oldtable;
    if is_complete || missing.is_empty() || old_rows.is_null() {
        return;
    }

    // SAFETY: the transition table holds rows of the trigger's table. After an ERROR the abort
    // releases the slot.
    unsafe {
        let (_, slot) = start_reading(trigger, old_rows);
        while !missing.is_empty() && pg_sys::tuplestore_gettupleslot(old_rows, true, false, slot) {
            pgrx::check_for_interrupts();
            missing.remove(&hash(table, slot));
        }
        pg_sys::ExecDropSingleTupleTableSlot(slot);
    }

    if !missing.is_empty() {
        error::raise(error::merge_moves_row(&catalog::qualified_name(table)));
    }
}

/// Hashes the stored bytes of a row. The order of the columns does not count, since a partition may
/// have another one.
///
/// # Safety
/// The slot holds a row of the table.
unsafe fn hash(table: &OpenRelation, slot: *mut pg_sys::TupleTableSlot) -> u64 {
    let (columns, mut sum) = (table.tuple_desc(), 0_u64);
    // SAFETY: the deformed slot has a value and a flag for each column. Each value has its column's
    // length.
    unsafe {
        read_values(slot);
        for (place, column) in columns.iter().enumerate() {
            if column.attisdropped || *(*slot).tts_isnull.add(place) {
                continue;
            }
            let (value, mut hasher) = (*(*slot).tts_values.add(place), DefaultHasher::new());
            column.attname.data.hash(&mut hasher);
            match usize::try_from(column.attlen) {
                _ if column.attbyval => value.value().hash(&mut hasher),
                Ok(length) => {
                    hasher.write(std::slice::from_raw_parts(value.cast_mut_ptr(), length))
                }
                Err(_) => hasher.write(varlena::varlena_to_byte_slice(value.cast_mut_ptr())),
            }
            sum = sum.wrapping_add(hasher.finish());
        }
    }
    sum
}
