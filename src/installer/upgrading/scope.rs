//! Limits what an upgrade changes. It leaves the owner's changes alone, and reads no large table.

use super::catch_up;
use super::own_changes::OwnChanges;
use crate::installer::compare::describe::{FactKey, SchemaDescription};
use crate::installer::compare::difference::{Deviation, Difference, compare};
use crate::installer::compare::kind::ObjectKind;
use crate::installer::registry::{ObjectOrigin, objects};
use crate::pg::catalog::quote_ident;
use crate::pg::query;
use std::collections::HashSet;

/// Reading a table of up to 256 kB takes no longer than changing its definition.
/// OFFSET keeps the planner from measuring, and so locking, a table of the same name in another schema.
const LARGE_TABLES: &str = "
SELECT relname::text FROM (
    SELECT c.oid, c.relname, c.relkind FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
    WHERE n.nspname IN ($1, $1 || '_private') AND c.relname = ANY ($2) OFFSET 0) AS c
WHERE (relkind = 'p' OR relkind = 'r' AND pg_relation_size(oid) > 256 * 1024)";

/// The default is that of an installation or repair, which may change everything.
#[derive(Default)]
pub struct ChangeScope {
    pub is_upgrade: bool,
    /// The work must not grow with the data. Steps of releases before 0.4.0 did not keep to that.
    pub avoids_scans: bool,
    pub own: OwnChanges,
    /// New indexes of large tables, which `status()` recommends.
    unbuilt: HashSet<FactKey>,
    /// New indexes that are built after all modules have changed.
    pub built_last: Vec<FactKey>,
    /// New or changed constraints of large tables, which `catch_up` validates.
    unvalidated: Vec<FactKey>,
}

impl ChangeScope {
    pub fn of_upgrade(own: OwnChanges) -> ChangeScope {
        ChangeScope {
            is_upgrade: true,
            own,
            ..ChangeScope::default()
        }
    }

    /// Puts off the work that would read a large table.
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

    /// Returns the differences that may be ended.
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

    /// Returns the recorded objects that `expected` lacks. An index stays while its table waits for a new one.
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

    /// Checks whether a finding about the object counts. A function of `auth` is the owner's matter in an upgrade.
    pub fn reports_on(&self, object: &FactKey) -> bool {
        !(self.own.kept.contains(object) || self.is_upgrade && object.name.starts_with("auth."))
    }

    pub fn is_unvalidated(&self, constraint: &FactKey) -> bool {
        self.unvalidated.contains(constraint)
    }

    /// Returns the definition as the registry stores it.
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

/// Returns the name of the step that validates a constraint.
pub fn validation_step(constraint: &FactKey) -> String {
    format!("Validates {constraint}.")
}
