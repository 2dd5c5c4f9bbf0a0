//! Handles DDL on an audited table. [`before`] saves the table's state, and [`after`] compares it
//! with the result of the statement.
//!
//! Changes that the audit log's entries (its rows) do not show, such as a renamed table or a
//! detached partition, are written to the log as notes (metadata). A type change after which the
//! audit triggers' INSERTs cannot be planned is rejected.

use super::description::TableDescription;
use super::new_secrets::FormerSecrets;
use super::{bounds, gap, key, leaks, mapping, setup};
use crate::attachment::feature::DdlChange;
use crate::attachment::partitions::is_empty;
use crate::attachment::store;
use crate::attachment::table::Table;
use crate::engines::audit::log::Log;
use crate::engines::audit::log::note::{GapCause, NoteEvent, TableIdentity};
use crate::engines::audit::log::sealing::seal;
use crate::engines::audit::log::{audited_tables, readers};
use crate::engines::audit::spec::{Privacy, Recording};
use crate::error;
use crate::pg::OpenRelation;
use crate::pg::catalog;
use crate::pg::catalog::lookup::{self, RelationName};
use crate::pg::context::message_start;
use crate::pg::query::Snapshot;
use crate::pg::trees::ddl_command::{DdlAction, DdlCommand, DdlTarget, UsingCast};
use pgrx::pg_sys::{self, Oid};
use std::cell::RefCell;
use std::collections::HashMap;

struct StateBeforeDdl {
    /// The start time of the client's message that contains the DDL. It identifies stale state that
    /// a failed statement has left behind.
    message: pg_sys::TimestampTz,
    description: TableDescription,
    secrets: FormerSecrets,
    /// The columns whose values the statement recomputes, as with `USING total * 100`.
    rewritten: Vec<String>,
    casts: Vec<UsingCast>,
    identity: TableIdentity,
    /// Has only the fields on row-level security.
    row_security: Privacy,
    partitions: Vec<(Oid, RelationName)>,
    /// The SQL constraint of each partition that the statement may drop or detach, after which it
    /// could no longer be read.
    bounds: HashMap<Oid, String>,
    types: Vec<Oid>,
}

backend_state! {
    static BEFORE: RefCell<HashMap<Oid, StateBeforeDdl>> = RefCell::default();
}

/// Saves the table's state in backend memory before a DDL statement. Writes nothing to the
/// database, so that the DDL of a restore does not disturb a log that is still being loaded.
pub fn before(table: Oid) {
    let Some(found) = store::read::<Recording>(table) else {
        return;
    };

    let relation = catalog::open(table);
    let before = Snapshot::Latest.run(|| StateBeforeDdl {
        message: message_start(),
        description: TableDescription::of(table, &found),
        secrets: FormerSecrets::of(&Table::existing(table), &found),
        rewritten: Vec::new(),
        casts: Vec::new(),
        identity: TableIdentity::of(&relation),
        row_security: readers::with_row_security(table, Privacy::default()),
        partitions: partitions(table),
        bounds: HashMap::new(),
        types: types(&relation),
    });

    BEFORE.with_borrow_mut(|all| {
        all.retain(|_, earlier| earlier.message == before.message);
        all.insert(table, before);
    });
}

/// Writes the note that the table was dropped. It stores the excluded columns, and the names that
/// [`before`] has saved of a table with row-level security.
pub fn note_drop(table: &Table, recording: &Recording) {
    let saved = BEFORE.with_borrow(|all| Some(all.get(&table.oid)?.row_security.clone()));
    let Privacy {
        limited, forced, ..
    } = saved.unwrap_or_default();
    let detail = "the table was dropped";
    let event = NoteEvent::Gap {
        table: gap::identity(table),
        cause: GapCause::TableDropped,
        detail: detail.to_owned(),
        columns: None,
        converted: Vec::new(),
        privacy: Some(Privacy {
            limited,
            forced,
            ..recording.privacy()
        }),
    };
    gap::write_note(table, recording, event, detail);
}

/// Saves the bounds of the partitions that a statement may drop or detach, by name or with their
/// schema. Their subpartitions are removed with them, and get the same bounds.
pub fn save_partition_bounds(table: Oid, command: &DdlCommand) {
    if !matches!(
        command.action,
        DdlAction::Alter | DdlAction::Drop | DdlAction::DropTable | DdlAction::Cascade
    ) {
        return;
    }

    // Skip the first target of an ALTER TABLE. In
    // `ALTER TABLE orders DETACH PARTITION orders_2024`, that is `orders`, which is not being
    // removed.
    let stays = usize::from(command.action == DdlAction::Alter);
    let is_named = |(partition, name): &(Oid, RelationName)| {
        command
            .targets
            .iter()
            .skip(stays)
            .any(|target| match target {
                DdlTarget::Relation(relation) => relation == partition,
                DdlTarget::Schema(schema) => *schema == name.schema,
                _ => false,
            })
    };

    let mut found = HashMap::new();
    for (partition, _) in partitions(table).into_iter().filter(is_named) {
        let own = bounds::of(partition, table);
        for below in lookup::partitions(partition) {
            found.entry(below).or_insert_with(|| own.clone());
        }
        found.insert(partition, own);
    }

    BEFORE.with_borrow_mut(|all| {
        if let Some(before) = all.get_mut(&table) {
            before.bounds = found;
        }
    });
}

/// Handles what a comparison of the catalogs would not show: writes a note if a partition with rows
/// was attached, and saves for [`after`] which columns a USING clause recomputed.
pub fn step(recording: &Recording, step: &DdlChange) {
    if !step.relations.contains(&step.table.oid) {
        return;
    }
    match &step.command.action {
        DdlAction::Attach if matches!(step.command.targets[..], [_, DdlTarget::Relation(new)] if is_empty(new)) =>
            {}
        DdlAction::Attach => gap::write(
            step.table,
            recording,
            GapCause::PartitionAttached,
            "a partition was attached",
        ),
        _ => BEFORE.with_borrow_mut(|all| {
            if let Some(before) = all.get_mut(&step.table.oid) {
                before.rewritten = step.command.rewritten.clone();
                before.casts = step.command.casts.clone();
            }
        }),
    }
}

/// Compares the table with the state that [`before`] saved, and rejects the change or writes its
/// notes. Does nothing if no state was saved during the client's current message.
pub fn after(table: Oid) {
    let before = BEFORE.with_borrow_mut(|all| all.remove(&table));
    let before = before.filter(|before| before.message == message_start());
    let (Some(mut before), Some(mut found)) = (before, store::read::<Recording>(table)) else {
        return;
    };

    let relation = catalog::open(table);
    before
        .secrets
        .exclude_new(&Table::existing(table), &mut found);
    let had_key = !before.description.key.is_empty() || !found.dropped_key.is_empty();
    key::update_dropped_key(table, &mut found, &before.description.key);

    if is_retyped(&before.types, &types(&relation)) {
        require_casts(&relation);
        require_room_for_strings(&relation, &before.types);
    }
    let now = TableDescription::of(table, &found);
    let changed_by_casts = now.changed_by_casts(&before.description, &before.casts);
    before.rewritten.extend(changed_by_casts);
    if found.erasable && had_key && !now.has_key_of(&before.description, &before.rewritten) {
        key::require_erasable(&relation, &found);
        require_casts(&relation);
    }

    write_name_notes(&relation, &found, &before, &now);
    now.write_notes(table, &found, &before.description, &before.rewritten);
    key::warn_of_new_history(&relation, &before.description.key, &now.key);
    let recorded = before.description.names();
    leaks::mark_renamed_copies(&Table::existing(table), &before.identity, &recorded);
}

pub fn is_retyped(before: &[Oid], now: &[Oid]) -> bool {
    before
        .iter()
        .zip(now)
        .any(|(before, now)| now != before && *now != Oid::INVALID)
}

/// Writes a note for each partition that was renamed, detached or dropped, and one if the table or
/// a column of its primary key was renamed.
fn write_name_notes(
    relation: &OpenRelation,
    found: &Recording,
    before: &StateBeforeDdl,
    now: &TableDescription,
) {
    let used_log = || {
        let log = Log::look_up(audited_tables::log_of(relation, found)?).ok()?;
        log.has_entries().then_some(log)
    };
    let table = Snapshot::Latest.run(|| TableIdentity::of(relation));
    let former = before.identity.clone();
    let identity = |name: &RelationName| TableIdentity {
        schema: name.schema.clone(),
        name: name.relation.clone(),
        key: former.key.clone(),
    };

    let present: HashMap<_, _> = partitions(relation.oid()).into_iter().collect();
    let mut events = Vec::new();
    for (partition, name) in &before.partitions {
        match present.get(partition) {
            Some(now) if now == name => (),
            Some(now) => events.push(NoteEvent::TableRenamed {
                former: identity(name),
                table: identity(now),
            }),
            None => events.push(NoteEvent::PartitionLeft {
                partition: identity(name),
                table: former.clone(),
                bounds: before.bounds.get(partition).cloned(),
                // Detaching an empty partition normally leaves the table's history readable. But if
                // a TRUNCATE emptied it, treat it as non-empty: readers skip the TRUNCATE entries
                // of removed partitions, so only this note tells them that rows vanished.
                was_empty: is_empty(*partition)
                    && !used_log()
                        .is_some_and(|log| gap::may_have_truncation(&log, &identity(name), found)),
            }),
        }
    }

    let is_renamed = now.has_key_of(&before.description, &[]) && former.key != table.key
        || !former.has_name_of(&table);
    if is_renamed {
        events.push(NoteEvent::TableRenamed { former, table });
    }

    for event in events {
        match event {
            NoteEvent::PartitionLeft { .. } => gap::write_note(
                &Table::existing(relation.oid()),
                found,
                event,
                "a partition left the table",
            ),
            // Write a rename directly, because `gap::write_note` skips a log that has entries but
            // empty hash chains. Without the note, history and erasure would not find those entries
            // under the table's previous name.
            _ => {
                if let Some(Ok(log)) = audited_tables::log_of(relation, found).map(Log::look_up)
                    && (log.has_entries() || seal::is_in_use(&log))
                    && gap::may_write_note(&log, catalog::owner(relation), &before.identity, found)
                {
                    seal::write_note(&log, event);
                }
            }
        }
    }
}

fn partitions(table: Oid) -> Vec<(Oid, RelationName)> {
    let named = |partition| Some((partition, RelationName::of(partition)?));
    lookup::partitions(table)
        .into_iter()
        .filter_map(named)
        .collect()
}

/// Returns the type of each column in order, with `Oid::INVALID` for a dropped column.
pub fn types(table: &OpenRelation) -> Vec<Oid> {
    table
        .tuple_desc()
        .iter()
        .map(|column| column.atttypid)
        .collect()
}

/// Raises an error if the audit triggers' INSERTs can no longer be planned, for example because the
/// table's key is now a uuid and the log's `record_id` is a bigint.
pub fn require_casts(table: &OpenRelation) {
    if let Some(found) = store::read::<Recording>(table.oid())
        && let Some(Ok(log)) = audited_tables::log_of(table, &found).map(Log::look_up)
        && let Err(reason) = setup::plan_inserts(table, &log, &found)
    {
        error::raise(error::audit::unfit_type(
            &catalog::qualified_name(table),
            &reason,
        ));
    }
}

/// Rejects changing a column to a string type if the log copies it into a non-string column, such
/// as `tenant_id bigint`. The INSERT could be planned, but would fail for a value like 'abc'.
fn require_room_for_strings(table: &OpenRelation, former_types: &[Oid]) {
    let Some(found) = store::read::<Recording>(table.oid()) else {
        return;
    };
    let Some(Ok(log)) = audited_tables::log_of(table, &found).map(Log::look_up) else {
        return;
    };

    for (column, &former) in table.tuple_desc().iter().zip(former_types) {
        if !column.attisdropped
            && mapping::is_string(column.atttypid)
            && !mapping::is_string(former)
            && let Some(field) = mapping::unfit_for_string(table, &log, &found, column.name())
        {
            let reason = format!(
                "column {} of type {} cannot hold every value of {}",
                field.name,
                field.type_name,
                column.name()
            );
            error::raise(error::audit::unfit_type(
                &catalog::qualified_name(table),
                &reason,
            ));
        }
    }
}
