//! The locks of rollups with several levels or without a foreign key, and the second look after a lock.

use super::{Dice, at_once, differences, number};
use crate::claims::support::cluster::{Database, sqlstate, wait_until_blocked};
use postgres::Client;

fn database(tables: &str) -> Database<'static> {
    let database = Database::engines();
    run(&mut database.connect(), tables);
    database
}

fn run(client: &mut Client, statements: &str) {
    client.batch_execute(statements).expect(statements);
}

/// Runs `waiting` until it is blocked by `holder`, which then runs `rest`.
fn behind(database: &Database, holder: &mut Client, waiting: &str, rest: &str) {
    std::thread::scope(|scope| {
        scope.spawn(|| run(&mut database.connect(), waiting));
        wait_until_blocked(&mut database.connect(), 1);
        run(holder, rest);
    });
}

/// The names sort against the levels, and each level is also fed by the likes themselves.
fn three_levels(at_commit: bool) -> Database<'static> {
    database(&format!(
        "CREATE TABLE club (id int PRIMARY KEY, karma bigint NOT NULL DEFAULT 0, likes int NOT NULL DEFAULT 0);
         CREATE TABLE member (id int PRIMARY KEY, club int REFERENCES club, given int NOT NULL DEFAULT 0,
             received bigint NOT NULL DEFAULT 0);
         CREATE TABLE photo (id int PRIMARY KEY, member int REFERENCES member, likes int NOT NULL DEFAULT 0);
         CREATE TABLE likes (member int REFERENCES member, photo int REFERENCES photo ON DELETE CASCADE, club int REFERENCES club);
         INSERT INTO club VALUES (0), (1);
         INSERT INTO member SELECT n, n % 2 FROM generate_series(0, 3) n;
         INSERT INTO photo SELECT n, n % 4 FROM generate_series(0, 7) n;
         SELECT community_core.create_rollup(parent::regclass, figure, aggregate, child::regclass, at_commit => {at_commit})
         FROM (VALUES ('photo', 'likes', 'count(*)', 'likes'), ('member', 'given', 'count(*)', 'likes'),
                      ('club', 'likes', 'count(*)', 'likes'), ('member', 'received', 'sum(likes)', 'photo'),
                      ('club', 'karma', 'sum(received)', 'member')) AS v (parent, figure, aggregate, child)"
    ))
}

#[test]
fn single_inserts_over_three_levels_never_deadlock() {
    for at_commit in [false, true] {
        let database = three_levels(at_commit);
        at_once(&database, 6, |session, client| {
            let mut dice = Dice(session as u64);
            for _ in 0..20 {
                let (member, photo, club) = (dice.roll(4), dice.roll(8), dice.roll(2));
                run(
                    client,
                    &format!("INSERT INTO likes VALUES ({member}, {photo}, {club})"),
                );
            }
        });
        let mut client = database.connect();
        assert_eq!(
            number(&mut client, "SELECT sum(karma)::bigint FROM club"),
            120
        );
        assert_eq!(differences(&mut client), 0);
    }
}

#[test]
fn a_delete_locks_the_parents_of_its_cascade_in_the_same_order() {
    let database = three_levels(false);
    let mut holder = database.connect();
    run(&mut holder, "INSERT INTO likes VALUES (0, 1, 0)");
    run(
        &mut holder,
        "BEGIN; SELECT FROM member WHERE id = 0 FOR NO KEY UPDATE",
    );
    let rest = "SELECT FROM member WHERE id = 1 FOR NO KEY UPDATE NOWAIT; COMMIT";
    behind(
        &database,
        &mut holder,
        "DELETE FROM photo WHERE id = 1",
        rest,
    );
    assert_eq!(differences(&mut holder), 0);
}

const WITHOUT_FOREIGN_KEY: &str = "
    CREATE TABLE day (day date PRIMARY KEY, visits int NOT NULL DEFAULT 0);
    CREATE TABLE visit (day date);
    CREATE INDEX ON visit (day);
    SELECT community_core.create_rollup('day', 'visits', 'count(*)', 'visit', '{day}')";

#[test]
fn two_first_children_can_both_make_their_parent() {
    let database = database(WITHOUT_FOREIGN_KEY);
    let child = "BEGIN; INSERT INTO visit VALUES ('2030-01-01')";
    let parent = "INSERT INTO day VALUES ('2030-01-01') ON CONFLICT DO NOTHING; COMMIT";
    let mut first = database.connect();
    run(&mut first, child);
    behind(&database, &mut first, &format!("{child}; {parent}"), parent);
    assert_eq!(number(&mut first, "SELECT visits::bigint FROM day"), 2);
}

#[test]
fn the_missing_parents_of_two_rollups_are_locked_in_one_order() {
    let database = database(
        "CREATE TABLE person (id int PRIMARY KEY, sent int NOT NULL DEFAULT 0, got int NOT NULL DEFAULT 0);
         CREATE TABLE letter (sender int, receiver int);
         SELECT community_core.create_counter('letter', 'sender', 'person', 'sent');
         SELECT community_core.create_counter('letter', 'receiver', 'person', 'got')",
    );
    let mut holder = database.connect();
    let order = "SELECT n FROM generate_series(1::bigint, 2) n ORDER BY hash_record_extended(ROW(n), 0) LIMIT 1";
    let first = number(&mut holder, order);
    let letter = |sender, receiver| format!("INSERT INTO letter VALUES ({sender}, {receiver})");
    // A statement that waits for the first key has not taken the second.
    for waiting in [letter(1, 2), letter(2, 1)] {
        run(&mut holder, &format!("BEGIN; {}", letter(first, first)));
        behind(
            &database,
            &mut holder,
            &waiting,
            &(letter(1, 2) + "; COMMIT"),
        );
    }
    run(&mut holder, "INSERT INTO person VALUES (1), (2)");
    assert_eq!(
        number(&mut holder, "SELECT sum(sent + got) FROM person"),
        12
    );
}

#[test]
fn imports_wait_for_each_other_only_if_they_share_a_key() {
    let database = database(WITHOUT_FOREIGN_KEY);
    let import = |table: &str, year: i32| {
        format!("INSERT INTO {table} SELECT date '{year}-01-01' + n FROM generate_series(0, 299) n")
    };
    let mut clients = [2030, 2031].map(|year| (year, database.connect()));
    for (year, client) in &mut clients {
        run(
            client,
            &format!(
                "BEGIN; SET LOCAL lock_timeout = '5s'; {}",
                import("visit", *year)
            ),
        );
    }
    for (year, client) in &mut clients {
        run(client, &import("day", *year));
    }
    let [(_, first), (_, second)] = &mut clients;
    let advisory =
        "SELECT count(*) FROM pg_locks WHERE pid = pg_backend_pid() AND locktype = 'advisory'";
    assert_eq!(number(first, advisory), 0);
    run(second, "COMMIT");
    behind(
        &database,
        first,
        "INSERT INTO visit VALUES ('2030-10-01')",
        "COMMIT",
    );
    assert_eq!(number(first, "SELECT sum(visits) FROM day"), 601);
    assert_eq!(
        number(first, "SELECT count(*) FROM community_core.deferred_work"),
        0
    );
}

#[test]
fn a_delete_counts_although_its_parent_is_renumbered_or_replaced_meanwhile() {
    let renumber = "UPDATE person SET id = 2";
    // Without the protection, the new row brings its figures and is recounted.
    let replace = "WITH gone AS (DELETE FROM person RETURNING *) INSERT INTO person SELECT 2, name, sent, got FROM gone";
    let sent = "SELECT community_core.create_rollup('person', 'sent', 'count(*)', 'letter', '{sender}', protect => false)";
    for (second_rollup, change) in [(sent, renumber), (sent, replace), ("", replace)] {
        let database = database(&format!(
            "CREATE TABLE person (id int PRIMARY KEY, name text UNIQUE, sent int NOT NULL DEFAULT 0, got int NOT NULL DEFAULT 0);
             CREATE TABLE letter (sender text REFERENCES person (name), receiver text REFERENCES person (name));
             INSERT INTO person VALUES (1, 'kim');
             INSERT INTO letter VALUES ('kim', 'kim'), ('kim', 'kim');
             SELECT community_core.create_rollup('person', 'got', 'count(*)', 'letter', '{{receiver}}', protect => false); {second_rollup}"
        ));
        let mut holder = database.connect();
        run(&mut holder, &format!("BEGIN; {change}"));
        behind(&database, &mut holder, "DELETE FROM letter", "COMMIT");
        assert_eq!(
            number(&mut holder, "SELECT (sent + got)::bigint FROM person"),
            0
        );
    }
}

#[test]
fn a_child_that_waited_is_compared_with_the_latest_maximum() {
    let database = database(
        "CREATE TABLE topic (id int PRIMARY KEY, last_at int, last_id int);
         CREATE TABLE reply (id int PRIMARY KEY, at int NOT NULL, topic int DEFAULT 1 REFERENCES topic);
         CREATE INDEX ON reply (topic, at);
         INSERT INTO topic VALUES (1);
         SELECT community_core.create_rollup('topic', 'last_at', 'max(at)', 'reply');
         SELECT community_core.create_rollup('topic', 'last_id', 'last(id ORDER BY at)', 'reply')",
    );
    let insert = |id: i64, at: i64| format!("INSERT INTO reply VALUES ({id}, {at})");
    let delete = |id: i64| format!("DELETE FROM reply WHERE id = {id}");
    let mut holder = database.connect();
    for (first, second, last) in [
        (insert(1, 50), insert(2, 10), 1),
        (delete(1), insert(3, 20), 3),
        (insert(4, 15), delete(3), 4),
        (delete(4), delete(2), 0),
        (insert(5, 30), insert(6, 30), 6),
    ] {
        run(&mut holder, &format!("BEGIN; {first}"));
        behind(&database, &mut holder, &second, "COMMIT");
        assert_eq!(
            number(
                &mut holder,
                "SELECT coalesce(last_id, 0)::bigint FROM topic"
            ),
            last
        );
        assert_eq!(differences(&mut holder), 0);
    }
}

#[test]
fn a_sum_that_loses_nan_looks_at_the_latest_children_under_repeatable_read() {
    let database = database(
        "CREATE TABLE meter (id int PRIMARY KEY, total numeric NOT NULL DEFAULT 0, least numeric);
         CREATE TABLE reading (id int, meter int REFERENCES meter, value numeric);
         CREATE INDEX ON reading (meter, value);
         INSERT INTO meter VALUES (1);
         INSERT INTO reading VALUES (1, 1, 'NaN'), (2, 1, 1);
         SELECT community_core.create_rollup('meter', 'total', 'sum(value)', 'reading');
         SELECT community_core.create_rollup('meter', 'least', 'min(value)', 'reading')",
    );
    let (mut early, mut other) = (database.connect(), database.connect());
    run(
        &mut early,
        "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT FROM meter",
    );
    run(&mut other, "INSERT INTO reading VALUES (3, 1, 5)");
    let delete = "DELETE FROM reading WHERE id = 1";
    assert_eq!(sqlstate(early.batch_execute(delete)), "40001");
    run(
        &mut early,
        &format!("ROLLBACK; BEGIN ISOLATION LEVEL REPEATABLE READ; {delete}; COMMIT"),
    );
    assert_eq!(number(&mut other, "SELECT total::bigint FROM meter"), 6);
}
