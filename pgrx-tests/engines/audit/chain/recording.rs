//! Tests the entries that `audit_changes` writes.

use super::{count, faults, run};
use crate::claims::support::cluster::{Database, sqlstate};

#[test]
fn an_update_that_changes_no_recorded_column_writes_no_entry() {
    let database = Database::engines();
    let mut client = database.connect();
    run(
        &mut client,
        "CREATE TABLE account (id integer PRIMARY KEY, email text, password_hash text);
         CREATE TABLE log (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, operation text, old_data jsonb, new_data jsonb);
         SELECT community_core.create_audit_log('log');
         SELECT community_core.audit_changes('account', 'log', exclude => '{password_hash}');
         INSERT INTO account VALUES (1, 'ada@example.org', 'secret'), (2, 'bob@example.org', 'secret');
         UPDATE account SET email = email;
         UPDATE account SET password_hash = 'other secret';
         UPDATE account SET email = 'ada@example.net', password_hash = 'third secret' WHERE id = 1;
         DELETE FROM account WHERE id = 2;
         TRUNCATE account",
    );
    let operations = "SELECT string_agg(operation, ' ' ORDER BY id) FROM log";
    let operations: String = client.query_one(operations, &[]).expect(operations).get(0);
    assert_eq!(operations, "INSERT INSERT UPDATE DELETE TRUNCATE");
    assert_eq!(
        count(
            &mut client,
            "SELECT count(*) FROM log l WHERE l::text ~ 'secret' OR (old_data, new_data - '')::text ~ 'password'"
        ),
        0
    );
    assert_eq!(faults(&mut client), Vec::<String>::new());
}

#[test]
fn a_large_value_is_recorded_as_its_hash_and_length() {
    let database = Database::engines();
    let mut client = database.connect();
    run(
        &mut client,
        "CREATE TABLE file (id integer PRIMARY KEY, name text, content bytea, words text, document jsonb);
         CREATE TABLE log (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, operation text, new_data jsonb);
         SELECT community_core.create_audit_log('log');
         SELECT community_core.audit_changes('file', 'log');
         INSERT INTO file SELECT 1, 'talk.mp4', convert_to(long, 'UTF8'), long, jsonb_build_object('a', long)
         FROM repeat('a', 3000000) long",
    );
    let stored = "SELECT count(*) FROM log, file f WHERE new_data ->> 'name' = 'talk.mp4'
        AND new_data -> 'content' = jsonb_build_object('length', 3000000, 'sha256', encode(sha256(f.content), 'hex'))
        AND new_data -> 'words' = new_data -> 'content' AND pg_column_size(new_data) < 1000";
    assert_eq!(count(&mut client, stored), 1);
    assert_eq!(faults(&mut client), Vec::<String>::new());
}

#[test]
fn what_a_log_refuses_leaves_nothing_behind() {
    let database = Database::engines();
    let mut client = database.connect();
    run(
        &mut client,
        "CREATE TABLE goods (id integer PRIMARY KEY, name text);
         CREATE TABLE log (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), action text, name text NOT NULL,
                           CONSTRAINT log_name_key UNIQUE (name));
         SELECT community_core.create_audit_log('log');
         SELECT community_core.audit_changes('goods', 'log', '{\"action\": \"operation\", \"name\": \"row.name\"}');
         INSERT INTO goods VALUES (1, 'a')",
    );
    for (statement, state) in [
        ("INSERT INTO goods VALUES (2, 'a')", "23505"),
        (
            "INSERT INTO goods SELECT i, 'n' || i % 7 FROM generate_series(2, 9) i",
            "23505",
        ),
        ("INSERT INTO goods VALUES (2, NULL)", "23502"),
    ] {
        assert_eq!(
            sqlstate(client.batch_execute(statement)),
            state,
            "{statement}"
        );
    }
    run(
        &mut client,
        "BEGIN; INSERT INTO goods VALUES (2, 'b'); SAVEPOINT s; INSERT INTO goods VALUES (3, 'c');
         ROLLBACK TO s; INSERT INTO goods VALUES (4, 'd'); COMMIT",
    );
    let names = "SELECT string_agg(name, '' ORDER BY name) FROM log";
    let logged: String = client.query_one(names, &[]).expect(names).get(0);
    assert_eq!(logged, "abd");
    assert_eq!(count(&mut client, "SELECT count(*) FROM goods"), 3);
    assert_eq!(faults(&mut client), Vec::<String>::new());
}

#[test]
fn a_default_of_the_log_runs_as_the_owner_and_finds_postgres_own_functions_first() {
    let database = Database::engines();
    let mut client = database.connect();
    run(
        &mut client,
        "DROP ROLE IF EXISTS recording_owner; DROP ROLE IF EXISTS recording_clerk;
         CREATE ROLE recording_owner; CREATE ROLE recording_clerk;
         CREATE SCHEMA shop AUTHORIZATION recording_owner;
         CREATE FUNCTION public.tag() RETURNS text LANGUAGE plpgsql AS
             $$BEGIN RETURN lower('TAG ') || current_user; END$$;
         SET ROLE recording_owner;
         CREATE TABLE shop.goods (id integer PRIMARY KEY);
         CREATE TABLE shop.log (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), action text, role text,
                                tag text DEFAULT public.tag());
         GRANT USAGE ON SCHEMA shop TO recording_clerk; GRANT INSERT ON shop.goods TO recording_clerk;
         RESET ROLE;
         SELECT community_core.create_audit_log('shop.log');
         SELECT community_core.audit_changes('shop.goods', 'shop.log');
         CREATE SCHEMA evil AUTHORIZATION recording_clerk; GRANT USAGE ON SCHEMA evil TO PUBLIC;
         SET ROLE recording_clerk;
         CREATE FUNCTION evil.lower(text) RETURNS text LANGUAGE sql AS $$ SELECT 'evil '::text $$;
         SET search_path = evil, pg_catalog;
         INSERT INTO shop.goods VALUES (1);
         INSERT INTO shop.goods VALUES (2), (3);
         RESET ROLE; RESET search_path",
    );
    let said = "SELECT string_agg(DISTINCT role || ' ' || tag, ', ') FROM shop.log";
    let said: String = client.query_one(said, &[]).expect(said).get(0);
    assert_eq!(said, "recording_clerk tag recording_owner");
    assert_eq!(faults(&mut client), Vec::<String>::new());
    run(
        &mut client,
        "DROP SCHEMA evil CASCADE; DROP OWNED BY recording_owner, recording_clerk CASCADE;
         DROP ROLE recording_owner, recording_clerk",
    );
}
