//! Makes the mistakes of a first use as an owner who is no superuser, and reads the messages.

use crate::claims::support::cluster::Database;
use crate::claims::support::pages::{OWNER, owned_database};
use postgres::error::DbError;
use postgres::{Client, NoTls};
use std::sync::mpsc::{Receiver, channel};

const TABLES: &str = r#"
SET search_path = public, community_core;
CREATE TABLE users (id int PRIMARY KEY, email text, sent int DEFAULT 0);
CREATE TABLE posts (id int PRIMARY KEY, "likeCount" int DEFAULT 0, stars int, exact numeric);
CREATE TABLE likes (id int PRIMARY KEY, post_id int REFERENCES posts, stars int, day date);
CREATE TABLE follows (a int REFERENCES users, b int REFERENCES users);
CREATE INDEX ON likes (post_id, day);"#;

struct Session {
    client: Client,
    messages: Receiver<String>,
    _database: Database<'static>,
}

fn printed(message: &DbError) -> String {
    format!("{message}\n")
}

impl Session {
    /// Opens a session that has not loaded the library.
    fn fresh() -> Session {
        let database = owned_database();
        let (sender, messages) = channel();
        let mut config = database.cluster.config(&database.name, OWNER);
        config.notice_callback(move |notice| drop(sender.send(printed(&notice))));
        Session {
            client: config.connect(NoTls).expect("connect"),
            messages,
            _database: database,
        }
    }

    fn with_tables() -> Session {
        let mut session = Session::fresh();
        session.is_quiet(TABLES);
        session
    }

    /// Returns the notices, the warnings and the error of the statements.
    fn run(&mut self, sql: &str) -> String {
        let error = self.client.batch_execute(sql).err();
        let error =
            error.map(|error| printed(error.as_db_error().expect("an error of the server")));
        self.messages.try_iter().chain(error).collect()
    }

    fn is_quiet(&mut self, sql: &str) {
        assert_eq!(self.run(sql), "", "{sql}");
    }

    fn says(&mut self, sql: &str, parts: &[&str]) {
        let said = self.run(sql);
        assert!(
            parts.iter().all(|part| said.contains(part)),
            "{sql}\nexpected {parts:?} in:\n{said}"
        );
    }

    fn follow_hint(&mut self, sql: &str) {
        let said = self.run(sql);
        let hint = said.lines().find_map(|line| line.strip_prefix("HINT: "));
        assert!(!self.run(hint.expect(sql)).contains("ERROR"), "{said}");
    }
}

#[test]
fn a_wrong_argument_of_a_rollup_is_named_with_the_next_step() {
    let mut session = Session::with_tables();
    for (arguments, advice) in [
        (
            "'likes', 'likeCount', 'count(*)', 'posts'",
            "Swap the arguments parent and child",
        ),
        (
            "'likes', 'stars', 'max(day)', 'posts'",
            "Swap the arguments parent and child",
        ),
        (
            "'likes', 'likeCount', 'count(*)', 'posts', '{post_id}'",
            "Swap the arguments parent and child",
        ),
        (
            r#"'posts', '"likeCount"', 'count(*)', 'likes'"#,
            "'likeCount'",
        ),
        ("'posts', 'likecount', 'count(*)', 'likes'", "'likeCount'"),
        (
            r#"'posts', 'likeCount', 'count(*)', 'likes', ARRAY['"post_id"']"#,
            "without double quotes",
        ),
        (
            "'posts', 'likeCount', 'count(*)', 'likes', filter => 'WHERE stars > 3'",
            "argument \"filter\"",
        ),
        (
            "'users', 'sent', 'count(*)', 'follows'",
            "child_key => ARRAY['a'] or child_key => ARRAY['b']",
        ),
    ] {
        for function in ["create_rollup", "compare_rollup"] {
            session.says(
                &format!("SELECT {function}({arguments})"),
                &["ERROR", advice],
            );
        }
    }
}

#[test]
fn the_hint_for_a_missing_column_adds_one_that_takes_the_rollup_in_silence() {
    let mut session = Session::with_tables();
    for (column, aggregate) in [
        ("Total", "count(*)"),
        ("points", "sum(stars)"),
        ("latest", "max(day)"),
    ] {
        let call = format!("SELECT create_rollup('posts', '{column}', '{aggregate}', 'likes')");
        session.follow_hint(&call);
        session.is_quiet(&call);
    }
}

#[test]
fn an_average_in_an_integer_is_refused_until_its_hint_is_run() {
    let mut session = Session::with_tables();
    let call = "SELECT create_rollup('posts', 'stars', 'avg(stars)', 'likes')";
    session.says(call, &["ERROR", "whole number"]);
    session.follow_hint(call);
    let said = session.run(call);
    assert!(
        !said.contains("ERROR") && !said.contains("WARNING"),
        "{said}"
    );
}

#[test]
fn a_misspelled_setting_warns_once_with_the_right_name() {
    let mut session = Session::fresh();
    session.is_quiet("SET community_core.gone = 'x'; RESET community_core.gone; SET community_core.auditcontext = 'a'");
    let said = session.run(TABLES);
    assert!(
        said.contains("community_core.audit_context") && !said.contains("gone"),
        "{said}"
    );
    session.is_quiet("SET community_core.sideschema = 'side'");
    session.says(
        "SELECT audit_changes('posts')",
        &["WARNING", "sideschema", "community_core.side_schema"],
    );
    session.is_quiet("SELECT audit_changes('likes')");
}

#[test]
fn the_progress_of_a_long_call_has_an_estimated_total() {
    let mut session = Session::with_tables();
    session.run(
        "INSERT INTO posts SELECT generate_series(1, 2500); ANALYZE posts;
         INSERT INTO likes SELECT n, 1, 1, '2001-01-01' FROM generate_series(1, 25) n;
         SELECT create_rollup('posts', 'likeCount', 'count(*)', 'likes', validate => false);
         SELECT create_retention_policy('likes', 'day', '1 year', 'delete')",
    );
    session.says("CALL validate_rollups()", &["1000 of about 2500 parents"]);
    session.says(
        "CALL apply_retention(10)",
        &["10 of about 25 rows", "25 of about 25 rows"],
    );
    session.is_quiet("INSERT INTO likes VALUES (1, 1, 1, '2001-01-01')");
    session.is_quiet("CALL apply_retention(10)");
}
