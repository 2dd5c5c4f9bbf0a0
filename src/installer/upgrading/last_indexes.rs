//! Builds new non-unique indexes of small tables at the very end of `upgrade_modules()`, if nothing
//! else in it blocks the application. Writers then wait only for the indexes, and not for the whole
//! upgrade.

use super::locks::Locks;
use crate::installer::apply::change::ModuleChange;
use crate::installer::compare::describe::FactKey;
use crate::installer::compare::kind::ObjectKind;
use crate::installer::placeholders::in_schema;
use crate::installer::registry::run;
use pgrx::pg_sys::{LOCKMODE, Oid};

pub struct LastIndexes {
    schema: String,
    pub keys: Vec<FactKey>,
    statements: Vec<String>,
    pub locks: Vec<(Oid, LOCKMODE)>,
}

impl LastIndexes {
    /// Finds the new non-unique indexes on tables that the upgrade does not change otherwise.
    pub fn of(schema: &str, change: &ModuleChange) -> LastIndexes {
        let statement = |key: &FactKey| {
            let is_new = key.kind == ObjectKind::Index && change.found.get(key).is_none();
            let definition = change.ours.get(key).unwrap_or_default();
            (is_new && definition.starts_with("CREATE INDEX")).then(|| definition.to_owned())
        };

        let (mut keys, mut others): (Vec<FactKey>, Vec<FactKey>) = change
            .repairs
            .iter()
            .cloned()
            .partition(|key| statement(key).is_some());
        others.extend(change.obsolete.iter().map(|(key, _)| key.clone()));
        keys.retain(|key| others.iter().all(|other| other.relation != key.relation));

        LastIndexes {
            schema: schema.to_owned(),
            statements: keys.iter().filter_map(statement).collect(),
            locks: Locks::of_indexes(&keys).resolve(schema),
            keys,
        }
    }

    pub fn has_table(&self, table: Oid) -> bool {
        self.locks.iter().any(|(locked, _)| *locked == table)
    }

    pub fn build(&self) {
        for statement in &self.statements {
            // The owner may have built the index since the upgrade was planned, which must not
            // fail.
            let statement = statement.replacen("CREATE INDEX", "CREATE INDEX IF NOT EXISTS", 1);
            in_schema(&self.schema, || run(&statement, &[]));
        }
    }
}
