//! Implements the traits through which shared code creates rollup triggers, checks them and adapts
//! them to migrations. [`Rollups`] is the trigger argument on a child table such as `likes`, and
//! [`Children`] the one on a parent table such as `posts`.

use super::repair::{inspect, partition_rows};
use super::resolve::find_table;
use super::setup::{attach, checks};
use super::spec::{CHILD, Children, FIRST, PARENT, PROTECT, Rollup, Rollups};
use super::write::levels;
use super::{order, registry};
use crate::attachment::feature::{
    DdlChange, DerivedData, Engine, FeatureHooks, FeatureSpec, UnseenChange,
};
use crate::attachment::names::NameResolver;
use crate::attachment::problem::ProblemCollector;
use crate::attachment::table::Table;
use crate::attachment::trigger::TriggerDefinition;
use crate::pg::catalog::lookup::RelationName;
use crate::pg::catalog::quote_literal;
use crate::pg::owner_rights::as_owner;
use crate::pg::trees::ddl_command::DdlAction;
use pgrx::pg_sys::Oid;

impl FeatureSpec for Rollups {
    fn engine() -> &'static Engine {
        static ENGINE: Engine = Engine {
            is_copied_to_partitions: true,
            acts_as_owner: true,
            writes_at_attach: true,
            noun: "rollup",
            ..Engine::of::<Rollups>("counter", &[CHILD])
        };
        &ENGINE
    }

    fn triggers(&self) -> Vec<TriggerDefinition> {
        if self.counters.is_empty() {
            Vec::new()
        } else {
            TriggerDefinition::around_all_writes(CHILD)
        }
    }

    fn resolve_names(&mut self, names: &mut NameResolver) {
        for rollup in &mut self.counters {
            let parent = names.qualified_table(&mut rollup.parent);
            names.column(parent, &mut rollup.column);
            if let Some(value) = &mut rollup.value {
                names.own_column(value);
            }
            for (reference, key) in &mut rollup.key {
                names.own_column(reference);
                names.column(parent, key);
            }
            for sql in rollup.expressions_mut() {
                names.expression(sql);
            }
        }
    }

    fn find_problems(&self, check: &mut ProblemCollector) -> Option<()> {
        self.counters
            .iter()
            .try_for_each(|rollup| checks::check_rollup(check, rollup))
    }

    fn detach_call(&self, _table: &Table) -> String {
        let calls = self.counters.iter().map(|rollup| {
            let [parent, column] = [&rollup.parent, &rollup.column].map(|name| quote_literal(name));
            format!("drop_rollup({parent}, {column})")
        });
        calls.collect::<Vec<_>>().join(", community_core.")
    }
}

impl FeatureHooks for Rollups {
    fn rule_name(&self) -> String {
        self.counters
            .iter()
            .map(|one| one.column.as_str())
            .collect()
    }

    fn partner_table(&self, _table: &Table) -> Option<RelationName> {
        RelationName::parse(&self.counters.first()?.parent)
    }

    fn set_partner_table(&mut self, partner: &RelationName) {
        for rollup in &mut self.counters {
            rollup.parent = partner.to_string();
        }
    }

    fn create_call(&self, table: &Table) -> Option<String> {
        Some(self.counters.first()?.create_call(&table.name.to_string()))
    }

    fn label(&self, _table: &Table) -> Option<String> {
        Some(self.counters.first()?.title())
    }

    fn detachable_parts(&self) -> Vec<Box<dyn FeatureSpec>> {
        let part = |rollup| -> Box<dyn FeatureSpec> { Box::new(Rollups::of(rollup)) };
        self.counters.iter().cloned().map(part).collect()
    }

    fn keep_parts(&mut self, is_kept: &[bool]) {
        let mut is_kept = is_kept.iter();
        self.counters.retain(|_| is_kept.next() == Some(&true));
    }

    fn adapt_to_partition(&mut self, table: &Table, _partition: &RelationName) {
        self.partition_of = Some(table.name.to_string());
    }

    fn derived_data(&self, _table: &Table) -> Vec<DerivedData> {
        let column = |one: &Rollup| {
            Some(DerivedData::Column(
                find_table(&one.parent)?,
                one.column.clone(),
            ))
        };
        self.counters.iter().filter_map(column).collect()
    }

    fn is_of_partition(&self) -> bool {
        self.partition_of.is_some()
    }

    fn before_ddl(&self, table: &Table) {
        levels::flush(table.oid);
    }

    /// Requests a recount after DDL that changes a rollup's result without writing a row.
    ///
    /// A new column default changes an aggregate such as `max` for parents without children.
    /// Renaming an enum label matters if an expression casts the enum to text, or if a filter such
    /// as `state = 'open'` may now mean another value, as when a migration swaps two labels.
    fn follow_ddl(&self, step: &DdlChange) -> UnseenChange {
        let has_new_start = |rollup: &Rollup| {
            !rollup.kind.starts_at_zero()
                && step.command.defaulted.contains(&rollup.column)
                && find_table(&rollup.parent).is_some_and(|one| step.relations.contains(&one))
        };
        match step.command.action {
            _ if self.counters.iter().any(has_new_start) => UnseenChange::Values,
            DdlAction::RenameLabel(_) if step.has_vacant_names || step.uses.reads_labels => {
                UnseenChange::Values
            }
            _ => UnseenChange::Nothing,
        }
    }

    fn follow_partition_rows(&self, table: &Table, added: &[Oid], removed: &[Oid]) -> bool {
        match (added, removed) {
            (added, []) => partition_rows::of_child(table, self, added, true),
            ([], removed) => partition_rows::of_child(table, self, removed, false),
            _ => false,
        }
    }

    fn clean_up(&self, table: &Table) {
        for rollup in &self.counters {
            if let Some(parent) =
                Table::parse(&rollup.parent).filter(|one| one.owner == table.owner)
            {
                as_owner(table.owner, || {
                    attach::remove_comment(parent.oid, &rollup.column)
                });
            }
        }
    }

    fn apply_unseen_change(
        &self,
        table: &Table,
        _unseen: UnseenChange,
        done: &mut Vec<RelationName>,
    ) {
        for parent in self
            .counters
            .iter()
            .filter_map(|one| Table::parse(&one.parent))
        {
            recount(table, parent, done);
        }
    }
}

impl FeatureSpec for Children {
    fn engine() -> &'static Engine {
        static ENGINE: Engine = Engine {
            acts_as_owner: true,
            writes_at_attach: true,
            noun: "rollup",
            ..Engine::of::<Children>("counter", &[PARENT])
        };
        &ENGINE
    }

    fn triggers(&self) -> Vec<TriggerDefinition> {
        if self.children.is_empty() {
            return Vec::new();
        }

        let mut triggers = vec![TriggerDefinition::per_row(
            PARENT,
            "AFTER INSERT OR UPDATE",
            PARENT,
        )];
        if self.protect {
            let before = |name| TriggerDefinition::per_row(name, "BEFORE INSERT OR UPDATE", PARENT);
            triggers.push(before(PROTECT));
            triggers.push(before(FIRST).only_if(order::needs_first_trigger));
        }
        triggers
    }

    /// Updates the names of renamed child tables, and removes dropped ones from the list.
    fn resolve_names(&mut self, names: &mut NameResolver) {
        let present = |child: &String| {
            Some(
                names
                    .optional_table(&RelationName::parse(child)?)?
                    .name
                    .to_string(),
            )
        };
        self.children = self.children.iter().filter_map(present).collect();
    }

    fn find_problems(&self, _check: &mut ProblemCollector) -> Option<()> {
        Some(())
    }

    fn detach_call(&self, table: &Table) -> String {
        format!("counters({})", table.literal())
    }
}

impl FeatureHooks for Children {
    /// Returns nothing, because a parent table's triggers cannot be removed separately. They are
    /// checked and dropped with the rollups that the child tables define.
    fn detachable_parts(&self) -> Vec<Box<dyn FeatureSpec>> {
        Vec::new()
    }

    fn before_ddl(&self, table: &Table) {
        registry::children_of(table.oid)
            .into_iter()
            .for_each(levels::flush);
    }

    /// An attached partition can bring triggers of its own.
    fn after_ddl(&self, table: &Table) {
        order::add_first_trigger(table.oid);
    }

    /// Recounts the parent rows in attached partitions, or returns false to request a recount of
    /// the whole table. Detaching a partition needs no work, because it does not affect the
    /// remaining parent rows.
    fn follow_partition_rows(&self, table: &Table, added: &[Oid], _removed: &[Oid]) -> bool {
        added.is_empty() || partition_rows::of_parent(table, added)
    }

    fn apply_unseen_change(
        &self,
        table: &Table,
        _unseen: UnseenChange,
        done: &mut Vec<RelationName>,
    ) {
        recount(table, table.clone(), done);
    }
}

/// Recounts all rollups of `parent` as the owner of `table`, unless `done` already lists `parent`.
fn recount(table: &Table, parent: Table, done: &mut Vec<RelationName>) {
    if !done.contains(&parent.name) {
        as_owner(table.owner, || {
            inspect::recount(Some(parent.oid), Some(i64::MAX))
        });
        done.push(parent.name);
    }
}
