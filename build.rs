//! Builds the crate again when a file is added to `sql/`, which `include_dir!` does not notice by itself.

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    if std::env::var_os("CARGO_FEATURE_EXTERNAL_SQL").is_none() {
        println!("cargo::rerun-if-changed=sql");
    }
    if std::env::var("CARGO_CFG_TARGET_OS").is_ok_and(|system| system != "macos") {
        // src/pg/unwinding/catching.rs gives the reason.
        println!("cargo::rustc-link-arg-cdylib=-Wl,--wrap=AllocSetContextCreateInternal");
    } else {
        println!(
            "cargo::warning=community_core supports only Linux: on macOS, a failed allocation can restart the server"
        );
    }
    #[cfg(feature = "pg_test")]
    declare_optional_things();
    #[cfg(not(feature = "pg_test"))]
    println!("cargo::rustc-check-cfg=cfg(has, values(any()))");
}

#[cfg(feature = "pg_test")]
include!("pgrx-tests/support/optional_things.rs");
