//! Stores the options of a relation: named choices of an engine that no create call resets.
//!
//! One trigger of the relation holds them in its argument, and does nothing when it fires. So a dump carries them, and a
//! change invalidates the caches that depend on the relation.

use super::argument;
use super::table::Table;
use super::trigger::{self, TriggerDefinition};
use crate::error;
use crate::pg::catalog::lookup;
use pgrx::pg_sys::Oid;
use std::collections::BTreeMap;

const TRIGGER: &str = "community_core_options";
const FUNCTION: &str = "stored_options";

/// An option that an engine offers.
pub struct OptionDefinition {
    pub name: &'static str,
    /// The valid values, as the end of a sentence.
    pub accepts: &'static str,
    pub default: Option<&'static str>,
    pub description: &'static str,
    /// Checks whether a relation has this option.
    pub applies: fn(Oid) -> bool,
    /// Returns the value as it is stored, or `None` if it is invalid.
    pub parse: fn(&str) -> Option<String>,
    /// Runs as the caller after the stored value of a relation has changed. Gets the former one.
    pub changed: fn(Oid, Option<&str>),
}

impl OptionDefinition {
    /// Returns the relation's value, or else the default.
    pub fn value(&self, relation: Oid) -> Option<String> {
        stored(relation, self.name).or(self.default.map(str::to_owned))
    }

    /// Sets or resets the option of a locked relation of the caller's.
    pub fn set(&self, relation: Oid, value: Option<&str>) {
        let invalid = |value| error::attachment::invalid_option(self.name, value, self.accepts);
        let value =
            value.map(|value| (self.parse)(value).unwrap_or_else(|| error::raise(invalid(value))));
        let mut all = read(relation);
        let former = match value.clone() {
            Some(value) => all.insert(self.name.to_owned(), value),
            None => all.remove(self.name),
        };
        if former != value {
            write(relation, &all);
            (self.changed)(relation, former.as_deref());
        }
    }
}

/// Returns the value of an option, if it is set. This reads the catalog, so a trigger keeps the result in its cache.
pub fn stored(relation: Oid, name: &str) -> Option<String> {
    read(relation).remove(name)
}

/// Checks whether this is the only option that is set. Resetting it drops the trigger that stores it.
pub fn is_last(relation: Oid, name: &str) -> bool {
    read(relation).keys().eq([name])
}

/// Stores the value that an option has already, without telling its engine.
pub fn store_without_hook(relation: Oid, name: &str, value: Option<String>) {
    let mut all = read(relation);
    if all.remove(name) != value {
        if let Some(value) = value {
            all.insert(name.to_owned(), value);
        }
        write(relation, &all);
    }
}

/// Resets options without telling their engine, which has left the relation.
pub fn reset_without_hook(relation: Oid, options: &[OptionDefinition]) {
    let mut all = read(relation);
    let count = all.len();
    all.retain(|name, _| !options.iter().any(|option| option.name == name));
    if all.len() < count {
        write(relation, &all);
    }
}

fn read(relation: Oid) -> BTreeMap<String, String> {
    let mut triggers = trigger::on(&[relation]).into_iter();
    let Some(found) = triggers.find(|trigger| trigger.function == FUNCTION) else {
        return BTreeMap::new();
    };
    let table = Table::existing(relation).name.to_string();
    argument::read(&found.name, &table, &[found.argument])
}

fn write(relation: Oid, options: &BTreeMap<String, String>) {
    let name = Table::existing(relation).name;
    if options.is_empty() {
        return trigger::drop(&name, TRIGGER);
    }
    // A view cannot have a trigger on TRUNCATE.
    let events = if lookup::is_table(relation) {
        "BEFORE TRUNCATE"
    } else {
        "BEFORE DELETE"
    };
    TriggerDefinition::per_statement(TRIGGER, events, FUNCTION)
        .create(&name, &argument::write(options));
}
