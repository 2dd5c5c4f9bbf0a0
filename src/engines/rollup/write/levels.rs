//! Applies changed child rows to their parent tables, in an order that avoids deadlocks.
//!
//! Rollups can form a chain: `posts` counts its `likes`, and `people` sums the counts of its
//! `posts`. One statement on `likes` then updates both parent tables. Two sessions that updated
//! them in opposite orders could deadlock, so all sessions use the order of
//! [`TableLevel::sort_key`], in which `posts` precedes `people`. Within one table, [`ParentTarget`]
//! locks the rows in key order.
//!
//! Our UPDATE of `posts` fires the rollup trigger of `posts`. That trigger must not update `people`
//! itself, because another table may come first. It only buffers its rows, and the loop in
//! [`apply`] processes them when it reaches `people`.
//!
//! A batch is the changed rows of one child table for one parent table. Ordinary rollups are
//! updated at the end of a statement, and those with the option `at_commit` at the commit.

use super::plan::{self, ChildPlan};
use super::recount::{mark_recounted, was_recounted};
use super::target::ParentTarget;
use crate::engines::rollup::queries::changes::new_parents_name;
use crate::engines::rollup::registry::rollups_of;
use crate::engines::rollup::resolve::find_table;
use crate::pg::catalog::lookup::{self, RelationName};
use crate::pg::catalog::trigger_cache::{Cacheable, TriggerCache};
use crate::pg::context::as_origin;
use crate::pg::last_value::{self, FeatureWrite};
use crate::pg::query::{self, Connection, Snapshot};
use crate::pg::role_switch::{RoleSwitch, SAFE_PATH};
use crate::pg::rollup_write::{as_rollup_write, is_rollup_write};
use crate::pg::rows::row_set::RowChanges;
use crate::pg::transaction::row_buffer::{self, BufferKey, RowBuffer};
use crate::pg::transaction::{deferred, open_statements};
use pgrx::pg_sys::Oid;
use std::cell::RefCell;
use std::cmp::Reverse;
use std::mem::DropGuard;

/// Distinguishes the entries of rollups from those of other features in [`open_statements`] and
/// [`row_buffer`].
pub const ENGINE: &str = "counter";

/// Buffers the changes for ordinary rollups, which are updated when the statement ends.
pub static AT_ONCE: RowBuffer = RowBuffer {
    engine: ENGINE,
    drain: || apply(ApplyScope::Everything, Vec::new()),
};

/// Buffers the changes for rollups with the option `at_commit`.
pub static AT_COMMIT: RowBuffer = RowBuffer {
    engine: ENGINE,
    drain: || apply(ApplyScope::Everything, Vec::new()),
};

/// Selects the buffered changes that [`apply`] processes: those that are due when a statement ends,
/// all of one child table, or all of every table.
#[derive(Clone, Copy, PartialEq)]
pub enum ApplyScope {
    /// The changes of ordinary rollups, except for child tables that a statement is still writing.
    /// The `Oid` is the child table whose statement has ended, or whose parent row needs a recount.
    /// Its `at_commit` changes are included only if they cannot be deferred.
    Due(Oid),
    /// All changes of this child table, even for `at_commit` rollups. Also includes those that they
    /// cause further up the chain, unless a statement is still writing that table.
    Child(Oid),
    /// All changes of all tables. Used at commit.
    Everything,
}

/// A batch of changed rows of one child table, to be applied to one parent table.
#[derive(Clone, Copy)]
pub struct ChildRows<'a> {
    pub plan: &'a ChildPlan,
    pub target: &'a ParentTarget,
    pub changes: &'a RowChanges,
}

/// Identifies a batch that is still buffered in [`AT_ONCE`] or [`AT_COMMIT`].
#[derive(Clone, Copy)]
struct BufferedBatch {
    /// `key.table` is the child table, and `key.target` is the parent table.
    key: BufferKey,
    at_commit: bool,
}

/// Determines a parent table's position in the lock order.
struct TableLevel {
    name: String,
    /// The table itself, the parent tables of its rollups, their parent tables, and so on.
    reachable_tables: Vec<Oid>,
}

backend_state! {
    static LEVELS: &'static TriggerCache<TableLevel> = TriggerCache::leak();
    /// The child tables that the innermost call of [`apply`] works on: `likes` at first, and also
    /// `posts` once that call has updated it. `None` if no call is running.
    static CLAIMED_CHILDREN: RefCell<Option<Vec<Oid>>> = const { RefCell::new(None) };
}

/// Returns the buffer for rollups with or without the option `at_commit`.
pub fn buffer_for(at_commit: bool) -> &'static RowBuffer {
    if at_commit { &AT_COMMIT } else { &AT_ONCE }
}

/// Hands `child` over to the running [`apply`], if that call's UPDATE fired the current trigger.
///
/// Returns true if it did. The caller must then buffer its rows instead of applying them.
pub fn hand_over_to_running_update(child: Oid) -> bool {
    if !is_rollup_write() || !is_running() {
        return false;
    }

    claim_child(child);
    true
}

/// Returns true if [`apply`] is on the call stack, as it is in a trigger that its UPDATE fired.
pub fn is_running() -> bool {
    CLAIMED_CHILDREN.with_borrow(Option::is_some)
}

fn claim_child(child: Oid) {
    CLAIMED_CHILDREN.with_borrow_mut(|claimed| {
        if let Some(claimed) = claimed
            && !claimed.contains(&child)
        {
            claimed.push(child);
        }
    });
}

fn is_claimed(child: Oid) -> bool {
    CLAIMED_CHILDREN.with_borrow(|claimed| {
        claimed
            .as_ref()
            .is_some_and(|tables| tables.contains(&child))
    })
}

/// Updates the parent tables for the `unbuffered` batches, which come straight from a trigger, and
/// for the buffered changes that `scope` selects.
pub fn apply(scope: ApplyScope, mut unbuffered: Vec<ChildRows>) {
    // An application's trigger on a parent table can re-enter this function. Restore the outer
    // call's list afterwards, even after an error.
    let outer_claims = DropGuard::new(CLAIMED_CHILDREN.replace(Some(Vec::new())), |saved| {
        CLAIMED_CHILDREN.set(saved)
    });
    let is_nested = outer_claims.is_some();

    if let ApplyScope::Due(child) | ApplyScope::Child(child) = scope {
        claim_child(child);
    }

    // Each round updates one parent table, which can buffer more changes for later rounds.
    for round in 0.. {
        // If changes for the same child and parent are already buffered, add ours to them.
        let to_merge: Vec<_> = unbuffered
            .extract_if(.., |batch| batch.has_buffered_rows())
            .collect();
        for batch in &to_merge {
            batch.buffer();
        }

        let mut buffered = due_batches(scope, is_nested);
        let parents = buffered
            .iter()
            .map(|batch| batch.key.target)
            .chain(unbuffered.iter().map(ChildRows::parent));
        let Some(parent) = first_in_lock_order(parents) else {
            break;
        };
        row_buffer::require_progress(round, parent);

        let current: Vec<_> = unbuffered
            .extract_if(.., |batch| batch.parent() == parent)
            .collect();

        // Process at most one batch per child table. Its rows are registered with SPI as
        // `old_<oid>` and `new_<oid>`, so a second batch would need the same names. If a child has
        // both ordinary and `at_commit` changes, one batch stays buffered for a later round.
        buffered.retain(|batch| {
            batch.key.target == parent && current.iter().all(|other| other.key() != batch.key)
        });
        buffered.sort_by_key(|batch| batch.key.table.to_u32());
        buffered.dedup_by_key(|batch| batch.key.table);

        // Mark these child tables as being written, so that triggers fired by the UPDATE can tell
        // that some of their changes have not been applied yet.
        let children: Vec<_> = current
            .iter()
            .chain(&unbuffered)
            .map(|batch| batch.plan.child)
            .chain(buffered.iter().map(|batch| batch.key.table))
            .collect();
        for child in &children {
            claim_child(*child);
        }
        open_statements::during(ENGINE, &children, || load_and_update(current, &buffered));
    }

    drop(outer_claims);
    apply_remaining_at_commit();
}

/// Applies the buffered changes of ordinary rollups, except for child tables that a statement is
/// still writing.
pub fn apply_due() {
    if let Some(key) = AT_ONCE.pending_keys().first() {
        apply(ApplyScope::Due(key.table), Vec::new());
    }
}

/// Applies the changes of all `at_commit` rollups now, before an ALTER TABLE or DROP TRIGGER
/// changes what their UPDATEs would do, as by disabling a trigger on `posts`. Flushing only the
/// altered table's rollups would not be enough, because a parent's triggers can write to any table.
pub fn flush_all() {
    // Do nothing in a security-restricted operation. The UPDATEs could queue deferred triggers on
    // unrelated tables, which PostgreSQL forbids there.
    if !deferred::is_possible() {
        return;
    }

    for key in AT_COMMIT.pending_keys() {
        flush(key.table);
    }
}

/// Applies all buffered changes of a child table now.
pub fn flush(child: Oid) {
    if AT_ONCE.has_rows(child) || AT_COMMIT.has_rows(child) {
        prevent_double_counting(child);
        as_origin(|| apply(ApplyScope::Child(child), Vec::new()));
    }
}

/// Prevents double counting if a statement is still writing `child`.
///
/// A recount can see that statement's rows before its AFTER trigger reports them. Mark the table,
/// so that the trigger recounts the affected parents instead of adding the rows again.
pub fn prevent_double_counting(child: Oid) {
    if open_statements::is_open(ENGINE, child) {
        for at_commit in [false, true] {
            mark_recounted(child, at_commit);
        }
    }
}

/// Schedules the changes that are still buffered to be applied at commit. Does nothing where work
/// cannot be deferred, as in a security-restricted operation.
pub fn apply_remaining_at_commit() {
    AT_ONCE.apply_at_commit();
    AT_COMMIT.apply_at_commit();
}

/// Returns the buffered batches that can be applied now. A batch can appear more than once.
fn due_batches(scope: ApplyScope, is_nested: bool) -> Vec<BufferedBatch> {
    if row_buffer::is_unused() {
        return Vec::new();
    }

    let mut batches = Vec::new();
    for at_commit in [false, true] {
        for key in buffer_for(at_commit).pending_keys() {
            batches.push(BufferedBatch { key, at_commit });
        }
    }
    batches.retain(|batch| is_due(*batch, scope, is_nested));
    batches
}

fn is_due(batch: BufferedBatch, scope: ApplyScope, is_nested: bool) -> bool {
    let child = batch.key.table;

    match scope {
        ApplyScope::Everything => true,
        ApplyScope::Child(flushed) if flushed == child => true,
        // A statement is still writing this table, so its changes are incomplete and stay buffered.
        _ if open_statements::is_open(ENGINE, child) => false,
        ApplyScope::Child(_) => is_claimed(child),
        // Update an `at_commit` rollup early only if the work cannot be deferred, as in a
        // security-restricted operation.
        ApplyScope::Due(_) if batch.at_commit => is_claimed(child) && !deferred::is_possible(),
        // If an application's trigger has re-entered `apply`, process only the tables of this inner
        // call. The outer call applies the others in lock order.
        ApplyScope::Due(_) => is_claimed(child) || !is_nested,
    }
}

fn first_in_lock_order(tables: impl Iterator<Item = Oid>) -> Option<Oid> {
    tables.reduce(|first, table| {
        if table != first && is_locked_before(table, first) {
            table
        } else {
            first
        }
    })
}

fn is_locked_before(table: Oid, other: Oid) -> bool {
    let level_of = |oid| LEVELS.with(|levels| levels.get(oid, || TableLevel::of(oid)));
    level_of(table).sort_key() < level_of(other).sort_key()
}

/// Removes the `buffered` batches from their buffers, and applies them together with `unbuffered`.
fn load_and_update(unbuffered: Vec<ChildRows>, buffered: &[BufferedBatch]) {
    let mut loaded = Vec::new();
    for batch in buffered {
        // Empty the buffer even if the child table has been dropped.
        let changes = buffer_for(batch.at_commit).take(batch.key);
        if lookup::is_table(batch.key.table) {
            loaded.push((batch, plan::of_child(batch.key.table), changes));
        }
    }

    let mut batches = unbuffered;
    for (batch, plan, changes) in &loaded {
        // Skip the batch if the child no longer has a rollup with this parent table and `at_commit`
        // option.
        let destination = (batch.key.target, batch.at_commit);
        if let Some(target) = plan
            .targets
            .iter()
            .find(|target| target.destination() == destination)
        {
            batches.push(ChildRows {
                plan,
                target,
                changes,
            });
        }
    }

    update_parent_table(&batches);
}

/// Locks and updates the affected rows of one parent table, which all `batches` must share.
fn update_parent_table(batches: &[ChildRows]) {
    // A reader such as `verify_counters` also applies buffered changes. Its snapshot mode may
    // forbid writes, so enter the mode that allows them.
    let _snapshot = Snapshot::PerQuery.enter();

    query::connect(|connection| {
        for batch in batches {
            batch.register_rows(connection);
        }

        for same_owner in batches.chunk_by(|a, b| a.plan.owner == b.plan.owner) {
            RoleSwitch::unrestricted(same_owner[0].plan.owner)
                .with_settings(SAFE_PATH)
                .run(|| {
                    // Lock the parent rows of all batches first. Locking batch by batch would not
                    // acquire them in key order.
                    let all = same_owner.iter().map(|batch| (batch.target, batch.changes));
                    ParentTarget::lock_copied_keys(connection, same_owner[0].parent(), all.clone());
                    ParentTarget::lock_together(connection, all);
                    for batch in same_owner {
                        batch.update_parents(connection);
                    }
                });
        }
    });
}

impl ChildRows<'_> {
    fn parent(&self) -> Oid {
        self.target.first().parent_oid
    }

    fn at_commit(&self) -> bool {
        self.target.first().at_commit
    }

    fn key(&self) -> BufferKey {
        BufferKey {
            table: self.plan.child,
            target: self.parent(),
        }
    }

    /// Returns true if the buffer has other changes for the same child and parent tables.
    fn has_buffered_rows(&self) -> bool {
        buffer_for(self.at_commit())
            .pending_keys()
            .contains(&self.key())
    }

    /// Copies this batch into the buffer, to be applied later.
    pub fn buffer(&self) {
        buffer_for(self.at_commit()).add_rows(self.key(), self.changes, &self.target.reads);
    }

    /// Makes the rows readable by name in SPI queries, like a trigger's transition tables.
    fn register_rows(&self, connection: &Connection) {
        let child = self.plan.child;
        let [old_name, new_name] = &self.plan.row_names;

        if let Some(rows) = &self.changes.old {
            rows.register(connection, old_name);
        }
        if let Some(rows) = &self.changes.new {
            rows.register(connection, new_name);
        }
        for new_parents in &self.changes.others {
            new_parents.register(
                connection,
                &new_parents_name(child, new_parents.table.oid()),
            );
        }
    }

    fn update_parents(&self, connection: &Connection) {
        let ChildRows {
            plan,
            target,
            changes,
        } = *self;

        // Adding the difference is wrong if a recount has already included these rows. And without
        // our BEFORE STATEMENT trigger, a nested DELETE of a row can arrive before its INSERT,
        // which would corrupt a rollup such as `count(DISTINCT x)`. In both cases
        // `ParentTarget::apply` recounts instead.
        let can_add = !was_recounted(plan.child, self.at_commit())
            && (plan.has_start_trigger || !target.needs_order());
        let apply = || as_rollup_write(|| target.apply(connection, changes, can_add));
        let write = FeatureWrite::Update(self.parent());
        last_value::keep(write, || target.first().under_parent_path(apply));

        // Triggers on the parent may have written more child rows, which a recount during this
        // update may have included. Mark the child table, so that those rows cause another recount
        // instead of being added twice.
        if target.recounts(changes) && (!plan.has_start_trigger || self.has_buffered_rows()) {
            mark_recounted(plan.child, self.at_commit());
        }
    }
}

impl TableLevel {
    fn of(table: Oid) -> TableLevel {
        // Breadth-first search from child to parent. The result also serves as the queue.
        let mut reachable_tables = vec![table];
        let mut next = 0;
        while let Some(child) = reachable_tables.get(next).copied() {
            for rollup in rollups_of(child).counters {
                if let Some(parent) = find_table(&rollup.parent)
                    && !reachable_tables.contains(&parent)
                {
                    reachable_tables.push(parent);
                }
            }
            next += 1;
        }

        let name = RelationName::of(table).unwrap_or_default().to_string();
        TableLevel {
            name,
            reachable_tables,
        }
    }

    /// Sorts a child table before its parents. A child reaches itself and every table that its
    /// parent reaches, so it has the larger count unless they form a cycle. The name breaks ties.
    fn sort_key(&self) -> (Reverse<usize>, &str) {
        (Reverse(self.reachable_tables.len()), &self.name)
    }
}

impl Cacheable for TableLevel {
    fn depends_on(&self, table: Oid) -> bool {
        self.reachable_tables.contains(&table)
    }
}
