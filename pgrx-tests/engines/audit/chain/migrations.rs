//! Random transactions mixed with column changes, renames, and dump and restore. No verifier accuses the logs.

use super::histories::{Dice, TABLES, transaction};
use super::{count, faults, run};
use crate::claims::support::client::texts;
use crate::claims::support::cluster::{Database, sqlstate};
use crate::claims::support::populated::Checkpoint;

/// Each with its SQLSTATE. `@` is a log, and `#` a new name.
const MIGRATIONS: [(&str, &str); 14] = [
    (
        "ALTER TABLE @ ADD # text; ALTER TABLE @ ALTER # SET DEFAULT 'later'",
        "",
    ),
    (
        "ALTER TABLE @ ADD # text DEFAULT 'web'; ALTER TABLE @ ALTER # DROP DEFAULT",
        "",
    ),
    (
        "ALTER TABLE @ ADD # int DEFAULT 5; ALTER TABLE @ ALTER # TYPE bigint",
        "",
    ),
    ("ALTER TABLE @ ADD # timestamptz DEFAULT now()", ""),
    ("ALTER TABLE @ ADD # uuid DEFAULT gen_random_uuid()", ""),
    (
        "CREATE TYPE # AS ENUM ('a'); ALTER TABLE @ ADD # #[] DEFAULT '{a}'; ALTER TYPE # RENAME TO #x",
        "",
    ),
    ("ALTER TABLE @ RENAME TO #; ALTER TABLE # RENAME TO @", ""),
    (
        "ALTER SCHEMA public RENAME TO #; ALTER SCHEMA # RENAME TO public",
        "",
    ),
    (
        "ALTER TABLE goods RENAME TO #; ALTER TABLE # RENAME TO goods",
        "",
    ),
    (
        "ALTER TABLE @ ADD # text; ALTER TABLE @ RENAME # TO other",
        "0A000",
    ),
    ("ALTER TABLE @ ADD # text; ALTER TABLE @ DROP #", "0A000"),
    (
        "ALTER TABLE @ ADD # int DEFAULT 500; ALTER TABLE @ ALTER # TYPE money",
        "0A000",
    ),
    (
        "ALTER TABLE @ ADD # numeric DEFAULT 1.25; ALTER TABLE @ ALTER # TYPE numeric(5, 1)",
        "0A000",
    ),
    (
        "CREATE TYPE # AS ENUM ('a'); ALTER TABLE @ ADD # # DEFAULT 'a'; ALTER TYPE # RENAME VALUE 'a' TO 'b'",
        "0A000",
    ),
];

fn restored(database: &Database<'static>, options: &[&str]) -> Database<'static> {
    let cluster = database.cluster;
    let file = cluster
        .directory
        .join(format!("{}.dump", database.name))
        .display()
        .to_string();
    cluster.run(
        "pg_dump",
        &["-Fc", "-f", &file, "-d", &database.name],
        options,
    );
    let restored = Database::bare(cluster);
    cluster.run(
        "pg_restore",
        &["--exit-on-error", "-d", &restored.name, &file],
        &[],
    );
    restored
}

#[test]
fn random_migrations_and_restores_leave_the_logs_verifiable() {
    let mut dice = Dice(0x9E37_79B9_7F4A_7C15);
    let mut database = Database::engines();
    run(
        &mut database.connect(),
        &format!("{TABLES}; INSERT INTO log (org) VALUES (0)"),
    );
    for round in 0..2 {
        let mut client = database.connect();
        let checkpoint = Checkpoint::take(&mut client);
        let mut left = MIGRATIONS.to_vec();
        while !left.is_empty() {
            let (migration, expected) = left.swap_remove(dice.throw(left.len() as u64) as usize);
            let migration = migration
                .replace('@', ["log", "history"][dice.throw(2) as usize])
                .replace('#', &format!("n{round}_{}", left.len()));
            let mut statements = transaction(&mut dice);
            let place = 1 + dice.throw(statements.len() as u64 - 1) as usize;
            // A transaction that has just failed takes no migration.
            let place = place + usize::from(statements[place] == "ROLLBACK TO failing");
            statements.insert(place, migration.clone());
            for statement in statements {
                let state = sqlstate(client.batch_execute(&statement)).replace("00000", "");
                if statement != migration {
                    assert!(
                        ["", "23502"].contains(&state.as_str()),
                        "{statement}: {state}"
                    );
                    continue;
                }
                assert_eq!(state, expected, "{migration}");
                if !state.is_empty() {
                    run(&mut client, "ROLLBACK");
                    break;
                }
            }
            assert_eq!(
                texts(
                    &mut client,
                    "SELECT v::text FROM community_core.verify_audit() v"
                ),
                [""; 0],
                "{migration}"
            );
        }
        drop(client);
        database = restored(&database, &[]);
        let mut client = database.connect();
        assert_eq!(faults(&mut client), [""; 0]);
        assert_eq!(checkpoint.faults(&mut client), [""; 0]);
        assert!(
            count(
                &mut client,
                "SELECT count(*) FROM (TABLE log_head UNION ALL TABLE history_head) h WHERE chain = '~notes'"
            ) > 0
        );
    }
}

#[test]
fn a_log_that_is_created_in_an_older_snapshot_is_told_to_try_again() {
    let database = Database::engines();
    let (mut client, mut other) = (database.connect(), database.connect());
    run(&mut client, "CREATE TABLE log (id int PRIMARY KEY)");
    run(
        &mut client,
        "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1",
    );
    run(&mut other, "INSERT INTO log VALUES (1)");
    let create = "SELECT community_core.create_audit_log('log')";
    assert_eq!(sqlstate(client.batch_execute(create)), "40001");
    run(
        &mut client,
        &format!("ROLLBACK; BEGIN ISOLATION LEVEL REPEATABLE READ; {create}; COMMIT"),
    );
    assert_eq!(faults(&mut client), [""; 0]);
}

#[test]
fn a_recording_works_after_a_schema_only_dump() {
    let database = Database::engines();
    run(&mut database.connect(),
        "CREATE TABLE goods (id int PRIMARY KEY); SELECT community_core.audit_changes('goods'); INSERT INTO goods VALUES (1);
         ALTER TABLE audit_log ADD channel text NOT NULL DEFAULT 'web'; ALTER TABLE audit_log ALTER channel DROP DEFAULT");
    let copy = restored(&database, &["--schema-only"]);
    let mut client = copy.connect();
    run(&mut client, "INSERT INTO goods VALUES (1)");
    assert_eq!(texts(&mut client, "SELECT channel FROM audit_log"), ["web"]);
    assert_eq!(faults(&mut client), [""; 0]);
}
