//! Claims about the audit that one connection cannot show.

mod concurrency;
mod erasing;
mod export;
mod histories;
mod kept;
mod migrations;
mod recording;
mod reviewer;
mod tampering;
mod verdicts;

use crate::claims::support::client::number as count;
use crate::claims::support::client::run;
use crate::claims::support::cluster::{Database, sqlstate};
use postgres::{Client, GenericClient};

const PERSON: &str = "11111111-1111-4111-8111-111111111111";

/// A consent log as the founders module has it: written by a trigger of a role without rights.
fn consent_log(client: &mut Client) {
    run(
        client,
        "CREATE SCHEMA founders;
         CREATE TABLE founders.consent_audit_log (
             id uuid PRIMARY KEY DEFAULT gen_random_uuid(), user_id uuid, category text,
             previous_value boolean, new_value boolean,
             changed_at timestamptz DEFAULT now(), ip_address text, user_agent text);
         SELECT community_core.create_audit_log('founders.consent_audit_log',
                    erasable => '{user_id,ip_address,user_agent}')",
    );
}

fn write(client: &mut Client, user: &str, how_many: i32) {
    client
        .execute(
            "INSERT INTO founders.consent_audit_log (user_id, category, new_value, ip_address)
             SELECT $1::text::uuid, 'benchmarks', i % 2 = 0, '10.0.0.' || i
             FROM generate_series(1, $2) i",
            &[&user, &how_many],
        )
        .expect("write entries");
}

/// Returns the faults as kind, number in the chain and entry, after checking that the verifier of exports finds the same.
fn faults(client: &mut impl GenericClient) -> Vec<String> {
    let texts = |client: &mut _,
                 query: &str,
                 log: &[&(dyn postgres::types::ToSql + Sync)]|
     -> Vec<String> {
        let rows = GenericClient::query(client, query, log).expect(query);
        rows.iter().map(|row| row.get(0)).collect()
    };
    let mut all = Vec::new();
    for log in texts(client, "SELECT log FROM community_core.audit_logs()", &[]) {
        let verify =
            "SELECT concat_ws(' ', fault, coalesce(sequence::text, '-'), coalesce(entry, '-'))
                      FROM community_core.verify_audit($1::text::regclass)";
        let mut found = texts(client, verify, &[&log]);
        found.sort();
        if !found.iter().any(|fault| fault.starts_with("unreadable")) {
            let lines = texts(
                client,
                "SELECT community_core.export_audit($1::text::regclass)",
                &[&log],
            );
            let outside = reviewer::verify(&lines.join("\n"), &[]);
            assert_eq!(outside, found, "the export of {log}");
        }
        all.extend(found);
    }
    all
}

#[test]
fn entries_are_sealed_when_the_transaction_commits() {
    let database = Database::engines();
    let mut client = database.connect();
    consent_log(&mut client);
    write(&mut client, PERSON, 3);
    let seals = "SELECT count(*) FROM founders.consent_audit_log_seal";
    assert_eq!(count(&mut client, seals), 3);
    let mut transaction = client.transaction().expect("begin");
    run(
        &mut transaction,
        "INSERT INTO founders.consent_audit_log (category) VALUES ('a');
         SAVEPOINT s;
         INSERT INTO founders.consent_audit_log (category) VALUES ('rolled back');
         ROLLBACK TO s;
         SAVEPOINT t;
         INSERT INTO founders.consent_audit_log (category) VALUES ('kept');
         RELEASE t;
         SET CONSTRAINTS ALL IMMEDIATE",
    );
    let before: i64 = transaction.query_one(seals, &[]).expect("count").get(0);
    assert_eq!(before, 3, "nothing is sealed before the commit");
    transaction.commit().expect("commit");
    assert_eq!(count(&mut client, seals), 5);
    assert_eq!(faults(&mut client), Vec::<String>::new());
}

#[test]
fn nobody_changes_an_entry_while_the_triggers_stand() {
    let database = Database::engines();
    let mut client = database.connect();
    consent_log(&mut client);
    write(&mut client, PERSON, 2);
    for table in [
        "consent_audit_log",
        "consent_audit_log_seal",
        "consent_audit_log_head",
    ] {
        for statement in ["DELETE FROM founders.", "TRUNCATE founders."] {
            let state = sqlstate(client.batch_execute(&format!("{statement}{table}")));
            assert_eq!(state, "42501", "{statement}{table}");
        }
    }
    let error = client.batch_execute("UPDATE founders.consent_audit_log SET category = 'x'");
    let error = error.expect_err("refused");
    let error = error.as_db_error().expect("an error of the database");
    assert_eq!(
        error.message(),
        "UPDATE of audit log founders.consent_audit_log is not allowed"
    );
    assert!(
        error
            .hint()
            .is_some_and(|hint| hint.contains("erase_audit_record"))
    );
}

#[test]
fn a_prepared_transaction_is_sealed_before_it_is_prepared() {
    let database = Database::engines();
    let mut client = database.connect();
    consent_log(&mut client);
    let name = &database.name;
    for end in ["COMMIT", "ROLLBACK"] {
        run(
            &mut client,
            &format!(
                "BEGIN; INSERT INTO founders.consent_audit_log (category) VALUES ('x'); PREPARE TRANSACTION '{name}'"
            ),
        );
        run(&mut client, &format!("{end} PREPARED '{name}'"));
    }
    write(&mut client, PERSON, 1);
    let seals = "SELECT count(*) FROM founders.consent_audit_log_seal";
    assert_eq!(count(&mut client, seals), 2);
    assert_eq!(faults(&mut client), Vec::<String>::new());
}

#[test]
fn a_failure_while_sealing_rolls_the_transaction_back() {
    let database = Database::engines();
    let mut client = database.connect();
    consent_log(&mut client);
    write(&mut client, PERSON, 1);
    run(
        &mut client,
        "ALTER TABLE founders.consent_audit_log_seal ADD CONSTRAINT few CHECK (sequence < 3) NOT VALID",
    );
    write(&mut client, PERSON, 1);
    let refused =
        client.batch_execute("INSERT INTO founders.consent_audit_log (category) VALUES ('x')");
    assert_eq!(sqlstate(refused), "23514");
    assert_eq!(
        count(
            &mut client,
            "SELECT count(*) FROM founders.consent_audit_log"
        ),
        2
    );
    run(
        &mut client,
        "ALTER TABLE founders.consent_audit_log_seal DROP CONSTRAINT few",
    );
    write(&mut client, PERSON, 1);
    assert_eq!(faults(&mut client), Vec::<String>::new());
}

#[test]
fn a_role_without_rights_on_the_log_writes_through_a_trigger_and_deletes_a_person() {
    let database = Database::engines();
    let mut client = database.connect();
    client
        .batch_execute(
            "CREATE ROLE audit_owner; CREATE ROLE audit_app;
             CREATE SCHEMA community AUTHORIZATION audit_owner;
             GRANT USAGE ON SCHEMA community_core TO audit_owner;
             GRANT EXECUTE ON ALL FUNCTIONS IN SCHEMA community_core TO audit_owner;
             SET ROLE audit_owner;
             CREATE TABLE community.consent (person uuid, enabled boolean);
             CREATE TABLE community.\"consent log\" (
                 id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, person uuid, enabled boolean);
             SELECT community_core.create_audit_log('community.\"consent log\"',
                        erasable => '{person}');
             CREATE FUNCTION community.note() RETURNS trigger LANGUAGE plpgsql
                 SECURITY DEFINER SET search_path = '' AS $$
                 BEGIN
                     IF TG_OP = 'DELETE' THEN
                         PERFORM community_core.erase_audit_subject(OLD.person);
                     ELSE
                         INSERT INTO community.\"consent log\" (person, enabled)
                         VALUES (NEW.person, NEW.enabled);
                     END IF;
                     RETURN NULL;
                 END $$;
             CREATE TRIGGER note AFTER INSERT OR UPDATE OR DELETE ON community.consent
                 FOR EACH ROW EXECUTE FUNCTION community.note();
             GRANT USAGE ON SCHEMA community TO audit_app;
             GRANT SELECT, INSERT, DELETE ON community.consent TO audit_app;
             RESET ROLE; SET ROLE audit_app;
             INSERT INTO community.consent
             VALUES ('11111111-1111-4111-8111-111111111111', true);
             BEGIN;
             INSERT INTO community.consent
             VALUES ('11111111-1111-4111-8111-111111111111', false);
             DELETE FROM community.consent;
             COMMIT",
        )
        .expect("work as the application");
    for table in ["consent log", "consent log_seal", "consent log_head"] {
        let query = format!("SELECT FROM community.\"{table}\"");
        assert_eq!(sqlstate(client.batch_execute(&query)), "42501", "{table}");
    }
    client.batch_execute("RESET ROLE").expect("reset");
    let query = "SELECT count(*) FROM community.\"consent log\" WHERE person IS NULL";
    assert_eq!(count(&mut client, query), 2);
    let left =
        "SELECT count(*) FROM community.\"consent log_seal\" WHERE personal @? '$[*].person'";
    assert_eq!(count(&mut client, left), 0);
    assert_eq!(faults(&mut client), Vec::<String>::new());
    client
        .batch_execute("DROP OWNED BY audit_owner, audit_app; DROP ROLE audit_owner, audit_app")
        .expect("drop the roles");
}

#[test]
fn creating_a_log_again_repairs_it_and_seals_nothing() {
    let database = Database::engines();
    let mut client = database.connect();
    let create = "SELECT community_core.create_audit_log('log', chain_by => '{org}')";
    run(
        &mut client,
        &format!(
            "CREATE TABLE log (id integer PRIMARY KEY, org uuid, note text);
             INSERT INTO log SELECT i, NULL, 'before' FROM generate_series(1, 5) i;
             {create}; {create};
             INSERT INTO log VALUES (6, gen_random_uuid(), 'after');
             ALTER TABLE log DISABLE TRIGGER audit_append_only;
             DROP TRIGGER audit_protect ON log_seal"
        ),
    );
    assert_eq!(faults(&mut client), ["protection - -", "protection - -"]);
    run(&mut client, create);
    assert_eq!(faults(&mut client), Vec::<String>::new());
    assert_eq!(count(&mut client, "SELECT count(*) FROM log_seal"), 6);
    assert_eq!(
        count(
            &mut client,
            "SELECT count(*) FROM log_seal WHERE chain = ''"
        ),
        5
    );
    let other =
        client.batch_execute("SELECT community_core.create_audit_log('log', chain_by => '{}')");
    assert_eq!(sqlstate(other), "55000");
    run(&mut client, "SELECT community_core.create_audit_log('log')");

    // Entries that no trigger saw are taken over on demand only.
    run(
        &mut client,
        &format!(
            "SET session_replication_role = replica; INSERT INTO log VALUES (7, NULL, 'unseen');
             RESET session_replication_role; {create}"
        ),
    );
    assert_eq!(faults(&mut client), ["unsealed - 7"]);
    assert_eq!(
        count(&mut client, "SELECT community_core.seal_audit('log')"),
        1
    );
    assert_eq!(faults(&mut client), Vec::<String>::new());
}

#[test]
fn lost_seals_are_reported_and_not_made_up() {
    let database = Database::engines();
    let mut client = database.connect();
    run(
        &mut client,
        "CREATE TABLE log (id integer PRIMARY KEY, note text);
         SELECT community_core.create_audit_log('log');
         INSERT INTO log VALUES (1, 'a'), (2, 'b')",
    );
    let refused = client.batch_execute("DROP TABLE log_seal CASCADE");
    assert_eq!(sqlstate(refused), "2BP01");
    // A superuser can remove the dependency, too.
    run(
        &mut client,
        "SET community_core.follow_ddl = off;
         DELETE FROM pg_depend WHERE refobjid = 'log'::regclass AND deptype = 'i' AND classid = 'pg_class'::regclass
             AND objid IN ('log_seal'::regclass, 'log_head'::regclass);
         DROP TABLE log_seal, log_head",
    );
    let unreadable = faults(&mut client);
    assert_eq!(unreadable, ["unreadable - -"]);
    run(&mut client, "SELECT community_core.create_audit_log('log')");
    assert_eq!(faults(&mut client), ["unsealed - 1", "unsealed - 2"]);
    run(&mut client, "INSERT INTO log VALUES (3, 'c')");
    assert_eq!(faults(&mut client), ["unsealed - 1", "unsealed - 2"]);
}

#[test]
fn an_odd_log_hides_no_other_and_stops_no_erasure() {
    let database = Database::engines();
    let mut client = database.connect();
    for log in ["moved", "replaced", "keyless", "broken", "sound"] {
        run(
            &mut client,
            &format!(
                "CREATE TABLE {log} (id integer PRIMARY KEY, person uuid);
                 SELECT community_core.create_audit_log('{log}', erasable => '{{person}}');
                 INSERT INTO {log} VALUES (1, '{PERSON}')"
            ),
        );
    }
    run(
        &mut client,
        "SET community_core.follow_ddl = off;
         CREATE SCHEMA archive; ALTER TABLE moved SET SCHEMA archive;
         ALTER TABLE replaced RENAME TO replaced_2026; CREATE VIEW replaced AS TABLE replaced_2026;
         ALTER TABLE keyless DROP CONSTRAINT keyless_pkey;
         ALTER TABLE broken_seal RENAME TO lost;
         ALTER TABLE sound DISABLE TRIGGER audit_append;
         INSERT INTO archive.moved VALUES (2); INSERT INTO replaced_2026 VALUES (2); INSERT INTO keyless VALUES (2)",
    );
    assert_eq!(faults(&mut client), ["unreadable - -", "protection - -"]);
    // The result also has the broken log, with a NULL count.
    let erased = format!(
        "SELECT count(*) FROM community_core.erase_audit_subject('{PERSON}') r WHERE r IS NOT NULL"
    );
    assert_eq!(count(&mut client, &erased), 4);
    assert_eq!(faults(&mut client), ["unreadable - -", "protection - -"]);
}

#[test]
fn a_new_log_can_have_the_name_of_an_archived_one() {
    let database = Database::engines();
    let mut client = database.connect();
    run(
        &mut client,
        "CREATE TABLE log (id integer PRIMARY KEY, note text);
         SELECT community_core.create_audit_log('log');
         INSERT INTO log VALUES (1, 'old');
         ALTER TABLE log RENAME TO log_2026;
         COMMIT;
         CREATE TABLE log (LIKE log_2026 INCLUDING ALL)",
    );
    let logs = "SELECT count(*) FROM community_core.audit_logs()";
    assert_eq!(count(&mut client, logs), 1);
    run(
        &mut client,
        "SELECT community_core.create_audit_log('log');
         INSERT INTO log VALUES (1, 'new'); INSERT INTO log_2026 VALUES (2, 'late')",
    );
    assert_eq!(faults(&mut client), Vec::<String>::new());
    let entries = "SELECT sum(entries * entries)::int8 FROM community_core.audit_logs()";
    assert_eq!(count(&mut client, entries), 5, "each has its own seals");
}

#[test]
fn a_restored_dump_verifies_and_goes_on() {
    let database = Database::engines();
    let mut client = database.connect();
    consent_log(&mut client);
    write(&mut client, PERSON, 10);
    client
        .execute(
            "SELECT community_core.erase_audit_subject($1::text::uuid)",
            &[&PERSON],
        )
        .expect("erase");
    write(&mut client, "22222222-2222-4222-8222-222222222222", 2);
    let cluster = database.cluster;
    let file = cluster
        .directory
        .join(format!("{}.dump", database.name))
        .display()
        .to_string();
    cluster.run("pg_dump", &["-Fc", "-f", &file, &database.name], &[]);
    let restored = Database::bare(cluster);
    cluster.run(
        "pg_restore",
        &["--exit-on-error", "-j", "2", "-d", &restored.name, &file],
        &[],
    );
    let mut client = restored.connect();
    assert_eq!(faults(&mut client), Vec::<String>::new());
    write(&mut client, "22222222-2222-4222-8222-222222222222", 2);
    assert_eq!(faults(&mut client), Vec::<String>::new());
    let seals = "SELECT count(*) FROM founders.consent_audit_log_seal";
    assert_eq!(count(&mut client, seals), 15);

    // Data alone, into tables that are there already with their triggers.
    let database = Database::engines();
    let mut client = database.connect();
    consent_log(&mut client);
    let script = cluster
        .run("pg_restore", &["--data-only", "-f", "-", &file], &[])
        .stdout;
    let script = format!(
        "SET session_replication_role = replica;\n{}",
        String::from_utf8_lossy(&script)
    );
    let path = cluster.directory.join(format!("{}.sql", database.name));
    std::fs::write(&path, script).expect("write the script");
    let path = path.display().to_string();
    cluster.run(
        "psql",
        &[
            "-v",
            "ON_ERROR_STOP=1",
            "-q",
            "-d",
            &database.name,
            "-f",
            &path,
        ],
        &[],
    );
    assert_eq!(faults(&mut client), Vec::<String>::new());
}
