//! Locks, checks, orders and runs the writes of an undo or of `restore_row`.
//!
//! A *write* is the INSERT, UPDATE or DELETE that reverts one row, and its *target* is that row's
//! table. A *conflict* is a later change that blocks the undo. An *attachment* is a feature
//! configured on a table, such as a rollup (a counter cache or another stored aggregate).

use super::constraints::{self, TargetForeignKey, UniqueIndex};
use super::rollup_limits::RollupLimits;
use super::schedule::{self, Edge};
use super::statements;
use crate::attachment::feature::{ConsentRule, DerivedData};
use crate::attachment::store::{self, Attachment};
use crate::attachment::trigger;
use crate::engines;
use crate::engines::audit::{Operation, TEXT_SETTINGS};
use crate::engines::person::starts::marks;
use crate::error::{self, undo as errors};
use crate::pg::catalog::constraints::KeyAction;
use crate::pg::context::with_settings;
use crate::pg::query::{self, Snapshot};
use crate::undo::arguments::UndoArguments;
use crate::undo::checking::conflicts::Conflicts;
use crate::undo::checking::triggers::FiredTriggers;
use crate::undo::checking::{keyless, live_rows, new_children};
use crate::undo::guards;
use crate::undo::planning::consent_source::{self, ConsentSource};
use crate::undo::planning::stay::Stay;
use crate::undo::planning::target::{UndoRowId, UndoTarget};
use crate::undo::planning::write::{UndoWrite, by_table};
use crate::undo::warnings;
use crate::undo::warnings::SentWarnings;
use pgrx::pg_sys::Oid;
use std::collections::{HashMap, HashSet};
use std::rc::Rc;

/// Begins the context with which an undo's writes are audited, unless the session has set one.
pub const UNDO_CONTEXT: &str = "undo of";

pub type TimesByTable = HashMap<Oid, Option<i64>>;

#[derive(Default)]
pub struct UndoWriter {
    /// The attachments of all tables in the database, not only of the targets.
    pub attachments: Vec<Attachment>,
    /// The columns and tables that attachments maintain, such as a rollup's `posts.like_count`.
    pub derived: Vec<DerivedData>,
    pub targets: Vec<UndoTarget>,
    /// Sorted by `UndoWrite::table`, so that the writes of each target are adjacent.
    pub writes: Vec<UndoWrite>,
    /// The tables that an attachment inserts into when a target changes, such as `matches` for a
    /// mutual choice on `swipes`.
    pub derived_tables: Vec<Oid>,
    /// The indexes of the targets whose changes make an attachment insert rows elsewhere, as
    /// `swipes` fills `matches`. They are written later, so that a restored match is not created
    /// anew first.
    pub sources: Vec<usize>,
    /// All foreign keys of the database. [`UndoWriter::lock`] stores in each which targets it
    /// connects.
    pub keys: Vec<TargetForeignKey>,
    /// The references without a constraint that a revert respects. They do not affect the order of
    /// the writes, nor which rows count as erased.
    pub assumed_keys: Vec<TargetForeignKey>,
    /// The unique indexes and exclusion constraints of the current targets.
    pub indexes: Vec<UniqueIndex>,
    /// Caches each table's unique indexes for a call that undoes several transactions.
    indexes_by_table: HashMap<Oid, Vec<UniqueIndex>>,
    /// The tables that were already locked when `attachments` and `keys` were read from the
    /// catalog. A transaction with any other table requires reading them again.
    locked_tables: HashSet<Oid>,
    /// Caches the time of each table's last TRUNCATE. It is valid for the `locked_tables`.
    pub truncations: Option<TimesByTable>,
    pub consent_sources: Vec<ConsentSource>,
    /// Caches each table's consent rules for a call that undoes several transactions.
    consent_rules_by_table: HashMap<Oid, Vec<Rc<ConsentRule>>>,
    pub limits: RollupLimits,
    /// The values that a revert has not written after all, because they would violate a CHECK
    /// together with the new value of a rollup. The revert must start again, and keep them.
    pub over_limit: Vec<(UndoRowId, Stay)>,
    /// The columns that the argument `confirm` of a revert treats as ON DELETE SET NULL.
    pub set_null: Vec<(Oid, String)>,
    pub sent: SentWarnings,
}

/// Runs `work` with the log's output settings, such as `IntervalStyle`, but with the session's time
/// zone and date style. Its changes are audited with `context`, such as "undo of entry 7", unless
/// the session has set `community_core.audit_context`.
pub fn in_context<T>(context: &str, work: impl FnOnce() -> T) -> T {
    let has_context = "SELECT current_setting('community_core.audit_context') <> ''";
    let mut settings = TEXT_SETTINGS.to_vec();
    if !query::is_true(has_context, &[]) {
        settings.push((c"community_core.audit_context", context));
    }
    with_settings(&settings, work)
}

impl UndoWriter {
    /// Returns the foreign keys, followed by the assumed keys.
    pub fn all_keys(&self) -> impl Iterator<Item = &TargetForeignKey> + Clone {
        self.keys.iter().chain(&self.assumed_keys)
    }

    /// Checks whether ON DELETE SET NULL clears this column of `targets[table]`.
    pub fn is_nulled_with_parent(&self, table: usize, name: &String) -> bool {
        let mut keys = self.all_keys();
        keys.any(|key| key.child_target == Some(table) && key.nulled_columns.contains(name))
    }

    /// Prepares for the writes of one transaction, whose `tables` the caller has locked.
    ///
    /// The locks keep migrations from changing the attachments and foreign keys of these tables,
    /// so the catalog is read again only for a table that no previous transaction of the call had.
    pub fn begin(&mut self, tables: &[Oid]) {
        self.targets.clear();
        self.writes.clear();
        self.derived_tables.clear();
        self.sources.clear();
        self.indexes.clear();
        self.consent_sources.clear();

        let is_known = |table| self.locked_tables.contains(table);
        if self.attachments.is_empty() || !tables.iter().all(is_known) {
            self.locked_tables.extend(tables);
            self.truncations = None;
            self.attachments = store::on(&engines::all(), &trigger::tables());
            let attachments = self.attachments.iter();
            self.derived = attachments
                .flat_map(|one| one.spec.derived_data(&one.table))
                .collect();
            self.keys = Snapshot::Latest.run(constraints::foreign_keys);
            for key in &mut self.keys {
                key.add_nulled_columns(&self.set_null);
            }
        }
    }

    /// Locks the rows to update or delete, and stores their current values in `UndoWrite::live`.
    pub fn lock(&mut self) {
        let target_of = |table| {
            let mut targets = self.targets.iter();
            targets.position(|target| target.relatives.contains(&table))
        };
        for key in self.keys.iter_mut().chain(&mut self.assumed_keys) {
            key.child_target = target_of(key.constraint.table);
            key.parent_target = target_of(key.constraint.referenced);
        }

        for (table, target) in self.targets.iter().enumerate() {
            let read = || Snapshot::Latest.run(|| constraints::unique_indexes(table, target));
            let known = self.indexes_by_table.entry(target.table.oid);
            for mut index in known.or_insert_with(read).clone() {
                index.table = table;
                self.indexes.push(index);
            }

            self.limits.add(target, &self.attachments);

            let read = || consent_source::rules_of(target, &self.attachments);
            let known = self.consent_rules_by_table.entry(target.table.oid);
            for rule in known.or_insert_with(read).clone() {
                self.consent_sources.push(ConsentSource {
                    target: table,
                    rule,
                });
            }
        }

        for own in self.writes.chunk_by_mut(|a, b| a.table == b.table) {
            let table = own[0].table;
            let keys = self.keys.iter().chain(&self.assumed_keys);
            let children = keys.clone().filter(|key| key.child_target == Some(table));
            let parents = keys.filter(|key| key.parent_target == Some(table));
            let unique = self.indexes.iter().filter(|index| index.table == table);
            let mut constrained: Vec<_> =
                children.flat_map(|key| key.child_columns.clone()).collect();
            constrained.extend(parents.flat_map(|key| key.parent_columns.clone()));
            constrained.extend(unique.flat_map(|index| index.columns.clone()));
            let sources = self
                .consent_sources
                .iter()
                .filter(|one| one.target == table);
            let people = sources.flat_map(|one| one.rule.key.clone());
            constrained
                .extend(people.filter(|name| self.targets[table].columns.contains_key(name)));
            live_rows::lock(&self.targets[table], own, &constrained);
        }
    }

    pub fn consent_sources_of(&self, write: &UndoWrite) -> impl Iterator<Item = &ConsentSource> {
        self.consent_sources
            .iter()
            .filter(|one| one.target == write.table)
    }

    /// Compares the locked rows with the logged values, and adds the `conflicts`. Once there is
    /// one, errors such as a missing NOT NULL value are not raised, so that they do not hide it.
    pub fn check(&mut self, conflicts: &mut Conflicts) {
        let UndoWriter {
            targets, writes, ..
        } = self;

        // If the transaction only changed a column like `updated_at`, it is no conflict that the
        // row has since been deleted. Drop that write.
        writes.retain(|write| !live_rows::only_touches_missing_row(&targets[write.table], write));
        for own in writes.chunk_by_mut(|a, b| a.table == b.table) {
            let target = &targets[own[0].table];
            live_rows::find_changes(target, own, conflicts);
            if conflicts.is_empty() && !conflicts.has_staying() {
                live_rows::require_values(target, own);
            }
        }

        for key in self.keys.iter().filter(|key| key.parent_target.is_some()) {
            // A foreign key that a rollup maintains, such as `topics.last_post_id` = `max(id)`,
            // does not block deleting the post, because the rollup selects another. With ON DELETE
            // CASCADE it still blocks, since the topic would be deleted too.
            let is_rollup_column = |name: &String| {
                self.derived
                    .contains(&DerivedData::Column(key.constraint.table, name.clone()))
            };
            let is_rollup = key.constraint.on_delete != KeyAction::Cascade
                && key.child_columns.iter().all(is_rollup_column);
            if !is_rollup {
                new_children::find(key, targets, writes, conflicts);
            }
        }
    }

    /// Completes the `conflicts` of a call that will fail before it writes. A changed timestamp or
    /// `version` is a conflict unless a trigger sets it, which normally shows after the real
    /// UPDATE. This runs a trial UPDATE instead, and rolls it back.
    pub fn probe_updates(&self, conflicts: &mut Conflicts) {
        for (table, own) in by_table(&self.writes) {
            live_rows::probe_possible_conflicts(
                &self.targets[table],
                own,
                Operation::Update,
                conflicts,
            );
        }
    }

    /// Runs the writes and verifies the resulting rows. Returns the indexes of `self.writes` in the
    /// order in which they ran.
    pub fn write(&mut self, arguments: Option<&UndoArguments>) -> Vec<usize> {
        let UndoWriter {
            targets, writes, ..
        } = self;
        let mut edges = Vec::new();
        for key in self.keys.iter().filter(|key| key.parent_target.is_some()) {
            key.order(writes, &mut edges);
        }
        for index in &self.indexes {
            index.order(&targets[index.table], writes, &mut edges);
        }

        // Rows without a primary key cannot be read back. Count the rows with the restored values
        // before and after the writes instead: each INSERT must add one.
        let equal_rows = |table: usize, own: &[UndoWrite]| {
            let count = || {
                keyless::count(&targets[table], own, |_, column| {
                    column.bookkeeping.is_none()
                })
            };
            targets[table].key.is_empty().then(count)
        };
        let before: Vec<_> = by_table(writes)
            .map(|(table, own)| equal_rows(table, own))
            .collect();

        let triggers = FiredTriggers::of(targets, writes);
        let unwritten = triggers.unwritten_checksums(targets, writes, |write| &write.expected);

        let limits = self.limits.affected_by(targets, writes);
        let late_columns = limits.late_columns(targets, writes);
        for (index, late) in &late_columns {
            let write = &mut writes[*index];
            let early = write.columns.iter().filter(|name| !late.contains(*name));
            write.columns = early.cloned().collect();
        }

        let run = |is_due: &dyn Fn(usize) -> bool| {
            statements::apply(
                targets,
                writes,
                &edges,
                &self.indexes,
                &self.sources,
                is_due,
            )
        };
        // If the UPDATE of an event has to wait for its rollup, so must the DELETE of its venue. The
        // DELETE of its last ticket must not, because the UPDATE is waiting for that.
        let may_wait = |edge: &&Edge| !limits.has_child(&targets[writes[edge.then].table]);
        let violating = limits.violating_updates(targets, writes);
        let postponed = schedule::with_dependents(
            violating.into_keys().collect(),
            edges.iter().filter(may_wait),
        );
        let mut order = live_rows::explaining_missing_values(targets, writes, || {
            limits.apply_rollups_after(|| run(&|index| !postponed.contains(&index)))
        });
        if !postponed.is_empty() {
            if targets.iter().any(UndoTarget::is_reverted) {
                for (index, stay) in limits.violating_updates(targets, writes) {
                    let write = &writes[index];
                    let row = targets[write.table].id_of(&write.wanted);
                    self.over_limit.push((row, stay));
                }
            }
            if !self.over_limit.is_empty() {
                return order;
            }
            order.extend(run(&|index| postponed.contains(&index)));
        }
        statements::complete_inserts(targets, writes, &late_columns);

        let mut conflicts = Conflicts::default();
        for ((table, own), before) in by_table(writes).zip(before) {
            match before {
                None => live_rows::read_back(
                    &targets[table],
                    own,
                    &triggers,
                    &self.sent,
                    &mut conflicts,
                ),
                Some(_) if !conflicts.is_empty() => (),
                Some(before) if equal_rows(table, own) >= Some(before + own.len()) => {
                    triggers.warn_of_keyless_stamps(&self.sent, &targets[table], own)
                }
                Some(_) => error::raise(triggers.advise(errors::refused_table(
                    &targets[table].name,
                    "a trigger changed or removed a restored row",
                ))),
            }
        }
        conflicts.raise_any(arguments);

        for (column, after) in triggers.unwritten_checksums(targets, writes, |write| &write.wanted)
        {
            if unwritten.get(&column) != Some(&after) {
                triggers.warn(&self.sent, &targets[column.0], &column.1);
            }
        }
        for (table, own) in by_table(writes) {
            warnings::of_values(&self.sent, &targets[table], own);
            if guards::has_people(&self.attachments, targets[table].table.oid) {
                let restored = own.iter().filter(|one| one.operation == Operation::Insert);
                let ids = restored.map(|one| targets[table].key_text(one.row()));
                marks::cancel_for_restored(&targets[table].relatives, ids.collect());
            }
        }
        order
    }
}
