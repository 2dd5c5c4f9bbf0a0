//! Follows one attachment through the statements of a transaction.

use super::dropped_tables;
use super::source_view::SourceView;
use crate::attachment::feature::{DdlChange, UnseenChange};
use crate::attachment::names::{NameHistory, UsedObjects};
use crate::attachment::problem::{Problem, ProblemLevel};
use crate::attachment::store::{self, Attachment};
use crate::attachment::{check, partitions};
use crate::error::{self, ddl as errors};
use crate::pg::catalog::alter;
use crate::pg::catalog::lookup::{self, RelationName};
use crate::pg::catalog::quote_ident;
use crate::pg::query;
use crate::pg::trees::ddl_command::{DdlAction, DdlCommand, DdlTarget};
use pgrx::pg_sys::Oid;
use rustc_hash::FxHashSet;

#[derive(Clone)]
pub struct Watch {
    /// The attachment before the first statement. A refusal rolls back to it, so hints use its names.
    first: Attachment,
    /// The damage that it had then, which refuses no migration.
    tolerated: Damage,
    /// The attachment whose names `memory` resolves: `first`, or the result of a later create call.
    base: Attachment,
    /// The objects that `base` used.
    base_uses: UsedObjects,
    history: NameHistory,
    pub last: Attachment,
    uses: UsedObjects,
    partitions: Vec<Oid>,
    source: SourceView,
    /// The source of `first`. A create call replaces none of the application's views.
    first_source: SourceView,
    pub unseen: UnseenChange,
    /// The table was dropped with the attachment on it.
    is_dropped: bool,
    /// The parts that CASCADE has removed.
    detached: Vec<Attachment>,
}

/// The numbers of missing objects and of all problems. The first weighs more: a missing object hides other problems.
type Damage = (usize, usize);

/// Returns the problems of all parts that `counts` accepts, each with its part's number.
fn problems(
    attachment: &Attachment,
    counts: impl Fn(&Problem) -> bool,
) -> (Damage, Vec<(usize, String)>) {
    let mut all = Vec::new();
    for (i, part) in attachment.detachable_parts().iter().enumerate() {
        let problems = check::problems_without_warnings(part, None)
            .into_iter()
            .filter(&counts);
        all.extend(problems.map(|problem| (i, problem.cause.to_string())));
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

pub fn refuse(part: &Attachment, problem: &str) -> ! {
    let title = part.title();
    let detach_call = part.detach_call();
    error::raise(match part.engine.cost_of_detaching {
        Some(cost) => errors::breaks_at_a_cost(&title, problem, cost, &detach_call),
        None => errors::breaks(&title, problem, &detach_call),
    })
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
        }
    }

    /// Starts anew from an argument that a create call has written since the last statement.
    pub fn resume(&mut self, now: Attachment) {
        if now.triggers != self.last.triggers {
            let fresh = Watch::new(now);
            *self = Watch {
                first: self.first.clone(),
                first_source: self.first_source.clone(),
                tolerated: self.tolerated.min(fresh.tolerated),
                unseen: self.unseen,
                detached: self.detached.clone(),
                ..fresh
            };
        }
    }

    /// Checks whether an object that takes a vacant name would matter.
    pub fn has_vacant_names(&self) -> bool {
        self.last.spec.text() != self.base.spec.text() || self.uses.missing > 0
    }

    /// Brings the triggers up to date after a statement that changed `relations`.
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
        // The last table that the attachment served was dropped.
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
            // `last` stays, so the next statement resumes from the parts that are left.
            Some(parts) => self.detached.extend(parts),
            None => {
                self.tolerated = (usize::MAX, 0);
                self.source = SourceView::default();
                self.uses = uses;
                self.last = now.reload().unwrap_or(now);
            }
        }
    }

    /// Side tables have the owner and the schema of their table.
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

    /// Returns a part that the transaction has broken, and its problem.
    pub fn new_problem(&self) -> Option<(Attachment, String)> {
        let now = self.last.reload()?;
        // A table that replaces a partner never had the engine's triggers, so they were not merely switched off.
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
        Some((parts.get(*part)?.clone(), problem.clone()))
    }

    /// Refuses a table that took the name of one of the attachment's tables and lacks its engine. `renamed` are the tables that
    /// the transaction renamed: a table that is dropped and created again is no copy.
    pub fn refuse_swap(&self, renamed: &[Oid]) {
        let first = &self.first;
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
        if let Some(now) = self.last.reload()
            && now.table.name == first.table.name
            && let Some((view, column)) = self.first_source.outdated_view(&now)
        {
            let view = view.to_string();
            error::raise(errors::outdated_view(&first.title(), &view, &column));
        }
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

    /// Names each dropped column whose rule ends, because a later migration may add it again.
    pub fn report_dropped_columns(&self) {
        let is_unchanged = |now: Attachment| now.triggers == self.last.triggers;
        if !self.uses.dropped.is_empty() && self.last.reload().is_some_and(is_unchanged) {
            for column in &self.uses.dropped {
                let engine = self.last.engine.name;
                let table = &self.last.table.name;
                pgrx::notice!(
                    "column \"{column}\" of {table} leaves the {engine}, and a new column of that name needs the create call again"
                );
            }
        }
    }

    /// Checks whether the attachment's names now stand for other columns.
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

    /// Has the engine correct its figures. `done` lists the relations that are correct already.
    pub fn apply_unseen_changes(&mut self, done: &mut Vec<RelationName>) {
        let unseen = std::mem::replace(&mut self.unseen, UnseenChange::Nothing);
        if let Some(now) = self.last.reload().filter(|now| now.missing() == 0) {
            now.spec.apply_unseen_change(&now.table, unseen, done);
        }
    }
}
