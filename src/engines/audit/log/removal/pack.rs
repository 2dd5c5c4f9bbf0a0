//! Packs the seals of pruned audit entries into fewer rows, and unpacks them for readers.
//!
//! A pack of seals 1 to 40 is the row of seal 1, with the time (8 bytes) and digest (32 bytes) of
//! each further seal appended to its column `digest`. Their chain hashes are recomputed from these.
//! So a packed seal needs 40 bytes, and older checkpoints can still be verified.
//!
//! Terms:
//! - seal: the row of `<log>_seal` that links an entry to its hash chain
//! - digest: the hash of an entry's contents

use crate::engines::audit::log::hash::{Hash, from_bytes, link};
use crate::pg::query::Record;
use pgrx::prelude::*;

/// Encodes a NULL `written_at` in a pack, as for a row that existed before its table became a log.
const UNDATED: i64 = i64::MIN;

/// Packs the seals of chain $1 after sequence number $2 up to $3, extending the previous pack if it
/// has room. A pack stays within 1 to 40, 41 to 80 and so on, so that it needs no TOAST. Seals that
/// record an erasure keep their rows, and seals with and without a time never share a pack.
///
/// The statement avoids joins, which would compare all pairs of rows if the table has no
/// statistics.
pub const PACK: &str = "
WITH seals AS (
    SELECT sequence, erasure IS NULL AS is_entry, coalesce(timestamptz_send(written_at), int8send(1::int8 << 63)) || digest AS bytes,
           ARRAY[(sequence - 1) / 40, (erasure IS NULL)::int, (written_at IS NULL)::int] AS kind
    FROM <seal> WHERE chain = $1 AND sequence > $2 / 40 * 40 AND sequence <= $3),
starts AS (SELECT *, kind IS DISTINCT FROM lag(kind) OVER (ORDER BY sequence) AS is_start FROM seals),
runs AS MATERIALIZED (SELECT *, max(sequence) FILTER (WHERE is_start) OVER (ORDER BY sequence) AS start FROM starts WHERE is_entry),
packs AS MATERIALIZED (SELECT start, string_agg(bytes, '' ORDER BY sequence) AS bytes FROM runs GROUP BY start),
packed AS (
    UPDATE <seal> SET (entry, personal, digest) = (NULL, NULL, (SELECT substr(bytes, 9) FROM packs WHERE start = sequence))
    WHERE chain = $1 AND sequence = ANY (ARRAY(SELECT start FROM packs)))
DELETE FROM <seal> WHERE chain = $1 AND sequence = ANY (ARRAY(SELECT sequence FROM runs WHERE NOT is_start))";

/// The fields of one seal that are needed to verify its link to the previous seal.
#[derive(Clone, Copy)]
pub struct ChainLink {
    pub sequence: i64,
    pub written_at: Option<i64>,
    pub digest: Hash,
    pub hash: Hash,
}

/// Returns all seals in a row of `<log>_seal`, which is one unless the row is a pack. The query
/// must select `sequence`, `written_at`, `digest` and `hash` first. Any further columns belong to
/// the first seal.
pub fn unpack(chain: &str, row: &Record) -> impl Iterator<Item = ChainLink> + use<> {
    let bytes = row.bytes(3).unwrap_or_default();
    let (digest, rest) = match bytes.len() % 40 {
        32 => bytes.split_at(32),
        _ => (bytes, &[][..]),
    };
    let first = ChainLink {
        sequence: row.required(1),
        written_at: row.get(2).map(TimestampWithTimeZone::into_inner),
        digest: from_bytes(Some(digest)),
        hash: from_bytes(row.bytes(4)),
    };

    let others = rest.chunks(40).scan(first, |last, bytes| {
        let (time, digest) = bytes.split_first_chunk()?;
        last.sequence = last.sequence.checked_add(1)?;
        last.written_at = Some(i64::from_be_bytes(*time)).filter(|time| *time != UNDATED);
        last.digest = from_bytes(Some(digest));
        last.hash = link(
            &last.hash,
            chain,
            last.sequence,
            last.written_at,
            &last.digest,
        );
        Some(*last)
    });
    std::iter::once(first).chain(others.collect::<Vec<_>>())
}
