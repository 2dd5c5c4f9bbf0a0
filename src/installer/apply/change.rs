//! Makes a schema that already has objects match its module's *definition*, which lists the objects
//! that the module's SQL files create.
//!
//! [`ModuleChange::plan`] only reads, and selects the statements. An upgrade can therefore lock
//! exactly their tables, and has little left to do under these locks.
//!
//! An object is *obsolete* if the definition recorded in `community_state` has it and the new one
//! does not. An *adopted* table is one that the application had before the module was installed. A
//! module can have *parts*, each of which needs the preceding ones: `spaces`, `content` and
//! `commerce` in the module `spaces`.

use super::comments::Comments;
use super::existing::Existing;
use super::run_scripts::ScriptRun;
use crate::engines::rollup::order::after_installation;
use crate::error;
use crate::installer::adoption::adopt::{self, AdoptionState};
use crate::installer::adoption::confirmation::RowCheck;
use crate::installer::adoption::finding::{self, InstallFinding, refuse_obstacles};
use crate::installer::adoption::superseded;
use crate::installer::compare::describe::{FactKey, SchemaDescription, Touched};
use crate::installer::compare::difference::{Difference, has_object};
use crate::installer::compare::facts::DefaultFact;
use crate::installer::compare::kind::ObjectKind;
use crate::installer::compare::statements;
use crate::installer::definition::Module;
use crate::installer::placeholders::in_schema;
use crate::installer::registry::{self, ObjectOrigin, objects, record_objects, run};
use crate::installer::releases::v0_9_0;
use crate::installer::steps::migration;
use crate::installer::steps::rollup_triggers;
use crate::installer::steps::scope::ChangeScope;
use crate::installer::topics::defaults;
use crate::installer::topics::script::Script;
use crate::pg::catalog::quote_ident;
use crate::pg::transaction::subtransaction::{attempt, message, sql_error_code};
use pgrx::prelude::*;

/// Obsolete objects of these kinds are dropped before the module's statements run.
const DROPPED_FIRST: [ObjectKind; 5] = [
    ObjectKind::Trigger,
    ObjectKind::Policy,
    ObjectKind::Constraint,
    ObjectKind::Index,
    ObjectKind::Grant,
];
/// Obsolete objects of these kinds are dropped after the module's statements have replaced what
/// used them. `Default` stands only for a generated column, which is dropped whole. Other obsolete
/// defaults, columns and tables stay.
const DROPPED_LAST: [ObjectKind; 4] = [
    ObjectKind::Default,
    ObjectKind::NotNull,
    ObjectKind::View,
    ObjectKind::Function,
];

/// The state to reach: `schema` matches `expected`, the definition of the first `parts` parts. In
/// an upgrade, `scope` exempts the owner's changes and postpones the work on large tables.
#[derive(Clone, Copy)]
pub struct Goal<'a> {
    pub module: &'static Module,
    pub schema: &'a str,
    pub parts: usize,
    pub expected: &'a SchemaDescription,
    pub scope: &'a ChangeScope,
}

pub struct ModuleChange {
    /// The objects that the schema had when the plan was made.
    pub found: SchemaDescription,
    pub adoption: AdoptionState,
    findings: Vec<InstallFinding>,
    /// The definition without the objects that adopted tables do not get, such as a column default
    /// that the application defines differently.
    pub ours: SchemaDescription,
    pub obsolete: Vec<(FactKey, String)>,
    /// The missing or different objects, which are to be created or replaced.
    pub repairs: Vec<FactKey>,
    /// The statements of the module's SQL files, without those that are known to be unnecessary.
    pub script: Script,
    comments: Comments,
    /// The definition to store in `community_state`. `None` if the stored one is the same.
    record: Option<SchemaDescription>,
}

impl ModuleChange {
    pub fn plan(goal: Goal, found: SchemaDescription) -> ModuleChange {
        let Goal {
            module,
            schema,
            parts,
            expected,
            scope,
        } = goal;

        let adoption = AdoptionState::of(schema, expected, &found, RowCheck::Locked);
        let mut findings = adoption.findings(module, schema, parts, expected, &found);
        findings.retain(|finding| scope.reports_on(&finding.key));
        let is_current = scope.is_upgrade && registry::is_of_this_release(module, schema, parts);
        if is_current {
            // `set_option(…, 'module_access', …)` on one table runs as an upgrade within the same
            // release. Do not then repeat the warnings about what clients can reach in each adopted
            // table.
            findings.retain(|finding| finding.key.kind != ObjectKind::Access);
        }

        let ours = adoption.applicable_definition(expected.clone());
        let obsolete = obsolete(goal, &ours, &found, &adoption);
        let differences = scope.differences(&ours, &after_first_drops(&found, &obsolete));
        let repairs: Vec<_> = differences
            .into_iter()
            .map(|difference| difference.key)
            .collect();

        let mut script = Script::of(module, parts, schema);
        let comments = Comments::of(schema);
        let existing = Existing {
            expected: &ours,
            repairs: &repairs,
            scope,
        };
        let unchanged = comments.unchanged(&repairs);
        script
            .statements
            .retain(|one| !existing.can_skip(one) && !unchanged.contains(one));
        if is_current && repairs.is_empty() {
            script.statements.clear();
        }

        let record = Some(scope.recorded(ours.clone()));
        let record = record.filter(|new| new.facts != objects(schema, ObjectOrigin::Module).facts);
        ModuleChange {
            found,
            adoption,
            findings,
            ours,
            obsolete,
            repairs,
            script,
            comments,
            record,
        }
    }

    /// Makes the changes, or raises one error that lists all conflicts that the plan found.
    /// `touched` must include every relation and function that changes, because only those are read
    /// again.
    pub fn apply(self, goal: Goal, touched: &Touched) {
        after_installation(goal.schema, || self.change_objects(goal, touched));
    }

    fn change_objects(self, goal: Goal, touched: &Touched) {
        let Goal {
            module,
            schema,
            parts,
            scope,
            ..
        } = goal;

        refuse_obstacles(schema, &self.findings);
        finding::warn(&self.findings);

        let is_new = registry::installed(schema).is_none();
        migration::queue_catch_up(schema);
        v0_9_0::expire_invitations_to_other_roles(module.name, schema);
        registry::record(module, schema, parts, &self.adoption.new_tables);
        record_objects(schema, ObjectOrigin::Before, &self.adoption.before);
        adopt::keep_access(schema, &self.adoption.new_tables);

        let describe_now = || self.found.refreshed(schema, touched);
        let has_work =
            !scope.is_upgrade || !self.repairs.is_empty() || !self.script.statements.is_empty();
        self.drop_obsolete(schema, &DROPPED_FIRST, || self.found.clone());
        if has_work {
            let existing = Some(Existing {
                expected: &self.ours,
                repairs: &self.repairs,
                scope,
            });
            ScriptRun {
                schema,
                existing,
                is_trial: false,
            }
            .run(&self.script);
            if scope.is_installed
                && self
                    .repairs
                    .iter()
                    .any(|key| key.kind == ObjectKind::Trigger)
            {
                rollup_triggers::replace_triggers(
                    schema,
                    &self.ours,
                    &self.found,
                    &describe_now(),
                    scope,
                );
            }
            scope.own.restore_kept(schema, &self.ours, describe_now);
        }

        self.drop_obsolete(schema, &DROPPED_LAST, describe_now);
        if has_work {
            self.comments.record_and_restore(schema);
        }
        if is_new {
            grant_usage(schema);
        }
        if has_work {
            repair_remaining(schema, &self.ours, scope, describe_now);
        }

        self.adoption.drop_withheld(schema, &self.found);
        superseded::restore_on_closed_table(schema, &self.adoption.before);
        scope.queue_validations(schema);
        scope.own.warn(module.name, schema);

        if let Some(record) = &self.record {
            record_objects(schema, ObjectOrigin::Module, record);
        }
        defaults::apply(module, schema, &self.found, is_new);
        record_objects(schema, ObjectOrigin::Kept, &still_kept(goal));
    }

    fn drop_obsolete(
        &self,
        schema: &str,
        kinds: &[ObjectKind],
        describe_now: impl Fn() -> SchemaDescription,
    ) {
        let obsolete: Vec<_> = self
            .obsolete
            .iter()
            .filter(|(key, _)| kinds.contains(&key.kind))
            .collect();
        if obsolete.is_empty() {
            return;
        }

        let found = describe_now();
        let kept = found.clone().without(&SchemaDescription {
            facts: self.obsolete.clone(),
        });
        let found = found.index();

        in_schema(schema, || {
            for (key, definition) in obsolete.iter().filter(|(key, _)| found.contains_key(key)) {
                if key.kind == ObjectKind::Function {
                    migration::pass_on_grants(schema, key, &self.ours);
                }
                if let Some(statement) = statements::removal_keeping(key, definition, &kept) {
                    run(&statement, &[]);
                }
            }
        });
    }
}

/// Returns the objects that `remove_module` left behind and that this installation does not use
/// again, such as the tables of `commerce` if only `content` is installed. Excludes the saved
/// retention triggers of installed tables, which `defaults::apply` has just created again.
fn still_kept(goal: Goal) -> SchemaDescription {
    let mut kept = objects(goal.schema, ObjectOrigin::Kept).without(goal.expected);
    kept.facts.retain(|(key, _)| {
        let table = FactKey::of(ObjectKind::Table, &key.relation, "");
        key.kind != ObjectKind::Trigger || goal.expected.get(&table).is_none()
    });
    kept
}

/// Returns the obsolete objects that still exist and can be dropped. Those that an adopted table
/// had before the module stay, and so does a retention policy that the owner has changed.
fn obsolete(
    goal: Goal,
    ours: &SchemaDescription,
    found: &SchemaDescription,
    adoption: &AdoptionState,
) -> Vec<(FactKey, String)> {
    let wanted = ours.index();
    let there = found.index();
    let theirs = adoption.before.index();
    let has_column = |key: &FactKey| wanted.contains_key(&key.as_kind(ObjectKind::Column));
    let mut obsolete = goal.scope.obsolete(goal.schema, ours);

    // Releases 0.10.0 to 0.13.0 recorded the withheld policies that they left in place as `kept`.
    let kept = objects(goal.schema, ObjectOrigin::Kept).without(ours);
    let kept = kept.of_kind(ObjectKind::Policy);
    obsolete.extend(
        kept.filter(|(key, _)| goal.expected.get(key).is_some())
            .cloned(),
    );

    obsolete.retain(|(key, definition)| {
        there.contains_key(key)
            && !theirs.contains_key(key)
            && match key.kind {
                ObjectKind::Default => {
                    DefaultFact::decode(definition).is_generated() && !has_column(key)
                }
                ObjectKind::NotNull => has_column(key),
                ObjectKind::Trigger if key.name.starts_with("retention_") => {
                    has_object(key, definition, &there, found)
                }
                kind => DROPPED_FIRST.contains(&kind) || DROPPED_LAST.contains(&kind),
            }
    });
    obsolete
}

/// Predicts the schema after the obsolete triggers, policies, constraints, indexes and grants are
/// dropped. A trigger on `auth.users` is dropped by `DROP FUNCTION … CASCADE`, so its function and
/// that function's other triggers disappear too.
fn after_first_drops(
    found: &SchemaDescription,
    obsolete: &[(FactKey, String)],
) -> SchemaDescription {
    let mut facts = found.facts.clone();
    for (gone, definition) in obsolete
        .iter()
        .filter(|(key, _)| DROPPED_FIRST.contains(&key.kind))
    {
        let function = statements::function_of_outer_trigger(gone, definition);
        facts.retain(|(key, text)| {
            let goes_along = |function: &str| match key.kind {
                ObjectKind::Function => key.bare_name() == function,
                ObjectKind::Trigger => text.contains(&format!("EXECUTE FUNCTION {function}(")),
                _ => false,
            };
            key != gone && !function.is_some_and(goes_along)
        });
    }
    SchemaDescription { facts }
}

pub fn grant_usage(schema: &str) {
    run(
        &format!(
            "GRANT USAGE ON SCHEMA {} TO anon, authenticated, service_role",
            quote_ident(schema)
        ),
        &[],
    );
}

/// Repairs the differences that remain after the module's statements, such as a missing constraint
/// on an adopted table, a disabled trigger or a revoked grant. Raises one error that lists every
/// repair that failed, for example because existing rows violate a constraint.
fn repair_remaining(
    schema: &str,
    expected: &SchemaDescription,
    scope: &ChangeScope,
    describe_now: impl Fn() -> SchemaDescription,
) {
    let differences = scope.differences(expected, &describe_now());
    let failures: Vec<_> = differences
        .iter()
        .filter_map(|one| try_repair(schema, one, scope))
        .collect();
    if let Some((code, _)) = failures.first() {
        let all: Vec<_> = failures.iter().map(|(_, text)| text.as_str()).collect();
        error::raise(error::module::obstacles(*code, schema, &all));
    }

    if !differences.is_empty() {
        let left = scope.differences(expected, &describe_now()).into_iter();
        let left = left.filter(|difference| !scope.is_unvalidated(&difference.key));
        let names: Vec<_> = left.map(|difference| difference.key.to_string()).collect();
        if !names.is_empty() {
            error::module::still_different(&quote_ident(schema), &names.join(", "))
                .report(PgLogLevel::WARNING);
        }
    }
}

/// Runs the statement that repairs a difference, if there is one. Returns the error if it fails.
fn try_repair(
    schema: &str,
    difference: &Difference,
    scope: &ChangeScope,
) -> Option<(PgSqlErrorCode, String)> {
    let mut statement = statements::repair(difference)?;
    if scope.is_unvalidated(&difference.key) {
        statement += " NOT VALID";
    }

    let failure = in_schema(schema, || attempt(|| run(&statement, &[]))).err()?;
    let code = sql_error_code(&failure);

    // A lock timeout must end the whole call, so raise it instead of trying the next repair.
    if code == PgSqlErrorCode::ERRCODE_LOCK_NOT_AVAILABLE {
        failure.rethrow();
    }
    Some((code, message(&failure)))
}
