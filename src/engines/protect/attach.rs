//! Creates the triggers of a protected table.

use super::spec::Protection;
use crate::attachment::argument;
use crate::error;
use crate::pg::arguments::Regclass;
use crate::pg::catalog::{self, qualified_name, quote_literal, run};
use serde_json::Value;
use std::collections::{BTreeMap, HashSet};

/// Row triggers fire in the order of their names: this one comes before all in lower case.
const TRIGGERS: [&str; 2] = ["_protect_columns", "_protect_initial"];

pub fn functions(document: Value) -> BTreeMap<String, String> {
    let text = document.to_string();
    serde_json::from_value(document)
        .unwrap_or_else(|_| error::raise(error::protect::invalid_functions(&text)))
}

pub fn attach(table: Regclass, protection: Protection) {
    let name = {
        let relation = catalog::open(table.oid());
        catalog::require_owner(&relation);
        check(&relation, &protection);
        qualified_name(&relation)
    };
    let mut commands: Vec<_> = TRIGGERS
        .iter()
        .map(|trigger| format!("DROP TRIGGER IF EXISTS {trigger} ON {name}"))
        .collect();
    let all = columns(&protection).count();
    let starts = protection.initial.len() + protection.functions.len();
    let argument = quote_literal(&argument::write(&protection));
    let mut create = |trigger: &str, event: &str| {
        commands.push(format!(
            "CREATE TRIGGER {trigger} {event} ON {name} FOR EACH ROW EXECUTE FUNCTION community_core.protect_row({argument})"
        ));
    };
    if all > 0 {
        create(TRIGGERS[0], "BEFORE INSERT OR UPDATE");
    }
    if starts > 0 {
        create(TRIGGERS[1], "AFTER INSERT");
    }
    commands.iter().for_each(|command| run(command));
}

fn columns(protection: &Protection) -> impl Iterator<Item = &String> {
    let lists = [
        &protection.maintained,
        &protection.immutable,
        &protection.server,
        &protection.initial,
    ];
    lists
        .into_iter()
        .flatten()
        .chain(protection.functions.keys())
}

fn check(relation: &pgrx::PgRelation, protection: &Protection) {
    let mut seen = HashSet::new();
    for name in columns(protection) {
        let number = catalog::column(relation, name).number;
        let descriptor = relation.tuple_desc();
        let is_generated = descriptor
            .get(number as usize - 1)
            .is_some_and(|attribute| attribute.attgenerated != 0);
        if is_generated {
            error::raise(error::protect::generated(name));
        }
        let is_reset_and_changed_by_function =
            protection.server.contains(name) && protection.functions.contains_key(name);
        if !seen.insert(name) && !is_reset_and_changed_by_function {
            error::raise(error::protect::listed_twice(name));
        }
    }
}
