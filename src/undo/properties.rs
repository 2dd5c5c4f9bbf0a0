//! Seeded property tests that compare two parts of an undo with simple models: the net change of
//! each row, and the order of the writes.

use super::model::packed_row::PackedRow;
use super::planning::net_change::{self, Tallies};
use super::writing::schedule::{self, Edge, EdgeKind, UndoStep};
use proptest::collection::vec;
use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use std::collections::BTreeMap;

/// The rows of a table by their column `id`.
type ModelTable = BTreeMap<String, PackedRow>;

fn row(id: u8, value: u8) -> PackedRow {
    PackedRow::from_iter(
        [("id", id), ("a", value), ("b", 0)].map(|(name, value)| (name, value.to_string())),
    )
}

fn id(row: &PackedRow) -> String {
    row.get("id").expect("each image has the key").to_owned()
}

/// Inserts the row `key` if it is missing. Otherwise sets column `a`, `b` or `id` (`column` 0 to 2)
/// to `value`, unless that id is taken, or deletes the row (3). Returns the old and the new row.
fn run(table: &mut ModelTable, (key, column, value): (u8, usize, u8)) -> [Option<PackedRow>; 2] {
    let old = table.remove(&key.to_string());
    let new = match (&old, ["a", "b", "id"].get(column)) {
        (None, _) => Some(row(key, value)),
        (Some(old), Some(&"id")) if table.contains_key(&value.to_string()) => Some(old.clone()),
        (Some(old), Some(name)) => {
            Some(old.with(&PackedRow::from_iter([(name, value.to_string())])))
        }
        (Some(_), None) => None,
    };
    table.extend(new.clone().map(|new| (id(&new), new)));
    [old, new]
}

fn changes_only(entry: [Option<PackedRow>; 2]) -> [Option<PackedRow>; 2] {
    match &entry {
        [Some(old), Some(new)] if id(old) == id(new) => [old, new].map(|image| {
            Some(image.filter(|name, _| name == "id" || old.get(name) != new.get(name)))
        }),
        _ => entry,
    }
}

/// Returns two maps with a write's index as the key. The first has the positions of the statement
/// that ran it, and of the command within that statement. The second has the position of the
/// statement that gave its row temporary values for a swap (`Park`), if one did.
fn places(
    steps: impl Iterator<Item = UndoStep>,
) -> (BTreeMap<usize, (usize, usize)>, BTreeMap<usize, usize>) {
    let (mut places, mut parked) = (BTreeMap::new(), BTreeMap::new());
    for (number, step) in steps.enumerate() {
        match step {
            UndoStep::Park(write) => {
                assert!(parked.insert(write, number).is_none() && !places.contains_key(&write))
            }
            UndoStep::Write(parts) => {
                for (part, writes) in parts.into_iter().enumerate() {
                    assert!(
                        writes
                            .into_iter()
                            .all(|write| places.insert(write, (number, part)).is_none())
                    );
                }
            }
        }
    }
    (places, parked)
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 1000, rng_seed: RngSeed::Fixed(1), failure_persistence: None, ..Default::default() })]

    #[test]
    fn net_changes_lead_back_to_the_first_rows(
        steps in vec((0..4_u8, 0..4_usize, 0..4_u8), 0..14),
        is_partial: bool,
        turn in 0..14_usize,
    ) {
        let start = ModelTable::from([0, 1].map(|key| (key.to_string(), row(key, 0))));
        let mut table = start.clone();
        let mut entries = Vec::from_iter(steps.iter().map(|step| run(&mut table, *step)));

        // Rotate the logged changes, because nested statements log theirs out of order. The result
        // must be the same, unless a step changes the primary key (column 2).
        if steps.iter().all(|(_, column, _)| *column != 2) {
            entries.rotate_left(turn.min(steps.len()));
        }

        let mut tallies = Tallies::new(&["id".to_owned()], false);
        for entry in entries {
            let [old, new] = if is_partial { changes_only(entry) } else { entry };
            tallies.add(old, new, false);
        }

        let mut restored = Vec::new();
        for change in tallies.finish() {
            let change = change.expect("the entries of real changes agree");
            prop_assert_ne!(&change.before, &change.after);
            let live = change.after.as_ref().and_then(|after| table.remove(&id(after))).unwrap_or_default();
            prop_assert_eq!(&live.with(&change.after.unwrap_or_default()), &live);
            restored.extend(change.before.map(|before| live.with(&before)));
        }
        for row in restored {
            prop_assert!(table.insert(id(&row), row).is_none());
        }
        prop_assert_eq!(table, start);
    }

    #[test]
    fn a_table_without_a_key_gets_each_lost_copy_back(deleted in vec(0..3_u8, 0..8), inserted in vec(0..3_u8, 0..3)) {
        let mut lost = deleted.clone();
        lost.sort();
        let has_gained = inserted.iter().any(|key| lost.binary_search(key).map(|place| lost.remove(place)).is_err());
        let deletes = deleted.iter().map(|key| [Some(row(*key, 0)), None]);
        let changes = net_change::without_key(deletes.chain(inserted.iter().map(|key| [None, Some(row(*key, 0))])));
        prop_assert_eq!(
            changes.map(|all| Vec::from_iter(all.into_iter().filter_map(|change| change.before))),
            (!has_gained).then(|| Vec::from_iter(lost.iter().map(|key| row(*key, 0))))
        );
    }

    #[test]
    fn a_schedule_runs_each_write_once_and_keeps_each_bond(
        groups in vec(0..3_usize, 8),
        links in vec((0..8_usize, 0..8_usize, 0..3_usize), 0..12),
        has_swaps: bool,
    ) {
        // Generate only graphs that have a valid order. An edge may point backwards, and so form a
        // cycle, if it is a foreign key, or if rows can take temporary unique values (`has_swaps`).
        let edges = Vec::from_iter(links.into_iter().filter_map(|(first, then, kind)| {
            let kind = [EdgeKind::AfterStatement, EdgeKind::Unique, if has_swaps { EdgeKind::Unique } else { EdgeKind::Cascade }][kind];
            (first < then || first > then && (has_swaps || kind == EdgeKind::AfterStatement)).then_some(Edge { first, then, kind })
        }));

        let (places, parked) = places(schedule::steps(&groups, &edges, |_| has_swaps));
        prop_assert_eq!(places.len(), groups.len());
        for Edge { first, then, kind } in &edges {
            let is_parked = parked.get(first).is_some_and(|step| *step < places[then].0);
            let is_kept = match kind {
                EdgeKind::AfterStatement => places[first].0 <= places[then].0,
                _ => places[first] < places[then] || is_parked,
            };
            prop_assert!(is_kept, "{first} precedes {then}");
        }

        for (one, place) in &places {
            for (other, other_place) in &places {
                let is_same_group = groups[*one] == groups[*other];
                prop_assert!(place != other_place || is_same_group);
                prop_assert!(place == other_place || !is_same_group || !edges.is_empty());
            }
        }
    }
}
