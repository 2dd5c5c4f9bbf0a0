//! Recognizes an upsert that repeats a stored value, which value rules must leave unchanged.
//!
//! Suppose that `contacts.phone` has an invalid value that is older than its rule, and a client
//! saves the whole row with `INSERT … ON CONFLICT (id) DO UPDATE`. The BEFORE INSERT trigger has no
//! old row to compare with. So it searches unique indexes for a conflicting row with the same value
//! in the validated column, `phone`.

use crate::pg::catalog::lookup;
use crate::pg::catalog::{self, operators, quote_ident};
use crate::pg::context::{SAFE_SEARCH_PATH, with_settings};
use crate::pg::query::{self, Snapshot, Statement};
use crate::pg::rows::row::{StoredColumn, TriggerTuple};
use crate::pg::transaction::subtransaction::attempt_unless_locked;
use crate::pg::trees::tree;
use pgrx::datum::DatumWithOid;
use pgrx::{PgRelation, pg_sys};
use std::iter::zip;

/// Lists the valid, non-deferrable unique indexes of table $1, with their expressions as SQL.
/// Skips those that begin with an expression, such as `lower(email)`. Omits the expressions if
/// comparing them could miss a conflict: NULLs conflict, or a function may need a search path.
const UNIQUE_KEYS: &str = "
SELECT ARRAY(SELECT unnest((indkey::int2[])[:indnkeyatts - 1])), indexprs::text, indpred::text, pg_get_expr(indpred, indrelid),
       coalesce(texts, '{}'), coalesce(types, '{}')
FROM pg_index, LATERAL (
    SELECT array_agg(concat('(', pg_get_indexdef(indexrelid, attnum, false), ')', ' COLLATE ' || nullif(attcollation, 0)::regcollation)),
           array_agg(atttypid)
    FROM pg_attribute WHERE attrelid = indexrelid AND indkey[attnum - 1] = 0 AND NOT indnullsnotdistinct AND NOT EXISTS (
        SELECT FROM pg_depend JOIN pg_proc f ON refclassid = f.tableoid AND refobjid = f.oid
        WHERE classid = 'pg_class'::regclass AND objid = indexrelid AND f.probin IS NULL)) AS expressions (texts, types)
WHERE indrelid = $1 AND indisunique AND indimmediate AND indisvalid AND indkey[0] <> 0
ORDER BY indpred IS NOT NULL, indexrelid";

/// The columns of a unique index. For `(org_id, lower(email)) WHERE active`, `plain` has `org_id`,
/// `in_expressions` has `email`, and `inputs` has `email` and `active`.
struct ConflictKey {
    plain: Vec<String>,
    /// The columns that the index's expressions read, except those that are also key columns.
    in_expressions: Vec<String>,
    /// The columns that the index's expressions or its WHERE clause read.
    inputs: Vec<String>,
    /// The SQL and the type of each expression.
    expressions: Vec<(String, pg_sys::Oid)>,
    predicate: Option<String>,
}

/// Finds a stored row that equals the new row in the columns of one unique index and in the
/// validated column.
struct ConflictQuery {
    statement: Statement,
    /// The columns whose new values are bound as $1, $2 and so on: those in the index's
    /// expressions, the validated column, and the key columns. If one is NULL, no row is found.
    compared: Vec<StoredColumn>,
    /// The columns of the index's expressions and WHERE clause. Their new values are bound as the
    /// last parameters, and may be NULL.
    inputs: Vec<StoredColumn>,
    /// The query has an index's expression or WHERE clause, or an extension's operator such as `=`
    /// of `citext`. Each can be in a schema that the current user cannot use.
    may_lack_privilege: bool,
}

/// The searches for one validated column: one query for each usable unique index of the table.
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
            let mut inputs = [read_by(2), read_by(3)].concat();
            inputs.sort_unstable();
            inputs.dedup();
            in_expressions.retain(|number| !plain.contains(number));
            ConflictKey {
                plain: names(&plain),
                in_expressions: names(&in_expressions),
                inputs: names(&inputs),
                expressions: zip(row.required::<Vec<_>>(5), row.required::<Vec<_>>(6)).collect(),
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

    /// Returns true if `new` conflicts with a stored row that has the same value in the validated
    /// column. It reads with the current user's privileges, so it reveals nothing about hidden
    /// rows. Columns in an index expression must be identical: `lower(email)` does not ignore case
    /// here. Returns false without SELECT on the whole table.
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
        let mut may_lack_privilege = key.predicate.is_some() || !key.expressions.is_empty();
        for name in &key.plain {
            let type_oid = catalog::column(table, name).type_oid;
            let equal = operators::qualified_equal(type_oid, type_oid);
            may_lack_privilege |= equal != operators::BUILT_IN_EQUAL;
            let (name, position) = argument(name);
            conditions.push(format!("t.{name} {equal} ${position}"));
        }
        let compared = conditions.len();

        let values = key.inputs.iter().map(|name| {
            let collate = operators::collate(catalog::column(table, name).collation);
            let (name, position) = argument(name);
            format!("${position}{collate} AS {name}")
        });
        let new = values.collect::<Vec<_>>().join(", ");
        // The expressions' columns are already compared above. Without this, the search in
        // `(org_id, lower(email))` could use only `org_id`, and would read the whole organization.
        for (expression, type_oid) in &key.expressions {
            let equal = operators::qualified_equal(*type_oid, *type_oid);
            conditions.push(format!(
                "({expression}) {equal} (SELECT {expression} FROM (SELECT {new}) n)"
            ));
        }
        if let Some(predicate) = &key.predicate {
            // Two rows conflict in a partial index only if both satisfy its WHERE clause.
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
            inputs: columns.split_off(compared),
            may_lack_privilege,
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
        if !self.may_lack_privilege {
            return has_row(&arguments);
        }

        for column in &self.inputs {
            let null = || vec![DatumWithOid::null_oid(column.type_oid)];
            arguments.extend(new.arguments(&[*column]).unwrap_or_else(null));
        }
        let _snapshot = Snapshot::Active.enter();
        // Treat an error, such as a missing privilege on a schema, as "no row found", so that the
        // value is validated.
        attempt_unless_locked(|| with_settings(&[SAFE_SEARCH_PATH], || has_row(&arguments)))
            .unwrap_or(false)
    }
}
