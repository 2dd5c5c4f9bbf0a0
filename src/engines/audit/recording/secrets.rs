//! Finds the recorded columns that may be secrets.

use crate::attachment::secrets;
use crate::attachment::table::Table;
use crate::engines::audit::spec::Recording;
use pgrx::pg_sys::Oid;

pub fn suspects(table: Oid, recording: &Recording) -> Vec<String> {
    let mut names = secrets::suspects(table, &[&recording.exclude[..], &recording.absent].concat());
    names.retain(|name| recording.records(name));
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
