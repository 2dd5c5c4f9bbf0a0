//! Records an audit log's column types and fills in a note. The digests of older entries do not
//! cover a column that was added later, so its values could otherwise be changed unnoticed.
//!
//! Terms:
//! - entry: a row of an audit log
//! - digest: the hash of an entry's contents
//! - fill: the value that existing entries got when a column was added to the log
//! - note: metadata in the log's hash chain `~notes`, such as a rename

use super::seal;
use crate::engines::audit::log::Log;
use crate::engines::audit::log::note::{Fill, NoteEvent};
use crate::engines::audit::log::proof::entries;
use crate::engines::audit::log::proof::scope::ProofScope;
use crate::engines::audit::log::shape::LogShape;
use crate::pg::query::Snapshot;
use std::collections::BTreeMap;

/// Writes a note if entries predate a column that no note lists yet. Also writes the first one for
/// a log with entries of release 0.2.0, whose digests do not cover column types. Returns the log's
/// columns and fills. `added` has the fills of the columns that the current statement added, by
/// index in `log.columns`.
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

    // If a column was added without a note and its default was dropped, a restored catalog no
    // longer has its fill. Try the value in the oldest entries, and accept it if all entries then
    // verify.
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
        // The fill of a volatile default is stored as a hash over each entry's digest and value. So
        // append this transaction's entries to their chains first: until then, an erasure can still
        // change their digests.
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
