//! Describes the protection of a table.

use super::spec::Protection;
use crate::attachment::kind::{Engine, Kind};
use crate::attachment::names::Names;
use crate::attachment::problem::Check;
use crate::attachment::table::Table;
use crate::attachment::trigger::Definition;

const FUNCTION: &str = "protect_row";

impl Kind for Protection {
    fn engine() -> &'static Engine {
        static ENGINE: Engine = Engine::of::<Protection>("protection", &[FUNCTION]);
        &ENGINE
    }

    /// Row triggers fire in the order of their names: these come before all in lower case.
    fn triggers(&self) -> Vec<Definition> {
        let mut triggers = Vec::new();
        let mut add = |name, events| triggers.push(Definition::per_row(name, events, FUNCTION));
        if self.columns().next().is_some() {
            add("_protect_columns", "BEFORE INSERT OR UPDATE");
        }
        if !self.initial.is_empty() || !self.functions.is_empty() {
            add("_protect_initial", "AFTER INSERT");
        }
        triggers
    }

    fn names(&mut self, names: &mut Names) {
        names.marked(&mut self.maintained);
        names.marked(&mut self.immutable);
        names.marked(&mut self.server);
        names.marked(&mut self.initial);
        names.marked_keys(&mut self.functions);
    }

    /// A column of any type can be protected. PostgreSQL itself protects a generated one.
    fn problems(&self, _check: &mut Check) -> Option<()> {
        Some(())
    }

    fn undo(&self, table: &Table) -> String {
        format!("unprotect_columns({})", table.literal())
    }
}
