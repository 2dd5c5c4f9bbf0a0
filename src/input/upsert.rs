//! Recognizes an upsert that repeats a stored value. Its BEFORE INSERT trigger has no old row to compare with.

use crate::pg::catalog::{self, quote_ident};
use crate::pg::row::{Row, Stored};
use crate::pg::statement::Statement;
use pgrx::{PgRelation, pg_sys};

const UNIQUE_KEYS: &str = "
SELECT ARRAY(SELECT a.attname::text FROM pg_attribute a
             WHERE a.attrelid = i.indrelid AND a.attnum = ANY ((i.indkey::int2[])[0:i.indnkeyatts - 1]))
FROM pg_index i
WHERE i.indrelid = $1 AND i.indisunique AND i.indimmediate AND i.indisvalid AND i.indpred IS NULL AND i.indexprs IS NULL";

/// The queries for one column: one per unique key, with the columns that are its arguments.
pub struct StoredValue {
    table: pg_sys::Oid,
    queries: Vec<(Statement, Vec<Stored>)>,
}

impl StoredValue {
    pub fn of(table: &PgRelation, column: &str) -> StoredValue {
        let stored = |name: &str| catalog::stored(&catalog::column(table, name));
        let query = |key: Vec<String>| {
            let mut sql = format!(
                "SELECT true FROM ONLY {} t WHERE pg_catalog.record_image_eq(ROW(t.{}), ROW($1))",
                catalog::qualified_name(table),
                quote_ident(column)
            );
            let mut columns = vec![stored(column)];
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
        let keys = catalog::values::<Vec<String>>(UNIQUE_KEYS, &[table.oid().into()]);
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
