//! Release 0.5.0 began to report audited columns that look like secrets. An earlier release logged
//! them without asking, so its upgrade accepts them.

use crate::attachment::store::{self, Attachment};
use crate::attachment::table::Table;
use crate::attachment::{partitions, secrets};
use crate::engines::audit::recording::secrets::suspects;
use crate::engines::audit::spec::Recording;
use crate::pg::catalog::{columns, defaults, lookup};
use crate::state;
use crate::text::secret::{looks_like_secret_text, looks_secret};
use pgrx::pg_sys::{LOCKMODE, Oid, ShareRowExclusiveLock};

/// Checks whether `community_state` is from a release before 0.5.0, which added its table
/// `erasure`. Call this before `update_state`, which creates the missing tables.
pub fn is_due() -> bool {
    state::has_table("module") && !state::has_table("erasure")
}

/// Accepts the logged secrets of all tables whose owner's privileges the current user has.
pub fn accept_existing_secrets() {
    changed_recordings().iter().for_each(partitions::write);
}

/// Returns the locks that [`accept_existing_secrets`] needs.
pub fn locks() -> Vec<(Oid, LOCKMODE)> {
    let tables = changed_recordings().into_iter().map(|one| one.table.oid);
    let tables = tables.flat_map(|table| [table].into_iter().chain(lookup::partitions(table)));
    tables
        .map(|table| (table, ShareRowExclusiveLock as LOCKMODE))
        .collect()
}

/// Returns the recordings that have columns to accept, each with its new trigger argument.
fn changed_recordings() -> Vec<Attachment> {
    let mut changed = Vec::new();
    for mut one in store::all::<Recording>() {
        let Some(mut recording) = one.typed::<Recording>().cloned() else {
            continue;
        };
        let mut known = suspects(one.table.oid, &recording);
        known.retain(|name| !was_recognized_later(&one.table, name));
        let accepted = secrets::to_accept(&one.table, known);
        if accepted != recording.accepted && one.table.is_owned_by_caller() {
            recording.accepted = accepted;
            one.spec = Box::new(recording);
            changed.push(one);
        }
    }
    changed
}

/// Checks for a column such as `resettoken`, or one that is generated from it. No upgrade has ever
/// accepted such a name, so `status()` must go on reporting it.
fn was_recognized_later(table: &Table, name: &str) -> bool {
    let columns = columns::all(table.oid);
    let names: Vec<_> = columns.iter().map(|column| column.name.as_str()).collect();
    let is_later = |name: &str| !looks_secret(name) && looks_like_secret_text(name, &names);
    let own = columns.iter().filter(|column| column.name == name);
    let mut inputs = own.flat_map(|column| defaults::inputs(table.oid, column));
    !looks_secret(name) && (is_later(name) || inputs.any(|input| is_later(&input)))
}
