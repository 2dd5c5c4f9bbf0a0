//! Lets a module and the owner of its table share one trigger argument. A module is a schema that
//! the extension installs, such as `forum`.
//!
//! The forum protects `community_posts.author_id`. If the owner protects an added column, the
//! trigger lists both, and so it does after a repair or an update of the module. The argument then
//! repeats the module's part under the key `module`. The installer compares that part with its
//! definition, because the lists alone do not show a column that a new release no longer protects.

use super::call::CallKind;
use super::feature::FeatureSpec;
use super::store;
use super::table::Table;
use super::trigger_text::TriggerText;
use crate::state::module_tables;
use pgrx::pg_sys::Oid;
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

const BASE: &str = "module";

/// Returns the argument that the table's module has for feature `K`, if there is one.
pub fn recorded<K: FeatureSpec + DeserializeOwned>(table: Oid) -> Option<K> {
    let triggers = module_tables::triggers(&Table::existing(table).name);
    triggers
        .iter()
        .find_map(|definition| TriggerText::parse(definition)?.spec())
}

/// Returns what the owner's earlier calls have defined for feature `K`, even if its triggers are
/// lost. `K` must have a default for each field.
pub fn owners_part<K>(table: Oid) -> K
where
    K: FeatureSpec + Clone + Default + Serialize + DeserializeOwned,
{
    let stored = store::definitions::<K>(table).into_iter().next();
    let own = stored.map(|stored| without_module(table, &stored).0);
    own.and_then(|own| serde_json::from_value(own).ok())
        .unwrap_or_default()
}

/// Returns the owner's additions in `stored`, and whether it has the key `module`. Without the key,
/// the owner's call may have replaced the module's in a release before 0.14.0.
fn without_module<K>(table: Oid, stored: &K) -> (Value, bool)
where
    K: FeatureSpec + Default + Serialize + DeserializeOwned,
{
    let mut own = json!(stored);
    let base = own.as_object_mut().and_then(|all| all.shift_remove(BASE));
    let has_base = base.is_some();
    subtract(
        &mut own,
        &base.unwrap_or_else(|| json!(recorded::<K>(table).unwrap_or_default())),
    );
    (own, has_base)
}

/// Returns the argument to store if `given` is the caller's whole part. The owner's call keeps the
/// module's part, and the module's call keeps the owner's. `K` needs a field `module`.
pub fn complete<K>(call: CallKind, table: Oid, given: K) -> K
where
    K: FeatureSpec + Clone + Default + Serialize + DeserializeOwned,
{
    let (base, (own, own_prevails)) = if call == CallKind::Module {
        let Some(stored) = store::read::<K>(table) else {
            return given;
        };
        (json!(given), without_module(table, &stored))
    } else if module_tables::installed_module(&Table::existing(table).name).is_some() {
        (
            json!(recorded::<K>(table).unwrap_or_default()),
            (json!(given), true),
        )
    } else {
        return given;
    };

    let mut all = base.clone();
    add(&mut all, &own, own_prevails);
    if all != base {
        all[BASE] = base;
    }
    serde_json::from_value(all).unwrap_or(given)
}

/// Returns the module's part of a trigger's argument, if the owner has added to it.
pub fn base_of(trigger: &str) -> Option<Value> {
    let argument: Value = TriggerText::parse(trigger)?.any_argument()?;
    argument.get(BASE).cloned()
}

/// Checks whether the trigger `found` is the module's trigger `wanted` with the owner's additions.
pub fn extends(found: &str, wanted: &str) -> bool {
    let read = |text| {
        let trigger = TriggerText::parse(text)?;
        Some((trigger.head, trigger.any_argument::<Value>()?))
    };
    let Some(((head, found), (wanted_head, wanted))) = read(found).zip(read(wanted)) else {
        return false;
    };

    let mut complete = found.clone();
    add(&mut complete, &wanted, false);
    head == wanted_head && found.get(BASE) == Some(&wanted) && complete == found
}

/// Adds the elements and keys that `all` lacks, at any depth. With `replaces`, a different value
/// for an existing key is copied too.
fn add(all: &mut Value, more: &Value, replaces: bool) {
    match (all, more) {
        (Value::Array(all), Value::Array(more)) => {
            for element in more {
                if !all.contains(element) {
                    all.push(element.clone());
                }
            }
        }
        (Value::Object(all), Value::Object(more)) => {
            for (key, value) in more {
                add(all.entry(key).or_insert(value.clone()), value, replaces);
            }
        }
        (all, more) if replaces => *all = more.clone(),
        _ => (),
    }
}

/// Removes the elements and keys that `less` has too, at any depth.
fn subtract(all: &mut Value, less: &Value) {
    match (all, less) {
        (Value::Array(all), Value::Array(less)) => all.retain(|element| !less.contains(element)),
        (Value::Object(all), Value::Object(less)) => {
            all.retain(|key, value| less.get(key) != Some(value));
            for (key, value) in all {
                subtract(value, less.get(key).unwrap_or(&Value::Null));
            }
        }
        _ => (),
    }
}
