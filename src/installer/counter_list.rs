//! Compares the triggers of counters. All counters of a table share them, so they also list those of the application.

use crate::engines::counter::spec::{Children, Counters};
use serde::de::DeserializeOwned;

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
