//! A person leaves a log, and the log verifies.

use super::{PERSON, consent_log, count, faults, run, write};
use crate::claims::support::cluster::{Database, sqlstate};

#[test]
fn an_erased_person_leaves_a_log_that_verifies() {
    let database = Database::engines();
    let mut client = database.connect();
    consent_log(&mut client);
    write(&mut client, PERSON, 3);
    write(&mut client, "22222222-2222-4222-8222-222222222222", 2);
    let erase = "SELECT entries FROM community_core.erase_audit_subject('11111111-1111-4111-8111-111111111111')";
    assert_eq!(count(&mut client, erase), 3);
    let left = "SELECT count(*) FROM founders.consent_audit_log
                WHERE num_nonnulls(user_id, ip_address, user_agent) > 0";
    assert_eq!(count(&mut client, left), 2);
    let named = "SELECT count(*) FROM founders.consent_audit_log_seal s
                 WHERE s::text LIKE '%11111111-1111-4111-8111-111111111111%'";
    assert_eq!(count(&mut client, named), 0);
    let salts =
        "SELECT count(*) FROM founders.consent_audit_log_seal WHERE personal @? '$[*].salt'";
    assert_eq!(count(&mut client, salts), 2);
    let orders = "SELECT count(*) FROM founders.consent_audit_log_seal WHERE erasure ->> 'by' = current_user";
    assert_eq!(count(&mut client, orders), 1);
    assert_eq!(faults(&mut client), Vec::<String>::new());
}

#[test]
fn a_deleted_user_is_erased_from_every_log() {
    let database = Database::engines();
    let mut client = database.connect();
    run(
        &mut client,
        "CREATE TABLE users (id uuid PRIMARY KEY);
         CREATE TABLE a (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), who uuid, other uuid);
         CREATE TABLE b (id integer PRIMARY KEY, org integer, who text, data jsonb);
         SELECT community_core.create_audit_log('a', erasable => '{who,other}');
         SELECT community_core.create_audit_log('b', '{org}', '{who,data}');
         CREATE FUNCTION forget() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER
             SET search_path = '' AS $$
             BEGIN PERFORM community_core.erase_audit_subject(OLD.id); RETURN NULL; END $$;
         CREATE TRIGGER forget AFTER DELETE ON users FOR EACH ROW EXECUTE FUNCTION forget();
         INSERT INTO users SELECT md5(i::text)::uuid FROM generate_series(1, 4) i;
         INSERT INTO a (who, other) SELECT u.id, v.id FROM users u, users v;
         INSERT INTO b SELECT row_number() OVER (), row_number() OVER () % 3, CASE WHEN n = 1 THEN id::text END,
             jsonb_build_object('deep', jsonb_build_array(id), 'n', n)
             FROM users, generate_series(1, 6) n;
         BEGIN;
         INSERT INTO a (who) VALUES (md5('1')::uuid);
         DELETE FROM users WHERE id IN (md5('1')::uuid, md5('2')::uuid);
         INSERT INTO a (who, other) VALUES (md5('3')::uuid, md5('1')::uuid);
         COMMIT",
    );
    assert_eq!(faults(&mut client), Vec::<String>::new());
    for table in ["a", "a_seal", "b", "b_seal"] {
        let left = format!(
            "SELECT count(*) FROM {table} t WHERE t::text ~ (md5('1')::uuid || '|' || md5('2')::uuid)"
        );
        assert_eq!(count(&mut client, &left), 0, "{table}");
    }
    let others = "SELECT count(*) FROM a WHERE md5('3')::uuid IN (who, other)";
    assert_eq!(count(&mut client, others), 8, "another person stays");
    let kept = "SELECT count(*) FROM b WHERE data ->> 'n' <> '1'";
    assert_eq!(
        count(&mut client, kept),
        20,
        "data that belongs to nobody stays"
    );
}

/// People, an account of each, and bills that people edit.
const BUSINESS: &str = "
    CREATE SCHEMA IF NOT EXISTS auth;
    CREATE TABLE IF NOT EXISTS auth.users (id uuid PRIMARY KEY);
    CREATE TABLE account (id uuid PRIMARY KEY REFERENCES auth.users ON DELETE CASCADE, phone text);
    CREATE TABLE bill (id integer PRIMARY KEY, amount integer, note text,
                       editor_id uuid REFERENCES account ON DELETE SET NULL);
    CREATE TABLE history (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, user_id uuid, table_name text,
                          operation text, old_data jsonb, new_data jsonb);
    SELECT community_core.create_audit_log('history', erasable => '{user_id,old_data,new_data}');
    SELECT community_core.audit_changes('account', 'history');
    SELECT community_core.audit_changes('bill', 'history');
    ALTER TABLE bill ADD COLUMN checker_id uuid REFERENCES auth.users ON DELETE SET NULL;
    INSERT INTO auth.users (id) SELECT md5(i::text)::uuid FROM generate_series(1, 3) i;
    INSERT INTO account SELECT md5(i::text)::uuid, '+1415555010' || i FROM generate_series(1, 3) i;
    SELECT set_config('request.jwt.claims', json_build_object('sub', md5('1')::uuid)::text, false);
    INSERT INTO bill VALUES (1, 9000, 'paid', md5('1')::uuid, md5('1')::uuid),
                            (2, 5, md5('3')::uuid, md5('2')::uuid, NULL);
    UPDATE bill SET amount = 10 WHERE id = 1;
    RESET request.jwt.claims;";

#[test]
fn erasing_an_editor_keeps_the_business_data_and_erases_the_persons_own_rows() {
    let database = Database::engines();
    let mut client = database.connect();
    run(&mut client, BUSINESS);
    run(
        &mut client,
        "SELECT community_core.erase_audit_subject(md5('1')::uuid);
         DELETE FROM auth.users WHERE id = md5('1')::uuid;
         SELECT community_core.erase_audit_subject(md5('3')::uuid)",
    );
    assert_eq!(faults(&mut client), Vec::<String>::new());
    let amounts = "SELECT count(*) FROM history
                   WHERE (old_data ->> 'amount', new_data ->> 'amount') = ('9000', '10') AND user_id IS NULL";
    assert_eq!(count(&mut client, amounts), 1, "both amounts stay");
    let named = "SELECT count(*) FROM history h WHERE h::text ~ ('14155550101|' || md5('1')::uuid)";
    assert_eq!(
        count(&mut client, named),
        0,
        "neither the person's id nor phone is left"
    );
    let others = "SELECT count(*) FROM history WHERE new_data ->> 'phone' = '+14155550102'";
    assert_eq!(count(&mut client, others), 1);
    let text = "SELECT count(*) FROM history WHERE new_data ->> 'note' = md5('3')::uuid::text";
    assert_eq!(
        count(&mut client, text),
        1,
        "an id in a free text has no effect"
    );
}

#[test]
fn a_rolled_back_erasure_leaves_the_entries_and_their_seals() {
    let database = Database::engines();
    let mut client = database.connect();
    consent_log(&mut client);
    write(&mut client, PERSON, 2);
    let erase = format!("SELECT community_core.erase_audit_subject('{PERSON}')");
    run(
        &mut client,
        &format!(
            "BEGIN; INSERT INTO founders.consent_audit_log (user_id) VALUES ('{PERSON}');
             SAVEPOINT s; {erase}; INSERT INTO founders.consent_audit_log (user_id) VALUES ('{PERSON}'); ROLLBACK TO s;
             INSERT INTO founders.consent_audit_log (user_id) VALUES ('{PERSON}'); COMMIT;
             BEGIN; SAVEPOINT s; SELECT community_core.seal_audit('founders.consent_audit_log'); ROLLBACK TO s;
             INSERT INTO founders.consent_audit_log (user_id) VALUES ('{PERSON}'); COMMIT"
        ),
    );
    assert_eq!(faults(&mut client), Vec::<String>::new());
    let named =
        format!("SELECT count(*) FROM founders.consent_audit_log WHERE user_id = '{PERSON}'");
    assert_eq!(count(&mut client, &named), 5);
}

#[test]
fn an_account_deletion_that_fails_erases_nothing_and_leaves_every_entry_sealed() {
    let database = Database::engines();
    let mut client = database.connect();
    run(&mut client, BUSINESS);
    run(
        &mut client,
        "CREATE TABLE contract (person uuid REFERENCES auth.users);
         INSERT INTO contract VALUES (md5('2')::uuid)",
    );
    run(
        &mut client,
        "BEGIN; UPDATE bill SET amount = 11; SAVEPOINT s",
    );
    let failed = client.batch_execute("DELETE FROM auth.users WHERE id = md5('2')::uuid");
    assert_eq!(sqlstate(failed), "23503");
    run(
        &mut client,
        "ROLLBACK TO s; UPDATE bill SET amount = 12; COMMIT",
    );
    assert_eq!(faults(&mut client), Vec::<String>::new());
    let named = "SELECT count(*) FROM history h WHERE h::text LIKE '%' || md5('2')::uuid || '%'";
    assert_eq!(count(&mut client, named), 4);
}

#[test]
fn an_erasure_that_cannot_get_its_lock_fails_instead_of_leaving_the_person_in_the_log() {
    let database = Database::engines();
    let (mut client, mut holder) = (database.connect(), database.connect());
    consent_log(&mut client);
    write(&mut client, PERSON, 1);
    run(&mut holder, "BEGIN; LOCK founders.consent_audit_log_seal");
    let erase = format!("SELECT community_core.erase_audit_subject('{PERSON}')");
    for (timeout, state) in [("lock_timeout", "55P03"), ("statement_timeout", "57014")] {
        let statements = format!("SET LOCAL {timeout} = '300ms'; {erase}");
        assert_eq!(sqlstate(client.batch_execute(&statements)), state);
    }
}

#[test]
fn an_erasure_in_an_older_snapshot_is_told_to_try_again() {
    let database = Database::engines();
    let (mut client, mut other) = (database.connect(), database.connect());
    consent_log(&mut client);
    run(
        &mut client,
        "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1",
    );
    write(&mut other, PERSON, 1);
    let erase = format!("SELECT community_core.erase_audit_subject('{PERSON}')");
    assert_eq!(sqlstate(client.batch_execute(&erase)), "40001");
}
