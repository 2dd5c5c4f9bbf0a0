//! Implements `stop_audit_changes()` and `drop_audit_log()`, which remove the triggers of an
//! audited table or of a log. Entries and their hash chains are retained, and a note normally
//! records the call.
//!
//! Terms:
//! - note: metadata in the log's hash chain `~notes`, such as a rename
//! - side tables: `<log>_seal` and `<log>_head`, which store the hash chains

use super::stopped;
use crate::attachment::locks::SetupLocks;
use crate::attachment::store;
use crate::engines::audit::log::audited_tables;
use crate::engines::audit::log::note::NoteEvent;
use crate::engines::audit::log::removal::queue::postponed;
use crate::engines::audit::log::sealing::{seal, seal_shape};
use crate::engines::audit::log::setup::{auditor, create, protection};
use crate::engines::audit::log::{Log, statements, table_name};
use crate::engines::audit::recording::{gap, setup};
use crate::engines::audit::spec::Recording;
use crate::error;
use crate::pg::catalog::{self, side_table};
use crate::pg::query::{self, Snapshot};
use pgrx::pg_sys::Oid;
use std::collections::BTreeMap;

pub fn stop_recording(table: Oid) {
    catalog::require_own_table(table);
    SetupLocks::default()
        .for_removal(table, &Recording::default())
        .block_everybody(stopped::is_marked(table).then_some(table))
        .acquire();

    if let Some(found) = store::read::<Recording>(table) {
        setup::note_stop(&catalog::open(table), &found, Some(found.privacy()));
        gap::without_notes(|| store::remove(table, &found));
    } else if !stopped::is_marked(table) {
        error::raise(error::audit::not_recorded(&table_name(table)));
    }
    // Remove the trigger in which `audit_tables` has stored a `skip`, so that the table no longer
    // depends on the extension.
    stopped::unmark(table);
}

/// Turns a log back into an ordinary table, or raises an error if audited tables still write to it,
/// or a legal hold defers its erasures.
///
/// Drops the side tables only if they and the log are empty. `erase_waiting_people` gets the log
/// while its entries can still be erased.
pub fn drop_log(table: Oid, erase_waiting_people: fn(Oid)) {
    catalog::require_own_table(table);
    SetupLocks::default()
        .block_everybody([table])
        .block_everybody(create::side_tables_of(table))
        .acquire();

    let log = Log::open(table);
    if let Some((recorded, _)) = Snapshot::Latest
        .run(|| audited_tables::tables_of(table))
        .first()
    {
        error::raise(error::audit::still_recording(
            &log.name(),
            &table_name(*recorded),
        ));
    }

    // Check the hold and not the queue, because the deletions of declared people are deferred
    // without a row in `postponed_erasure`.
    if !log.spec.erasable.is_empty() && postponed::postpones_erasures(&log) {
        error::raise(error::audit::drop_on_hold(&log.name()));
    }

    log.attach_side_tables();
    erase_waiting_people(table);
    while postponed::due().contains(&table) {
        postponed::carry_out_in(table);
    }

    let sides: Vec<_> = log
        .spec
        .side_tables
        .iter()
        .filter_map(|name| side_table::find(table, name))
        .collect();
    let any_seal = log.sql(statements::ANY_SEAL);
    let has_seals = || {
        Snapshot::Latest.run(|| {
            log.owner_switch()
                .run(|| !query::values::<bool>(&any_seal, &[]).is_empty())
        })
    };
    let is_whole = sides.len() == 2;
    let is_unused = is_whole && !log.has_entries() && !has_seals();

    if is_whole && !is_unused {
        seal::seal_buffered(&log);
        seal_shape::seal(&log, BTreeMap::new());
        seal::write_note(
            &log,
            NoteEvent::LogDropped {
                definition: log.spec.clone(),
            },
        );
    }

    let auditor = auditor::name(table);
    protection::remove(&log);
    auditor::replace(table, auditor.as_deref());

    if is_unused {
        for side in &sides {
            side_table::release(side.oid);
            query::execute_ddl(&format!("DROP TABLE {}", side.name));
        }
    }
}
