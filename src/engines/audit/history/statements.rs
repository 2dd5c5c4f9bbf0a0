//! The statements that read a recording's entries. [`super::reader`] fills the holes in angle brackets. Those about one row
//! qualify every name: they run under the caller's search path, which the log's policies may need.
//!
//! `$1` has the texts by which entries can name the row. Each further argument is the key as a part of an image.

/// Reads the entries that name the row.
pub const KEYED: &str = "
SELECT <facts>, r.before, r.after, true, <may_move> AND <had_key>, <may_move> AND <has_key>
FROM ONLY <log> l, LATERAL (SELECT <old>, <new>) r (before, after)
WHERE (<is_wanted>) AND <id> IS NOT NULL AND <is_of_table>";

/// Does the work of [`KEYED`] and [`ANY_UNKEYED`] for a row whose key never changed, and needs only `$1`.
pub const UNMOVED: &str = "
SELECT <facts>, <old>, <new>, true, false, false FROM ONLY <log> l WHERE (<is_wanted> OR <id> IS NULL) AND <is_of_table>";

/// Finds any entry of the table that names no row. Most tables have none, and then need neither statement below.
pub const ANY_UNKEYED: &str =
    "SELECT true FROM ONLY <log> l WHERE <id> IS NULL AND <is_of_table> LIMIT 1";

/// Checks whether [`UNKEYED`] can find anything. It starts much faster, and reads no image.
pub const HAS_UNKEYED: &str = "
SELECT EXISTS (SELECT FROM ONLY <log> l WHERE <id> IS NULL AND <bulk_ids> IS NULL AND <is_of_table>)
    OR (SELECT pg_catalog.count(*) FILTER (WHERE <is_of_table>) OPERATOR(pg_catalog.>) 0
        FROM ONLY <log> l WHERE <bulk_ids> OPERATOR(pg_catalog.&&) $1)";

/// Reads the row's part of bulk entries, the entries that have its key in their images only, and each TRUNCATE.
pub const UNKEYED: &str = "
SELECT <facts>, r.before, r.after, <had_key> OR <has_key>, <had_key>, <has_key>
FROM (SELECT * FROM ONLY <log> l WHERE <id> IS NULL AND <bulk_ids> IS NULL
      UNION ALL (SELECT * FROM ONLY <log> l WHERE <bulk_ids> OPERATOR(pg_catalog.&&) $1 OFFSET 0)) l
LEFT JOIN LATERAL ROWS FROM (
    pg_catalog.jsonb_array_elements(CASE WHEN <is_in_bulk> AND <old_is_array> THEN <old> END),
    pg_catalog.jsonb_array_elements(CASE WHEN <is_in_bulk> AND <new_is_array> THEN <new> END)) bulk (before, after) ON true,
LATERAL (SELECT coalesce(bulk.before, <old>), coalesce(bulk.after, <new>)) r (before, after)
WHERE <is_of_table> AND (<had_key> OR <has_key> OR <old> IS NULL AND <new> IS NULL)";

/// Reads the changes of all rows after the time $1, and those of transactions that began at the times $2, ordered by their
/// keys. A change of the key appears under both.
pub const BY_KEY: &str = "
SELECT <facts>, r.before, r.after, k.key IS NOT NULL OR <operation>::text <> 'TRUNCATE',
       keys.old = k.key, keys.new = k.key, convert_to(k.key, 'UTF8') AS sorted
FROM ONLY <log> l <join_rows>,
LATERAL (SELECT coalesce(<key_before>, <old_id>::text, <id>::text) COLLATE \"C\",
                coalesce(<key_after>, <id>::text) COLLATE \"C\" OFFSET 0) keys (old, new),
LATERAL (SELECT coalesce(keys.old, keys.new) UNION ALL SELECT keys.new WHERE keys.new <> keys.old) k (key)
WHERE <is_of_table> AND ($1::timestamptz IS NULL OR <happened_at> > $1 OR <time> > $1 OR <time> = ANY ($2::timestamptz[]))
ORDER BY sorted NULLS FIRST";

/// Reads the images of the live rows, in the order of [`BY_KEY`]. If $1 is true, it adds the hashes of compressed values.
pub const LIVE: &str = "
SELECT convert_to(<key_after>, 'UTF8') AS sorted, r.after, CASE WHEN $1 THEN r.hashes END
FROM (SELECT \"audit image\", \"audit hashes\" FROM <images> i) r (after, hashes) ORDER BY sorted";

/// Checks whether the table has an entry of a transaction that had begun at the time $1.
pub const HAS_EARLIER: &str =
    "SELECT true FROM ONLY <log> l WHERE <is_of_table> AND <time> <= $1 LIMIT 1";

/// Lists the transactions that had begun at the time $1, and wrote an entry later.
pub const OPEN: &str = "SELECT DISTINCT <time>, <transaction>::text FROM ONLY <log> l WHERE <happened_at> > $1 AND <time> <= $1";

/// Checks whether the transaction with the start $2 and the id $3, if it is known, wrote an entry after the time $1.
pub const IS_OPEN: &str = "
SELECT true FROM ONLY <log> l WHERE <time> = $2 AND <happened_at> > $1 AND ($3 IS NULL OR <transaction>::text = $3) LIMIT 1";
