//! Applies written children to their parents, and the changes of those parents to the levels above.
//!
//! All sessions visit the tables of parents in one order: a table that feeds more tables comes first, and the name decides
//! among equals. So each table comes after those that feed it. The changes that a visit causes are held until their own
//! parents' turn, and each visit locks its rows in one order.

use super::target::ParentTarget;
use crate::engines::rollup::plan::{self, ChildPlan};
use crate::engines::rollup::queries::changes::{new_parents_name, row_names};
use crate::engines::rollup::registry::rollups_of;
use crate::engines::rollup::repair::recount::{mark_recounted, was_recounted};
use crate::engines::rollup::resolve::find_table;
use crate::pg::catalog::lookup::{self, RelationName};
use crate::pg::catalog::trigger_cache::{Cacheable, TriggerCache};
use crate::pg::context::as_origin;
use crate::pg::query::{self, Connection, Snapshot};
use crate::pg::role_switch::{RoleSwitch, SAFE_PATH};
use crate::pg::rollup_write::{as_rollup_write, is_rollup_write};
use crate::pg::rows::row_set::RowChanges;
use crate::pg::transaction::row_buffer::{self, BufferKey, RowBuffer};
use crate::pg::transaction::{deferred, open_statements};
use pgrx::pg_sys::Oid;
use std::cell::RefCell;
use std::cmp::Reverse;

pub const ENGINE: &str = "counter";

pub static AT_ONCE: RowBuffer = RowBuffer {
    engine: ENGINE,
    drain: || apply(ApplyScope::Everything, Vec::new()),
};

pub static AT_COMMIT: RowBuffer = RowBuffer {
    engine: ENGINE,
    drain: || apply(ApplyScope::Everything, Vec::new()),
};

#[derive(Clone, Copy, PartialEq)]
pub enum ApplyScope {
    Due(Oid),
    Child(Oid),
    Everything,
}

#[derive(Clone, Copy)]
pub struct ChildRows<'a> {
    pub plan: &'a ChildPlan,
    pub target: &'a ParentTarget,
    pub changes: &'a RowChanges,
}

#[derive(Clone, Copy)]
struct BufferedBatch {
    key: BufferKey,
    at_commit: bool,
}

struct TableLevel {
    name: String,
    reachable_tables: Vec<Oid>,
}

backend_state! {
    static LEVELS: &'static TriggerCache<TableLevel> = TriggerCache::leak();
    static CLAIMED_CHILDREN: RefCell<Option<Vec<Oid>>> = const { RefCell::new(None) };
}

pub fn buffer_for(at_commit: bool) -> &'static RowBuffer {
    if at_commit { &AT_COMMIT } else { &AT_ONCE }
}

pub fn hand_over_to_running_update(child: Oid) -> bool {
    if !is_rollup_write() || !is_running() {
        return false;
    }

    claim_child(child);
    true
}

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

pub fn apply(scope: ApplyScope, mut unbuffered: Vec<ChildRows>) {
    let outer_claims = scopeguard::guard(CLAIMED_CHILDREN.replace(Some(Vec::new())), |saved| {
        CLAIMED_CHILDREN.set(saved)
    });
    let is_nested = outer_claims.is_some();

    if let ApplyScope::Due(child) | ApplyScope::Child(child) = scope {
        claim_child(child);
    }

    for round in 0.. {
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

        buffered.retain(|batch| {
            batch.key.target == parent && current.iter().all(|other| other.key() != batch.key)
        });
        buffered.sort_by_key(|batch| batch.key.table.to_u32());
        buffered.dedup_by_key(|batch| batch.key.table);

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

pub fn apply_due() {
    if let Some(key) = AT_ONCE.pending_keys().first() {
        apply(ApplyScope::Due(key.table), Vec::new());
    }
}

pub fn flush_all() {
    if !deferred::is_possible() {
        return;
    }

    for key in AT_COMMIT.pending_keys() {
        flush(key.table);
    }
}

pub fn flush(child: Oid) {
    if AT_ONCE.has_rows(child) || AT_COMMIT.has_rows(child) {
        prevent_double_counting(child);
        as_origin(|| apply(ApplyScope::Child(child), Vec::new()));
    }
}

pub fn prevent_double_counting(child: Oid) {
    if open_statements::is_open(ENGINE, child) {
        for at_commit in [false, true] {
            mark_recounted(child, at_commit);
        }
    }
}

pub fn apply_remaining_at_commit() {
    AT_ONCE.apply_at_commit();
    AT_COMMIT.apply_at_commit();
}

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
        _ if open_statements::is_open(ENGINE, child) => false,
        ApplyScope::Child(_) => is_claimed(child),
        ApplyScope::Due(_) if batch.at_commit => is_claimed(child) && !deferred::is_possible(),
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

fn load_and_update(unbuffered: Vec<ChildRows>, buffered: &[BufferedBatch]) {
    let mut loaded = Vec::new();
    for batch in buffered {
        let changes = buffer_for(batch.at_commit).take(batch.key);
        if lookup::is_table(batch.key.table) {
            loaded.push((batch, plan::of_child(batch.key.table), changes));
        }
    }

    let mut batches = unbuffered;
    for (batch, plan, changes) in &loaded {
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

fn update_parent_table(batches: &[ChildRows]) {
    let _snapshot = Snapshot::PerQuery.enter();

    query::connect(|connection| {
        for batch in batches {
            batch.register_rows(connection);
        }

        for same_owner in batches.chunk_by(|a, b| a.plan.owner == b.plan.owner) {
            RoleSwitch::unrestricted(same_owner[0].plan.owner)
                .with_settings(SAFE_PATH)
                .run(|| {
                    ParentTarget::lock_together(
                        connection,
                        same_owner.iter().map(|batch| (batch.target, batch.changes)),
                    );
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

    fn has_buffered_rows(&self) -> bool {
        buffer_for(self.at_commit())
            .pending_keys()
            .contains(&self.key())
    }

    pub fn buffer(&self) {
        buffer_for(self.at_commit()).add_rows(self.key(), self.changes, &self.target.reads);
    }

    fn register_rows(&self, connection: &Connection) {
        let child = self.plan.child;
        let [old_name, new_name] = row_names(child);

        if let Some(rows) = &self.changes.old {
            rows.register(connection, &old_name);
        }
        if let Some(rows) = &self.changes.new {
            rows.register(connection, &new_name);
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

        let can_add = !was_recounted(plan.child, self.at_commit())
            && (plan.has_start_trigger || !target.needs_order());
        as_rollup_write(|| target.apply(connection, changes, can_add));

        if target.recounts(changes) && (!plan.has_start_trigger || self.has_buffered_rows()) {
            mark_recounted(plan.child, self.at_commit());
        }
    }
}

impl TableLevel {
    fn of(table: Oid) -> TableLevel {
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

    fn sort_key(&self) -> (Reverse<usize>, &str) {
        (Reverse(self.reachable_tables.len()), &self.name)
    }
}

impl Cacheable for TableLevel {
    fn depends_on(&self, table: Oid) -> bool {
        self.reachable_tables.contains(&table)
    }
}
