//! Programs keep working: everything that the previous release offered is still there.

use crate::claims::support::cluster::{Cluster, Database};
use std::collections::HashSet;
use std::path::Path;

/// The previous release's API, which `tools/keep-release` has listed.
const RELEASED_API: &str = include_str!("api.txt");

/// The lines of `api.txt` that this release removes on purpose, each with an upgrade step.
const REMOVED: &[&str] = &[];

/// Returns the lines of `api.txt` that the database and this checkout no longer offer.
fn lost(database: &Database) -> Vec<String> {
    let root = Path::new(env!("CHECKOUT"));
    let offered =
        database
            .cluster
            .script("pgrx-tests/releases/tools/list-api", &database.name, &[]);
    let offered: HashSet<_> = offered.lines().collect();
    let is_offered = |line: &&str| match line.strip_prefix("file ") {
        Some(path) => root.join(path).exists(),
        None => offered.contains(line),
    };
    RELEASED_API
        .lines()
        .filter(|line| !is_offered(line) && !REMOVED.contains(line))
        .map(str::to_owned)
        .collect()
}

#[test]
fn everything_that_the_previous_release_offered_is_still_offered() {
    let database = Database::with_modules(Cluster::shared(), "all");
    assert_eq!(lost(&database), [""; 0]);
}

#[test]
fn a_renamed_column_and_an_ambiguous_call_are_noticed() {
    let database = Database::with_modules(Cluster::shared(), "all");
    let changes = "ALTER TABLE founders.cohorts RENAME max_members TO most;
                   CREATE FUNCTION forum.is_staff(other int DEFAULT 0) RETURNS boolean RETURN true";
    database.connect().batch_execute(changes).expect(changes);
    let lost = lost(&database).join("\n");
    assert!(
        lost.contains("column founders.cohorts.max_members"),
        "{lost}"
    );
    assert!(lost.contains("call forum.is_staff()"), "{lost}");
}
