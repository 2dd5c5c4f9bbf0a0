//! Describes what the undo of one transaction, or `restore_row`, is going to write.
//!
//! A *write* is the INSERT, UPDATE or DELETE that reverts one row, and its *target* is that row's
//! table.

use super::catalog::{Catalog, CatalogCache};
use super::consent_source::ConsentSource;
use super::foreign_key::TargetForeignKey;
use super::rollup_limits::{AffectedLimits, RollupLimits};
use super::target::UndoTarget;
use super::unique_index::UniqueIndex;
use super::write::UndoWrite;
use crate::attachment::feature::DerivedData;
use crate::engines::audit::Operation;
use crate::pg::catalog::constraints::KeyAction;
use pgrx::pg_sys::Oid;
use std::rc::Rc;

pub struct UndoPlan {
    pub catalog: Rc<Catalog>,
    pub targets: Vec<UndoTarget>,
    /// Sorted by `UndoWrite::table`, so that the writes of each target are adjacent.
    pub writes: Vec<UndoWrite>,
    /// The foreign keys from and to the targets. [`Self::add_constraints`] fills this and the
    /// following fields.
    pub keys: Vec<TargetForeignKey>,
    /// The references without a constraint that a revert respects. They do not affect the order of
    /// the writes, nor which rows count as erased.
    pub assumed_keys: Vec<TargetForeignKey>,
    /// The unique indexes and exclusion constraints of the targets.
    pub indexes: Vec<UniqueIndex>,
    pub consent_sources: Vec<ConsentSource>,
    limits: RollupLimits,
}

impl UndoPlan {
    pub fn new(catalog: Rc<Catalog>) -> UndoPlan {
        UndoPlan {
            catalog,
            targets: Vec::new(),
            writes: Vec::new(),
            keys: Vec::new(),
            assumed_keys: Vec::new(),
            indexes: Vec::new(),
            consent_sources: Vec::new(),
            limits: RollupLimits::default(),
        }
    }

    /// Adds everything that constrains the writes. Call this once the plan has all its targets.
    pub fn add_constraints(&mut self, cache: &mut CatalogCache, assumed: &[TargetForeignKey]) {
        self.keys = self.connect(&self.catalog.keys);
        self.assumed_keys = self.connect(assumed);

        for (index, target) in self.targets.iter().enumerate() {
            let rules = cache.rules_of(target);
            for mut unique in rules.indexes.clone() {
                unique.table = index;
                self.indexes.push(unique);
            }
            for rule in rules.consents.clone() {
                self.consent_sources.push(ConsentSource {
                    target: index,
                    rule,
                });
            }
            self.limits.add(target, &rules.limits);
        }
    }

    /// Returns those of the `keys` that begin or end at a target, with that target's index.
    fn connect(&self, keys: &[TargetForeignKey]) -> Vec<TargetForeignKey> {
        let mut connected = Vec::new();
        for key in keys {
            let child_target = self.target_of(key.constraint.table);
            let parent_target = self.target_of(key.constraint.referenced);
            if child_target.is_some() || parent_target.is_some() {
                connected.push(TargetForeignKey {
                    child_target,
                    parent_target,
                    ..key.clone()
                });
            }
        }
        connected
    }

    fn target_of(&self, table: Oid) -> Option<usize> {
        let mut targets = self.targets.iter();
        targets.position(|target| target.relatives.contains(&table))
    }

    /// Returns the foreign keys, followed by the assumed keys.
    pub fn all_keys(&self) -> impl Iterator<Item = &TargetForeignKey> + Clone {
        self.keys.iter().chain(&self.assumed_keys)
    }

    /// Checks whether ON DELETE SET NULL clears this column of `targets[table]`.
    pub fn is_nulled_with_parent(&self, table: usize, name: &String) -> bool {
        let mut keys = self.all_keys();
        keys.any(|key| key.child_target == Some(table) && key.nulled_columns.contains(name))
    }

    /// Returns the columns of `target` that only a trigger can give another value than the undo does.
    pub fn compared_columns(&self, target: &UndoTarget) -> Vec<String> {
        let mut columns = target.audited();
        columns.retain(|name| {
            target.is_restored_exactly(name) && !self.may_cascade_into(&target.relatives, name)
        });
        columns
    }

    /// Checks whether a foreign key sets this column of the `tables` when a write changes the key of
    /// a parent.
    pub fn may_cascade_into(&self, tables: &[Oid], name: &str) -> bool {
        self.keys.iter().any(|key| {
            tables.contains(&key.constraint.table)
                && key.child_columns.iter().any(|one| one == name)
                && self.cascades(key)
        })
    }

    pub fn cascades(&self, key: &TargetForeignKey) -> bool {
        let changes_key = |write: &UndoWrite| {
            Some(write.table) == key.parent_target
                && write.operation == Operation::Update
                && write.changes(&key.parent_columns)
        };
        key.constraint.on_update != KeyAction::Refuse && self.writes.iter().any(changes_key)
    }

    pub fn consent_sources_of(&self, write: &UndoWrite) -> impl Iterator<Item = &ConsentSource> {
        self.consent_sources
            .iter()
            .filter(|one| one.target == write.table)
    }

    pub fn affected_limits(&self) -> AffectedLimits {
        self.limits.affected_by(&self.targets, &self.writes)
    }

    /// Yields each table that a feature inserts into when a target changes, with the index of that
    /// target. For example, two mutual likes in `swipes` add a row to `matches`.
    pub fn derived_tables(&self) -> impl Iterator<Item = (Oid, usize)> {
        self.catalog.derived.iter().filter_map(|one| match *one {
            DerivedData::Rows { table, source } => Some((table, self.target_of(source)?)),
            _ => None,
        })
    }

    pub fn is_derived(&self, table: Oid) -> bool {
        self.derived_tables().any(|(derived, _)| derived == table)
    }
}
