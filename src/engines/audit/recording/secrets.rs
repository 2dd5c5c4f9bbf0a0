//! Finds the recorded columns that may be secrets.

use crate::attachment::table::Table;
use crate::attachment::{secrets, store};
use crate::engines::audit::spec::Recording;
use crate::error;
use crate::pg::catalog::{Column, columns};
use pgrx::PgLogLevel;
use pgrx::pg_sys::Oid;

pub fn suspects(table: Oid, recording: &Recording) -> Vec<String> {
    let mut names = secrets::suspects(table, &[&recording.exclude[..], &recording.absent].concat());
    names.retain(|name| {
        recording.records(name)
            && columns::named(table, name).is_some_and(|column| !column.is_virtual())
    });
    names
}

pub fn unaccepted(table: &Table, recording: &Recording) -> Vec<String> {
    secrets::unaccepted(
        table,
        suspects(table.oid, recording),
        &recording.accepted,
        "the audit log",
    )
}

/// Returns the columns that a create call accepts: the suspects, and those that the owner has taken out of `exclude`.
pub fn to_accept(table: &Table, recording: &Recording, before: Option<&Recording>) -> Vec<String> {
    let suspects = suspects(table.oid, recording);
    let was_chosen = |name: &String| {
        before.is_some_and(|before| before.exclude.contains(name) || before.accepted.contains(name))
    };
    let names = recording
        .image_columns(table.oid)
        .into_iter()
        .map(|column| column.name);
    let accepted =
        names.filter(|name| suspects.contains(name) || was_chosen(name) && recording.records(name));
    secrets::to_accept(table, accepted.collect())
}

/// Warns of each recorded column that is a suspect, or that has a name for which `is_doubtful` is true.
pub fn warn(table: &Table, is_doubtful: fn(&str) -> bool) {
    let recording = store::read::<Recording>(table.oid).unwrap_or_default();
    let suspects = suspects(table.oid, &recording);
    for Column { name, .. } in recording.image_columns(table.oid) {
        if suspects.contains(&name) || is_doubtful(&name) && recording.records(&name) {
            error::audit::recorded_secret(&table.name.to_string(), &name)
                .report(PgLogLevel::WARNING);
        }
    }
}
