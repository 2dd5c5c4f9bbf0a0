//! Adds the triggers that a feature has gained since an earlier release configured it on a table,
//! such as a rollup's `maintain_counter_start`. The upgrade does this without reading the table's
//! rows.

use crate::attachment::feature::Engine;
use crate::attachment::store::{self, Attachment};
use crate::attachment::trigger::{self, TriggerDefinition};
use crate::pg::catalog::{self, lookup};
use crate::pg::query::{self, Snapshot};
use pgrx::pg_sys::{self, LOCKMODE, Oid};

/// Returns the ALTER TABLE that gives the trigger named $2 the mode of the trigger with OID $1:
/// DISABLE, ENABLE ALWAYS or ENABLE REPLICA. Returns no row for the default mode.
const COPY_FIRING_MODE: &str = "
SELECT format('ALTER TABLE ONLY %s %s TRIGGER %I', table_id::regclass,
              CASE state WHEN 'disabled' THEN 'DISABLE' ELSE 'ENABLE ' || state END, $2)
FROM @triggers@ t WHERE oid = $1 AND state <> 'enabled'";

/// Returns the locks that [`add_later_triggers`] needs.
pub fn later_trigger_locks(engines: &[&'static Engine]) -> Vec<(Oid, LOCKMODE)> {
    let mode = pg_sys::ShareRowExclusiveLock as LOCKMODE;
    missing_triggers(engines)
        .iter()
        .map(|(of, _)| (of.table.oid, mode))
        .collect()
}

/// Creates the missing triggers on all tables whose owner's privileges the caller has.
pub fn add_later_triggers(engines: &[&'static Engine]) {
    for (of, definition) in missing_triggers(engines) {
        let model = &of.triggers[0];
        definition.create(&of.table.name, &model.argument);
        let arguments = [model.oid.into(), definition.name.as_str().into()];
        for statement in
            Snapshot::Latest.run(|| query::values::<String>(COPY_FIRING_MODE, &arguments))
        {
            query::execute_ddl(&statement);
        }
    }
}

/// Returns each trigger to add, with the feature that lacks it. Partitions are listed separately,
/// because each needs its own trigger.
fn missing_triggers(engines: &[&'static Engine]) -> Vec<(Attachment, TriggerDefinition)> {
    let functions: Vec<_> = engines
        .iter()
        .flat_map(|engine| engine.functions)
        .copied()
        .collect();
    let triggers = trigger::on(&trigger::tables_calling(&functions));

    let mut all = Vec::new();
    for attachment in store::group(engines, triggers).0 {
        let can_move_rows =
            attachment.is_partition_copy() || lookup::is_partitioned(attachment.table.oid);
        let is_missing = |wanted: &TriggerDefinition| {
            wanted.is_optional
                && (can_move_rows || !wanted.is_for_moves)
                && !(wanted.is_per_row && attachment.is_partition_copy())
                && (wanted.is_needed_on)(attachment.table.oid)
                && attachment
                    .triggers
                    .iter()
                    .all(|own| own.name != wanted.name)
        };

        if catalog::has_privileges_of(catalog::current_user(), attachment.table.owner) {
            let definitions = attachment.spec.triggers().into_iter().filter(is_missing);
            all.extend(definitions.map(|definition| (attachment.clone(), definition)));
        }
    }
    all
}
