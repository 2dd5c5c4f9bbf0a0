//! Reverts the keys of a JSON object one by one.
//!
//! A script turns `{"public": false, "theme": "light"}` into `{"public": true, "theme": "light"}`,
//! and the user then chooses a dark theme. The result is `{"public": false, "theme": "dark"}`.
//! Nested objects are merged in the same way, but arrays, strings and numbers stay whole.

use super::check_for_interrupts;
use super::column::is_hash;
use serde_json::{Map, Value};
use std::collections::{BTreeMap, BTreeSet};

/// The keys that lead from the document to one of its values.
pub type KeyPath = Vec<String>;

/// Parses a logged `jsonb` value. Returns `None` for a document that is logged only as its hash, or
/// is nested too deeply.
pub fn parse(text: &str) -> Option<Value> {
    if is_hash(text) {
        return None;
    }
    serde_json::from_str(text).ok()
}

/// Checks whether a number that was changed between the documents `before` and `after` differs from
/// its `original`, which it has `now`.
pub fn has_former_number(original: &Value, before: &Value, after: &Value, now: &Value) -> bool {
    let Some(members) = after.as_object() else {
        return after.is_number() && after != before && after != original && now == original;
    };
    let mut members = members.iter();
    members.any(|(key, after)| has_former_number(&original[key], &before[key], after, &now[key]))
}

/// A value after a later change, or `None` if its key was missing, and a label of that change.
pub type LaterValue<'a, T> = (Option<&'a Value>, T);

/// Calls `take` for each value that a request changed from `before` to `after`, and that one of the
/// `later` versions changed again. It gets the path, these two values, and the later ones. From
/// `{"a": {"x": 1}}` to `{"a": {"x": 2}}`, the path is `["a", "x"]`. An empty one is the whole value.
///
/// Each version is compared only with the previous one, so the work is linear in their sizes.
pub fn each_changed_again<'a, T: Copy>(
    path: &mut KeyPath,
    [before, after]: [Option<&'a Value>; 2],
    later: Vec<LaterValue<'a, T>>,
    take: &mut impl FnMut(&KeyPath, [Option<&'a Value>; 2], Vec<LaterValue<'a, T>>),
) {
    if before == after {
        return;
    }
    let empty = Map::new();
    // The change may be only that an empty object was created.
    let has_keys = keys_before(before, &empty).is_some_and(|keys| {
        after
            .and_then(Value::as_object)
            .is_some_and(|other| other != keys)
    });
    if !has_keys {
        return take(path, [before, after], later);
    }

    let member = |object: Option<&'a Value>, key: &String| object?.get(key);
    let keys = |object: Option<&'a Value>| {
        object
            .and_then(Value::as_object)
            .into_iter()
            .flat_map(Map::keys)
    };
    let mut by_key = BTreeMap::<&String, Vec<_>>::new();
    let mut previous = after;
    for (version, label) in later {
        let added = keys(version).filter(|key| member(previous, key).is_none());
        for key in keys(previous).chain(added) {
            check_for_interrupts();
            if member(previous, key) != member(version, key) {
                by_key
                    .entry(key)
                    .or_default()
                    .push((member(version, key), label));
            }
        }
        previous = version;
    }

    for (key, later) in by_key {
        path.push(key.clone());
        each_changed_again(path, [member(before, key), member(after, key)], later, take);
        path.pop();
    }
}

/// Treats a missing object as an empty one. So if a transaction created the object, its keys are
/// removed and the later ones remain.
fn keys_before<'a>(
    before: Option<&'a Value>,
    empty: &'a Map<String, Value>,
) -> Option<&'a Map<String, Value>> {
    match before {
        None | Some(Value::Null) => Some(empty),
        Some(value) => value.as_object(),
    }
}

fn keys_of_both<'a>(
    before: &'a Map<String, Value>,
    after: &'a Map<String, Value>,
) -> impl Iterator<Item = &'a String> {
    let added = after.keys().filter(|key| !before.contains_key(*key));
    before.keys().chain(added)
}

pub struct KeyMerge {
    /// The values that were not reverted, in this transaction or in a newer one of the request.
    pub kept: BTreeSet<KeyPath>,
    /// One of the values that this merge has kept differs from its original.
    pub has_conflict: bool,
    path: KeyPath,
}

/// The versions of one value. `None` means that its key is missing.
#[derive(Clone, Copy)]
struct Versions<'a> {
    before: Option<&'a Value>,
    after: Option<&'a Value>,
    original: Option<&'a Value>,
    live: Option<&'a Value>,
}

impl KeyMerge {
    pub fn keeping(kept: BTreeSet<KeyPath>) -> KeyMerge {
        KeyMerge {
            kept,
            has_conflict: false,
            path: Vec::new(),
        }
    }

    /// Returns `live` without the changes that a transaction made from `before` to `after`, as far
    /// as nobody has changed them since. `original` is the document before the whole request.
    pub fn revert(
        &mut self,
        before: &Value,
        after: &Value,
        original: Option<&Value>,
        live: &Value,
    ) -> Value {
        let versions = Versions {
            before: Some(before),
            after: Some(after),
            original,
            live: Some(live),
        };
        self.revert_value(versions).unwrap_or_default()
    }

    fn revert_value(&mut self, versions: Versions) -> Option<Value> {
        let Versions {
            before,
            after,
            original,
            live,
        } = versions;
        if before == after {
            return live.cloned();
        }
        let is_kept = self.kept.contains(&self.path);
        // The paths that begin with ours follow it directly in the set's order.
        let next = self.kept.range(self.path.clone()..).next();
        let has_kept_part = next.is_some_and(|path| path.starts_with(&self.path));
        if live == after && !has_kept_part {
            return before.cloned();
        }

        let empty = Map::new();
        if !is_kept
            && let (Some(before), Some(Value::Object(after)), Some(Value::Object(live))) =
                (keys_before(before, &empty), after, live)
        {
            return Some(Value::Object(
                self.revert_keys(before, after, original, live),
            ));
        }

        if !is_kept {
            self.kept.insert(self.path.clone());
        }
        self.has_conflict |= live != original;
        live.cloned()
    }

    fn revert_keys(
        &mut self,
        before: &Map<String, Value>,
        after: &Map<String, Value>,
        original: Option<&Value>,
        live: &Map<String, Value>,
    ) -> Map<String, Value> {
        let mut merged = live.clone();
        for key in keys_of_both(before, after) {
            check_for_interrupts();
            let versions = Versions {
                before: before.get(key),
                after: after.get(key),
                original: original.and_then(|object| object.get(key)),
                live: live.get(key),
            };
            self.path.push(key.clone());
            match self.revert_value(versions) {
                Some(value) => merged.insert(key.clone(), value),
                None => merged.remove(key),
            };
            self.path.pop();
        }
        merged
    }
}
