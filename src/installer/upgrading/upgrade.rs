//! Upgrades the installed modules to this release. All modules are planned and their tables locked
//! before the first is changed. The locks for some new indexes ([`LastIndexes`]) come later.
//!
//! A plan results from comparing a schema with the module's new definition. A *migration step* is
//! SQL for a change that no comparison can find, such as a rename. Modules have such steps, and so
//! do features (*engines*) such as benchmarks.

use super::last_indexes::LastIndexes;
use super::lock_budget::LockBudget;
use super::locks::{Locks, blocks_requests};
use super::old_sessions;
use crate::attachment::lost_rules;
use crate::installer::adoption::adopt::AdoptionState;
use crate::installer::apply::change::{Goal, ModuleChange};
use crate::installer::apply::install::{expected_definition, prepare};
use crate::installer::compare::describe::{SchemaDescription, Touched, describe};
use crate::installer::definition::{Module, VERSION};
use crate::installer::registry;
use crate::installer::releases::v0_4_0::{add_later_triggers, later_trigger_locks};
use crate::installer::releases::{self, v0_3_0, v0_5_0, v0_12_0};
use crate::installer::steps::migration;
use crate::installer::steps::own_changes::{OwnChanges, VersionChange};
use crate::installer::steps::scope::ChangeScope;
use crate::pg::owner_rights::as_state_owner;
use crate::pg::transaction::subtransaction::{attempt, message, rethrow_if_locked};
use crate::state::module_run::{ModuleRun, RunKind, RunOutcome};
use crate::{engines, state};
use pgrx::pg_sys::panic::CaughtError;
use pgrx::pg_sys::{LOCKMODE, Oid};

/// The planned upgrade of one schema, with the table locks that it needs.
pub struct Upgrade {
    module: &'static Module,
    schema: String,
    parts: usize,
    expected: SchemaDescription,
    scope: ChangeScope,
    change: ModuleChange,
    /// True if migration steps or moves between schemas must run first. This plan then only
    /// predicts the locks, and a new one is made afterwards.
    has_steps: bool,
    touched: Touched,
    locks: Vec<(Oid, LOCKMODE)>,
}

impl Upgrade {
    /// Plans the upgrade without keeping a lock that blocks the application's reads or writes.
    pub fn plan(schema: &str) -> Upgrade {
        registry::lock(schema);
        v0_12_0::check_consents(schema);

        let module = registry::require(schema).module;
        let parts = prepare(module, schema).unwrap_or_default();
        let expected = expected_definition(module, schema, parts);
        let found = describe(schema);
        let ours = AdoptionState::recorded(schema).applicable_definition(expected.clone());

        let version_change = VersionChange {
            is_other_release: !registry::is_of_this_release(module, schema, parts),
            is_other_server: !registry::is_of_this_server(schema),
        };
        let mut scope = ChangeScope::of_upgrade(OwnChanges::find(
            schema,
            &ours,
            found.clone(),
            version_change,
        ));
        if v0_3_0::can_avoid_scans(schema) {
            scope.postpone_scans(schema, &ours, &found);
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

    /// Plans again without `indexes`, which are built later, so that the plan omits their locks.
    fn plan_without(&mut self, indexes: &LastIndexes) {
        self.scope.built_last = indexes.keys.clone();
        let goal = Goal {
            module: self.module,
            schema: &self.schema,
            parts: self.parts,
            expected: &self.expected,
            scope: &self.scope,
        };
        self.change = ModuleChange::plan(goal, self.change.found.clone());
        let locks = Locks::of(&self.schema, &self.change);
        self.touched = locks.touched(&self.change);
        self.locks = locks.resolve(&self.schema);
    }

    /// Acquires the plan's locks, calls `first_change`, and upgrades this one schema. The plan is
    /// made again if `first_change` alters a locked table. Runs no migration steps of features.
    pub fn lock_and_run(self, first_change: impl FnOnce()) {
        let mut budget = LockBudget::of_caller();
        budget.lock(&self.locks);
        budget.within(|| {
            first_change();
            self.run();
        });
    }

    pub fn run(self) {
        let module_run = migration::start_run(self.module, &self.schema, self.parts);

        // To notice dropped columns, event triggers would list all columns with personal data
        // before and after an ALTER TABLE, while our locks block requests. Disable that, since an
        // upgrade drops no column other than a generated one.
        engines::person::declarations::migrations::unwatched(|| self.apply());
        if let Some(module_run) = module_run {
            module_run.end(RunOutcome::Finished);
        }
    }

    /// Applies the plan. Plans again first if migration steps have to run, or if another session
    /// has changed the affected objects before the locks were acquired.
    fn apply(self) {
        let schema = self.schema.as_str();
        let found = &self.change.found;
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

/// Returns the locks of all planned upgrades, followed by `of_engines`.
fn all_locks(upgrades: &[Upgrade], of_engines: &[(Oid, LOCKMODE)]) -> Vec<(Oid, LOCKMODE)> {
    let of_modules = upgrades.iter().flat_map(|upgrade| &upgrade.locks);
    of_modules.chain(of_engines).copied().collect()
}

/// Returns the locks for upgrading the features on all tables, including the application's: for
/// their migration steps, and for the triggers that this release adds or rewrites.
fn engine_locks(is_before_0_5_0: bool) -> Vec<(Oid, LOCKMODE)> {
    let mut locks = later_trigger_locks(&engines::all());
    locks.extend(releases::engines::locks());
    locks.extend(releases::plain_answers::locks());
    if is_before_0_5_0 {
        locks.extend(v0_5_0::locks());
    }
    locks
}

/// Moves the new indexes from the plans to the end of the upgrade, so that writers are blocked only
/// briefly. Does nothing if a module has migration steps, or if `locks` would block requests on a
/// table without such an index. A request might then be waiting for the upgrade, and the late locks
/// could deadlock.
fn postpone_indexes(upgrades: &mut [Upgrade], locks: &[(Oid, LOCKMODE)]) -> Vec<LastIndexes> {
    let indexes: Vec<_> = upgrades
        .iter()
        .map(|upgrade| LastIndexes::of(&upgrade.schema, &upgrade.change))
        .collect();
    let stops_for_more = locks.iter().any(|(table, mode)| {
        blocks_requests(*mode) && !indexes.iter().any(|of_module| of_module.has_table(*table))
    });
    if stops_for_more || upgrades.iter().any(|upgrade| upgrade.has_steps) {
        return Vec::new();
    }

    for (upgrade, of_module) in upgrades.iter_mut().zip(&indexes) {
        if !of_module.keys.is_empty() {
            upgrade.plan_without(of_module);
        }
    }
    indexes
}

/// What an error in the upgrade of one module does to the others.
#[derive(Clone, Copy)]
pub enum OnError {
    /// The whole call fails, as `ALTER EXTENSION … UPDATE` must.
    Abort,
    /// That module stays unchanged, and its row of `migrate_modules()` has the message. A lock
    /// timeout, deadlock or cancellation still ends the whole call.
    SkipModule,
}

impl OnError {
    fn attempt<T>(self, work: impl FnOnce() -> T) -> Result<T, String> {
        match self {
            OnError::Abort => Ok(work()),
            OnError::SkipModule => {
                attempt(work).map_err(|error| explain(&rethrow_if_locked(error)))
            }
        }
    }
}

/// Returns the message of an error, and its hint on a second line.
fn explain(error: &CaughtError) -> String {
    let hint = match error {
        CaughtError::PostgresError(report) | CaughtError::ErrorReport(report) => report.hint(),
        CaughtError::RustPanic { .. } => None,
    };
    message(error)
        + &hint
            .map(|hint| format!("\nHINT: {hint}"))
            .unwrap_or_default()
}

/// A row of `migrate_modules()`: the module, its schema, its versions before and after, and the
/// message of an error.
type UpgradeRow = (String, String, String, String, Option<String>);

/// Upgrades the features and every installed module.
pub fn upgrade(on_error: OnError) -> Vec<UpgradeRow> {
    let mut budget = LockBudget::of_caller();
    let is_before_0_5_0 = v0_5_0::is_due();

    let mut upgrades = Vec::new();
    let mut rows = Vec::new();
    as_state_owner(releases::update_state);
    as_state_owner(|| {
        state::update_access();
        state::settings::remember();
        for schema in registry::schemas() {
            match on_error.attempt(|| Upgrade::plan(&schema)) {
                Ok(upgrade) => upgrades.push(upgrade),
                Err(message) => rows.push(finish(&schema, || Err(message))),
            }
        }
    });
    old_sessions::warn();

    // A postponed index is built outside its module's subtransaction, where an error could not be
    // confined to that module.
    let of_engines = engine_locks(is_before_0_5_0);
    let locks = all_locks(&upgrades, &of_engines);
    let indexes = match on_error {
        OnError::Abort => as_state_owner(|| postpone_indexes(&mut upgrades, &locks)),
        OnError::SkipModule => Vec::new(),
    };
    budget.lock(&all_locks(&upgrades, &of_engines));

    budget.within(|| {
        releases::engines::migrate();
        as_state_owner(|| {
            for upgrade in upgrades {
                let schema = upgrade.schema.clone();
                rows.push(finish(&schema, || on_error.attempt(|| upgrade.run())));
            }
        });

        // `add_later_triggers` adds this release's new triggers to tables in any schema. Skip it if
        // a module failed to upgrade, because that module must stay unchanged.
        if rows.iter().all(|(.., failure)| failure.is_none()) {
            add_later_triggers(&engines::all());
        }
        if is_before_0_5_0 {
            v0_5_0::accept_existing_secrets();
        }
        releases::plain_answers::store_once();
        engines::audit::log::setup::columns::widen_times_of_all_logs();
        lost_rules::store_missing_rules(&engines::all());
    });

    let late_locks = indexes.iter().flat_map(|of_module| &of_module.locks);
    budget.lock(&late_locks.copied().collect::<Vec<_>>());
    budget.within(|| as_state_owner(|| indexes.iter().for_each(LastIndexes::build)));

    rows.sort_by(|(_, one, ..), (_, other, ..)| one.cmp(other));
    rows
}

/// Calls `run`, which upgrades `schema` or returns an error's message, and records a failure in
/// `community_state.module_run`.
fn finish(schema: &str, run: impl FnOnce() -> Result<(), String>) -> UpgradeRow {
    let registry::Installed {
        module, version, ..
    } = registry::require(schema);

    let module_run = ModuleRun::start(schema, RunKind::Migration);
    let failure = run().err();
    let now = if let Some(message) = &failure {
        module_run.end(RunOutcome::Failed(message));
        version.clone()
    } else {
        VERSION.to_owned()
    };
    (
        module.name.to_owned(),
        schema.to_owned(),
        version,
        now,
        failure,
    )
}
