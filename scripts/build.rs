//! Builds the crate again when a file is added to `sql/`, which `include_dir!` does not notice by itself.
//! Tells the tests which optional things this machine has; a test that lacks one is reported as ignored.

fn main() {
    println!("cargo::rerun-if-changed=sql");
    println!("cargo::rustc-check-cfg=cfg(has, values(any()))");
    if std::env::var_os("CARGO_FEATURE_PG_TEST").is_some() {
        println!("cargo::rerun-if-env-changed=COMMUNITY_CORE_HAS");
        let things = std::env::var("COMMUNITY_CORE_HAS").unwrap_or_default();
        for thing in things.split_whitespace() {
            println!("cargo::rustc-cfg=has=\"{thing}\"");
        }
    }
}
