//! Computes the hashes of an audit log, as docs/details/audit-format.md specifies them. A list is
//! hashed as SHA-256 over the bytes that `array_send` writes for a `bytea[]`, so SQL can compute
//! the same hashes. Contains no calls to PostgreSQL.
//!
//! Terms:
//! - entry: a row of an audit log
//! - digest: the hash of an entry's contents

use ring::digest::{Context, SHA256};

pub type Hash = [u8; 32];

/// Used as the previous hash for the first entry of a chain.
pub const START: Hash = [0; 32];

/// Returns the SHA-256 of the concatenated pieces.
pub fn sha256(pieces: &[&[u8]]) -> Hash {
    let mut context = Context::new(&SHA256);
    for piece in pieces {
        context.update(piece);
    }
    from_bytes(Some(context.finish().as_ref()))
}

/// Returns `sha256(array_send(ARRAY[parts]))`. Each array element is passed as `PIECES` slices,
/// which are hashed as if they were concatenated.
pub fn hash_of<'a, const PIECES: usize>(
    parts: impl ExactSizeIterator<Item = [&'a [u8]; PIECES]>,
) -> Hash {
    let mut hasher = ListHasher::new(parts.len());
    parts.for_each(|part| hasher.add(part));
    hasher.finish()
}

/// The most bytes that a [`ListHasher`] collects. The list of an ordinary entry is shorter.
const PENDING_BYTES: usize = 1000;

/// Hashes a list one element at a time, so that the elements need not be in memory together. Their
/// number must be known in advance.
pub struct ListHasher {
    context: Context,
    /// The bytes that are not hashed yet. Each call of `ring` has a fixed cost, which would outweigh
    /// the hashing of a column's name or length.
    pending: Vec<u8>,
}

impl ListHasher {
    pub fn new(count: usize) -> ListHasher {
        const BYTEA: u32 = 17;
        // The header that `array_send` writes: one dimension, no NULLs, the element type, the
        // number of elements, and the lower bound.
        let header = [1, 0, BYTEA, count as u32, 1].map(u32::to_be_bytes);
        let mut pending = Vec::with_capacity(PENDING_BYTES);
        pending.extend_from_slice(header.as_flattened());
        ListHasher {
            context: Context::new(&SHA256),
            pending,
        }
    }

    pub fn add<const PIECES: usize>(&mut self, part: [&[u8]; PIECES]) {
        let length: usize = part.iter().map(|piece| piece.len()).sum();
        let prefix = (length as u32).to_be_bytes();
        if self.pending.len() + prefix.len() + length <= PENDING_BYTES {
            self.pending.extend_from_slice(&prefix);
            for piece in part {
                self.pending.extend_from_slice(piece);
            }
            return;
        }

        self.context.update(&self.pending);
        self.pending.clear();
        self.context.update(&prefix);
        for piece in part {
            self.context.update(piece);
        }
    }

    pub fn finish(mut self) -> Hash {
        self.context.update(&self.pending);
        from_bytes(Some(self.context.finish().as_ref()))
    }
}

/// Returns the digest of an entry from the hashes of its values and of its columns' types.
pub fn typed(values: &Hash, types: &Hash) -> Hash {
    sha256(&[values, types])
}

/// Returns the hash that links a sealed entry to the one before it. `written_at` is in microseconds
/// since 2000.
pub fn link(
    previous: &Hash,
    chain: &str,
    sequence: i64,
    written_at: Option<i64>,
    digest: &Hash,
) -> Hash {
    let written_at = written_at.map(i64::to_be_bytes);
    let parts: [&[u8]; 5] = [
        previous,
        chain.as_bytes(),
        &sequence.to_be_bytes(),
        written_at.as_ref().map_or(&[], |bytes| bytes),
        digest,
    ];
    hash_of(parts.into_iter().map(|part| [part]))
}

/// Converts a stored hash. NULL or a length other than 32 bytes yields all zeros, which match no
/// entry, so verification reports the damage instead of raising an error.
pub fn from_bytes(bytes: Option<&[u8]>) -> Hash {
    bytes.unwrap_or_default().try_into().unwrap_or(START)
}
