//! Sessions that keep the former library through an update, and the page's check of a large checkpoint.

use crate::claims::support::cluster::{Cluster, Database, library_directory};
use postgres::NoTls;
use std::sync::mpsc::channel;

/// Runs the last step of an update in a new session, and returns its warnings.
fn warnings_of_update(database: &Database) -> Vec<String> {
    let (sender, warnings) = channel();
    let mut config = database.cluster.config(&database.name, "postgres");
    config.notice_callback(move |notice| {
        if notice.severity() == "WARNING" {
            sender
                .send(notice.message().to_owned())
                .expect("a receiver");
        }
    });
    let mut client = config.connect(NoTls).expect("connect");
    let update = "SELECT community_core.upgrade_modules()";
    client.batch_execute(update).expect("the update");
    warnings.try_iter().collect()
}

#[test]
fn the_update_warns_of_sessions_that_are_older_than_the_library() {
    let database = Database::with_modules(Cluster::shared(), "none");
    let mut old = database.connect();
    assert_eq!(warnings_of_update(&database), [""; 0]);

    // Other tests use the installed file, so only this database gets a new one.
    let new = database.cluster.directory.join("new_library.so");
    std::fs::copy(library_directory().join("community_core.so"), &new).expect("copy");
    let install = "UPDATE pg_proc SET probin = $1 WHERE probin ~ 'community_core'";
    old.execute(install, &[&new.to_str()])
        .expect("the new file");
    let warnings = warnings_of_update(&database).concat();
    assert!(
        warnings.contains("other sessions may still use the previous library"),
        "{warnings}"
    );
}

#[test]
fn a_session_with_an_older_library_is_told_to_reconnect() {
    let database = Database::with_modules(Cluster::shared(), "none");
    let mut client = database.connect();
    // A later release may add a kind of figure, or a trigger for another event.
    for (events, argument) in [
        (
            "AFTER INSERT ON likes REFERENCING NEW TABLE AS new_rows",
            r#"{"counters": [{"kind": "median"}]}"#,
        ),
        ("BEFORE INSERT ON likes FOR EACH ROW", r#"{"counters": []}"#),
    ] {
        for (version, is_older) in [(env!("EXTENSION_VERSION"), false), ("99.0.0", true)] {
            let write = format!(
                "CREATE TABLE likes (id integer);
                 CREATE TRIGGER later {events} EXECUTE FUNCTION community_core.maintain_counter('{argument}');
                 UPDATE pg_extension SET extversion = '{version}' WHERE extname = 'community_core';
                 INSERT INTO likes VALUES (1)"
            );
            let failure = client.batch_execute(&write).expect_err(&write);
            let hint = failure
                .as_db_error()
                .and_then(|error| error.hint())
                .expect("a hint");
            assert_eq!(hint.starts_with("Reconnect"), is_older, "{events}: {hint}");
        }
    }
}

#[test]
fn the_upgrade_page_verifies_a_checkpoint_that_is_too_long_for_an_argument() {
    let database = Database::with_modules(Cluster::shared(), "none");
    let log = "CREATE TABLE log (id serial PRIMARY KEY, tenant text);
               SELECT community_core.create_audit_log('log', chain_by => '{tenant}');
               INSERT INTO log (tenant) SELECT repeat(md5(n::text), 3) FROM generate_series(1, 1000) AS n";
    database.connect().batch_execute(log).expect("the log");
    let page = include_str!("../../docs/upgrading.md");
    let step = |word: &str| {
        let mut blocks = page
            .split("```")
            .filter_map(|block| block.strip_prefix("sh"));
        let block = blocks
            .find(|block| block.contains(word))
            .expect(word)
            .replace("\n   ", "\n");
        let name = &database.name;
        block
            .replace(" community ", &format!(" {name} "))
            .replace(" community\n", &format!(" {name}\n"))
    };
    let (take, verify) = (step("audit_checkpoint"), step("verify_audit"));
    database
        .cluster
        .shell(&format!("{take}{{ {verify} }} >verified 2>&1"));
    let read = |file| std::fs::read_to_string(database.cluster.directory.join(file)).expect(file);
    // Linux limits one argument of a program to 128 kB.
    assert!(read("checkpoint").len() > 128 * 1024);
    let output = read("verified");
    assert!(
        !output.contains("ERROR") && output.matches("(0 rows)").count() >= 2,
        "{output}"
    );
}
