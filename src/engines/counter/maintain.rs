//! The work of the child's triggers: they decide when the written rows are applied to the parents.
//!
//! Rows are applied when the last open statement on the child ends, or right before the commit. Until then
//! [`crate::pg::transaction::held_rows`] keeps them, together with the parents that need a recount.

use super::changes::{self, new_parents_name, row_names};
use super::group::Group;
use super::recount::{self, counted, require_latest, was_counted};
use super::registry::{counters_of, is_tracked};
use super::resolve::{find_table, groups, is_partition};
use super::spec::Counters;
use super::target::Target;
use crate::attachment::argument;
use crate::error;
use crate::pg::catalog::trigger_cache::{Known, Registry, Remembered};
use crate::pg::catalog::{self, qualified_name};
use crate::pg::context::as_role_safely;
use crate::pg::rows::row_set::Changes;
use crate::pg::statement::Statement;
use crate::pg::transaction::held_rows::Purpose;
use crate::pg::transaction::{self, open_statements};
use crate::pg::upkeep::upkeep;
use pgrx::PgRelation;
use pgrx::pg_sys::Oid;
use pgrx::prelude::*;
use std::rc::Rc;

const ENGINE: &str = "counter";

static AT_ONCE: Purpose = Purpose {
    engine: ENGINE,
    apply: |children| apply_held(children, false),
};

static AT_COMMIT: Purpose = Purpose {
    engine: ENGINE,
    apply: |children| apply_held(children, true),
};

thread_local! {
    static BY_TRIGGER: &'static Registry<Plan> = Registry::leak();
    /// Held rows have the columns of the child itself, also if they were written to a partition.
    static BY_CHILD: &'static Registry<Plan> = Registry::leak();
}

/// The rollups of one child.
struct Plan {
    child: Oid,
    owner: Oid,
    is_tracked: bool,
    targets: Vec<Target>,
    /// The columns that the rollups read.
    reads: Vec<String>,
    tables: Vec<Oid>,
}

impl Remembered for Plan {
    fn depends_on(&self, table: Oid) -> bool {
        self.tables.contains(&table)
    }
}

fn purpose(at_commit: bool) -> &'static Purpose {
    if at_commit { &AT_COMMIT } else { &AT_ONCE }
}

pub fn child_changed(trigger: &PgTrigger) {
    let identity = catalog::trigger_identity(trigger);
    let plan = BY_TRIGGER.with(|plans| {
        plans.get(identity.oid, || {
            Plan::of_trigger(trigger, &identity.relation)
        })
    });
    let (child, is_start) = (plan.child, open_statements::is_start(trigger));
    match (trigger.op(), is_start) {
        _ if plan.targets.is_empty() => (),
        (Ok(PgTriggerOperation::Truncate), true) => flush(child),
        (Ok(PgTriggerOperation::Truncate), false) => plan.recount(),
        (_, true) => open_statements::start(ENGINE, child, trigger),
        (_, false) => {
            open_statements::end(ENGINE, child, trigger);
            let changes = Changes::of(trigger);
            if plan.targets(true).next().is_some() {
                AT_COMMIT.hold(child, &changes, &plan.reads);
            }
            if plan.applies_within_a_parents_trigger() {
                apply(&[(&plan, &changes)], false);
            } else if plan.targets(false).next().is_some() {
                AT_ONCE.after_statement(child, &changes, &plan.reads, || {
                    apply(&[(&plan, &changes)], false);
                });
            }
            AT_COMMIT.wait_for_commit(child);
        }
    }
}

/// Has the new row of a parent's trigger recounted, as soon as all changes to the child are known.
pub fn recount_parent(
    child: Oid,
    at_commit: bool,
    parent: Oid,
    trigger: &PgTrigger,
    key: &[String],
) {
    purpose(at_commit).hold_other(child, parent, trigger, key);
    if !at_commit && !open_statements::is_open(ENGINE, child) {
        AT_ONCE.drain(&[child]);
    }
    purpose(at_commit).wait_for_commit(child);
}

/// Checks whether children may have left a parent, and that change has yet to be applied.
pub fn may_subtract(child: Oid, at_commit: bool) -> bool {
    open_statements::may_remove_rows(ENGINE, child) || purpose(at_commit).holds_old_rows(child)
}

/// Applies all held rows of a child now.
pub fn flush(child: Oid) {
    while AT_ONCE.holds(child) || AT_COMMIT.holds(child) {
        pgrx::check_for_interrupts!();
        note_open_statements(child);
        AT_ONCE.drain(&[child]);
        AT_COMMIT.drain(&[child]);
    }
}

/// Makes sure that no change to the child is added to a figure that a recount is about to compute.
pub fn before_recount(child: Oid) {
    flush(child);
    note_open_statements(child);
    if !is_tracked(child) {
        counted(child, false);
    }
}

fn note_open_statements(child: Oid) {
    if open_statements::is_open(ENGINE, child) {
        counted(child, false);
        counted(child, true);
    }
}

fn apply_held(children: &[(Oid, Changes)], at_commit: bool) {
    let plan = |child: Oid| -> Rc<Known<Plan>> {
        let new = || Plan::of(&counters_of(child), &catalog::open(child));
        BY_CHILD.with(|plans| plans.get(child, new))
    };
    let plans = Vec::from_iter(children.iter().map(|(child, _)| plan(*child)));
    let all = plans.iter().zip(children);
    apply(
        &Vec::from_iter(all.map(|(plan, (_, changes))| (&***plan, changes))),
        at_commit,
    );
}

/// Applies the changes of some children, one table of parents after another.
fn apply(children: &[(&Plan, &Changes)], at_commit: bool) {
    transaction::current();
    let mut steps = Vec::new();
    for &(plan, changes) in children {
        steps.extend(
            plan.targets(at_commit)
                .map(|target| (plan, changes, target)),
        );
    }
    steps.sort_by_key(|(_, _, target)| &target.first().parent);
    Spi::connect_mut(|client| {
        for (plan, changes) in children {
            for (name, rows) in row_names(plan.child)
                .iter()
                .zip([&changes.old, &changes.new])
            {
                rows.iter().for_each(|rows| rows.register(client, name));
            }
            for rows in &changes.others {
                rows.register(client, &new_parents_name(plan.child, rows.table.oid()));
            }
        }
        let place = |(plan, _, target): &(&Plan, &Changes, &Target)| {
            (plan.owner, target.first().parent_oid)
        };
        for same in steps.chunk_by(|a, b| place(a) == place(b)) {
            as_role_safely(same[0].0.owner, || {
                // Several children of one parent lock its rows in one order.
                let deltas = || {
                    same.iter()
                        .flat_map(|(_, changes, target)| target.deltas(changes))
                };
                if same.len() > 1 && deltas().next().is_some() {
                    Statement::new(changes::lock(&Vec::from_iter(deltas())), &[])
                        .execute(client, &[]);
                }
                for (plan, changes, target) in same {
                    let can_add = !was_counted(plan.child, at_commit)
                        && (plan.is_tracked || !target.counts_distinct());
                    upkeep(|| target.apply(client, changes, can_add));
                    // The parent's triggers may have written children, which a recount has seen.
                    if target.recounts(changes)
                        && (!plan.is_tracked || purpose(at_commit).holds(plan.child))
                    {
                        counted(plan.child, at_commit);
                    }
                }
            });
        }
    });
}

/// Raises 39P01 unless `create_counter` could have made the trigger.
fn require_own(trigger: &PgTrigger, table: &str) {
    let old = matches!(trigger.old_transition_table_name(), Ok(Some("old_rows")));
    let new = matches!(trigger.new_transition_table_name(), Ok(Some("new_rows")));
    match (trigger.op(), old, new) {
        _ if open_statements::is_start(trigger) => (),
        (Ok(PgTriggerOperation::Insert), false, true)
        | (Ok(PgTriggerOperation::Update), true, true)
        | (Ok(PgTriggerOperation::Delete), true, false)
        | (Ok(PgTriggerOperation::Truncate), false, false) => (),
        _ => error::raise(error::misplaced_trigger(table)),
    }
}

impl Plan {
    fn of_trigger(trigger: &PgTrigger, table: &PgRelation) -> Plan {
        let spec: Counters = argument::of(trigger);
        require_own(trigger, &qualified_name(table));
        let mut plan = match spec.partition_of.as_deref().map(find_table) {
            None => Plan::of(&spec, table),
            Some(Some(root)) if is_partition(table.oid(), root) => {
                Plan::as_owner(catalog::owner(table), &spec, &catalog::open(root))
            }
            // A detached partition has no rows of the partitioned table.
            Some(_) => Plan::of(&Counters::default(), table),
        };
        plan.tables.push(table.oid());
        plan
    }

    fn of(spec: &Counters, child: &PgRelation) -> Plan {
        Plan::as_owner(catalog::owner(child), spec, child)
    }

    fn as_owner(owner: Oid, spec: &Counters, child: &PgRelation) -> Plan {
        let mut plan = Plan {
            child: child.oid(),
            owner,
            is_tracked: is_tracked(child.oid()),
            targets: Vec::new(),
            reads: Vec::new(),
            tables: vec![child.oid()],
        };
        for group in as_role_safely(owner, || groups(spec, child)) {
            plan.reads.extend(group.reads.iter().cloned());
            plan.tables.push(group.parent_oid);
            let place = (group.parent_oid, group.at_commit);
            match plan.targets.last_mut() {
                Some(last) if (last.first().parent_oid, last.first().at_commit) == place => {
                    last.groups.push(group)
                }
                _ => plan.targets.push(Target::new(vec![group])),
            }
        }
        plan.reads.sort_unstable();
        plan.reads.dedup();
        plan
    }

    fn targets(&self, at_commit: bool) -> impl Iterator<Item = &Target> {
        let all = self.targets.iter();
        all.filter(move |target| target.first().at_commit == at_commit)
    }

    /// Checks whether a parent's trigger has written the child, and can read the new figure at once. That is so where
    /// changes add up in any order. A tree waits instead, so that its depth does not use up the stack.
    fn applies_within_a_parents_trigger(&self) -> bool {
        let adds = |target: &Target| {
            target.first().parent_oid != self.child && target.groups.iter().all(Group::only_adds)
        };
        open_statements::is_only_applying(ENGINE, self.child)
            && !AT_ONCE.holds(self.child)
            && self.targets(false).all(adds)
    }

    /// Recounts all parents after TRUNCATE, which also removes rows that the transaction does not see.
    fn recount(&self) {
        for group in self.targets.iter().flat_map(|target| &target.groups) {
            before_recount(self.child);
            as_role_safely(self.owner, || {
                Spi::connect_mut(|client| {
                    upkeep(|| recount::correct(client, group, "true", None));
                    require_latest(client, group, || group.wrong(&group.all_parents()));
                });
            });
        }
    }
}
