//! The work of the child's trigger: it updates the parents of the rows that a statement wrote. It adds the changes to
//! the figures, or recounts where adding would be wrong.

use super::group::{Event, Group, lock};
use super::recount::{correct_all, require_latest, was_counted};
use super::resolve::{find_table, groups, is_always_referenced, is_partition};
use super::spec::Counters;
use crate::attachment::argument;
use crate::error::{self, counter as errors};
use crate::pg::advisory_lock::{self, Of};
use crate::pg::catalog::{self, Column, qualified_name};
use crate::pg::context::as_role_safely;
use crate::pg::statement::Statement;
use crate::pg::transition_tables::{count_rows, with_first_row, with_transition_tables};
use crate::pg::trigger_cache::{Registry, Remembered};
use crate::pg::upkeep::upkeep;
use crate::pg::{latest_snapshot, operators};
use pgrx::PgRelation;
use pgrx::datum::DatumWithOid;
use pgrx::prelude::*;
use pgrx::spi::SpiClient;

thread_local! {
    static PLANS: &'static Registry<Plan> = Registry::leak();
}

/// The work of one trigger.
struct Plan {
    event: Event,
    parents: Vec<Parent>,
    tables: Vec<pg_sys::Oid>,
}

/// The work on one table of parents.
struct Parent {
    table: pg_sys::Oid,
    event: Event,
    /// A child can come before its parent.
    child_first: bool,
    single: Option<Single>,
    lock: Statement,
    updates: Vec<Update>,
}

/// The work on the figures of one group.
struct Update {
    group: Group,
    add: Statement,
    correct: Statement,
    orphans: Statement,
}

/// The work where a statement wrote one row, whose parent needs no lock in advance.
struct Single {
    key: Vec<Column>,
    add: Statement,
    try_lock: Statement,
}

impl Remembered for Plan {
    fn depends_on(&self, table: pg_sys::Oid) -> bool {
        self.tables.contains(&table)
    }
}

pub fn child_changed(trigger: &PgTrigger, table: &PgRelation) {
    as_role_safely(catalog::owner(table), || {
        let trigger_oid = trigger.trigger().tgoid;
        let plan = PLANS.with(|plans| plans.get(trigger_oid, || Plan::of(trigger, table)));
        with_transition_tables(trigger, |client| upkeep(|| plan.run(client, trigger)));
    });
}

/// The event of a trigger that `create_counter` made; for others 39P01.
fn event(trigger: &PgTrigger, table: &str) -> Event {
    let old = matches!(trigger.old_transition_table_name(), Ok(Some("old_rows")));
    let new = matches!(trigger.new_transition_table_name(), Ok(Some("new_rows")));
    match (trigger.op(), old, new) {
        (Ok(PgTriggerOperation::Insert), false, true) => Event::Insert,
        (Ok(PgTriggerOperation::Update), true, true) => Event::Update,
        (Ok(PgTriggerOperation::Delete), true, false) => Event::Delete,
        (Ok(PgTriggerOperation::Truncate), false, false) => Event::Truncate,
        _ => error::raise(error::misplaced_trigger(table)),
    }
}

impl Plan {
    fn of(trigger: &PgTrigger, table: &PgRelation) -> Plan {
        let name = qualified_name(table);
        let arguments = trigger.extra_args().unwrap_or_default();
        let spec: Counters = argument::read(trigger.name().unwrap_or_default(), &name, &arguments);
        let mut plan = Plan {
            event: event(trigger, &name),
            parents: Vec::new(),
            tables: vec![table.oid()],
        };
        let root = spec.partition_of.as_deref().map(find_table);
        let child = match root {
            None => table.oid(),
            Some(Some(root)) if is_partition(table.oid(), root) => root,
            // A detached partition has no rows of the partitioned table.
            Some(_) => return plan,
        };
        let child = catalog::open(child);
        plan.tables.push(child.oid());
        let mut groups = groups(&spec, &child).into_iter().peekable();
        while let Some(first) = groups.next() {
            let parent = first.parent_oid;
            let mut same = vec![first];
            while let Some(group) = groups.next_if(|group| group.parent_oid == parent) {
                same.push(group);
            }
            plan.tables.push(parent);
            plan.parents.push(Parent::of(same, plan.event, table));
        }
        plan
    }

    fn run(&self, client: &mut SpiClient, trigger: &PgTrigger) {
        if self.event == Event::Truncate {
            let updates = self.parents.iter().flat_map(|parent| &parent.updates);
            updates.for_each(|update| {
                correct_all(client, &update.group, None);
            });
            return;
        }
        let rows = count_rows(trigger);
        if rows > 0 {
            let parents = self.parents.iter();
            parents.for_each(|parent| parent.maintain(client, trigger, rows));
        }
    }
}

impl Parent {
    fn of(groups: Vec<Group>, event: Event, table: &PgRelation) -> Parent {
        let statement = |sql| Statement::new(sql, &[]);
        Parent {
            table: groups[0].parent_oid,
            event,
            child_first: !groups.iter().all(is_always_referenced),
            single: match groups.as_slice() {
                [group] if group.is_exact() => Single::of(group, event, table),
                _ => None,
            },
            lock: statement(lock(&groups, event)),
            updates: groups
                .into_iter()
                .map(|group| Update {
                    add: statement(group.add(event)),
                    correct: statement(group.correct(&group.changed_parents(event))),
                    orphans: statement(group.orphans(event)),
                    group,
                })
                .collect(),
        }
    }

    fn maintain(&self, client: &mut SpiClient, trigger: &PgTrigger, rows: i64) {
        let can_add = !was_counted();
        if let (true, 1, Some(single)) = (can_add, rows, &self.single)
            && with_first_row(trigger, &single.key, |key| {
                // A child with a NULL in its key has no parent.
                key.is_none_or(|key| single.add(client, self.table, &key))
            })
        {
            return;
        }
        let mut has_parents = self.lock.execute_sized(client, rows) > 0;
        if self.child_first && self.wait_for_parents(client, rows) {
            has_parents = self.lock.execute_sized(client, rows) > 0;
        }
        if !has_parents {
            return;
        }
        for Update {
            group,
            add,
            correct,
            ..
        } in &self.updates
        {
            if can_add && group.is_exact() {
                add.execute_sized(client, rows);
                continue;
            }
            correct.execute_sized(client, rows);
            // Another session may have written a child that left the parent's average as it was.
            require_latest(group, &group.changed_parents(self.event), &[]);
        }
    }

    /// Waits for transactions that insert parents, if some of the changed children have none.
    fn wait_for_parents(&self, client: &mut SpiClient, rows: i64) -> bool {
        let orphans = self.updates.iter().map(|update| &update.orphans);
        let missing: usize = orphans
            .clone()
            .map(|orphans| orphans.execute_sized(client, rows))
            .sum();
        if missing == 0 {
            return false;
        }
        advisory_lock::take(Of::Orphans(self.table), pg_sys::RowExclusiveLock);
        if latest_snapshot::is_needed() {
            let still_missing: usize = orphans
                .map(|orphans| latest_snapshot::execute(orphans.sql(), &[]))
                .sum();
            if still_missing < missing {
                error::raise(errors::parent_is_newer(&self.updates[0].group.parent));
            }
        }
        true
    }
}

impl Single {
    fn of(group: &Group, event: Event, table: &PgRelation) -> Option<Single> {
        let add = group.add_one(event)?;
        let key = group.keys.iter();
        // A partition may have its columns in another order than the partitioned table.
        let key: Vec<_> = key
            .map(|key| catalog::column(table, &key.child_column.name))
            .collect();
        let types: Vec<_> = key.iter().map(|column| column.type_oid).collect();
        let try_lock = format!(
            "SELECT 1 {} FOR NO KEY UPDATE SKIP LOCKED",
            group.one_parent()
        );
        Some(Single {
            key,
            add: Statement::new(add, &types),
            try_lock: Statement::new(try_lock, &types),
        })
    }

    /// Adds to the parent, and returns whether that was possible.
    ///
    /// If another session waits for the same parent, this one queues on an advisory lock. Each commit then wakes one
    /// session instead of all. A session that has the parent locked already does not queue behind those that wait for it.
    fn add(&self, client: &mut SpiClient, parent: pg_sys::Oid, key: &[DatumWithOid]) -> bool {
        let hashes = key.iter().zip(&self.key);
        let hash = hashes.fold(0_u32, |hash, (value, column)| {
            hash.rotate_left(5) ^ operators::hash(value, column.collation)
        });
        let (queue, mode) = (Of::Row(parent, hash), pg_sys::ExclusiveLock);
        let mut is_first = advisory_lock::try_take(queue, mode);
        if !is_first && self.try_lock.execute(client, key) == 0 {
            advisory_lock::take(queue, mode);
            is_first = true;
        }
        let added = self.add.execute(client, key) > 0;
        if is_first {
            advisory_lock::release(queue, mode);
        }
        added
    }
}
