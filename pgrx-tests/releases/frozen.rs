//! The files of a stored release never change. `pgrx-tests/releases/tools/keep-release` adds a release's files to `frozen.sha256`.
//! All releases share `api.txt`, so the script replaces that file's hash when it adds lines to it.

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

    let entries = std::fs::read_dir(root().join("pgrx-tests/releases")).expect("the releases");
    for entry in entries {
        let name = entry.expect("a file").file_name();
        let Some(version) = name.to_str().and_then(|name| name.strip_suffix(".tar.gz")) else {
            continue;
        };
        let mut files = vec![format!("{version}.tar.gz")];
        if version != "0.2.0" {
            files.push(format!("manual/{version}.md"));
        }
        for file in files {
            assert!(FROZEN.contains(&format!("releases/{file}\n")), "{file}");
        }
    }
}
