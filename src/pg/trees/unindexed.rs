//! Finds large tables that a query reads whole for lack of an index.

use crate::pg::query;
use pgrx::pg_sys::Oid;

/// Reading this many pages takes a few milliseconds.
const FEW_PAGES: i64 = 128;

/// Computes what percentage of table $1 fits in $3 pages. Returns no row unless more than $3 pages
/// lack an index that begins with one of the columns $2. Each partition is checked separately,
/// because it can have indexes of its own.
const SHARE: &str = "
SELECT 100 * $3::float8 / sum(pages)::float8
FROM pg_class c, LATERAL (SELECT pg_relation_size(c.oid) / current_setting('block_size')::int) AS size (pages)
WHERE c.relkind = 'r' AND c.oid = ANY ($1 || ARRAY(SELECT relid::oid FROM pg_partition_tree($1)))
HAVING sum(pages) FILTER (WHERE NOT EXISTS (
    SELECT FROM pg_index i JOIN pg_attribute a ON (a.attrelid, a.attnum) = (i.indrelid, i.indkey[0])
    WHERE i.indrelid = c.oid AND i.indisvalid AND a.attname::text = ANY ($2))) > $3";

/// Returns the percentage of the table that is quick to read. Returns `None` if the table is small,
/// or if an index begins with one of `columns`.
pub fn affordable_percent(table: Oid, columns: Vec<String>) -> Option<f64> {
    query::value(SHARE, &[table.into(), columns.into(), FEW_PAGES.into()])
}
