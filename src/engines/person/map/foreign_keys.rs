//! Follows the database's foreign keys from a table of people to the columns that hold its ids.

use crate::pg::catalog::constraints;
use crate::pg::catalog::constraints::KeyAction;
use pgrx::pg_sys::Oid;
use std::collections::HashSet;

/// A table and the name of one of its columns.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct ColumnRef {
    pub table: Oid,
    pub name: String,
}

impl ColumnRef {
    pub fn new(table: Oid, name: &str) -> ColumnRef {
        ColumnRef {
            table,
            name: name.to_owned(),
        }
    }
}

/// One column of a foreign key.
pub struct ForeignKeyColumn {
    constraint: Oid,
    pub child: ColumnRef,
    pub parent: ColumnRef,
    /// The key has no other column.
    pub is_alone: bool,
    pub action: KeyAction,
    /// The key also has a PERIOD, so equal values do not tell its parent row.
    pub is_temporal: bool,
}

/// A whole foreign key. Both lists begin with the column of the map's entry.
#[derive(Clone)]
pub struct Parent {
    pub table: Oid,
    pub own: Vec<String>,
    pub referenced: Vec<String>,
}

/// Says what a foreign key does when the referenced row is deleted.
pub fn describe_on_delete(on_delete: KeyAction) -> String {
    match on_delete {
        KeyAction::Refuse => "The foreign key refuses the deletion.",
        KeyAction::Cascade => "The row is deleted.",
        KeyAction::Reset => "The row stays without the id.",
    }
    .to_owned()
}

#[derive(Default)]
pub struct ForeignKeys(Vec<ForeignKeyColumn>);

impl ForeignKeys {
    pub fn read() -> ForeignKeys {
        ForeignKeys::of_tables(None)
    }

    pub fn of_table(table: Oid) -> ForeignKeys {
        ForeignKeys::of_tables(Some(table))
    }

    fn of_tables(table: Option<Oid>) -> ForeignKeys {
        let mut references = Vec::new();
        for key in constraints::declared_foreign_keys(table) {
            let pairs = key.column_names().into_iter().zip(key.referenced_names());
            let pairs = pairs.take(key.columns.len() - usize::from(key.is_temporal));
            references.extend(pairs.map(|(own, referenced)| ForeignKeyColumn {
                constraint: key.oid,
                child: ColumnRef::new(key.table, &own),
                parent: ColumnRef::new(key.referenced, &referenced),
                is_alone: key.columns.len() == 1,
                action: key.on_delete,
                is_temporal: key.is_temporal,
            }));
        }
        ForeignKeys(references)
    }

    pub fn iter(&self) -> impl Iterator<Item = &ForeignKeyColumn> {
        self.0.iter()
    }

    /// Returns `key` and each column that a path of foreign keys gives its values.
    pub fn id_columns(&self, key: ColumnRef) -> HashSet<ColumnRef> {
        let mut found = HashSet::new();
        let mut open = vec![key];
        while let Some(next) = open.pop() {
            if found.insert(next.clone()) {
                let references = self.iter().filter(|one| one.parent == next);
                open.extend(references.map(|one| one.child.clone()));
            }
        }
        found
    }

    /// Returns `None` if the column is in no foreign key.
    pub fn action(&self, column: &ColumnRef) -> Option<KeyAction> {
        let references = self.iter().filter(|one| one.child == *column);
        references.map(|one| one.action).min()
    }

    /// Returns the foreign key that has the column. A key of this column alone comes first, and a temporal one never counts.
    pub fn parent(&self, column: &ColumnRef) -> Option<Parent> {
        let references = self.iter().filter(|one| one.child == *column);
        let first = references
            .filter(|one| !one.is_temporal)
            .max_by_key(|one| one.is_alone)?;
        let others = self.columns_of(first).filter(|one| one.child != *column);
        let (own, referenced) = ([first].into_iter().chain(others))
            .map(|one| (one.child.name.clone(), one.parent.name.clone()))
            .unzip();
        Some(Parent {
            table: first.parent.table,
            own,
            referenced,
        })
    }

    /// Checks whether the column stands for its foreign key on the map. That is the column which refers to `id`, or else
    /// the first that the fewest other keys share, as they share a tenant's id.
    pub fn represents_key(&self, column: &ForeignKeyColumn) -> bool {
        let rank = |one: &&ForeignKeyColumn| {
            let sharing = self.iter().filter(|other| other.child == one.child);
            (one.parent.name != "id", sharing.count())
        };
        column.is_alone
            || (self.columns_of(column).min_by_key(rank))
                .is_some_and(|one| one.child == column.child)
    }

    fn columns_of(&self, key: &ForeignKeyColumn) -> impl Iterator<Item = &ForeignKeyColumn> {
        let constraint = key.constraint;
        self.iter().filter(move |one| one.constraint == constraint)
    }
}
