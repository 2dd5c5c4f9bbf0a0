//! Reads and changes the map of personal data.

use super::spec::Entry;
use crate::attachment::{argument, check, store, trigger};
use crate::pg::catalog;
use crate::pg::context::with_settings;
use crate::pg::keeper::as_owner;
use pgrx::{PgRelation, pg_sys};

const TRIGGER: &str = "personal_data_";

/// Runs `work` as the owner of the modules, whatever privileges the caller has.
pub fn as_modules_owner<T>(work: impl FnOnce() -> T) -> T {
    let registry = catalog::find("community_state", "module");
    as_owner(
        registry.map_or_else(catalog::current_user, |table| {
            catalog::owner(&catalog::open(table))
        }),
        work,
    )
}

/// Returns all entries with their tables, ordered by table.
pub fn entries() -> Vec<(pg_sys::Oid, Entry)> {
    let read = || {
        catalog::rows(include_str!("map.sql"), &[], |row| {
            let text = row.get::<String>(2)?.unwrap_or_default();
            Ok((
                row.get(1)?.unwrap_or_default(),
                argument::read(TRIGGER, "a table of the map", &[text]),
            ))
        })
    };
    as_modules_owner(|| with_settings(&[(c"jit", "off")], read))
}

/// Returns the table and the column that a foreign key of one column refers to.
pub fn parent(table: &PgRelation, column: &str) -> Option<(pg_sys::Oid, String)> {
    let query = "SELECT k.confrelid, a.attname::text FROM pg_constraint k
                 JOIN pg_attribute a ON a.attrelid = k.confrelid AND a.attnum = k.confkey[1]
                 WHERE k.conrelid = $1 AND k.conkey = ARRAY[$2] AND k.conparentid = 0";
    let arguments = [
        table.oid().into(),
        catalog::column(table, column).number.into(),
    ];
    catalog::rows(query, &arguments, |row| Ok(row.get(1)?.zip(row.get(2)?))).pop()?
}

pub fn open_own(table: pg_sys::Oid) -> PgRelation {
    catalog::require_owner(&catalog::open(table));
    catalog::open_table(table, pg_sys::ShareRowExclusiveLock as pg_sys::LOCKMODE)
}

/// Stores an entry, in place of the one with the same key.
pub fn store(table: pg_sys::Oid, mut entry: Entry) {
    let key = entry.key();
    entry.trigger = declared(table, &key).map_or_else(|| free_name(table, &key), |old| old.trigger);
    check::require(table, &entry);
    store::write(table, &entry);
}

/// Drops the entry of a column, and returns whether there was one.
pub fn remove(table: pg_sys::Oid, key: &str) -> bool {
    let entry = declared(table, key);
    entry.inspect(|entry| store::remove(table, entry)).is_some()
}

fn declared(table: pg_sys::Oid, key: &str) -> Option<Entry> {
    let all = store::attachments::<Entry>(table);
    let mut entries = all.iter().filter_map(|one| one.typed::<Entry>());
    entries.find(|entry| entry.key() == key).cloned()
}

fn free_name(table: pg_sys::Oid, key: &str) -> String {
    let stem = format!("{TRIGGER}{}", &key[..key.floor_char_boundary(40)]);
    let (taken, mut name, mut number) = (trigger::on(&[table]), stem.clone(), 1);
    while taken.iter().any(|trigger| trigger.name == name) {
        number += 1;
        name = format!("{stem}_{number}");
    }
    name
}
