//! Brings installed modules to this version. All rehearsals, plans and locks come before the first change.

use super::lock_budget::LockBudget;
use super::locks::Locks;
use super::own_changes::{Gap, OwnChanges};
use super::scope::Scope;
use super::{migration, old_sessions};
use crate::attachment::compat::{add_later_triggers, later_trigger_locks};
use crate::attachment::secrets;
use crate::installer::adoption::adopt::Former;
use crate::installer::apply::change::{Goal, ModuleChange};
use crate::installer::apply::install::{defined, prepare};
use crate::installer::compare::describe::{Description, Touched, describe};
use crate::installer::topics::definition::Module;
use crate::installer::{compat, registry};
use crate::pg::owner_rights::as_state_owner;
use crate::state::module_run::Ending;
use crate::{engines, state};
use pgrx::pg_sys::{LOCKMODE, Oid};

/// An installed module, what this version defines, and the way there.
pub struct Upgrade {
    module: &'static Module,
    schema: String,
    parts: usize,
    expected: Description,
    scope: Scope,
    change: ModuleChange,
    /// Migration steps change the schema first, so the plan only predicts the locks.
    has_steps: bool,
    touched: Touched,
    locks: Vec<(Oid, LOCKMODE)>,
}

impl Upgrade {
    /// Takes no lock that a request could wait for.
    pub fn plan(schema: &str) -> Upgrade {
        registry::lock(schema);
        let module = registry::require(schema).module;
        let parts = prepare(module, schema).unwrap_or_default();
        let (expected, found) = (defined(module, schema, parts), describe(schema));
        let ours = Former::recorded(schema).without_theirs(expected.clone());
        let gap = Gap {
            is_other_release: !registry::is_of_this_release(module, schema, parts),
            is_other_server: !registry::is_of_this_server(schema),
        };
        let mut scope = Scope::of_upgrade(OwnChanges::find(schema, &ours, found.clone(), gap));
        if compat::can_be_brief(schema) {
            scope.make_brief(schema, &ours, &found);
        }
        let has_steps = migration::has_work(schema, &expected, &found);
        let change = ModuleChange::plan(
            Goal {
                module,
                schema,
                parts,
                expected: &expected,
                scope: &scope,
            },
            found,
        );
        let locks = Locks::of(schema, &change);
        Upgrade {
            module,
            schema: schema.to_owned(),
            parts,
            touched: locks.touched(&change),
            locks: locks.resolve(schema),
            expected,
            scope,
            change,
            has_steps,
        }
    }

    /// Changes this schema alone, without the engines' steps.
    pub fn lock_and_run(self) {
        let mut budget = LockBudget::of_caller();
        budget.lock(&self.locks);
        budget.within(|| self.run());
    }

    pub fn run(self) {
        let module_run = migration::start_run(self.module, &self.schema, self.parts);
        // Requests wait meanwhile, and a release keeps each column of the one before.
        engines::person::map::migrations::unwatched(|| self.apply());
        if let Some(module_run) = module_run {
            module_run.end(Ending::Finished);
        }
    }

    /// Plans again if the schema has changed since, by a step or by another session.
    fn apply(self) {
        let (schema, found) = (self.schema.as_str(), &self.change.found);
        let goal = Goal {
            module: self.module,
            schema,
            parts: self.parts,
            expected: &self.expected,
            scope: &self.scope,
        };
        if !self.has_steps && found.refreshed(schema, &self.touched).index() == found.index() {
            return self.change.apply(goal, &self.touched);
        }
        let found = migration::migrate(schema, &self.expected, describe(schema));
        ModuleChange::plan(goal, found).apply(goal, &Touched::All);
    }
}

/// Locks all relations that the upgrades and the engines' steps change. `is_earlier` is [`compat::are_due`].
pub fn lock<'a>(
    upgrades: impl Iterator<Item = &'a Upgrade>,
    is_earlier: bool,
    budget: &mut LockBudget,
) {
    let mut locks = Vec::from_iter(upgrades.flat_map(|upgrade| &upgrade.locks).copied());
    locks.extend(later_trigger_locks(&engines::all()));
    locks.extend(migration::locks_of_engines());
    if is_earlier {
        locks.extend(secrets::locks(&engines::all()));
    }
    budget.lock(&locks);
}

/// Brings the engines and every installed module to this version.
pub fn upgrade() {
    let mut budget = LockBudget::of_caller();
    let is_earlier = compat::are_due();
    let had_wider_defaults = !state::has("former_link");
    as_state_owner(state::create);
    let upgrades = as_state_owner(|| {
        state::follow_modules();
        Vec::from_iter(
            registry::schemas()
                .iter()
                .map(|schema| Upgrade::plan(schema)),
        )
    });
    old_sessions::warn();
    lock(upgrades.iter(), is_earlier, &mut budget);
    budget.within(|| {
        migration::migrate_engines();
        as_state_owner(|| upgrades.into_iter().for_each(Upgrade::run));
        add_later_triggers(&engines::all());
        is_earlier.then(compat::run);
        had_wider_defaults.then(engines::person::compat::warn_of_narrower_defaults);
    });
}
