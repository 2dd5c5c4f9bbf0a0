//! Describes an audit log's triggers and requirements to the code that all features share. A log's
//! side tables, `<log>_seal` and `<log>_head`, store its hash chains.

use super::log::find::PROTECT;
use super::log::options::{self, OPTIONS};
use super::log::sealing::seal;
use super::log::setup::protection::CHANGES;
use super::recording::follow_log;
use crate::attachment::feature::{Engine, FeatureHooks, FeatureSpec, RelationPattern};
use crate::attachment::literal::text_array;
use crate::attachment::names::NameResolver;
use crate::attachment::problem::ProblemCollector;
use crate::attachment::table::Table;
use crate::attachment::trigger::TriggerDefinition;
use crate::engines::audit::spec::AuditLog;
use crate::error::audit as errors;

impl AuditLog {
    /// Refuses a virtual column in `chain_by`, which the triggers would read as NULL.
    pub fn expect_stored_chain(&self, check: &mut ProblemCollector) {
        check.expect_stored_columns(|name, _| self.chain_by.iter().any(|column| column == name));
    }
}

impl FeatureSpec for AuditLog {
    fn engine() -> &'static Engine {
        static ENGINE: Engine = Engine {
            options: &OPTIONS,
            options_in_data: options::sealed,
            creates: &[
                RelationPattern("", &["table_schema", "old_record_id", "old_data"]),
                RelationPattern("", &["chain", "sequence", "entry", "digest", "hash"]),
                RelationPattern("", &["chain", "size", "hash"]),
            ],
            ..Engine::of::<AuditLog>(
                "audit log",
                &["audit_append", "audit_append_only", "audit_time"],
            )
        };
        &ENGINE
    }

    fn triggers(&self) -> Vec<TriggerDefinition> {
        let per_statement = |name, events| TriggerDefinition::per_statement(name, events, name);
        let mut triggers = vec![
            per_statement("audit_append", "AFTER INSERT").referencing("NEW TABLE AS entries"),
            per_statement("audit_append_only", CHANGES),
        ];
        if !self.times.is_empty() {
            triggers.push(TriggerDefinition::per_row(
                "audit_time",
                "BEFORE INSERT",
                "audit_time",
            ));
        }
        triggers
    }

    fn resolve_names(&mut self, names: &mut NameResolver) {
        names.side_tables(&self.side_tables);
    }

    fn find_problems(&self, check: &mut ProblemCollector) -> Option<()> {
        let log = check.table;
        if log.has_parent_table() || log.inherits() {
            check.refuse(errors::wrong_table(&log.name.to_string(), "inherits"));
        }

        self.expect_stored_chain(check);

        let sides = self.side_tables.iter();
        let sides: Vec<_> = sides
            .filter_map(|side| Table::named(&log.name_in_schema(&None, side)))
            .collect();
        for table in [log].into_iter().chain(&sides) {
            if !table.survives_a_crash() {
                check.refuse(errors::wrong_table(
                    &table.name.to_string(),
                    "does not survive a crash",
                ));
            }
        }

        for side in &sides {
            check.expect_no_other_required_columns(
                side,
                &["chain", "sequence", "digest", "hash", "size"],
            );
        }

        // Report a side table without `audit_protect`, the trigger that rejects changes to it. This
        // is skipped when a migration is checked (`wants_warnings` is false), because
        // `verify_audit` detects a replaced side table anyway.
        if check.wants_warnings {
            for side in &sides {
                check.expect_trigger(side, PROTECT);
            }
        }
        Some(())
    }

    fn detach_call(&self, table: &Table) -> String {
        format!("drop_audit_log({})", table.literal())
    }
}

impl FeatureHooks for AuditLog {
    fn create_call(&self, table: &Table) -> Option<String> {
        let lists = [&self.chain_by, &self.erasable].map(text_array).join(", ");
        Some(format!("create_audit_log({}, {lists})", table.literal()))
    }

    fn side_tables(&self) -> &[String] {
        &self.side_tables
    }

    fn before_ddl(&self, table: &Table) {
        follow_log::before(table.oid);
    }

    fn after_ddl(&self, table: &Table) {
        follow_log::after(table.oid);
        seal::follow_side_tables(table.oid);
    }
}
