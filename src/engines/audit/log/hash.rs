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
    let mut hasher = BufferedHasher::new();
    for piece in pieces {
        hasher.add(piece);
    }
    hasher.finish()
}

/// Collects short pieces before hashing them. Each call of `ring` has a fixed cost, which would
/// outweigh the hashing of a column's name or length.
struct BufferedHasher {
    context: Context,
    buffer: [u8; 1024],
    length: usize,
}

impl BufferedHasher {
    fn new() -> BufferedHasher {
        BufferedHasher {
            context: Context::new(&SHA256),
            buffer: [0; _],
            length: 0,
        }
    }

    #[inline]
    fn add(&mut self, piece: &[u8]) {
        if let Some(room) = self.buffer[self.length..].get_mut(..piece.len()) {
            room.copy_from_slice(piece);
            self.length += piece.len();
        } else {
            self.flush();
            self.context.update(piece);
        }
    }

    fn flush(&mut self) {
        self.context.update(&self.buffer[..self.length]);
        self.length = 0;
    }

    fn finish(mut self) -> Hash {
        self.flush();
        from_bytes(Some(self.context.finish().as_ref()))
    }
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

/// Hashes a list one element at a time, so that the elements need not be in memory together. Their
/// number must be known in advance.
pub struct ListHasher(BufferedHasher);

impl ListHasher {
    pub fn new(count: usize) -> ListHasher {
        const BYTEA: u32 = 17;
        // The header that `array_send` writes: one dimension, no NULLs, the element type, the
        // number of elements, and the lower bound.
        let header = [1, 0, BYTEA, count as u32, 1].map(u32::to_be_bytes);
        let mut hasher = BufferedHasher::new();
        hasher.add(header.as_flattened());
        ListHasher(hasher)
    }

    pub fn add<const PIECES: usize>(&mut self, part: [&[u8]; PIECES]) {
        let length: usize = part.iter().map(|piece| piece.len()).sum();
        self.0.add(&(length as u32).to_be_bytes());
        part.iter().for_each(|piece| self.0.add(piece));
    }

    pub fn finish(self) -> Hash {
        self.0.finish()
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
