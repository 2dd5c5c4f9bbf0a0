//! Compares and merges the triggers of counters and other rollups.
//!
//! If `posts.likes_count` counts `likes`, then `likes` is the child table and `posts` the parent. A
//! child's triggers list all its counters in their JSON argument, and a parent's triggers list all
//! its child tables. A module's trigger therefore also lists what the application has added.

use super::describe::{FactKey, SchemaDescription};
use super::kind::ObjectKind;
use crate::attachment::trigger_text::TriggerText;
use crate::engines::rollup::spec::{CHILD, Children, PARENT, Rollup, Rollups};

/// Checks whether the trigger `found` equals `wanted`, apart from additional counters or child
/// tables in its list. A parent may have the flag `protect` for one of those.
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
    found.zip(wanted).is_some_and(|(found, wanted)| {
        contains_all(&found.children, &wanted.children) && (found.protect || !wanted.protect)
    })
}

fn contains_all<T: PartialEq>(found: &[T], wanted: &[T]) -> bool {
    wanted.iter().all(|one| found.contains(one))
}

/// Returns the parent columns that the rollup triggers in `description` maintain.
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

/// Returns the counters that a child table's trigger lists, and nothing for any other trigger.
pub fn counters(trigger: Option<TriggerText>) -> Vec<Rollup> {
    trigger
        .and_then(TriggerText::spec::<Rollups>)
        .unwrap_or_default()
        .counters
}

/// Returns the new release's trigger `wanted`, plus the application's counters or child tables:
/// those that the current trigger `found` lists and the previous release's `former` did not.
/// Returns `None` unless `wanted` is a rollup trigger.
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
