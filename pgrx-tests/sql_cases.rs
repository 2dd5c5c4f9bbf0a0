//! A test for each file in a folder `cases`, written by `build.rs`. `scripts/test-sql` describes the files.

use crate::claims::support::cluster::{Cluster, Database};
use crate::claims::support::stored::not_updated;

include!(concat!(env!("OUT_DIR"), "/sql_cases.rs"));

/// Returns the database that a comment line of the case chooses.
fn database_of(case: &str) -> Database<'static> {
    let chosen = |line: &str| match line.split_once(": ")? {
        ("-- modules", modules) => Some(Database::with_modules(Cluster::shared(), modules)),
        ("-- release", version) => Some(not_updated(version)),
        _ => None,
    };
    let database = case.lines().find_map(chosen);
    database.unwrap_or_else(|| Database::bare(Cluster::shared()))
}

fn run_in(database: &Database, file: &str) {
    let arguments = ["--here", file];
    (database.cluster).script("scripts/test-sql", &database.name, &arguments);
}

fn run(path: &str) {
    let file = format!("{}/{path}", env!("CHECKOUT"));
    let case = std::fs::read_to_string(&file).expect(path);
    run_in(&database_of(&case), &file);
}

fn run_text(case: &str) {
    let database = database_of(case);
    let file = database.cluster.directory.join("case.sql");
    std::fs::write(&file, case).expect("write the case");
    run_in(&database, &file.display().to_string());
}

#[test]
#[should_panic(expected = "expected '2', got '1'")]
fn a_case_with_a_false_assertion_fails() {
    run_text("SELECT test.equal(1, 2);");
}

#[test]
#[should_panic(expected = "the test asserts something")]
fn a_case_without_an_assertion_fails() {
    run_text("SELECT 1;");
}

#[test]
fn the_script_alone_gives_a_case_its_database() {
    let cluster = Cluster::shared();
    let file = cluster.directory.join("case.sql").display().to_string();
    let case = "-- modules: none\nSELECT test.equal(count(*), 0) FROM community_core.modules();";
    std::fs::write(&file, case).expect("write the case");
    let printed = cluster.script("scripts/test-sql", "postgres", &[&file]);
    assert!(printed.ends_with("1 passed, 0 failed\n"), "{printed}");
}
