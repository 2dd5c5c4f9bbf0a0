//! Keeps Rust's backtraces out of PostgreSQL's errors, even if the server's environment asks for
//! them.

/// Call this when the library is loaded, before the first error.
pub fn disable() {
    // SAFETY: a backend has one thread, so no other reads the environment meanwhile.
    unsafe { std::env::set_var("RUST_LIB_BACKTRACE", "0") };
}
