//! Defines the triggers of `protect_columns`, and updates and checks its column lists after a
//! migration.

use super::key_check::{self, INITIAL_TRIGGER};
use super::order::{self, FIRST_TRIGGER, TRIGGER};
use super::spec::Protection;
use crate::attachment::bypass;
use crate::attachment::feature::{Engine, FeatureHooks, FeatureSpec};
use crate::attachment::literal::{document, text_array};
use crate::attachment::names::NameResolver;
use crate::attachment::problem::{ProblemCollector, ProblemLevel};
use crate::attachment::table::Table;
use crate::attachment::trigger::{self, TriggerDefinition};
use crate::pg::query::{self, Snapshot};
use crate::pg::writer;

const FUNCTION: &str = "protect_row";

/// Returns a row if some role can insert into table $1 without having its owner's privileges.
/// `service_role` and its members count only if $2 is true. Under row-level security, any policy
/// that covers INSERT is assumed to admit every role.
const HAS_CLIENT: &str = "
SELECT true FROM pg_class c, pg_roles r
WHERE c.oid = $1 AND r.rolname !~ '^pg_' AND NOT pg_has_role(r.oid, c.relowner, 'USAGE')
  AND has_any_column_privilege(r.oid, c.oid, 'INSERT')
  AND (NOT c.relrowsecurity OR r.rolbypassrls OR EXISTS (SELECT FROM pg_policy WHERE polrelid = $1 AND polcmd IN ('a', '*')))
  AND ($2 OR pg_has_role(r.oid, to_regrole('service_role'), 'USAGE') IS NOT TRUE)
LIMIT 1";

impl Protection {
    /// Checks whether a role to which the protection of `column` applies can insert into the table.
    fn has_client(&self, table: &Table, column: &String) -> bool {
        let binds_service = self.maintained.contains(column);
        let arguments = [table.oid.into(), binds_service.into()];
        Snapshot::Latest.run(|| query::is_true(HAS_CLIENT, &arguments))
    }
}

impl FeatureSpec for Protection {
    fn engine() -> &'static Engine {
        static ENGINE: Engine = Engine::of::<Protection>("protection", &[FUNCTION]);
        &ENGINE
    }

    /// The names in `dropped` count too, so that their columns are protected as soon as they return.
    fn triggers(&self) -> Vec<TriggerDefinition> {
        let all = || [Some(self), self.dropped.as_deref()].into_iter().flatten();
        let mut triggers = Vec::new();
        if all().any(|lists| lists.columns().next().is_some()) {
            let events = "BEFORE INSERT OR UPDATE";
            triggers.push(TriggerDefinition::per_row(TRIGGER, events, FUNCTION));
            let first = TriggerDefinition::per_row(FIRST_TRIGGER, events, FUNCTION);
            triggers.push(first.only_if(order::needs_first_trigger));
        }

        let after_insert = |name| TriggerDefinition::per_row(name, "AFTER INSERT", FUNCTION);
        if all().any(|lists| !lists.initial.is_empty() || !lists.functions.is_empty()) {
            triggers.push(after_insert(INITIAL_TRIGGER));
        } else if all().any(|lists| !lists.maintained.is_empty() || !lists.server.is_empty()) {
            triggers.push(after_insert(key_check::TRIGGER).only_if(key_check::has_trigger));
        }
        triggers
    }

    fn resolve_names(&mut self, names: &mut NameResolver) {
        let before = self.clone();
        for (role, list) in [
            ("maintained", &mut self.maintained),
            ("immutable", &mut self.immutable),
            ("server", &mut self.server),
            ("initial", &mut self.initial),
        ] {
            list.iter().for_each(|name| names.note_mark(name, role));
            names.marked_columns(list);
        }
        names.marked_column_keys(&mut self.functions);
        self.inherit(&before, |name| names.heirs(name));
    }

    /// Warns of a protected NOT NULL column without a default, unless it is listed in `immutable`,
    /// a BEFORE INSERT trigger may fill it, or no affected client may insert. Clients can only
    /// insert the default, so their INSERTs would fail. Never raises an error: any type can be
    /// protected, and PostgreSQL itself protects a generated column.
    fn find_problems(&self, check: &mut ProblemCollector) -> Option<()> {
        bypass::expect_covered_children::<Self>(check);
        if !check.wants_warnings {
            return Some(());
        }

        let table = check.table;
        for name in table.required_columns() {
            if self.guards_insert(&name) && self.has_client(table, &name) {
                let text = format!(
                    "column \"{name}\" of {} is NOT NULL and has no default, so a client's INSERT fails",
                    table.name
                );
                check.add_message(text, ProblemLevel::Warns);
            }
        }
        Some(())
    }

    fn detach_call(&self, table: &Table) -> String {
        format!("unprotect_columns({})", table.literal())
    }
}

impl FeatureHooks for Protection {
    fn marked_columns(&self) -> Vec<&String> {
        let dropped = self.dropped.iter().flat_map(|dropped| dropped.columns());
        self.columns().chain(dropped).collect()
    }

    /// An attached partition can bring triggers of its own.
    fn after_ddl(&self, table: &Table) {
        trigger::add_copy(
            table.oid,
            TRIGGER,
            FIRST_TRIGGER,
            order::needs_first_trigger,
        );
        if !writer::has_settings_of_dump() {
            key_check::add_trigger(table.oid);
        }
    }

    fn create_call(&self, table: &Table) -> Option<String> {
        let lists = [
            &self.maintained,
            &self.immutable,
            &self.server,
            &self.initial,
        ];
        Some(format!(
            "protect_columns({}, {}, {})",
            table.literal(),
            lists.map(text_array).join(", "),
            document(&self.functions)
        ))
    }
}
