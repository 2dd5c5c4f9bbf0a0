//! A count through a link table, while several sessions write threads and links.

use super::{Dice, at_once, differences, number};
use crate::claims::support::client::run;
use crate::claims::support::cluster::{Database, sqlstate};
use crate::claims::support::long::short_or_long;
use std::sync::atomic::{AtomicUsize, Ordering};

const SESSIONS: usize = 4;
const IMMEDIATE: &str = "REFERENCES threads ON DELETE CASCADE";
const DEFERRED: &str = "REFERENCES threads ON DELETE CASCADE DEFERRABLE INITIALLY DEFERRED";

fn linked(thread_key: &str, at_commit: bool) -> Database<'static> {
    let tables = include_str!("../links.sql")
        .replace(":thread_key", thread_key)
        .replace(":at_commit", &at_commit.to_string());
    let database = Database::engines();
    // A short deadlock_timeout keeps the expected deadlocks of longer transactions cheap.
    let quick = format!(
        "ALTER DATABASE {} SET deadlock_timeout = '10ms'",
        database.name
    );
    run(&mut database.connect(), &format!("{tables}; {quick}"));
    database
}

fn new_links(dice: &mut Dice) -> String {
    let count = 1 + dice.roll(3);
    let link = |_| format!("({}, {})", 1 + dice.roll(4), 1 + dice.roll(8));
    let links: Vec<_> = (0..count).map(link).collect();
    format!(
        "INSERT INTO taggings VALUES {} ON CONFLICT DO NOTHING",
        links.join(", ")
    )
}

fn toggle(thread: u64) -> String {
    format!(
        "UPDATE threads SET deleted_at = CASE WHEN deleted_at IS NULL THEN now() END WHERE id = {thread}"
    )
}

fn any_write(dice: &mut Dice) -> String {
    let thread = 1 + dice.roll(4);
    let other = 1 + dice.roll(4);
    let tag = 1 + dice.roll(8);
    let link = format!("(thread_id, tag_id) = ({thread}, {tag})");
    match dice.roll(14) {
        0..=3 => new_links(dice),
        4..=6 => toggle(thread),
        7 => format!("UPDATE taggings SET thread_id = {other} WHERE {link}"),
        8 => format!("UPDATE taggings SET tag_id = {other} WHERE {link}"),
        9 | 10 => format!("DELETE FROM taggings WHERE thread_id = {thread}"),
        11 => format!("DELETE FROM threads WHERE id = {thread}"),
        _ => format!("INSERT INTO threads VALUES ({thread}), ({other}) ON CONFLICT DO NOTHING"),
    }
}

/// Runs random transactions at both isolation levels, and compares the counts with the join after
/// each, while the other sessions go on.
fn play(thread_key: &str) {
    for at_commit in [false, true] {
        let database = linked(thread_key, at_commit);
        let rounds = short_or_long(60, 1000);
        let committed = AtomicUsize::new(0);

        at_once(&database, SESSIONS, |session, client| {
            let mut dice = Dice(session as u64);
            let level = ["READ COMMITTED", "REPEATABLE READ"][session % 2];
            for _ in 0..rounds {
                let count = 1 + dice.roll(2);
                let writes: Vec<_> = (0..count).map(|_| any_write(&mut dice)).collect();
                let sql = format!(
                    "BEGIN ISOLATION LEVEL {level}; {}; COMMIT",
                    writes.join("; ")
                );
                match sqlstate(client.batch_execute(&sql)).as_str() {
                    "00000" => _ = committed.fetch_add(1, Ordering::Relaxed),
                    "40001" | "40P01" | "23503" | "23505" => run(client, "ROLLBACK"),
                    other => panic!("{other} in {sql}"),
                }
                let wrong = number(client, "SELECT count(*) FROM wrong_tags");
                assert_eq!(wrong, 0, "after {sql}, with at_commit = {at_commit}");
            }
        });

        assert!(committed.into_inner() > rounds);
        assert_eq!(differences(&mut database.connect()), 0);
    }
}

#[test]
fn a_count_through_links_equals_its_join_with_an_immediate_foreign_key() {
    play(IMMEDIATE);
}

#[test]
fn a_count_through_links_equals_its_join_with_a_deferred_foreign_key() {
    play(DEFERRED);
}

#[test]
fn a_count_through_links_equals_its_join_without_a_foreign_key() {
    play("");
}

#[test]
fn single_statements_that_add_links_or_change_threads_never_deadlock() {
    let database = linked(IMMEDIATE, false);
    let mut client = database.connect();
    run(
        &mut client,
        "ALTER TABLE taggings DROP CONSTRAINT taggings_pkey, ADD id serial PRIMARY KEY;
         CREATE INDEX ON taggings (thread_id)",
    );

    at_once(&database, SESSIONS, |session, client| {
        let mut dice = Dice(session as u64);
        for _ in 0..short_or_long(40, 400) {
            run(client, &new_links(&mut dice));
            run(client, &toggle(1 + dice.roll(4)));
        }
    });
    assert_eq!(number(&mut client, "SELECT count(*) FROM wrong_tags"), 0);
}
