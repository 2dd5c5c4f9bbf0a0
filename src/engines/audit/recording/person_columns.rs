//! Finds the audited columns that reference `auth.users.id`, directly or through several foreign
//! keys, as in `posts.author_id` → `profiles.id` → `auth.users.id`. They decide what is erased from
//! the audit log when an account is deleted.

use crate::engines::audit::log::Log;
use crate::engines::audit::spec::Recording;
use crate::pg::OpenRelation;
use crate::pg::catalog::constraints::{self, KeyAction};
use crate::pg::catalog::{self, lookup};
use pgrx::pg_sys::Oid;
use std::collections::BTreeMap;

#[derive(Default)]
pub struct PersonColumns {
    /// The columns whose person owns the row, such as `author_id` with ON DELETE CASCADE, sorted by
    /// name. The whole logged row is erased with the person in the first one that is not NULL.
    pub owners: Vec<String>,
    /// The columns that only mention a person, such as `reviewer_id` with ON DELETE SET NULL. Only
    /// the id is erased. Sorted by name.
    pub others: Vec<String>,
}

/// A path of foreign keys that begins at the audited table's column number `start`.
#[derive(Clone, Copy, PartialEq)]
struct KeyPath {
    start: i16,
    /// The table and column number that the path has reached so far, such as `profiles.id`.
    end: (Oid, i16),
    /// The row belongs to the row at the end of the path: each foreign key on the way has ON DELETE
    /// CASCADE, or is also its table's primary key.
    owns: bool,
}

impl PersonColumns {
    pub fn of(table: &OpenRelation, recording: &Recording, log: &Log) -> PersonColumns {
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

/// Returns `paths` and all their extensions along further foreign keys. Each is added only once, so
/// circular references end the search.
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
