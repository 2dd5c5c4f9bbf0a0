//! Describes an entry of the map of personal data.

use super::spec::{Entry, Holds};
use crate::attachment::kind::{Engine, Kind};
use crate::attachment::names::Names;
use crate::attachment::problem::{Check, Level};
use crate::attachment::table::Table;
use crate::attachment::trigger::Definition;
use crate::pg::catalog::{latest, quote_literal};
use pgrx::pg_sys::{self, Oid};

const FUNCTION: &str = "personal_data_entry";

const PERSON_IDS: [Oid; 4] = [
    pg_sys::UUIDOID,
    pg_sys::UUIDARRAYOID,
    pg_sys::TEXTOID,
    pg_sys::VARCHAROID,
];

const REFERENCED: &str = "
SELECT confrelid FROM pg_constraint WHERE conrelid = $1 AND conkey = ARRAY[$2] AND contype = 'f' AND conparentid = 0";

impl Kind for Entry {
    fn engine() -> &'static Engine {
        static ENGINE: Engine = Engine {
            is_labelled: true,
            ..Engine::of::<Entry>("personal data", &[FUNCTION])
        };
        &ENGINE
    }

    fn triggers(&self) -> Vec<Definition> {
        vec![Definition::per_statement(
            &self.trigger,
            "BEFORE TRUNCATE",
            FUNCTION,
        )]
    }

    fn read_name(&mut self, trigger: &str) {
        trigger.clone_into(&mut self.trigger);
    }

    fn names(&mut self, names: &mut Names) {
        names.marked_keys(&mut self.columns);
        if let Some(condition) = &mut self.condition {
            names.expression(condition);
        }
    }

    fn problems(&self, check: &mut Check) -> Option<()> {
        let key = check.table.column(&self.key()).filter(|_| self.exported)?;
        let (table, title) = (
            check.table,
            format!("column \"{}\" of {}", key.name, key.table),
        );
        match self.holds {
            Holds::Person if !PERSON_IDS.contains(&key.base_type) => {
                let text = format!("{title} has the unsupported type {}", key.type_name);
                check.note(text, Level::Tolerated);
            }
            // These refuse no migration, because `pg_restore --clean` drops foreign keys before triggers.
            Holds::Parent => match latest(REFERENCED, &[table.oid.into(), key.number.into()]).pop()
            {
                None => check.note(format!("{title} has no foreign key"), Level::Warns),
                Some(parent) => {
                    let parent = Table::of(parent).filter(|parent| parent.owner != table.owner)?;
                    let text = format!("{} and {} have different owners", table.name, parent.name);
                    check.note(text, Level::Warns);
                }
            },
            _ => (),
        }
        Some(())
    }

    fn undo(&self, table: &Table) -> String {
        let key = quote_literal(&self.key());
        format!("undeclare_personal_data({}, {key})", table.literal())
    }

    fn label(&self, _table: &Table) -> Option<String> {
        Some(self.key()).filter(|key| !key.is_empty())
    }
}
