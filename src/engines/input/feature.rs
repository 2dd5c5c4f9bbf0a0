//! Defines the three triggers of `create_value_rules`, and updates and checks their arguments after
//! a migration. [`ValueRules`] normalizes values, [`Sentences`] has error messages for CHECK
//! constraints, and [`Quota`] limits a member's inserts. Triggers fire in name order.

use super::rule::ValueRule;
use super::spec::{Quota, Sentences, ValueRules};
use crate::attachment::bypass;
use crate::attachment::feature::{Engine, FeatureHooks, FeatureSpec};
use crate::attachment::literal::{document, nullable};
use crate::attachment::names::NameResolver;
use crate::attachment::problem::ProblemCollector;
use crate::attachment::stored_rules::definitions;
use crate::attachment::table::Table;
use crate::attachment::trigger::TriggerDefinition;
use crate::error::input as errors;
use crate::pg::rows::value::TypeFamily;
use std::collections::BTreeMap;

const NAME: &str = "value rules";
const WRITES: &str = "BEFORE INSERT OR UPDATE";

/// Fires after `_protect_columns`, and before triggers whose names begin with a lowercase letter,
/// which therefore see normalized values.
const VALUES_TRIGGER: &str = "_protect_values";
/// The prefix `zz` lets other BEFORE triggers fill in columns before the constraints are tested.
const SENTENCES_TRIGGER: &str = "zz_explain_checks";
/// The prefix `zz` makes an INSERT lock the member's row in `quota_usage` after the rollup triggers
/// have locked their parent rows.
const QUOTA_TRIGGER: &str = "zz_count_quota";

fn detach_call(table: &Table) -> String {
    format!("drop_value_rules({})", table.literal())
}

impl FeatureSpec for ValueRules {
    fn engine() -> &'static Engine {
        static ENGINE: Engine = Engine::of::<ValueRules>(NAME, &["apply_value_rules"]);
        &ENGINE
    }

    fn triggers(&self) -> Vec<TriggerDefinition> {
        if self.columns.is_empty() && self.absent.is_empty() {
            return Vec::new();
        }
        vec![TriggerDefinition::per_row(
            VALUES_TRIGGER,
            WRITES,
            "apply_value_rules",
        )]
    }

    fn resolve_names(&mut self, names: &mut NameResolver) {
        let mut former = std::mem::take(&mut self.absent);
        former.extend(self.columns.clone());
        names.marked_column_keys(&mut self.columns);
        for (name, rule) in former {
            for heir in names.heirs(&name) {
                self.columns.entry(heir).or_insert(rule.clone());
            }
            if !self.columns.contains_key(&name) {
                self.absent.insert(name, rule);
            }
        }
    }

    fn find_problems(&self, check: &mut ProblemCollector) -> Option<()> {
        bypass::expect_covered_children::<Self>(check);
        for (name, rule) in &self.columns {
            let column = check.table.column(name)?;
            if !ValueRule::read(rule)?.fits(TypeFamily::of(column.base_type)) {
                check.refuse(errors::wrong_type(name, rule));
            } else if column.is_generated {
                check.refuse_unless_repair(errors::generated(name, &column.table));
            }
        }
        Some(())
    }

    fn detach_call(&self, table: &Table) -> String {
        detach_call(table)
    }
}

impl FeatureHooks for ValueRules {
    fn marked_columns(&self) -> Vec<&String> {
        let former = self.absent.keys().chain(&self.dropped);
        self.columns.keys().chain(former).collect()
    }

    fn create_call(&self, table: &Table) -> Option<String> {
        Some(create_call(table))
    }

    fn label(&self, _table: &Table) -> Option<String> {
        Some(VALUES_TRIGGER.to_owned())
    }
}

impl FeatureSpec for Sentences {
    fn engine() -> &'static Engine {
        static ENGINE: Engine = Engine::of::<Sentences>(NAME, &["explain_checks"]);
        &ENGINE
    }

    fn triggers(&self) -> Vec<TriggerDefinition> {
        vec![TriggerDefinition::per_row(
            SENTENCES_TRIGGER,
            WRITES,
            "explain_checks",
        )]
    }

    fn resolve_names(&mut self, names: &mut NameResolver) {
        names.marked_column_keys(&mut self.columns);
        // A column's constraints are dropped with it, so its messages need no notice.
        names.uses.dropped.clear();
    }

    /// Reports nothing. The application may drop a constraint, whose message is then unused.
    fn find_problems(&self, _check: &mut ProblemCollector) -> Option<()> {
        Some(())
    }

    fn detach_call(&self, table: &Table) -> String {
        detach_call(table)
    }
}

impl FeatureHooks for Sentences {
    fn create_call(&self, table: &Table) -> Option<String> {
        Some(create_call(table))
    }

    fn label(&self, _table: &Table) -> Option<String> {
        Some(SENTENCES_TRIGGER.to_owned())
    }
}

impl FeatureSpec for Quota {
    fn engine() -> &'static Engine {
        static ENGINE: Engine = Engine::of::<Quota>(NAME, &["count_quota"]);
        &ENGINE
    }

    fn triggers(&self) -> Vec<TriggerDefinition> {
        let trigger =
            TriggerDefinition::per_statement(QUOTA_TRIGGER, "AFTER INSERT", "count_quota");
        vec![trigger.referencing("NEW TABLE AS new_rows")]
    }

    fn resolve_names(&mut self, _names: &mut NameResolver) {}

    fn find_problems(&self, check: &mut ProblemCollector) -> Option<()> {
        if Quota::usage_table(check.table).is_none() {
            check.refuse(errors::no_quota_usage(&check.table.name.to_string()));
        }
        Some(())
    }

    fn detach_call(&self, table: &Table) -> String {
        detach_call(table)
    }
}

impl FeatureHooks for Quota {
    fn create_call(&self, table: &Table) -> Option<String> {
        Some(create_call(table))
    }

    fn label(&self, _table: &Table) -> Option<String> {
        Some(QUOTA_TRIGGER.to_owned())
    }
}

/// Returns the call of `create_value_rules` that restores a table's lost triggers. It combines the
/// arguments that `community_state.rule` stores for each of the three.
fn create_call(table: &Table) -> String {
    let rules = definitions::<ValueRules>(&table.name).into_iter().next();
    let sentences = definitions::<Sentences>(&table.name).into_iter().next();
    let quotas = definitions::<Quota>(&table.name);

    let mut checks = BTreeMap::new();
    for (column, requirements) in sentences.unwrap_or_default().columns {
        for (constraint, requirement) in requirements {
            checks.insert(constraint, format!("{column} {requirement}"));
        }
    }

    format!(
        "create_value_rules({}, {}, {}, {})",
        table.literal(),
        document(&rules.unwrap_or_default().columns),
        document(&checks),
        nullable(quotas.first().map(|one| &one.quota))
    )
}
