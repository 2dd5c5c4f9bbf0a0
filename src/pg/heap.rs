//! Measures the memory of this backend, for tests.

/// Returns the bytes that PostgreSQL and Rust have allocated and not freed.
pub fn bytes_in_use() -> usize {
    // SAFETY: only reads the counters of glibc's allocator.
    let heap = unsafe { libc::mallinfo2() };
    heap.uordblks + heap.hblkhd
}
