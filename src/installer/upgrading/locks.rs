//! Derives the table locks of an upgrade from its planned statements, so that all can be acquired
//! before the first change. A lock acquired later could deadlock with an application's request.
//!
//! The plan's *repairs* are the objects that it creates or replaces.

use crate::attachment::trigger_text::TriggerText;
use crate::engines::retention::spec::Retention;
use crate::installer::apply::change::ModuleChange;
use crate::installer::apply::comments;
use crate::installer::apply::existing::{code, scanning_feature};
use crate::installer::compare::describe::{FactKey, Touched};
use crate::installer::compare::kind::ObjectKind;
use crate::installer::compare::sql_names::{is_named_after, mentions, names_in};
use crate::installer::compare::statements::qualified;
use crate::installer::placeholders::in_schema;
use crate::installer::steps::migration;
use crate::pg::query::{self, Unpinned};
use crate::pg::trees::parser::{ParsedStatement, StatementKind};
use pgrx::pg_sys::{self, LOCKMODE, Oid};
use std::collections::{BTreeMap, BTreeSet};

const COMMENT: u32 = pg_sys::ShareUpdateExclusiveLock;
/// The lock for creating a trigger on a table, or a foreign key to it. It blocks only writers.
const ATTACH: u32 = pg_sys::ShareRowExclusiveLock;
const ALTER: u32 = pg_sys::AccessExclusiveLock;

pub fn blocks_requests(mode: LOCKMODE) -> bool {
    mode > COMMENT as LOCKMODE
}

/// The strongest lock mode that each relation needs. The module's own relations have unqualified
/// names, unlike `auth.users`.
#[derive(Default)]
pub struct Locks(BTreeMap<String, u32>);

impl Locks {
    pub fn of(schema: &str, change: &ModuleChange) -> Locks {
        let mut locks = Locks::default();
        let wanted = change.ours.index();
        let there = change.found.index();
        for key in &change.repairs {
            locks.add_object(
                key,
                if key.relation.contains('.') {
                    ATTACH
                } else {
                    ALTER
                },
            );
            if key.kind == ObjectKind::Constraint {
                locks.add_referenced(wanted.get(key).unwrap_or(&""), ATTACH);
                locks.add_referenced(there.get(key).unwrap_or(&""), ALTER);
            }
        }

        for (key, definition) in &change.obsolete {
            locks.add_object(key, ALTER);
            if key.kind == ObjectKind::Constraint {
                locks.add_referenced(definition, ALTER);
            }
        }

        for statement in &change.script.statements {
            locks.add_statement(statement, change);
        }
        for table in migration::tables(schema) {
            locks.add(&table, ALTER);
        }
        locks
    }

    /// Returns the locks for creating these indexes, which block writers but not readers.
    pub fn of_indexes(indexes: &[FactKey]) -> Locks {
        let mut locks = Locks::default();
        for key in indexes {
            locks.add_object(key, pg_sys::ShareLock);
        }
        locks
    }

    /// Looks up the OID of each relation to lock. Omits those that the upgrade has yet to create.
    pub fn resolve(&self, schema: &str) -> Vec<(Oid, LOCKMODE)> {
        let find = |(name, mode): (&String, &u32)| {
            let sql = "SELECT pg_catalog.to_regclass($1)::pg_catalog.oid";
            let relation = query::value(Unpinned(sql), &[qualified(name).into()])?;
            Some((relation, *mode as LOCKMODE))
        };
        in_schema(schema, || self.0.iter().filter_map(find).collect())
    }

    /// Returns the objects whose definitions the upgrade may change: the locked relations, unless
    /// they only get a comment, and the objects that change without a lock, such as functions.
    pub fn touched(&self, change: &ModuleChange) -> Touched {
        let keys = change
            .repairs
            .iter()
            .chain(change.obsolete.iter().map(|(key, _)| key));
        let mut names: BTreeSet<_> = keys.map(|key| key.bare_name().to_owned()).collect();
        let changed = self.0.iter().filter(|(_, mode)| **mode != COMMENT);
        names.extend(changed.map(|(name, _)| name.clone()));
        Touched::Named(Vec::from_iter(names))
    }

    fn add(&mut self, relation: &str, mode: u32) {
        let known = self.0.entry(relation.to_owned()).or_default();
        *known = mode.max(*known);
    }

    fn add_object(&mut self, key: &FactKey, mode: u32) {
        use ObjectKind::{FunctionGrant, Grant, SchemaGrant};
        if !key.relation.is_empty() && !matches!(key.kind, Grant | FunctionGrant | SchemaGrant) {
            self.add(&key.relation, mode);
        }
    }

    /// Adds the tables to which the foreign keys in `sql` refer.
    fn add_referenced(&mut self, sql: &str, mode: u32) {
        for rest in sql.split("REFERENCES ").skip(1) {
            let name = rest
                .split(['(', ' ', ',', ')', '\n'])
                .next()
                .unwrap_or_default();
            if name.starts_with("auth.") {
                self.add(name, mode);
            } else if let Some(table) = names_in(name).next() {
                self.add(table, mode);
            }
        }
    }

    fn add_statement(&mut self, statement: &ParsedStatement, change: &ModuleChange) {
        let code = code(statement);
        match &statement.kind {
            StatementKind::CreateTable { table, .. } => {
                if change
                    .repairs
                    .iter()
                    .any(|key| key.kind == ObjectKind::Table && key.relation == *table)
                {
                    self.add_referenced(code, ATTACH);
                }
            }
            StatementKind::ChangeTable(table) => {
                self.add(table, ALTER);
                self.add_referenced(code, ATTACH);
            }
            StatementKind::CreateView(name) | StatementKind::CreatePolicy { table: name, .. } => {
                self.add(name, ALTER)
            }
            // CREATE FUNCTION needs no table lock. CREATE TRIGGER is planned only if the trigger or
            // its table is a repair, and `Locks::of` has already added the table of each repair.
            StatementKind::CreateTrigger { .. } | StatementKind::CreateFunction { .. } => (),
            StatementKind::Other if code.starts_with("COMMENT ON ") => {
                let object = comments::object_of(code).unwrap_or_default();
                if !code.starts_with("COMMENT ON FUNCTION ") {
                    self.add(object.split('.').next().unwrap_or_default(), COMMENT);
                }
            }
            StatementKind::Other if code.starts_with("GRANT ") => (),
            StatementKind::Call | StatementKind::Other => self.add_named(code, change),
        }
    }

    /// Adds ACCESS EXCLUSIVE locks on the module's relations that a statement mentions. A call such
    /// as `create_audit_log('audit_logs')` can also change internal tables like `audit_logs_seal`,
    /// and triggers whose argument mentions the relation, so their tables are locked too.
    fn add_named(&mut self, code: &str, change: &ModuleChange) {
        let facts = &change.ours.facts;
        let relations = facts
            .iter()
            .filter(|(key, _)| matches!(key.kind, ObjectKind::Table | ObjectKind::View));
        let relations: Vec<_> = relations.map(|(key, _)| key.relation.as_str()).collect();
        let named: BTreeSet<_> = names_in(code)
            .filter(|name| relations.contains(name))
            .collect();
        named.iter().for_each(|name| self.add(name, ALTER));

        // `create_retention_policy()` also repairs the table that logs the policy's runs, which the
        // call need not mention. Read its name from the policy's trigger, and lock it too. A call
        // that leaves no trigger, because its policy is dropped again, does mention the log.
        if code.contains("community_core.create_retention_policy(") {
            let triggers = change.ours.of_kind(ObjectKind::Trigger);
            let own = triggers.filter(|(key, _)| named.contains(key.relation.as_str()));
            let policies =
                own.filter_map(|(_, text)| TriggerText::parse(text)?.spec::<Retention>());
            let mut logs: Vec<_> = policies.map(|policy| policy.log).collect();
            let is_log = |name: &String| code.contains(&format!("log => '{name}'"));
            logs.extend(named.iter().map(ToString::to_string).filter(is_log));

            for log in logs {
                let beside = relations.iter().filter(|one| is_named_after(one, &log));
                beside.for_each(|one| self.add(one, ALTER));
            }
        }

        if scanning_feature(code).is_none() {
            return;
        }
        for name in named {
            let beside = relations.iter().filter(|one| is_named_after(one, name));
            beside.for_each(|one| self.add(one, ALTER));
            for (key, trigger) in change.ours.of_kind(ObjectKind::Trigger) {
                if TriggerText::parse(trigger).is_some_and(|call| mentions(call.literal, name)) {
                    self.add(&key.relation, ALTER);
                }
            }
        }
    }
}
