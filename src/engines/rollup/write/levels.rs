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
use crate::pg::query::{self, Snapshot};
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

/// Says which held rows are applied.
#[derive(Clone, Copy, PartialEq)]
pub enum ApplyScope {
    /// Those that are due after a statement on this child.
    Due(Oid),
    /// All rows of this child and those that they cause, even if they would wait.
    Child(Oid),
    Everything,
}

/// The rows of one child for one table of parents.
#[derive(Clone, Copy)]
pub struct ChildRows<'a> {
    pub plan: &'a ChildPlan,
    pub target: &'a ParentTarget,
    pub changes: &'a RowChanges,
}

/// A table's place in the order of visits.
struct TableLevel {
    name: String,
    /// The table itself, and all that it feeds directly or indirectly.
    tables: Vec<Oid>,
}

backend_state! {
    static LEVELS: &'static TriggerCache<TableLevel> = TriggerCache::leak();
    /// The children that the innermost call of [`apply`] is responsible for.
    static CLAIMED_CHILDREN: RefCell<Option<Vec<Oid>>> = const { RefCell::new(None) };
}

pub fn buffer_for(at_commit: bool) -> &'static RowBuffer {
    if at_commit { &AT_COMMIT } else { &AT_ONCE }
}

/// Checks whether a visit's own UPDATE fired the running trigger. That call of [`apply`] then takes care of the child.
pub fn hand_over_to_running_update(child: Oid) -> bool {
    is_rollup_write() && claim_child(child)
}

/// Checks whether a call of [`apply`] is running, as in a trigger of a parent.
pub fn is_running() -> bool {
    CLAIMED_CHILDREN.with_borrow(Option::is_some)
}

fn claim_child(child: Oid) -> bool {
    CLAIMED_CHILDREN.with_borrow_mut(|children| {
        let lacking = children.as_mut().filter(|all| !all.contains(&child));
        lacking.into_iter().for_each(|all| all.push(child));
        children.is_some()
    })
}

/// Applies some steps, whose rows are not held, together with held rows.
pub fn apply(scope: ApplyScope, mut batches: Vec<ChildRows>) {
    let outer = scopeguard::guard(CLAIMED_CHILDREN.replace(Some(Vec::new())), |before| {
        CLAIMED_CHILDREN.set(before)
    });
    if let ApplyScope::Due(child) | ApplyScope::Child(child) = scope {
        claim_child(child);
    }
    for round in 0.. {
        // Rows of one child and parent are applied together.
        let joining: Vec<_> = batches
            .extract_if(.., |batch| batch.has_buffered_rows())
            .collect();
        joining.iter().for_each(ChildRows::buffer);
        let mut buffered = due_batches(scope, outer.is_some());
        let parents = buffered.iter().map(|(_, key)| key.target);
        let Some(parent) =
            first_in_lock_order(parents.chain(batches.iter().map(ChildRows::parent)))
        else {
            break;
        };
        row_buffer::require_progress(round, parent);
        let own: Vec<_> = batches
            .extract_if(.., |batch| batch.parent() == parent)
            .collect();
        // The rows of a child have one name in SQL, so its second timing gets a visit of its own.
        buffered
            .retain(|(_, key)| key.target == parent && own.iter().all(|batch| batch.key() != *key));
        buffered.sort_by_key(|(_, key)| key.table.to_u32());
        buffered.dedup_by_key(|(_, key)| key.table);
        let children = own.iter().chain(&batches).map(|batch| batch.plan.child);
        let children: Vec<_> = children
            .chain(buffered.iter().map(|(_, key)| key.table))
            .collect();
        for child in &children {
            claim_child(*child);
        }
        open_statements::during(ENGINE, &children, || load_and_update(own, &buffered));
    }
    drop(outer);
    apply_remaining_at_commit();
}

/// Applies the held rows that wait neither for an open statement nor for the commit.
pub fn apply_due() {
    if let Some(key) = AT_ONCE.pending_keys().first() {
        apply(ApplyScope::Due(key.table), Vec::new());
    }
}

/// Applies all rows that wait for the commit now. Those of one child can reach any table through triggers.
pub fn flush_all() {
    // A restricted context would refuse the deferred triggers of unrelated tables.
    if deferred::is_possible() {
        AT_COMMIT
            .pending_keys()
            .iter()
            .for_each(|key| flush(key.table));
    }
}

/// Applies all held rows of a child now.
pub fn flush(child: Oid) {
    if AT_ONCE.has_rows(child) || AT_COMMIT.has_rows(child) {
        prevent_double_counting(child);
        as_origin(|| apply(ApplyScope::Child(child), Vec::new()));
    }
}

/// Has a child recounted whose open statements have written rows that are not held yet.
pub fn prevent_double_counting(child: Oid) {
    if open_statements::is_open(ENGINE, child) {
        mark_recounted(child, false);
        mark_recounted(child, true);
    }
}

/// Has the rows that are still held applied at the commit.
pub fn apply_remaining_at_commit() {
    AT_ONCE.apply_at_commit();
    AT_COMMIT.apply_at_commit();
}

/// Returns the held rows that can be applied, each with whether it would wait for the commit. A call from a trigger of the
/// application leaves the rows of the call around it alone.
fn due_batches(scope: ApplyScope, is_nested: bool) -> Vec<(bool, BufferKey)> {
    if row_buffer::is_unused() {
        return Vec::new();
    }
    let is_own =
        |child| CLAIMED_CHILDREN.with_borrow(|all| all.iter().flatten().any(|one| *one == child));
    let is_due = |(at_commit, BufferKey { table, .. }): &(bool, BufferKey)| match scope {
        ApplyScope::Everything => true,
        ApplyScope::Child(child) if child == *table => true,
        _ if open_statements::is_open(ENGINE, *table) => false,
        ApplyScope::Child(_) => is_own(*table),
        ApplyScope::Due(_) if *at_commit => is_own(*table) && !deferred::is_possible(),
        ApplyScope::Due(_) => is_own(*table) || !is_nested,
    };
    let waiting = |at_commit| {
        buffer_for(at_commit)
            .pending_keys()
            .into_iter()
            .map(move |key| (at_commit, key))
    };
    waiting(false).chain(waiting(true)).filter(is_due).collect()
}

/// Returns the table that is visited first.
fn first_in_lock_order(tables: impl Iterator<Item = Oid>) -> Option<Oid> {
    let level = |table| LEVELS.with(|levels| levels.get(table, || TableLevel::of(table)));
    tables.reduce(|a, b| {
        if a != b && level(b).sort_key() < level(a).sort_key() {
            b
        } else {
            a
        }
    })
}

fn load_and_update(own: Vec<ChildRows>, buffered: &[(bool, BufferKey)]) {
    let mut taken = Vec::new();
    for (at_commit, key) in buffered {
        let changes = buffer_for(*at_commit).take(*key);
        if lookup::is_table(key.table) {
            taken.push((plan::of_child(key.table), changes, (key.target, *at_commit)));
        }
    }
    let taken = taken.iter().filter_map(|(plan, changes, place)| {
        let target = plan
            .targets
            .iter()
            .find(|one| one.destination() == *place)?;
        Some(ChildRows {
            plan,
            target,
            changes,
        })
    });
    update_parent_table(&own.into_iter().chain(taken).collect::<Vec<_>>());
}

/// Applies the steps of one table of parents.
fn update_parent_table(batches: &[ChildRows]) {
    // A reader such as `verify_counters` also applies pending changes.
    let _snapshot = Snapshot::PerQuery.enter();
    query::connect(|connection| {
        for ChildRows { plan, changes, .. } in batches {
            for (name, rows) in row_names(plan.child)
                .iter()
                .zip([&changes.old, &changes.new])
            {
                rows.iter().for_each(|rows| rows.register(connection, name));
            }
            for rows in &changes.others {
                rows.register(connection, &new_parents_name(plan.child, rows.table.oid()));
            }
        }
        for same in batches.chunk_by(|a, b| a.plan.owner == b.plan.owner) {
            RoleSwitch::unrestricted(same[0].plan.owner)
                .with_settings(SAFE_PATH)
                .run(|| {
                    ParentTarget::lock_together(
                        connection,
                        same.iter().map(|batch| (batch.target, batch.changes)),
                    );
                    for batch @ ChildRows {
                        plan,
                        target,
                        changes,
                    } in same
                    {
                        let at_commit = target.first().at_commit;
                        let can_add = !was_recounted(plan.child, at_commit)
                            && (plan.has_start_trigger || !target.needs_order());
                        as_rollup_write(|| target.apply(connection, changes, can_add));
                        // The parent's triggers may have written children, which a recount has seen.
                        if target.recounts(changes)
                            && (!plan.has_start_trigger || batch.has_buffered_rows())
                        {
                            mark_recounted(plan.child, at_commit);
                        }
                    }
                });
        }
    });
}

impl ChildRows<'_> {
    fn parent(&self) -> Oid {
        self.target.first().parent_oid
    }

    fn key(&self) -> BufferKey {
        BufferKey {
            table: self.plan.child,
            target: self.parent(),
        }
    }

    fn has_buffered_rows(&self) -> bool {
        buffer_for(self.target.first().at_commit)
            .pending_keys()
            .contains(&self.key())
    }

    pub fn buffer(&self) {
        buffer_for(self.target.first().at_commit).add_rows(
            self.key(),
            self.changes,
            &self.target.reads,
        );
    }
}

impl TableLevel {
    fn of(table: Oid) -> TableLevel {
        let (mut tables, mut done) = (vec![table], 0);
        while let Some(child) = tables.get(done).copied() {
            for rollup in rollups_of(child).counters {
                let parent = find_table(&rollup.parent).filter(|one| !tables.contains(one));
                tables.extend(parent);
            }
            done += 1;
        }
        let name = RelationName::of(table).unwrap_or_default().to_string();
        TableLevel { name, tables }
    }

    fn sort_key(&self) -> (Reverse<usize>, &str) {
        (Reverse(self.tables.len()), &self.name)
    }
}

impl Cacheable for TableLevel {
    fn depends_on(&self, table: Oid) -> bool {
        self.tables.contains(&table)
    }
}
