//! Compares and merges the triggers of counters. All counters of a table share them, so they also list those of the application.

use super::describe::{FactKey, SchemaDescription};
use super::kind::ObjectKind;
use crate::attachment::trigger_text::TriggerText;
use crate::engines::rollup::spec::{CHILD, Children, PARENT, Rollup, Rollups};

/// Checks whether the trigger `found` is `wanted` with more counters or more children.
pub fn extends(found: &str, wanted: &str) -> bool {
    let both = TriggerText::parse(found).zip(TriggerText::parse(wanted));
    let Some((found, wanted)) = both.filter(|(found, wanted)| found.head == wanted.head) else {
        return false;
    };
    if let [Some(found), Some(wanted)] =
        [found, wanted].map(|one| one.argument::<Rollups>(&[CHILD]))
    {
        return found.partition_of == wanted.partition_of
            && contains_all(&found.counters, &wanted.counters);
    }
    let [found, wanted] = [found, wanted].map(|one| one.argument::<Children>(&[PARENT]));
    found
        .zip(wanted)
        .is_some_and(|(found, wanted)| contains_all(&found.children, &wanted.children))
}

fn contains_all<T: PartialEq>(found: &[T], wanted: &[T]) -> bool {
    wanted.iter().all(|one| found.contains(one))
}

/// Returns the columns that the counters of a description maintain.
pub fn columns(description: &SchemaDescription) -> Vec<FactKey> {
    let triggers = description.of_kind(ObjectKind::Trigger);
    let mut columns = Vec::new();
    for Rollup { parent, column, .. } in
        triggers.flat_map(|(_, text)| counters(TriggerText::parse(text)))
    {
        let key = FactKey::of(
            ObjectKind::Column,
            parent.rsplit('.').next().unwrap_or(&parent),
            &column,
        );
        if !columns.contains(&key) {
            columns.push(key);
        }
    }
    columns
}

/// Returns the counters that a trigger lists, if it is that of a child.
pub fn counters(trigger: Option<TriggerText>) -> Vec<Rollup> {
    trigger
        .and_then(TriggerText::spec::<Rollups>)
        .unwrap_or_default()
        .counters
}

/// Returns `wanted` with the application's counters or children: those that `found` has beyond the `former` definition.
/// Returns `None` for a trigger of another engine.
pub fn merged(
    wanted: TriggerText,
    former: Option<TriggerText>,
    found: Option<TriggerText>,
) -> Option<String> {
    if let Some(mut spec) = wanted.spec::<Rollups>() {
        add_theirs(&mut spec.counters, &counters(former), counters(found));
        return Some(wanted.with(&spec));
    }
    let mut spec = wanted.spec::<Children>()?;
    let [former, found] = [former, found].map(|one| {
        one.and_then(TriggerText::spec::<Children>)
            .unwrap_or_default()
    });
    spec.protect |= found.protect && !former.protect;
    add_theirs(&mut spec.children, &former.children, found.children);
    Some(wanted.with(&spec))
}

fn add_theirs<T: PartialEq>(ours: &mut Vec<T>, former: &[T], mut found: Vec<T>) {
    found.retain(|one| !former.contains(one) && !ours.contains(one));
    ours.extend(found);
}
