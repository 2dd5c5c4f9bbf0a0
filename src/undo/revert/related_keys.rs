//! Keeps two foreign keys of a row together, if one's parent references the other's.
//!
//! Cards are moved to the wrong project, which sets `project_id` and `column_id`. Somebody then drags
//! a card to another column there, so its `column_id` *stays*. That column references the wrong
//! project, so `project_id` stays too, or no board would show the card.

use super::later_values::LaterValues;
use crate::engines::audit::Operation;
use crate::text::secret::words;
use crate::text::words::EDITOR_WORDS;
use crate::undo::model::foreign_key::{TargetForeignKey, parent_of};
use crate::undo::model::plan::UndoPlan;
use crate::undo::model::stay::Stay;
use crate::undo::model::target::UndoTarget;
use crate::undo::model::write::UndoWrite;

/// Removes such keys from the UPDATEs. Returns whether it has removed any.
pub fn keep_together(plan: &mut UndoPlan, later_values: &mut LaterValues) -> bool {
    if plan.writes.iter().all(|write| write.kept.is_empty()) {
        return false;
    }

    let mut found = Vec::new();
    let is_candidate = |key: &&TargetForeignKey| key.child_target.is_some() && !names_editor(key);
    let keys: Vec<_> = plan.all_keys().filter(is_candidate).collect();
    for &lower in &keys {
        for &upper in keys
            .iter()
            .filter(|key| key.child_target == lower.child_target)
        {
            let links = plan.catalog.keys.iter().filter(|link| {
                link.constraint.table == lower.constraint.referenced
                    && link.constraint.referenced == upper.constraint.referenced
                    && lower.child_columns != upper.child_columns
                    && !names_editor(link)
            });
            for link in links {
                found.extend(torn_pairs(&plan.writes, [lower, upper], link));
            }
        }
    }

    let mut has_omitted = false;
    for (index, stay) in found {
        let write = &mut plan.writes[index];
        has_omitted |= later_values.keep(&plan.targets[write.table], write, &stay);
    }
    has_omitted
}

/// Checks for a key such as `updated_by_id`, which says who saved the row, and not where it belongs.
fn names_editor(key: &TargetForeignKey) -> bool {
    let mut all = key.child_columns.iter().flat_map(|name| words(name));
    all.any(|word| EDITOR_WORDS.contains(&word.as_str()))
}

/// Returns the index of each UPDATE that keeps one of the two keys and would write the other, with a
/// stay for that other key. The current parent of `lower` must reference that of `upper` by `link`.
fn torn_pairs(
    writes: &[UndoWrite],
    [lower, upper]: [&TargetForeignKey; 2],
    link: &TargetForeignKey,
) -> Vec<(usize, Stay)> {
    let mut candidates = Vec::new();
    for (index, write) in writes.iter().enumerate() {
        let is_own =
            Some(write.table) == lower.child_target && write.operation == Operation::Update;
        let live_parent = |key| parent_of(key, |name| write.live.get(name));
        if is_own
            && let Some(stay) =
                stay_of_other(write, lower, upper).or_else(|| stay_of_other(write, upper, lower))
            && let (Some(lower_row), Some(upper_row)) = (live_parent(lower), live_parent(upper))
        {
            candidates.push((index, stay, lower_row, upper_row));
        }
    }
    if candidates.is_empty() {
        return Vec::new();
    }

    let parents = UndoTarget::keyed_by(lower.constraint.referenced, &lower.parent_columns);
    let keys: Vec<_> = candidates
        .iter()
        .map(|(_, _, lower_row, _)| lower_row)
        .collect();
    let rows = parents.rows(&keys, &link.child_columns, "");
    let mut torn = Vec::new();
    for ((index, stay, _, upper_row), row) in candidates.into_iter().zip(rows) {
        if row.and_then(|row| parent_of(link, |name| row.get(name))) == Some(upper_row) {
            torn.push((index, stay));
        }
    }
    torn
}

/// If the key `kept` stays and `other` would be written, returns the same stay for `other`.
fn stay_of_other(
    write: &UndoWrite,
    kept: &TargetForeignKey,
    other: &TargetForeignKey,
) -> Option<Stay> {
    let has_column = |key: &TargetForeignKey, columns: &[String]| {
        key.child_columns.iter().any(|name| columns.contains(name))
    };
    let mut stays = write.stays.iter();
    let stay = stays.find(|one| !one.is_already_reverted() && has_column(kept, &one.columns))?;
    has_column(other, &write.columns).then(|| stay.of_columns(other.child_columns.clone()))
}
