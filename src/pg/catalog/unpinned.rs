//! Finds the application's triggers whose functions have no search path of their own, and warns
//! about those that may fail when we write their table.
//!
//! Audit logs and the SQL functions of modules, such as the forum, write under
//! `pg_catalog, pg_temp`; [`find`] and [`find_all`] check the triggers for that path. Rollups,
//! pairs and retention policies write under the longer path that `trigger_path.rs` derives.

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

impl TableWrite<'_> {
    pub(super) fn event_and_columns(self) -> (i32, Vec<String>) {
        let (event, columns) = match self {
            TableWrite::Insert => (pg_sys::TRIGGER_TYPE_INSERT, Vec::new()),
            TableWrite::Delete => (pg_sys::TRIGGER_TYPE_DELETE, Vec::new()),
            TableWrite::Update(columns) => (pg_sys::TRIGGER_TYPE_UPDATE, columns.to_vec()),
        };
        (event as i32, columns)
    }
}

/// A trigger whose function needs a search path. It prints as the reason with the remedy.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct PathWarning {
    pub trigger: String,
    pub reason: String,
    pub remedy: String,
}

impl std::fmt::Display for PathWarning {
    fn fmt(&self, out: &mut std::fmt::Formatter) -> std::fmt::Result {
        write!(out, "{}: {}", self.reason, self.remedy)
    }
}

/// A procedural trigger whose function has no search path of its own.
#[derive(PartialEq)]
pub struct PathlessTrigger {
    oid: Oid,
    table: Oid,
    name: String,
    /// Such as `trigger keep on public.posts`.
    label: String,
    function: String,
    pub function_schema: Oid,
    /// The names of the function's schema and the table's schema.
    own_schemas: Vec<String>,
    /// It fires within our statement only after SET CONSTRAINTS IMMEDIATE, so it gets no warning.
    is_deferred: bool,
}

impl PathlessTrigger {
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
                self.function,
                path.join(", ")
            ),
        }
    }
}

/// Returns the pathless triggers that a write fires, including those of partitions and cascades.
pub(super) fn fired_by(table: Oid, write: TableWrite) -> Vec<PathlessTrigger> {
    let can_cascade = matches!(write, TableWrite::Delete);
    if !can_cascade && !triggers::may_lack_search_path(&scan::with_descendants(table)) {
        return Vec::new();
    }

    let (event, columns) = write.event_and_columns();
    let arguments = [table.into(), event.into(), columns.into()];
    let read = |row: &Record| PathlessTrigger {
        oid: row.required(1),
        table: row.required(2),
        name: row.required(3),
        label: row.required(4),
        function: row.required(5),
        function_schema: row.required(6),
        own_schemas: row.required(7),
        is_deferred: row.required(8),
    };
    query::rows(include_str!("pathless.sql"), &arguments, read)
}

/// Selects the triggers to warn about: [`find`] reports those whose source uses an unqualified
/// table or function, and [`find_all`] those without a search path, whatever their source is.
pub type TriggerSearch = fn(Oid, TableWrite) -> Vec<PathWarning>;

/// Reports each trigger of the table whose text shows that it fails under `pg_catalog, pg_temp`.
pub fn find(table: Oid, write: TableWrite) -> Vec<PathWarning> {
    let mut fired = fired_by(table, write);
    fired.retain(|trigger| trigger.table == table);
    unresolved_names(&fired, &[])
}

/// Reports each trigger without a search path that the write fires, unless it is deferred. This is
/// stricter than [`find`], whose search of the source cannot see types and operators.
pub fn find_all(table: Oid, write: TableWrite) -> Vec<PathWarning> {
    warn_of_each(&fired_by(table, write), "without a schema", &search_path())
}

/// Reports each trigger whose text uses a table or function that is in none of `schemas`.
pub fn unresolved_names(fired: &[PathlessTrigger], schemas: &[String]) -> Vec<PathWarning> {
    let mut warnings = Vec::new();
    for trigger in fired.iter().filter(|one| !one.is_deferred) {
        let arguments = [trigger.oid.into(), schemas.to_vec().into()];
        let read = |row: &Record| {
            let name: String = row.required(1);
            let missing: Vec<String> = row.required(2);
            let problem = format!("names {name} without a schema, and fails");
            trigger.warning(&problem, &[schemas, &missing])
        };
        warnings.extend(query::rows(include_str!("unpinned.sql"), &arguments, read));
    }
    warnings
}

pub(super) fn warn_of_each(
    fired: &[PathlessTrigger],
    place: &str,
    schemas: &[String],
) -> Vec<PathWarning> {
    let problem = format!(
        "has no search path of its own, so it finds none of your tables, types and operators {place}"
    );
    let immediate = fired.iter().filter(|one| !one.is_deferred);
    immediate
        .map(|one| one.warning(&problem, &[schemas, &one.own_schemas]))
        .collect()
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
        pgrx::warning!("{trigger}");
    }
}
