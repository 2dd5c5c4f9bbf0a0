//! Reads the defaults and generation expressions of columns, and the values with which columns were
//! added.

use super::columns::Column;
use super::{lookup, type_name};
use crate::pg::query::{self, Snapshot};
use crate::pg::trees::{column_origin, constant, tree};
use pgrx::pg_sys::Oid;

const TREE: &str = "SELECT adbin::text FROM pg_attrdef WHERE (adrelid, adnum) = ($1, $2)";
const DEFAULT: &str =
    "SELECT pg_get_expr(adbin, 0) FROM pg_attrdef WHERE (adrelid, adnum) = ($1, $2)";
const DOMAIN_DEFAULT: &str = "SELECT pg_get_expr(typdefaultbin, 0) FROM pg_type WHERE oid = $1";
const DOMAIN_TREE: &str = "SELECT typdefaultbin::text FROM pg_type WHERE oid = $1";
const ADDED_VALUE: &str = "
SELECT format('(%L::text[])[1]::%s', attmissingval, format_type(atttypid, atttypmod))
FROM pg_attribute WHERE attrelid = $1 AND attname = $2 AND atthasmissing";

/// Reads as JSON the value that ADD COLUMN gave all existing rows in column $2 of table $1, if the
/// catalog has it. A partitioned table has no `attmissingval`, so $3 lists the table with its
/// partitions. A `json` value that contains `\u` is skipped, because jsonb rejects some escapes. So
/// are values of some user-defined types, such as composite types.
const ADDED_JSON: &str = r"
SELECT CASE WHEN atthasmissing THEN (array_to_json(attmissingval) -> 0)::jsonb::text
            WHEN NOT atthasdef AND attidentity = '' AND t.typdefault IS NULL THEN 'null' END
FROM pg_attribute JOIN pg_type t ON t.oid = atttypid
WHERE attrelid = ANY ($3) AND (attrelid = $1 OR atthasmissing) AND attname = $2::name
  AND (NOT atthasmissing OR t.typtype = 'e' OR t.typcategory IN ('B', 'D', 'N', 'S')
       OR t.oid < 16384 AND (t.oid <> 'json'::regtype OR strpos(attmissingval::text, '\u') = 0))
ORDER BY atthasmissing DESC LIMIT 1";

fn read(query: &'static str, table: Oid, column: &Column) -> Option<String> {
    column.has_default.then(|| {
        Snapshot::Latest.run(|| query::value(query, &[table.into(), column.number.into()]))
    })?
}

/// Returns the column's own default as SQL. A generated column has none.
pub fn own(table: Oid, column: &Column) -> Option<String> {
    column
        .generated
        .is_none()
        .then(|| read(DEFAULT, table, column))?
}

/// Returns the default of a column, or else that of its domain, as SQL.
pub fn effective(table: Oid, column: &Column) -> Option<String> {
    if column.has_default {
        own(table, column)
    } else {
        Snapshot::Latest.run(|| query::value(DOMAIN_DEFAULT, &[column.type_oid.into()]))
    }
}

/// Checks whether the default of a column, or else that of its domain, calls a volatile function.
pub fn is_volatile(table: Oid, column: &Column) -> bool {
    let of_domain =
        || Snapshot::Latest.run(|| query::value(DOMAIN_TREE, &[column.type_oid.into()]));
    let default = read(TREE, table, column).or_else(of_domain);
    default.is_some_and(|default| tree::is_volatile(&default))
}

/// Returns the column's expression as SQL of the column's type, if it is a constant.
pub fn constant(table: Oid, column: &Column) -> Option<String> {
    read(TREE, table, column).filter(|tree| constant::is_constant(tree))?;
    let sql = read(DEFAULT, table, column)?;
    Some(format!(
        "({sql})::{}",
        type_name(column.type_oid, column.type_mod)
    ))
}

/// Returns the names of the columns from which a column is generated.
pub fn inputs(table: Oid, column: &Column) -> Vec<String> {
    let expression = column.generated.and_then(|_| read(TREE, table, column));
    expression.map_or_else(Vec::new, |one| {
        lookup::column_names(table, &tree::stored_columns(&one))
    })
}

/// Returns the numbers of the columns by which a generated column only divides.
pub fn divisors(table: Oid, column: &Column) -> Vec<i16> {
    let expression = column.generated.and_then(|_| read(TREE, table, column));
    expression.map_or_else(Vec::new, |one| column_origin::stored_divisors(&one))
}

/// Returns SQL for the value that the existing rows got in a new column. PostgreSQL forgets it when
/// it rewrites the table.
pub fn added_value(table: Oid, column: &str) -> Option<String> {
    Snapshot::Latest.run(|| query::value(ADDED_VALUE, &[table.into(), column.into()]))
}

/// Returns as JSON the value that ADD COLUMN gave the existing rows, or `None` if it is unknown.
/// Unlike [`added_value`], it also searches the partitions, and returns `null` for a column that
/// has neither a stored value nor a default.
pub fn added_json(table: Oid, column: &str) -> Option<String> {
    let family = [vec![table], lookup::partitions(table)].concat();
    Snapshot::Latest.run(|| query::value(ADDED_JSON, &[table.into(), column.into(), family.into()]))
}
