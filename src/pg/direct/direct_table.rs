//! Writes a feature's internal table, such as `<log>_head`, without SPI. Indexes, constraints, row
//! triggers and logical replication work as for SQL. Statement triggers, `UPDATE OF`, transition
//! tables and privileges do not apply. A column that the application has added gets its default,
//! and keeps its value in an update.

use crate::error;
use crate::pg::context::with_variable;
use crate::pg::direct::open_table::{self, ColumnLayout, Executor, OpenTable};
use crate::pg::rows::column_default::{ColumnDefault, DefaultEvaluator};
use crate::pg::rows::transition_tables::read_values;
use crate::pg::rows::varlena_bytes;
use crate::pg::transaction::advisory_lock::{self, LockTarget};
use crate::pg::{OpenRelation, catalog, claims};
use pgrx::IntoDatum;
use pgrx::pg_sys::{self, Datum, Oid};
use rustc_hash::FxBuildHasher;
use std::cell::Cell;
use std::ffi::CString;
use std::hash::BuildHasher;
use std::ptr::null_mut;
use std::rc::Rc;

/// The `gin_pending_list_limit` for our inserts. With the default of 4 MB, the index would keep
/// that space for good, each search would read the whole list, and one commit would merge it.
const PENDING_KB: i32 = 64;

/// Locks the table for writing, and checks that a write would run no code of its owner.
pub fn is_plain(table: Oid) -> bool {
    open_table::lock(table, &[]).is_plain
}

/// The value of a column.
#[derive(Clone, Copy)]
pub enum DirectValue<'a> {
    Null,
    /// Text that is parsed by the input function of the column's type.
    Text(&'a str),
    Bytes(&'a [u8]),
    /// The stored bytes of a `jsonb`, as [`crate::pg::rows::jsonb_format`] writes them.
    Jsonb(&'a [u8]),
    Number(i64),
    Time(pg_sys::TimestampTz),
}

/// The `ctid` of a row version that this transaction has locked.
#[derive(Clone, Copy)]
pub struct LockedRow(pg_sys::ItemPointerData);

#[derive(Clone, Copy, PartialEq)]
pub enum IfBusy {
    Wait,
    Skip,
}

enum Attempt {
    Locked(LockedRow),
    Busy,
    Missing,
    /// Another transaction has ended meanwhile, so the row must be looked up again.
    Stale,
}

/// An open table. After an ERROR, the abort releases what [`DirectTable::close`] would.
pub struct DirectTable<const COLUMNS: usize> {
    table: OpenTable,
    layout: Rc<ColumnLayout>,
}

impl<const COLUMNS: usize> DirectTable<COLUMNS> {
    /// Opens an ordinary table to write the columns `names`. The first is the primary key by which
    /// [`DirectTable::lock`] finds a row.
    pub fn open(table: Oid, names: &'static [&'static str; COLUMNS]) -> Self {
        let table = OpenTable::open(open_table::lock(table, &[]));
        DirectTable {
            layout: table.layout(names),
            table,
        }
    }

    /// Checks whether writing runs PostgreSQL's own code only, and none of the table's owner.
    pub fn is_plain(&self) -> bool {
        self.table.is_plain()
    }

    /// Closes the table, and keeps its lock. Later commands see what was written.
    pub fn close(self) {
        self.table.close();
    }

    pub fn insert(&self, row: [DirectValue; COLUMNS]) {
        let Executor {
            target, state, new, ..
        } = self.table.executor;
        // Create the evaluator outside `write`, which would free it when it resets its per-row
        // memory.
        let evaluator = (!self.layout.added.is_empty()).then(DefaultEvaluator::new);
        let default = |_, name: &str| {
            // SAFETY: the relation is open.
            let table = unsafe { OpenRelation::from_pg(self.table.relation) };
            evaluator
                .as_ref()?
                .value(&ColumnDefault::of(&[table], name))
        };

        // SAFETY: `write` has filled the slot with a row of the table. The setting has no hook.
        self.write(row, default, || unsafe {
            let insert = || pg_sys::ExecSimpleRelationInsert(target, state, new);
            if self.is_plain() {
                with_variable(&raw mut pg_sys::gin_pending_list_limit, PENDING_KB, insert)
            } else {
                insert()
            }
        });
    }

    /// Updates a locked row. `place` then points to the old version, and must not be used again.
    pub fn update(&self, place: LockedRow, row: [DirectValue; COLUMNS]) {
        let Executor {
            target,
            state,
            new,
            found,
            ..
        } = self.table.executor;
        // SAFETY: the row is locked, so it is there. The slot keeps its values until it is cleared
        // or filled again.
        unsafe {
            pg_sys::ExecClearTuple(found);
            if !self.layout.added.is_empty() {
                let (any, mut place) = (&raw mut pg_sys::SnapshotAnyData, place.0);
                pg_sys::table_tuple_fetch_row_version(self.table.relation, &mut place, any, found);
                read_values(found);
            }
        }

        // SAFETY: this is called only for columns that the application has added. If there are any,
        // `found` holds the old row with all its values deformed.
        let kept = |column: usize, _: &str| unsafe {
            (!*(*found).tts_isnull.add(column)).then(|| *(*found).tts_values.add(column))
        };
        // SAFETY: ExecSimpleRelationUpdate reads only the `ctid` from the slot `found`. The row is
        // locked, so no recheck needs the empty `EPQState`.
        self.write(row, kept, || unsafe {
            (*found).tts_tid = place.0;
            let mut recheck = pg_sys::EPQState::default();
            pg_sys::ExecSimpleRelationUpdate(target, state, &mut recheck, found, new);
            if let DirectValue::Text(key) = row[0] {
                self.last_place(key).set(Some((*new).tts_tid));
            }
        });
    }

    /// Fills the slot `new` with `row`, and calls `store` to insert or update. `added` returns the
    /// value of a column that the application has added, given its position and name.
    fn write(
        &self,
        row: [DirectValue; COLUMNS],
        added: impl Fn(usize, &str) -> Option<Datum>,
        store: impl FnOnce(),
    ) {
        let new = self.table.executor.new;
        // SAFETY: the slot has a value and a flag for each column, and each value has its column's
        // type.
        self.table.write_row(|| unsafe {
            let written = row.into_iter().zip(&self.layout.written);
            let written =
                written.map(|(field, &(place, type_oid))| (place, self.datum(field, type_oid)));
            let others = self.layout.added.iter();
            let others = others.map(|(place, name)| (*place, added(*place, name)));
            open_table::fill(new, written.chain(others));
            self.table.choose_partial_indexes(new);
            self.table.with_triggers(store);
            pg_sys::ExecClearTuple(new);
        });
    }

    fn datum(&self, field: DirectValue, type_oid: Oid) -> Option<Datum> {
        match (field, type_oid) {
            (DirectValue::Null, _) => None,
            (DirectValue::Text(text), pg_sys::TEXTOID) => {
                Some(varlena_bytes::datum(text.as_bytes()))
            }
            (DirectValue::Text(text), pg_sys::INT8OID) if let Ok(number) = text.parse::<i64>() => {
                number.into_datum()
            }
            (DirectValue::Text(text), pg_sys::UUIDOID) if let Some(id) = claims::uuid(text) => {
                id.into_datum()
            }
            (DirectValue::Text(text), _) => {
                let text = CString::new(text).unwrap_or_default();
                let (mut function, mut parameter) = (Oid::INVALID, Oid::INVALID);
                // SAFETY: an input function reads a NUL-terminated string and returns a value of
                // its type.
                unsafe {
                    pg_sys::getTypeInputInfo(type_oid, &mut function, &mut parameter);
                    let text = text.as_ptr().cast_mut();
                    Some(pg_sys::OidInputFunctionCall(function, text, parameter, -1))
                }
            }
            (DirectValue::Jsonb(bytes), pg_sys::JSONBOID)
            | (DirectValue::Bytes(bytes), pg_sys::BYTEAOID) => Some(varlena_bytes::datum(bytes)),
            (DirectValue::Number(number), pg_sys::INT8OID)
            | (DirectValue::Time(number), pg_sys::TIMESTAMPTZOID) => number.into_datum(),
            _ => self.refuse("a column has another type"),
        }
    }

    fn refuse(&self, reason: &str) -> ! {
        // SAFETY: the relation is open.
        let table = unsafe { OpenRelation::from_pg(self.table.relation) };
        let name = catalog::qualified_name(&table);
        error::raise(error::audit::altered_side_table(&name, reason))
    }

    /// Locks the latest version of the row with this text as its primary key, which is inserted as
    /// `initial` if there is none. Returns `None` if it skips a row that another transaction holds.
    ///
    /// This uses no MVCC snapshot. So it neither fails under REPEATABLE READ, nor takes a predicate
    /// lock.
    pub fn lock(
        &self,
        key: &str,
        if_busy: IfBusy,
        initial: [DirectValue; COLUMNS],
    ) -> Option<LockedRow> {
        loop {
            pgrx::check_for_interrupts();
            match self.try_lock(key, if_busy) {
                Attempt::Locked(place) => return Some(place),
                Attempt::Busy => return None,
                Attempt::Missing => self.insert_once(key, initial),
                Attempt::Stale => (),
            }
        }
    }

    /// Counts a wait for a row lock in PostgreSQL's statistics, as a sequential scan of the table's
    /// TOAST table, which nothing else scans. Without shared memory, the extension has no other
    /// counter that all sessions can see.
    pub fn count_wait(&self) {
        let reading = pg_sys::AccessShareLock as pg_sys::LOCKMODE;
        // SAFETY: the TOAST table is open while the scan begins and ends. The scan reads no row.
        unsafe {
            let toast = (*(*self.table.relation).rd_rel).reltoastrelid;
            if toast != Oid::INVALID {
                let toast = pg_sys::table_open(toast, reading);
                let snapshot = &raw mut pg_sys::SnapshotSelfData;
                pg_sys::table_endscan(pg_sys::table_beginscan(
                    toast,
                    snapshot,
                    0,
                    null_mut(),
                    #[cfg(feature = "pg19")]
                    0,
                ));
                pg_sys::table_close(toast, reading);
            }
        }
    }

    /// Returns a `bigint` of the row that was just locked. `column` is an index into the names that
    /// were passed to `open`.
    pub fn number(&self, column: usize) -> i64 {
        self.value(column, pg_sys::INT8OID).value() as i64
    }

    /// Returns a `bytea` of the row that was just locked.
    pub fn bytes(&self, column: usize) -> Vec<u8> {
        // SAFETY: a bytea has a variable length.
        unsafe { varlena_bytes::of(self.value(column, pg_sys::BYTEAOID)) }.to_vec()
    }

    fn value(&self, column: usize, wanted: Oid) -> Datum {
        let ((place, type_oid), row) = (self.layout.written[column], self.table.executor.found);
        // SAFETY: `lock` has left a row of the table in the slot.
        unsafe {
            read_values(row);
            if type_oid != wanted || *(*row).tts_isnull.add(place) {
                self.refuse("a column is NULL or has another type");
            }
            *(*row).tts_values.add(place)
        }
    }

    /// Inserts the row unless another transaction has inserted its key. An advisory lock covers the
    /// check and the insertion. It is released at once, because `scan` also sees uncommitted rows.
    /// So a transaction can insert any number of rows without filling the lock table.
    fn insert_once(&self, key: &str, row: [DirectValue; COLUMNS]) {
        // SAFETY: the relation is open.
        let table = unsafe { (*self.table.relation).rd_id };
        let turn = LockTarget::Row(table, FxBuildHasher.hash_one(key) as u32);
        advisory_lock::acquire(turn, pg_sys::ExclusiveLock);
        // Scan three times, because a scan can miss a row that a concurrent UPDATE moves to another
        // page.
        if (0..3).all(|_| self.scan(key, |_, _| ()).is_none()) {
            self.insert(row);
            // SAFETY: makes the row visible to this transaction's next lock.
            unsafe {
                pg_sys::CommandCounterIncrement();
                (*self.table.executor.state).es_output_cid = pg_sys::GetCurrentCommandId(true);
            }
        }
        advisory_lock::release(turn, pg_sys::ExclusiveLock);
    }

    fn try_lock(&self, key: &str, if_busy: IfBusy) -> Attempt {
        let Executor { state, found, .. } = self.table.executor;
        let lock = |mut place: pg_sys::ItemPointerData, seen: &mut pg_sys::SnapshotData| {
            // A dirty snapshot reports the running transaction that has written this row version in
            // `xmin`, and the one that is replacing it in `xmax`.
            let is_uncommitted = seen.xmin != pg_sys::InvalidTransactionId;
            if if_busy == IfBusy::Skip
                && (is_uncommitted || seen.xmax != pg_sys::InvalidTransactionId)
            {
                return Attempt::Busy;
            }

            let policy = match if_busy {
                IfBusy::Wait => pg_sys::LockWaitPolicy::LockWaitBlock,
                IfBusy::Skip => pg_sys::LockWaitPolicy::LockWaitSkip,
            };
            // SAFETY: the scan keeps the page of this version pinned. The lock leaves the latest
            // version in the slot.
            unsafe {
                if is_uncommitted {
                    let purpose = pg_sys::XLTW_Oper::XLTW_Lock;
                    pg_sys::XactLockTableWait(seen.xmin, self.table.relation, &mut place, purpose);
                    return Attempt::Stale;
                }

                match pg_sys::table_tuple_lock(
                    self.table.relation,
                    &mut place,
                    seen,
                    found,
                    (*state).es_output_cid,
                    pg_sys::LockTupleMode::LockTupleNoKeyExclusive,
                    policy,
                    pg_sys::TUPLE_LOCK_FLAG_FIND_LAST_VERSION as u8,
                    &mut pg_sys::TM_FailureData::default(),
                ) {
                    pg_sys::TM_Result::TM_Ok => Attempt::Locked(LockedRow((*found).tts_tid)),
                    pg_sys::TM_Result::TM_WouldBlock => Attempt::Busy,
                    pg_sys::TM_Result::TM_Deleted | pg_sys::TM_Result::TM_Updated => Attempt::Stale,
                    _ => self.refuse("a row was written twice in one command"),
                }
            }
        };

        let attempt = self.recall(key, lock).or_else(|| self.scan(key, lock));
        attempt.unwrap_or(Attempt::Missing)
    }

    fn last_place(&self, key: &str) -> &Cell<Option<pg_sys::ItemPointerData>> {
        let places = &self.table.executor.updated;
        &places[FxBuildHasher.hash_one(key) as usize % places.len()]
    }

    /// Looks for the row at the `ctid` of this session's last update, which saves an index scan.
    /// Passes that `ctid` to `read`, or returns `None` if the row is no longer there.
    fn recall<T>(
        &self,
        key: &str,
        read: impl FnOnce(pg_sys::ItemPointerData, &mut pg_sys::SnapshotData) -> T,
    ) -> Option<T> {
        let (relation, found) = (self.table.relation, self.table.executor.found);
        let mut place = self.last_place(key).get()?;
        let mut dirty = dirty_snapshot();
        // SAFETY: the page exists, and the fetch checks that the `ctid` holds a visible row. The
        // slot of a heap pins its page. Pruning moves the row within that page, so nothing reads
        // the slot until the lock fills it again.
        unsafe {
            let is_there = (*(*relation).rd_rel).relam == pg_sys::HEAP_TABLE_AM_OID
                && self
                    .table
                    .has_page(pgrx::itemptr::item_pointer_get_both(place).0)
                && pg_sys::table_tuple_fetch_row_version(relation, &mut place, &mut dirty, found)
                && varlena_bytes::of(self.value(0, pg_sys::TEXTOID)) == key.as_bytes();
            if !is_there {
                return None;
            }

            // Prune the page, as an index scan would. Otherwise dead row versions would fill it.
            let page = (*found.cast::<pg_sys::BufferHeapTupleTableSlot>()).buffer;
            #[cfg(not(feature = "pg19"))]
            pg_sys::heap_page_prune_opt(relation, page);
            // The call may pin a page of the visibility map, which its caller must release.
            #[cfg(feature = "pg19")]
            {
                let mut map_page = pg_sys::InvalidBuffer as pg_sys::Buffer;
                pg_sys::heap_page_prune_opt(relation, page, &mut map_page, false);
                if map_page != pg_sys::InvalidBuffer as pg_sys::Buffer {
                    pg_sys::ReleaseBuffer(map_page);
                }
            }
        }
        Some(read(place, &mut dirty))
    }

    /// Finds the row by its primary key, even if it is uncommitted, and passes its `ctid` to
    /// `read`. The scan runs backwards, because the latest version is usually last. It thus avoids
    /// the dead versions that an old snapshot keeps.
    fn scan<T>(
        &self,
        key: &str,
        read: impl FnOnce(pg_sys::ItemPointerData, &mut pg_sys::SnapshotData) -> T,
    ) -> Option<T> {
        let ((place, type_oid), target) = (self.layout.written[0], self.table.executor.target);
        // SAFETY: `open` has opened and locked all but partial indexes. A primary key is a B-tree,
        // whose first column is checked to be the text that the scan key compares. Snapshot and key
        // outlive the scan.
        unsafe {
            let mut indexes = (0..(*target).ri_NumIndices as usize)
                .map(|i| *(*target).ri_IndexRelationDescs.add(i));
            let primary =
                indexes.find(|index| !index.is_null() && (*(**index).rd_index).indisprimary);
            let Some(index) = primary.filter(|_| type_oid == pg_sys::TEXTOID) else {
                self.refuse("its primary key is missing")
            };
            let number = place as i16 + 1;
            if *(*(*index).rd_index).indkey.values.as_ptr() != number {
                self.refuse("it has another primary key");
            }

            let mut equal = pg_sys::ScanKeyData::default();
            let (strategy, function) = (pg_sys::BTEqualStrategyNumber as u16, pg_sys::F_TEXTEQ);
            let key = key.into_datum()?;
            pg_sys::ScanKeyInit(&mut equal, number, strategy, function.into(), key);
            equal.sk_collation = *(*index).rd_indcollation;

            let mut dirty = dirty_snapshot();
            let dirty = &raw mut dirty;
            let scan = pg_sys::systable_beginscan_ordered(
                self.table.relation,
                index,
                dirty,
                1,
                &mut equal,
            );
            let backwards = pg_sys::ScanDirection::BackwardScanDirection;
            let found = pg_sys::systable_getnext_ordered(scan, backwards).as_ref();
            let result = found.map(|row| read(row.t_self, &mut *dirty));
            pg_sys::systable_endscan_ordered(scan);

            result
        }
    }
}

/// Returns a snapshot that also shows uncommitted rows, and learns which transactions are writing
/// them.
fn dirty_snapshot() -> pg_sys::SnapshotData {
    pg_sys::SnapshotData {
        snapshot_type: pg_sys::SnapshotType::SNAPSHOT_DIRTY,
        ..Default::default()
    }
}
