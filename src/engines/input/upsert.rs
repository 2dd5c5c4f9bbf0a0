//! Recognizes an upsert that repeats a stored value. Its BEFORE INSERT trigger has no old row to compare with.

use crate::pg::catalog::lookup;
use crate::pg::catalog::{self, quote_ident};
use crate::pg::context::{SAFE_SEARCH_PATH, with_settings};
use crate::pg::query::{self, Snapshot, Statement};
use crate::pg::rows::row::{StoredColumn, TriggerTuple};
use crate::pg::transaction::subtransaction::attempt_unless_locked;
use crate::pg::trees::tree;
use pgrx::datum::DatumWithOid;
use pgrx::{PgRelation, pg_sys};

/// A key must begin with a plain column, so that its index finds the row.
const UNIQUE_KEYS: &str = "
SELECT ARRAY(SELECT unnest((indkey::int2[])[:indnkeyatts - 1])), indexprs::text, indpred::text, pg_get_expr(indpred, indrelid)
FROM pg_index WHERE indrelid = $1 AND indisunique AND indimmediate AND indisvalid AND indkey[0] <> 0
ORDER BY indpred IS NOT NULL, indexrelid";

/// A unique index.
struct ConflictKey {
    plain: Vec<String>,
    /// The other columns that its expressions read.
    in_expressions: Vec<String>,
    in_predicate: Vec<String>,
    predicate: Option<String>,
}

/// Finds the row that conflicts with a new one in one key and has the same value.
struct ConflictQuery {
    statement: Statement,
    /// The first arguments. A NULL among them conflicts with nothing.
    compared: Vec<StoredColumn>,
    /// The further arguments, if the key is partial.
    in_predicate: Option<Vec<StoredColumn>>,
}

/// The queries for one column: one per unique key.
pub struct StoredValue {
    table: pg_sys::Oid,
    queries: Vec<ConflictQuery>,
}

impl StoredValue {
    pub fn of(table: &PgRelation, column: &str) -> StoredValue {
        let keys = query::rows(UNIQUE_KEYS, &[table.oid().into()], |row| {
            let read_by = |position| {
                row.get::<String>(position)
                    .map_or(Vec::new(), |tree| tree::stored_columns(&tree))
            };
            let names = |numbers: &[i16]| {
                let numbers = numbers.iter().filter(|number| **number > 0);
                numbers
                    .filter_map(|number| lookup::column_name(table.oid(), *number))
                    .collect::<Vec<_>>()
            };
            let plain = row.required::<Vec<i16>>(1);
            let mut in_expressions = read_by(2);
            in_expressions.retain(|number| !plain.contains(number));
            ConflictKey {
                plain: names(&plain),
                in_expressions: names(&in_expressions),
                in_predicate: names(&read_by(3)),
                predicate: row.get(4),
            }
        });
        StoredValue {
            table: table.oid(),
            queries: keys
                .iter()
                .map(|key| ConflictQuery::new(table, column, key))
                .collect(),
        }
    }

    /// Checks whether the new row conflicts with a row that has the same value. Reads with the writer's own rights,
    /// so the answer reveals nothing about hidden rows.
    pub fn is_repeated_by(&self, new: &TriggerTuple) -> bool {
        catalog::may_select(self.table) && self.queries.iter().any(|query| query.finds(new))
    }
}

impl ConflictQuery {
    fn new(table: &PgRelation, column: &str, key: &ConflictKey) -> ConflictQuery {
        let mut columns = Vec::new();
        let mut argument = |name: &str| {
            columns.push(catalog::stored_column(&catalog::column(table, name)));
            (quote_ident(name), columns.len())
        };
        let mut conditions = Vec::new();
        for name in key
            .in_expressions
            .iter()
            .map(String::as_str)
            .chain([column])
        {
            let (name, position) = argument(name);
            conditions.push(format!(
                "pg_catalog.record_image_eq(ROW(t.{name}), ROW(${position}))"
            ));
        }
        for name in &key.plain {
            let (name, position) = argument(name);
            conditions.push(format!("t.{name} OPERATOR(pg_catalog.=) ${position}"));
        }
        let compared = conditions.len();
        if let Some(predicate) = &key.predicate {
            let values = key.in_predicate.iter().map(|name| {
                let (name, position) = argument(name);
                format!("${position} AS {name}")
            });
            let new = values.collect::<Vec<_>>().join(", ");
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
        let types: Vec<_> = columns.iter().map(|column| column.type_oid).collect();
        ConflictQuery {
            statement: Statement::new(sql, &types).unpinned(),
            in_predicate: key.predicate.is_some().then(|| columns.split_off(compared)),
            compared: columns,
        }
    }

    fn finds(&self, new: &TriggerTuple) -> bool {
        let has_row = |arguments: &[DatumWithOid]| {
            !query::rows(&self.statement, arguments, |_| ()).is_empty()
        };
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
        let _snapshot = Snapshot::Active.enter();
        // The predicate may name a schema that the writer cannot use. The value then counts as new.
        attempt_unless_locked(|| with_settings(&[SAFE_SEARCH_PATH], || has_row(&arguments)))
            .unwrap_or(false)
    }
}
