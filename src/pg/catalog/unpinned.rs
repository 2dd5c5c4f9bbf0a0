//! Finds the application's functions that have no search path of their own, and warns about those
//! that may fail when our write calls them, for example through a trigger or a CHECK.
//!
//! Audit logs and the SQL functions of modules, such as the forum, write under
//! `pg_catalog, pg_temp`; [`find`] and [`find_all`] check the triggers for that path. Rollups,
//! pairs and retention policies write under the longer path that `trigger_path.rs` derives.

use super::called_functions::{self, ColumnDefaults};
use super::constraints::{self, KeyAction};
use super::{lookup, quote_ident, scan, triggers};
use crate::pg::query::{self, Record};
use pgrx::PgList;
use pgrx::pg_sys::{self, Oid};

#[derive(Clone, Copy)]
pub enum TableWrite<'a> {
    Insert,
    Delete,
    Update(&'a [String]),
}

impl<'a> TableWrite<'a> {
    pub(super) fn event_and_columns(self) -> (i32, &'a [String]) {
        let (event, columns) = match self {
            TableWrite::Insert => (pg_sys::TRIGGER_TYPE_INSERT, &[][..]),
            TableWrite::Delete => (pg_sys::TRIGGER_TYPE_DELETE, &[][..]),
            TableWrite::Update(columns) => (pg_sys::TRIGGER_TYPE_UPDATE, columns),
        };
        (event as i32, columns)
    }
}

/// A function that needs a search path. It prints as the reason with the remedy.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct PathWarning {
    /// The name of the trigger, or that of the function if no trigger calls it.
    pub trigger: String,
    pub reason: String,
    pub remedy: String,
}

impl PathWarning {
    pub fn report(&self) {
        crate::error::attachment::lesser_problem(&self.to_string())
            .report(pgrx::PgLogLevel::WARNING);
    }
}

impl std::fmt::Display for PathWarning {
    fn fmt(&self, out: &mut std::fmt::Formatter) -> std::fmt::Result {
        write!(out, "{}: {}", self.reason, self.remedy)
    }
}

/// One use of a function that resolves names under its caller's search path.
pub struct PathlessFunction {
    /// `None` if a default, constraint, index, generated column or domain calls the function.
    pub(super) trigger: Option<Oid>,
    pub(super) table: Oid,
    name: String,
    /// Such as `trigger keep on public.posts`.
    label: String,
    signature: String,
    pub(super) schema: Oid,
    /// The names of the function's schema and the table's schema.
    own_schemas: Vec<String>,
    /// It fires within our statement only after SET CONSTRAINTS IMMEDIATE, so it gets no warning.
    pub(super) is_deferred: bool,
    oid: Oid,
}

impl PathlessFunction {
    fn read(row: &Record) -> PathlessFunction {
        PathlessFunction {
            trigger: row.get(1),
            table: row.required(2),
            name: row.required(3),
            label: row.required(4),
            signature: row.required(5),
            schema: row.required(6),
            own_schemas: row.required(7),
            is_deferred: row.required(8),
            oid: row.required(9),
        }
    }

    /// Warns that the function finds nothing in a `place` such as "in schema util".
    pub(super) fn missing_schema(&self, place: &str, wanted: &[String]) -> PathWarning {
        let problem = format!(
            "has no search path of its own, so it finds none of your tables, types and operators {place}"
        );
        self.warning(&problem, &[wanted, &self.own_schemas])
    }

    /// Warns if the body has a name such as `events`, which means `blog.events` under the path
    /// `ours`, but `public.events` under the path `callers`.
    pub(super) fn redirected_name(
        &self,
        ours: &[String],
        callers: &[String],
    ) -> Option<PathWarning> {
        let arguments = [
            self.oid.into(),
            ours.to_vec().into(),
            callers.to_vec().into(),
        ];
        let read = |row: &Record| {
            let found: String = row.required(1);
            let meant: String = row.required(2);
            let problem =
                format!("has no search path of its own, so it uses {found} instead of {meant}");
            self.warning(&problem, &[callers, ours])
        };
        query::rows(include_str!("redirected_name.sql"), &arguments, read).pop()
    }

    /// Returns a warning whose remedy is `ALTER FUNCTION … SET search_path` with `schemas`.
    fn warning(&self, problem: &str, schemas: &[&[String]]) -> PathWarning {
        let mut path = Vec::new();
        for schema in schemas.concat() {
            if !schema.starts_with("pg_") && !path.contains(&quote_ident(&schema)) {
                path.push(quote_ident(&schema));
            }
        }
        path.push("pg_temp".to_owned());
        PathWarning {
            trigger: self.name.clone(),
            reason: format!(
                "{} {problem} when community_core writes the table",
                self.label
            ),
            remedy: format!(
                "ALTER FUNCTION {} SET search_path = {}",
                self.signature,
                path.join(", ")
            ),
        }
    }
}

/// Returns the pathless functions that a write can call, also on partitions and through cascades.
pub(super) fn called_by(table: Oid, write: TableWrite) -> Vec<PathlessFunction> {
    let mut found = of_table(table, write);
    if matches!(write, TableWrite::Delete) {
        for key in constraints::delete_actions(table) {
            let columns = lookup::column_names(key.table, &key.reset_columns);
            found.extend(match key.on_delete {
                KeyAction::Cascade => of_table(key.table, TableWrite::Delete),
                _ => of_table(key.table, TableWrite::Update(&columns)),
            });
        }
    }
    distinct(found)
}

/// Ignores cascades. Runs no SQL for the usual table, which has no pathless function.
fn of_table(table: Oid, write: TableWrite) -> Vec<PathlessFunction> {
    let tables = scan::with_descendants(table);
    let mut found = Vec::new();
    if triggers::may_lack_search_path(&tables) {
        let (event, columns) = write.event_and_columns();
        let arguments = [table.into(), event.into(), columns.to_vec().into()];
        let sql = include_str!("pathless.sql");
        found.extend(query::rows(sql, &arguments, PathlessFunction::read));
    }

    let defaults = match write {
        TableWrite::Insert => ColumnDefaults::Evaluated,
        TableWrite::Update(_) | TableWrite::Delete => ColumnDefaults::Unused,
    };
    let functions = called_functions::pathless(&tables, defaults);
    if !functions.is_empty() {
        let arguments = [functions.into(), table.into()];
        let sql = include_str!("called_functions.sql");
        found.extend(query::rows(sql, &arguments, PathlessFunction::read));
    }
    found
}

pub(super) fn distinct(mut functions: Vec<PathlessFunction>) -> Vec<PathlessFunction> {
    functions.sort_by(|a, b| a.label.cmp(&b.label));
    functions.dedup_by(|a, b| a.label == b.label);
    functions
}

/// Selects the triggers to warn about: [`find`] reports those whose source uses an unqualified
/// table or function, and [`find_all`] those without a search path, whatever their source is.
pub type TriggerSearch = fn(Oid, TableWrite) -> Vec<PathWarning>;

/// Reports each trigger of the table whose text shows that it fails under `pg_catalog, pg_temp`.
pub fn find(table: Oid, write: TableWrite) -> Vec<PathWarning> {
    let mut fired = called_by(table, write);
    fired.retain(|one| one.trigger.is_some() && one.table == table);
    unresolved_names(&fired, &[])
}

/// Reports each trigger without a search path that the write fires, unless it is deferred. This is
/// stricter than [`find`], whose search of the source cannot see types and operators.
pub fn find_all(table: Oid, write: TableWrite) -> Vec<PathWarning> {
    called_by(table, write)
        .iter()
        .filter(|one| one.trigger.is_some() && !one.is_deferred)
        .map(|one| one.missing_schema("without a schema", &search_path()))
        .collect()
}

/// Reports each function whose text uses a table or function that is in none of `schemas`.
pub fn unresolved_names(functions: &[PathlessFunction], schemas: &[String]) -> Vec<PathWarning> {
    let mut warnings = Vec::new();
    for function in functions.iter().filter(|one| !one.is_deferred) {
        let arguments = [
            function.oid.into(),
            schemas.to_vec().into(),
            function.trigger.into(),
        ];
        let read = |row: &Record| {
            let name: String = row.required(1);
            let missing: Vec<String> = row.required(2);
            let problem = format!("names {name} without a schema, and fails");
            function.warning(&problem, &[schemas, &missing])
        };
        warnings.extend(query::rows(include_str!("unpinned.sql"), &arguments, read));
    }
    warnings
}

/// Returns the schemas of the current search path.
pub fn search_path() -> Vec<String> {
    // SAFETY: fetch_search_path returns a list of OIDs, and get_namespace_name NULL or a
    // NUL-terminated string.
    unsafe {
        let schemas = PgList::<Oid>::from_pg(pg_sys::fetch_search_path(false));
        let names = schemas
            .iter_oid()
            .map(|oid| pg_sys::get_namespace_name(oid));
        names.filter_map(|name| lookup::text(name)).collect()
    }
}

pub fn warn(table: Oid, write: TableWrite) {
    for trigger in find_all(table, write) {
        trigger.report();
    }
}
