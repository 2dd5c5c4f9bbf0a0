//! Tracks one attachment through the DDL statements of a transaction.
//!
//! An attachment is one feature configured on one table, such as a rollup, stored as the JSON
//! argument of its triggers. All rollups of a child table share one attachment, and each is a
//! *part* of it. Other features have a single part. A create call, such as `create_rollup()`, sets
//! a feature up, and a detach call, such as `drop_rollup()`, removes it.
//!
//! Suppose that a rollup counts `likes` by `post_id`. `DROP COLUMN post_id` breaks it, but the
//! transaction may still rename `new_post_id` to `post_id`. So [`Watch::follow`] only updates the
//! stored names after each statement, and records whether a recount is needed. At the commit,
//! [`Watch::new_problem`] and [`Watch::refuse_swap`] decide whether the migration is rejected.

use super::dropped_tables;
use super::source_view::SourceView;
use crate::attachment::feature::{DdlChange, UnseenChange};
use crate::attachment::names::{NameHistory, ObjectRole, UsedObjects};
use crate::attachment::problem::{Problem, ProblemLevel};
use crate::attachment::store::{self, Attachment};
use crate::attachment::{check, partitions};
use crate::error::{self, ErrorReport, ddl as errors};
use crate::pg::catalog::alter;
use crate::pg::catalog::lookup::{self, RelationName};
use crate::pg::catalog::quote_ident;
use crate::pg::query;
use crate::pg::trees::ddl_command::{DdlAction, DdlCommand, DdlTarget};
use pgrx::PgLogLevel;
use pgrx::pg_sys::Oid;
use rustc_hash::FxHashSet;

#[derive(Clone)]
pub struct Watch {
    /// The attachment before the transaction's first DDL on it. Rejecting the migration rolls back
    /// to this state, so errors and hints use its names.
    first: Attachment,
    /// The damage that [`Watch::new_problem`] accepts. Initially, this is how broken the attachment
    /// already was before the migration.
    tolerated: Damage,
    /// The attachment whose stored names are resolved again after each statement. It is the one
    /// from before the migration, until a create call replaces the triggers.
    base: Attachment,
    /// The tables and columns to which the names in `base` originally resolved. Comparing them with
    /// `uses` shows whether one was replaced.
    base_uses: UsedObjects,
    history: NameHistory,
    /// The attachment after the most recent DDL statement.
    pub last: Attachment,
    uses: UsedObjects,
    partitions: Vec<Oid>,
    source: SourceView,
    /// The columns that a benchmark read through views before the migration. Unlike `source`, this
    /// is kept when the create call is repeated, because that call does not update the
    /// application's own views, which may still read a replaced column.
    first_source: SourceView,
    pub unseen: UnseenChange,
    /// The table was dropped with the attachment on it.
    is_dropped: bool,
    /// The parts that were removed because DROP … CASCADE dropped a table that they need.
    detached: Vec<Attachment>,
    /// A table or column that has taken one of the stored names, although it had another role in
    /// this kind of feature.
    pub usurper: Option<(Oid, i16)>,
    /// The `usurper` from before a create call that has changed only other parts.
    earlier_usurper: Option<(Oid, i16)>,
}

/// How broken an attachment is: (stored names that do not resolve, all problems). (1, 1) is worse
/// than (0, 3), because an unresolved name prevents the search for other problems.
type Damage = (usize, usize);

/// Returns the attachment's problems for which `counts` is true: their totals, and each problem
/// with the index of its part.
fn problems(
    attachment: &Attachment,
    counts: impl Fn(&Problem) -> bool,
) -> (Damage, Vec<(usize, Problem)>) {
    let mut all = Vec::new();
    for (i, part) in attachment.detachable_parts().iter().enumerate() {
        let problems = check::problems_without_warnings(part, None)
            .into_iter()
            .filter(&counts);
        all.extend(problems.map(|problem| (i, problem)));
    }

    let missing = if all.is_empty() {
        0
    } else {
        attachment.missing()
    };
    ((missing, all.len()), all)
}

fn without(tables: &[Oid], others: &[Oid]) -> Vec<Oid> {
    let others = FxHashSet::from_iter(others);
    tables
        .iter()
        .filter(|one| !others.contains(one))
        .copied()
        .collect()
}

/// Rejects the migration with an error whose hint shows the part's detach call.
pub fn refuse(part: &Attachment, problem: &str) -> ! {
    error::raise(refusal(part, problem, &part.detach_call()))
}

fn refusal(part: &Attachment, problem: &str, detach_call: &str) -> ErrorReport {
    let title = part.title();
    match part.engine.cost_of_detaching {
        Some(cost) => errors::breaks_at_a_cost(&title, problem, cost, detach_call),
        None => errors::breaks(&title, problem, detach_call),
    }
}

impl Watch {
    pub fn new(now: Attachment) -> Watch {
        let mut history = NameHistory::default();
        let uses = now.follow(&now.table, &mut history).1;
        let source = SourceView::of(&now);
        Watch {
            tolerated: problems(&now, Problem::refuses_migration).0,
            first_source: source.clone(),
            source,
            base_uses: uses.clone(),
            uses,
            history,
            partitions: lookup::partitions(now.table.oid),
            first: now.clone(),
            base: now.clone(),
            last: now,
            unseen: UnseenChange::Nothing,
            is_dropped: false,
            detached: Vec::new(),
            usurper: None,
            earlier_usurper: None,
        }
    }

    /// Prepares for the next DDL statement. If the triggers have changed since the last one, for
    /// example through a repeated `create_rollup()`, tracking restarts from their current argument.
    /// The state from before the migration, and any pending recount, are kept.
    pub fn resume(&mut self, now: Attachment) {
        if now.triggers != self.last.triggers {
            let earlier_usurper = self.remaining_usurper(&now);
            let fresh = Watch::new(now);
            *self = Watch {
                first: self.first.clone(),
                first_source: self.first_source.clone(),
                tolerated: self.tolerated.min(fresh.tolerated),
                unseen: self.unseen,
                detached: self.detached.clone(),
                earlier_usurper,
                ..fresh
            };
        }
    }

    /// Checks whether the transaction has renamed or dropped something that the argument
    /// references. A later CREATE TABLE or RENAME may then give that name to another object.
    pub fn has_vacant_names(&self) -> bool {
        self.last.spec.text() != self.base.spec.text() || self.uses.missing > 0
    }

    /// Updates the attachment after a statement that affected `relations`: writes new names into
    /// its triggers, handles added and removed partitions, and records whether its data must be
    /// recomputed.
    pub fn follow(&mut self, command: &DdlCommand, relations: &[Oid]) {
        let Some(mut now) = self.last.reload() else {
            self.is_dropped = RelationName::of(self.last.table.oid).is_none();
            if self.is_dropped {
                for part in self.last.detachable_parts() {
                    part.spec.clean_up(&part.table);
                }
            }
            return;
        };

        self.move_side_tables(&now);
        let (spec, uses) = self.base.follow(&now.table, &mut self.history);
        let is_changed = spec.text() != now.spec.text();
        now.spec = spec;

        if command.action == DdlAction::Cascade && uses.missing > self.uses.missing {
            return self.follow_cascade(now, uses);
        }
        // The trigger on a rollup's parent lists its child tables. Once the last of them is
        // dropped, the parent needs no trigger.
        if uses.relations.len() < self.uses.relations.len() && now.spec.triggers().is_empty() {
            return partitions::drop_triggers(&now);
        }

        self.detect_changed_columns(command, &uses);
        if is_changed {
            partitions::write(&now);
        }
        self.follow_partitions(&now, command, relations);

        let unseen = now.spec.follow_ddl(&DdlChange {
            command,
            relations,
            table: &now.table,
            uses: &uses,
            former_table: &self.last.table,
            former: &*self.last.spec,
            has_vacant_names: self.has_vacant_names(),
        });
        self.unseen = self.unseen.max(unseen);

        self.uses = uses;
        self.last = now.reload().unwrap_or(now);
    }

    fn follow_cascade(&mut self, now: Attachment, uses: UsedObjects) {
        match dropped_tables::after_cascade(now.clone()) {
            // CASCADE has removed these parts. Leave `self.last` outdated, so that `resume` sees
            // changed triggers before the next statement, and tracks only the remaining parts.
            Some(parts) => self.detached.extend(parts),
            None => {
                // The attachment stays although CASCADE has broken it. That must not fail the
                // commit.
                self.tolerated = (usize::MAX, 0);
                self.source = SourceView::default();
                self.uses = uses;
                self.last = now.reload().unwrap_or(now);
            }
        }
    }

    /// Applies a table's new owner or schema to the feature's internal tables, such as
    /// `audit_log_seal`. Those in a separate schema stay there.
    fn move_side_tables(&self, now: &Attachment) {
        let former = &self.last.table;
        let table = &now.table;
        let is_own = |relation: &Oid| lookup::owner(*relation) == Some(former.owner);
        let sides = now.spec.side_tables().iter();
        let sides = sides.filter_map(|side| former.name_in_schema(&None, side).find_table());
        let sides: Vec<_> = sides.filter(is_own).collect();

        if table.owner != former.owner {
            let others = self.last.spec.owned_relations(former);
            for relation in sides.iter().copied().chain(others) {
                alter::set_owner(relation, table.owner);
            }
        }
        if table.name.schema != former.name.schema {
            let schema = quote_ident(&table.name.schema);
            for side in sides.into_iter().filter_map(RelationName::of) {
                query::execute_ddl(&format!("ALTER TABLE {side} SET SCHEMA {schema}"));
            }
        }
    }

    /// Records in `unseen` whether the statement replaced, rewrote or retyped a column that the
    /// trigger argument requires, such as a rollup's `post_id`.
    fn detect_changed_columns(&mut self, command: &DdlCommand, uses: &UsedObjects) {
        let is_used = |name: &String| match command.targets.first() {
            Some(DdlTarget::Relation(table)) => lookup::column_number(*table, name)
                .is_some_and(|number| uses.columns.contains(&(*table, number))),
            _ => false,
        };
        if uses.columns != self.uses.columns || command.rewritten.iter().any(is_used) {
            self.unseen = UnseenChange::Values;
        } else if command.retyped.iter().any(is_used) {
            self.unseen = self.unseen.max(UnseenChange::Types);
        }
    }

    fn follow_partitions(&mut self, now: &Attachment, command: &DdlCommand, relations: &[Oid]) {
        let former = &self.last.table;
        let present = lookup::partitions(now.table.oid);
        let added = without(&present, &self.partitions);
        let removed = without(&self.partitions, &present);

        for partition in &removed {
            partitions::drop_copies(now, *partition);
        }
        for partition in &present {
            if added.contains(partition) {
                partitions::set_up_new(now, *partition);
            } else if now.table.owner != former.owner {
                partitions::transfer_to_table_owner(now, *partition);
            } else if command.action == DdlAction::Rename
                && now.engine.is_copied_to_partitions
                && (relations.contains(partition) || now.table.name != former.name)
            {
                partitions::write_on(now, *partition);
            }
        }

        // Attaching, detaching or dropping a partition adds or removes rows without firing
        // triggers. Recompute everything, unless the feature can apply just those rows.
        let has_other_rows = command.action != DdlAction::CreateTable
            && !added
                .iter()
                .chain(&removed)
                .copied()
                .all(partitions::is_empty)
            && (self.unseen != UnseenChange::Nothing
                || !now.spec.follow_partition_rows(&now.table, &added, &removed));
        if self.source.follow_partitions() || has_other_rows {
            self.unseen = UnseenChange::Values;
        }
        self.partitions = present;
    }

    /// Returns a table or column that has taken one of the stored names, if this attachment or one
    /// of the same kind in `others` already used it for something else.
    pub fn find_usurper<'a>(&self, others: impl Iterator<Item = &'a Watch>) -> Option<(Oid, i16)> {
        let mut gained = self.uses.roles.clone();
        gained.retain(|role| !self.base_uses.roles.contains(role));
        if gained.is_empty() {
            return None;
        }

        let is_alike = |other: &&Watch| {
            std::ptr::eq(other.last.engine, self.last.engine)
                && (other.last.reload()).is_some_and(|now| now.triggers == other.last.triggers)
        };
        let of_others = others
            .filter(is_alike)
            .flat_map(|other| &other.base_uses.roles);
        let mut known = of_others.chain(&self.base_uses.roles);
        let taken = known.find(|old| {
            let is_other_role = |new: &ObjectRole| new.object == old.object && new.role != old.role;
            gained.iter().any(is_other_role)
        });

        // A create call may since have replaced the other attachment, which had the former role.
        let is_still_used = |known: &(Oid, i16)| gained.iter().any(|new| new.object == *known);
        taken
            .map(|old| old.object)
            .or(self.usurper.filter(is_still_used))
    }

    /// Returns the `usurper`, unless create calls have since replaced all parts. After the renames,
    /// a migration may add a third rollup to the table, which leaves the other two misdirected.
    fn remaining_usurper(&self, now: &Attachment) -> Option<(Oid, i16)> {
        let usurper = self.usurper.or(self.earlier_usurper)?;
        let former = self.last.detachable_parts();
        let parts = now.detachable_parts();
        let is_kept =
            |part: &Attachment| former.iter().any(|old| old.spec.text() == part.spec.text());
        (now.triggers == self.last.triggers || parts.len() > 1 && parts.iter().any(is_kept))
            .then_some(usurper)
    }

    /// Rejects a migration whose chained renames have pointed the feature at the wrong table or
    /// column.
    pub fn refuse_usurper(&self) {
        if let Some(now) = self.last.reload()
            && let Some((table, number)) = self.remaining_usurper(&now)
            && let Some(table_name) = RelationName::of(table)
        {
            let holder = match lookup::column_name(table, number) {
                Some(column) => format!("column \"{column}\" of {table_name}"),
                None => format!("table {table_name}"),
            };
            error::raise(errors::chained_renames(&self.first.title(), &holder));
        }
    }

    /// If the attachment is more broken than before the migration, returns the error that rejects
    /// the migration.
    pub fn new_problem(&self) -> Option<ErrorReport> {
        let now = self.last.reload()?;
        // A missing trigger normally rejects no migration, because a bulk load may drop it
        // temporarily. But if a referenced table such as `posts` was replaced by a copy, the copy
        // never had the feature's triggers, so their absence counts.
        let has_new_partner = self.uses.relations != self.base_uses.relations;
        let (damage, problems) = problems(&now, |problem| {
            problem.refuses_migration()
                || has_new_partner && matches!(problem.level, ProblemLevel::MissingOrDisabled)
        });
        if damage <= self.tolerated {
            return None;
        }
        let (part, problem) = problems.last()?;

        let first = self.first.detachable_parts();
        let present = now.detachable_parts();
        let parts = if first.len() == present.len() {
            first
        } else {
            present
        };

        // A dropped column can break several rollups. If some were broken before, it is unknown
        // which, so offer to remove only one.
        let mut broken: Vec<_> = problems.iter().map(|(part, _)| *part).collect();
        broken.dedup();
        broken.retain(|other| other == part || self.tolerated == (0, 0));
        let broken = broken.into_iter().filter_map(|part| parts.get(part));
        let calls: Vec<_> = broken.map(Attachment::detach_call).collect();
        let refusal = refusal(
            parts.get(*part)?,
            &problem.cause.to_string(),
            &calls.join("; "),
        );

        // Begin the hint with the problem's own, which keeps the feature. That of a missing column
        // is about a misspelled argument, and does not apply to a migration.
        match &problem.level {
            ProblemLevel::Refuses(own) if damage.0 == 0 => {
                let hint = format!(
                    "{}\nOr remove the feature. {}",
                    own.hint().unwrap_or_default(),
                    refusal.hint()?
                );
                Some(refusal.set_hint(hint))
            }
            _ => Some(refusal),
        }
    }

    /// Rejects a migration in which a copy took the name of a table or column, and the feature did
    /// not move to the copy.
    ///
    /// `renamed` lists the tables that the transaction renamed. A table that was only dropped and
    /// created again does not count as a copy.
    pub fn refuse_swap(&self, renamed: &[Oid]) {
        let first = &self.first;

        // Reject if a benchmark's `<name>_source` view still reads a column that was replaced.
        if let Some(column) = self.source.replaced_column()
            && let Some(now) = self.last.reload()
            && now.triggers == self.last.triggers
            && now.table.name.schema == first.table.name.schema
        {
            refuse(
                first,
                &format!(
                    "its source still reads the former {column}, unless the same transaction repeats its create call"
                ),
            );
        }

        // Reject if a benchmark still reads a replaced column through one of the application's
        // views.
        if let Some(now) = self.last.reload()
            && now.table.name == first.table.name
            && let Some((view, column)) = self.first_source.outdated_view(&now)
        {
            let view = view.to_string();
            error::raise(errors::outdated_view(&first.title(), &view, &column));
        }

        // Reject `DROP TABLE posts CASCADE` followed by renaming a copy to `posts`, unless the part
        // that CASCADE removed was created again.
        for part in &self.detached {
            let is_back = || {
                let present = store::on(&[part.engine], &[part.table.oid]);
                let mut parts = present.iter().flat_map(Attachment::detachable_parts);
                parts.any(|other| other.title() == part.title())
            };
            let mut used = part.used_objects().relations.into_iter();
            if let Some(name) = used
                .find(|one| renamed.contains(one))
                .and_then(RelationName::of)
                && lookup::is_table(part.table.oid)
                && !is_back()
            {
                refuse(part, &format!("another table took the name {name}"));
            }
        }

        // Reject if a copy without the feature's triggers took the name of the attachment's own
        // table.
        let name = &first.table.name;
        let Some(successor) = name.find_table().filter(|table| *table != first.table.oid) else {
            return;
        };
        let is_swap = if self.is_dropped {
            renamed.contains(&successor) || self.last.table.name != *name
        } else {
            self.last.reload().is_some()
        };
        let is_same = |other: &Attachment| other.triggers[0].name == first.triggers[0].name;
        if is_swap
            && !store::on(&[first.engine], &[successor]).iter().any(is_same)
            && let Some(part) = first.detachable_parts().first()
        {
            refuse(part, &format!("another table took the name {name}"));
        }
    }

    /// Emits a notice for dropped columns that lose a property, such as being immutable. A later
    /// migration may add a column of that name, which will not have the property.
    pub fn report_dropped_columns(&self) {
        let is_unchanged = |now: Attachment| now.triggers == self.last.triggers;
        if !self.uses.dropped.is_empty() && self.last.reload().is_some_and(is_unchanged) {
            for column in &self.uses.dropped {
                let engine = self.last.engine.name;
                let table = self.last.table.name.to_string();
                errors::dropped_column(column, &table, engine).report(PgLogLevel::NOTICE);
            }
        }
    }

    /// Checks whether a required column, such as a rollup's `post_id`, was dropped or replaced. A
    /// rename alone does not count.
    pub fn has_replaced_columns(&self) -> bool {
        self.uses.columns != self.base_uses.columns
    }

    pub fn accept_replaced_columns(&self) {
        if self.has_replaced_columns()
            && let Some(now) = self.last.reload()
            && let Err(problem) = now
                .spec
                .accept_replaced_columns(&now.table, &self.base_uses.columns)
        {
            refuse(&self.first, &problem);
        }
    }

    /// Has the feature recompute the data that DDL has outdated, as by recounting a rollup. Skips
    /// that if a stored name does not resolve. `done` lists the relations that are already
    /// recomputed.
    pub fn apply_unseen_changes(&mut self, done: &mut Vec<RelationName>) {
        let unseen = std::mem::replace(&mut self.unseen, UnseenChange::Nothing);
        if let Some(now) = self.last.reload().filter(|now| now.missing() == 0) {
            now.spec.apply_unseen_change(&now.table, unseen, done);
        }
    }
}
