//! Follows DDL on a recorded table: seals its former names and the gaps in its entries, or refuses a change after which it
//! could not be recorded.

use super::description::TableDescription;
use super::{bounds, gap, key, leaks, mapping, setup};
use crate::attachment::feature::DdlChange;
use crate::attachment::partitions::is_empty;
use crate::attachment::store;
use crate::attachment::table::Table;
use crate::engines::audit::log::Log;
use crate::engines::audit::log::note::{GapCause, NoteEvent, TableIdentity};
use crate::engines::audit::log::sealing::seal;
use crate::engines::audit::spec::Recording;
use crate::error;
use crate::pg::catalog;
use crate::pg::catalog::lookup::{self, RelationName};
use crate::pg::context::message_start;
use crate::pg::query::Snapshot;
use crate::pg::trees::ddl_command::{DdlAction, DdlCommand, DdlTarget};
use pgrx::PgRelation;
use pgrx::pg_sys::{self, Oid};
use std::cell::RefCell;
use std::collections::HashMap;

struct StateBeforeDdl {
    message: pg_sys::TimestampTz,
    description: TableDescription,
    /// The columns whose values the statement computes anew.
    rewritten: Vec<String>,
    identity: TableIdentity,
    partitions: Vec<(Oid, RelationName)>,
    /// The bounds of the partitions that the statement may remove.
    bounds: HashMap<Oid, String>,
    types: Vec<Oid>,
}

backend_state! {
    static BEFORE: RefCell<HashMap<Oid, StateBeforeDdl>> = RefCell::default();
}

/// Remembers the table as it is. Writes nothing, so that a restore stays undisturbed.
pub fn before(table: Oid) {
    let Some(found) = store::read::<Recording>(table) else {
        return;
    };
    let relation = catalog::open(table);
    let before = Snapshot::Latest.run(|| StateBeforeDdl {
        message: message_start(),
        description: TableDescription::of(table, &found),
        rewritten: Vec::new(),
        identity: TableIdentity::of(&relation),
        partitions: partitions(table),
        bounds: HashMap::new(),
        types: types(&relation),
    });
    BEFORE.with_borrow_mut(|all| {
        all.retain(|_, earlier| earlier.message == before.message);
        all.insert(table, before);
    });
}

/// Remembers the bounds of the partitions that a statement names. Those below one leave with it, and get its bounds.
pub fn save_partition_bounds(table: Oid, command: &DdlCommand) {
    if !matches!(
        command.action,
        DdlAction::Alter | DdlAction::Drop | DdlAction::DropTable | DdlAction::Cascade
    ) {
        return;
    }
    // ALTER TABLE names the table that stays first.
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

/// Seals the gaps that only the statement itself shows.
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
            }
        }),
    }
}

/// Compares the table with what `before` has remembered.
pub fn after(table: Oid) {
    let before = BEFORE.with_borrow_mut(|all| all.remove(&table));
    let before = before.filter(|before| before.message == message_start());
    let (Some(before), Some(mut found)) = (before, store::read::<Recording>(table)) else {
        return;
    };
    let relation = catalog::open(table);
    let had_key = !before.description.key.is_empty() || !found.dropped_key.is_empty();
    key::update_dropped_key(table, &mut found, &before.description.key);
    if is_retyped(&before.types, &types(&relation)) {
        require_casts(&relation);
        require_room_for_strings(&relation, &before.types);
    }
    let now = TableDescription::of(table, &found);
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

/// Seals the former names of a recorded table and its partitions.
fn write_name_notes(
    relation: &PgRelation,
    found: &Recording,
    before: &StateBeforeDdl,
    now: &TableDescription,
) {
    let used_log = || {
        let log = Log::look_up(super::log_of(relation, found)?).ok()?;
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
                // Readers skip the TRUNCATE of a former partition, so its leaving must stand for that gap.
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
            // Without this note, the entries under the former name would be lost to the table.
            _ => {
                if let Some(Ok(log)) = super::log_of(relation, found).map(Log::look_up)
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

/// Returns the type of each column. A dropped one has none.
pub fn types(table: &PgRelation) -> Vec<Oid> {
    table
        .tuple_desc()
        .iter()
        .map(|column| column.atttypid)
        .collect()
}

/// Refuses types with which a recorded table could no longer write its entries.
pub fn require_casts(table: &PgRelation) {
    if let Some(found) = store::read::<Recording>(table.oid())
        && let Some(Ok(log)) = super::log_of(table, &found).map(Log::look_up)
        && let Err(reason) = setup::plan_inserts(table, &log, &found)
    {
        error::raise(error::audit::unfit_type(
            &catalog::qualified_name(table),
            &reason,
        ));
    }
}

/// Refuses to make a column a string if the log copies it into another type.
fn require_room_for_strings(table: &PgRelation, former_types: &[Oid]) {
    let Some(found) = store::read::<Recording>(table.oid()) else {
        return;
    };
    let Some(Ok(log)) = super::log_of(table, &found).map(Log::look_up) else {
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
