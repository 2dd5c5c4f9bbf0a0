//! Seeded property tests that compare two algorithms with simple models: following columns through
//! migrations, and ordering logged changes that contain only the changed columns.

use super::column_trail::{NetChange, RowState, column_trail};
use crate::engines::audit::log::note::ColumnChange;
use crate::engines::audit::reading::columns::{ColumnHistory, ColumnMigration};
use crate::engines::audit::reading::image::Image;
use proptest::collection::vec;
use proptest::prelude::*;
use proptest::test_runner::RngSeed;

/// Simulates migrations of a row in which each column has a distinct value. Returns each version of
/// the row, and the logged migrations. The step `(1, 2)` adds column `c1` if it is missing.
/// Otherwise it renames `c1` to `c2`, or drops `c1` if `c2` exists.
fn migrate(steps: &[(u8, u8)]) -> (Vec<Image>, ColumnHistory) {
    let mut row = Image::from([("c0".to_owned(), "0".to_owned())]);
    let mut versions = vec![row.clone()];
    let mut history = ColumnHistory::default();
    for (number, (name, other)) in (1_i16..).zip(steps) {
        // Give the columns other numbers (`attnum`) in each migration, as a dump and restore can.
        let listed = |row: &Image| {
            let own = |value: &String| value.parse::<i16>().expect("values are numbers");
            row.iter()
                .map(|(name, value)| (own(value) + number, name.clone()))
                .collect::<Vec<_>>()
        };
        let before = listed(&row);

        let [name, other] = [name, other].map(|name| format!("c{name}"));
        let is_taken = row.contains_key(&other);
        let mut fills = Image::new();
        match row.remove(&name) {
            None => fills.extend([(name, number.to_string())]),
            Some(value) => row.extend((!is_taken).then_some((other, value))),
        }
        row.extend(fills.clone());

        let change = ColumnChange {
            before,
            after: listed(&row),
            fills,
        };
        history.0.push(ColumnMigration {
            at: number.into(),
            began: None,
            change,
        });
        versions.push(row.clone());
    }
    (versions, history)
}

fn state(row: &Image) -> RowState<'_> {
    row.iter()
        .map(|(name, value)| (name.as_str(), value.as_str()))
        .collect()
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 500, rng_seed: RngSeed::Fixed(1), failure_persistence: None, ..Default::default() })]

    #[test]
    fn a_value_follows_its_column_through_any_migrations(steps in vec((0..4_u8, 0..4_u8), 0..9)) {
        let (versions, history) = migrate(&steps);
        let present = &versions[history.present()];
        for (from, old) in versions.iter().enumerate() {
            let is_old = |value: &String| old.values().any(|own| own == value);
            let names = history.names(from, &Vec::from_iter(present.keys().cloned()));
            prop_assert!(names.iter().eq(old.keys()));
            for (to, new) in versions.iter().enumerate() {
                let (shared, added): (Image, Image) = new.clone().into_iter().partition(|(_, value)| is_old(value));
                prop_assert_eq!(history.translate(old, from as i64, to as i64), shared);
                prop_assert!(from > to || history.fills(from, to) == added);
            }
            for (name, value) in present {
                prop_assert_eq!(history.existed(name, from as i64), is_old(value));
            }
        }
        for (name, value) in present {
            let names = versions.iter().flatten().filter(|(_, own)| *own == value).map(|(name, _)| name.clone());
            prop_assert_eq!(history.all_names(name, i64::MAX), names.collect());
        }
    }

    #[test]
    fn shuffled_partial_images_get_an_order_that_can_have_happened(
        steps in vec((vec((0..3_u8, 0..3_u8), 1..3), any::<u8>()), 1..7),
    ) {
        let first = Image::from(["c0", "c1", "c2"].map(|name| (name.to_owned(), "0".to_owned())));
        let mut last = first.clone();
        let mut entries = Vec::new();
        for (writes, rank) in steps {
            let new = Image::from_iter(writes.iter().map(|(name, value)| (format!("c{name}"), value.to_string())));
            let old = Image::from_iter(new.keys().map(|name| (name.clone(), last[name].clone())));
            last.extend(new.clone());
            entries.push((rank, [old, new]));
        }
        entries.sort();

        let changes = Vec::from_iter(entries.iter().map(|(_, images)| images.each_ref().map(Some)));
        let mut touched = first.clone();
        touched.retain(|name, _| entries.iter().any(|(_, [old, _])| old.contains_key(name)));
        let net = NetChange::of(&changes);
        for (name, value) in state(&touched) {
            if let Some(values) = net.round_trips.get(name) {
                prop_assert!(values.contains(&value) && last[name] == value);
            } else {
                prop_assert_eq!([net.before[name], net.after[name]], [value, last[name].as_str()]);
            }
        }

        let mut order = column_trail(&changes, state(&first)).expect("the steps had an order");
        let mut row = first.clone();
        for (_, [old, new]) in order.iter().map(|place| &entries[*place]) {
            prop_assert!(old.iter().all(|(name, value)| row[name] == *value));
            row.extend(new.clone());
        }
        prop_assert_eq!(row, last);
        order.sort();
        prop_assert!(order.into_iter().eq(0..entries.len()));
    }
}
