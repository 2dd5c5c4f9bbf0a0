//! Undoes what one transaction did to the tables of a log. The undo is an ordinary write of the caller's, and any error
//! takes all of it back.
//!
//! 1. [`entries`] reads the transaction's entries, and [`recorded`] says which tables they are about.
//! 2. [`plan`] turns each row's [`net`] change into one write.
//! 3. [`checks`] locks the rows, table by table and in the order of their keys, and refuses later changes.
//! 4. [`constraints`] finds which write must wait for which, [`schedule`] orders them, and [`statements`] runs them.
//! 5. [`checks`] reads the rows back, since the application's triggers can change what was written.

mod checks;
mod constraints;
mod entries;
mod log_tables;
mod net;
mod plan;
mod schedule;
mod statements;
mod target;
mod warnings;

use super::log::{Log, TEXT_SETTINGS, table_name};
use super::recording::{self, operation::Operation};
use super::spec::Recording;
use crate::attachment::kind::{Derived, Engine};
use crate::attachment::{store, trigger};
use crate::error::{self, undo as errors};
use crate::pg::catalog::constraints::KeyAction;
use crate::pg::catalog::{self, lookup};
use crate::pg::context::with_settings;
use crate::pg::owner_rights;
use crate::pg::transaction::advisory_lock::{self, Of};
use crate::pg::transaction::{self, latest_snapshot, table_lock};
use entries::{Layout, NamedEntry, UndoEntry};
use log_tables::RecordedTable;
use pgrx::pg_sys::{self, Oid};
use plan::UndoWrite;
use rustc_hash::FxBuildHasher;
use std::collections::{BTreeMap, HashMap};
use std::hash::BuildHasher;
use target::UndoTarget;

/// Returns the table, the key and the operation of each row that the undo has written, in the order of the writes.
pub fn undo(
    table: Oid,
    entry: &str,
    engines: &[&'static Engine],
) -> Vec<(String, String, &'static str)> {
    let relation = catalog::open(table);
    let found = store::read::<Recording>(table);
    refuse_module(table);
    let Some((log, recording)) =
        found.and_then(|found| Some((recording::log_of(&relation, &found)?, found)))
    else {
        error::raise(error::audit::not_recorded(&table_name(table)))
    };
    drop(relation);
    // With a transaction id, each query sees what the transactions did that this one has waited for.
    transaction::current();
    let log = Log::open(log);
    let layout = Layout {
        log: &log,
        recording: &recording,
    };
    layout.require_columns();
    let (tables, start, entries) = read(&layout, table, entry);
    let context = format!("undo of entry {entry}");
    let has_context = "SELECT current_setting('community_core.audit_context') <> ''";
    let mut settings = [&TEXT_SETTINGS[..], &[(c"jit", "off")]].concat();
    if catalog::values::<bool>(has_context, &[]) != [true] {
        settings.push((c"community_core.audit_context", &context));
    }
    with_settings(&settings, || {
        Undo::plan(&layout, &tables, start, entries, engines).run(&tables, start)
    })
}

/// Returns the log's tables, the start of the transaction, and its entries by the place of their table. Locks these tables.
fn read(
    layout: &Layout,
    table: Oid,
    entry: &str,
) -> (Vec<RecordedTable>, i64, BTreeMap<usize, Vec<UndoEntry>>) {
    let (log, tables) = (layout.log, log_tables::all(layout.log));
    let own = tables.iter().position(|one| one.family.contains(&table));
    let cut = own.and_then(|own| tables[own].cut());
    let is_own = |named: &NamedEntry| {
        log_tables::find(
            &tables,
            named.schema.as_ref(),
            named.table.as_ref(),
            named.start,
        ) == own
    };
    let named = match (layout.named(entry), &cut) {
        (Some(named), _) if is_own(&named) || named.table.is_none() => named,
        (None, Some((_, reason))) => error::raise(errors::cut(entry, reason)),
        _ => error::raise(errors::no_entry(&log.name(), entry, &table_name(table))),
    };
    let Some(transaction) = &named.transaction else {
        error::raise(errors::no_transaction(&log.name(), entry))
    };
    // A second undo of the same transaction waits, and then finds the first one's rows.
    advisory_lock::take(
        Of::Row(log.table, FxBuildHasher.hash_one(transaction) as u32),
        pg_sys::ExclusiveLock,
    );
    let entries = layout.of_transaction(entry);
    let mut concerned = Vec::from_iter(
        by_table(&tables, &entries, named.start)
            .into_iter()
            .map(|place| tables[place].oid),
    );
    concerned.sort_by_key(|oid| oid.to_u32());
    concerned.dedup();
    table_lock::lock_all(&Vec::from_iter(
        concerned
            .into_iter()
            .map(|oid| (oid, pg_sys::RowExclusiveLock as pg_sys::LOCKMODE)),
    ));
    // A migration or a cut may have ended meanwhile.
    let tables = log_tables::all(log);
    for one in &tables {
        if !layout.fits(&one.recording) || tables.len() > 1 && named.table.is_none() {
            error::raise(errors::other_mapping(&log.name(), &table_name(one.oid)));
        }
        if let Some((_, reason)) = one.cut().filter(|(before, _)| *before > named.start) {
            error::raise(errors::cut(entry, &reason));
        }
    }
    let mut grouped = BTreeMap::<usize, Vec<UndoEntry>>::new();
    for (place, entry) in by_table(&tables, &entries, named.start)
        .into_iter()
        .zip(entries)
    {
        grouped.entry(place).or_default().push(entry);
    }
    (tables, named.start, grouped)
}

/// Returns the place of each entry's table.
fn by_table(tables: &[RecordedTable], entries: &[UndoEntry], start: i64) -> Vec<usize> {
    let mut known = HashMap::new();
    let places = entries.iter().map(|UndoEntry { schema, table, .. }| {
        *known.entry((schema, table)).or_insert_with(|| {
            log_tables::find(tables, schema.as_ref(), table.as_ref(), start).unwrap_or_else(|| {
                let name = table.as_deref().unwrap_or("without a name");
                error::raise(errors::refused_table(name, "the log no longer records it"))
            })
        })
    });
    places.collect()
}

struct Undo {
    targets: Vec<UndoTarget>,
    /// The place of each target among the log's tables.
    places: Vec<usize>,
    /// Ordered by their targets.
    writes: Vec<UndoWrite>,
    /// The tables whose rows an engine derives from the targets, and the targets from which it does.
    derived_tables: Vec<Oid>,
    sources: Vec<usize>,
    /// All that the engines of the database derive.
    derived: Vec<Derived>,
}

impl Undo {
    fn plan(
        layout: &Layout,
        tables: &[RecordedTable],
        start: i64,
        entries: BTreeMap<usize, Vec<UndoEntry>>,
        engines: &[&'static Engine],
    ) -> Undo {
        let attachments = store::on(engines, &trigger::tables());
        let derived = Vec::from_iter(
            attachments
                .iter()
                .flat_map(|one| one.spec.derives(&one.table)),
        );
        let changed = Vec::from_iter(entries.keys().map(|place| tables[*place].oid));
        let (truncations, mut sources) = (layout.truncations(start), Vec::new());
        let mut undo = Undo {
            targets: Vec::new(),
            places: Vec::new(),
            writes: Vec::new(),
            derived_tables: Vec::new(),
            sources: Vec::new(),
            derived: Vec::new(),
        };
        for one in &derived {
            if let Derived::Rows { table, source } = *one
                && changed.contains(&source)
            {
                undo.derived_tables.push(table);
                sources.push(source);
            }
        }
        for (place, entries) in entries {
            let table = &tables[place];
            if derived.contains(&Derived::SideTable(table.oid)) {
                continue;
            }
            refuse_module(table.oid);
            let target = latest_snapshot::reading(|| UndoTarget::of(table.oid, &derived));
            let first = entries
                .iter()
                .map(|entry| entry.moment)
                .min()
                .unwrap_or(start);
            let is_own = |(named, moment): &(NamedEntry, i64)| {
                *moment >= first
                    && log_tables::find(
                        tables,
                        named.schema.as_ref(),
                        named.table.as_ref(),
                        named.start,
                    ) == Some(place)
            };
            let truncation = truncations
                .iter()
                .any(is_own)
                .then(|| "a TRUNCATE removed its rows".to_owned());
            let gap = || table.gap_since(first).or_else(|| table.drop_by(start));
            if let Some(reason) = truncation.or_else(gap) {
                error::raise(errors::refused_table(&target.name, &reason));
            }
            let mut writes = plan::writes(undo.targets.len(), &target, table, entries);
            if undo.derived_tables.contains(&table.oid) {
                // The engine never takes a row back. It would make a deleted one again, but with a new key and time.
                let may_write = may_insert(&target);
                writes.retain(|write| match write.operation {
                    Operation::Insert => may_write,
                    other => other == Operation::Update,
                });
            }
            refuse_erasure(&target, &writes);
            undo.sources
                .extend(sources.contains(&table.oid).then_some(undo.targets.len()));
            undo.writes.extend(writes);
            undo.targets.push(target);
            undo.places.push(place);
        }
        Undo { derived, ..undo }
    }

    fn run(self, tables: &[RecordedTable], start: i64) -> Vec<(String, String, &'static str)> {
        let Undo {
            targets,
            places,
            mut writes,
            derived_tables,
            sources,
            derived,
        } = self;
        let (keys, indexes) = latest_snapshot::reading(|| {
            let indexes = targets
                .iter()
                .enumerate()
                .flat_map(|(place, target)| constraints::unique_indexes(place, target));
            (constraints::foreign_keys(&targets), Vec::from_iter(indexes))
        });
        for own in writes.chunk_by_mut(|a, b| a.table == b.table) {
            let table = own[0].table;
            let children = keys
                .iter()
                .filter(|key| key.child_target == Some(table))
                .map(|key| &key.child_columns);
            let parents = keys
                .iter()
                .filter(|key| key.parent_target == Some(table))
                .map(|key| &key.parent_columns);
            let unique = indexes
                .iter()
                .filter(|index| index.table == table)
                .map(|index| &index.columns);
            let constrained =
                Vec::from_iter(children.chain(parents).chain(unique).flatten().cloned());
            checks::lock(&targets[table], own, &constrained);
        }
        let mut edges = Vec::new();
        for key in keys.iter().filter(|key| key.parent_target.is_some()) {
            // A rollup such as `max(id)` finds another row by itself.
            let is_derived = |name: &String| {
                derived.contains(&Derived::Column(key.constraint.table, name.clone()))
            };
            let is_rollup = key.constraint.on_delete != KeyAction::Cascade
                && key.child_columns.iter().all(is_derived);
            if !is_rollup && !derived_tables.contains(&key.constraint.table) {
                checks::require_no_new_children(key, &targets, &writes);
            }
            key.order(&mut writes, &mut edges);
        }
        for index in &indexes {
            index.order(&targets[index.table], &writes, &mut edges);
        }
        let order = statements::apply(&targets, &writes, &edges, &indexes, &sources);
        let by_table = || {
            writes
                .chunk_by(|a, b| a.table == b.table)
                .map(|own| (own[0].table, own))
        };
        by_table().for_each(|(table, own)| checks::read_back(&targets[table], own));
        by_table().for_each(|(table, own)| {
            warnings::of_defaults(&targets[table], &tables[places[table]], own)
        });
        warnings::of_cascades(&keys, &targets, &writes, |child| {
            let is_whole = |(place, table): (usize, &RecordedTable)| {
                table.family.contains(&child)
                    && (places.contains(&place) || table.gap_since(start).is_none())
            };
            derived_tables.contains(&child) || tables.iter().enumerate().any(is_whole)
        });
        let row = |place: usize| {
            let (write, target) = (&writes[place], &targets[writes[place].table]);
            (
                target.name.clone(),
                target.key_text(write.row()),
                write.operation.name(),
            )
        };
        order.into_iter().map(row).collect()
    }
}

fn may_insert(target: &UndoTarget) -> bool {
    let sql = "SELECT has_table_privilege($1, 'INSERT')";
    catalog::values::<bool>(sql, &[target.table.oid.into()]) == [true] && !target.is_filtered()
}

/// Refuses to delete a person: that starts an erasure, which nothing can undo.
fn refuse_erasure(target: &UndoTarget, writes: &[UndoWrite]) {
    let erases = |one: &trigger::Trigger| {
        ["person_deleted", "audit_erase_person"].contains(&one.function.as_str())
    };
    if let Some(write) = writes
        .iter()
        .find(|write| write.operation == Operation::Delete)
        && trigger::on(&[target.table.oid]).iter().any(erases)
    {
        error::raise(errors::person(&target.name, &target.key_text(write.row())));
    }
}

const MODULE: &str = "
SELECT m.module FROM community_state.module m JOIN community_state.module_object o USING (schema)
WHERE m.removed_at IS NULL AND (o.origin, o.kind, o.relation) = ('module', 'table', $2) AND $1 IN (m.schema, m.schema || '_private')";

fn refuse_module(table: Oid) {
    let registry = catalog::find_named(c"community_state", c"module");
    let (Some(owner), Some(name)) = (registry.and_then(lookup::owner), lookup::Name::of(table))
    else {
        return;
    };
    let arguments = [name.schema.as_str().into(), name.relation.as_str().into()];
    if let Some(module) =
        owner_rights::as_owner(owner, || catalog::values::<String>(MODULE, &arguments)).pop()
    {
        error::raise(errors::of_module(&name.to_string(), &module));
    }
}
