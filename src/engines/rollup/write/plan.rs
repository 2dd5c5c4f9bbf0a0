//! Per-backend cache of each child table's "plan": the rollups that aggregate it, with their
//! prepared statements. If `posts.like_count` counts `likes`, then `likes` is the child table and
//! `posts` is the parent table.

use super::target::ParentTarget;
use crate::attachment::argument;
use crate::engines::rollup::queries::changes::row_names;
use crate::engines::rollup::registry::{has_start_trigger, rollups_of};
use crate::engines::rollup::resolve::{find_table, groups, is_partition};
use crate::engines::rollup::spec::Rollups;
use crate::error;
use crate::pg::OpenRelation;
use crate::pg::catalog::trigger_cache::{Cacheable, Cached, TriggerCache};
use crate::pg::catalog::{self, qualified_name, triggers};
use crate::pg::role_switch::{RoleSwitch, SAFE_PATH};
use crate::pg::transaction::open_statements;
use pgrx::pg_sys::Oid;
use pgrx::prelude::*;
use std::rc::Rc;

backend_state! {
    static BY_TRIGGER: &'static TriggerCache<Rc<Cached<ChildPlan>>> = TriggerCache::leak();
    /// Lets a table's triggers share a plan. One INSERT fires two of them.
    static BY_ARGUMENT: &'static TriggerCache<ChildPlan> = TriggerCache::leak();
    static BY_CHILD: &'static TriggerCache<ChildPlan> = TriggerCache::leak();
}

pub struct ChildPlan {
    pub child: Oid,
    pub owner: Oid,
    /// The names under which the changed rows are registered with SPI, `old_<oid>` and `new_<oid>`.
    /// Storing them avoids formatting them for each statement.
    pub row_names: [String; 2],
    /// False if the child table's BEFORE STATEMENT trigger is missing or disabled, so that nested
    /// statements cannot be detected.
    pub has_start_trigger: bool,
    /// One for each combination of parent table and `at_commit` option.
    pub targets: Vec<ParentTarget>,
    tables: Vec<Oid>,
}

impl Cacheable for ChildPlan {
    fn depends_on(&self, table: Oid) -> bool {
        self.tables.contains(&table)
    }
}

impl Cacheable for Rc<Cached<ChildPlan>> {
    fn depends_on(&self, table: Oid) -> bool {
        self.tables.contains(&table)
    }
}

/// Returns the plan for a trigger's transition tables. If the trigger is on a partition, they have
/// that partition's column order.
pub fn of_trigger(trigger: &PgTrigger) -> Rc<Cached<ChildPlan>> {
    let identity = catalog::trigger_identity(trigger);
    let shared = || {
        let spec: Rollups = argument::of(trigger);
        require_own(trigger, &qualified_name(&identity.relation));
        let new = || ChildPlan::of_argument(&spec, &identity.relation);
        BY_ARGUMENT.with(|plans| plans.get(triggers::first_with_same_call(trigger), new))
    };
    Rc::clone(&BY_TRIGGER.with(|plans| plans.get(identity.oid, shared)))
}

/// Returns the plan for rows that were buffered to be applied later. They have the column order of
/// `child`, even if they were written to one of its partitions.
pub fn of_child(child: Oid) -> Rc<Cached<ChildPlan>> {
    let new = || ChildPlan::of(&rollups_of(child), &catalog::open(child));
    BY_CHILD.with(|plans| plans.get(child, new))
}

/// Raises 39P01 if the trigger's transition tables differ from those that `create_rollup` declares,
/// for example an AFTER INSERT trigger that was created by hand without `new_rows`.
fn require_own(trigger: &PgTrigger, table: &str) {
    let old = matches!(trigger.old_transition_table_name(), Ok(Some("old_rows")));
    let new = matches!(trigger.new_transition_table_name(), Ok(Some("new_rows")));
    match (trigger.op(), old, new) {
        _ if open_statements::is_start(trigger) => (),
        (Ok(PgTriggerOperation::Insert), false, true)
        | (Ok(PgTriggerOperation::Update), true, true)
        | (Ok(PgTriggerOperation::Delete), true, false)
        | (Ok(PgTriggerOperation::Truncate), false, false) => (),
        _ => error::raise(crate::pg::library::with_version_hint(
            error::misplaced_trigger(table),
        )),
    }
}

impl ChildPlan {
    fn of_argument(spec: &Rollups, table: &OpenRelation) -> ChildPlan {
        let mut plan = match spec.partition_of.as_deref().map(find_table) {
            None => ChildPlan::of(spec, table),
            Some(Some(root)) if is_partition(table.oid(), root) => {
                ChildPlan::resolve(catalog::owner(table), spec, &catalog::open(root))
            }
            // The table has been detached from its partitioned table. Its rows no longer count, so
            // it gets a plan without rollups.
            Some(_) => ChildPlan::of(&Rollups::default(), table),
        };
        plan.tables.push(table.oid());
        plan
    }

    fn of(spec: &Rollups, child: &OpenRelation) -> ChildPlan {
        ChildPlan::resolve(catalog::owner(child), spec, child)
    }

    fn resolve(owner: Oid, spec: &Rollups, child: &OpenRelation) -> ChildPlan {
        let mut plan = ChildPlan {
            child: child.oid(),
            owner,
            row_names: row_names(child.oid()),
            has_start_trigger: has_start_trigger(child.oid()),
            targets: Vec::new(),
            tables: vec![child.oid()],
        };

        for group in RoleSwitch::unrestricted(owner)
            .with_settings(SAFE_PATH)
            .run(|| groups(spec, child))
        {
            plan.tables.push(group.parent_oid);
            match plan.targets.last_mut() {
                Some(last) if last.destination() == (group.parent_oid, group.at_commit) => {
                    last.add(group)
                }
                _ => plan.targets.push(ParentTarget::new(group)),
            }
        }
        plan
    }
}
