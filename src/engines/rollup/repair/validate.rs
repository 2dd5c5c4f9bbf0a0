//! Backfills "pending" rollups, which were created with `validate => false`. Each step recounts one
//! batch of parent rows in key order, such as posts 1 to 1,000, and the caller commits between
//! steps.
//!
//! While a rollup is pending, each write to the child table recounts the affected parents, so a
//! corrected parent stays correct. The same batches recount rollups that a module upgrade has
//! changed.

use super::inspect;
use crate::attachment::feature::TriggerArgument;
use crate::attachment::store;
use crate::attachment::table::Table;
use crate::engines::rollup::queries::group::{Group, each};
use crate::engines::rollup::registry::{self, rollups_of};
use crate::engines::rollup::resolve::{find_table, groups};
use crate::engines::rollup::spec::{Rollup, Rollups};
use crate::engines::rollup::write::child_triggers;
use crate::engines::rollup::write::levels;
use crate::engines::rollup::write::recount;
use crate::pg::catalog::operators;
use crate::pg::catalog::{self, open, quote_literal};
use crate::pg::context::with_settings;
use crate::pg::owner_rights::as_owner;
use crate::pg::query;
use crate::pg::rollup_write::as_rollup_write;
use crate::pg::transaction::batch::keep_writers_out;
use pgrx::pg_sys::Oid;
use serde_json::json;
use std::collections::BTreeSet;

/// The number of parent rows in a batch. Writers of the corrected rows wait until the batch
/// commits.
const BATCH: i64 = 1000;

#[derive(Default)]
pub struct ValidationStep {
    /// The rollup columns that the step worked on, for messages, such as `public.posts.like_count`.
    pub title: String,
    pub checked: i64,
    pub corrected: i64,
    /// The position to pass to the next step: a [`fingerprint`] of the rollups, then the batch's
    /// last key. After the last batch it has no key. The next step then marks the rollups as
    /// validated, and returns `None` here.
    pub next: Option<Vec<String>>,
}

/// Pending rollups that are backfilled together, because they have the same child table, parent
/// table, key and `at_commit` option.
pub struct PendingRollups {
    child: Table,
    /// Contains at least one rollup.
    spec: Rollups,
}

impl PendingRollups {
    /// Finds the next pending rollups of `parent`, or of any table of the current user, and
    /// acquires ACCESS SHARE locks on their tables.
    pub fn next(parent: Option<Oid>) -> Option<PendingRollups> {
        let mut children = inspect::of_caller(parent).into_iter();
        children.find_map(|(child, mut spec)| {
            let first = spec.counters.iter().find(|one| one.pending)?.clone();
            spec.counters.retain(|one| {
                one.pending
                    && (&one.parent, &one.key, one.at_commit)
                        == (&first.parent, &first.key, first.at_commit)
            });
            inspect::lock(&child, &spec).then_some(PendingRollups { child, spec })
        })
    }

    pub fn parent(&self) -> &str {
        &self.spec.counters[0].parent
    }

    /// Runs the step that follows `after`, the position that the previous step returned. Starts
    /// from the first row if `after` is empty, or belongs to other rollups or to since-replaced
    /// triggers.
    pub fn step(&self, after: &[String]) -> ValidationStep {
        let PendingRollups { child, spec } = self;
        let mut step = ValidationStep {
            title: spec
                .counters
                .iter()
                .map(Rollup::title)
                .collect::<Vec<_>>()
                .join(" and "),
            ..ValidationStep::default()
        };

        let fingerprint = fingerprint(child, spec);
        let last = after
            .split_first()
            .filter(|(first, _)| **first == fingerprint);
        if let Some((_, [])) = last {
            mark_validated(child, spec);
            return step;
        }

        child_triggers::before_recount(child.oid);
        as_owner(child.owner, || {
            for group in groups(spec, &open(child.oid)) {
                let end = correct_batch(&group, last.map(|(_, key)| key), &mut step);
                step.next = Some([fingerprint.clone()].into_iter().chain(end).collect());
            }
        });

        // Update the `at_commit` rollups that aggregate the corrected rows now. A lock wait during
        // COMMIT would keep the batch's rows locked, and could not be retried.
        flush_above(self.parent(), &mut Vec::new());
        step
    }
}

/// Corrects one batch of a parent table whose rollups an upgrade has changed. Returns the position
/// for the next call, or `None` at the end. A position is JSON such as `[0,["1000"]]`: the index of
/// a [`Group`] of rollups, and the last key.
///
/// `columns` is empty in a step that a release before 0.13.0 has queued. Such a step corrects all
/// rollups except those that may hold imported values.
pub fn recount_batch(parent: &str, columns: &[&str], position: Option<&str>) -> Option<String> {
    let position = position.and_then(|text| serde_json::from_str(text).ok());
    let (wanted, after): (usize, Vec<String>) = position.unwrap_or_default();

    let mut number = 0;
    let mut end = None;
    inspect::each(
        inspect::of_caller(Some(find_table(parent)?)),
        |_, rollup| match columns {
            [] => !crate::engines::rollup::registry::may_hold_imports(rollup),
            _ => columns.contains(&rollup.column.as_str()),
        },
        |group| {
            if number == wanted {
                child_triggers::before_recount(group.child_oid);
                end = Some(correct_batch(
                    group,
                    Some(&after),
                    &mut ValidationStep::default(),
                ));
            }
            number += 1;
        },
    );

    flush_above(parent, &mut Vec::new());
    end.map(|key| json!((wanted + usize::from(key.is_empty()), key)).to_string())
}

/// Applies the buffered changes of `table` to its parent tables, then theirs to their parents, and
/// so on, even for `at_commit` rollups.
fn flush_above(table: &str, seen: &mut Vec<Oid>) {
    if let Some(table) = find_table(table).filter(|table| !seen.contains(table)) {
        seen.push(table);
        levels::flush(table);
        for rollup in rollups_of(table).counters {
            flush_above(&rollup.parent, seen);
        }
    }
}

/// Returns a text that changes if the rollups or the triggers on `child` itself are replaced or
/// disabled. The backfill then starts again, because the parents that it has checked may have
/// become wrong.
fn fingerprint(child: &Table, spec: &Rollups) -> String {
    let triggers = store::attachments::<Rollups>(child.oid)
        .into_iter()
        .flat_map(|one| one.triggers);
    let versions = String::from_iter(triggers.map(|trigger| trigger.version));
    format!("{} {versions} {}", child.oid.to_u32(), spec.text())
}

/// Corrects the batch of parents that follows the key `after`. Returns its last key, or an empty
/// vector at the end of the table. The last batch includes all parents with a NULL key.
fn correct_batch(
    group: &Group,
    after: Option<&[String]>,
    step: &mut ValidationStep,
) -> Vec<String> {
    let mut range = format!("NOT {}", group.lacks_key());
    if let Some(key) = after.filter(|key| key.len() == group.keys.len()) {
        range += &format!(" AND {}", key_bound(group, key, true));
    }

    let order = group.keys(|_, key| format!("p.{}", key.parent));
    let texts = group.keys(|_, key| format!("p.{}::text", key.parent));
    let end = format!(
        "SELECT ARRAY[{texts}] {} ORDER BY {order} OFFSET {} LIMIT 1",
        group.parents_where(&range),
        BATCH - 1
    );
    let end = query::value::<Vec<String>>(&end, &[]);
    let ranges = match &end {
        Some(key) => vec![format!("{range} AND {}", key_bound(group, key, false))],
        None => vec![range, group.lacks_key()],
    };

    for range in ranges {
        let parents = group.parents_where(&range);
        step.checked += query::values::<i64>(&format!("SELECT count(*) {parents}"), &[])
            .iter()
            .sum::<i64>();
        query::connect(|connection| {
            with_settings(&group.planner_settings(), || {
                step.corrected +=
                    as_rollup_write(|| recount::correct(connection, group, Some(&range), None));
                recount::require_latest(connection, group, || group.wrong_each(&parents));
            });
        });
    }
    end.unwrap_or_default()
}

/// Returns SQL that tests whether the key of the parent `p` is greater than `key` (`is_after`), or
/// else at most `key`. An index can evaluate either test.
fn key_bound(group: &Group, key: &[String], is_after: bool) -> String {
    let parts = group.keys.iter().zip(key).map(|(own, text)| {
        let column = &own.parent_column;
        let type_name = catalog::type_name(catalog::base_type(column.type_oid), -1);
        let less = operators::less(column.type_oid, column.type_oid).unwrap_or_default();
        (
            format!("{}::{type_name}", quote_literal(text)),
            less,
            format!("p.{}", own.parent),
        )
    });
    let parts: Vec<_> = parts.collect();

    if parts.iter().all(|(_, less, _)| less == "<") {
        let values = each(&parts, ", ", |_, part| part.0.clone());
        let columns = each(&parts, ", ", |_, part| part.2.clone());
        return format!(
            "({values}) {} ({columns})",
            if is_after { "<" } else { ">=" }
        );
    }

    // A row comparison would not find the operators of an extension's type, such as citext. Compare
    // column by column, with qualified operators.
    let follows = parts
        .iter()
        .rev()
        .fold("false".to_owned(), |rest, (value, less, column)| {
            format!("({value} {less} {column} OR NOT {column} {less} {value} AND {rest})")
        });
    if is_after {
        follows
    } else {
        format!("NOT {follows}")
    }
}

/// Clears `pending` in the triggers' argument, after waiting for the child table's writers and
/// blocking new ones.
fn mark_validated(child: &Table, validated: &Rollups) {
    keep_writers_out(child.oid);
    let mut spec = rollups_of(child.oid);
    for rollup in spec
        .counters
        .iter_mut()
        .filter(|one| validated.counters.contains(one))
    {
        rollup.pending = false;
    }
    registry::update_argument(child.oid, &spec);
}

/// Returns the current user's parent tables that have a pending rollup. Acquires no lock.
pub fn parents() -> Vec<Table> {
    let counters = inspect::of_caller(None)
        .into_iter()
        .flat_map(|(_, spec)| spec.counters);
    let names = counters.filter(|one| one.pending).map(|one| one.parent);
    let names = BTreeSet::from_iter(names);
    names.iter().filter_map(|name| Table::parse(name)).collect()
}
