//! Finds an application's triggers that fail when an engine writes their table. Engines write with
//! `search_path = pg_catalog, pg_temp`, where a function without a path of its own finds no unqualified name.

use crate::pg::catalog;
use pgrx::pg_sys::{self, Oid};

#[derive(Clone, Copy)]
pub enum Write<'a> {
    Insert,
    Delete,
    Update(&'a [String]),
}

/// Returns a sentence with the remedy for each trigger that the write would make fail.
pub fn find(table: Oid, write: Write) -> Vec<String> {
    let (event, columns) = match write {
        Write::Insert => (pg_sys::TRIGGER_TYPE_INSERT, Vec::new()),
        Write::Delete => (pg_sys::TRIGGER_TYPE_DELETE, Vec::new()),
        Write::Update(columns) => (pg_sys::TRIGGER_TYPE_UPDATE, columns.to_vec()),
    };
    catalog::values(
        include_str!("unpinned.sql"),
        &[table.into(), (event as i32).into(), columns.into()],
    )
}

pub fn warn(table: Oid, write: Write) {
    for sentence in find(table, write) {
        pgrx::warning!("{sentence}");
    }
}
