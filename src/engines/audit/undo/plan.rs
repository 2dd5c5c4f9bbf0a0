//! Turns the entries of one table into the writes that undo them. Refuses entries that lack a needed value.

use super::entries::UndoEntry;
use super::log_tables::RecordedTable;
use super::net::{NetChange, Tallies};
use super::target::{TargetColumn, UndoTarget};
use crate::engines::audit::history::image::{self, Image};
use crate::engines::audit::history::order::has_pseudonym;
use crate::engines::audit::recording::operation::Operation;
use crate::engines::audit::source::Source;
use crate::error::{self, undo as errors};
use pgrx::{PgLogLevel, pg_sys};
use serde_json::Value;
use std::collections::BTreeSet;

/// The change of one row that the undo makes.
pub struct UndoWrite {
    /// The place of its table among the targets.
    pub table: usize,
    pub operation: Operation,
    /// The row as the transaction left it, and as the undo must leave it. For an UPDATE, both have the key and the columns
    /// that differ. The image of a row that does not exist is empty.
    pub expected: Image,
    pub wanted: Image,
    /// The columns that get their wanted value, and those of them that a cascade of the undo writes.
    pub columns: Vec<String>,
    pub cascaded: Vec<String>,
    /// Values that the row had only within the transaction.
    pub passed: Image,
    /// The transaction deleted the row, so its cascades ran.
    pub was_deleted: bool,
    /// The locked row.
    pub live: Image,
    /// Time columns that have changed since. They pass if a trigger turns out to set them.
    pub later_times: Vec<String>,
}

impl UndoWrite {
    /// Returns an image with the key that names the row to the caller.
    pub fn row(&self) -> &Image {
        match self.operation {
            Operation::Delete => &self.expected,
            _ => &self.wanted,
        }
    }

    /// Returns the value of a column after the undo, if it is known.
    pub fn after(&self, column: &str) -> Option<&String> {
        match self.operation {
            Operation::Delete => None,
            _ => self.wanted.get(column).or(self.live.get(column)),
        }
    }

    /// Checks whether the undo gives the row another value in one of the columns, or adds or removes the row.
    pub fn changes(&self, columns: &[String]) -> bool {
        self.operation != Operation::Update
            || columns
                .iter()
                .any(|column| self.wanted.get(column) != self.expected.get(column))
    }

    /// Returns the columns that its own statement writes.
    pub fn written(&self) -> Vec<String> {
        let own = self
            .columns
            .iter()
            .filter(|name| !self.cascaded.contains(name));
        own.cloned().collect()
    }
}

pub fn writes(
    place: usize,
    target: &UndoTarget,
    table: &RecordedTable,
    entries: Vec<UndoEntry>,
) -> Vec<UndoWrite> {
    let recorded = target
        .columns
        .keys()
        .filter(|name| !table.recording.excludes(name));
    let recorded = Vec::from_iter(recorded.cloned());
    if target.key.is_empty() || !target.key.iter().all(|name| recorded.contains(name)) {
        error::raise(errors::refused_table(
            &target.name,
            "it has no recorded primary key",
        ));
    }
    let mut tallies = Tallies::new(&target.key, target.has_deferrable_key());
    let mut arrays = BTreeSet::new();
    let array = |(name, value): (&String, &String)| {
        target.columns[name].has_array(value).then(|| name.clone())
    };
    let last = entries.iter().map(|entry| entry.moment).max();
    let mut added = table.fills_since(last.unwrap_or(i64::MAX));
    added.retain(|name, _| recorded.contains(name));
    for entry in entries {
        pgrx::check_for_interrupts!();
        let [old, new] = images(target, table, &recorded, entry);
        let is_rollup_write = old
            .as_ref()
            .zip(new.as_ref())
            .is_some_and(|(old, new)| is_rollup_write(target, old, new));
        // An UPDATE that changes only subscripts leaves equal images.
        if old == new {
            arrays.extend(old.iter().flatten().filter_map(array));
        }
        tallies.add(old, new, is_rollup_write);
    }
    let changes = tallies
        .finish()
        .unwrap_or_else(|key| target.give_up(&key, "its entries contradict each other"));
    let writes = changes
        .into_iter()
        .filter_map(|change| write(place, target, change));
    let mut writes = Vec::from_iter(writes);
    for write in &mut writes {
        // Deleting the row would also lose what was written to a later column.
        if write.operation == Operation::Delete {
            write.expected.extend(added.clone());
        }
        arrays.extend(
            write
                .columns
                .iter()
                .filter_map(|name| array((name, &write.wanted[name]))),
        );
    }
    for name in arrays {
        errors::unknown_bounds(&target.name, &name).report(PgLogLevel::WARNING);
    }
    writes
}

/// Returns the old and the new image of an entry, each with the key and with the present names of the columns.
fn images(
    target: &UndoTarget,
    table: &RecordedTable,
    recorded: &[String],
    entry: UndoEntry,
) -> [Option<Image>; 2] {
    let UndoEntry {
        operation,
        moment,
        record_id,
        old,
        new,
        ..
    } = entry;
    let lacks_key = operation == Operation::Update
        && table
            .recording
            .column_of(&[Source::OldChanged, Source::NewChanged])
            .is_some();
    let has_lost_value = |old: &Image| {
        new.iter()
            .flatten()
            .any(|(name, _)| !old.contains_key(name))
    };
    let is_uneven = table.recording.column_of(&[Source::Old]).is_none()
        && table.recording.column_of(&[Source::New]).is_some();
    let is_removal = !is_uneven && old.as_ref().is_some_and(has_lost_value);
    let [old, new] = [old, new].map(|image| {
        let mut image = table.as_of_today(image?, moment);
        image.retain(|name, _| recorded.contains(name));
        if let Some(id) = record_id.as_deref().filter(|_| lacks_key) {
            image = key_of_id(target, id).into_iter().chain(image).collect();
        }
        Some(image)
    });
    let has = |image: &Option<Image>, columns: &[String]| {
        image
            .as_ref()
            .is_some_and(|image| columns.iter().all(|name| image.contains_key(name)))
    };
    let is_whole = match operation {
        Operation::Insert => has(&new, &target.key),
        Operation::Delete => {
            has(&old, &target.key)
                && (has(&old, recorded) || has(&old, &table.known_at(recorded, moment)))
        }
        _ => has(&old, &target.key) && has(&new, &target.key) && !is_removal,
    };
    if !is_whole {
        let key = record_id.or_else(|| Some(target.key_text(old.as_ref().or(new.as_ref())?)));
        error::raise(match key {
            Some(key) => {
                errors::unrestorable_row(&target.name, &key, "its values were erased from the log")
            }
            None => {
                errors::refused_table(&target.name, "the values of a row were erased from the log")
            }
        });
    }
    match (operation, old, new) {
        (Operation::Insert, _, new) => [None, new],
        // A mapping can have one image whole, and only the changed columns of the other.
        (Operation::Update, Some(mut old), Some(mut new)) => {
            old.retain(|name, _| new.contains_key(name));
            new.retain(|name, _| old.contains_key(name));
            [Some(old), Some(new)]
        }
        (_, old, _) => [old, None],
    }
}

/// Reads the source `key` as an image.
fn key_of_id(target: &UndoTarget, id: &str) -> Image {
    let values = match &target.key[..] {
        [name] => {
            let numbers = [
                pg_sys::INT2OID,
                pg_sys::INT4OID,
                pg_sys::INT8OID,
                pg_sys::NUMERICOID,
            ];
            let number = id
                .parse()
                .ok()
                .filter(|_| numbers.contains(&target.columns[name].base_type));
            vec![number.map_or_else(|| Value::from(id), Value::Number)]
        }
        _ => serde_json::from_str(id).unwrap_or_default(),
    };
    let texts = values.into_iter().map(|value| value.to_string());
    target.key.iter().cloned().zip(texts).collect()
}

/// Checks whether an UPDATE is that of a rollup. The application's trigger may have moved a time on with it.
fn is_rollup_write(target: &UndoTarget, old: &Image, new: &Image) -> bool {
    let changed = || {
        old.iter()
            .filter(|(name, value)| new.get(*name) != Some(value))
    };
    let follows = |(name, value): (&String, &String)| {
        let column = &target.columns[name];
        column.is_computed()
            || column.is_time() && value != "null" && new.get(name).is_some_and(|new| new != "null")
    };
    changed().any(|(name, _)| target.columns[name].is_derived) && changed().all(follows)
}

fn write(table: usize, target: &UndoTarget, change: NetChange) -> Option<UndoWrite> {
    let operation = match (&change.before, &change.after) {
        (Some(_), None) => Operation::Insert,
        (None, _) => Operation::Delete,
        _ => Operation::Update,
    };
    let (wanted, expected) = (
        change.before.unwrap_or_default(),
        change.after.unwrap_or_default(),
    );
    let is_written = |name: &&String| {
        let column = &target.columns[*name];
        // A rollup corrects the figure with which a row arrives.
        let is_needed =
            operation == Operation::Insert && column.is_required && !column.is_generated;
        (is_needed || !column.is_computed()) && wanted.get(*name) != expected.get(*name)
    };
    let columns = Vec::from_iter(wanted.keys().filter(is_written).cloned());
    if operation == Operation::Update && (columns.is_empty() || change.is_rollup_write) {
        return None;
    }
    let write = UndoWrite {
        table,
        operation,
        expected,
        wanted,
        columns,
        cascaded: Vec::new(),
        passed: change.passed,
        was_deleted: change.was_deleted,
        live: Image::new(),
        later_times: Vec::new(),
    };
    for (name, value) in write.wanted.iter().chain(&write.expected) {
        if let Some(loss) = loss(&target.columns[name], value) {
            target.give_up(
                write.row(),
                &format!("the value of column \"{name}\" was {loss}"),
            );
        }
    }
    let is_unclear =
        |name: &&String| has_unclear_dimensions(&target.columns[*name], &write.wanted[*name]);
    if let Some(name) = write.columns.iter().find(is_unclear) {
        let reason = format!(
            "the log does not tell the JSON arrays in column \"{name}\" from further dimensions"
        );
        target.give_up(write.row(), &reason);
    }
    let is_fixed =
        |name: &&String| operation == Operation::Update && target.columns[*name].is_fixed;
    if let Some(name) = write.columns.iter().find(is_fixed) {
        target.give_up(
            write.row(),
            &format!("column \"{name}\" changed, and is GENERATED ALWAYS"),
        );
    }
    Some(write)
}

/// Checks whether a `json[]` or `jsonb[]` has an array as an element. Its image is then that of an array with more dimensions.
fn has_unclear_dimensions(column: &TargetColumn, value: &str) -> bool {
    let is_flat = |elements: Vec<Value>| !elements.iter().any(Value::is_array);
    [pg_sys::JSONARRAYOID, pg_sys::JSONBARRAYOID].contains(&column.base_type)
        && value != "null"
        && !serde_json::from_str(value).is_ok_and(is_flat)
}

/// Says what happened to a value that the log does not hold as it was.
fn loss(column: &TargetColumn, value: &str) -> Option<&'static str> {
    let is_hash = || {
        value.len() < 120
            && image::parse(value).is_some_and(|object| object.keys().eq(["length", "sha256"]))
    };
    match () {
        _ if column.is_computed() => None,
        _ if has_pseudonym(value) => Some("erased"),
        _ if is_hash() => Some("stored as a hash"),
        _ if column.base_type == pg_sys::JSONOID
            && value.starts_with('"')
            && value.contains("\\\\u") =>
        {
            Some("stored as text")
        }
        _ => None,
    }
}
