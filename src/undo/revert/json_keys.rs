//! Reverts the keys of a JSON object one by one. Contains no calls to PostgreSQL.
//!
//! A script turns `{"public": false, "theme": "light"}` into `{"public": true, "theme": "light"}`,
//! and the user then chooses a dark theme. The result is `{"public": false, "theme": "dark"}`.
//! Nested objects are merged in the same way, but arrays, strings and numbers stay whole.

use crate::undo::planning::column::is_hash;
use serde_json::{Map, Value};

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

/// Returns the value at `path`, or `None` if one of its keys is missing.
pub fn value_at<'a>(document: &'a Value, path: &[String]) -> Option<&'a Value> {
    path.iter().try_fold(document, |value, key| value.get(key))
}

/// Returns the paths of the values that differ, descending into objects but not arrays. From
/// `{"a": {"x": 1}}` to `{"a": {"x": 2}}`, that is `["a", "x"]`. An empty path is the whole value.
pub fn changed_paths(before: Option<&Value>, after: Option<&Value>) -> Vec<KeyPath> {
    if before == after {
        return Vec::new();
    }
    let empty = Map::new();
    let (Some(before), Some(Value::Object(after))) = (keys_before(before, &empty), after) else {
        return vec![KeyPath::new()];
    };

    let mut paths = Vec::new();
    for key in keys_of_both(before, after) {
        for mut path in changed_paths(before.get(key), after.get(key)) {
            path.insert(0, key.clone());
            paths.push(path);
        }
    }
    // The change may be only that an empty object was created.
    if paths.is_empty() {
        paths.push(KeyPath::new());
    }
    paths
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
    pub kept: Vec<KeyPath>,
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
    pub fn keeping(kept: &[KeyPath]) -> KeyMerge {
        KeyMerge {
            kept: kept.to_vec(),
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
        let has_kept_part = self.kept.iter().any(|path| path.starts_with(&self.path));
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
            self.kept.push(self.path.clone());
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
