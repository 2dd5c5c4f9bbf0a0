//! Holds the rows that statements wrote until an engine applies them together: when the last open statement on their
//! table ends, or at the commit.
//!
//! A rollback to a savepoint drops the rows that were held since, and holds the earlier rows again that were applied since.
//! Beyond `work_mem`, rows wait in a temporary file.

use crate::error;
use crate::pg::catalog::{self, lookup};
use crate::pg::rows::row_set::{Changes, Copier, RowSet};
use crate::pg::rows::spool::{self, Extent, Spool};
use crate::pg::transaction::deferred::{self, Stage};
use crate::pg::transaction::rollback::{self, Forget};
use crate::pg::transaction::{self, open_statements};
use pgrx::PgTrigger;
use pgrx::pg_sys::{Oid, SubTransactionId};
use std::cell::RefCell;

/// One use that an engine has for held rows.
pub struct Purpose {
    /// The engine's name in [`open_statements`].
    pub engine: &'static str,
    /// Applies the rows of some tables.
    pub apply: fn(&[(Oid, Changes)]),
}

#[derive(Clone, Copy, PartialEq)]
enum Part {
    Old,
    New,
    /// Rows of another table.
    Other(Oid),
}

struct Queue {
    purpose: &'static Purpose,
    table: Oid,
    part: Part,
    chunks: Vec<Chunk>,
    /// The number of applied chunks after each subtransaction that applied chunks of an outer one.
    applied: Vec<(SubTransactionId, usize)>,
    bytes_in_memory: usize,
}

struct Chunk {
    by: SubTransactionId,
    /// The numbers and types of the copied columns.
    columns: Vec<(i16, Oid)>,
    rows: Bytes,
}

enum Bytes {
    Memory(Vec<u8>),
    File(Extent),
}

#[derive(Default)]
struct Held {
    queues: Vec<Queue>,
    spool: Option<Spool>,
}

/// Applying rows can write more of them, once for each level of a tree. A cycle would never end.
const MOST_ROUNDS: usize = 10_000;

thread_local! {
    static HELD: RefCell<Held> = {
        rollback::tell(&Forget(forget));
        RefCell::default()
    };
}

fn forget(first: SubTransactionId) {
    // At the process's exit, thread-local values may be gone.
    let _ = HELD.try_with(|held| {
        let Ok(mut held) = held.try_borrow_mut() else {
            return;
        };
        if first == 0 {
            *held = Held::default();
        }
        for queue in &mut held.queues {
            while queue.applied.pop_if(|(by, _)| *by >= first).is_some() {}
            while queue.chunks.pop_if(|chunk| chunk.by >= first).is_some() {}
        }
    });
}

impl Purpose {
    /// Runs `apply` for the rows of a statement that has ended, or holds them if others are open or held. After the last
    /// statement, it applies all held rows. `columns` are those that the engine reads.
    pub fn after_statement(
        &'static self,
        table: Oid,
        changes: &Changes,
        columns: &[String],
        apply: impl FnOnce(),
    ) {
        let is_last = !open_statements::is_open(self.engine, table);
        if !is_last || self.holds(table) {
            self.hold(table, changes, columns);
        } else if changes.count() > 0 {
            open_statements::during(self.engine, &[table], apply);
        }
        if is_last {
            self.drain(&[table]);
        } else if !open_statements::is_only_applying(self.engine, table) {
            // A statement stays open if its AFTER trigger is dropped or disabled meanwhile.
            self.wait_for_commit(table);
        }
    }

    /// Holds some columns of the rows that a statement wrote to `table` or to one of its partitions.
    pub fn hold(&'static self, table: Oid, changes: &Changes, columns: &[String]) {
        for (part, rows) in [(Part::Old, &changes.old), (Part::New, &changes.new)] {
            let Some(rows) = rows else { continue };
            let copier = Copier::new(&rows.table, table, columns);
            self.with_queue(table, part, |queue, spool| {
                rows.copy(&copier, |row| queue.push(row, &copier, spool));
            });
        }
    }

    /// Holds the new row of an AFTER ROW trigger on `other`, or on one of its partitions, with the rows of `table`.
    pub fn hold_other(
        &'static self,
        table: Oid,
        other: Oid,
        trigger: &PgTrigger,
        columns: &[String],
    ) {
        let copier = Copier::new(&catalog::trigger_identity(trigger).relation, other, columns);
        let row = copier.copy_new_row(trigger);
        self.with_queue(table, Part::Other(other), |queue, spool| {
            queue.push(&row, &copier, spool);
        });
    }

    /// Has the held rows applied at the commit. Where nothing can wait for the commit, it applies them as soon as no statement
    /// on the table is open.
    pub fn wait_for_commit(&self, table: Oid) {
        if !self.holds(table) {
            return;
        }
        if deferred::is_possible() {
            deferred::at_commit(Stage::HeldRows, drain_all);
        } else if !open_statements::is_open(self.engine, table) {
            self.drain(&[table]);
        }
    }

    pub fn holds(&self, table: Oid) -> bool {
        HELD.with_borrow(|held| held.queues.iter().any(|queue| queue.waits_for(self, table)))
    }

    /// Checks whether held statements have deleted or updated rows.
    pub fn holds_old_rows(&self, table: Oid) -> bool {
        let is_old = |queue: &Queue| queue.part == Part::Old && queue.waits_for(self, table);
        HELD.with_borrow(|held| held.queues.iter().any(is_old))
    }

    /// Applies the held rows of these tables, and those that this writes.
    pub fn drain(&self, tables: &[Oid]) {
        for round in 0.. {
            let mut tables = Vec::from_iter(tables.iter().copied().filter(|one| self.holds(*one)));
            let Some(first) = tables.first() else { return };
            if round == MOST_ROUNDS {
                let name = lookup::Name::of(*first).unwrap_or_default();
                error::raise(error::endless_changes(&name.to_string()));
            }
            let mut taken = Vec::from_iter(tables.iter().map(|table| (*table, self.take(*table))));
            taken.retain(|(table, _)| lookup::is_table(*table));
            tables.retain(|table| lookup::is_table(*table));
            open_statements::during(self.engine, &tables, || (self.apply)(&taken));
        }
    }

    fn take(&self, table: Oid) -> Changes {
        let mut changes = Changes::default();
        HELD.with_borrow_mut(|Held { queues, spool }| {
            for queue in queues
                .iter_mut()
                .filter(|queue| queue.waits_for(self, table))
            {
                let rows = queue.take(spool.as_ref());
                match queue.part {
                    Part::Old => changes.old = rows,
                    Part::New => changes.new = rows,
                    Part::Other(_) => changes.others.extend(rows),
                }
            }
        });
        changes
    }

    fn with_queue(
        &'static self,
        table: Oid,
        part: Part,
        work: impl FnOnce(&mut Queue, &mut Option<Spool>),
    ) {
        HELD.with_borrow_mut(|Held { queues, spool }| {
            if queues.is_empty() {
                transaction::before_commit(close);
            }
            let is_it = |one: &Queue| one.is_for(self, table) && one.part == part;
            let place = queues.iter().position(is_it).unwrap_or_else(|| {
                queues.push(Queue::new(self, table, part));
                queues.len() - 1
            });
            work(&mut queues[place], spool);
        });
    }
}

/// Applies all rows at the commit.
fn drain_all() {
    let next = |held: &Held| {
        let waiting = || held.queues.iter().filter(|queue| queue.is_waiting());
        let purpose = waiting()
            .map(|queue| queue.purpose)
            .min_by_key(|one| one.engine)?;
        let own = waiting().filter(|queue| std::ptr::eq(queue.purpose, purpose));
        let mut tables = Vec::from_iter(own.map(|queue| queue.table));
        tables.sort_unstable_by_key(|table| table.to_u32());
        tables.dedup();
        Some((purpose, tables))
    };
    while let Some((purpose, tables)) = HELD.with_borrow(next).filter(|_| !transaction::is_ending())
    {
        pgrx::check_for_interrupts!();
        purpose.drain(&tables);
    }
}

/// Runs in the pre-commit callback, where it is too late to apply rows.
fn close() {
    let held = HELD.take();
    if let Some(queue) = held.queues.iter().find(|queue| queue.is_waiting()) {
        let name = lookup::Name::of(queue.table).unwrap_or_default();
        error::raise(error::written_too_late(&name.to_string()));
    }
    if let Some(spool) = held.spool {
        spool.close();
    }
}

impl Queue {
    fn new(purpose: &'static Purpose, table: Oid, part: Part) -> Queue {
        Queue {
            purpose,
            table,
            part,
            chunks: Vec::new(),
            applied: Vec::new(),
            bytes_in_memory: 0,
        }
    }

    fn is_for(&self, purpose: &Purpose, table: Oid) -> bool {
        self.table == table && std::ptr::eq(self.purpose, purpose)
    }

    fn applied(&self) -> usize {
        self.applied.last().map_or(0, |(_, count)| *count)
    }

    fn is_waiting(&self) -> bool {
        self.chunks.len() > self.applied()
    }

    fn waits_for(&self, purpose: &Purpose, table: Oid) -> bool {
        self.is_for(purpose, table) && self.is_waiting()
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
            Some(Bytes::Memory(bytes)) => bytes.extend(row),
            _ => self.chunks.push(Chunk {
                by: current,
                columns: types.collect(),
                rows: Bytes::Memory(row.to_vec()),
            }),
        }
        self.bytes_in_memory += row.len();
        if self.bytes_in_memory > spool::work_mem() {
            let spool = spool.get_or_insert_with(Spool::create);
            for chunk in self.chunks.iter_mut().rev() {
                let Bytes::Memory(bytes) = &chunk.rows else {
                    break;
                };
                chunk.rows = Bytes::File(spool.append(bytes));
            }
            self.bytes_in_memory = 0;
        }
    }

    /// Returns the waiting rows, unless their table was dropped, and counts them as applied.
    fn take(&mut self, spool: Option<&Spool>) -> Option<RowSet> {
        let table = match self.part {
            Part::Other(other) => other,
            _ => self.table,
        };
        let (current, applied) = (rollback::subtransaction(), self.applied());
        let rows = lookup::is_table(table).then(|| {
            let mut rows = RowSet::new(catalog::open(table));
            for chunk in &self.chunks[applied..] {
                chunk.require_same_types(&rows);
                match (&chunk.rows, spool) {
                    (Bytes::Memory(bytes), _) => rows.add(bytes),
                    (Bytes::File(extent), Some(spool)) => rows.add(&spool.read(*extent)),
                    (Bytes::File(_), None) => (),
                }
            }
            rows
        });
        // No rollback can bring back the rows of this subtransaction.
        while self.chunks.len() > applied
            && self.chunks.pop_if(|chunk| chunk.by >= current).is_some()
        {}
        if self.is_waiting() {
            self.applied.push((current, self.chunks.len()));
        } else if self.chunks.is_empty() {
            self.bytes_in_memory = 0;
        }
        rows
    }
}

impl Chunk {
    /// Engines apply their rows before DDL, unless the event triggers are off.
    fn require_same_types(&self, rows: &RowSet) {
        let columns = rows.table.tuple_desc();
        let is_same = |(number, type_oid): &(i16, Oid)| {
            let column = columns.get(*number as usize - 1);
            column.is_some_and(|column| column.atttypid == *type_oid)
        };
        if !self.columns.iter().all(is_same) {
            error::raise(error::altered_with_held_rows(&catalog::qualified_name(
                &rows.table,
            )));
        }
    }
}
