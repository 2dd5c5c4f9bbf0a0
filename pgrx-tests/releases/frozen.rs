//! The files of a stored release never change. `pgrx-tests/releases/tools/keep-release` adds a release's files to `frozen.sha256`.
//! It also replaces the previous release's manual and `api.txt`, of which only one version is stored.

use sha2::{Digest, Sha256};
use std::path::Path;

const FROZEN: &str = include_str!("frozen.sha256");

fn root() -> &'static Path {
    Path::new(env!("CHECKOUT"))
}

#[test]
fn the_files_of_stored_releases_are_unchanged() {
    for line in FROZEN.lines() {
        let (hash, path) = line.split_once("  ").expect("a hash and a path");
        let bytes = std::fs::read(root().join(path)).expect(path);
        assert_eq!(hex::encode(Sha256::digest(bytes)), hash, "{path}");
    }
}

#[test]
fn every_stored_release_is_frozen() {
    assert!(FROZEN.contains("releases/api.txt\n"), "api.txt");
    assert!(FROZEN.contains("releases/manual/"), "the manual");

    let entries = std::fs::read_dir(root().join("pgrx-tests/releases")).expect("the releases");
    for entry in entries {
        let name = entry.expect("a file").file_name();
        let name = name.to_string_lossy();
        if name.ends_with(".tar.gz") {
            assert!(FROZEN.contains(&format!("releases/{name}\n")), "{name}");
        }
    }
}
