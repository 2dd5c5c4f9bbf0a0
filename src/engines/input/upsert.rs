//! Recognizes an upsert that repeats a stored value. Its BEFORE INSERT trigger has no old row to compare with.

use crate::pg::catalog::{self, quote_ident};
use crate::pg::context::{SAFE_SEARCH_PATH, with_settings};
use crate::pg::row::{Row, Stored};
use crate::pg::statement::Statement;
use crate::pg::subtransaction::attempt;
use pgrx::datum::DatumWithOid;
use pgrx::{PgRelation, pg_sys};

/// Lists the fields of [`Key`]. A key must begin with a plain column, so that its index finds the row.
/// `pg_depend` does not tell the columns of expressions from those of the predicate, so this searches their trees.
const UNIQUE_KEYS: &str = "
SELECT array_agg(a.attname::text) FILTER (WHERE a.attnum = ANY (k.plain)),
       array_agg(a.attname::text) FILTER (WHERE a.attnum <> ALL (k.plain) AND strpos(i.indexprs::text, v.node) > 0),
       array_agg(a.attname::text) FILTER (WHERE strpos(i.indpred::text, v.node) > 0),
       min(pg_get_expr(i.indpred, i.indrelid))
FROM pg_index i JOIN pg_attribute a ON a.attrelid = i.indrelid AND a.attnum > 0,
     LATERAL (SELECT (i.indkey::int2[])[0:i.indnkeyatts - 1]) AS k (plain),
     format(':varattno %s ', a.attnum) AS v (node)
WHERE i.indrelid = $1 AND i.indisunique AND i.indimmediate AND i.indisvalid AND i.indkey[0] <> 0
GROUP BY i.indexrelid ORDER BY bool_or(i.indpred IS NOT NULL), i.indexrelid";

/// A unique index.
struct Key {
    plain: Vec<String>,
    /// The other columns that its expressions read.
    in_expressions: Vec<String>,
    in_predicate: Vec<String>,
    predicate: Option<String>,
}

/// Finds the row that conflicts with a new one in one key and has the same value.
struct Query {
    statement: Statement,
    /// The first arguments. A NULL among them conflicts with nothing.
    compared: Vec<Stored>,
    /// The further arguments, if the key is partial.
    in_predicate: Option<Vec<Stored>>,
}

/// The queries for one column: one per unique key.
pub struct StoredValue {
    table: pg_sys::Oid,
    queries: Vec<Query>,
}

impl StoredValue {
    pub fn of(table: &PgRelation, column: &str) -> StoredValue {
        let keys = catalog::rows(UNIQUE_KEYS, &[table.oid().into()], |row| {
            let names = |place| row.get::<Vec<String>>(place).map(Option::unwrap_or_default);
            Ok(Key {
                plain: names(1)?,
                in_expressions: names(2)?,
                in_predicate: names(3)?,
                predicate: row.get(4)?,
            })
        });
        StoredValue {
            table: table.oid(),
            queries: Vec::from_iter(keys.iter().map(|key| Query::new(table, column, key))),
        }
    }

    /// Checks whether the new row conflicts with a row that has the same value. Reads with the writer's own rights,
    /// so the answer reveals nothing about hidden rows.
    pub fn is_repeated_by(&self, new: &Row) -> bool {
        catalog::may_select(self.table) && self.queries.iter().any(|query| query.finds(new))
    }
}

impl Query {
    fn new(table: &PgRelation, column: &str, key: &Key) -> Query {
        let mut columns = Vec::new();
        let mut argument = |name: &str| {
            columns.push(catalog::stored(&catalog::column(table, name)));
            (quote_ident(name), columns.len())
        };
        let mut conditions = Vec::new();
        for name in key
            .in_expressions
            .iter()
            .map(String::as_str)
            .chain([column])
        {
            let (name, place) = argument(name);
            conditions.push(format!(
                "pg_catalog.record_image_eq(ROW(t.{name}), ROW(${place}))"
            ));
        }
        for name in &key.plain {
            let (name, place) = argument(name);
            conditions.push(format!("t.{name} OPERATOR(pg_catalog.=) ${place}"));
        }
        let compared = conditions.len();
        if let Some(predicate) = &key.predicate {
            let values = key.in_predicate.iter().map(|name| {
                let (name, place) = argument(name);
                format!("${place} AS {name}")
            });
            let new = Vec::from_iter(values).join(", ");
            // Two rows conflict only if the index holds both.
            conditions.push(format!(
                "({predicate}) AND (SELECT {predicate} FROM (SELECT {new}) n)"
            ));
        }
        let sql = format!(
            "SELECT true FROM ONLY {} t WHERE {}",
            catalog::qualified_name(table),
            conditions.join(" AND ")
        );
        let types = Vec::from_iter(columns.iter().map(|column| column.type_oid));
        Query {
            statement: Statement::new(sql, &types),
            in_predicate: key.predicate.is_some().then(|| columns.split_off(compared)),
            compared: columns,
        }
    }

    fn finds(&self, new: &Row) -> bool {
        let has_row =
            |arguments: &[DatumWithOid]| !self.statement.select(arguments, |_| Ok(())).is_empty();
        let Some(mut arguments) = new.arguments(&self.compared) else {
            return false;
        };
        let Some(in_predicate) = &self.in_predicate else {
            return has_row(&arguments);
        };
        for column in in_predicate {
            let null = || vec![DatumWithOid::null_oid(column.type_oid)];
            arguments.extend(new.arguments(&[*column]).unwrap_or_else(null));
        }
        // The predicate may name a schema that the writer cannot use. The value then counts as new.
        attempt(|| with_settings(&[SAFE_SEARCH_PATH], || has_row(&arguments))).unwrap_or(false)
    }
}
