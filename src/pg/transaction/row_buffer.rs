//! Buffers the rows that statements wrote until a feature applies them together: when the last
//! running statement on their table ends, or at the commit. For example, a rollup buffers changed
//! rows of `likes`, and applies them to the counters of `posts`, which is their *target*.
//!
//! A rollback to a savepoint drops the rows that were buffered since. Earlier rows that were
//! applied since become pending again. Beyond `work_mem`, rows are stored in a temporary file.

use crate::error;
use crate::pg::catalog::{self, lookup};
use crate::pg::rows::row_set::{Copier, RowChanges, RowSet};
use crate::pg::rows::spool::{self, Extent, Spool};
use crate::pg::transaction;
use crate::pg::transaction::deferred::{self, Stage};
use crate::pg::transaction::rollback;
use pgrx::PgTrigger;
use pgrx::pg_sys::{Oid, SubTransactionId};
use std::cell::RefCell;

/// Identifies one buffer of a feature by its address. For example, immediate rollups and those with
/// `at_commit` each have a static of this type.
pub struct RowBuffer {
    /// The feature's name in [`super::open_statements`].
    pub engine: &'static str,
    /// The function that applies all buffered rows at the commit.
    pub drain: fn(),
}

/// The table whose rows are buffered, and the table to which they will be applied.
#[derive(Clone, Copy, PartialEq)]
pub struct BufferKey {
    pub table: Oid,
    pub target: Oid,
}

#[derive(Clone, Copy, PartialEq)]
enum Part {
    Old,
    New,
    /// Rows of the target table, such as new posts whose counters need a recount.
    Target,
}

struct RowQueue {
    purpose: &'static RowBuffer,
    key: BufferKey,
    part: Part,
    chunks: Vec<Chunk>,
    /// A stack of subtransactions, each with the number of leading `chunks` that were applied by
    /// then. Applied chunks of an outer subtransaction are kept, so that a rollback can make them
    /// pending again by popping this stack.
    applied: Vec<(SubTransactionId, usize)>,
    bytes_in_memory: usize,
}

struct Chunk {
    by: SubTransactionId,
    /// The numbers and types of the copied columns.
    columns: Vec<(i16, Oid)>,
    rows: ChunkBytes,
}

enum ChunkBytes {
    Memory(Vec<u8>),
    File(Extent),
}

#[derive(Default)]
struct Buffers {
    queues: Vec<RowQueue>,
    spool: Option<Spool>,
}

/// Limits the rounds of applying rows. Each round can buffer further rows, as when a total moves up
/// one level in a tree of comments, so cyclic data would loop forever.
const MOST_ROUNDS: usize = 10_000;

backend_state! {
    static BUFFERS: RefCell<Buffers> = {
        rollback::subscribe(forget);
        RefCell::default()
    };
}

fn forget(first: SubTransactionId) {
    BUFFERS.with(|buffers| {
        let Ok(mut buffers) = buffers.try_borrow_mut() else {
            return;
        };
        if first == 0 {
            *buffers = Buffers::default();
        }
        for queue in &mut buffers.queues {
            while queue.applied.pop_if(|(by, _)| *by >= first).is_some() {}
            while queue.chunks.pop_if(|chunk| chunk.by >= first).is_some() {}
        }
    });
}

/// Checks whether the transaction has buffered no row so far.
pub fn is_unused() -> bool {
    BUFFERS.with_borrow(|buffers| buffers.queues.is_empty())
}

/// Checks whether any feature has buffered rows for `key` that it has not applied yet.
pub fn is_pending(key: BufferKey) -> bool {
    let is_it = |queue: &RowQueue| queue.key == key && queue.is_waiting();
    BUFFERS.with_borrow(|buffers| buffers.queues.iter().any(is_it))
}

/// Raises 54001 when `round` reaches [`MOST_ROUNDS`]. Applying rows can buffer further rows, so
/// cyclic data would otherwise loop forever.
pub fn require_progress(round: usize, table: Oid) {
    pgrx::check_for_interrupts();
    if round == MOST_ROUNDS {
        let name = lookup::RelationName::of(table).unwrap_or_default();
        error::raise(error::endless_changes(&name.to_string()));
    }
}

impl RowBuffer {
    /// Buffers `columns` of the rows that a statement wrote to the table or to one of its
    /// partitions.
    pub fn add_rows(&'static self, key: BufferKey, changes: &RowChanges, columns: &[String]) {
        for (part, rows) in [(Part::Old, &changes.old), (Part::New, &changes.new)] {
            let Some(rows) = rows else { continue };
            let copier = Copier::new(&rows.table, key.table, columns);
            self.with_queue(key, part, |queue, spool| {
                rows.copy(&copier, |row| queue.push(row, &copier, spool));
            });
        }
    }

    /// Buffers the new row of an AFTER ROW trigger on the target, or on one of its partitions.
    pub fn add_target_row(&'static self, key: BufferKey, trigger: &PgTrigger, columns: &[String]) {
        let copier = Copier::new(
            &catalog::trigger_identity(trigger).relation,
            key.target,
            columns,
        );
        let row = copier.copy_new_row(trigger);
        self.with_queue(key, Part::Target, |queue, spool| {
            queue.push(&row, &copier, spool)
        });
    }

    /// Schedules the buffered rows to be applied at the commit, if they are still pending then.
    /// Where [`deferred::is_possible`] is false, this does nothing and the feature must apply them
    /// itself.
    pub fn apply_at_commit(&self) {
        if self.has(|_| true) && deferred::is_possible() {
            deferred::at_commit(Stage::BufferedRows, drain_all);
        }
    }

    pub fn has_rows(&self, table: Oid) -> bool {
        self.has(|queue| queue.key.table == table)
    }

    /// Checks whether the buffer has pending rows from a DELETE or UPDATE of `table`.
    pub fn has_old_rows(&self, table: Oid) -> bool {
        self.has(|queue| queue.key.table == table && queue.part == Part::Old)
    }

    /// Checks whether the buffer has pending rows of the target table itself.
    pub fn has_target_rows(&self, key: BufferKey) -> bool {
        self.has(|queue| queue.key == key && queue.part == Part::Target)
    }

    /// Marks the buffered rows of `table` as applied, without applying them. Buffered rows of its
    /// targets remain pending.
    pub fn discard(&self, table: Oid) {
        BUFFERS.with_borrow_mut(|buffers| {
            for queue in &mut buffers.queues {
                if queue.waits_for(self) && queue.key.table == table && queue.part != Part::Target {
                    queue.mark_applied();
                }
            }
        });
    }

    fn has(&self, is_it: impl Fn(&RowQueue) -> bool) -> bool {
        BUFFERS.with_borrow(|buffers| {
            buffers
                .queues
                .iter()
                .any(|queue| queue.waits_for(self) && is_it(queue))
        })
    }

    /// Returns the keys that have rows, possibly more than once.
    pub fn pending_keys(&self) -> Vec<BufferKey> {
        BUFFERS.with_borrow(|buffers| {
            let own = buffers.queues.iter().filter(|queue| queue.waits_for(self));
            own.map(|queue| queue.key).collect()
        })
    }

    /// Returns the pending rows, and marks them as applied.
    pub fn take(&self, key: BufferKey) -> RowChanges {
        let mut changes = RowChanges::default();
        BUFFERS.with_borrow_mut(|Buffers { queues, spool }| {
            let is_own = |queue: &&mut RowQueue| queue.key == key && queue.waits_for(self);
            for queue in queues.iter_mut().filter(is_own) {
                let rows = queue.take(spool.as_ref());
                match queue.part {
                    Part::Old => changes.old = rows,
                    Part::New => changes.new = rows,
                    Part::Target => changes.others.extend(rows),
                }
            }
        });
        changes
    }

    fn with_queue(
        &'static self,
        key: BufferKey,
        part: Part,
        work: impl FnOnce(&mut RowQueue, &mut Option<Spool>),
    ) {
        BUFFERS.with_borrow_mut(|Buffers { queues, spool }| {
            if queues.is_empty() {
                transaction::before_commit(close);
            }
            let is_it = |one: &RowQueue| {
                one.key == key && one.part == part && std::ptr::eq(one.purpose, self)
            };
            let place = queues.iter().position(is_it).unwrap_or_else(|| {
                queues.push(RowQueue::new(self, key, part));
                queues.len() - 1
            });
            work(&mut queues[place], spool);
        });
    }
}

/// Applies all rows at the commit.
fn drain_all() {
    let next = |buffers: &Buffers| {
        let waiting = buffers.queues.iter().filter(|queue| queue.is_waiting());
        waiting
            .map(|queue| queue.purpose)
            .min_by_key(|one| one.engine)
    };
    while let Some(purpose) = BUFFERS
        .with_borrow(next)
        .filter(|_| !transaction::is_ending())
    {
        (purpose.drain)();
    }
}

/// Frees the buffers in the pre-commit callback. Raises an error if rows are still pending, because
/// it is too late to apply them.
fn close() {
    let buffers = BUFFERS.take();
    if let Some(queue) = buffers.queues.iter().find(|queue| queue.is_waiting()) {
        let name = lookup::RelationName::of(queue.key.table).unwrap_or_default();
        error::raise(error::written_too_late(&name.to_string()));
    }
    if let Some(spool) = buffers.spool {
        spool.close();
    }
}

impl RowQueue {
    fn new(purpose: &'static RowBuffer, key: BufferKey, part: Part) -> RowQueue {
        RowQueue {
            purpose,
            key,
            part,
            chunks: Vec::new(),
            applied: Vec::new(),
            bytes_in_memory: 0,
        }
    }

    fn applied(&self) -> usize {
        self.applied.last().map_or(0, |(_, count)| *count)
    }

    fn is_waiting(&self) -> bool {
        self.chunks.len() > self.applied()
    }

    fn waits_for(&self, purpose: &RowBuffer) -> bool {
        std::ptr::eq(self.purpose, purpose) && self.is_waiting()
    }

    fn push(&mut self, row: &[u8], copier: &Copier, spool: &mut Option<Spool>) {
        let (current, is_waiting) = (rollback::subtransaction(), self.is_waiting());
        let types = copier
            .columns
            .iter()
            .map(|(_, to)| (to.number, to.type_oid));
        let continues = |last: &&mut Chunk| {
            is_waiting && last.by == current && types.clone().eq(last.columns.iter().copied())
        };
        match self
            .chunks
            .last_mut()
            .filter(continues)
            .map(|last| &mut last.rows)
        {
            Some(ChunkBytes::Memory(bytes)) => bytes.extend(row),
            _ => self.chunks.push(Chunk {
                by: current,
                columns: types.collect(),
                rows: ChunkBytes::Memory(row.to_vec()),
            }),
        }

        self.bytes_in_memory += row.len();
        if self.bytes_in_memory > spool::work_mem() {
            let spool = spool.get_or_insert_with(Spool::create);
            for chunk in self.chunks.iter_mut().rev() {
                let ChunkBytes::Memory(bytes) = &chunk.rows else {
                    break;
                };
                chunk.rows = ChunkBytes::File(spool.append(bytes));
            }
            self.bytes_in_memory = 0;
        }
    }

    /// Returns the waiting rows, unless their table was dropped, and counts them as applied.
    fn take(&mut self, spool: Option<&Spool>) -> Option<RowSet> {
        let table = match self.part {
            Part::Target => self.key.target,
            _ => self.key.table,
        };
        let rows = lookup::is_table(table).then(|| {
            let mut rows = RowSet::new(catalog::open(table));
            for chunk in &self.chunks[self.applied()..] {
                chunk.require_same_types(&rows);
                match (&chunk.rows, spool) {
                    (ChunkBytes::Memory(bytes), _) => rows.add(bytes),
                    (ChunkBytes::File(extent), Some(spool)) => rows.add(&spool.read(*extent)),
                    (ChunkBytes::File(_), None) => (),
                }
            }
            rows
        });
        self.mark_applied();
        rows
    }

    fn mark_applied(&mut self) {
        let (current, applied) = (rollback::subtransaction(), self.applied());
        // Free the chunks of this subtransaction, which its rollback would drop anyway. Those of
        // outer subtransactions must stay, because a rollback makes them pending again.
        while self.chunks.len() > applied
            && self.chunks.pop_if(|chunk| chunk.by >= current).is_some()
        {}
        if self.is_waiting() {
            self.applied.push((current, self.chunks.len()));
        } else if self.chunks.is_empty() {
            self.bytes_in_memory = 0;
        }
    }
}

impl Chunk {
    /// Raises an error if a buffered column was dropped or has changed its type. Features apply
    /// their rows before DDL, so this happens only if the event triggers or
    /// `community_core.follow_ddl` are disabled.
    fn require_same_types(&self, rows: &RowSet) {
        let columns = rows.table.tuple_desc();
        let is_same = |(number, type_oid): &(i16, Oid)| {
            let column = columns.get(*number as usize - 1);
            column.is_some_and(|column| column.atttypid == *type_oid)
        };
        if !self.columns.iter().all(is_same) {
            error::raise(error::altered_with_buffered_rows(&catalog::qualified_name(
                &rows.table,
            )));
        }
    }
}
