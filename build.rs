//! Builds the crate again when a file is added to `sql/`, which `include_dir!` does not notice by itself.

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    if std::env::var_os("CARGO_FEATURE_EXTERNAL_SQL").is_none() {
        println!("cargo::rerun-if-changed=sql");
    }
    #[cfg(feature = "pg_test")]
    declare_optional_things();
    #[cfg(not(feature = "pg_test"))]
    println!("cargo::rustc-check-cfg=cfg(has, values(any()))");
}

#[cfg(feature = "pg_test")]
include!("pgrx-tests/support/optional_things.rs");
