//! Stores the features' options that `set_option()` sets, such as `lanes` of an audit log.
//!
//! They are the JSON argument of a separate trigger, `community_core_options`, which does nothing
//! when it fires. So they survive when a feature's triggers are created again, a dump includes
//! them, and a change invalidates the caches that depend on the relation.

use super::argument;
use super::table::Table;
use super::trigger::{self, TriggerDefinition};
use crate::error;
use crate::pg::catalog::lookup;
use pgrx::pg_sys::Oid;
use std::collections::BTreeMap;

const TRIGGER: &str = "community_core_options";
const FUNCTION: &str = "stored_options";

pub struct OptionDefinition {
    pub name: &'static str,
    /// Describes the valid values for messages, such as "on or off".
    pub accepts: &'static str,
    pub default: Option<&'static str>,
    pub description: &'static str,
    /// Checks whether the option can be set on a relation, as `lanes` can on an audit log.
    pub applies: fn(Oid) -> bool,
    /// Converts a user's value to its stored form. Returns `None` if it is invalid.
    pub parse: fn(&str) -> Option<String>,
    /// The hook that runs, as the current user, after `set` has changed a relation's value. Its
    /// second argument is the previous value.
    pub changed: fn(Oid, Option<&str>),
}

impl OptionDefinition {
    /// Returns the relation's value, or else the default.
    pub fn value(&self, relation: Oid) -> Option<String> {
        stored(relation, self.name).or(self.default.map(str::to_owned))
    }

    /// Sets the option, or resets it if `value` is `None`. The caller must have checked the
    /// relation's ownership and locked it.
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

/// Returns the value of an option, if it is set. This reads the catalog, so trigger functions
/// should cache the result.
pub fn stored(relation: Oid, name: &str) -> Option<String> {
    read(relation).remove(name)
}

/// Checks whether `name` is the only option that is set on the relation. Resetting it then drops
/// the trigger `community_core_options`, which needs an ACCESS EXCLUSIVE lock.
pub fn is_last(relation: Oid, name: &str) -> bool {
    read(relation).keys().eq([name])
}

/// Sets or resets an option without validating the value or calling [`OptionDefinition::changed`],
/// for example to preset `record` before a table is first audited.
pub fn store_without_hook(relation: Oid, name: &str, value: Option<String>) {
    let mut all = read(relation);
    if all.remove(name) != value {
        if let Some(value) = value {
            all.insert(name.to_owned(), value);
        }
        write(relation, &all);
    }
}

/// Resets options without calling [`OptionDefinition::changed`], after their feature was removed
/// from the relation.
pub fn reset_without_hook(relation: Oid, options: &[OptionDefinition]) {
    let mut all = read(relation);
    let count = all.len();
    all.retain(|name, _| !options.iter().any(|option| option.name == name));
    if all.len() < count {
        write(relation, &all);
    }
}

fn read(relation: Oid) -> BTreeMap<String, String> {
    let Some(found) = trigger::calling(relation, &[FUNCTION]).into_iter().next() else {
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
    // Prefer TRUNCATE, which rarely fires. A view cannot have such a trigger, so it gets DELETE.
    let events = if lookup::is_table(relation) {
        "BEFORE TRUNCATE"
    } else {
        "BEFORE DELETE"
    };
    TriggerDefinition::per_statement(TRIGGER, events, FUNCTION)
        .create(&name, &argument::write(options));
}
