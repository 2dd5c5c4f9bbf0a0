//! Describes a table from the latest catalog, without a lock.

use crate::error;
use crate::pg::catalog::lookup::{self, Name};
use crate::pg::catalog::{self, Required, latest};
use crate::pg::transaction::latest_snapshot;
use pgrx::pg_sys::{self, Oid};
use std::collections::BTreeSet;

#[derive(Clone)]
pub struct Table {
    pub oid: Oid,
    pub name: Name,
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

const COLUMN: &str = "
SELECT attnum, atttypid, format_type(atttypid, atttypmod), attcollation, attnotnull OR typnotnull, atthasdef, attgenerated <> '', attgenerated = 'v'
FROM pg_attribute JOIN pg_type t ON t.oid = atttypid WHERE attrelid = $1 AND attname = $2::name";

const VIRTUAL: &str = "SELECT attname::text FROM pg_attribute WHERE attrelid = $1 AND attgenerated = 'v' AND NOT attisdropped";

const UNIQUE_KEYS: &str = "
SELECT ARRAY(SELECT attname::text FROM pg_attribute WHERE attrelid = $1 AND attnum = ANY ((indkey::int2[])[:indnkeyatts - 1]))
FROM pg_index WHERE indrelid = $1 AND indexrelid IS DISTINCT FROM $2
 AND indisunique AND indisvalid AND indimmediate AND indpred IS NULL AND indexprs IS NULL ORDER BY indexrelid";

const PRIMARY_KEY: &str = "
SELECT a.attname::text FROM pg_constraint c JOIN pg_attribute a ON a.attrelid = c.conrelid AND a.attnum = ANY (c.conkey)
WHERE c.conrelid = $1 AND c.contype = 'p' ORDER BY array_position(c.conkey, a.attnum)";

/// A BEFORE INSERT trigger of the application or of a protected rollup may fill any column.
const REQUIRED: &str = "
SELECT attname::text FROM pg_attribute
WHERE attrelid = $1 AND attnum > 0 AND attnotnull AND NOT atthasdef AND attidentity = ''
  AND (SELECT typdefault FROM pg_type WHERE oid = atttypid) IS NULL
  AND NOT EXISTS (SELECT FROM @triggers@ t WHERE t.table_id = $1 AND t.is_before_row AND t.is_on_insert
                  AND (t.own_function IS NULL OR t.own_function = 'maintain_new_parent'))";

const IS_PART: &str = "SELECT true FROM pg_inherits WHERE inhrelid = $1";

const INHERITS: &str = "
SELECT true FROM pg_inherits i JOIN pg_class c ON c.oid = i.inhparent WHERE c.relkind = 'r' AND $1 IN (i.inhrelid, i.inhparent)";

const IS_LOGGED: &str = "SELECT true FROM pg_class WHERE oid = $1 AND relpersistence = 'p'";

const HAS_CHECK: &str =
    "SELECT true FROM pg_constraint WHERE conrelid = $1 AND contype = 'c' AND conkey @> $2";

impl Table {
    /// Returns `None` if the relation was dropped.
    pub fn of(oid: Oid) -> Option<Table> {
        Some(Table {
            oid,
            name: Name::of(oid)?,
            owner: lookup::owner(oid)?,
        })
    }

    /// As [`Table::of`], but raises 42P01.
    pub fn existing(oid: Oid) -> Table {
        Table::of(oid).unwrap_or_else(|| error::raise(error::undefined_relation(oid.to_u32())))
    }

    pub fn named(name: &Name) -> Option<Table> {
        Table::of(name.find()?)
    }

    /// Finds a table whose name is qualified and quoted as in SQL.
    pub fn parse(qualified: &str) -> Option<Table> {
        Table::named(&Name::parse(qualified)?)
    }

    /// Returns the name of a relation that lies in this table's schema, unless `schema` names another.
    pub fn beside(&self, schema: &Option<String>, relation: &str) -> Name {
        Name::new(schema.as_ref().unwrap_or(&self.name.schema), relation)
    }

    /// Returns the table's name as an SQL string.
    pub fn literal(&self) -> String {
        catalog::quote_literal(&self.name.to_string())
    }

    pub fn column(&self, name: &str) -> Option<TableColumn> {
        let read = || {
            catalog::rows(COLUMN, &[self.oid.into(), name.into()], |row| {
                Ok(TableColumn {
                    name: name.to_owned(),
                    table: self.name.to_string(),
                    number: row.required(1)?,
                    base_type: catalog::base_type(row.required(2)?),
                    type_name: row.required(3)?,
                    collation: row.required(4)?,
                    not_null: row.required(5)?,
                    has_default: row.required(6)?,
                    is_generated: row.required(7)?,
                    is_virtual: row.required(8)?,
                })
            })
        };
        latest_snapshot::reading(read).pop()
    }

    pub fn virtual_columns(&self) -> Vec<String> {
        match pg_sys::PG_MAJORVERSION_NUM {
            ..18 => Vec::new(),
            _ => latest(VIRTUAL, &[self.oid.into()]),
        }
    }

    /// Returns the columns of each key that ON CONFLICT can name.
    pub fn unique_keys(&self, without_index: Option<Oid>) -> Vec<BTreeSet<String>> {
        let keys = latest::<Vec<String>>(UNIQUE_KEYS, &[self.oid.into(), without_index.into()]);
        keys.into_iter().map(BTreeSet::from_iter).collect()
    }

    pub fn primary_key(&self) -> Vec<String> {
        latest(PRIMARY_KEY, &[self.oid.into()])
    }

    /// Returns the columns that an INSERT must name.
    pub fn required_columns(&self) -> Vec<String> {
        latest(REQUIRED, &[self.oid.into()])
    }

    /// Checks whether the table is a partition or an heir of another one.
    pub fn is_part(&self) -> bool {
        self.has(IS_PART)
    }

    /// Checks whether the table takes part in inheritance other than partitioning.
    pub fn inherits(&self) -> bool {
        self.has(INHERITS)
    }

    pub fn survives_a_crash(&self) -> bool {
        self.has(IS_LOGGED)
    }

    /// Checks whether one CHECK constraint reads all these columns.
    pub fn has_check_on(&self, columns: &[&TableColumn]) -> bool {
        let numbers = Vec::from_iter(columns.iter().map(|column| column.number));
        !latest::<bool>(HAS_CHECK, &[self.oid.into(), numbers.into()]).is_empty()
    }

    fn has(&self, sql: &'static str) -> bool {
        !latest::<bool>(sql, &[self.oid.into()]).is_empty()
    }
}
