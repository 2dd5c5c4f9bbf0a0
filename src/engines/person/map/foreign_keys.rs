//! Reads the database's foreign keys column by column, so that the personal data map can follow
//! them from a table of people, such as `users`, to `orders.user_id` and `items.order_id`.

use crate::attachment::store;
use crate::attachment::table::Table;
use crate::engines::audit::log_copies::AuditedTable;
use crate::engines::person::spec::Entry;
use crate::pg::catalog::constraints::{self, ForeignKey, KeyAction};
use crate::pg::catalog::schema_cache::SchemaCache;
use crate::pg::catalog::{columns, lookup};
use crate::text::generic_key::is_type_of;
use pgrx::pg_sys::Oid;
use std::collections::HashSet;
use std::rc::Rc;

#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct ColumnRef {
    pub table: Oid,
    pub name: String,
}

impl ColumnRef {
    pub fn is_unique(&self) -> bool {
        let keys = Table::of(self.table).map(|table| table.unique_keys(None));
        keys.is_some_and(|keys| keys.iter().any(|key| key.iter().eq([&self.name])))
    }

    pub fn new(table: Oid, name: &str) -> ColumnRef {
        ColumnRef {
            table,
            name: name.to_owned(),
        }
    }
}

/// One referencing column of a foreign key, and the column that it references. A composite key
/// yields one value per column, except for its PERIOD.
pub struct ForeignKeyColumn {
    constraint: Oid,
    pub child: ColumnRef,
    pub parent: ColumnRef,
    /// False if the foreign key is composite.
    pub is_alone: bool,
    pub action: KeyAction,
    /// The foreign key has a PERIOD, so several parent rows can have the referenced value.
    pub is_temporal: bool,
}

impl ForeignKeyColumn {
    /// Checks whether the key allows NULL and has NO ACTION or RESTRICT, like
    /// `forums.last_post_id`. Nothing then suggests that the row belongs to the referenced one.
    pub fn is_optional(&self) -> bool {
        let column = || Table::of(self.child.table)?.column(&self.child.name);
        self.action == KeyAction::Refuse && column().is_some_and(|column| !column.not_null)
    }
}

/// A foreign key to `table`, with its referencing (`own`) and `referenced` columns in matching
/// order. The column that the map lists comes first, as in `[order_id, tenant_id]` and
/// `[id, tenant_id]`.
#[derive(Clone)]
pub struct Parent {
    pub table: Oid,
    pub own: Vec<String>,
    pub referenced: Vec<String>,
}

/// Describes an ON DELETE action in a sentence, for the column `erasure` of `personal_data()`.
pub fn describe_on_delete(on_delete: KeyAction) -> String {
    match on_delete {
        KeyAction::Refuse => "The foreign key refuses the deletion.",
        KeyAction::Cascade => "The row is deleted.",
        KeyAction::Reset => "The row stays without the id.",
    }
    .to_owned()
}

/// Returns the partitioned table for which a partition's own foreign key counts, because writes
/// through that table are logged under its name. Returns `None` if the column can mean something
/// else in another partition, or if the partition is declared or audited by itself.
fn partitioned_table_for(key: &ForeignKey, all: &[ForeignKey]) -> Option<Oid> {
    let root_of = |table| lookup::is_partition(table).then(|| lookup::ancestors(table).pop())?;
    let root = root_of(key.table)?;
    let names = key.column_names();

    let has_rival = all.iter().any(|other| {
        other.referenced != key.referenced
            && root_of(other.table) == Some(root)
            && other.column_names() == names
    });
    let has_type_column = columns::all(root)
        .iter()
        .any(|column| names.iter().any(|name| is_type_of(&column.name, name)));
    let is_separate = store::has::<Entry>(key.table)
        || AuditedTable::of(root).is_none() && AuditedTable::of(key.table).is_some();
    (!has_rival && !has_type_column && !is_separate).then_some(root)
}

backend_state! {
    static OF_DATABASE: SchemaCache<ForeignKeys> = SchemaCache::leak();
}

#[derive(Clone, Default)]
pub struct ForeignKeys(Rc<[ForeignKeyColumn]>);

impl ForeignKeys {
    pub fn read() -> ForeignKeys {
        OF_DATABASE.with(|cache| cache.get(|| ForeignKeys::of_tables(None)))
    }

    pub fn of_table(table: Oid) -> ForeignKeys {
        ForeignKeys::of_tables(Some(table))
    }

    fn of_tables(table: Option<Oid>) -> ForeignKeys {
        let mut references = Vec::new();
        let mut keys = constraints::declared_foreign_keys(table);
        for partition in table.into_iter().flat_map(lookup::partitions) {
            keys.extend(constraints::declared_foreign_keys(Some(partition)));
        }

        let mut seen = HashSet::new();
        for key in &keys {
            let owner = partitioned_table_for(key, &keys).unwrap_or(key.table);
            if table.is_some_and(|table| ![owner, key.table].contains(&table))
                || owner != key.table && !seen.insert((owner, key.column_names(), key.referenced))
            {
                continue;
            }

            let pairs = key.column_names().into_iter().zip(key.referenced_names());
            let pairs = pairs.take(key.columns.len() - usize::from(key.is_temporal));
            references.extend(pairs.map(|(own, referenced)| ForeignKeyColumn {
                constraint: key.oid,
                child: ColumnRef::new(table.unwrap_or(owner), &own),
                parent: ColumnRef::new(key.referenced, &referenced),
                is_alone: key.columns.len() == 1,
                action: key.on_delete,
                is_temporal: key.is_temporal,
            }));
        }
        ForeignKeys(references.into())
    }

    pub fn iter(&self) -> impl Iterator<Item = &ForeignKeyColumn> {
        self.0.iter()
    }

    /// Returns `key` and all columns that reference it through a chain of foreign keys. For
    /// `users.id`, these may be `profiles.user_id`, and a column that references
    /// `profiles.user_id`.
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

    /// Returns the ON DELETE action of the column's foreign key, or `None` if it has none.
    pub fn action(&self, column: &ColumnRef) -> Option<KeyAction> {
        let references = self.iter().filter(|one| one.child == *column);
        references.map(|one| one.action).min()
    }

    /// Returns the foreign key that contains the column. Prefers a single-column key to a composite
    /// one, and ignores keys with a PERIOD.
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

    /// The map lists each foreign key under only one of its columns. Checks whether this is that
    /// column: the one that references `id`, or else the first that is in the fewest foreign keys.
    /// So `(tenant_id, order_no)` is listed as `order_no` if other keys contain `tenant_id` too.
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
