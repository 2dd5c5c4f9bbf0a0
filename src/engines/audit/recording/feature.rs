//! Implements [`FeatureSpec`] for a recording: the triggers that write a table's changes to an
//! audit log. The shared code calls it to validate the triggers and to adapt them to migrations.

use super::secrets::audit_tables_call;
use super::{follow, gap, mapping};
use crate::attachment::cause::Cause;
use crate::attachment::feature::{
    CascadeAction, DdlChange, Engine, FeatureHooks, FeatureSpec, UnseenChange,
};
use crate::attachment::fix::{FixStatement, select};
use crate::attachment::literal::{document, text_array};
use crate::attachment::names::NameResolver;
use crate::attachment::problem::{ProblemCollector, ProblemLevel, are_comparable};
use crate::attachment::secrets;
use crate::attachment::stored_rules::RuleKey;
use crate::attachment::table::Table;
use crate::attachment::trigger::TriggerDefinition;
use crate::engines::audit::log::note::GapCause;
use crate::engines::audit::log::{find, insert_columns};
use crate::engines::audit::source::Source;
use crate::engines::audit::spec::Recording;
use crate::error::audit as errors;
use crate::pg::catalog::lookup::RelationName;
use crate::pg::catalog::quote_literal;
use crate::pg::catalog::unpinned::TableWrite;
use crate::pg::query::{self, Snapshot};
use crate::pg::trees::ddl_command::DdlCommand;

/// Checks whether type $1 may be castable to type $2: `pg_cast` lists the cast, or either is a
/// string, array or JSON type.
const HAS_CAST: &str = "
SELECT true FROM pg_cast WHERE (castsource, casttarget) = ($1, $2)
UNION ALL SELECT true FROM pg_type WHERE oid IN ($1, $2) AND (typcategory IN ('S', 'A') OR typname LIKE 'json%')";

impl FeatureSpec for Recording {
    fn engine() -> &'static Engine {
        static ENGINE: Engine = Engine {
            is_copied_to_partitions: true,
            acts_as_owner: true,
            options: &super::options::OPTIONS,
            ..Engine::of::<Recording>("recording", &["audit_record"])
        };
        &ENGINE
    }

    fn triggers(&self) -> Vec<TriggerDefinition> {
        TriggerDefinition::for_all_writes("audit_record")
    }

    fn resolve_names(&mut self, names: &mut NameResolver) {
        let log = names.table_in_schema(&mut self.schema, &mut self.log);
        names.column_keys(log, &mut self.mapping);
        for source in self.mapping.values_mut() {
            if let Source::Row(column) = source {
                names.own_column(column);
            }
        }

        secrets::follow(names, &mut self.accepted);
        secrets::follow(names, &mut self.secrets);
        secrets::follow(names, &mut self.settings.names);
        secrets::follow(names, &mut self.settings.values);
        // `leaked` lists columns whose excluded values reached the log. Update their names after a
        // rename, but keep the name of a dropped column, because its values are still in the log.
        for name in &mut self.leaked {
            let mut heirs = vec![name.clone()];
            secrets::follow(names, &mut heirs);
            *name = heirs.pop().unwrap_or(name.clone());
        }

        // When an excluded column is dropped or renamed, keep its old name in `absent`. If a column
        // gets that name later, the name moves back to `exclude`.
        let all = [&self.exclude[..], &self.absent].concat();
        let returned = self.absent.iter().filter(|name| names.has_known(name));
        self.exclude.extend(returned.cloned());
        names.marked_columns(&mut self.exclude);
        // Dropping the excluded column `pin` would cause a notice that a new `pin` must be excluded
        // again. Suppress it, because `absent` does that automatically.
        names.uses.dropped.clear();
        self.absent = all
            .into_iter()
            .filter(|name| !self.exclude.contains(name))
            .collect();
    }

    fn find_problems(&self, check: &mut ProblemCollector) -> Option<()> {
        let table = check.table;
        let log = Table::named(&table.name_in_schema(&self.schema, &self.log))?;
        check.expect_no_parent_table();
        if check.wants_warnings && find::is_log_or_side_table(table.oid) {
            let sentence = format!(
                "{} belongs to an audit log and is audited itself, so {} keeps copies of erased values",
                table.name, log.name
            );
            let removal = FixStatement::new(
                "to make no further copies (the existing ones stay until you prune them)",
                select(&self.detach_call(table)),
            );
            check.add(Cause::Unsuitable { sentence, removal }, ProblemLevel::Warns);
        }
        check.expect_insert_privilege(&log);
        check.expect_trigger(&log, "audit_append");
        check.expect_stored_columns(|name, _| self.copies(name));

        for field in insert_columns::fields_of(log.oid, &[]) {
            let misfit = |source| {
                mapping::misfit(&field, source, mapping::fit_without_table(&field, source))
            };
            if let Some(reason) = self.mapping.get(&field.name).and_then(misfit) {
                check.refuse(errors::wrong_mapping(&reason));
            }
        }

        for (column, source) in &self.mapping {
            let column = log.column(column)?;
            check.expect_assignable(&column);
            let Some(source) = source.column() else {
                continue;
            };
            let source = table.column(source)?;
            let types = [source.base_type.into(), column.base_type.into()];
            if source.base_type != column.base_type
                && !Snapshot::Latest.run(|| query::is_true(HAS_CAST, &types))
                && !are_comparable(&source, &column)
            {
                check.refuse(errors::wrong_mapping(&format!(
                    "column \"{}\" of {} has type {}, and \"{}\" of {} has type {}",
                    source.name,
                    source.table,
                    source.type_name,
                    column.name,
                    column.table,
                    column.type_name
                )));
            }
        }

        check.writes_log(&log, TableWrite::Insert);
        Some(())
    }

    fn detach_call(&self, table: &Table) -> String {
        format!("stop_audit_changes({})", table.literal())
    }
}

impl FeatureHooks for Recording {
    fn create_call(&self, table: &Table) -> Option<String> {
        let target = table.literal();
        let log = quote_literal(&self.label(table)?);
        let mut excluded = [&self.exclude[..], &self.absent].concat();
        excluded.retain(|name| table.column(name).is_some());

        // Suggest `audit_tables` if it has audited the whole schema, and the recording is still
        // erasable with `record = changes`. `audit_changes` would not restore `covers_schema`,
        // which makes `status()` report the schema's unaudited tables. But `audit_tables` would
        // also start to fill a log column such as `tenant_id`, which can show entries to a tenant.
        if self.covers_schema
            && self.erasable
            && self.changes_only
            && super::unfilled::unfilled_columns(table, self, &excluded).is_empty()
        {
            return Some(audit_tables_call(table, &excluded, &log));
        }

        let erasable = if self.erasable {
            ", erasable => true"
        } else if self.is_permanent {
            ", erasable => false"
        } else {
            ""
        };
        let mut call = format!(
            "audit_changes({target}, {log}, {}, exclude => {}{})",
            document(&self.mapping),
            text_array(&excluded),
            erasable
        );
        if self.changes_only {
            call += &format!("; SELECT community_core.set_option({target}, 'record', 'changes')");
        }
        Some(call)
    }

    fn label(&self, table: &Table) -> Option<String> {
        Some(table.name_in_schema(&self.schema, &self.log).to_string())
    }

    fn adapt_to_partition(&mut self, table: &Table, partition: &RelationName) {
        let schema = table.name_in_schema(&self.schema, &self.log).schema;
        self.schema = (schema != partition.schema).then_some(schema);
    }

    fn before_ddl(&self, table: &Table) {
        follow::before(table.oid);
    }

    fn before_command(&self, table: &Table, command: &DdlCommand) {
        follow::save_partition_bounds(table.oid, command);
    }

    fn after_ddl(&self, table: &Table) {
        follow::after(table.oid);
    }

    fn before_trigger_switch(&self, table: &Table, triggers: &[&str], is_on: bool) {
        let (cause, state) = if is_on {
            (GapCause::TriggersOn, "on")
        } else {
            (GapCause::TriggersOff, "off")
        };
        gap::write(
            table,
            self,
            cause,
            &format!(
                "the recording was switched {state} for {}",
                triggers.join(", ")
            ),
        );
    }

    fn follow_ddl(&self, step: &DdlChange) -> UnseenChange {
        follow::step(self, step);
        UnseenChange::Nothing
    }

    fn clean_up(&self, table: &Table) {
        follow::note_drop(table, self);
        let dropped = Recording {
            is_dropped: true,
            ..self.clone()
        };
        RuleKey::of(Self::engine(), table, self).rewrite(&dropped);
    }

    /// Disables the triggers instead of removing them when the log is dropped with CASCADE, so that
    /// `status()` reports the table. A schema tool may drop a log that it does not know.
    fn on_cascade(&self, _table: &Table) -> CascadeAction {
        CascadeAction::Suspend
    }
}
