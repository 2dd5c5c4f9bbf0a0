//! Gives the tables that a module creates their *defaults*, such as the retention policy that
//! deletes `notifications` after 12 months. A table that already existed gets none.
//!
//! A default is a file of `sql/<module>/defaults/` that creates one trigger, named in a line
//! `-- Trigger: <name> ON <table>`. The owner may change or drop it, and no repair or upgrade
//! undoes that. `remove_module` stores the trigger and drops it, and `install_module` restores it.
//! With the line `-- Only in a new installation.`, not even a repair that creates the table again
//! applies the default.

use crate::attachment::module_script::RunningScript;
use crate::engines::benchmark::brackets;
use crate::installer::compare::describe::{FactKey, SchemaDescription, Touched};
use crate::installer::compare::kind::ObjectKind;
use crate::installer::definition::Module;
use crate::installer::placeholders::in_schema;
use crate::installer::registry::{ObjectOrigin, objects, run};
use crate::pg::catalog::{self, quote_ident};
use crate::sql_files;

/// Applies the defaults of new tables, and restores those that `remove_module` has stored. `before`
/// describes the schema before this installation, and `is_new` is false if it had the module then.
pub fn apply(module: &Module, schema: &str, before: &SchemaDescription, is_new: bool) {
    let _running = RunningScript::start();
    let kept = objects(schema, ObjectOrigin::Kept);
    for (trigger, script) in defaults(module) {
        if catalog::find(schema, &trigger.relation).is_none() {
            continue;
        }
        if !has_table(before, &trigger) {
            if is_new || !script.contains("\n-- Only in a new installation.") {
                in_schema(schema, || run(&script, &[]));
            }
        } else if let Some(definition) = kept.index().get(&trigger)
            && has_table(&objects(schema, ObjectOrigin::Module), &trigger)
        {
            let create = format!(
                "CREATE OR REPLACE TRIGGER {}{definition}",
                quote_ident(&trigger.name)
            );
            in_schema(schema, || run(&create, &[]));
            brackets::option::restore_from_copy(schema, &trigger.relation);
        }
    }
}

/// Returns the defaults' triggers as they are now, so that `remove_module` can store them. `own`
/// lists the objects being removed. Excludes tables that existed before the module, where a trigger
/// of that name is the application's.
pub fn existing_triggers(
    module: &Module,
    schema: &str,
    own: &SchemaDescription,
) -> Vec<(FactKey, String)> {
    let defaults = defaults(module);
    let adopted = objects(schema, ObjectOrigin::Before);
    let tables = defaults.iter().map(|(trigger, _)| trigger.relation.clone());
    let mut facts = SchemaDescription::default()
        .refreshed(schema, &Touched::Named(tables.collect()))
        .facts;
    facts.retain(|(key, _)| {
        defaults.iter().any(|(trigger, _)| trigger == key)
            && has_table(own, key)
            && !has_table(&adopted, key)
    });
    facts
}

fn has_table(description: &SchemaDescription, trigger: &FactKey) -> bool {
    description
        .of_kind(ObjectKind::Table)
        .any(|(table, _)| table.relation == trigger.relation)
}

fn defaults(module: &Module) -> Vec<(FactKey, String)> {
    let read = |script: String| {
        let line = script
            .lines()
            .find_map(|line| line.strip_prefix("-- Trigger: "))?;
        let (name, table) = line.split_once(" ON ")?;
        let trigger = FactKey {
            kind: ObjectKind::Trigger,
            is_private: false,
            relation: table.to_owned(),
            name: name.to_owned(),
        };
        Some((trigger, script))
    };
    sql_files::below(&format!("{}/defaults", module.name))
        .into_iter()
        .filter_map(read)
        .collect()
}
