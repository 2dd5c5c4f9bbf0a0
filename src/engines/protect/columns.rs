//! The triggers of `protect_columns`, which ignore or reject the values that a client (a role
//! without the owner's privileges) writes to protected columns.
//!
//! | list | a client's INSERT | a client's UPDATE | `service_role` |
//! |---|---|---|---|
//! | `maintained` | stores the default | keeps the old value | not exempt |
//! | `immutable` | any value | fails on a change | not exempt |
//! | `server` | stores the default | keeps the old value | exempt |
//! | `initial` | fails unless default | any value | exempt |
//! | `functions` | fails unless default | fails on a change | exempt |
//!
//! An UPDATE that moves a row to another partition also fires the triggers of INSERT, which let the
//! row pass. An INSERT keeps a `maintained` or `server` key that a stored row has, so that an upsert
//! finds that row, and fails if the row is inserted nevertheless. An upsert on a key that no stored
//! row has fails too, because each repetition would insert another row with a default key.

use super::notes::{self, Note};
use super::spec::Protection;
use super::{key_check, order};
use crate::attachment::{argument, upsert};
use crate::error::{self, protect as errors};
use crate::pg::OpenRelation;
use crate::pg::catalog::constraints;
use crate::pg::catalog::trigger_cache::{Cacheable, TriggerCache};
use crate::pg::catalog::{self, lookup, triggers};
use crate::pg::rows::column_default::{ColumnDefault, DefaultEvaluator, OwnMemory};
use crate::pg::rows::row::{StoredColumn, TriggerTuple, is_same};
use crate::pg::rows::upsert::WriteKind;
use crate::pg::rows::{conflict_target, partition_move, unique_conflict};
use crate::pg::writer;
use pgrx::AllocatedByPostgres;
use pgrx::prelude::*;

/// A table's protected columns with their types and defaults. It is cached per trigger, so that
/// they are not looked up for each row.
struct ProtectedTable {
    /// The trigger's table and, for a partition, its ancestors. Altering any of them invalidates
    /// this cache entry.
    tables: Vec<pg_sys::Oid>,
    name: String,
    /// The table has a copy of this trigger that fires earlier, and does its work.
    is_superseded: bool,
    /// The table that was passed to `protect_columns`. For a partition, that is usually the
    /// partitioned table.
    origin: pg_sys::Oid,
    /// The owner of `origin`. ALTER TABLE … OWNER TO leaves the partitions to their former owner.
    owner: pg_sys::Oid,
    service_role: Option<pg_sys::Oid>,
    maintained: Vec<ProtectedColumn>,
    immutable: Vec<ProtectedColumn>,
    server: Vec<ProtectedColumn>,
    initial: Vec<ProtectedColumn>,
    /// Columns that clients must change through a function, each with the call that the error's
    /// hint suggests, such as `publish_post(id)`.
    functions: Vec<(ProtectedColumn, String)>,
    /// The primary key, if it has one column. No client changes it, even if no list has it. An upsert
    /// by email address keeps the old `id`, and any other UPDATE fails unless its list ignores it.
    key: Option<ProtectedColumn>,
    /// The numbers of the columns on which an upsert can find a conflict.
    unique_columns: Vec<i16>,
    /// The application has a BEFORE INSERT trigger, which can still change a new row.
    has_later_trigger: bool,
    /// An AFTER INSERT trigger checks that no kept key was stored.
    has_key_check: bool,
    /// The memory context of the columns' default expressions. Declared last, so that it is dropped
    /// after the fields that point into it.
    _memory: OwnMemory,
}

struct ProtectedColumn {
    name: String,
    stored: StoredColumn,
    is_timestamp: bool,
    default: ColumnDefault,
}

impl Cacheable for ProtectedTable {
    fn depends_on(&self, table: pg_sys::Oid) -> bool {
        self.tables.contains(&table)
    }
}

backend_state! {
    static CACHE: &'static TriggerCache<ProtectedTable> = TriggerCache::leak();
}

pub fn protect<'a>(
    trigger: &'a PgTrigger<'a>,
    kind: WriteKind,
) -> Option<PgHeapTuple<'a, AllocatedByPostgres>> {
    let identity = catalog::trigger_identity(trigger);
    let protected =
        CACHE.with(|cache| cache.get(identity.oid, || ProtectedTable::of(trigger, &identity)));

    let user = catalog::current_user();
    let (old, new) = TriggerTuple::old_and_new(trigger);
    let mut new = new?;
    if protected.is_superseded {
        return Some(new.into_result());
    }

    // Track the owner's moves only inside a trigger. There, a foreign key's ON UPDATE CASCADE moves
    // a row as the owner, and its AFTER triggers then fire as the client.
    let is_owner = catalog::has_privileges_of(user, protected.owner);
    let is_moved = identity.is_before
        && (!is_owner || writer::trigger_depth() > 1)
        && protected.note_move(trigger, &new);
    if is_moved || is_owner {
        return Some(new.into_result());
    }

    let is_service = protected
        .service_role
        .is_some_and(|role| catalog::has_privileges_of(user, role));
    match (identity.is_before, old) {
        (true, None) => {
            protected.reset_to_defaults(&mut new, is_service);
            if !is_service {
                protected.note_sent_values(&new);
            }
        }
        (true, Some(old)) => protected.keep_old_values(&old, &mut new, is_service, kind),
        // A BEFORE trigger also fires for an upsert that ends as an UPDATE, and resetting the value
        // there would change `excluded` in ON CONFLICT DO UPDATE. So this is checked AFTER INSERT.
        (false, _) => {
            if let Some(column) = protected.column_with_kept_key(&new, is_service) {
                error::raise(errors::ended_conflict(&column.name, &protected.name));
            }
            if !is_service && let Some(column) = protected.column_without_default(&new) {
                error::raise(errors::starts_at_default(&column.name, &protected.name));
            }
        }
    }
    Some(new.into_result())
}

impl ProtectedTable {
    fn of(trigger: &PgTrigger, identity: &catalog::TriggerIdentity) -> ProtectedTable {
        let relation = &identity.relation;
        let name = catalog::qualified_name(relation);
        // An earlier release may have stored a name in `dropped` whose column has returned.
        let protection = argument::of::<Protection>(trigger)
            .for_columns(|name| catalog::has_column(relation, name));
        let memory = OwnMemory::new();

        // Look for defaults in the ancestors too. ATTACH PARTITION does not copy the parent's
        // defaults, and before PostgreSQL 17 partitions do not inherit identity columns.
        let oids = [vec![relation.oid()], lookup::ancestors(relation.oid())].concat();
        let tables: Vec<_> = oids.iter().copied().map(catalog::open).collect();
        let columns = |names: Vec<String>| -> Vec<ProtectedColumn> {
            let names = names.into_iter();
            names
                .filter_map(|name| ProtectedColumn::of(&tables, name, &memory))
                .collect()
        };

        let origin = triggers::origin(trigger);
        ProtectedTable {
            is_superseded: order::is_superseded(trigger.name().unwrap_or_default(), relation.oid()),
            unique_columns: unique_conflict::key_columns(relation),
            has_later_trigger: triggers::may_fill_new_rows(&[relation.oid()]),
            has_key_check: key_check::is_active(relation.oid()),
            tables: oids,
            origin,
            owner: catalog::owner(&catalog::open(origin)),
            service_role: catalog::role(c"service_role"),
            maintained: columns(protection.maintained),
            immutable: columns(protection.immutable),
            server: columns(protection.server),
            initial: columns(protection.initial),
            functions: protection
                .functions
                .into_iter()
                .filter_map(|(name, function)| {
                    Some((ProtectedColumn::of(&tables, name, &memory)?, function))
                })
                .collect(),
            key: constraints::single_key_column(relation.oid())
                .and_then(|name| ProtectedColumn::of(&tables, name, &memory)),
            name,
            _memory: memory,
        }
    }

    /// Returns true in a BEFORE INSERT trigger whose row comes from another partition.
    fn note_move(&self, trigger: &PgTrigger, new: &TriggerTuple) -> bool {
        let is_moved = partition_move::is_arriving(trigger, self.origin);
        if is_moved {
            for column in self.checked_columns() {
                let note = Note::Moved(new.text(column.stored));
                notes::add(self.tables[0], column.stored, note);
            }
        }
        is_moved
    }

    /// Keeps a new row from passing as a moved one. That is possible if the application's trigger
    /// changes or skips a moved row, whose note then remains.
    fn note_sent_values(&self, new: &TriggerTuple) {
        if !self.has_later_trigger || self.tables[0] == self.origin {
            return;
        }
        for column in self.checked_columns() {
            if !column.has_default(new) {
                notes::add(self.tables[0], column.stored, Note::SentValue);
            }
        }
    }

    /// Returns the columns whose submitted values are silently replaced: `maintained`, and also
    /// `server` unless the client has the privileges of `service_role`.
    fn ignored_columns(&self, is_service: bool) -> impl Iterator<Item = &ProtectedColumn> {
        let server = if is_service { &[][..] } else { &self.server };
        self.maintained.iter().chain(server)
    }

    fn reset_to_defaults(&self, new: &mut TriggerTuple, is_service: bool) {
        let evaluator = DefaultEvaluator::new();
        let (mut keys, others): (Vec<_>, Vec<_>) = self
            .ignored_columns(is_service)
            .map(|column| (column.stored, evaluator.value(&column.default)))
            .filter(|(stored, default)| !is_same(*stored, new.value(*stored), *default))
            .partition(|(stored, _)| {
                self.unique_columns.contains(&stored.number) && new.value(*stored).is_some()
            });
        new.replace(&others);

        // Keep a key with which the row conflicts, because it is then never inserted. Resetting one
        // key can end the conflict of another, so search until all remaining ones conflict.
        let mut replaced = Vec::new();
        while !keys.is_empty() {
            let numbers: Vec<_> = keys.iter().map(|(stored, _)| stored.number).collect();
            let free = upsert::keys_without_conflict(self.tables[0], &numbers, new);
            let unknown = keys.extract_if(.., |(stored, _)| free.contains(&stored.number));
            let unknown: Vec<_> = unknown.collect();
            if unknown.is_empty() {
                break;
            }
            new.replace(&unknown);
            replaced.extend(free);
        }
        if let Some(column) = conflict_target::sent_key(&self.tables, &replaced) {
            error::raise(errors::unknown_key(&column, &self.name));
        }

        let keys: Vec<_> = keys.into_iter().map(|(stored, _)| stored).collect();
        if !self.has_later_trigger {
            return upsert::keep_keys(self.tables[0], &keys, new);
        }

        // A later trigger can end the conflict, so the AFTER trigger must look for these values.
        for stored in keys {
            if !self.has_key_check {
                let name = lookup::column_name(self.tables[0], stored.number).unwrap_or_default();
                error::raise(errors::unchecked_conflict(&name, &self.name));
            }
            notes::add(self.tables[0], stored, Note::KeptKey(new.text(stored)));
        }
    }

    /// Returns a column of an inserted row whose value was kept only because of a conflict.
    fn column_with_kept_key(
        &self,
        new: &TriggerTuple,
        is_service: bool,
    ) -> Option<&ProtectedColumn> {
        if notes::is_empty() {
            return None;
        }
        self.ignored_columns(is_service).find(|column| {
            let stored = column.stored;
            self.unique_columns.contains(&stored.number)
                && notes::has(self.tables[0], stored, Note::KeptKey(new.text(stored)))
        })
    }

    fn keep_old_values(
        &self,
        old: &TriggerTuple,
        new: &mut TriggerTuple,
        is_service: bool,
        kind: WriteKind,
    ) {
        let is_changed = |column: &&ProtectedColumn| {
            !is_same(
                column.stored,
                old.value(column.stored),
                new.value(column.stored),
            )
        };

        let mut kept: Vec<_> = self
            .ignored_columns(is_service)
            .filter(is_changed)
            .collect();

        for column in self.immutable.iter().filter(is_changed) {
            if !column.is_truncated_to_milliseconds(old, new) {
                error::raise(errors::immutable(&column.name, &self.name));
            }
            kept.push(column);
        }

        if !is_service {
            for (column, function) in &self.functions {
                if !is_changed(&column) {
                    continue;
                }
                // An upsert that lists every column sends the default for those that the client did
                // not set. Keep the old value then, instead of raising an error.
                let is_upserted_default = kind == WriteKind::Upsert && column.has_default(new);
                if !is_upserted_default && !column.is_truncated_to_milliseconds(old, new) {
                    error::raise(errors::has_function(&column.name, &self.name, function));
                }
                kept.push(column);
            }
        }

        if let Some(key) = self.key.as_ref().filter(is_changed) {
            let is_kept = kept.iter().any(|column| column.name == key.name);
            if !is_kept && kind == WriteKind::Plain && !key.is_truncated_to_milliseconds(old, new) {
                error::raise(errors::immutable(&key.name, &self.name));
            }
            kept.push(key);
        }

        let kept: Vec<_> = kept
            .iter()
            .map(|column| (column.stored, old.value(column.stored)))
            .collect();
        new.replace(&kept);
    }

    /// Returns the columns of `initial` and `functions`. Skips the functions' columns that are also
    /// in `server`, whose first value a trigger may choose.
    fn checked_columns(&self) -> impl Iterator<Item = &ProtectedColumn> {
        let is_reset =
            |column: &&ProtectedColumn| self.server.iter().any(|reset| reset.name == column.name);
        let functions = self.functions.iter().map(|(column, _)| column);
        let functions = functions.filter(move |column| !is_reset(column));
        self.initial.iter().chain(functions)
    }

    /// Returns a checked column that has neither its default nor a value from another partition.
    fn column_without_default(&self, new: &TriggerTuple) -> Option<&ProtectedColumn> {
        let table = self.tables[0];
        let was_moved = |column: StoredColumn| {
            !notes::is_empty()
                && !notes::has(table, column, Note::SentValue)
                && notes::take(table, column, Note::Moved(new.text(column)))
        };
        self.checked_columns()
            .find(|column| !was_moved(column.stored) && !column.has_default(new))
    }
}

impl ProtectedColumn {
    /// Returns `None` for a generated column, which no client can write. `tables` has the trigger's
    /// table first, and then its partitioned ancestors, which may supply the default.
    fn of(tables: &[OpenRelation], name: String, memory: &OwnMemory) -> Option<ProtectedColumn> {
        let column = catalog::column(&tables[0], &name);
        let base_type = catalog::base_type(column.type_oid);
        column.generated.is_none().then(|| ProtectedColumn {
            is_timestamp: [pg_sys::TIMESTAMPTZOID, pg_sys::TIMESTAMPOID].contains(&base_type),
            default: memory.within(|| ColumnDefault::of(tables, &name)),
            stored: catalog::stored_column(&column),
            name,
        })
    }

    fn has_default(&self, row: &TriggerTuple) -> bool {
        let evaluator = DefaultEvaluator::new();
        is_same(
            self.stored,
            row.value(self.stored),
            evaluator.value(&self.default),
        )
    }

    /// Returns true if the new timestamp is the old one truncated to milliseconds. A JavaScript
    /// client reads `.123456` and sends back `.123`, which must not be rejected as a change.
    fn is_truncated_to_milliseconds(&self, old: &TriggerTuple, new: &TriggerTuple) -> bool {
        let microseconds =
            |row: &TriggerTuple| row.value(self.stored).map(|value| value.value() as i64);
        match (microseconds(old), microseconds(new)) {
            (Some(old), Some(new)) => self.is_timestamp && new == old - old.rem_euclid(1000),
            _ => false,
        }
    }
}
