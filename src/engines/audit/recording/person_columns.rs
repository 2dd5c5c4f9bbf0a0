//! Finds the recorded columns that refer to `auth.users` through a path of foreign keys.

use crate::engines::audit::log::Log;
use crate::engines::audit::spec::Recording;
use crate::pg::catalog::constraints::{self, KeyAction};
use crate::pg::catalog::{self, lookup};
use pgrx::PgRelation;
use pgrx::pg_sys::Oid;
use std::collections::BTreeMap;

/// Both lists are ordered by name.
#[derive(Default)]
pub struct PersonColumns {
    /// The columns that identify the people to whom the row belongs.
    pub owners: Vec<String>,
    pub others: Vec<String>,
}

/// A path of foreign keys from a column of the recorded table.
#[derive(Clone, Copy, PartialEq)]
struct KeyPath {
    start: i16,
    /// The table and the column that it has reached.
    end: (Oid, i16),
    /// Each key on the path cascades deletes or is its table's primary key.
    owns: bool,
}

impl PersonColumns {
    pub fn of(table: &PgRelation, recording: &Recording, log: &Log) -> PersonColumns {
        let mut people = PersonColumns::default();
        let accounts = catalog::find("auth", "users");
        if log.spec.erasable.is_empty() {
            return people;
        }
        let Some(id) =
            accounts.and_then(|users| Some((users, lookup::column_number(users, "id")?)))
        else {
            return people;
        };
        let columns = recording.image_columns(table.oid());
        let starts = columns.iter().map(|column| KeyPath {
            start: column.number,
            end: (table.oid(), column.number),
            owns: true,
        });
        let paths = extend_paths(starts.collect());
        for column in columns {
            let found = paths
                .iter()
                .filter(|path| path.start == column.number && path.end == id);
            match found.map(|path| path.owns).max() {
                Some(true) => people.owners.push(column.name),
                Some(false) => people.others.push(column.name),
                None => (),
            }
        }
        people.owners.sort_by(Ord::cmp);
        people.others.sort_by(Ord::cmp);
        people
    }
}

/// Adds every continuation of the paths.
fn extend_paths(mut paths: Vec<KeyPath>) -> Vec<KeyPath> {
    let mut keys = BTreeMap::new();
    let mut open = paths.clone();
    while let Some(KeyPath {
        start,
        end: (table, column),
        owns,
    }) = open.pop()
    {
        let read = || {
            (
                constraints::primary_key(table),
                constraints::foreign_keys(table),
            )
        };
        let (primary, foreign) = &*keys.entry(table.to_u32()).or_insert_with(read);
        for key in foreign {
            let Some(place) = key.columns.iter().position(|own| *own == column) else {
                continue;
            };
            let is_primary = primary
                .as_ref()
                .is_some_and(|primary| primary.columns == key.columns);
            let longer = KeyPath {
                start,
                end: (key.referenced, key.referenced_columns[place]),
                owns: owns && (key.on_delete == KeyAction::Cascade || is_primary),
            };
            if !paths.contains(&longer) {
                paths.push(longer);
                open.push(longer);
            }
        }
    }
    paths
}
