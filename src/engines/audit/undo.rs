//! Ends a recording or a log. Rows and seals stay, and a note records the end.

use super::log::note::Event;
use super::log::protection;
use super::log::seal;
use super::log::seal_shape;
use super::log::{Log, table_name};
use super::recording::{self, Identity};
use crate::error;
use crate::pg::triggers::drop_triggers;
use crate::pg::{catalog, latest_snapshot, side_table, table_lock};
use pgrx::pg_sys::{self, Oid};
use std::collections::BTreeMap;

pub fn stop_recording(table: Oid) {
    lock(table);
    let relation = catalog::open(table);
    let Some(found) = recording::of(&relation) else {
        error::raise(error::audit::not_recorded(&table_name(table)))
    };
    if let Some(Ok(log)) = recording::log_of(&relation, &found).map(Log::look_up) {
        seal::note_of(
            &relation,
            &log,
            Event::RecordingStopped {
                table: Identity::of(&relation),
            },
        );
    }
    drop(relation);
    for table in recording::with_partitions(table) {
        drop_triggers(table, "audit_record");
    }
}

pub fn drop_log(table: Oid) {
    lock(table);
    let log = Log::open(table);
    if let Some((recorded, _)) = latest_snapshot::reading(|| recording::tables_of(table)).first() {
        error::raise(error::audit::still_recording(
            &log.name(),
            &table_name(*recorded),
        ));
    }
    log.attach_side_tables();
    let sides = Vec::from_iter(
        log.spec
            .side_tables
            .iter()
            .filter_map(|name| side_table::find(table, name)),
    );
    let any_seal = format!(
        "SELECT true FROM {} UNION ALL SELECT true FROM {} LIMIT 1",
        log.seal, log.head
    );
    let has_seals = || {
        latest_snapshot::reading(|| {
            log.as_owner(|| !catalog::values::<bool>(&any_seal, &[]).is_empty())
        })
    };
    let is_whole = sides.len() == 2;
    let is_unused = is_whole && !log.has_entries() && !has_seals();
    if is_whole && !is_unused {
        seal::seal_waiting(&log);
        seal_shape::seal(&log, BTreeMap::new());
        seal::note(
            &log,
            Event::LogDropped {
                definition: log.spec.clone(),
            },
        );
    }
    for guard in protection::guards(&log) {
        catalog::run(&format!(
            "DROP TRIGGER IF EXISTS {} ON {}",
            guard.name, guard.table
        ));
    }
    for side in sides.iter().filter(|_| is_unused) {
        side_table::release(side.oid);
        catalog::run(&format!("DROP TABLE {}", side.name));
    }
}

fn lock(table: Oid) {
    catalog::require_owner(&catalog::open(table));
    table_lock::lock_all(&[(table, pg_sys::AccessExclusiveLock as pg_sys::LOCKMODE)]);
}
