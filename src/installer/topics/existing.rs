//! Decides which statements of the topic files have work to do in a schema that held something before.

use crate::attachment::trigger_text::TriggerText;
use crate::engines;
use crate::installer::apply::statements::qualified;
use crate::installer::compare::describe::{FactKey, SchemaDescription};
use crate::installer::compare::kind::ObjectKind;
use crate::installer::compare::sql_names::{mentions, names_in, prefixes};
use crate::installer::upgrading::scope::ChangeScope;
use crate::pg::catalog::quote_ident;
use crate::pg::trees::parser::{ParsedStatement, StatementKind};
use rustc_hash::FxHashSet;

/// Starts of the names of the functions that attach an engine. They lock the tables that they name.
const CREATE_CALLS: &[&str] = &[
    "create_",
    "audit_changes(",
    "protect_columns(",
    "declare_personal_data(",
];

/// The calls that read all rows of their tables, each with the engine whose triggers it makes.
const SCANNING_CALLS: &[(&str, &str)] = &[
    ("create_counter(", "counter"),
    ("create_sum(", "counter"),
    ("create_average(", "counter"),
    ("create_rollup(", "counter"),
    ("create_audit_log(", "audit log"),
    ("create_benchmark(", "benchmark"),
    ("create_canonical_pair(", "canonical pair"),
    ("create_mutual_choice(", "mutual choice"),
];

/// Kinds of facts that a table has beside its structure.
pub const ACCESS_AND_TRIGGERS: &[ObjectKind] = &[
    ObjectKind::Policy,
    ObjectKind::RowSecurity,
    ObjectKind::Grant,
    ObjectKind::Trigger,
    ObjectKind::TriggerState,
];

pub struct Existing<'a> {
    pub expected: &'a SchemaDescription,
    /// Facts of `expected` that are missing or changed, and within the scope.
    pub repairs: &'a [FactKey],
    pub scope: &'a ChangeScope,
}

impl Existing<'_> {
    /// Checks whether a repair concerns the table, named as SQL names it: the whole of it, or `part` of it.
    pub fn repairs_table(&self, table: &str, matches: impl Fn(&FactKey) -> bool) -> bool {
        let mut repairs = self.repairs.iter();
        repairs.any(|key| {
            (key.kind == ObjectKind::Table || matches(key)) && qualified(&key.relation) == table
        })
    }

    /// Checks whether the owner's version of some object stays.
    pub fn keeps(&self, is_meant: impl Fn(&FactKey) -> bool) -> bool {
        self.scope.own.kept.iter().any(is_meant)
    }

    /// Checks whether a statement has nothing to do.
    pub fn can_skip(&self, statement: &ParsedStatement) -> bool {
        let code = code(statement);
        match &statement.kind {
            StatementKind::CreateTable { table, .. } => {
                self.keeps(|key| key.kind == ObjectKind::Table && key.relation == *table)
                    && !self.repairs_table(&quote_ident(table), |_| true)
            }
            StatementKind::CreateView(view) => !self.repairs_table(&quote_ident(view), |key| {
                key.kind == ObjectKind::View || !self.scope.is_upgrade
            }),
            StatementKind::CreateFunction { function, .. } => {
                let mut repairs = self.repairs.iter();
                !repairs.any(|key| key.kind == ObjectKind::Function && key.bare_name() == function)
            }
            StatementKind::ChangeTable(table) => {
                // Skipping the statement loses nothing: the later comparison repairs each missing change.
                let is_structure = |key: &FactKey| !ACCESS_AND_TRIGGERS.contains(&key.kind);
                let is_safe = !self.scope.avoids_scans
                    && !self.keeps(|key| key.relation == *table && is_structure(key));
                !self.repairs_table(&quote_ident(table), |key| is_safe && is_structure(key))
            }
            StatementKind::CreatePolicy { policy, table } => !self
                .repairs_table(&quote_ident(table), |key| {
                    key.kind == ObjectKind::Policy && key.name == *policy
                }),
            StatementKind::CreateTrigger { trigger, table } => !self.repairs_table(table, |key| {
                matches!(key.kind, ObjectKind::Trigger | ObjectKind::TriggerState)
                    && key.name == *trigger
            }),
            StatementKind::Call
                if self.scope.avoids_scans && scanning_feature(code) == Some("counter") =>
            {
                !self.creates_table_of(code)
            }
            StatementKind::Call if CREATE_CALLS.iter().any(|function| calls(code, function)) => {
                let names = FxHashSet::from_iter(names_in(code));
                !self
                    .repairs
                    .iter()
                    .any(|key| self.may_repair(code, &names, key))
            }
            StatementKind::Call if calls(code, "") && !calls(code, "publish_realtime(") => false,
            StatementKind::Other if code.starts_with("GRANT ") => {
                let is_named = |key: &FactKey| mentions(code, key.bare_name());
                self.keeps(|key| {
                    matches!(key.kind, ObjectKind::Grant | ObjectKind::FunctionGrant)
                        && is_named(key)
                }) || self.scope.is_upgrade && !self.repairs.iter().any(is_named)
            }
            StatementKind::Other if code.starts_with("CREATE TYPE ") => !self
                .repairs
                .iter()
                .any(|key| key.kind == ObjectKind::EnumType),
            StatementKind::Other if !code.starts_with("UPDATE ") && !code.starts_with("DO ") => {
                false
            }
            // These fill, prepare and publish tables that the module adopts or creates.
            StatementKind::Call | StatementKind::Other => {
                self.scope.avoids_scans && !self.creates_table_of(code)
            }
        }
    }

    fn creates_table_of(&self, code: &str) -> bool {
        let mut repairs = self.repairs.iter();
        repairs.any(|key| key.kind == ObjectKind::Table && mentions(code, &key.relation))
    }

    /// Checks whether attaching an engine again may repair the object. An engine makes triggers, views and side tables, and
    /// fills columns that the call names. A description does not contain `k` and `band` of a benchmark: if they alone change,
    /// the benchmark needs another name.
    fn may_repair(&self, call: &str, names: &FxHashSet<&str>, key: &FactKey) -> bool {
        let is_named = || prefixes(&key.relation).any(|prefix| names.contains(prefix));
        match key.kind {
            ObjectKind::Trigger | ObjectKind::TriggerState => {
                is_named() && !self.is_of_other_feature(call, key)
            }
            ObjectKind::Table | ObjectKind::View | ObjectKind::RowSecurity => is_named(),
            ObjectKind::Column => names.contains(key.name.as_str()) && call.contains(&key.relation),
            _ => false,
        }
    }

    /// Checks whether the call would read its tables for a trigger that it does not make.
    fn is_of_other_feature(&self, call: &str, trigger: &FactKey) -> bool {
        let Some(engine) = scanning_feature(call) else {
            return false;
        };
        let definition = self.expected.get(&trigger.as_kind(ObjectKind::Trigger));
        match definition
            .and_then(TriggerText::parse)
            .map(|call| call.function)
        {
            None | Some("update_updated_at_column") => true,
            Some(function) => {
                let mut others = engines::all()
                    .into_iter()
                    .filter(|other| other.name != engine);
                others.any(|other| other.functions.contains(&function))
            }
        }
    }
}

pub fn scanning_feature(call: &str) -> Option<&'static str> {
    SCANNING_CALLS
        .iter()
        .find(|(function, _)| calls(call, function))
        .map(|(_, engine)| *engine)
}

fn calls(code: &str, function: &str) -> bool {
    code.contains(&format!("community_core.{function}"))
}

/// Returns the statement without the comment lines before it.
pub fn code(statement: &ParsedStatement) -> &str {
    let mut code = statement.text.as_str();
    while code.starts_with("--") {
        code = code
            .split_once('\n')
            .map_or("", |(_, rest)| rest.trim_start());
    }
    code
}
