//! Runs the manual's recipes for switching the rules off and on, and for leaving, on an application's own tables.

use crate::claims::support::client::{as_text, run, texts};
use crate::claims::support::cluster::{Cluster, Database, sqlstate};
use crate::claims::support::pages::blocks;

const RUNBOOK: &str = include_str!("../../docs/runbook.md");
const UNINSTALLING: &str = include_str!("../../docs/uninstall.md");

const APPLICATION: &str = r#"
SET community_core.modules = 'none'; CREATE EXTENSION community_core; SET search_path = public, community_core;
CREATE TABLE users (id int PRIMARY KEY, name text, salary int, posts int NOT NULL DEFAULT 0);
CREATE TABLE posts (id int PRIMARY KEY, user_id int NOT NULL REFERENCES users ON DELETE CASCADE, made date) PARTITION BY RANGE (id);
CREATE TABLE all_posts PARTITION OF posts DEFAULT;
CREATE TABLE consent_preferences (user_id int PRIMARY KEY, category text, enabled boolean);
CREATE TABLE contacts (a int, b int, PRIMARY KEY (a, b));
CREATE TABLE choices (a int, b int, yes boolean, PRIMARY KEY (a, b));
SELECT create_rollup('users', 'posts', 'count(*)', 'posts'), create_canonical_pair('contacts', 'a', 'b');
SELECT create_mutual_choice('choices', '{}', 'a', 'b', 'yes', 'contacts'), create_value_rules('users', '{"name": "name 9"}');
SELECT create_benchmark('pay', 'SELECT id AS subject, salary AS value, now() AS observed_at FROM users', watch => '{"users": "id"}');
SELECT create_retention_policy('posts', 'made', '1 year', 'delete');
SELECT audit_tables('{users}');
INSERT INTO users SELECT n, 'Ada', 10 * n FROM generate_series(1, 5) n;
INSERT INTO consent_preferences SELECT id, 'benchmarks', true FROM users"#;

/// Runs one SQL block of those after a heading.
fn run_block(database: &Database, page: &str, heading: &str, index: usize) {
    let (_, section) = page.split_once(heading).expect(heading);
    let sql = &blocks(section)[index].sql;
    database.cluster.shell(&format!(
        "psql -X -v ON_ERROR_STOP=1 {} <<'BLOCK'\n{sql}BLOCK",
        database.name
    ));
}

#[test]
fn the_rules_can_be_switched_off_without_the_library_and_on_again() {
    let database = Database::after(Cluster::shared(), APPLICATION);
    let mut client = database.connect();
    run(&mut client, "CALL community_core.maintain()");
    assert_eq!(as_text(&mut client, "SELECT count(*) FROM pay"), "1");
    run(
        &mut client,
        "UPDATE pg_proc SET probin = probin || '_gone' WHERE probin ~ 'community_core'",
    );
    let writes = "INSERT INTO posts VALUES (1, 1); UPDATE users SET name = 'Bob';
                  UPDATE consent_preferences SET enabled = false WHERE user_id = 1";
    let mut client = database.connect();
    assert_eq!(sqlstate(client.batch_execute(writes)), "58P01");

    run_block(&database, RUNBOOK, "## Switch off and on", 0);
    run(&mut client, writes);
    run(
        &mut client,
        "UPDATE pg_proc SET probin = left(probin, -5) WHERE probin ~ 'community_core'",
    );
    run_block(&database, RUNBOOK, "## Switch off and on", 1);

    run(&mut client, "INSERT INTO posts VALUES (2, 1)");
    assert_eq!(as_text(&mut client, "SELECT sum(posts) FROM users"), "2");
    assert_eq!(as_text(&mut client, "SELECT count(*) FROM pay"), "0");
    let undo = client.batch_execute("SELECT community_core.restore_row('users', '1', '1')");
    assert_eq!(sqlstate(undo), "55000", "the log knows of its gap");
    let warnings = "SELECT check_name || detail FROM community_core.status() WHERE level <> 'ok'";
    assert_eq!(texts(&mut client, warnings), [""; 0]);
}

#[test]
fn the_removal_script_carries_out_the_waiting_erasures() {
    let database = Database::after(Cluster::shared(), APPLICATION);
    let mut client = database.connect();
    run(
        &mut client,
        "SELECT community_core.declare_people('users');
         SELECT community_core.set_option('users', 'deleted_if', 'name IS NULL');
         UPDATE users SET name = NULL WHERE id = 1",
    );
    run_block(&database, UNINSTALLING, "## Remove the extension", 0);
    let named = "SELECT count(*) FROM public_audit.audit_log l WHERE l::text ~ 'Ada'";
    assert_eq!(as_text(&mut client, named), "4");
}

#[test]
fn the_removal_script_changes_nothing_after_an_error_and_can_keep_the_data() {
    let database = Database::after(
        Cluster::shared(),
        "SET community_core.modules = 'forum,tenancy'; CREATE EXTENSION community_core;
         INSERT INTO auth.users (id) VALUES (gen_random_uuid());
         SELECT community_core.remove_module('forum');
         CREATE VIEW mine AS SELECT tenancy.current_organization_id()",
    );
    let (_, section) = UNINSTALLING
        .split_once("## Remove the extension")
        .expect("the heading");
    let script = blocks(section)[0].sql.replace(", true)", ")");
    // Without ON_ERROR_STOP, psql sends the remaining statements after an error.
    let psql = format!("psql -X {} <<'BLOCK'\n{script}BLOCK", database.name);
    let extensions = "SELECT count(*) FROM pg_extension WHERE extname = 'community_core'";
    let mut client = database.connect();

    database.cluster.shell(&psql);
    assert_eq!(as_text(&mut client, extensions), "1");

    run(&mut client, "DROP VIEW mine");
    database.cluster.shell(&psql);
    assert_eq!(as_text(&mut client, extensions), "0");
    run(
        &mut client,
        "DELETE FROM auth.users; TABLE forum.community_posts; TABLE tenancy.customers",
    );
}

#[test]
fn no_rule_stays_after_everything_is_removed() {
    let database = Database::after(Cluster::shared(), APPLICATION);
    run_block(&database, UNINSTALLING, "## Remove the extension", 0);
    let mut client = database.connect();
    run(
        &mut client,
        "INSERT INTO contacts VALUES (9, 3); ALTER TABLE users ALTER salary TYPE bigint",
    );
    let left = "SELECT relname::text FROM pg_class WHERE relname ~ '^pay|_mutual$'";
    assert_eq!(texts(&mut client, left), [""; 0]);
    assert_eq!(
        as_text(&mut client, "SELECT count(*) FROM public_audit.audit_log"),
        "5"
    );
}
