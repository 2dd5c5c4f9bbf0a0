//! Reads the extension's triggers from the latest catalog, and defines new ones. Reading takes no lock.

use crate::pg::catalog::lookup::{self, Name};
use crate::pg::catalog::{self, Required, quote_ident, quote_literal};
use crate::pg::transaction::latest_snapshot;
use pgrx::datum::DatumWithOid;
use pgrx::pg_sys::Oid;

/// A trigger that calls a function of the extension with one argument.
#[derive(Clone, PartialEq)]
pub struct Trigger {
    pub oid: Oid,
    pub table: Oid,
    pub name: String,
    pub function: String,
    pub argument: String,
    /// It fires in ordinary sessions.
    pub is_enabled: bool,
    /// PostgreSQL cloned it from a row trigger of the partitioned table.
    pub is_inherited: bool,
    /// The table is a partition of a table with a trigger of the same name.
    pub has_twin_above: bool,
    /// Identifies its row in `pg_trigger`. It changes when the trigger is replaced, disabled or enabled.
    pub version: String,
}

const ON_TABLES: &str = "
SELECT t.oid, t.tgrelid, convert_to(t.tgname, 'UTF8'), f.name, t.tgargs, t.tgenabled IN ('O', 'A'), t.tgparentid <> 0,
       EXISTS (SELECT FROM pg_inherits i JOIN pg_class c ON c.oid = i.inhparent AND c.relkind = 'p'
               JOIN pg_trigger p ON (p.tgrelid, p.tgname) = (i.inhparent, t.tgname) WHERE i.inhrelid = t.tgrelid),
       concat(t.xmin, t.ctid)
FROM unnest($1) AS r (oid),
     LATERAL (SELECT xmin, ctid, * FROM pg_trigger WHERE tgrelid = r.oid AND tgnargs = 1 OFFSET 0) t,
     LATERAL (SELECT proname::text FROM pg_proc WHERE oid = t.tgfoid
              AND pronamespace = (SELECT to_regnamespace('community_core')) OFFSET 0) AS f (name)
ORDER BY t.tgrelid, t.tgname";

/// Finds the tables with a trigger of the functions $1.
const CALLING: &str = "
SELECT DISTINCT t.tgrelid FROM pg_proc f,
     LATERAL (SELECT objid FROM pg_depend WHERE refclassid = 'pg_proc'::regclass AND refobjid = f.oid
              AND classid = 'pg_trigger'::regclass OFFSET 0) d,
     LATERAL (SELECT tgrelid FROM pg_trigger WHERE oid = d.objid OFFSET 0) t
WHERE f.proname = ANY ($1::name[]) AND f.pronamespace = (SELECT to_regnamespace('community_core'))
  AND NOT (SELECT pg_is_other_temp_schema(relnamespace) FROM pg_class WHERE oid = t.tgrelid)";

/// Lists the distinct arguments of the triggers of the functions $1, each with its tables.
const ARGUMENTS: &str = "
SELECT t.tgargs, array_agg(DISTINCT t.tgrelid) FROM pg_proc f,
     LATERAL (SELECT objid FROM pg_depend WHERE refclassid = 'pg_proc'::regclass AND refobjid = f.oid
              AND classid = 'pg_trigger'::regclass OFFSET 0) d,
     LATERAL (SELECT tgrelid, tgargs FROM pg_trigger WHERE oid = d.objid AND tgparentid = 0 OFFSET 0) t
WHERE f.proname = ANY ($1::name[]) AND f.pronamespace = (SELECT to_regnamespace('community_core')) GROUP BY t.tgargs";

/// Finds those of the tables $1 that have a trigger of their own. Partitions get copies of the triggers of the functions $2.
const WITH_OWN: &str = "
SELECT r.oid FROM unnest($1) AS r (oid),
     LATERAL (SELECT ARRAY(SELECT p.tgname FROM pg_inherits i, LATERAL (SELECT tgname FROM pg_trigger WHERE tgrelid = i.inhparent OFFSET 0) p
                           WHERE i.inhrelid = r.oid AND (SELECT relkind FROM pg_class WHERE oid = i.inhparent) = 'p') OFFSET 0) AS above (names),
     LATERAL (SELECT FROM pg_trigger t WHERE t.tgrelid = r.oid AND t.tgnargs = 1 AND t.tgparentid = 0
              AND NOT (t.tgname = ANY (above.names) AND t.tgfoid = ANY (ARRAY(SELECT oid FROM pg_proc WHERE proname = ANY ($2::name[]))))
              LIMIT 1) t";

const REACHABLE: &str = "
SELECT DISTINCT r.oid FROM unnest($1) AS r (oid) WHERE NOT (SELECT pg_is_other_temp_schema(relnamespace) FROM pg_class WHERE oid = r.oid)";

const ANY_ON_TABLES: &str = "
SELECT true FROM unnest($1) AS r (oid), LATERAL (SELECT FROM pg_trigger WHERE tgrelid = r.oid AND tgnargs = 1 LIMIT 1) t LIMIT 1";

const TABLES: &str = "
SELECT DISTINCT c.oid FROM pg_trigger t JOIN pg_class c ON c.oid = t.tgrelid
WHERE t.tgnargs = 1 AND NOT pg_is_other_temp_schema(c.relnamespace)";

/// Returns the triggers of distinct tables, ordered by table and name.
pub fn on(tables: &[Oid]) -> Vec<Trigger> {
    let arguments: [DatumWithOid; 1] = [tables.to_vec().into()];
    latest_snapshot::reading(|| {
        catalog::rows(ON_TABLES, &arguments, |row| {
            let mut argument: Vec<u8> = row.required(5)?;
            argument.pop();
            Ok(Trigger {
                oid: row.required(1)?,
                table: row.required(2)?,
                name: String::from_utf8_lossy(&row.required::<Vec<u8>>(3)?).into_owned(),
                function: row.required(4)?,
                argument: String::from_utf8_lossy(&argument).into_owned(),
                is_enabled: row.required(6)?,
                is_inherited: row.required(7)?,
                has_twin_above: row.required(8)?,
                version: row.required(9)?,
            })
        })
    })
}

/// Checks cheaply whether one of the tables can have a trigger of the extension.
pub fn may_be_on(tables: &[Oid]) -> bool {
    !catalog::latest::<bool>(ANY_ON_TABLES, &[tables.to_vec().into()]).is_empty()
}

/// Returns all tables that can have a trigger of the extension.
pub fn tables() -> Vec<Oid> {
    catalog::latest(TABLES, &[])
}

/// Returns the tables with a trigger of one of the functions.
pub fn tables_calling(functions: &[&str]) -> Vec<Oid> {
    catalog::latest(CALLING, &[functions.to_vec().into()])
}

/// Returns the tables with a trigger of one of the functions whose argument `is_wanted` accepts. It sees each text once.
pub fn tables_whose(functions: &[&str], is_wanted: impl Fn(&str) -> bool) -> Vec<Oid> {
    let read = |row: pgrx::spi::SpiHeapTupleData| {
        let mut argument: Vec<u8> = row.required(1)?;
        argument.pop();
        match is_wanted(&String::from_utf8_lossy(&argument)) {
            true => row.required::<Vec<Oid>>(2),
            false => Ok(Vec::new()),
        }
    };
    let found =
        latest_snapshot::reading(|| catalog::rows(ARGUMENTS, &[functions.to_vec().into()], read))
            .concat();
    match found.is_empty() {
        true => found,
        false => catalog::latest(REACHABLE, &[found.into()]),
    }
}

/// Leaves out the tables whose triggers all stem from a partitioned table above. `copied` are the functions of such triggers.
pub fn tables_with_own(tables: Vec<Oid>, copied: Vec<&str>) -> Vec<Oid> {
    catalog::latest(WITH_OWN, &[tables.into(), copied.into()])
}

/// A trigger that an attachment needs.
pub struct Definition {
    pub name: String,
    pub function: &'static str,
    /// Such as `AFTER INSERT`.
    events: &'static str,
    /// The transition tables, as after REFERENCING.
    transitions: Option<&'static str>,
    pub is_per_row: bool,
    /// Attachments of earlier releases lack the trigger until the upgrade, and work without it.
    pub is_optional: bool,
    /// The trigger serves [`crate::pg::rows::moved_rows`], and only partitioned tables and partitions get it. On a partition
    /// that holds rows, it fires after each deleted row instead. An inherited row trigger would not do: to create a partition,
    /// the owner would need the right to call its function.
    pub is_for_moves: bool,
}

impl Definition {
    pub fn per_row(name: &str, events: &'static str, function: &'static str) -> Definition {
        Definition {
            is_per_row: true,
            ..Definition::per_statement(name, events, function)
        }
    }

    pub fn per_statement(name: &str, events: &'static str, function: &'static str) -> Definition {
        Definition {
            name: name.to_owned(),
            function,
            events,
            transitions: None,
            is_per_row: false,
            is_optional: false,
            is_for_moves: false,
        }
    }

    pub fn referencing(self, transitions: &'static str) -> Definition {
        Definition {
            transitions: Some(transitions),
            ..self
        }
    }

    /// Returns the triggers by which an engine sees all rows that a statement writes, as `old_rows` and `new_rows`. Their
    /// names are that of the function and the event. The function must begin with [`crate::pg::rows::moved_rows::watch`].
    pub fn for_all_writes(function: &'static str) -> Vec<Definition> {
        let after = |event: &str, events| {
            Definition::per_statement(&format!("{function}_{event}"), events, function)
        };
        vec![
            after("insert", "AFTER INSERT").referencing("NEW TABLE AS new_rows"),
            after("update", "AFTER UPDATE")
                .referencing("OLD TABLE AS old_rows NEW TABLE AS new_rows"),
            after("delete", "AFTER DELETE").referencing("OLD TABLE AS old_rows"),
            after("truncate", "AFTER TRUNCATE"),
            Definition {
                is_optional: true,
                is_for_moves: true,
                ..Definition::per_statement(&format!("{function}_move"), "BEFORE INSERT", function)
            },
        ]
    }

    /// As [`Definition::for_all_writes`], with the trigger that tells [`crate::pg::transaction::open_statements`] of each start.
    pub fn around_all_writes(function: &'static str) -> Vec<Definition> {
        let events = "BEFORE INSERT OR UPDATE OR DELETE OR TRUNCATE";
        let mut all = Definition::for_all_writes(function);
        all.push(Definition {
            is_optional: true,
            ..Definition::per_statement(&format!("{function}_start"), events, function)
        });
        all
    }

    /// Creates or replaces the trigger, which also enables it.
    pub fn create(&self, table: &Name, argument: &str) {
        let (events, is_per_row) = match table.find().filter(|_| self.is_for_moves) {
            Some(table) if !lookup::is_partitioned(table) => {
                if lookup::ancestors(table).is_empty() {
                    return;
                }
                ("AFTER DELETE", true)
            }
            _ => (self.events, self.is_per_row),
        };
        let transitions = self
            .transitions
            .map(|tables| format!("REFERENCING {tables}"));
        catalog::run(&format!(
            "CREATE OR REPLACE TRIGGER {name} {events} ON {table} {transitions} FOR EACH {level}
             EXECUTE FUNCTION community_core.{function}({argument})",
            name = quote_ident(&self.name),
            transitions = transitions.unwrap_or_default(),
            level = if is_per_row { "ROW" } else { "STATEMENT" },
            function = self.function,
            argument = quote_literal(argument),
        ));
    }
}

/// Drops a trigger with the current user's rights, unless it went with that of a partitioned table.
pub fn drop(table: &Name, trigger: &str) {
    let trigger = quote_ident(trigger);
    catalog::run(&format!("DROP TRIGGER IF EXISTS {trigger} ON {table}"));
}
