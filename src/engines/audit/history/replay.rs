//! Puts the changes of a row in order, and replays them.

use super::record::{Change, Image, Record};
use super::trail::trail;
use crate::attachment::argument;
use crate::engines::audit::log::table_name;
use crate::engines::audit::recording::column_of;
use crate::error;
use crate::pg::{catalog, keeper};
use pgrx::prelude::*;
use std::collections::BTreeSet;

/// Returns the changes of the row, the oldest first.
pub fn changes(record: &Record) -> Vec<Change> {
    let mut changes = record.changes();
    // A sequence numbers an entry while the row is locked. A time is only the start of a transaction.
    let is_numbered = record.log.key_type() == "bigint";
    match is_numbered {
        true => changes.sort_by_cached_key(|change| change.entry.parse::<i64>().ok()),
        false => changes.sort_by_key(microseconds),
    }
    let mut state = None;
    for transaction in changes.chunk_by_mut(|a, b| microseconds(a) == microseconds(b)) {
        link(transaction, state.as_ref());
        state = transaction
            .last()
            .map(|last| last.new.clone().filter(|_| last.exists));
    }
    if !is_numbered {
        link(&mut changes, None);
    }
    let mut listed: Vec<Change> = Vec::new();
    for change in changes {
        let removes = |last: &Change| last.exists && is_in(record, change.table, last.new.as_ref());
        if change.operation != "TRUNCATE" || listed.last().is_some_and(removes) {
            listed.push(change);
        }
    }
    listed
}

fn microseconds(change: &Change) -> Option<i64> {
    change.time.map(TimestampWithTimeZone::into_inner)
}

/// Orders the changes so that each starts with the row that the one before has left, if their images allow it.
fn link(changes: &mut [Change], start: Option<&Option<Image>>) {
    fn step(change: &Change) -> Option<[Option<&Image>; 2]> {
        let old = if change.existed {
            Some(change.old.as_ref()?)
        } else {
            None
        };
        let new = if change.exists {
            Some(change.new.as_ref()?)
        } else {
            None
        };
        Some([old, new])
    }
    let steps: Option<Vec<_>> = changes.iter().map(step).collect();
    let order = steps.and_then(|steps| trail(&steps, start.map(Option::as_ref)));
    if let Some(order) = order.filter(|order| !order.is_sorted()) {
        let ordered = Vec::from_iter(order.into_iter().map(|place| changes[place].clone()));
        changes.clone_from_slice(&ordered);
    }
}

/// Checks whether the row lies in `table`, which is the record's table or one of its partitions.
fn is_in(record: &Record, table: pg_sys::Oid, row: Option<&Image>) -> bool {
    let bounds =
        catalog::values::<String>("SELECT pg_get_partition_constraintdef($1)", &[table.into()])
            .pop();
    let (Some(bounds), Some(row), false) = (bounds, row, table == record.table.oid()) else {
        return true;
    };
    // Other columns may have changed their types since.
    let mut row = row.clone();
    row.retain(|name, _| bounds.contains(&catalog::quote_ident(name)));
    let sql = format!(
        "SELECT {bounds} FROM jsonb_populate_record(NULL::{}, $1::jsonb)",
        table_name(table)
    );
    let owner = catalog::owner(&record.table);
    keeper::as_owner(owner, || {
        catalog::values::<bool>(&sql, &[json(&row).into()])
    }) == [true]
}

/// Returns the row as it was at `time`, or None if the log knows none.
pub fn row_at(record: &Record, time: TimestampWithTimeZone) -> Option<Image> {
    let has = |source| column_of(&record.recording, &[source]).is_some();
    let refuse =
        |what, column| error::raise(error::audit::no_history(&record.log.name(), what, column));
    if record.time_column().is_none() {
        refuse(
            "when an entry was written",
            "created_at timestamptz DEFAULT now()",
        );
    }
    if !has("new") && !has("new.changed") {
        refuse("the new values of a row", "new_data jsonb");
    }
    let changes = changes(record);
    // A row that is older than the recording starts as its first change found it.
    let mut row = changes
        .first()
        .filter(|first| first.existed)
        .and_then(|first| first.old.clone());
    for change in changes
        .into_iter()
        .take_while(|change| microseconds(change) <= Some(time.into_inner()))
    {
        let unchanged = row
            .filter(|_| change.existed && !has("new"))
            .unwrap_or_default();
        row = change
            .new
            .filter(|_| change.exists)
            .map(|new| unchanged.into_iter().chain(new).collect());
    }
    row
}

/// Returns the names of the columns in which the two images differ.
pub fn changed_columns(change: &Change) -> Vec<String> {
    let none = Image::new();
    let [old, new] = [&change.old, &change.new].map(|image| image.as_ref().unwrap_or(&none));
    let names = BTreeSet::from_iter(old.keys().chain(new.keys()));
    names
        .into_iter()
        .filter(|name| old.get(*name) != new.get(*name))
        .cloned()
        .collect()
}

/// Returns the image as a JSON object.
pub fn json(image: &Image) -> String {
    let pairs = image
        .iter()
        .map(|(name, value)| format!("{}:{value}", argument::write(name)));
    format!("{{{}}}", Vec::from_iter(pairs).join(","))
}
