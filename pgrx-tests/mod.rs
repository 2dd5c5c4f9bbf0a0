//! The tests, a folder per engine, module and concern. A `#[pg_test]` runs inside a backend, in a transaction that is
//! rolled back. `client.rs` lists the tests that connect to a throwaway cluster. Files in a folder `cases` are plain SQL tests.

mod clients;
mod engines;
mod modules;
mod operations;
mod security;
mod support;

pgrx::extension_sql_file!(
    "support/prepare_test_build.sql",
    name = "prepare",
    bootstrap
);

#[test]
fn a_test_build_begins_with_the_statements_of_a_release() {
    let release = include_str!("../sql/extension/prepare.sql");
    assert!(include_str!("support/prepare_test_build.sql").starts_with(release));
}

#[pgrx::pg_schema]
mod tests {
    use pgrx::prelude::*;

    /// The fuzzer asks this. The size of the process would also count freed memory that the allocator has kept.
    #[pg_extern]
    fn bytes_in_use() -> i64 {
        crate::pg::heap::bytes_in_use() as i64
    }

    #[pg_test]
    fn the_library_is_installed() {
        let loaded = Spi::get_one::<bool>(
            "SELECT count(*) = 1 FROM pg_extension WHERE extname = 'community_core'",
        );
        assert_eq!(loaded, Ok(Some(true)));
    }
}
