//! Packs the seals of cut entries, and reads them again.
//!
//! A pack is the row of its first seal, whose `digest` goes on with the time and digest of each seal that follows. Their hashes
//! follow from these. So a cut seal takes 40 bytes, and all readers see the seals as they were.

use crate::engines::audit::log::hash::{Hash, from_bytes, link};
use crate::pg::query::Record;
use pgrx::prelude::*;

/// Stands for the time of an entry that was there before its log.
const UNDATED: i64 = i64::MIN;

/// Packs the seals of chain $1 behind number $2 up to $3, and adds them to the pack of an earlier cut. A pack lies within a
/// block of 40 numbers, so it needs no TOAST. Orders keep their rows, and all seals of a pack have a time or none.
/// It has no join, which a table without statistics would turn into a loop over all pairs.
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

/// The part of a seal that its chain's hashes cover.
#[derive(Clone, Copy)]
pub struct ChainLink {
    pub sequence: i64,
    pub written_at: Option<i64>,
    pub digest: Hash,
    pub hash: Hash,
}

/// Returns the seals of a row that begins with `sequence`, `written_at`, `digest` and `hash`. The row's other columns belong to
/// the first of them.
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
