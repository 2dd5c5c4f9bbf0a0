//! Reads and compares the triggers of counters. All counters of a table share them, so they also list those of the application.

use super::describe::{Description, Key};
use super::kind::ObjectKind;
use super::wording::engine_call;
use crate::engines::counter::spec::{CHILD, Children, Counters, PARENT};
use serde::de::DeserializeOwned;
use serde_json::Value;

/// Checks whether the trigger `found` is `wanted` with more counters or more children.
pub fn extends(found: &str, wanted: &str) -> bool {
    if let Some((found, wanted)) = arguments::<Counters>("maintain_counter", found, wanted) {
        return found.partition_of == wanted.partition_of
            && contains_all(&found.counters, &wanted.counters);
    }
    arguments::<Children>("maintain_new_parent", found, wanted)
        .is_some_and(|(found, wanted)| contains_all(&found.children, &wanted.children))
}

fn contains_all<T: PartialEq>(found: &[T], wanted: &[T]) -> bool {
    wanted.iter().all(|one| found.contains(one))
}

/// Returns the arguments of two triggers that call `function` and differ in nothing else.
fn arguments<T: DeserializeOwned>(function: &str, found: &str, wanted: &str) -> Option<(T, T)> {
    let call = format!(" EXECUTE FUNCTION community_core.{function}('");
    let (found, wanted) = (found.split_once(&call)?, wanted.split_once(&call)?);
    if found.0 != wanted.0 {
        return None;
    }
    let read = |rest: &str| serde_json::from_str(&rest.strip_suffix("')")?.replace("''", "'")).ok();
    Some((read(found.1)?, read(wanted.1)?))
}

/// Returns the columns that the counters of a description maintain.
pub fn columns(description: &Description) -> Vec<Key> {
    let lists = description
        .of_kind(ObjectKind::Trigger)
        .map(|(_, trigger)| listed(trigger));
    let mut columns = Vec::new();
    for counter in lists.flatten() {
        if let (Some(parent), Some(column)) =
            (counter["parent"].as_str(), counter["column"].as_str())
        {
            let key = Key::of(
                ObjectKind::Column,
                parent.rsplit('.').next().unwrap_or(parent),
                column,
            );
            if !columns.contains(&key) {
                columns.push(key);
            }
        }
    }
    columns
}

/// Checks whether the trigger is one of the counter engine.
pub fn is_counter(trigger: &str) -> bool {
    argument(trigger).is_some()
}

/// Returns the counters or children that a trigger lists.
pub fn listed(trigger: &str) -> Vec<Value> {
    let list =
        argument(trigger).and_then(|(_, mut argument)| Some(std::mem::take(list(&mut argument)?)));
    list.unwrap_or_default()
}

/// Returns the trigger with further counters or children.
pub fn extended(trigger: &str, more: Vec<Value>) -> String {
    let Some((head, mut argument)) = argument(trigger).filter(|_| !more.is_empty()) else {
        return trigger.to_owned();
    };
    if let Some(list) = list(&mut argument) {
        list.extend(more);
    }
    format!("{head}('{}')", argument.to_string().replace('\'', "''"))
}

/// Splits a trigger of the counter engine into its text up to the argument, and the argument.
fn argument(trigger: &str) -> Option<(&str, Value)> {
    let (_, rest) =
        engine_call(trigger).filter(|(function, _)| [CHILD, PARENT].contains(function))?;
    let text = rest
        .strip_prefix('\'')?
        .strip_suffix("')")?
        .replace("''", "'");
    Some((
        trigger.strip_suffix(rest)?.strip_suffix('(')?,
        serde_json::from_str(&text).ok()?,
    ))
}

fn list(argument: &mut Value) -> Option<&mut Vec<Value>> {
    let name = if argument["counters"].is_array() {
        "counters"
    } else {
        "children"
    };
    argument.get_mut(name)?.as_array_mut()
}
