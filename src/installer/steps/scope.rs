//! Limits what the upgrade of a module changes. It preserves the owner's changes, and avoids
//! scanning a large table under its locks.
//!
//! On a large table, a new non-unique index is not built, and `status()` recommends it instead. A
//! new CHECK or foreign key is added as NOT VALID, and `catch_up()` validates it after the commit.

use super::catch_up;
use super::own_changes::OwnChanges;
use crate::installer::compare::describe::{FactKey, SchemaDescription};
use crate::installer::compare::difference::{Deviation, Difference, compare};
use crate::installer::compare::kind::ObjectKind;
use crate::installer::registry::{ObjectOrigin, installed, objects};
use crate::pg::catalog::quote_ident;
use crate::pg::query;
use std::collections::HashSet;

/// Selects those of the tables $2 that are partitioned or larger than 256 kB. Scanning a smaller
/// one takes no longer than altering it. OFFSET keeps the planner from measuring, and so locking, a
/// table of the same name in another schema.
const LARGE_TABLES: &str = "
SELECT relname::text FROM (
    SELECT c.oid, c.relname, c.relkind FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
    WHERE n.nspname IN ($1, $1 || '_private') AND c.relname = ANY ($2) OFFSET 0) AS c
WHERE (relkind = 'p' OR relkind = 'r' AND pg_relation_size(oid) > 256 * 1024)";

#[derive(Default)]
pub struct ChangeScope {
    pub is_upgrade: bool,
    /// True in an upgrade or a repair, as opposed to a first installation. Neither may overwrite
    /// the imported values of a rollup column.
    pub is_installed: bool,
    /// True if scans of large tables are postponed where possible, as in every upgrade from 0.3.0
    /// or later. A unique index or a NOT NULL is still added at once.
    pub avoids_scans: bool,
    pub own: OwnChanges,
    /// New indexes on large tables, which the upgrade skips and `status()` recommends.
    unbuilt: HashSet<FactKey>,
    /// New indexes on small tables, which are built only after all modules have been upgraded.
    pub built_last: Vec<FactKey>,
    /// New or changed CHECKs and foreign keys of large tables, which `catch_up` validates.
    unvalidated: Vec<FactKey>,
}

impl ChangeScope {
    /// Returns the scope of an installation or repair, which preserves no change of the owner.
    pub fn of_installation(schema: &str) -> ChangeScope {
        ChangeScope {
            is_installed: installed(schema).is_some_and(|module| !module.is_removed),
            ..ChangeScope::default()
        }
    }

    pub fn of_upgrade(own: OwnChanges) -> ChangeScope {
        ChangeScope {
            is_upgrade: true,
            is_installed: true,
            own,
            ..ChangeScope::default()
        }
    }

    /// Finds the CHECKs, foreign keys and new non-unique indexes whose creation would scan a large
    /// table, and marks them to be skipped or added as NOT VALID.
    pub fn postpone_scans(
        &mut self,
        schema: &str,
        expected: &SchemaDescription,
        found: &SchemaDescription,
    ) {
        self.avoids_scans = true;

        let mut costly = self.differences(expected, found);
        costly.retain(|difference| {
            let definition = difference.expected.as_deref().unwrap_or_default();
            match difference.key.kind {
                ObjectKind::Index => {
                    difference.actual.is_none() && definition.starts_with("CREATE INDEX")
                }
                ObjectKind::Constraint if !definition.ends_with(" NOT VALID") => {
                    definition.starts_with("CHECK") || definition.starts_with("FOREIGN KEY")
                }
                _ => false,
            }
        });

        let tables: Vec<_> = costly.iter().map(|one| one.key.relation.clone()).collect();
        let large = query::values::<String>(LARGE_TABLES, &[schema.into(), tables.into()]);
        for Difference { key, .. } in costly {
            if !large.contains(&key.relation) {
                continue;
            }
            if key.kind == ObjectKind::Index {
                self.unbuilt.insert(key);
            } else {
                self.unvalidated.push(key);
            }
        }
    }

    /// Returns the differences to repair now. An upgrade excludes the owner's changes and
    /// additions, and the postponed indexes.
    pub fn differences(
        &self,
        expected: &SchemaDescription,
        found: &SchemaDescription,
    ) -> Vec<Difference> {
        let mut differences = compare(expected, found);
        differences.retain(|Difference { key, what, .. }| {
            !(self.own.kept.contains(key)
                || self.unbuilt.contains(key)
                || self.built_last.contains(key)
                || self.is_upgrade && *what == Deviation::Extra)
        });
        differences
    }

    /// Returns the objects that the previous definition had and `expected` lacks, as candidates to
    /// drop. An old index stays if a new index on its table was skipped, since queries may need it.
    pub fn obsolete(&self, schema: &str, expected: &SchemaDescription) -> Vec<(FactKey, String)> {
        let mut facts = objects(schema, ObjectOrigin::Module)
            .without(expected)
            .facts;
        facts.retain(|(key, _)| match key.kind {
            ObjectKind::Index => !self.unbuilt.iter().any(|new| new.relation == key.relation),
            kind => kind != ObjectKind::UsefulIndex,
        });
        facts
    }

    /// Returns false if a conflict or warning about the object must be ignored. An upgrade is not
    /// stopped by a change of the owner that it preserves, such as another column type, nor by a
    /// missing function in `auth`, such as `auth.jwt()`.
    pub fn reports_on(&self, object: &FactKey) -> bool {
        !(self.own.kept.contains(object) || self.is_upgrade && object.name.starts_with("auth."))
    }

    pub fn is_unvalidated(&self, constraint: &FactKey) -> bool {
        self.unvalidated.contains(constraint)
    }

    /// Returns the definition to store in `community_state`. Skipped indexes get the kind
    /// `useful index`, so that `status()` recommends them and `verify_module()` ignores them.
    pub fn recorded(&self, mut expected: SchemaDescription) -> SchemaDescription {
        for (key, _) in &mut expected.facts {
            if self.unbuilt.contains(key) {
                key.kind = ObjectKind::UsefulIndex;
            }
        }
        expected
    }

    pub fn queue_validations(&self, schema: &str) {
        for key in &self.unvalidated {
            let table = quote_ident(&key.relation);
            let name = quote_ident(&key.name);
            let statement = format!("ALTER TABLE {table} VALIDATE CONSTRAINT {name}");
            catch_up::queue(schema, &validation_step(key), &statement);
        }
    }
}

/// Returns the name under which a constraint's validation is queued in `community_state.catch_up`.
pub fn validation_step(constraint: &FactKey) -> String {
    format!("Validates {constraint}.")
}
