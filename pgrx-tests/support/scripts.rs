//! Runs the checkout's scripts against a test cluster.

use super::cluster::{Cluster, bin_directory};
use std::process::Command;

impl Cluster {
    /// Returns what the script prints. A failure shows its output.
    pub fn script(&self, path: &str, database: &str, arguments: &[&str]) -> String {
        let programs = std::env::var("PATH").unwrap_or_default();
        let output = Command::new(format!("{}/{path}", env!("CHECKOUT")))
            .args(arguments)
            .env("PATH", format!("{}:{programs}", bin_directory().display()))
            .env("PGHOST", &self.directory)
            .env("PGUSER", "postgres")
            .env("PGDATABASE", database)
            .env_remove("PGPORT")
            .output()
            .expect(path);
        let printed = String::from_utf8_lossy(&output.stdout).into_owned();
        let errors = String::from_utf8_lossy(&output.stderr);
        assert!(output.status.success(), "{printed}{errors}");
        printed
    }
}
