//! Reads and changes the map of personal data.

use crate::attachment::argument;
use crate::error::{self, person as errors};
use crate::pg::catalog::{self, qualified_name, quote_ident, quote_literal, run};
use crate::pg::context::with_settings;
use crate::pg::keeper::as_owner;
use crate::pg::triggers::triggers;
use pgrx::{PgRelation, pg_sys};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

const TRIGGER: &str = "personal_data_";

/// An entry of the map: the argument of its trigger.
#[derive(Serialize, Deserialize)]
pub struct Entry {
    pub columns: BTreeMap<String, Vec<Role>>,
    pub holds: Holds,
    pub exported: bool,
    pub condition: Option<String>,
    pub erasure: Option<String>,
    pub stays: bool,
}

/// The part that a column plays in an entry.
#[derive(Clone, Copy, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Role {
    Key,
    Excluded,
    Covered,
    Date,
}

/// The way in which an entry's key column refers to a person.
#[derive(Clone, Copy, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Holds {
    Person,
    Address,
    Parent,
    Copy,
}

impl Holds {
    pub fn named(name: &str) -> Holds {
        let unknown = |_| {
            error::raise(errors::unknown_choice(
                "holds",
                name,
                "person, address, parent and copy",
            ))
        };
        serde_json::from_value(name.into()).unwrap_or_else(unknown)
    }

    pub fn name(self) -> String {
        argument::write(&self).replace('"', "")
    }
}

impl Entry {
    pub fn columns_with(&self, role: Role) -> Vec<String> {
        let columns = self
            .columns
            .iter()
            .filter(|(_, roles)| roles.contains(&role));
        columns.map(|(name, _)| name.clone()).collect()
    }

    pub fn key(&self) -> String {
        self.columns_with(Role::Key).concat()
    }
}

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
pub fn store(table: &PgRelation, entry: &Entry) {
    let key = entry.key();
    let name = trigger_of(table, &key).unwrap_or_else(|| {
        let stem = format!("{TRIGGER}{}", &key[..key.floor_char_boundary(40)]);
        let (taken, mut name, mut number) = (triggers(table), stem.clone(), 1);
        // The entry of a renamed column keeps its trigger's name.
        while taken.iter().any(|trigger| trigger.name == name) {
            number += 1;
            name = format!("{stem}_{number}");
        }
        name
    });
    run(&format!(
        "CREATE OR REPLACE TRIGGER {} BEFORE TRUNCATE ON {}
         FOR EACH STATEMENT EXECUTE FUNCTION community_core.personal_data_entry({})",
        quote_ident(&name),
        qualified_name(table),
        quote_literal(&argument::write(entry))
    ));
}

/// Drops the entry of a column, and returns whether there was one.
pub fn remove(table: &PgRelation, key: &str) -> bool {
    let drop = |name: &String| {
        run(&format!(
            "DROP TRIGGER {} ON {}",
            quote_ident(name),
            qualified_name(table)
        ))
    };
    trigger_of(table, key).inspect(drop).is_some()
}

fn trigger_of(table: &PgRelation, key: &str) -> Option<String> {
    let found = triggers(table).into_iter().find(|trigger| {
        serde_json::from_str::<Entry>(&trigger.arguments.concat())
            .is_ok_and(|entry| entry.key() == key)
    });
    found.map(|trigger| trigger.name)
}
