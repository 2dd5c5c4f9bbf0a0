//! Recognizes an upsert that repeats a stored value. Its BEFORE INSERT trigger has no old row to compare with.

use crate::pg::catalog::{self, quote_ident};
use crate::pg::row::{Row, Stored};
use crate::pg::statement::Statement;
use pgrx::{PgRelation, pg_sys};

/// The plain columns of each key, and the other columns that its expressions read. A key must begin with a plain column,
/// so that its index finds the row.
const UNIQUE_KEYS: &str = "
SELECT ARRAY(SELECT a.attname::text FROM pg_attribute a WHERE a.attrelid = i.indrelid AND a.attnum = ANY (k.plain)),
       ARRAY(SELECT a.attname::text FROM pg_depend d JOIN pg_attribute a ON (a.attrelid, a.attnum) = (d.refobjid, d.refobjsubid)
             WHERE i.indexprs IS NOT NULL AND d.classid = 'pg_class'::regclass AND d.objid = i.indexrelid
               AND d.refclassid = 'pg_class'::regclass AND d.refobjid = i.indrelid AND a.attnum <> ALL (k.plain))
FROM pg_index i, LATERAL (SELECT (i.indkey::int2[])[0:i.indnkeyatts - 1]) AS k (plain)
WHERE i.indrelid = $1 AND i.indisunique AND i.indimmediate AND i.indisvalid AND i.indpred IS NULL AND i.indkey[0] <> 0";

/// The queries for one column: one per unique key, with the columns that are its arguments.
pub struct StoredValue {
    table: pg_sys::Oid,
    queries: Vec<(Statement, Vec<Stored>)>,
}

impl StoredValue {
    pub fn of(table: &PgRelation, column: &str) -> StoredValue {
        let stored = |name: &str| catalog::stored(&catalog::column(table, name));
        let query = |(key, mut identical): (Vec<String>, Vec<String>)| {
            let mut sql = format!(
                "SELECT true FROM ONLY {} t WHERE true",
                catalog::qualified_name(table)
            );
            let mut columns = Vec::new();
            identical.push(column.to_owned());
            for name in &identical {
                columns.push(stored(name));
                sql += &format!(
                    " AND pg_catalog.record_image_eq(ROW(t.{}), ROW(${}))",
                    quote_ident(name),
                    columns.len()
                );
            }
            for name in &key {
                columns.push(stored(name));
                sql += &format!(
                    " AND t.{} OPERATOR(pg_catalog.=) ${}",
                    quote_ident(name),
                    columns.len()
                );
            }
            let types: Vec<_> = columns.iter().map(|column| column.type_oid).collect();
            (Statement::new(sql, &types), columns)
        };
        let keys = catalog::rows(UNIQUE_KEYS, &[table.oid().into()], |row| {
            let names = |place| row.get::<Vec<String>>(place).map(Option::unwrap_or_default);
            Ok((names(1)?, names(2)?))
        });
        StoredValue {
            table: table.oid(),
            queries: keys.into_iter().map(query).collect(),
        }
    }

    /// Checks whether the new row conflicts with a row that has the same value. Reads with the writer's own rights,
    /// so the answer reveals nothing about hidden rows.
    pub fn is_repeated_by(&self, new: &Row) -> bool {
        catalog::may_select(self.table)
            && self.queries.iter().any(|(query, columns)| {
                let arguments = new.arguments(columns);
                arguments.is_some_and(|arguments| !query.select(&arguments, |_| Ok(())).is_empty())
            })
    }
}
