//! A count through a link table, while several sessions write threads and links.

use super::{Dice, at_once, differences, number};
use crate::claims::support::client::run;
use crate::claims::support::cluster::{Database, sqlstate};
use crate::claims::support::long::short_or_long;
use postgres::Client;
use std::sync::atomic::{AtomicUsize, Ordering};

const SESSIONS: usize = 4;
const IMMEDIATE: &str = "REFERENCES threads ON DELETE CASCADE";
const DEFERRED: &str = "REFERENCES threads ON DELETE CASCADE DEFERRABLE INITIALLY DEFERRED";
const ANY_CASE: &str =
    "CREATE COLLATION any_case (provider = icu, locale = 'und-u-ks-level2', deterministic = false)";

/// The types of `threads.id` and `taggings.thread_id`.
#[derive(Clone, Copy, PartialEq)]
enum Keys {
    Numbers,
    /// The links `a` and `A` belong to one thread.
    ThreadsIgnoreCase,
    /// `a` and `A` are two threads, although the links' column considers them equal.
    LinksIgnoreCase,
}

impl Keys {
    /// Returns the id of one of a few threads, as an SQL literal.
    fn any_thread(self, dice: &mut Dice) -> &'static str {
        let ids = match self {
            Keys::Numbers => ["1", "2", "3", "4"],
            Keys::ThreadsIgnoreCase | Keys::LinksIgnoreCase => ["'a'", "'A'", "'b'", "'B'"],
        };
        ids[dice.roll(4) as usize]
    }
}

fn linked(keys: Keys, foreign_key: &str, at_commit: bool) -> Database<'static> {
    let (id_type, id_collation, link_type) = match keys {
        Keys::Numbers => ("int", "", "int"),
        Keys::ThreadsIgnoreCase => ("text", "COLLATE any_case", "text"),
        Keys::LinksIgnoreCase => ("text", "COLLATE \"default\"", "text COLLATE any_case"),
    };
    let tables = include_str!("../links.sql")
        .replace(":id_type", id_type)
        .replace(":id_collation", id_collation)
        .replace(":thread_key", &format!("{link_type} {foreign_key}"))
        .replace(":at_commit", &at_commit.to_string());

    let database = Database::engines();
    let mut client = database.connect();
    if keys != Keys::Numbers {
        run(&mut client, ANY_CASE);
    }
    // A short deadlock_timeout keeps the expected deadlocks of longer transactions cheap.
    let quick = format!(
        "ALTER DATABASE {} SET deadlock_timeout = '10ms'",
        database.name
    );
    run(&mut client, &format!("{tables}; {quick}"));
    database
}

fn new_links(keys: Keys, dice: &mut Dice) -> String {
    let count = 1 + dice.roll(3);
    let link = |_| format!("({}, {})", keys.any_thread(dice), 1 + dice.roll(8));
    let links: Vec<_> = (0..count).map(link).collect();
    format!(
        "INSERT INTO taggings VALUES {} ON CONFLICT DO NOTHING",
        links.join(", ")
    )
}

/// Adds 4 to 400 links, because the number of rows decides how PostgreSQL joins them.
fn many_links(thread: &str, dice: &mut Dice) -> String {
    let count = [4, 6, 9, 17, 25, 40, 90, 400][dice.roll(8) as usize];
    format!(
        "INSERT INTO taggings SELECT {thread}, generate_series(1, {count}) ON CONFLICT DO NOTHING"
    )
}

fn delete_links(thread: &str) -> String {
    format!("DELETE FROM taggings WHERE thread_id = {thread}")
}

fn toggle(thread: &str) -> String {
    format!(
        "UPDATE threads SET deleted_at = CASE WHEN deleted_at IS NULL THEN now() END WHERE id = {thread}"
    )
}

fn any_write(keys: Keys, dice: &mut Dice) -> String {
    let thread = keys.any_thread(dice);
    let other = keys.any_thread(dice);
    let tag = 1 + dice.roll(8);
    let link = format!("(thread_id, tag_id) = ({thread}, {tag})");
    match dice.roll(15) {
        0..=3 => new_links(keys, dice),
        4..=6 => toggle(thread),
        7 => format!("UPDATE taggings SET thread_id = {other} WHERE {link}"),
        8 => format!(
            "UPDATE taggings SET tag_id = {} WHERE {link}",
            1 + dice.roll(4)
        ),
        9 | 10 => delete_links(thread),
        11 => format!("DELETE FROM threads WHERE id = {thread}"),
        12 => format!("{}; {}", delete_links(thread), many_links(thread, dice)),
        _ => format!("INSERT INTO threads VALUES ({thread}), ({other}) ON CONFLICT DO NOTHING"),
    }
}

/// Runs `sql`, and returns false after an error that concurrent writers must expect.
fn attempt(client: &mut Client, sql: &str) -> bool {
    match sqlstate(client.batch_execute(sql)).as_str() {
        "00000" => return true,
        "40001" | "40P01" | "23503" | "23505" => run(client, "ROLLBACK"),
        other => panic!("{other} in {sql}"),
    }
    false
}

/// Runs random transactions at both isolation levels, and compares the counts with the join after
/// each, while the other sessions go on.
fn play(keys: Keys, foreign_key: &str) {
    for at_commit in [false, true] {
        let database = linked(keys, foreign_key, at_commit);
        let rounds = short_or_long(40, 1000);
        let committed = AtomicUsize::new(0);

        // These links are never written again. They make the planner prefer the indexes.
        run(
            &mut database.connect(),
            "INSERT INTO tags SELECT generate_series(9, 400);
             INSERT INTO taggings SELECT generate_series(5, 8), id FROM tags; ANALYZE",
        );

        at_once(&database, SESSIONS, |session, client| {
            let mut dice = Dice(session as u64);
            let mut rival = database.connect();
            let level = ["READ COMMITTED", "REPEATABLE READ"][session % 2];
            for _ in 0..rounds {
                // The SELECT takes the snapshot.
                run(client, &format!("BEGIN ISOLATION LEVEL {level}; SELECT"));

                let mut writes = Vec::new();
                if dice.roll(5) == 0 {
                    // Under REPEATABLE READ, the snapshot then has a deleted link and a new one
                    // with the same primary key.
                    let thread = keys.any_thread(&mut dice);
                    attempt(&mut rival, &delete_links(thread));
                    writes.push(many_links(thread, &mut dice));
                } else {
                    let count = 1 + dice.roll(2);
                    writes.extend((0..count).map(|_| any_write(keys, &mut dice)));
                }

                let sql = format!("{}; COMMIT", writes.join("; "));
                if attempt(client, &sql) {
                    committed.fetch_add(1, Ordering::Relaxed);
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
    play(Keys::Numbers, IMMEDIATE);
}

#[test]
fn a_count_through_links_equals_its_join_with_a_deferred_foreign_key() {
    play(Keys::Numbers, DEFERRED);
}

#[test]
fn a_count_through_links_equals_its_join_without_a_foreign_key() {
    play(Keys::Numbers, "");
}

/// PostgreSQL 18 refuses a foreign key between a nondeterministic collation and another one.
const ACROSS_COLLATIONS: &str = if cfg!(not(any(
    feature = "pg15",
    feature = "pg16",
    feature = "pg17"
))) {
    ""
} else {
    IMMEDIATE
};

#[test]
#[cfg_attr(not(has = "icu"), ignore = "needs icu")]
fn a_count_through_links_equals_its_join_if_the_threads_ignore_case() {
    play(Keys::ThreadsIgnoreCase, ACROSS_COLLATIONS);
}

#[test]
#[cfg_attr(not(has = "icu"), ignore = "needs icu")]
fn a_count_through_links_equals_its_join_if_only_the_links_ignore_case() {
    play(Keys::LinksIgnoreCase, "");
}

#[test]
fn single_statements_that_add_links_or_change_threads_never_deadlock() {
    let database = linked(Keys::Numbers, IMMEDIATE, false);
    let mut client = database.connect();
    run(
        &mut client,
        "ALTER TABLE taggings DROP CONSTRAINT taggings_pkey, ADD id serial PRIMARY KEY;
         CREATE INDEX ON taggings (thread_id)",
    );

    at_once(&database, SESSIONS, |session, client| {
        let mut dice = Dice(session as u64);
        for _ in 0..short_or_long(40, 400) {
            run(client, &new_links(Keys::Numbers, &mut dice));
            run(client, &toggle(Keys::Numbers.any_thread(&mut dice)));
        }
    });
    assert_eq!(number(&mut client, "SELECT count(*) FROM wrong_tags"), 0);
}

/// Each request adds links one at a time and in any order, as an ORM does.
#[test]
fn transactions_that_add_links_never_deadlock_with_at_commit() {
    let database = linked(Keys::Numbers, IMMEDIATE, true);
    let mut client = database.connect();
    run(
        &mut client,
        "ALTER TABLE taggings DROP CONSTRAINT taggings_pkey, ADD id serial PRIMARY KEY;
         CREATE INDEX ON taggings (thread_id)",
    );

    at_once(&database, SESSIONS, |session, client| {
        let mut dice = Dice(session as u64);
        for _ in 0..short_or_long(25, 400) {
            run(client, "BEGIN");
            run(client, &new_links(Keys::Numbers, &mut dice));
            run(client, &toggle(Keys::Numbers.any_thread(&mut dice)));
            run(client, &new_links(Keys::Numbers, &mut dice));
            run(client, "COMMIT");
        }
    });
    assert_eq!(number(&mut client, "SELECT count(*) FROM wrong_tags"), 0);
}
