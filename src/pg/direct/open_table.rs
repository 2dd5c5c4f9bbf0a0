//! Opens a table for writing without SPI. A table is [plain](crate::pg::direct::plain) if writing
//! it runs only PostgreSQL's built-in code. Its executor state is then kept for the next
//! transaction, because preparing its indexes costs more than writing a row.

use crate::error;
use crate::pg::catalog;
use crate::pg::catalog::lookup;
use crate::pg::catalog::trigger_cache::{Cacheable, Cached, TriggerCache};
use crate::pg::direct::cached_state::CachedState;
use crate::pg::direct::plain::is_plain_table;
use crate::pg::owner_rights::as_owner;
use crate::pg::transaction::{deferred, table_lock};
use crate::pg::unguarded;
use pgrx::pg_sys::{self, Datum, Oid};
use std::cell::Cell;
use std::ptr::null_mut;
use std::rc::Rc;

const WRITING: pg_sys::LOCKMODE = pg_sys::RowExclusiveLock as pg_sys::LOCKMODE;

/// The cached description of a table, valid until PostgreSQL invalidates the table.
pub(in crate::pg) struct Described {
    table: Oid,
    owner: Oid,
    pub is_plain: bool,
    /// The name and type of each column, in their order.
    columns: Vec<(String, Oid)>,
    layout: Cell<Option<Rc<ColumnLayout>>>,
    idle: CachedState<Executor>,
}

/// The columns of a table, divided into those that a feature writes and the others.
pub(in crate::pg) struct ColumnLayout {
    names: &'static [&'static str],
    /// The zero-based position and the type of each column in `names`.
    pub written: Vec<(usize, Oid)>,
    /// The zero-based position and the name of each column that is not in `names`.
    pub added: Vec<(usize, String)>,
}

impl Described {
    /// Returns the type of each column. That of a dropped column is invalid.
    pub fn types(&self) -> impl Iterator<Item = Oid> {
        self.columns.iter().map(|(_, type_oid)| *type_oid)
    }

    /// Returns false if an INSERT must run as SQL, for example so that PostgreSQL applies row-level
    /// security or reports a missing privilege.
    pub fn allows_direct_insert(&self) -> bool {
        // SAFETY: reads the state of the session, and the catalog for a table that is locked.
        unsafe {
            let (user, insert) = (
                unguarded::GetUserId(),
                pg_sys::ACL_INSERT as pg_sys::AclMode,
            );
            self.is_plain
                && !pg_sys::XactReadOnly
                && pg_sys::SessionReplicationRole != pg_sys::SESSION_REPLICATION_ROLE_REPLICA as i32
                && pg_sys::pg_class_aclcheck(self.table, user, insert)
                    == pg_sys::AclResult::ACLCHECK_OK
                && pg_sys::check_enable_rls(self.table, user, true)
                    != pg_sys::CheckEnableRlsResult::RLS_ENABLED as i32
        }
    }
}

impl Cacheable for Described {
    fn depends_on(&self, table: Oid) -> bool {
        table == self.table
    }
}

backend_state! {
    static TABLES: &'static TriggerCache<Described> = TriggerCache::leak();
}

/// An open table. After an ERROR, the abort releases what [`OpenTable::close`] would.
pub(in crate::pg) struct OpenTable {
    pub relation: pg_sys::Relation,
    described: Rc<Cached<Described>>,
    pub executor: Executor,
}

/// The executor state for writing one table. `target` and the slots are allocated in the memory
/// context of `state`, and freed with it.
pub(in crate::pg) struct Executor {
    pub state: *mut pg_sys::EState,
    pub target: *mut pg_sys::ResultRelInfo,
    /// The slot for the row to write.
    pub new: *mut pg_sys::TupleTableSlot,
    /// The slot for the row that was last read or locked.
    pub found: *mut pg_sys::TupleTableSlot,
    /// The `ctid`s of recently updated rows, indexed by a hash of their key. They are only hints:
    /// another row may be stored there by now.
    pub updated: [Cell<Option<pg_sys::ItemPointerData>>; 8],
    /// In the order of the arrays of `target`.
    indexes: Vec<TableIndex>,
}

struct TableIndex {
    oid: Oid,
    /// The addresses of its relcache entry and tuple descriptor when it was last open. GIN's cached
    /// state points to them, and is discarded if they change.
    addresses: Cell<Addresses>,
    /// The predicate of a plain table's partial index, or NULL. Such an index is open only for the
    /// rows that match, and PostgreSQL does not see its predicate, which it would evaluate again.
    predicate: *mut pg_sys::ExprState,
}

type Addresses = (pg_sys::Relation, pg_sys::TupleDesc);

/// Locks an ordinary table for writing, and describes it. No trigger of a plain table fires: the
/// caller does the work of those that call the extension's functions `own_triggers`.
pub(in crate::pg) fn lock(table: Oid, own_triggers: &[&str]) -> Rc<Cached<Described>> {
    // Acquiring the lock also processes invalidations, so the cached description is current.
    table_lock::lock_for_writing(table);

    let describe = || {
        let relation = catalog::open_relation(table, WRITING);
        if !relation.is_table() {
            error::raise(error::not_a_table(&catalog::qualified_name(&relation)));
        }
        let owner = catalog::owner(&relation);
        let column = |column: pg_sys::FormData_pg_attribute| {
            let name = lookup::attribute_name(&column);
            (name.unwrap_or_default(), column.atttypid)
        };
        Described {
            table,
            owner,
            // SAFETY: the relation is open and locked.
            is_plain: as_owner(owner, || unsafe {
                is_plain_table(relation.as_ptr(), own_triggers)
            }),
            columns: relation.tuple_desc().iter().map(column).collect(),
            layout: Cell::new(None),
            idle: CachedState::default(),
        }
    };

    TABLES.with(|tables| tables.get(table, describe))
}

/// Stores `values` at their zero-based positions in the slot, and NULL in the other columns.
///
/// # Safety
/// The slot is empty. Each position is one of its columns, and each value has that column's type.
pub(in crate::pg) unsafe fn fill(
    slot: *mut pg_sys::TupleTableSlot,
    values: impl Iterator<Item = (usize, Option<Datum>)>,
) {
    // SAFETY: a slot has a value and a flag for each column.
    unsafe {
        let width = (*(*slot).tts_tupleDescriptor).natts as usize;
        std::slice::from_raw_parts_mut((*slot).tts_isnull, width).fill(true);
        for (place, value) in values {
            if let Some(value) = value {
                *(*slot).tts_values.add(place) = value;
                *(*slot).tts_isnull.add(place) = false;
            }
        }
        unguarded::ExecStoreVirtualTuple(slot);
    }
}

impl OpenTable {
    /// Opens a table that [`lock`] has just described.
    pub fn open(described: Rc<Cached<Described>>) -> OpenTable {
        // SAFETY: the relation stays open until `close`. An idle executor was made for the table as
        // it is described.
        unsafe {
            let relation = pg_sys::table_open(described.table, pg_sys::NoLock as pg_sys::LOCKMODE);
            let executor = match described.idle.take() {
                Some(idle) => idle.resume(relation),
                None => as_owner(described.owner, || {
                    Executor::new(relation, described.is_plain)
                }),
            };
            (*executor.state).es_output_cid = pg_sys::GetCurrentCommandId(true);
            OpenTable {
                relation,
                described,
                executor,
            }
        }
    }

    pub fn is_plain(&self) -> bool {
        self.described.is_plain
    }

    /// Returns the zero-based position and the type of a column, or raises 42703.
    fn column(&self, name: &str) -> (usize, Oid) {
        let mut columns = self.described.columns.iter().enumerate();
        match columns.find(|(_, column)| column.0 == name) {
            Some((place, (_, type_oid))) => (place, *type_oid),
            None => {
                let table = catalog::qualified_name(&catalog::open(self.described.table));
                error::raise(error::undefined_column(&table, name))
            }
        }
    }

    /// Finds the columns with these names, or raises 42703.
    pub fn layout(&self, names: &'static [&'static str]) -> Rc<ColumnLayout> {
        let known = self
            .described
            .layout
            .take()
            .filter(|known| std::ptr::eq(known.names, names));
        let layout = known.unwrap_or_else(|| {
            let all = self.described.columns.iter().enumerate();
            let added = all.filter(|(_, (name, type_oid))| {
                *type_oid != Oid::INVALID && !names.contains(&name.as_str())
            });
            Rc::new(ColumnLayout {
                names,
                written: names.iter().map(|name| self.column(name)).collect(),
                added: added
                    .map(|(place, (name, _))| (place, name.clone()))
                    .collect(),
            })
        });

        self.described.layout.set(Some(layout.clone()));
        layout
    }

    /// Checks whether the table has this page. The size that was measured last saves a system call.
    pub fn has_page(&self, page: pg_sys::BlockNumber) -> bool {
        let fork = pg_sys::ForkNumber::MAIN_FORKNUM;
        // SAFETY: the relation is open and locked. `smgr_cached_nblocks` cannot be too large,
        // because a truncation resets it through CacheInvalidateSmgr, at the latest when we acquire
        // the lock.
        unsafe {
            let known = (*self.relation)
                .rd_smgr
                .as_ref()
                .map(|file| file.smgr_cached_nblocks[fork as usize]);
            known.is_some_and(|pages| pages != pg_sys::InvalidBlockNumber && page < pages)
                || page < pg_sys::RelationGetNumberOfBlocksInFork(self.relation, fork)
        }
    }

    /// Opens the partial indexes that the row belongs in, and closes the others. This must precede
    /// each write, because ExecInsertIndexTuples writes exactly the open indexes.
    ///
    /// # Safety
    /// The slot holds a row of the table.
    pub unsafe fn choose_partial_indexes(&self, row: *mut pg_sys::TupleTableSlot) {
        let executor = &self.executor;
        // SAFETY: the arrays of `target` have an element for each index. Only a plain table has
        // predicates here, and it has no trigger that could change the row after this test.
        unsafe {
            let context = (*executor.state).es_per_tuple_exprcontext;
            (*context).ecxt_scantuple = row;
            for (i, index) in executor.indexes.iter().enumerate() {
                if index.predicate.is_null() {
                    continue;
                }
                if !pg_sys::ExecQual(index.predicate, context) {
                    executor.close_index(i);
                } else if (*(*executor.target).ri_IndexRelationDescs.add(i)).is_null() {
                    executor.open_index(i);
                }
            }
        }
    }

    /// Closes the indexes of a plain table that this transaction has created, so that writes skip
    /// them. Returns them, and the caller must run REINDEX on each after [`OpenTable::close`].
    ///
    /// Partial indexes stay open, because rebuilding one would read all rows for few entries. So
    /// does an index that a running query has open, which REINDEX would refuse.
    pub fn skip_new_indexes(&self) -> Vec<Oid> {
        let executor = &self.executor;
        let mut skipped = Vec::new();
        // SAFETY: the relation is open, and the arrays of `target` have an element for each index.
        // ExecInsertIndexTuples ignores a NULL among them. `rd_createSubid` is 0 unless the current
        // transaction has created the relation.
        unsafe {
            if !self.is_plain() || (*self.relation).rd_createSubid == 0 {
                return skipped;
            }
            for (i, index) in executor.indexes.iter().enumerate() {
                let open = (*(*executor.target).ri_IndexRelationDescs.add(i)).as_ref();
                if index.predicate.is_null() && open.is_some_and(|open| open.rd_refcnt == 1) {
                    executor.close_index(i);
                    skipped.push(index.oid);
                }
            }
        }
        skipped
    }

    /// Runs `write` in the executor's per-tuple memory context, and resets that afterwards.
    pub fn write_row(&self, write: impl FnOnce()) {
        pgrx::check_for_interrupts();
        let state = self.executor.state;
        // SAFETY: the state has memory for one row, which nothing reads once the row is stored.
        unsafe {
            let memory = (*(*state).es_per_tuple_exprcontext).ecxt_per_tuple_memory;
            let caller = pg_sys::MemoryContextSwitchTo(memory);
            write();
            pg_sys::MemoryContextSwitchTo(caller);
            pg_sys::MemoryContextReset(memory);
        }
    }

    /// Runs `store`, which fires a row's BEFORE triggers, and then the AFTER triggers.
    pub fn with_triggers(&self, store: impl FnOnce()) {
        if self.is_plain() {
            return store();
        }
        // SAFETY: ExecCallTriggerFunc has each function keep its cache in the current memory, and
        // uses it again for the next row. So that memory must last as long as the executor's state.
        unsafe {
            let caller = pg_sys::MemoryContextSwitchTo((*self.executor.state).es_query_cxt);
            pg_sys::AfterTriggerBeginQuery();
            store();
            pg_sys::AfterTriggerEndQuery(self.executor.state);
            pg_sys::MemoryContextSwitchTo(caller);
        }
    }

    /// Closes the table, and keeps its lock. Later commands see what was written.
    pub fn close(self) {
        let Executor { state, target, .. } = self.executor;
        // SAFETY: `open` made each of these. With its indexes closed and its slots empty, an
        // executor holds memory only.
        unsafe {
            if self.is_plain() {
                for i in 0..self.executor.indexes.len() {
                    self.executor.close_index(i);
                }
                pg_sys::ExecClearTuple(self.executor.found);
                let idle = &self.described.idle;
                idle.put((*state).es_query_cxt, self.executor);
            } else {
                pg_sys::ExecCloseIndices(target);
                pg_sys::ExecCloseResultRelations(state);
                pg_sys::ExecResetTupleTable((*state).es_tupleTable, false);
                pg_sys::FreeExecutorState(state);
            }

            pg_sys::table_close(self.relation, pg_sys::NoLock as pg_sys::LOCKMODE);
            pg_sys::CommandCounterIncrement();
        }
    }
}

impl Executor {
    /// # Safety
    /// The relation is an ordinary table, and open for writing.
    unsafe fn new(relation: pg_sys::Relation, is_plain: bool) -> Executor {
        // SAFETY: a result relation with index 0 needs no range table. The slots have a description
        // of their own, which needs no pin. ExecPrepareQual allocates in the memory of `state`, and
        // returns NULL for an empty list.
        unsafe {
            let state = pg_sys::CreateExecutorState();
            let caller = pg_sys::MemoryContextSwitchTo((*state).es_query_cxt);
            let target: *mut pg_sys::ResultRelInfo =
                pg_sys::palloc0(size_of::<pg_sys::ResultRelInfo>()).cast();
            pg_sys::InitResultRelInfo(target, relation, 0, null_mut(), 0);
            // Skip the triggers of a plain table, whose work the caller does. Also skip them in the
            // pre-commit callback, where none may fire. A trigger that is found there was created
            // after this write was requested.
            if is_plain || deferred::is_over() {
                (*target).ri_TrigDesc = null_mut();
            }
            pg_sys::ExecOpenIndices(target, false);
            pg_sys::MakePerTupleExprContext(state);

            let columns = pg_sys::CreateTupleDescCopyConstr((*relation).rd_att);
            let slot = |kind| pg_sys::ExecInitExtraTupleSlot(state, columns, kind);
            let new = slot(&raw const pg_sys::TTSOpsHeapTuple);
            let found = slot(pg_sys::table_slot_callbacks(relation));
            pg_sys::MemoryContextSwitchTo(caller);

            let indexes = (0..(*target).ri_NumIndices as usize).map(|i| {
                let index = *(*target).ri_IndexRelationDescs.add(i);
                let info = &mut **(*target).ri_IndexRelationInfo.add(i);
                let mut predicate = null_mut();
                if is_plain {
                    predicate = pg_sys::ExecPrepareQual(info.ii_Predicate, state);
                    info.ii_Predicate = null_mut();
                }
                TableIndex {
                    oid: (*index).rd_id,
                    addresses: Cell::new((index, (*index).rd_att)),
                    predicate,
                }
            });
            Executor {
                state,
                target,
                new,
                found,
                updated: Default::default(),
                indexes: indexes.collect(),
            }
        }
    }

    /// Reopens the indexes of a cached executor. A partial index stays closed until a row matches it.
    ///
    /// # Safety
    /// The executor was made for this relation, which is open for writing and has not changed
    /// since.
    unsafe fn resume(self, relation: pg_sys::Relation) -> Executor {
        // SAFETY: the arrays of the target have a place for each index.
        unsafe {
            (*self.target).ri_RelationDesc = relation;
            for (i, index) in self.indexes.iter().enumerate() {
                if index.predicate.is_null() {
                    self.open_index(i);
                }
            }
        }
        self
    }

    /// # Safety
    /// The table is open for writing, and this index is closed.
    unsafe fn open_index(&self, i: usize) {
        let TableIndex { oid, addresses, .. } = &self.indexes[i];
        // SAFETY: the arrays of `target` have an element for each index. GIN's `ii_AmCache` points
        // to the index's relcache entry and tuple descriptor, so it is discarded if either has
        // moved.
        unsafe {
            let index = pg_sys::index_open(*oid, WRITING);
            *(*self.target).ri_IndexRelationDescs.add(i) = index;
            if addresses.replace((index, (*index).rd_att)) != addresses.get() {
                (**(*self.target).ri_IndexRelationInfo.add(i)).ii_AmCache = null_mut();
            }
        }
    }

    /// Closes an index if it is open. Keeps its lock, which is cheaper to release at the commit.
    ///
    /// # Safety
    /// `i` is the position of one of the table's indexes.
    unsafe fn close_index(&self, i: usize) {
        // SAFETY: the arrays of `target` have an element for each index.
        unsafe {
            let index = (*self.target)
                .ri_IndexRelationDescs
                .add(i)
                .replace(null_mut());
            if !index.is_null() {
                pg_sys::index_close(index, pg_sys::NoLock as pg_sys::LOCKMODE);
            }
        }
    }
}
