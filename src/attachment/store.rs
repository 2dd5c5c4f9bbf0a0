//! Reads attachments from their triggers, and creates and drops those triggers. Features mostly use
//! [`read`], [`write`] and [`remove`].
//!
//! An attachment is one feature configured on one table, such as a rollup, stored as the JSON
//! argument of its triggers. All rollups of a child table share one attachment, and each is a
//! *part* of it. Other features have a single part. The triggers of a partitioned table can have
//! *copies* on its partitions: PostgreSQL clones row triggers, and this file copies statement
//! triggers.

use super::call::CallKind;
use super::feature::{Engine, FeatureSpec};
use super::names::{NameHistory, NameResolver, UsedObjects};
use super::options;
use super::stored_rules::{self, RuleKey};
use super::table::Table;
use super::trigger::{self, Trigger, TriggerDefinition};
use crate::pg::catalog::{self, lookup, view_columns};
use crate::pg::transaction::rewrite;
use pgrx::pg_sys::Oid;
use std::any::Any;

/// The triggers of one table that belong to the same feature and have the same argument. If a table
/// can have the feature several times, they also share a *label*, such as a retention policy's
/// name.
#[derive(Clone)]
pub struct Attachment {
    pub table: Table,
    pub engine: &'static Engine,
    pub spec: Box<dyn FeatureSpec>,
    /// Never empty.
    pub triggers: Vec<Trigger>,
}

/// A trigger of the extension whose argument cannot be parsed.
pub struct UnreadableTrigger {
    pub engine: &'static Engine,
    pub trigger: Trigger,
    pub reason: String,
}

/// Groups triggers into attachments, and ignores those of features that are not in `engines`.
/// `triggers` must be ordered by table.
pub fn group(
    engines: &[&'static Engine],
    triggers: Vec<Trigger>,
) -> (Vec<Attachment>, Vec<UnreadableTrigger>) {
    let mut all = Vec::<Attachment>::new();
    let mut unreadable = Vec::new();
    for trigger in triggers {
        // Consecutive triggers often have the same function and argument. Add such a trigger to the
        // previous attachment without parsing the argument again.
        if let Some(last) = all.last_mut()
            && !last.engine.allows_several_per_table
            && let first = &last.triggers[0]
            && (first.table, &first.function, &first.argument)
                == (trigger.table, &trigger.function, &trigger.argument)
        {
            last.triggers.push(trigger);
            continue;
        }

        let calls = |engine: &&&Engine| engine.functions.contains(&trigger.function.as_str());
        let Some(&engine) = engines.iter().find(calls) else {
            continue;
        };
        let Some(table) = Table::of(trigger.table) else {
            continue;
        };
        let mut spec = match (engine.read)(&trigger.argument) {
            Ok(spec) => spec,
            Err(failure) => {
                let reason = failure.to_string();
                unreadable.push(UnreadableTrigger {
                    engine,
                    trigger,
                    reason,
                });
                continue;
            }
        };
        spec.read_trigger_name(&trigger.name);

        let same = all
            .iter_mut()
            .rev()
            .take_while(|other| other.table.oid == table.oid)
            .find(|other| {
                other.triggers[0].argument == trigger.argument
                    && other.is_replaced_by(engine, &*spec)
            });
        match same {
            Some(same) => same.triggers.push(trigger),
            None => all.push(Attachment {
                table,
                engine,
                spec,
                triggers: vec![trigger],
            }),
        }
    }

    (all, unreadable)
}

/// Returns the tables' attachments, without the copies on partitions. `tables` must have no
/// duplicates.
pub fn on(engines: &[&'static Engine], tables: &[Oid]) -> Vec<Attachment> {
    let mut all = group(engines, trigger::on(tables)).0;
    all.retain(|one| !one.is_partition_copy());
    all
}

/// Returns a table's attachments of feature `K`. For a partition, these include the copies.
pub fn attachments<K: FeatureSpec>(table: Oid) -> Vec<Attachment> {
    let engine = K::engine();
    group(&[engine], trigger::calling(table, engine.functions)).0
}

/// Returns the parsed argument of feature `K`, which must be one that a table has at most once.
pub fn read<K: FeatureSpec + Clone>(table: Oid) -> Option<K> {
    attachments::<K>(table).first()?.typed().cloned()
}

pub fn has<K: FeatureSpec>(table: Oid) -> bool {
    !attachments::<K>(table).is_empty()
}

/// Returns the table's present definitions of feature `K`, and then those that
/// `community_state.rule` has under its name, whose triggers may be lost.
pub fn definitions<K: FeatureSpec + Clone + serde::de::DeserializeOwned>(table: Oid) -> Vec<K> {
    let present = attachments::<K>(table);
    let present = present.iter().filter_map(|one| one.typed().cloned());
    let stored = stored_rules::definitions(&Table::existing(table).name);
    present.chain(stored).collect()
}

/// Returns all attachments of feature `K` in the database, without the copies on partitions.
pub fn all<K: FeatureSpec>() -> Vec<Attachment> {
    let tables = trigger::tables_calling(K::engine().functions);
    on(&[K::engine()], &tables)
}

/// Creates the triggers of `spec` on a table, and any copies that its partitions need, with the
/// current user's privileges. They replace the feature's earlier triggers. If a table can have
/// several attachments of the feature, such as retention policies, only the one with the same label
/// is replaced.
pub fn write<K: FeatureSpec>(table: Oid, spec: &K) {
    write_triggers(K::engine(), table, spec);
}

fn write_triggers(engine: &'static Engine, table: Oid, spec: &dyn FeatureSpec) {
    let table = Table::existing(table);
    let definitions = spec.triggers();
    update_stored_rules(engine, &table, spec);

    drop_triggers(engine, &table, spec, &definitions);
    for definition in &definitions {
        definition.create(&table.name, &spec.text());
    }

    for partition in partitions_with_copies(engine, &table) {
        let mut copy = spec.boxed();
        copy.adapt_to_partition(&table, &partition.name);
        for definition in definitions.iter().filter(|one| !one.is_per_row) {
            definition.create(&partition.name, &copy.text());
        }
    }
}

/// Stores each part of `spec` in `community_state.rule`, and deletes the rows of parts that `spec`
/// no longer has, such as a dropped rollup. It finds those in the old triggers, so it must run
/// before they change.
fn update_stored_rules(engine: &'static Engine, table: &Table, spec: &dyn FeatureSpec) {
    if !stored_rules::covers(table) {
        return;
    }

    let mut replaced = rules_replaced_by(engine, table, spec);
    for part in spec
        .detachable_parts()
        .iter()
        .filter(|part| !part.triggers().is_empty())
    {
        let key = RuleKey::of(engine, table, &**part);
        replaced.retain(|other| *other != key);
        stored_rules::upsert(engine, table, &**part);
    }
    replaced.iter().for_each(RuleKey::forget);
}

fn rules_replaced_by(
    engine: &'static Engine,
    table: &Table,
    spec: &dyn FeatureSpec,
) -> Vec<RuleKey> {
    let mut present = on(&[engine], &[table.oid]);
    present.retain(|one| one.is_replaced_by(engine, spec));
    let parts = present.iter().flat_map(Attachment::detachable_parts);
    parts.map(|part| part.rule_key()).collect()
}

/// Drops the triggers that [`write`] would replace with `spec`, and their rows in
/// `community_state.rule`. Resets the feature's options if that was its last attachment on the
/// table. Raises an error unless the current user has the privileges of the table's owner.
pub fn remove<K: FeatureSpec>(table: Oid, spec: &K) {
    catalog::require_own_table(table);
    let target = Table::existing(table);
    let detached = rules_replaced_by(K::engine(), &target, spec);
    detached.iter().for_each(RuleKey::forget);
    if detached.is_empty() {
        stored_rules::forget(&target, spec);
    }

    drop_triggers(K::engine(), &target, spec, &[]);
    if !K::engine().options.is_empty() && !has::<K>(table) {
        options::reset_without_hook(table, K::engine().options);
    }
}

/// Removes feature `K`, which a table has at most once. Returns its argument if the table had it.
pub fn take<K: FeatureSpec + Clone + Default>(table: Oid) -> Option<K> {
    let found = read::<K>(table);
    remove(table, &K::default());
    found
}

/// Completes a removal that has dropped some of the attachment's triggers by name. If its first
/// trigger is among them, the feature has ended, so this drops its other triggers and their copies.
pub fn drop_remains(attachment: &Attachment) {
    let (engine, table, spec) = (attachment.engine, &attachment.table, &*attachment.spec);
    let has = |triggers: &[Trigger], name: &str| triggers.iter().any(|one| one.name == name);
    let mut had = spec.triggers();
    had.retain(|one| has(&attachment.triggers, &one.name));
    if let Some(first) = had.first()
        && !has(&trigger::on(&[table.oid]), &first.name)
    {
        drop_triggers(engine, table, spec, &[]);
    }
}

fn partitions_with_copies(engine: &'static Engine, table: &Table) -> Vec<Table> {
    if engine.is_copied_to_partitions {
        lookup::partitions(table.oid)
            .into_iter()
            .filter_map(Table::of)
            .collect::<Vec<_>>()
    } else {
        Vec::new()
    }
}

/// Returns the tables, among `table` and its partitions, from which [`write`] or [`remove`] would
/// drop a trigger if only the triggers `kept` are to remain.
pub(super) fn tables_losing_triggers<K: FeatureSpec>(
    table: Oid,
    spec: &K,
    kept: &[TriggerDefinition],
) -> Vec<Oid> {
    let obsolete = obsolete_triggers(K::engine(), &Table::existing(table), spec, kept);
    let mut tables: Vec<_> = obsolete.iter().map(|trigger| trigger.table).collect();
    for of_partition in trigger::on(&lookup::partitions(table)) {
        if of_partition.is_inherited && obsolete.iter().any(|one| one.name == of_partition.name) {
            tables.push(of_partition.table);
        }
    }
    tables
}

fn drop_triggers(
    engine: &'static Engine,
    table: &Table,
    spec: &dyn FeatureSpec,
    kept: &[TriggerDefinition],
) {
    for obsolete in obsolete_triggers(engine, table, spec, kept) {
        trigger::drop(&Table::existing(obsolete.table).name, &obsolete.name);
    }
}

/// Returns the existing triggers of the attachment that `spec` replaces, except those in `kept`.
fn obsolete_triggers(
    engine: &'static Engine,
    table: &Table,
    spec: &dyn FeatureSpec,
    kept: &[TriggerDefinition],
) -> Vec<Trigger> {
    let is_obsolete = |trigger: &Trigger| !kept.iter().any(|wanted| wanted.name == trigger.name);
    let mut obsolete = Vec::new();
    let label = spec.label(table);
    let names = spec.triggers();

    for place in [table]
        .into_iter()
        .chain(&partitions_with_copies(engine, table))
    {
        let (mut found, unreadable) = group(&[engine], trigger::on(&[place.oid]));
        found.retain(|one| !engine.allows_several_per_table || one.label() == label);
        let is_named =
            |one: &UnreadableTrigger| names.iter().any(|own| own.name == one.trigger.name);
        let unreadable = unreadable
            .into_iter()
            .filter(|one| !engine.allows_several_per_table || is_named(one));
        let triggers = found.into_iter().flat_map(|one| one.triggers);
        for trigger in triggers.chain(unreadable.map(|one| one.trigger)) {
            // Skip a partition's cloned triggers, which PostgreSQL drops with the original.
            if is_obsolete(&trigger) && (place.oid == table.oid || !trigger.is_inherited) {
                obsolete.push(trigger);
            }
        }
    }
    obsolete
}

impl CallKind {
    /// `is_same` recognizes the call's feature among the table's present and lost ones.
    pub fn of<K: FeatureSpec + serde::de::DeserializeOwned>(
        table: Oid,
        is_same: impl Fn(&K) -> bool,
    ) -> CallKind {
        let is_lost = || {
            stored_rules::definitions(&Table::existing(table).name)
                .iter()
                .any(&is_same)
        };
        let has_same = |one: &Attachment| one.typed().is_some_and(&is_same);
        match CallKind::new(table, || attachments::<K>(table).iter().any(has_same)) {
            CallKind::New | CallKind::Restore if is_lost() => CallKind::Recreated,
            kind => kind,
        }
    }
}

impl Attachment {
    /// Returns the lowest OID of the triggers, which identifies the attachment across renames.
    pub fn id(&self) -> u32 {
        let oids = self.triggers.iter().map(|trigger| trigger.oid.to_u32());
        oids.min().unwrap_or_default()
    }

    pub fn typed<K: FeatureSpec>(&self) -> Option<&K> {
        (&*self.spec as &dyn Any).downcast_ref()
    }

    /// Checks whether the triggers are a partition's copies of those of its partitioned table.
    pub fn is_partition_copy(&self) -> bool {
        let is_copy = |one: &Trigger| {
            one.is_inherited || self.engine.is_copied_to_partitions && one.has_twin_above
        };
        self.spec.is_of_partition() || self.triggers.iter().all(is_copy)
    }

    fn is_replaced_by(&self, engine: &'static Engine, spec: &dyn FeatureSpec) -> bool {
        std::ptr::eq(self.engine, engine)
            && (!engine.allows_several_per_table || self.label() == spec.label(&self.table))
    }

    /// Reads the attachment from the catalog again. Returns `None` if all its triggers were
    /// dropped, if their argument cannot be parsed, or if they are a partition's copies.
    pub fn reload(&self) -> Option<Attachment> {
        let is_known = |now: &Trigger| self.triggers.iter().any(|then| then.oid == now.oid);
        on(&[self.engine], &[self.table.oid])
            .into_iter()
            .find(|now| now.triggers.iter().any(is_known))
    }

    /// Returns one attachment for each part, all with the same triggers. The triggers on a rollup's
    /// parent table have no parts, because the rollups are listed with their child tables.
    pub fn detachable_parts(&self) -> Vec<Attachment> {
        let part = |spec| Attachment {
            spec,
            ..self.clone()
        };
        self.spec.detachable_parts().into_iter().map(part).collect()
    }

    /// Returns the tables that the argument references, and the columns that it requires. A column
    /// that only has a property, such as being immutable, does not count. Expressions are listed
    /// but not parsed, so their columns are omitted and no lock is acquired.
    pub fn used_objects(&self) -> UsedObjects {
        let history = &mut NameHistory::default();
        let mut names = NameResolver::listing(&self.table, history);
        self.spec.boxed().resolve_names(&mut names);
        names.uses
    }

    /// Returns a copy of the argument in which renamed objects have their current names, and the
    /// objects that it references. `now` is the attachment's table in its current state.
    pub fn follow(
        &self,
        now: &Table,
        history: &mut NameHistory,
    ) -> (Box<dyn FeatureSpec>, UsedObjects) {
        let mut spec = self.spec.boxed();
        let mut names = NameResolver::following(&self.table, now, history);
        spec.resolve_names(&mut names);
        (spec, names.uses)
    }

    /// Checks whether the attachment requires a column: by name, in an expression, or through a
    /// benchmark's source view. A column that only has a property, such as being immutable, does
    /// not count.
    pub fn uses_column(&self, table: Oid, number: i16) -> bool {
        let (_, uses) = self.follow(&self.table, &mut NameHistory::default());
        let view = self.spec.source_view(&self.table);
        let mut read = view.into_iter().flat_map(view_columns::of);
        uses.columns.contains(&(table, number))
            || read.any(|column| column.relation == table && column.number == number)
    }

    /// Returns a benchmark's view `<name>_source` and the relations that it reads, even through
    /// other views. The result is empty for other features.
    pub fn sources(&self) -> Vec<Oid> {
        let view = self.spec.source_view(&self.table);
        view.map(rewrite::relations_of_view).unwrap_or_default()
    }

    /// Returns the number of names and expressions in the argument that no longer resolve.
    pub fn missing(&self) -> usize {
        let uses = self.follow(&self.table, &mut NameHistory::default()).1;
        uses.missing
    }

    pub fn label(&self) -> Option<String> {
        self.spec.label(&self.table)
    }

    /// Describes a part for messages, as in `rollup on public.likes (public.posts.like_count)`.
    pub fn title(&self) -> String {
        title(self.engine, &self.table, &*self.spec)
    }

    pub fn rule_key(&self) -> RuleKey {
        RuleKey::of(self.engine, &self.table, &*self.spec)
    }

    /// Returns the statement that removes a part without deleting the application's rows, such as
    /// `SELECT community_core.drop_rollup(…)`.
    pub fn detach_call(&self) -> String {
        format!(
            "SELECT community_core.{}",
            self.spec.detach_call(&self.table)
        )
    }
}

pub fn title(engine: &Engine, table: &Table, part: &dyn FeatureSpec) -> String {
    let label = part.label(table).map(|label| format!(" ({label})"));
    format!(
        "{} on {}{}",
        engine.noun,
        table.name,
        label.unwrap_or_default()
    )
}
