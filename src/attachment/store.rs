//! Reads attachments from their triggers, and writes them. Engines use [`read`], [`write`] and [`remove`].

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

/// The triggers of a table that share an engine and an argument.
#[derive(Clone)]
pub struct Attachment {
    pub table: Table,
    pub engine: &'static Engine,
    pub spec: Box<dyn FeatureSpec>,
    /// Never empty.
    pub triggers: Vec<Trigger>,
}

/// A trigger whose argument is not of its engine's type.
pub struct UnreadableTrigger {
    pub engine: &'static Engine,
    pub trigger: Trigger,
    pub reason: String,
}

/// Groups the triggers of these engines. `triggers` are ordered by table.
pub fn group(
    engines: &[&'static Engine],
    triggers: Vec<Trigger>,
) -> (Vec<Attachment>, Vec<UnreadableTrigger>) {
    let mut all = Vec::<Attachment>::new();
    let mut unreadable = Vec::new();
    for trigger in triggers {
        // Most attachments have several triggers in a row, so their argument is parsed once.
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

/// Returns the attachments of distinct tables, without the copies on partitions.
pub fn on(engines: &[&'static Engine], tables: &[Oid]) -> Vec<Attachment> {
    let mut all = group(engines, trigger::on(tables)).0;
    all.retain(|one| !one.is_partition_copy());
    all
}

/// Returns the attachments of one kind on a table, or the copies if it is a partition.
pub fn attachments<K: FeatureSpec>(table: Oid) -> Vec<Attachment> {
    group(&[K::engine()], trigger::on(&[table])).0
}

/// Returns the argument of a kind that a table has at most once.
pub fn read<K: FeatureSpec + Clone>(table: Oid) -> Option<K> {
    attachments::<K>(table).first()?.typed().cloned()
}

/// Checks whether a table has an attachment of this kind.
pub fn has<K: FeatureSpec>(table: Oid) -> bool {
    !attachments::<K>(table).is_empty()
}

/// Returns all attachments of one kind in the database, without the copies on partitions.
pub fn all<K: FeatureSpec>() -> Vec<Attachment> {
    let tables = trigger::tables_calling(K::engine().functions);
    on(&[K::engine()], &tables)
}

/// Gives a table and its partitions the triggers of `spec`, in place of those that it had for the same purpose. Runs
/// with the current user's rights.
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

/// Remembers the parts of `spec`, and forgets those that it is about to replace.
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

/// Drops the triggers that a table of the caller's has for the purpose of `spec`. The engine's options go with its last
/// attachment.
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

/// As [`remove`], for a kind that a table has at most once. Returns the argument if the table had one.
pub fn take<K: FeatureSpec + Clone + Default>(table: Oid) -> Option<K> {
    let found = read::<K>(table);
    remove(table, &K::default());
    found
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

/// Returns the table and those of its partitions from which [`write`] or [`remove`] would drop a
/// trigger, if only the triggers `kept` are to remain.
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
            // A partition's inherited triggers go with those of its table.
            if is_obsolete(&trigger) && (place.oid == table.oid || !trigger.is_inherited) {
                obsolete.push(trigger);
            }
        }
    }
    obsolete
}

impl Attachment {
    /// Identifies the attachment while its oldest trigger exists.
    pub fn id(&self) -> u32 {
        let oids = self.triggers.iter().map(|trigger| trigger.oid.to_u32());
        oids.min().unwrap_or_default()
    }

    pub fn typed<K: FeatureSpec>(&self) -> Option<&K> {
        (&*self.spec as &dyn Any).downcast_ref()
    }

    /// Checks whether the triggers belong to an attachment of a partitioned table above.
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

    /// Returns the attachment as it is now, unless it was detached or dropped.
    pub fn reload(&self) -> Option<Attachment> {
        let is_known = |now: &Trigger| self.triggers.iter().any(|then| then.oid == now.oid);
        on(&[self.engine], &[self.table.oid])
            .into_iter()
            .find(|now| now.triggers.iter().any(is_known))
    }

    /// Splits the attachment into the parts that one detach call each removes.
    pub fn detachable_parts(&self) -> Vec<Attachment> {
        let part = |spec| Attachment {
            spec,
            ..self.clone()
        };
        self.spec.detachable_parts().into_iter().map(part).collect()
    }

    /// Returns the objects that the attachment names outside its expressions. Takes no lock.
    pub fn used_objects(&self) -> UsedObjects {
        let history = &mut NameHistory::default();
        let mut names = NameResolver::listing(&self.table, history);
        self.spec.boxed().resolve_names(&mut names);
        names.uses
    }

    /// Returns the argument with the names that its objects have in `now`, and those objects.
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

    /// Checks whether the attachment uses a column: by name, in an expression, or through its view.
    pub fn uses_column(&self, table: Oid, number: i16) -> bool {
        let (_, uses) = self.follow(&self.table, &mut NameHistory::default());
        let view = self.spec.source_view(&self.table);
        let mut read = view.into_iter().flat_map(view_columns::of);
        uses.columns.contains(&(table, number))
            || read.any(|column| column.relation == table && column.number == number)
    }

    /// Returns the tables and views that the attachment reads through its view.
    pub fn sources(&self) -> Vec<Oid> {
        let view = self.spec.source_view(&self.table);
        view.map(rewrite::relations_of_view).unwrap_or_default()
    }

    /// Returns the number of names without an object.
    pub fn missing(&self) -> usize {
        let uses = self.follow(&self.table, &mut NameHistory::default()).1;
        uses.missing
    }

    pub fn label(&self) -> Option<String> {
        self.spec.label(&self.table)
    }

    /// Names a part in a message.
    pub fn title(&self) -> String {
        title(self.engine, &self.table, &*self.spec)
    }

    pub fn rule_key(&self) -> RuleKey {
        RuleKey::of(self.engine, &self.table, &*self.spec)
    }

    /// Returns the statement that removes a part and leaves the rows.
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
