//! The databases of stored releases.

use super::cluster::{Cluster, Database, add_extension_file};
use std::process::Command;

pub const FOLDER: &str = concat!(env!("CHECKOUT"), "/pgrx-tests/releases");

pub fn unpacked(version: &str, file: &str) -> String {
    let archive = format!("{FOLDER}/{version}.tar.gz");
    let output = Command::new("tar")
        .args(["-xzOf", &archive, file])
        .output()
        .expect("run tar");
    assert!(output.status.success(), "{archive} has no {file}");
    String::from_utf8(output.stdout).expect("text")
}

/// Returns the release's database with the release's own extension, on this library.
pub fn not_updated(version: &str) -> Database<'static> {
    Database::from_template(Cluster::shared(), &format!("release {version}"), || {
        let script = unpacked(version, "./install.sql");
        add_extension_file(&format!("community_core--{version}.sql"), script.as_bytes());
        loaded(&unpacked(version, "./database.sql"))
    })
}

/// Returns the release's dump, restored with this version of the extension and not yet migrated.
pub fn restored(version: &str) -> Database<'static> {
    let dump = unpacked(version, "./database.sql");
    loaded(&dump.replacen(&format!(" VERSION '{version}'"), "", 1))
}

/// Runs a script in a new database, from a file that the server's user can read.
pub fn loaded(script: &str) -> Database<'static> {
    let database = Database::bare(Cluster::shared());
    let file = database
        .cluster
        .directory
        .join(format!("{}.sql", database.name));
    std::fs::write(&file, script).expect("write");
    let quietly = ["-qX", "-o", "/dev/null", "-v", "ON_ERROR_STOP=1"];
    let file = file.display().to_string();
    database
        .cluster
        .run("psql", &quietly, &["-d", &database.name, "-f", &file]);
    database
}
