/// Sets `cfg(has = "…")` for each optional thing that this machine has. A test that lacks one is reported as ignored.
fn declare_optional_things() {
    println!("cargo::rerun-if-env-changed=COMMUNITY_CORE_HAS");
    println!("cargo::rustc-check-cfg=cfg(has, values(any()))");
    let things = std::env::var("COMMUNITY_CORE_HAS").unwrap_or_default();
    for thing in things.split_whitespace() {
        println!("cargo::rustc-cfg=has=\"{thing}\"");
    }
}
