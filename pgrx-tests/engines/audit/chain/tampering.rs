//! A superuser changes a log behind its triggers' back, and each change is found.

use super::{count, faults, run};
use crate::claims::support::cluster::Database;
use postgres::Client;

/// Makes a log with nine entries in one chain, and an erasure of the first two behind the seventh.
fn make_log(client: &mut Client) {
    // Each in a transaction of its own.
    for statements in [
        "CREATE TABLE log (id bigint PRIMARY KEY, note text, more text, person uuid,
                           created_at timestamptz DEFAULT now());
         SELECT community_core.create_audit_log('log', erasable => '{person}')",
        "INSERT INTO log SELECT i, 'n' || i, NULL, '11111111-1111-4111-8111-111111111111' FROM generate_series(1, 2) i;
         INSERT INTO log SELECT i, 'n' || i, NULL, '22222222-2222-4222-8222-222222222222' FROM generate_series(3, 6) i;
         INSERT INTO log VALUES (7, 'n7')",
        "SELECT community_core.erase_audit_subject('11111111-1111-4111-8111-111111111111')",
        "INSERT INTO log SELECT i, 'n' || i FROM generate_series(8, 9) i",
    ] {
        run(client, statements);
    }
    assert_eq!(faults(client), Vec::<String>::new());
}

#[test]
fn each_way_to_tamper_is_reported_with_its_kind_and_entry() {
    let database = Database::engines();
    let mut client = database.connect();
    make_log(&mut client);
    run(&mut client, "SET community_core.follow_ddl = off");
    let cases: Vec<&str> = include_str!("tampering.sql")
        .split("\n-- ")
        .skip(1)
        .collect();
    let mut seen = 0;
    for case in cases {
        let Some((heading, statements)) = case.split_once('\n') else {
            continue;
        };
        let Some((what, expected)) = heading.split_once(": ") else {
            continue;
        };
        let mut transaction = client.transaction().expect("begin");
        let all = |change: &str| {
            let tables = ["log", "log_seal", "log_head"];
            tables
                .map(|table| format!("ALTER TABLE {table} {change} TRIGGER USER;"))
                .concat()
        };
        let tamper = format!("{} {statements}; {}", all("DISABLE"), all("ENABLE"));
        transaction.batch_execute(&tamper).expect(what);
        let mut expected: Vec<&str> = expected.split(", ").collect();
        expected.sort_unstable();
        assert_eq!(faults(&mut transaction), expected, "{what}");
        transaction.rollback().expect("rollback");
        seen += 1;
    }
    assert!(seen >= 20, "{seen} ways to tamper");
}

#[test]
fn an_entry_with_an_invented_time_gets_the_time_of_its_transaction() {
    let database = Database::engines();
    let mut client = database.connect();
    make_log(&mut client);
    run(
        &mut client,
        "INSERT INTO log (id, created_at) VALUES (10, '2020-01-01'), (11, NULL)",
    );
    let recent = "SELECT count(*) FROM log WHERE created_at > now() - interval '1 hour'";
    assert_eq!(count(&mut client, recent), 11);
    assert_eq!(faults(&mut client), Vec::<String>::new());
    // Without the trigger the time is sealed as it was given, and the seal tells the right one.
    run(
        &mut client,
        "ALTER TABLE log DISABLE TRIGGER audit_time;
         INSERT INTO log (id, created_at) VALUES (12, '2020-01-01');
         ALTER TABLE log ENABLE TRIGGER audit_time",
    );
    assert_eq!(faults(&mut client), ["invented time 13 12"]);
}

#[test]
fn a_checkpoint_exposes_a_superuser_who_rewrites_everything() {
    let database = Database::engines();
    let mut client = database.connect();
    make_log(&mut client);
    let checkpoint: String = client
        .query_one("SELECT community_core.audit_checkpoint('log')", &[])
        .expect("take a checkpoint")
        .get(0);
    let continues = |client: &mut Client| {
        let rows = client.query(
            "SELECT fault, sequence FROM community_core.verify_audit(checkpoint => $1)",
            &[&checkpoint],
        );
        let rows = rows.expect("verify");
        let fault = |row: &postgres::Row| (row.get::<_, String>(0), row.get::<_, Option<i64>>(1));
        rows.iter().map(fault).collect::<Vec<_>>()
    };
    run(&mut client, "INSERT INTO log VALUES (10, 'n10')");
    assert_eq!(continues(&mut client), []);
    run(
        &mut client,
        "CREATE TABLE forged (LIKE log INCLUDING ALL);
         INSERT INTO forged SELECT id, replace(note, 'n4', 'forged'), more, person, created_at FROM log ORDER BY id;
         DROP TABLE log CASCADE;
         DROP TABLE IF EXISTS log_seal, log_head;
         ALTER TABLE forged RENAME TO log;
         SELECT community_core.create_audit_log('log', erasable => '{person}')",
    );
    assert_eq!(
        faults(&mut client),
        Vec::<String>::new(),
        "nothing inside the database tells"
    );
    assert_eq!(
        continues(&mut client),
        [("checkpoint".to_owned(), Some(10))]
    );
    run(&mut client, "DROP TABLE log CASCADE");
    assert_eq!(continues(&mut client), [("checkpoint".to_owned(), None)]);
}

#[test]
fn an_erasure_without_an_order_is_reported_however_its_seal_is_spelled() {
    let database = Database::engines();
    let mut client = database.connect();
    make_log(&mut client);
    run(&mut client,
        "ALTER TABLE log DISABLE TRIGGER USER; ALTER TABLE log_seal DISABLE TRIGGER USER;
         UPDATE log_seal SET personal = jsonb_build_array(jsonb_build_array('person', false, NULL, NULL,
             encode(sha256(decode(personal -> 0 ->> 'salt', 'hex') || uuid_send(person)), 'hex')))
         FROM log WHERE id = entry AND id = 4;
         UPDATE log SET person = NULL WHERE id = 4");
    let found = "SELECT count(*) FROM community_core.verify_audit('log') WHERE entry = '4'";
    assert_eq!(count(&mut client, found), 1);
}

#[test]
fn a_column_that_is_added_beside_an_older_snapshot_is_no_tampering() {
    let database = Database::engines();
    let (mut client, mut other) = (database.connect(), database.connect());
    make_log(&mut client);
    run(
        &mut client,
        "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1",
    );
    run(&mut other, "ALTER TABLE log ADD tags text[] DEFAULT '{a}'");
    run(
        &mut client,
        "INSERT INTO log (id, tags) VALUES (10, '{b}'); COMMIT",
    );
    assert_eq!(faults(&mut other), Vec::<String>::new());
}

#[test]
fn another_encoding_and_another_collation_are_no_tampering() {
    let database = Database::engines();
    run(
        &mut database.connect(),
        "CREATE DATABASE audited_in_latin1 TEMPLATE template0 ENCODING LATIN1 LOCALE 'C'",
    );
    let mut client = database.cluster.connect("audited_in_latin1", "postgres");
    run(&mut client,
        "SET community_core.modules = 'none'; CREATE EXTENSION community_core;
         CREATE TABLE log AS SELECT id, 'x' COLLATE \"POSIX\" AS team, 'é' AS note FROM generate_series(1, 10) id;
         ALTER TABLE log ADD PRIMARY KEY (id);
         SELECT community_core.create_audit_log('log', '{team}');
         SELECT set_config(name, 'on', false) FROM pg_settings WHERE name IN ('force_parallel_mode', 'debug_parallel_query')");
    let found = "SELECT count(*) FROM community_core.verify_audit('log', 'x')";
    assert_eq!(count(&mut client, found), 0);
}
