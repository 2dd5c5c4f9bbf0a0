//! Validates an attachment. The commit of a migration, `attachments()`, `status()` and most create
//! calls, such as `create_rollup()`, share this code.
//!
//! An attachment is one feature configured on one table, such as a rollup, stored as the JSON
//! argument of its triggers. All rollups of a child table share one attachment, and each is a
//! *part* of it. Other features have a single part.

use super::call::CallKind;
use super::cause::{self, Cause};
use super::feature::{Engine, FeatureSpec};
use super::names::{NameHistory, NameResolver};
use super::problem::{Problem, ProblemCollector, ProblemLevel};
use super::store::Attachment;
use super::table::Table;
use super::{bypass, trigger};
use crate::error::{self, ErrorReport};
use crate::pg::catalog::citus;
use crate::pg::catalog::lookup::{self, RelationName};
use pgrx::PgLogLevel;
use pgrx::pg_sys::Oid;
use serde::de::DeserializeOwned;
use std::collections::BTreeSet;

/// Raises the first error that keeps `spec` from working on the table, and warns of lesser
/// problems.
pub fn require_valid<K: FeatureSpec + DeserializeOwned>(table: Oid, spec: &K) {
    require_valid_in(CallKind::of::<K>(table, |_| true), table, spec);
}

/// Like [`require_valid`], for a create call that already knows its kind.
pub fn require_valid_in<K: FeatureSpec>(call: CallKind, table: Oid, spec: &K) {
    require_that(table, |check| {
        check.call = call;
        collect_problems(check, K::engine(), spec, true)
    });
    bypass::warn(K::engine(), &Table::existing(table));
}

/// Raises the first error that `find` collects, or else emits its warnings. A create call uses this
/// for checks that it runs separately from [`require_valid`].
pub fn require_that(table: Oid, find: impl FnOnce(&mut ProblemCollector)) {
    let table = Table::existing(table);
    let mut check = new_collector(&table, None, true);
    check.is_creating = true;
    find(&mut check);

    let mut warnings = Vec::new();
    for Problem { level, cause } in check.problems {
        match level {
            ProblemLevel::Refuses(error) => error::raise(*error),
            ProblemLevel::RefusesMigration | ProblemLevel::Warns => warnings.push(cause),
            ProblemLevel::MissingOrDisabled => (),
        }
    }
    for cause in warnings {
        error::attachment::lesser_problem(&cause.to_string()).report(PgLogLevel::WARNING);
    }
}

/// Sends a notice with the columns and constraints whose rules a repeated call has kept, although
/// it does not name them.
pub fn report_kept(table: Oid, spec: &dyn FeatureSpec, kept: BTreeSet<&String>) {
    if !kept.is_empty() {
        let table = Table::existing(table);
        let detach_call = spec.detach_call(&table);
        let kept = kept.into_iter().cloned().collect::<Vec<_>>().join(", ");
        error::attachment::kept_rules(&table.name.to_string(), &kept, &detach_call)
            .report(PgLogLevel::NOTICE);
    }
}

/// Raises 0A000 if Citus manages one of the relations, or a table that one of them reads as a view.
/// [`require_valid`] includes this test, so a create call needs it only for what it reads earlier.
pub fn refuse_citus(relations: &[Oid]) {
    if let Some(refusal) = citus_refusal(relations) {
        error::raise(refusal);
    }
}

fn citus_refusal(relations: &[Oid]) -> Option<ErrorReport> {
    let table = RelationName::of(citus::first_managed(relations)?)?;
    Some(error::attachment::managed_by_citus(&table.to_string()))
}

/// Checks whether all tables, columns and expressions in `spec` resolve.
pub fn is_resolved(table: Oid, spec: &dyn FeatureSpec) -> bool {
    let table = Table::existing(table);
    let history = &mut NameHistory::default();
    let mut names = NameResolver::following(&table, &table, history);
    spec.boxed().resolve_names(&mut names);
    names.errors.is_empty()
}

/// Returns the problems that one part would have if `without_index` were dropped. Skips slow
/// searches for problems that reject no migration, and does not check whether the part's own
/// triggers exist and are enabled.
pub fn problems_without_warnings(part: &Attachment, without_index: Option<Oid>) -> Vec<Problem> {
    let mut check = new_collector(&part.table, without_index, false);
    collect_problems(&mut check, part.engine, &*part.spec, false);
    check.problems
}

/// Returns the problems of one part, joined by semicolons, or `None` if it has none.
pub fn describe_problems(part: &Attachment) -> Option<String> {
    cause::describe_all(&causes(part))
}

/// Returns the causes of all problems of one part. A part that another session has dropped
/// meanwhile has none.
pub fn causes(part: &Attachment) -> Vec<Cause> {
    let mut check = new_collector(&part.table, None, true);
    collect_problems(&mut check, part.engine, &*part.spec, false);
    collect_trigger_problems(&mut check, part);
    if check.problems.is_empty() || part.reload().is_none() {
        return Vec::new();
    }
    check
        .problems
        .into_iter()
        .map(|problem| problem.cause)
        .collect()
}

/// Checks whether the table and its partitions have all triggers of the attachment, and all are
/// enabled.
pub fn has_all_triggers(attachment: &Attachment) -> bool {
    let mut check = new_collector(&attachment.table, None, false);
    collect_trigger_problems(&mut check, attachment);
    check.problems.is_empty()
}

fn new_collector(
    table: &Table,
    without_index: Option<Oid>,
    wants_warnings: bool,
) -> ProblemCollector<'_> {
    ProblemCollector {
        table,
        without_index,
        wants_warnings,
        is_creating: false,
        call: CallKind::New,
        problems: Vec::new(),
    }
}

fn collect_problems(
    check: &mut ProblemCollector,
    engine: &Engine,
    spec: &dyn FeatureSpec,
    is_creating: bool,
) {
    let history = &mut NameHistory::default();
    let mut names = NameResolver::following(check.table, check.table, history);
    names.is_creating = is_creating;
    spec.boxed().resolve_names(&mut names);

    // `create_reference_table('plans')` renames `members`, which references it, to a shard such as
    // `members_102009`. That RENAME fires the event triggers, so this also rejects its commit.
    let used = [&[check.table.oid], &names.uses.relations[..]].concat();
    if let Some(refusal) = citus_refusal(&used) {
        return check.refuse(refusal);
    }
    if !names.errors.is_empty() {
        for error in names.errors {
            check.refuse(error);
        }
        return;
    }

    for comparison in &names.uses.changed_comparisons {
        check.refuse_comparison(*comparison);
    }
    if engine.acts_as_owner {
        let partitions = lookup::partitions(check.table.oid).into_iter();
        for partition in partitions {
            if lookup::owner(partition) != Some(check.table.owner)
                && let Some(partition) = Table::of(partition)
            {
                let names = [&check.table.name, &partition.name];
                let text = format!("{} and {} have different owners", names[0], names[1]);
                check.add_message(text, ProblemLevel::RefusesMigration);
            }
        }
    }

    spec.find_problems(check);
}

/// Finds missing and disabled triggers, on the table and on its partitions.
fn collect_trigger_problems(check: &mut ProblemCollector, part: &Attachment) {
    let partitions = lookup::partitions(part.table.oid);
    let triggers = if partitions.is_empty() {
        Vec::new()
    } else {
        trigger::on(&partitions)
    };

    let mut wanted = part.spec.triggers();
    wanted.retain(|one| (one.is_needed_on)(part.table.oid));
    // A dump of an earlier release has no `<function>_move` trigger, which detects rows that MERGE
    // moves between partitions. So require it only if the table or a partition has it.
    wanted.retain(|one| {
        !one.is_for_moves
            || part
                .triggers
                .iter()
                .chain(&triggers)
                .any(|own| own.name == one.name)
    });
    if !expects_later_triggers() {
        wanted
            .retain(|one| !one.is_optional || part.triggers.iter().any(|own| own.name == one.name));
    }

    for definition in &wanted {
        let found = part.triggers.iter().find(|one| one.name == definition.name);
        let is_enabled = found.map(|trigger| trigger.is_enabled);
        check.expect_enabled(&part.table, &definition.name, is_enabled);
    }

    for partition in partitions.into_iter().filter_map(Table::of) {
        let first = triggers.partition_point(|one| one.table.to_u32() < partition.oid.to_u32());
        let own = triggers[first..].iter();
        let own = own.take_while(|one| one.table == partition.oid);
        let needed = wanted
            .iter()
            .filter(|one| one.is_per_row || part.engine.is_copied_to_partitions);
        let states: Vec<_> = needed
            .map(|definition| {
                let found = own.clone().find(|one| one.name == definition.name);
                (&definition.name, found.map(|trigger| trigger.is_enabled))
            })
            .collect();

        if !states.is_empty() && states.iter().all(|(_, state)| state.is_none()) {
            check.add(
                Cause::PartitionWithoutTriggers(partition.name),
                ProblemLevel::MissingOrDisabled,
            );
            continue;
        }
        for (name, is_enabled) in states {
            check.expect_enabled(&partition, name, is_enabled);
        }
    }
}

/// Checks whether the database is recent enough that a missing `<function>_start` trigger is a
/// problem. The releases without that trigger also lack `community_state.catch_up`.
fn expects_later_triggers() -> bool {
    crate::state::has_table("catch_up")
}
