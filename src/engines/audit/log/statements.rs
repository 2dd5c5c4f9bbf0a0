//! The statements over a log and its side tables. [`super::Log::sql`] fills the holes in angle brackets. Row `l` is an
//! entry, and row `s` a seal.

/// Reads the rows that a statement inserted.
pub const INSERTED: &str = "SELECT <key>::text, <chain>, <values> FROM entries l";

/// Reads the entries with the keys $1, each with the index of its key.
pub const ENTRIES_BY_KEYS: &str = "
SELECT k.number - 1, <values> FROM unnest($1::<key_type>[]) WITH ORDINALITY k (id, number)
LEFT JOIN LATERAL (SELECT * FROM ONLY <log> l WHERE <key> = k.id LIMIT 1) l ON true";

pub const LAST_NOTE: &str = "SELECT max(sequence) FROM <seal> WHERE chain = '~notes'";

/// Checks whether one of the chains $1 had its first seal at the time $2.
pub const HAS_BEGUN: &str =
    "SELECT true FROM <seal> WHERE chain = ANY ($1) AND sequence = 1 AND written_at <= $2";

pub const ANY_ENTRY: &str = "SELECT true FROM ONLY <log> LIMIT 1";

pub const ANY_SEAL: &str = "SELECT true FROM <seal> UNION ALL SELECT true FROM <head> LIMIT 1";

/// A restore fills one side table after the other.
pub const IS_IN_USE: &str = "SELECT EXISTS (TABLE <seal>) AND EXISTS (TABLE <head>)";

/// Reads the entries without a seal, in the order in which they are stored.
pub const TO_SEAL: &str = "
SELECT <key>::text, <chain>, <values> FROM ONLY <log> l
WHERE NOT EXISTS (SELECT FROM <seal> s WHERE s.entry = <key>) ORDER BY l.ctid";

/// Lists the entries without a seal in the chains $1, or in all. Rows of children of the log have none.
pub const UNSEALED: &str = "
SELECT <chain>, <key>::text FROM <log> l
WHERE ($1::text[] IS NULL OR <chain> = ANY ($1))
  AND NOT EXISTS (SELECT FROM <seal> s WHERE s.entry = <key> AND l.tableoid = <oid>)";

/// Reads the heads of the chains $1, or all.
pub const HEADS: &str = "SELECT chain, size, hash FROM <head> WHERE $1::text[] IS NULL OR chain = ANY ($1) ORDER BY chain";

pub const HAS_CHAIN: &str = "
SELECT true FROM <head> WHERE chain = ANY ($1) UNION ALL SELECT true FROM <seal> WHERE chain = ANY ($1) LIMIT 1";

/// Reads the row of chain $1 that has seal $2, if any does.
pub const SEAL_AT: &str = "
SELECT sequence, written_at, digest, hash FROM <seal> WHERE chain = $1 AND sequence <= $2 ORDER BY sequence DESC LIMIT 1";

/// Reads each entry of the chains $1, or of all, with its seal. Reads the children of the log too: their rows have no seals.
pub const ENTRIES: &str = "
SELECT coalesce(s.chain, <chain>), s.sequence, s.digest, s.personal::text, <is_invented>, <key>, <values>
FROM <log> l LEFT JOIN <seal> s ON s.entry = <key> AND l.tableoid = <oid>
WHERE $1::text[] IS NULL OR coalesce(s.chain, <chain>) = ANY ($1)";

/// As [`ENTRIES`], for the seals of chains $1 behind the numbers $2, up to the numbers $3. Reads through indexes only.
pub const ENTRIES_OF_RANGES: &str = "
SELECT s.chain, s.sequence, s.digest, s.personal::text, <is_invented>, <key>, <values>
FROM unnest($1, $2, $3) AS r (chain, after, until),
     LATERAL (SELECT * FROM <seal> WHERE chain = r.chain AND sequence > r.after AND sequence <= r.until OFFSET 0) s,
     LATERAL (SELECT * FROM ONLY <log> l WHERE <key> = s.entry OFFSET 0) l";

/// Reads the seals of the chains $1, or of all, in their order. The last column says whether a seal needs an entry.
pub const SEALS: &str = "
SELECT sequence, written_at, digest, hash, chain, entry, personal::text, erasure::text, entry IS NOT NULL OR erasure IS NULL
FROM <seal> WHERE $1::text[] IS NULL OR chain = ANY ($1) ORDER BY chain, sequence";

/// As [`SEALS`], for ranges. Each begins with the row of the seal that it follows.
pub const SEALS_OF_RANGES: &str = "
SELECT sequence, written_at, digest, hash, s.chain, entry, personal::text, erasure::text, entry IS NOT NULL OR erasure IS NULL
FROM unnest($1, $2, $3) AS r (chain, after, until),
     LATERAL (SELECT * FROM <seal> WHERE chain = r.chain AND sequence <= r.until
                AND sequence >= coalesce(
            (SELECT sequence FROM <seal> WHERE chain = r.chain AND sequence <= r.after ORDER BY sequence DESC LIMIT 1), r.after)
              ORDER BY sequence OFFSET 0) s";

/// Reads the orders of chain $1 behind number $2.
pub const LATER_ERASURE_RECORDS: &str = "SELECT erasure::text, digest FROM <seal> WHERE chain = $1 AND sequence > $2 AND erasure IS NOT NULL";

/// Reads the oldest entries. Chains $1 were cut up to the numbers $2.
pub const OLDEST: &str = "
SELECT s.digest, s.personal::text, <values> FROM (
    SELECT s.* FROM <head> h LEFT JOIN unnest($1, $2) AS cut (chain, until) ON cut.chain = h.chain, LATERAL (
        SELECT * FROM <seal> WHERE chain = h.chain AND sequence > coalesce(cut.until, 0) ORDER BY sequence LIMIT 4) s
    ORDER BY s.written_at NULLS FIRST, s.sequence LIMIT 100) s,
LATERAL (SELECT * FROM ONLY <log> l WHERE <key> = s.entry OFFSET 0) l";

/// Locks the seals of the chains $1 with the numbers $2, in this order. Returns each with its index in the arrays.
pub const LOCK_PERSONAL: &str = "
SELECT k.number - 1, s.personal::text FROM unnest($1, $2) WITH ORDINALITY k (chain, sequence, number),
LATERAL (SELECT personal FROM <seal> WHERE chain = k.chain AND sequence = k.sequence FOR NO KEY UPDATE) s";

/// Gives these seals the secrets $3. A NULL leaves its seal alone.
pub const STORE_PERSONAL: &str = "
UPDATE <seal> s SET personal = k.personal::jsonb FROM unnest($1, $2, $3) k (chain, sequence, personal)
WHERE s.chain = k.chain AND s.sequence = k.sequence AND k.personal IS NOT NULL";

/// Reads the row of chain $1 that has seal $2 and the next 1,000, with their entries.
pub const EXPORT: &str = "
SELECT s.sequence, s.written_at, s.digest, s.hash, s.entry::text, s.personal::text, s.erasure::text, <key>::text, <values>
FROM (SELECT * FROM <seal>
      WHERE chain = $1 AND sequence >= coalesce(
            (SELECT sequence FROM <seal> WHERE chain = $1 AND sequence <= $2 ORDER BY sequence DESC LIMIT 1), $2)
      ORDER BY sequence LIMIT 1001) s
LEFT JOIN ONLY <log> l ON <key> = s.entry ORDER BY s.sequence";

/// Lists the chains that have seals, with one look at the index for each.
pub const SEALED_CHAINS: &str = "
WITH RECURSIVE chains (chain) AS (
    SELECT min(chain) FROM <seal>
    UNION ALL SELECT (SELECT min(s.chain) FROM <seal> s WHERE s.chain > c.chain) FROM chains c WHERE c.chain IS NOT NULL)
SELECT chain FROM chains";

/// Reads the rows that have the seals of each range, then the next one with a time. The last column numbers the ranges.
pub const TIMES_OF_RANGES: &str = "
SELECT sequence, written_at, digest, hash, place
FROM unnest($1, $2, $3) WITH ORDINALITY AS r (chain, after, until, place), LATERAL (
    SELECT * FROM <seal> WHERE chain = r.chain AND sequence <= r.until
       AND sequence >= coalesce(
            (SELECT sequence FROM <seal> WHERE chain = r.chain AND sequence <= r.after ORDER BY sequence DESC LIMIT 1), r.after)
    UNION ALL
    (SELECT * FROM <seal> WHERE chain = r.chain AND sequence > r.until AND written_at IS NOT NULL ORDER BY sequence LIMIT 1)
    ORDER BY sequence OFFSET 0) s";

/// Finds the chains whose first entry is older than $3, with the number up to which they were cut. $1 and $2 are these cuts.
pub const DUE_CHAINS: &str = "
SELECT h.chain, coalesce(cut.until, 0) FROM <head> h LEFT JOIN unnest($1, $2) AS cut (chain, until) ON cut.chain = h.chain
WHERE h.chain <> '~notes' AND $3 > (
    SELECT written_at FROM <seal> WHERE chain = h.chain AND sequence > coalesce(cut.until, 0) AND written_at IS NOT NULL
    ORDER BY sequence LIMIT 1)
ORDER BY h.chain";

/// Returns the number up to which chain $1 is older than $4. Reads at most $3 seals with a time behind number $2.
pub const END_OF_PRUNING: &str = "
WITH next AS (
    SELECT sequence, written_at FROM <seal> WHERE chain = $1 AND sequence > $2 AND written_at IS NOT NULL
    ORDER BY sequence LIMIT $3)
SELECT max(sequence) FROM next WHERE sequence < ALL (SELECT min(sequence) FROM next WHERE written_at >= $4 HAVING count(*) > 0)";

/// Deletes the entries of chain $1 behind number $2 up to $3. Returns their number, and the latest time at which one was written.
/// The seals are locked first, as in an erasure.
pub const PRUNE: &str = "
WITH locked AS MATERIALIZED (
    SELECT sequence, entry FROM <seal> WHERE chain = $1 AND sequence > $2 AND sequence <= $3 AND entry IS NOT NULL
    ORDER BY sequence FOR UPDATE),
deleted AS (
    DELETE FROM ONLY <log> l WHERE <key> = ANY (ARRAY(SELECT entry FROM locked)) RETURNING <happened_at> AS happened_at)
SELECT count(*), max(happened_at) FROM deleted";
