//! Decides which statements of a module's SQL files have work to do in a schema that already has
//! objects. Skipping the others avoids their locks and table scans.
//!
//! A *repair* is an object that is missing or differs from the module's definition. If the only
//! repair is the policy `community_posts_insert_own`, its CREATE POLICY runs, but no CREATE INDEX
//! does. A *create call* configures a feature on a table, such as `create_rollup()`.

use crate::attachment::trigger_text::TriggerText;
use crate::engines;
use crate::installer::compare::describe::{FactKey, SchemaDescription};
use crate::installer::compare::kind::ObjectKind;
use crate::installer::compare::sql_names::{mentions, names_in, prefixes};
use crate::installer::compare::statements::qualified;
use crate::installer::steps::scope::ChangeScope;
use crate::pg::catalog::quote_ident;
use crate::pg::trees::parser::{ParsedStatement, StatementKind};
use rustc_hash::FxHashSet;

/// The prefixes by which create calls are recognized. They lock the tables in their arguments, so
/// they run only if a repair needs them.
const CREATE_CALLS: &[&str] = &[
    "create_",
    "audit_changes(",
    "protect_columns(",
    "declare_personal_data(",
];

/// The create calls that scan whole tables, each with the name of its feature.
const SCANNING_CALLS: &[(&str, &str)] = &[
    ("create_rollup(", "counter"),
    ("create_audit_log(", "audit log"),
    ("create_benchmark(", "benchmark"),
    ("create_canonical_pair(", "canonical pair"),
    ("create_mutual_choice(", "mutual choice"),
];

/// The kinds of objects that control access to a table or react to its writes, as opposed to its
/// structure, such as columns and indexes.
pub const ACCESS_AND_TRIGGERS: &[ObjectKind] = &[
    ObjectKind::Policy,
    ObjectKind::RowSecurity,
    ObjectKind::Grant,
    ObjectKind::Trigger,
    ObjectKind::TriggerState,
];

pub struct Existing<'a> {
    pub expected: &'a SchemaDescription,
    /// The module's objects that are missing or different. An upgrade excludes those that it leaves
    /// alone, such as a policy that the owner dropped.
    pub repairs: &'a [FactKey],
    pub scope: &'a ChangeScope,
}

impl Existing<'_> {
    /// Checks whether the table itself is a repair, or one of its objects for which `matches` is
    /// true. `table` must be quoted as in SQL.
    pub fn repairs_table(&self, table: &str, matches: impl Fn(&FactKey) -> bool) -> bool {
        let mut repairs = self.repairs.iter();
        repairs.any(|key| {
            (key.kind == ObjectKind::Table || matches(key)) && qualified(&key.relation) == table
        })
    }

    /// Checks whether `is_meant` matches an object that the owner has changed or dropped, and that
    /// the upgrade must leave that way.
    pub fn keeps(&self, is_meant: impl Fn(&FactKey) -> bool) -> bool {
        self.scope.own.kept.iter().any(is_meant)
    }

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
                // Skip an ALTER TABLE or CREATE INDEX on an existing table if the upgrade must
                // avoid scans, or must keep the owner's changes to the table's structure. The
                // constraints and indexes among the repairs are then added one by one, after the
                // module's statements.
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
            // A counter's create call recounts its tables, so an upgrade runs it only if one of
            // them is new. `rollup_triggers` updates the other counters.
            StatementKind::Call
                if self.scope.avoids_scans && scanning_feature(code) == Some("counter") =>
            {
                !self.creates_table_of(code)
            }
            // An unprotected rollup may hold imported values, such as a customer's
            // `last_purchase_date`, which this call would overwrite.
            StatementKind::Call
                if self.scope.is_installed
                    && calls(code, "create_rollup(")
                    && code.contains("protect => false") =>
            {
                !self.creates_table_of(code)
            }
            // An upgrade changes no stored value, even if it replaces these triggers.
            StatementKind::Call if mentions(code, "advance_purchase_dates") => {
                self.scope.is_upgrade
                    || !self
                        .repairs_table("revenue", |key| key.name.starts_with("maintain_counter"))
            }
            // The call would replace the owner's own audit triggers until they are restored, and
            // meanwhile warn that the owner's exclusions have ended.
            StatementKind::Call
                if calls(code, "audit_changes(")
                    && self.keeps(|key| {
                        key.name.starts_with("audit_record") && mentions(code, &key.relation)
                    }) =>
            {
                true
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
            // UPDATE, DO and the remaining SELECTs fill or prepare tables, or add them to a
            // publication. An upgrade that avoids scans runs them only if they mention a table that
            // it creates.
            StatementKind::Call | StatementKind::Other => {
                self.scope.avoids_scans && !self.creates_table_of(code)
            }
        }
    }

    fn creates_table_of(&self, code: &str) -> bool {
        let mut repairs = self.repairs.iter();
        repairs.any(|key| key.kind == ObjectKind::Table && mentions(code, &key.relation))
    }

    /// Checks whether repeating the create call, whose words are `names`, may repair the object
    /// `key`. A call creates triggers, views and internal tables, and fills the columns in its
    /// arguments.
    ///
    /// The arguments `k` and `band` of `create_benchmark()` appear in no compared object. A release
    /// that changes only them causes no repair, and must give the benchmark another name.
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

    /// Checks whether `call` would scan its tables in vain, because it does not create `trigger`.
    /// For example, `create_rollup()` cannot repair an audit trigger on the same table.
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
