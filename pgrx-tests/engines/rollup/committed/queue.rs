//! The writers of one parent take turns, without delaying its holder or the writers of other parents.

use super::{Dice, at_once, counted, differences, number};
use crate::claims::support::client::run;
use crate::claims::support::cluster::{Database, wait_until, wait_until_blocked};
use postgres::Client;
use std::thread::JoinHandle;

const TURNS: &str = "SELECT count(*) FROM pg_locks WHERE locktype = 'advisory' AND objsubid = 4 AND pid = pg_backend_pid()";

fn like(post: u64) -> String {
    format!("INSERT INTO s.likes (post_id) VALUES ({post})")
}

fn start(mut client: Client, statement: &str) -> JoinHandle<Client> {
    let statement = statement.to_owned();
    std::thread::spawn(move || {
        run(&mut client, &statement);
        client
    })
}

/// Has the client run a statement behind two other sessions that run it too.
fn as_third(database: &Database, client: Client, statement: &str) -> Client {
    let (mut first, mut observer) = (database.connect(), database.connect());
    run(&mut first, &format!("BEGIN; {statement}"));
    // Without a queue, this session can come last and wait for the client's commit.
    start(database.connect(), statement);
    wait_until_blocked(&mut observer, 1);
    let third = start(client, statement);
    wait_until_blocked(&mut observer, 2);
    run(&mut first, "COMMIT");
    third.join().expect(statement)
}

#[test]
fn who_wait_for_a_parent_stand_in_line_and_who_holds_it_does_not_stand_behind_them() {
    let database = counted();
    let like = &like(1)[..];
    for held_by in [
        "UPDATE s.posts SET id = id WHERE id = 1",
        "SELECT FROM s.posts WHERE id = 1 FOR UPDATE",
        "SELECT FROM s.posts WHERE id = 1 FOR NO KEY UPDATE",
        "SELECT FROM s.posts WHERE id = 1 FOR SHARE",
        "SAVEPOINT b; SELECT FROM s.posts WHERE id = 1 FOR NO KEY UPDATE; RELEASE b",
        "LOCK s.posts IN SHARE MODE",
        like,
    ] {
        let (mut holder, mut observer) = (database.connect(), database.connect());
        observer
            .batch_execute("TRUNCATE s.likes; UPDATE s.posts SET likes = 0")
            .expect("start anew");
        holder
            .batch_execute(&format!("BEGIN; {held_by}"))
            .expect(held_by);
        let waiting: Vec<_> = (0..4).map(|_| start(database.connect(), like)).collect();
        wait_until_blocked(&mut observer, 4);
        if !held_by.ends_with("FOR UPDATE") && !held_by.starts_with("LOCK") {
            // Sessions also wait for a moment to add a page to the table.
            let in_line =
                "SELECT count(*) = 3 FROM pg_locks WHERE locktype = 'advisory' AND NOT granted
                AND objsubid = 4 AND classid = 's.posts'::regclass";
            wait_until(&mut observer, in_line);
        }
        let likes = format!("{like}; SAVEPOINT a; {like}; ROLLBACK TO a; COMMIT");
        holder
            .batch_execute(&likes)
            .expect("like what is one's own");
        for one in waiting {
            one.join().expect(like);
        }
        assert_eq!(differences(&mut observer), 0, "{held_by}");
        assert_eq!(
            number(&mut observer, "SELECT count(*) FROM s.likes"),
            5 + i64::from(held_by == like)
        );
    }
}

#[test]
fn a_transaction_keeps_one_turn_for_as_long_as_the_lock_of_its_row() {
    let database = counted();
    let mut client = database.connect();
    run(&mut client, "BEGIN; SAVEPOINT a");
    for post in 1..=3 {
        client = as_third(&database, client, &like(post));
        run(&mut client, &like(post));
        assert_eq!(number(&mut client, TURNS), 1);
    }
    run(&mut client, "ROLLBACK TO a");
    assert_eq!(number(&mut client, TURNS), 0);
    assert_eq!(number(&mut client, "SELECT sum(likes) FROM s.posts"), 6);
}

#[test]
fn a_kept_turn_delays_no_writer_of_another_parent() {
    let database = counted();
    let mut other = database.connect();
    run(
        &mut other,
        "ALTER TABLE s.posts ADD place bigint UNIQUE, ADD price money UNIQUE, ADD pins int DEFAULT 0, ADD bids int DEFAULT 0;
         UPDATE s.posts SET place = CASE id WHEN 2 THEN 4294967296 ELSE 21 - id END, price = id;
         CREATE TABLE s.pins (place bigint REFERENCES s.posts (place));
         CREATE TABLE s.bids (price money REFERENCES s.posts (price));
         SELECT community_core.create_rollup('s.posts', 'pins', 'count(*)', 's.pins');
         SELECT community_core.create_rollup('s.posts', 'bids', 'count(*)', 's.bids');
         SET lock_timeout = '10s'",
    );
    for (busy, free) in [
        (&like(1)[..], "INSERT INTO s.pins VALUES (1)"),
        (
            "INSERT INTO s.pins VALUES (4294967296)",
            "INSERT INTO s.pins VALUES (1)",
        ),
        (
            "INSERT INTO s.bids VALUES (1)",
            "INSERT INTO s.bids VALUES (2)",
        ),
    ] {
        let mut keeper = database.connect();
        run(&mut keeper, "BEGIN");
        keeper = as_third(&database, keeper, busy);
        run(&mut other, free);
        run(&mut keeper, "COMMIT");
    }
    wait_until(
        &mut other,
        "SELECT sum(likes + pins + bids) = 12 FROM s.posts",
    );
}

#[test]
fn a_like_passes_an_unlike_that_waits_behind_a_lock_of_the_whole_parent() {
    let database = counted();
    let [mut reader, mut liker, mut observer] = [(); 3].map(|()| database.connect());
    run(&mut observer, &like(1));
    run(
        &mut reader,
        "BEGIN; SELECT FROM s.posts WHERE id = 1 FOR KEY SHARE",
    );
    run(&mut liker, &format!("BEGIN; {}", like(1)));
    let locker = start(
        database.connect(),
        "SELECT FROM s.posts WHERE id = 1 FOR UPDATE",
    );
    wait_until_blocked(&mut observer, 1);
    let unliker = start(database.connect(), "DELETE FROM s.likes WHERE id = 1");
    wait_until_blocked(&mut observer, 2);
    let reader = start(reader, &format!("{}; COMMIT", like(1)));
    wait_until_blocked(&mut observer, 3);
    run(&mut liker, "COMMIT");
    for session in [reader, locker, unliker] {
        session.join().expect("no deadlock");
    }
    assert_eq!(number(&mut observer, "SELECT sum(likes) FROM s.posts"), 2);
}

/// Row locks that are taken in one order cannot deadlock.
#[test]
fn random_transactions_that_lock_and_like_parents_in_order_never_deadlock() {
    let database = counted();
    at_once(&database, 8, |session, client| {
        let mut dice = Dice(session as u64);
        for _ in 0..30 {
            run(client, "BEGIN");
            for post in 1 + dice.roll(3)..=3 {
                let before = match dice.roll(6) {
                    0 => format!("UPDATE s.posts SET likes = likes WHERE id = {post}"),
                    1 => format!("SELECT FROM s.posts WHERE id = {post} FOR NO KEY UPDATE"),
                    2 => format!("SAVEPOINT a; {}; ROLLBACK TO a", like(post)),
                    3 => like(post),
                    _ => String::new(),
                };
                run(client, &before);
                run(client, &like(post));
            }
            run(client, "COMMIT");
        }
    });
    let mut client = database.connect();
    assert!(number(&mut client, "SELECT sum(likes) FROM s.posts") >= 8 * 30);
    assert_eq!(differences(&mut client), 0);
}
