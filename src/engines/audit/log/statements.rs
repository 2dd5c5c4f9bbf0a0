//! The SQL statements on an audit log and its hash chains. [`super::Log::sql`] fills in:
//! - `<log>`, `<oid>`: the log, whose rows (entries) have the alias `l`
//! - `<seal>`: the table with a hash record (seal) for each entry, keyed by chain and sequence
//!   number
//! - `<head>`: the table with the length and latest hash (head) of each chain
//! - `<key>`, `<key_type>`, `<chain>`: an entry's primary key, its type, and its chain's name
//! - `<values>`: the hashed bytes of each column
//! - `<is_invented>`: whether an entry's time differs from its seal's
//! - `<happened_at>`: that column, or NULL if the log lacks it
//!
//! A seal's column `personal` has the owners and salts of the entry's personal values. A seal with
//! `erasure` has no entry, and stores the record of an erasure or metadata instead. `written_at` is
//! the start of the writing transaction, or NULL for existing rows that `create_audit_log()` or
//! `seal_audit()` sealed. Pruning deletes a chain's oldest entries, and packs up to 40 of their
//! seals into the row of the first.
//!
//! Ranges are passed as three parallel arrays: the chains $1, and the sequence numbers after which
//! ($2) and up to which ($3) to read.

/// Reads the new entries from the transition table of the log's AFTER INSERT trigger.
pub const INSERTED: &str = "SELECT <key>::text, <chain>, <values> FROM entries l";

/// Reads the entries with the primary keys $1, each with its zero-based index in $1. A missing
/// entry yields NULL values.
pub const ENTRIES_BY_KEYS: &str = "
SELECT k.number - 1, <values> FROM unnest($1::<key_type>[]) WITH ORDINALITY k (id, number)
LEFT JOIN LATERAL (SELECT * FROM ONLY <log> l WHERE <key> = k.id LIMIT 1) l ON true";

pub const LAST_NOTE: &str = "SELECT max(sequence) FROM <seal> WHERE chain = '~notes'";

/// Returns a row if one of the chains $1 has a first seal that was written at or before the time
/// $2.
pub const HAS_BEGUN: &str =
    "SELECT true FROM <seal> WHERE chain = ANY ($1) AND sequence = 1 AND written_at <= $2";

pub const ANY_ENTRY: &str = "SELECT true FROM ONLY <log> LIMIT 1";

pub const ANY_SEAL: &str = "SELECT true FROM <seal> UNION ALL SELECT true FROM <head> LIMIT 1";

/// Checks whether both `<seal>` and `<head>` have rows. It is false in the middle of a restore,
/// which loads one after the other.
pub const IS_IN_USE: &str = "SELECT EXISTS (TABLE <seal>) AND EXISTS (TABLE <head>)";

/// Reads the entries without a seal, in the order in which they are stored.
pub const TO_SEAL: &str = "
SELECT <key>::text, <chain>, <values> FROM ONLY <log> l
WHERE NOT EXISTS (SELECT FROM <seal> s WHERE s.entry = <key>) ORDER BY l.ctid";

/// Lists the entries without a seal in the chains $1, or in all chains if $1 is NULL. Rows of
/// inheritance children of the log always count as unsealed.
pub const UNSEALED: &str = "
SELECT <chain>, <key>::text FROM <log> l
WHERE ($1::text[] IS NULL OR <chain> = ANY ($1))
  AND NOT EXISTS (SELECT FROM <seal> s WHERE s.entry = <key> AND l.tableoid = <oid>)";

/// Reads the heads of the chains $1, or of all chains if $1 is NULL.
pub const HEADS: &str = "SELECT chain, size, hash FROM <head> WHERE $1::text[] IS NULL OR chain = ANY ($1) ORDER BY chain";

pub const HAS_CHAIN: &str = "
SELECT true FROM <head> WHERE chain = ANY ($1) UNION ALL SELECT true FROM <seal> WHERE chain = ANY ($1) LIMIT 1";

/// Reads the row that should contain seal $2 of chain $1. After pruning, that can be a packed row
/// with a lower sequence number.
pub const SEAL_AT: &str = "
SELECT sequence, written_at, digest, hash FROM <seal> WHERE chain = $1 AND sequence <= $2 ORDER BY sequence DESC LIMIT 1";

/// Reads each entry of the chains $1 with its seal, or all entries if $1 is NULL. Rows of
/// inheritance children of the log are included, and never match a seal.
pub const ENTRIES: &str = "
SELECT coalesce(s.chain, <chain>), s.sequence, s.digest, s.personal::text, <is_invented>, <key>, <values>
FROM <log> l LEFT JOIN <seal> s ON s.entry = <key> AND l.tableoid = <oid>
WHERE $1::text[] IS NULL OR coalesce(s.chain, <chain>) = ANY ($1)";

/// Reads the entries in the ranges $1, $2, $3 with their seals. `OFFSET 0` keeps the subqueries as
/// index lookups, so that the whole log is not scanned.
pub const ENTRIES_OF_RANGES: &str = "
SELECT s.chain, s.sequence, s.digest, s.personal::text, <is_invented>, <key>, <values>
FROM unnest($1, $2, $3) AS r (chain, after, until),
     LATERAL (SELECT * FROM <seal> WHERE chain = r.chain AND sequence > r.after AND sequence <= r.until OFFSET 0) s,
     LATERAL (SELECT * FROM ONLY <log> l WHERE <key> = s.entry OFFSET 0) l";

/// Reads the seals of the chains $1 in order, or all seals if $1 is NULL. The last column is true
/// for the seal of an entry, and false for that of an erasure record or metadata.
pub const SEALS: &str = "
SELECT sequence, written_at, digest, hash, chain, entry, personal::text, erasure::text, entry IS NOT NULL OR erasure IS NULL
FROM <seal> WHERE $1::text[] IS NULL OR chain = ANY ($1) ORDER BY chain, sequence";

/// Reads the seals in the ranges $1, $2, $3 in order. Each range begins with the row that contains
/// seal $2, whose hash is needed to verify the next seal.
pub const SEALS_OF_RANGES: &str = "
SELECT sequence, written_at, digest, hash, s.chain, entry, personal::text, erasure::text, entry IS NOT NULL OR erasure IS NULL
FROM unnest($1, $2, $3) AS r (chain, after, until),
     LATERAL (SELECT * FROM <seal> WHERE chain = r.chain AND sequence <= r.until
                AND sequence >= coalesce(
            (SELECT sequence FROM <seal> WHERE chain = r.chain AND sequence <= r.after ORDER BY sequence DESC LIMIT 1), r.after)
              ORDER BY sequence OFFSET 0) s";

/// Reads the erasure records of chain $1 after sequence number $2.
pub const LATER_ERASURE_RECORDS: &str = "SELECT erasure::text, digest FROM <seal> WHERE chain = $1 AND sequence > $2 AND erasure IS NOT NULL";

/// Samples the oldest remaining entries: at most 4 per chain, and 100 in total. The chains $1 were
/// pruned up to the sequence numbers $2.
pub const OLDEST: &str = "
SELECT s.digest, s.personal::text, <values> FROM (
    SELECT s.* FROM <head> h LEFT JOIN unnest($1, $2) AS cut (chain, until) ON cut.chain = h.chain, LATERAL (
        SELECT * FROM <seal> WHERE chain = h.chain AND sequence > coalesce(cut.until, 0) ORDER BY sequence LIMIT 4) s
    ORDER BY s.written_at NULLS FIRST, s.sequence LIMIT 100) s,
LATERAL (SELECT * FROM ONLY <log> l WHERE <key> = s.entry OFFSET 0) l";

/// Locks the seals with the chains $1 and sequence numbers $2, in the order of these parallel
/// arrays. Returns each seal's zero-based array index and its column `personal`.
pub const LOCK_PERSONAL: &str = "
SELECT k.number - 1, s.personal::text FROM unnest($1, $2) WITH ORDINALITY k (chain, sequence, number),
LATERAL (SELECT personal FROM <seal> WHERE chain = k.chain AND sequence = k.sequence FOR NO KEY UPDATE) s";

/// Sets `personal` to $3 in the seals with the chains $1 and sequence numbers $2. These are
/// parallel arrays, and a NULL in $3 leaves its seal unchanged.
pub const STORE_PERSONAL: &str = "
UPDATE <seal> s SET personal = k.personal::jsonb FROM unnest($1, $2, $3) k (chain, sequence, personal)
WHERE s.chain = k.chain AND s.sequence = k.sequence AND k.personal IS NOT NULL";

/// Reads one batch of an export: the row of chain $1 that contains seal $2 and the next 1,000 rows,
/// with their entries.
pub const EXPORT: &str = "
SELECT s.sequence, s.written_at, s.digest, s.hash, s.entry::text, s.personal::text, s.erasure::text, <key>::text, <values>
FROM (SELECT * FROM <seal>
      WHERE chain = $1 AND sequence >= coalesce(
            (SELECT sequence FROM <seal> WHERE chain = $1 AND sequence <= $2 ORDER BY sequence DESC LIMIT 1), $2)
      ORDER BY sequence LIMIT 1001) s
LEFT JOIN ONLY <log> l ON <key> = s.entry ORDER BY s.sequence";

/// Lists the chains that have seals, with one index lookup per chain instead of a full scan.
pub const SEALED_CHAINS: &str = "
WITH RECURSIVE chains (chain) AS (
    SELECT min(chain) FROM <seal>
    UNION ALL SELECT (SELECT min(s.chain) FROM <seal> s WHERE s.chain > c.chain) FROM chains c WHERE c.chain IS NOT NULL)
SELECT chain FROM chains";

/// Reads the seals in the ranges $1, $2, $3. Each range is followed by the next seal that has a
/// `written_at`, which dates earlier seals without one. `place` is the range's number, from 1.
pub const TIMES_OF_RANGES: &str = "
SELECT sequence, written_at, digest, hash, place
FROM unnest($1, $2, $3) WITH ORDINALITY AS r (chain, after, until, place), LATERAL (
    SELECT * FROM <seal> WHERE chain = r.chain AND sequence <= r.until
       AND sequence >= coalesce(
            (SELECT sequence FROM <seal> WHERE chain = r.chain AND sequence <= r.after ORDER BY sequence DESC LIMIT 1), r.after)
    UNION ALL
    (SELECT * FROM <seal> WHERE chain = r.chain AND sequence > r.until AND written_at IS NOT NULL ORDER BY sequence LIMIT 1)
    ORDER BY sequence OFFSET 0) s";

/// Finds the chains whose first unpruned seal with a time is older than $3, each with the sequence
/// number up to which it is already pruned. $1 and $2 list the pruned chains and those numbers.
pub const DUE_CHAINS: &str = "
SELECT h.chain, coalesce(cut.until, 0) FROM <head> h LEFT JOIN unnest($1, $2) AS cut (chain, until) ON cut.chain = h.chain
WHERE h.chain <> '~notes' AND $3 > (
    SELECT written_at FROM <seal> WHERE chain = h.chain AND sequence > coalesce(cut.until, 0) AND written_at IS NOT NULL
    ORDER BY sequence LIMIT 1)
ORDER BY h.chain";

/// Returns the sequence number up to which chain $1 can be pruned, stopping before the first seal
/// written at or after $4. Examines at most $3 seals that have a time, after sequence number $2.
pub const END_OF_PRUNING: &str = "
WITH next AS (
    SELECT sequence, written_at FROM <seal> WHERE chain = $1 AND sequence > $2 AND written_at IS NOT NULL
    ORDER BY sequence LIMIT $3)
SELECT max(sequence) FROM next WHERE sequence < ALL (SELECT min(sequence) FROM next WHERE written_at >= $4 HAVING count(*) > 0)";

/// Deletes the entries of chain $1 after sequence number $2 up to $3, and returns their count and
/// latest `happened_at`. Locks their seals first, as an erasure does, so that the two cannot
/// deadlock.
pub const PRUNE: &str = "
WITH locked AS MATERIALIZED (
    SELECT sequence, entry FROM <seal> WHERE chain = $1 AND sequence > $2 AND sequence <= $3 AND entry IS NOT NULL
    ORDER BY sequence FOR UPDATE),
deleted AS (
    DELETE FROM ONLY <log> l WHERE <key> = ANY (ARRAY(SELECT entry FROM locked)) RETURNING <happened_at> AS happened_at)
SELECT count(*), max(happened_at) FROM deleted";
