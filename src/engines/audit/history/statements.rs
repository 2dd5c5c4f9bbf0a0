//! The queries that read an audited table's history. [`super::reader`] fills the placeholders in
//! angle brackets. `<is_of_table>` is only a prefilter, so a table's entries here can include those
//! of other tables, such as one with its name in another schema.
//!
//! An *entry* is a row of the audit log, and its *images* are the changed row as JSON before and
//! after the change. It has the row's primary key in `record_id`, and in `old_record_id` the
//! previous key if that changed. An *unkeyed* entry has neither, like a TRUNCATE or a bulk entry
//! for many rows.
//!
//! In the queries about one row, `$1` has its possible values of `record_id`, and each further
//! parameter is its primary key as JSON, such as `{"id": 42}`. They qualify every name, because
//! they run under the caller's search path, which the log's policies may need.

/// Reads the entries that have the row's key in `record_id` or `old_record_id`. If the images were
/// erased, those two columns still show whether an UPDATE moved the row to or from the key.
pub const KEYED: &str = "
SELECT <facts>, r.before, r.after, true,
       <may_move> AND coalesce(<had_key>, <is_old_id>), <may_move> AND coalesce(<has_key>, <is_id>)
FROM ONLY <log> l, LATERAL (SELECT <old>, <new>) r (before, after)
WHERE (<is_wanted>) AND <id> IS NOT NULL";

/// Reads the row's entries and all unkeyed entries of the table, without searching in images. The
/// result is usable only if it contains no unkeyed entry and no change of the key. Needs only `$1`.
pub const UNMOVED: &str = "
SELECT <facts>, <old>, <new>, true, false, false FROM ONLY <log> l WHERE <is_wanted> OR <id> IS NULL AND <is_of_table>";

/// Checks whether the table has any unkeyed entry. Most tables have none, so that [`HAS_UNKEYED`]
/// and [`UNKEYED`] need not run.
pub const ANY_UNKEYED: &str =
    "SELECT true FROM ONLY <log> l WHERE <id> IS NULL AND <is_of_table> LIMIT 1";

/// Checks whether an unkeyed entry may concern the row. This starts much faster than [`UNKEYED`],
/// which fetches those entries, and it reads no image.
pub const HAS_UNKEYED: &str = "
SELECT EXISTS (SELECT FROM ONLY <log> l WHERE <id> IS NULL AND <bulk_ids> IS NULL AND <is_of_table>)
    OR (SELECT pg_catalog.count(*) FILTER (WHERE <is_of_table>) OPERATOR(pg_catalog.>) 0
        FROM ONLY <log> l WHERE <bulk_ids> OPERATOR(pg_catalog.&&) $1)";

/// Reads the row's changes within bulk entries, other unkeyed entries whose images have its key,
/// and entries without images, such as a TRUNCATE.
pub const UNKEYED: &str = "
SELECT <facts>, r.before, r.after, <had_key> OR <has_key>, <had_key>, <has_key>
FROM (SELECT * FROM ONLY <log> l WHERE <id> IS NULL AND <bulk_ids> IS NULL
      UNION ALL (SELECT * FROM ONLY <log> l WHERE <bulk_ids> OPERATOR(pg_catalog.&&) $1 OFFSET 0)) l
LEFT JOIN LATERAL ROWS FROM (
    pg_catalog.jsonb_array_elements(CASE WHEN <is_in_bulk> AND <old_is_array> THEN <old> END),
    pg_catalog.jsonb_array_elements(CASE WHEN <is_in_bulk> AND <new_is_array> THEN <new> END)) bulk (before, after) ON true,
LATERAL (SELECT coalesce(bulk.before, <old>), coalesce(bulk.after, <new>)) r (before, after)
WHERE <is_of_table> AND (<had_key> OR <has_key> OR <old> IS NULL AND <new> IS NULL)";

/// Reads the changes of all rows, sorted by primary key. Unless $1 is NULL, it reads only those
/// after the time $1, and those of transactions that began at the times $2. An UPDATE of a key
/// appears under both the old and the new key.
pub const BY_KEY: &str = "
SELECT <facts>, r.before, r.after, k.key IS NOT NULL OR <operation>::text <> 'TRUNCATE',
       keys.old = k.key, keys.new = k.key, convert_to(k.key, 'UTF8') AS sorted
FROM ONLY <log> l <join_rows>,
LATERAL (SELECT coalesce(<key_before>, <old_id>::text, <id>::text) COLLATE \"C\",
                coalesce(<key_after>, <id>::text) COLLATE \"C\" OFFSET 0) keys (old, new),
LATERAL (SELECT coalesce(keys.old, keys.new) UNION ALL SELECT keys.new WHERE keys.new <> keys.old) k (key)
WHERE <is_of_table> AND ($1::timestamptz IS NULL OR <happened_at> > $1 OR <time> > $1 OR <time> = ANY ($2::timestamptz[]))
ORDER BY sorted NULLS FIRST";

/// Checks whether the table has an entry of a transaction that had begun at the time $1.
pub const HAS_EARLIER: &str =
    "SELECT true FROM ONLY <log> l WHERE <is_of_table> AND <time> <= $1 LIMIT 1";

/// Lists the transactions that had begun at the time $1, and wrote an entry later.
pub const OPEN: &str = "SELECT DISTINCT <time>, <transaction>::text FROM ONLY <log> l WHERE <happened_at> > $1 AND <time> <= $1";

/// Checks whether the transaction that began at $2 wrote an entry after the time $1. $3 is its id,
/// or NULL if that is unknown.
pub const IS_OPEN: &str = "
SELECT true FROM ONLY <log> l WHERE <time> = $2 AND <happened_at> > $1 AND ($3 IS NULL OR <transaction>::text = $3) LIMIT 1";
