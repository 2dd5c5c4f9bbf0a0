//! Follows the database's foreign keys from a table of people to the columns that hold its ids.

use crate::pg::catalog::{self, Required};
use crate::pg::transaction::latest_snapshot;
use pgrx::pg_sys::Oid;
use std::collections::HashSet;

/// A table and the name of one of its columns.
pub type Place = (Oid, String);

/// One column of a foreign key.
pub struct Reference {
    constraint: Oid,
    pub from: Place,
    pub to: Place,
    /// The key has no other column.
    pub is_alone: bool,
    pub action: OnDelete,
}

/// A whole foreign key. Both lists begin with the column of the map's entry.
#[derive(Clone)]
pub struct Parent {
    pub table: Oid,
    pub own: Vec<String>,
    pub referenced: Vec<String>,
}

/// The effect of a foreign key when the referenced row is deleted.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum OnDelete {
    Refuses,
    Deletes,
    Clears,
}

impl OnDelete {
    /// Reads a value of `pg_constraint.confdeltype`.
    pub fn of(letter: &str) -> OnDelete {
        match letter {
            "c" => OnDelete::Deletes,
            "n" | "d" => OnDelete::Clears,
            _ => OnDelete::Refuses,
        }
    }

    pub fn sentence(self) -> String {
        match self {
            OnDelete::Refuses => "The foreign key refuses the deletion.",
            OnDelete::Deletes => "The row is deleted.",
            OnDelete::Clears => "The row stays without the id.",
        }
        .to_owned()
    }
}

const ALL: &str = "
SELECT k.conrelid, a.attname::text, k.confrelid, b.attname::text, cardinality(k.conkey) = 1, k.confdeltype::text, k.oid
FROM pg_constraint k CROSS JOIN LATERAL unnest(k.conkey, k.confkey) WITH ORDINALITY AS c (here, there, place),
     LATERAL (SELECT attname FROM pg_attribute WHERE attrelid = k.conrelid AND attnum = c.here OFFSET 0) a,
     LATERAL (SELECT attname FROM pg_attribute WHERE attrelid = k.confrelid AND attnum = c.there OFFSET 0) b
WHERE k.contype = 'f' AND k.conparentid = 0 AND k.conrelid BETWEEN $1 AND $2 ORDER BY k.oid, c.place";

#[derive(Default)]
pub struct ForeignKeys(pub Vec<Reference>);

impl ForeignKeys {
    pub fn read() -> ForeignKeys {
        ForeignKeys::of_tables(Oid::from(1), Oid::from(u32::MAX))
    }

    pub fn of_table(table: Oid) -> ForeignKeys {
        ForeignKeys::of_tables(table, table)
    }

    fn of_tables(first: Oid, last: Oid) -> ForeignKeys {
        ForeignKeys(latest_snapshot::reading(|| {
            catalog::rows(ALL, &[first.into(), last.into()], |row| {
                Ok(Reference {
                    constraint: row.required(7)?,
                    from: (row.required(1)?, row.required(2)?),
                    to: (row.required(3)?, row.required(4)?),
                    is_alone: row.required(5)?,
                    action: OnDelete::of(&row.required::<String>(6)?),
                })
            })
        }))
    }

    /// Returns `key` and each column that a path of foreign keys gives its values.
    pub fn holders(&self, key: Place) -> HashSet<Place> {
        let (mut found, mut open) = (HashSet::new(), vec![key]);
        while let Some(next) = open.pop() {
            if found.insert(next.clone()) {
                let references = self.0.iter().filter(|one| one.to == next);
                open.extend(references.map(|one| one.from.clone()));
            }
        }
        found
    }

    /// Returns `None` if the column is in no foreign key.
    pub fn action(&self, column: &Place) -> Option<OnDelete> {
        let references = self.0.iter().filter(|one| one.from == *column);
        references.map(|one| one.action).min()
    }

    /// Returns the foreign key that has the column. A key of this column alone comes first.
    pub fn parent(&self, column: &Place) -> Option<Parent> {
        let references = self.0.iter().filter(|one| one.from == *column);
        let first = references.max_by_key(|one| one.is_alone)?;
        let others = self.columns_of(first).filter(|one| one.from != *column);
        let (own, referenced) = ([first].into_iter().chain(others))
            .map(|one| (one.from.1.clone(), one.to.1.clone()))
            .unzip();
        Some(Parent {
            table: first.to.0,
            own,
            referenced,
        })
    }

    /// Checks whether the column stands for its foreign key on the map. That is the column which refers to `id`, or else
    /// the first that the fewest other keys share, as they share a tenant's id.
    pub fn leads(&self, column: &Reference) -> bool {
        let rank = |one: &&Reference| {
            let sharing = self.0.iter().filter(|other| other.from == one.from);
            (one.to.1 != "id", sharing.count())
        };
        column.is_alone
            || (self.columns_of(column).min_by_key(rank)).is_some_and(|one| one.from == column.from)
    }

    fn columns_of(&self, key: &Reference) -> impl Iterator<Item = &Reference> {
        let constraint = key.constraint;
        (self.0.iter()).filter(move |one| one.constraint == constraint)
    }
}
