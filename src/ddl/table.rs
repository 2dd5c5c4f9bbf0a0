//! Describes a table from the catalog, without a lock.

use super::attachment::latest;
use crate::pg::lookup::{self, Name};
use crate::pg::{catalog, latest_snapshot};
use pgrx::pg_sys::Oid;
use std::collections::BTreeSet;

pub struct Table {
    pub oid: Oid,
    pub name: Name,
    pub owner: Oid,
}

pub struct Column {
    /// Names the column and its table in a message.
    pub title: String,
    pub base_type: Oid,
    pub type_name: String,
    pub collation: Oid,
    pub not_null: bool,
    pub has_default: bool,
}

const COLUMN: &str = "
SELECT atttypid, format_type(atttypid, atttypmod), attcollation, attnotnull, atthasdef FROM pg_attribute
WHERE attrelid = $1 AND attname = $2::name";

const UNIQUE_KEYS: &str = "
SELECT ARRAY(SELECT attname::text FROM pg_attribute WHERE attrelid = $1 AND attnum = ANY ((indkey::int2[])[:indnkeyatts - 1]))
FROM pg_index WHERE indrelid = $1 AND indexrelid IS DISTINCT FROM $2
 AND indisunique AND indisvalid AND indimmediate AND indpred IS NULL AND indexprs IS NULL";

/// An application's BEFORE INSERT trigger may fill any column.
const REQUIRED: &str = "
SELECT attname::text FROM pg_attribute
WHERE attrelid = $1 AND attnum > 0 AND attnotnull AND NOT atthasdef AND attidentity = ''
  AND (SELECT typdefault FROM pg_type WHERE oid = atttypid) IS NULL
  AND NOT EXISTS (SELECT FROM pg_trigger t JOIN pg_proc f ON f.oid = t.tgfoid
                  WHERE t.tgrelid = $1 AND t.tgtype & 7 = 7 AND f.pronamespace <> to_regnamespace('community_core'))";

impl Table {
    pub fn named(name: &Name) -> Option<Table> {
        let oid = name.find()?;
        Some(Table {
            oid,
            name: name.clone(),
            owner: lookup::owner(oid)?,
        })
    }

    pub fn column(&self, name: &str) -> Option<Column> {
        let read = || {
            catalog::rows(COLUMN, &[self.oid.into(), name.into()], |row| {
                Ok(Column {
                    title: format!("column \"{name}\" of {}", self.name),
                    base_type: row.get(1)?.map_or(Oid::INVALID, catalog::base_type),
                    type_name: row.get(2)?.unwrap_or_default(),
                    collation: row.get(3)?.unwrap_or_default(),
                    not_null: row.get(4)?.unwrap_or_default(),
                    has_default: row.get(5)?.unwrap_or_default(),
                })
            })
        };
        latest_snapshot::reading(read).pop()
    }

    /// Returns the columns of each key that ON CONFLICT can name.
    pub fn unique_keys(&self, without_index: Option<Oid>) -> Vec<BTreeSet<String>> {
        let keys = latest::<Vec<String>>(UNIQUE_KEYS, &[self.oid.into(), without_index.into()]);
        keys.into_iter().map(BTreeSet::from_iter).collect()
    }

    /// Returns the columns that an INSERT must name.
    pub fn required_columns(&self) -> Vec<String> {
        latest(REQUIRED, &[self.oid.into()])
    }

    /// Checks whether a query about the table, $1, has a row.
    pub fn has(&self, sql: &'static str) -> bool {
        !latest::<bool>(sql, &[self.oid.into()]).is_empty()
    }
}
