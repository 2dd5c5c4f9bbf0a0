//! Describes a table from the latest catalog, without a lock.

use crate::error;
use crate::pg::catalog::lookup::{self, RelationName};
use crate::pg::catalog::{self, Column, columns, constraints, scan};
use crate::pg::query::{self, Snapshot};
use pgrx::pg_sys::Oid;
use std::collections::BTreeSet;

#[derive(Clone)]
pub struct Table {
    pub oid: Oid,
    pub name: RelationName,
    pub owner: Oid,
}

pub struct TableColumn {
    pub name: String,
    /// The qualified name of its table.
    pub table: String,
    pub number: i16,
    /// The type, or the base type of a domain.
    pub base_type: Oid,
    pub type_name: String,
    pub collation: Oid,
    /// The column or its domain is NOT NULL.
    pub not_null: bool,
    pub has_default: bool,
    pub is_generated: bool,
    /// The column is generated and not stored, so triggers do not see its value.
    pub is_virtual: bool,
}

const UNIQUE_KEYS: &str = "
SELECT ARRAY(SELECT unnest((indkey::int2[])[:indnkeyatts - 1]))
FROM pg_index WHERE indrelid = $1 AND indexrelid IS DISTINCT FROM $2
 AND indisunique AND NOT indisexclusion AND indisvalid AND indimmediate AND indpred IS NULL AND indexprs IS NULL ORDER BY indexrelid";

/// Returns a row if table $1 has a BEFORE INSERT row trigger of the application or of a rollup.
/// Such a trigger may fill a NOT NULL column, so no column then counts as required.
const FILLING_TRIGGERS: &str = "
SELECT true FROM @triggers@ t WHERE t.table_id = $1 AND t.is_before_row AND t.is_on_insert
  AND (t.own_function IS NULL OR t.own_function = 'maintain_new_parent')";

const IS_LOGGED: &str = "SELECT true FROM pg_class WHERE oid = $1 AND relpersistence = 'p'";

const HAS_CHECK: &str =
    "SELECT true FROM pg_constraint k WHERE conrelid = $1 AND contype = 'c' AND conkey @> $2
     AND to_jsonb(k) -> 'conenforced' IS DISTINCT FROM 'false'";

impl Table {
    /// Returns `None` if the relation was dropped.
    pub fn of(oid: Oid) -> Option<Table> {
        Some(Table {
            oid,
            name: RelationName::of(oid)?,
            owner: lookup::owner(oid)?,
        })
    }

    /// Raises 42P01 if the relation was dropped.
    pub fn existing(oid: Oid) -> Table {
        Table::of(oid).unwrap_or_else(|| error::raise(error::undefined_relation(oid.to_u32())))
    }

    pub fn named(name: &RelationName) -> Option<Table> {
        Table::of(name.find()?)
    }

    /// Finds a table whose name is qualified and quoted as in SQL.
    pub fn parse(qualified: &str) -> Option<Table> {
        Table::named(&RelationName::parse(qualified)?)
    }

    /// Qualifies `relation` with `schema`, or with this table's schema if that is `None`.
    pub fn name_in_schema(&self, schema: &Option<String>, relation: &str) -> RelationName {
        RelationName::new(schema.as_ref().unwrap_or(&self.name.schema), relation)
    }

    /// Returns the qualified name as an SQL literal, such as `'public.posts'`.
    pub fn literal(&self) -> String {
        catalog::quote_literal(&self.name.to_string())
    }

    pub fn column(&self, name: &str) -> Option<TableColumn> {
        let column = columns::named(self.oid, name)?;
        Some(TableColumn {
            table: self.name.to_string(),
            number: column.number,
            base_type: catalog::base_type(column.type_oid),
            type_name: catalog::short_type_name(column.type_oid, column.type_mod),
            collation: column.collation,
            not_null: column.refuses_null(),
            has_default: column.has_default,
            is_generated: column.generated.is_some(),
            is_virtual: column.is_virtual(),
            name: column.name,
        })
    }

    pub fn virtual_columns(&self) -> Vec<String> {
        let all = columns::all(self.oid).into_iter();
        all.filter(Column::is_virtual)
            .map(|column| column.name)
            .collect()
    }

    /// Returns the columns of each unique index that ON CONFLICT can use, except `without_index`,
    /// partial indexes and expression indexes.
    pub fn unique_keys(&self, without_index: Option<Oid>) -> Vec<BTreeSet<String>> {
        let keys = self.ordered_unique_keys(without_index).into_iter();
        keys.map(BTreeSet::from_iter).collect()
    }

    /// Returns the keys of [`Table::unique_keys`], with the columns of each in index order.
    pub fn ordered_unique_keys(&self, without_index: Option<Oid>) -> Vec<Vec<String>> {
        let keys = Snapshot::Latest.run(|| {
            query::values::<Vec<i16>>(UNIQUE_KEYS, &[self.oid.into(), without_index.into()])
        });
        keys.iter()
            .map(|key| lookup::column_names(self.oid, key))
            .collect()
    }

    pub fn primary_key(&self) -> Vec<String> {
        constraints::key_columns(self.oid)
    }

    /// Returns the NOT NULL columns for which an INSERT must supply a value. Returns none if a
    /// BEFORE INSERT trigger may fill them.
    pub fn required_columns(&self) -> Vec<String> {
        if Snapshot::Latest.run(|| query::is_true(FILLING_TRIGGERS, &[self.oid.into()])) {
            return Vec::new();
        }
        let all = columns::all(self.oid).into_iter();
        all.filter(|column| column.refuses_null() && !column.fills_itself())
            .map(|column| column.name)
            .collect()
    }

    /// Checks whether the table is a partition or an inheritance child.
    pub fn has_parent_table(&self) -> bool {
        !scan::parents(self.oid).is_empty()
    }

    /// Checks whether the table takes part in inheritance other than partitioning.
    pub fn inherits(&self) -> bool {
        !lookup::inheritance_relatives(self.oid).is_empty()
    }

    pub fn is_temporary(&self) -> bool {
        self.name.schema.starts_with("pg_temp")
    }

    /// Checks whether the current user has the owner's privileges.
    pub fn is_owned_by_caller(&self) -> bool {
        catalog::has_privileges_of(catalog::current_user(), self.owner)
    }

    pub fn survives_a_crash(&self) -> bool {
        Snapshot::Latest.run(|| query::is_true(IS_LOGGED, &[self.oid.into()]))
    }

    /// Checks whether a single enforced CHECK constraint reads all of `columns`.
    pub fn has_check_on(&self, columns: &[&TableColumn]) -> bool {
        let numbers: Vec<_> = columns.iter().map(|column| column.number).collect();
        Snapshot::Latest.run(|| query::is_true(HAS_CHECK, &[self.oid.into(), numbers.into()]))
    }
}
