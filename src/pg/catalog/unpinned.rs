//! Finds an application's triggers that fail when an engine writes their table. Engines write with
//! `search_path = pg_catalog, pg_temp`, where a function without a path of its own finds no unqualified name.

use crate::pg::catalog::lookup;
use crate::pg::query::{self, Record};
use pgrx::PgList;
use pgrx::pg_sys::{self, Oid};

#[derive(Clone, Copy)]
pub enum Write<'a> {
    Insert,
    Delete,
    Update(&'a [String]),
}

impl Write<'_> {
    fn event_and_columns(self) -> (i32, Vec<String>) {
        let (event, columns) = match self {
            Write::Insert => (pg_sys::TRIGGER_TYPE_INSERT, Vec::new()),
            Write::Delete => (pg_sys::TRIGGER_TYPE_DELETE, Vec::new()),
            Write::Update(columns) => (pg_sys::TRIGGER_TYPE_UPDATE, columns.to_vec()),
        };
        (event as i32, columns)
    }
}

/// A trigger whose function needs a search path. It prints as the reason with the remedy.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Unpinned {
    pub trigger: String,
    pub reason: String,
    pub remedy: String,
}

impl Unpinned {
    fn read(row: &Record) -> Unpinned {
        Unpinned {
            trigger: row.required(1),
            reason: row.required(2),
            remedy: row.required(3),
        }
    }
}

impl std::fmt::Display for Unpinned {
    fn fmt(&self, out: &mut std::fmt::Formatter) -> std::fmt::Result {
        write!(out, "{}: {}", self.reason, self.remedy)
    }
}

/// [`find`] or [`find_all`].
pub type Search = fn(Oid, Write) -> Vec<Unpinned>;

/// Returns each trigger whose text shows that the write would make it fail.
pub fn find(table: Oid, write: Write) -> Vec<Unpinned> {
    let (event, columns) = write.event_and_columns();
    let arguments = [table.into(), event.into(), columns.into()];
    query::rows(include_str!("unpinned.sql"), &arguments, Unpinned::read)
}

/// As [`find`], for each procedural trigger that the write fires and that has no path, whatever its text is. A search of
/// the text cannot see types and operators.
pub fn find_all(table: Oid, write: Write) -> Vec<Unpinned> {
    let (event, columns) = write.event_and_columns();
    let arguments = [
        table.into(),
        event.into(),
        columns.into(),
        search_path().into(),
    ];
    query::rows(include_str!("pathless.sql"), &arguments, Unpinned::read)
}

/// Returns the schemas of the present search path.
pub fn search_path() -> Vec<String> {
    // SAFETY: fetch_search_path returns a list of OIDs, and get_namespace_name NULL or a NUL-terminated string.
    unsafe {
        let schemas = PgList::<Oid>::from_pg(pg_sys::fetch_search_path(false));
        let names = schemas
            .iter_oid()
            .map(|oid| pg_sys::get_namespace_name(oid));
        names.filter_map(|name| lookup::text(name)).collect()
    }
}

pub fn warn(table: Oid, write: Write) {
    for trigger in find_all(table, write) {
        pgrx::warning!("{trigger}");
    }
}
