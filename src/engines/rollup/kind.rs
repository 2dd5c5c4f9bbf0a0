//! Describes the counters of a child table, and the trigger on their parents.

use super::registry;
use super::repair::{inspect, partition_rows};
use super::resolve::find_table;
use super::setup::{attach, checks};
use super::spec::{CHILD, Children, PARENT, PROTECT, Rollup, RollupKind, Rollups};
use crate::attachment::kind::{Derived, Engine, Hooks, Kind, Step, Unseen};
use crate::attachment::names::Names;
use crate::attachment::problem::Check;
use crate::attachment::table::Table;
use crate::attachment::trigger::Definition;
use crate::engines::rollup::write::levels;
use crate::pg::catalog::lookup::Name;
use crate::pg::catalog::quote_literal;
use crate::pg::owner_rights::as_owner;
use crate::pg::trees::ddl_command::Action;
use pgrx::pg_sys::Oid;

impl Kind for Rollups {
    fn engine() -> &'static Engine {
        static ENGINE: Engine = Engine {
            is_copied: true,
            acts_as_owner: true,
            writes_at_attach: true,
            noun: "rollup",
            ..Engine::of::<Rollups>("counter", &[CHILD])
        };
        &ENGINE
    }

    fn triggers(&self) -> Vec<Definition> {
        if self.counters.is_empty() {
            Vec::new()
        } else {
            Definition::around_all_writes(CHILD)
        }
    }

    fn names(&mut self, names: &mut Names) {
        for counter in &mut self.counters {
            let parent = names.qualified(&mut counter.parent);
            names.column(parent, &mut counter.column);
            if let Some(value) = &mut counter.value {
                names.own_column(value);
            }
            for (reference, key) in &mut counter.key {
                names.own_column(reference);
                names.column(parent, key);
            }
            for sql in counter.expressions_mut() {
                names.expression(sql);
            }
        }
    }

    fn problems(&self, check: &mut Check) -> Option<()> {
        self.counters
            .iter()
            .try_for_each(|counter| checks::counter(check, counter))
    }

    fn detach_call(&self, table: &Table) -> String {
        let calls = self.counters.iter().map(|counter| {
            let key: Vec<_> = counter
                .key
                .iter()
                .map(|(child, _)| quote_literal(child))
                .collect();
            let key = match &key[..] {
                [one] => one.clone(),
                _ => format!("ARRAY[{}]", key.join(", ")),
            };
            let [parent, column] =
                [&counter.parent, &counter.column].map(|name| quote_literal(name));
            if counter.protect || counter.kind.picks() || counter.kind == RollupKind::Distinct {
                return format!("drop_rollup({parent}, {column})");
            }
            format!(
                "drop_counter({}, {key}, {parent}, {column})",
                table.literal()
            )
        });
        calls.collect::<Vec<_>>().join(", community_core.")
    }
}

impl Hooks for Rollups {
    fn rule_name(&self) -> String {
        self.counters
            .iter()
            .map(|one| one.column.as_str())
            .collect()
    }

    fn partner(&self, _table: &Table) -> Option<Name> {
        Name::parse(&self.counters.first()?.parent)
    }

    fn set_partner(&mut self, partner: &Name) {
        for counter in &mut self.counters {
            counter.parent = partner.to_string();
        }
    }

    fn create_call(&self, table: &Table) -> Option<String> {
        Some(self.counters.first()?.create_call(&table.name.to_string()))
    }

    fn label(&self, _table: &Table) -> Option<String> {
        Some(self.counters.first()?.title())
    }

    fn parts(&self) -> Vec<Box<dyn Kind>> {
        let part = |counter| -> Box<dyn Kind> { Box::new(Rollups::of(counter)) };
        self.counters.iter().cloned().map(part).collect()
    }

    fn keep_parts(&mut self, is_kept: &[bool]) {
        let mut is_kept = is_kept.iter();
        self.counters.retain(|_| is_kept.next() == Some(&true));
    }

    fn adapt_to_partition(&mut self, table: &Table, _partition: &Name) {
        self.partition_of = Some(table.name.to_string());
    }

    fn derives(&self, _table: &Table) -> Vec<Derived> {
        let column = |one: &Rollup| {
            Some(Derived::Column(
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

    /// In a filter, a vacant label may have passed to another value, and a cast to text sees the new label.
    /// A new default is the new figure of the parents without children.
    fn follow(&self, step: &Step) -> Unseen {
        let has_new_start = |counter: &Rollup| {
            !counter.kind.starts_at_zero()
                && step.command.defaulted.contains(&counter.column)
                && find_table(&counter.parent).is_some_and(|one| step.relations.contains(&one))
        };
        match step.command.action {
            _ if self.counters.iter().any(has_new_start) => Unseen::Values,
            Action::RenameLabel(_) if step.has_vacant_names || step.uses.reads_labels => {
                Unseen::Values
            }
            _ => Unseen::Nothing,
        }
    }

    fn follow_rows(&self, table: &Table, added: &[Oid], removed: &[Oid]) -> bool {
        match (added, removed) {
            (added, []) => partition_rows::of_child(table, self, added, true),
            ([], removed) => partition_rows::of_child(table, self, removed, false),
            _ => false,
        }
    }

    fn clean_up(&self, table: &Table) {
        for counter in &self.counters {
            if let Some(parent) =
                Table::parse(&counter.parent).filter(|one| one.owner == table.owner)
            {
                as_owner(table.owner, || {
                    attach::remove_comment(parent.oid, &counter.column)
                });
            }
        }
    }

    fn catch_up(&self, table: &Table, _unseen: Unseen, done: &mut Vec<Name>) {
        for parent in self
            .counters
            .iter()
            .filter_map(|one| Table::parse(&one.parent))
        {
            recount(table, parent, done);
        }
    }
}

impl Kind for Children {
    fn engine() -> &'static Engine {
        static ENGINE: Engine = Engine {
            acts_as_owner: true,
            writes_at_attach: true,
            noun: "rollup",
            ..Engine::of::<Children>("counter", &[PARENT])
        };
        &ENGINE
    }

    fn triggers(&self) -> Vec<Definition> {
        if self.children.is_empty() {
            return Vec::new();
        }
        let mut triggers = vec![Definition::per_row(
            PARENT,
            "AFTER INSERT OR UPDATE",
            PARENT,
        )];
        if self.protect {
            triggers.push(Definition::per_row(
                PROTECT,
                "BEFORE INSERT OR UPDATE",
                PARENT,
            ));
        }
        triggers
    }

    /// A dropped child leaves the list.
    fn names(&mut self, names: &mut Names) {
        let present =
            |child: &String| Some(names.optional_table(&Name::parse(child)?)?.name.to_string());
        self.children = self.children.iter().filter_map(present).collect();
    }

    fn problems(&self, _check: &mut Check) -> Option<()> {
        Some(())
    }

    fn detach_call(&self, table: &Table) -> String {
        format!("counters({})", table.literal())
    }
}

impl Hooks for Children {
    /// The trigger belongs to the parts of the children, which check and detach it.
    fn parts(&self) -> Vec<Box<dyn Kind>> {
        Vec::new()
    }

    fn before_ddl(&self, table: &Table) {
        registry::children_of(table.oid)
            .into_iter()
            .for_each(levels::flush);
    }

    /// The figures of the parents that stay do not depend on those that leave.
    fn follow_rows(&self, table: &Table, added: &[Oid], _removed: &[Oid]) -> bool {
        added.is_empty() || partition_rows::of_parent(table, added)
    }

    fn catch_up(&self, table: &Table, _unseen: Unseen, done: &mut Vec<Name>) {
        recount(table, table.clone(), done);
    }
}

/// Corrects a parent's figures as the owner of the table with the trigger.
fn recount(table: &Table, parent: Table, done: &mut Vec<Name>) {
    if !done.contains(&parent.name) {
        as_owner(table.owner, || {
            inspect::recount(Some(parent.oid), Some(i64::MAX))
        });
        done.push(parent.name);
    }
}
