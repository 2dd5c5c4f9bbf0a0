//! Seals the shape of a log in a note.

use super::seal;
use crate::engines::audit::log::Log;
use crate::engines::audit::log::note::{Fill, NoteEvent};
use crate::engines::audit::log::proof::entries;
use crate::engines::audit::log::proof::scope::ProofScope;
use crate::engines::audit::log::shape::LogShape;
use crate::pg::query::Snapshot;
use std::collections::BTreeMap;

/// Seals what neither the digests nor earlier notes cover, and returns the shape. `added` has the fills of the columns
/// that the running statement has added, by their places.
pub fn seal(log: &Log, added: BTreeMap<usize, Option<Fill>>) -> LogShape {
    let mut shape = Snapshot::Latest.run(|| LogShape::of(log));
    let is_new =
        |shape: &LogShape, index: usize| !shape.sealed.contains_key(&log.columns[index].name);
    let needs_note = !added.is_empty() || !shape.unsealed.is_empty() || shape.has_untyped_entries;
    if !log.is_typed || !needs_note || !shape.latest.iter().any(|index| is_new(&shape, *index)) {
        return shape;
    }
    let mut varying = Vec::new();
    for (index, fill) in added {
        if is_new(&shape, index) {
            if matches!(fill, Some(Fill::Each(_))) {
                varying.push(index);
            }
            shape.unsealed.remove(&index);
            shape.fills[index] = fill;
        }
    }
    // After a restore the catalog no longer knows a dropped default. A value that every older entry has is the fill.
    let mut guess = shape.clone();
    for (index, value) in &shape.unsealed {
        guess.fills[*index] = value.clone();
    }
    let compare = |shape: &LogShape| {
        Snapshot::Latest.run(|| entries::compare(log, shape, &ProofScope::Whole))
    };
    if guess.fills != shape.fills && !compare(&guess).has_changes() {
        shape = guess;
    }
    if !varying.is_empty() {
        // The hashes cover digests, which an erasure can change until they are sealed.
        seal::seal_buffered(log);
        let mut hashes = compare(&shape).hashes;
        for index in varying {
            shape.fills[index] = Some(Fill::Each(hashes.remove(&index).unwrap_or_default()));
        }
    }
    let new = shape.latest.iter().filter(|index| is_new(&shape, **index));
    let fills = new.filter_map(|index| {
        Some((
            log.columns[*index].name.clone(),
            shape.fills[*index].clone()?,
        ))
    });
    seal::write_note(
        log,
        NoteEvent::Shape {
            columns: log.column_types(),
            fills: fills.collect(),
        },
    );
    shape
}
