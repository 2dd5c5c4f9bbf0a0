//! Builds the crate again when a file is added to `sql/`, which `include_dir!` does not notice by itself.

/// The functions of PostgreSQL that `src/pg/unwinding/` wraps.
const WRAPPED: &str = "
    AllocSetContextCreateInternal CopyErrorData DecrTupleDescRefCount errfinish errstart
    FreeExecutorState MemoryContextDelete MemoryContextRegisterResetCallback pfree RelationClose
    relation_close SPI_cursor_close SPI_finish";

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    if std::env::var_os("CARGO_FEATURE_EXTERNAL_SQL").is_none() {
        println!("cargo::rerun-if-changed=sql");
    }
    if std::env::var("CARGO_CFG_TARGET_OS").is_ok_and(|system| system != "macos") {
        for function in WRAPPED.split_whitespace() {
            println!("cargo::rustc-link-arg-cdylib=-Wl,--wrap={function}");
        }
    } else {
        println!(
            "cargo::warning=community_core supports only Linux: on macOS, errors can show private rows and can restart the server"
        );
    }
    #[cfg(feature = "pg_test")]
    declare_optional_things();
    #[cfg(not(feature = "pg_test"))]
    println!("cargo::rustc-check-cfg=cfg(has, values(any()))");
}

#[cfg(feature = "pg_test")]
include!("pgrx-tests/support/optional_things.rs");
