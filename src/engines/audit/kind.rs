//! Describes audit logs and recordings.

use super::follow;
use super::spec::{AuditLog, Recording};
use crate::attachment::kind::{Engine, Kind, Loss};
use crate::attachment::names::Names;
use crate::attachment::problem::{Check, are_comparable};
use crate::attachment::table::Table;
use crate::attachment::trigger::Definition;
use crate::error::audit as errors;
use crate::pg::catalog::latest;
use crate::pg::lookup::Name;
use crate::pg::unpinned::Write;

impl Kind for AuditLog {
    fn engine() -> &'static Engine {
        static ENGINE: Engine = Engine::of::<AuditLog>(
            "audit log",
            &["audit_append", "audit_append_only", "audit_time"],
        );
        &ENGINE
    }

    fn triggers(&self) -> Vec<Definition> {
        let per_statement = |name, events| Definition::per_statement(name, events, name);
        let mut triggers = vec![
            per_statement("audit_append", "AFTER INSERT").referencing("NEW TABLE AS entries"),
            per_statement("audit_append_only", "BEFORE DELETE OR UPDATE OR TRUNCATE"),
        ];
        if !self.times.is_empty() {
            triggers.push(Definition::per_row(
                "audit_time",
                "BEFORE INSERT",
                "audit_time",
            ));
        }
        triggers
    }

    fn names(&mut self, names: &mut Names) {
        names.side_tables(&self.side_tables);
    }

    fn problems(&self, check: &mut Check) -> Option<()> {
        let log = check.table;
        if log.is_part() || log.inherits() {
            check.refuse(errors::wrong_table(&log.name.to_string(), "inherits"));
        }
        let sides = self.side_tables.iter();
        let sides = Vec::from_iter(sides.filter_map(|side| Table::named(&log.beside(&None, side))));
        for table in [log].into_iter().chain(&sides) {
            if !table.survives_a_crash() {
                check.refuse(errors::wrong_table(
                    &table.name.to_string(),
                    "does not survive a crash",
                ));
            }
        }
        for side in &sides {
            check.has_trigger(side, "audit_protect");
        }
        Some(())
    }

    fn undo(&self, table: &Table) -> String {
        format!("drop_audit_log({})", table.literal())
    }

    fn side_tables(&self) -> &[String] {
        &self.side_tables
    }

    fn before_ddl(&self, table: &Table) {
        follow::before(table.oid);
    }

    fn after_ddl(&self, table: &Table) {
        follow::after(table.oid);
    }
}

const HAS_CAST: &str = "
SELECT true FROM pg_cast WHERE (castsource, casttarget) = ($1, $2)
UNION ALL SELECT true FROM pg_type WHERE oid IN ($1, $2) AND (typcategory IN ('S', 'A') OR typname LIKE 'json%')";

impl Kind for Recording {
    fn engine() -> &'static Engine {
        static ENGINE: Engine = Engine {
            is_copied: true,
            acts_as_owner: true,
            ..Engine::of::<Recording>("recording", &["audit_record"])
        };
        &ENGINE
    }

    fn triggers(&self) -> Vec<Definition> {
        Definition::for_all_writes("audit_record")
    }

    fn names(&mut self, names: &mut Names) {
        let log = names.beside(&mut self.schema, &mut self.log);
        names.keys(log, &mut self.mapping);
        for source in self.mapping.values_mut() {
            if let Some(mut column) = source.strip_prefix("row.").map(str::to_owned) {
                names.own_column(&mut column);
                *source = format!("row.{column}");
            }
        }
        // An excluded name waits in `absent` while no column has it.
        let all = [&self.exclude[..], &self.absent].concat();
        let returned = self.absent.iter().filter(|name| names.has_known(name));
        self.exclude.extend(returned.cloned());
        names.marked(&mut self.exclude);
        self.absent = Vec::from_iter(all.into_iter().filter(|name| !self.exclude.contains(name)));
    }

    fn problems(&self, check: &mut Check) -> Option<()> {
        let table = check.table;
        let log = Table::named(&table.beside(&self.schema, &self.log))?;
        check.stands_alone();
        check.may_insert(&log);
        check.has_trigger(&log, "audit_append");
        let has_image = self
            .mapping
            .values()
            .any(|source| super::recording::is_image(source));
        check.are_stored(|name, _| {
            let is_copied = self
                .mapping
                .values()
                .any(|source| source.strip_prefix("row.") == Some(name));
            is_copied || has_image && !self.exclude.iter().any(|excluded| excluded == name)
        });
        for (column, source) in &self.mapping {
            let column = log.column(column)?;
            check.is_assignable(&column);
            let Some(source) = source.strip_prefix("row.") else {
                continue;
            };
            let source = table.column(source)?;
            let types = [source.base_type.into(), column.base_type.into()];
            if source.base_type != column.base_type
                && latest::<bool>(HAS_CAST, &types).is_empty()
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
        check.writes(&log, Write::Insert);
        Some(())
    }

    fn undo(&self, table: &Table) -> String {
        format!("stop_audit_changes({})", table.literal())
    }

    fn label(&self, table: &Table) -> Option<String> {
        Some(table.beside(&self.schema, &self.log).to_string())
    }

    fn adapt_to_partition(&mut self, table: &Table, partition: &Name) {
        let schema = table.beside(&self.schema, &self.log).schema;
        self.schema = (schema != partition.schema).then_some(schema);
    }

    fn before_ddl(&self, table: &Table) {
        follow::before(table.oid);
    }

    fn after_ddl(&self, table: &Table) {
        follow::after(table.oid);
    }

    /// A schema tool drops a log that it does not know. The recording must not end unnoticed because of that.
    fn on_loss(&self, _table: &Table) -> Loss {
        Loss::Suspend
    }
}
