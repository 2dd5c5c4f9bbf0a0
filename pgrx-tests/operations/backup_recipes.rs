//! Runs the commands of `docs/backup.md` for a database whose owner is no superuser. Each test has
//! a private cluster, so that its roles and databases can have the names that the page uses.

use crate::claims::support::client::{as_text, run, texts};
use crate::claims::support::cluster::{Cluster, PrivateCluster, wait_until};
use crate::claims::support::populated::commands_after;
use postgres::Client;

const PAGE: &str = include_str!("../../docs/backup.md");
const CLEAN_REPORT: &str = "No problems found.";

const BYPASSED: &str = "SELECT object FROM community_core.status() WHERE check_name = 'attachment'";

const APPLICATION: &str = "
CREATE TABLE users (id serial PRIMARY KEY, score int, shares boolean, likes int NOT NULL DEFAULT 0);
CREATE TABLE likes (a int, b int REFERENCES users, yes boolean, PRIMARY KEY (b, a));
CREATE TABLE matches (a int, b int, PRIMARY KEY (a, b));
SELECT community_core.create_rollup('users', 'likes', 'count(*)', 'likes');
SELECT community_core.create_canonical_pair('matches', 'a', 'b');
SELECT community_core.create_mutual_choice('likes', '{}', 'a', 'b', 'yes', 'matches');
SELECT community_core.audit_tables(tables => '{users}');
INSERT INTO users (score, shares) SELECT 50 + 3 * n, true FROM generate_series(1, 10) n;
INSERT INTO likes VALUES (1, 2, true);
SELECT community_core.benchmark_table(
    name => 'scores', target => 'users', subject => 'id', value => 'score', consent => 'shares')";

/// Starts a server with the database `community`, which has a setting, and in which `app_owner` has
/// run `setup`.
fn server_with(modules: &str, setup: &str) -> PrivateCluster {
    let cluster = Cluster::private(&["wal_level = logical"]);
    cluster.shell("createuser app_owner; createdb -O app_owner community");
    run(
        &mut cluster.connect("community", "postgres"),
        "ALTER DATABASE community SET community_core.consent_gates = 'benchmarks, directory, messaging'",
    );
    let create =
        format!("SET community_core.modules = '{modules}'; CREATE EXTENSION community_core");
    run(&mut cluster.connect("community", "postgres"), &create);
    run(&mut cluster.connect("community", "app_owner"), setup);
    cluster
}

fn assert_recipe_ends_with_clean_report(cluster: &Cluster, heading: &str) {
    cluster.shell(&format!("exec >printed\n{}", commands_after(PAGE, heading)));
    let printed = std::fs::read_to_string(cluster.directory.join("printed")).expect("the output");
    assert!(printed.contains(CLEAN_REPORT), "{heading}: {printed}");
}

fn assert_features_work(owner: &mut Client) {
    run(
        owner,
        "INSERT INTO likes VALUES (2, 1, true); INSERT INTO users DEFAULT VALUES",
    );
    for (query, expected) in [
        ("SELECT sum(likes) FROM users", "2"),
        ("SELECT count(*) FROM matches", "1"),
        (
            "SELECT count(*) FROM community_core.audit_feed('users')",
            "11",
        ),
        ("SELECT contributors FROM scores", "10"),
        ("SELECT community_core.consent_gated('messaging')", "true"),
    ] {
        assert_eq!(as_text(owner, query), expected, "{query}");
    }

    run(owner, "CALL community_core.maintain()");
    assert_eq!(
        texts(owner, "SELECT community_core.doctor()"),
        [CLEAN_REPORT]
    );
}

#[test]
fn the_owner_can_maintain_each_restored_dump() {
    let cluster = server_with("none", APPLICATION);
    for heading in ["## Backup and restore", "## Restore data alone"] {
        assert_recipe_ends_with_clean_report(&cluster, heading);
        assert_features_work(&mut cluster.connect("restored", "app_owner"));
        cluster.shell("dropdb restored");
    }

    cluster.shell("createuser backup; createuser new_owner; rm community.dump");
    cluster.shell(commands_after(PAGE, "## Dump with a backup role"));
    assert_recipe_ends_with_clean_report(&cluster, "## Restore for another owner");
    assert_features_work(&mut cluster.connect("restored", "new_owner"));
}

#[test]
fn an_anonymized_copy_has_no_original_value_and_is_still_audited() {
    let cluster = server_with("none", APPLICATION);
    run(
        &mut cluster.connect("community", "app_owner"),
        "ALTER TABLE users ADD name text; UPDATE users SET name = 'Quorn'",
    );
    assert_recipe_ends_with_clean_report(&cluster, "## Make an anonymized copy");
    cluster.shell("pg_restore -f copy.sql anonymized.dump");
    let dump = std::fs::read_to_string(cluster.directory.join("copy.sql")).expect("the dump");
    assert!(dump.contains("User 1") && !dump.contains("Quorn"));

    cluster.shell("createdb -T template0 -O app_owner copy; pg_restore -e -d copy anonymized.dump");
    let mut owner = cluster.connect("copy", "app_owner");
    run(&mut owner, "INSERT INTO users DEFAULT VALUES");
    for (query, expected) in [
        ("SELECT count(*) FROM public_audit.audit_log", "1"),
        ("SELECT count(*) FROM community_core.verify_audit()", "0"),
        ("SELECT count(*) FROM scores WHERE average < 55", "1"),
    ] {
        assert_eq!(as_text(&mut owner, query), expected, "{query}");
    }
}

#[test]
fn the_owner_can_maintain_a_restored_module() {
    let cluster = server_with(
        "tenancy",
        "INSERT INTO auth.users (id) VALUES (gen_random_uuid())",
    );
    assert_recipe_ends_with_clean_report(&cluster, "## Restore one module");
    let gated = "SELECT community_core.consent_gated('messaging')";
    let mut owner = cluster.connect("restored", "app_owner");
    assert_eq!(as_text(&mut owner, gated), "true");
}

#[test]
fn the_owner_can_maintain_a_base_backup_and_note_its_lost_commits() {
    let cluster = server_with("none", APPLICATION);
    let commands = commands_after(PAGE, "## Recover to a point in time");
    let restored = Cluster::made_by(
        |new| {
            cluster.shell(&commands.replace("/backup/base", &format!("{} --no-sync", new.data())))
        },
        &[],
    );
    restored.up();
    let mut owner = restored.connect("community", "app_owner");
    assert_features_work(&mut owner);

    run(
        &mut owner,
        "SELECT community_core.note_lost_commits('Recovered.')",
    );
    let published = as_text(&mut owner, "SELECT count(*) FROM scores");
    assert_eq!(published, "0", "the benchmark is suspended");
}

#[test]
fn the_owner_can_maintain_a_logical_copy_after_the_switch() {
    let publisher = server_with("none", APPLICATION);
    let subscriber = Cluster::private(&["wal_retrieve_retry_interval = 50ms"]);
    let host = publisher.directory.display();
    let run_recipe = |heading: &str| {
        let commands = commands_after(PAGE, heading)
            .replace(" community", &format!(" 'dbname=community host={host}'"))
            .replace('…', &format!("host={host} user=postgres"));
        subscriber.shell(&commands);
    };

    subscriber.shell(&format!("pg_dumpall -h {host} --roles-only | psql"));
    run_recipe("## Copy a database with logical replication");
    let mut superuser = subscriber.connect("copy", "postgres");
    wait_until(
        &mut superuser,
        "SELECT every(srsubstate IN ('s', 'r')) FROM pg_subscription_rel",
    );

    assert_eq!(texts(&mut superuser, BYPASSED), Vec::<String>::new());

    run(&mut superuser, "DROP SUBSCRIPTION everything");
    run_recipe("### Switch to a logical copy");
    assert_features_work(&mut subscriber.connect("copy", "app_owner"));
}

/// The subscriber gets the schema `moved` from a dump, as a tenant that is being moved does.
#[test]
fn only_features_that_were_created_on_a_subscriber_are_reported() {
    let tables = "CREATE TABLE early (id int PRIMARY KEY); CREATE TABLE late (id int PRIMARY KEY);";
    let cluster = server_with(
        "none",
        &format!(
            "{tables} CREATE SCHEMA moved CREATE TABLE notes (id int PRIMARY KEY);
             SELECT community_core.audit_changes('moved.notes')"
        ),
    );
    cluster.shell(
        "psql -d community -c 'CREATE PUBLICATION feed FOR TABLES IN SCHEMA public, moved'
         createdb copy
         psql -d copy -c \"SET community_core.modules = 'none'; CREATE EXTENSION community_core\"
         pg_dump -s -n moved --no-publications community | psql -v ON_ERROR_STOP=1 -d copy",
    );
    let mut subscriber = cluster.connect("copy", "postgres");
    for statement in [
        tables,
        "SELECT community_core.audit_changes('early')",
        &format!(
            "CREATE SUBSCRIPTION feed CONNECTION 'host={} user=postgres dbname=community' PUBLICATION feed
             WITH (enabled = false, create_slot = false, slot_name = NONE)",
            cluster.directory.display()
        ),
        "CALL community_core.maintain()",
    ] {
        run(&mut subscriber, statement);
    }

    let note = as_text(
        &mut subscriber,
        "SELECT note FROM community_core.audit_tables('{late}')",
    );
    assert!(note.contains("subscription feed"), "{note}");
    let reported = texts(&mut subscriber, BYPASSED);
    let tables: Vec<_> = reported
        .iter()
        .filter_map(|object| object.split(' ').next())
        .collect();
    assert_eq!(tables, ["public.early", "public.late"]);

    run(&mut subscriber, "DROP SUBSCRIPTION feed");
    assert_eq!(texts(&mut subscriber, BYPASSED), Vec::<String>::new());
}

#[test]
fn a_standby_reports_a_setting_that_only_the_primarys_configuration_has() {
    let primary = Cluster::private(&["community_core.min_k = 9"]);
    run(
        &mut primary.connect("postgres", "postgres"),
        "SET community_core.modules = 'none'; SET community_core.min_k = 2; CREATE EXTENSION community_core",
    );
    let standby = Cluster::made_by(
        |new| {
            let data = new.data();
            primary.shell(&format!(
                "pg_basebackup -D {data} -c fast --no-sync; touch {data}/standby.signal
                 sed -i /community_core.min_k/d {data}/*.conf"
            ));
        },
        &[],
    );
    standby.up();

    let hints = "SELECT hint FROM community_core.status() WHERE check_name = 'setting_lost'";
    let fix = "ALTER DATABASE postgres SET community_core.min_k = '9'";
    let mut client = standby.connect("postgres", "postgres");
    assert_eq!(texts(&mut client, hints), [fix]);
    run(&mut client, "SELECT pg_promote()");
    run(&mut client, "CALL community_core.maintain()");
    assert_eq!(texts(&mut client, hints), [fix]);

    run(&mut client, fix);
    assert_eq!(texts(&mut client, hints), Vec::<String>::new());
}

#[test]
fn the_owner_can_repeat_erasures_withdrawals_and_soft_deletions() {
    let cluster = server_with(
        "founders, linkup",
        "INSERT INTO auth.users (id, email)
         VALUES (gen_random_uuid(), 'ada@example.org'), (gen_random_uuid(), 'bob@example.org');
         INSERT INTO founders.consent_preferences (user_id, category, enabled)
         SELECT id, 'directory', true FROM auth.users",
    );
    cluster.shell("createdb -T community -O app_owner restored");
    let run_recipes = |recipes: [&str; 3], database: &str| {
        for words in recipes {
            let commands = commands_after(PAGE, words)
                .replace("/backup/", "")
                .replace("-d community", &format!("-U app_owner -d {database}"));
            cluster.shell(&commands);
        }
    };

    let record = [
        "### Erase again",
        "### Withdraw consents",
        "### Repeat soft",
    ];
    run_recipes(record, "community");
    run(
        &mut cluster.connect("community", "app_owner"),
        "DELETE FROM auth.users WHERE email = 'ada@example.org';
         UPDATE founders.consent_preferences SET enabled = false;
         UPDATE auth.users SET deleted_at = now()",
    );
    run_recipes(record, "community");

    let repeat = [
        "After going back",
        "Stop the job before a recovery",
        "Run this before you start",
    ];
    run_recipes(repeat, "restored");
    let mut owner = cluster.connect("restored", "app_owner");
    let accounts = "SELECT format('%s, closed: %s, consents: %s', email, deleted_at IS NOT NULL,
                                  EXISTS (SELECT FROM founders.consent_preferences WHERE enabled))
                    FROM auth.users";
    assert_eq!(
        texts(&mut owner, accounts),
        ["bob@example.org, closed: t, consents: f"]
    );
}
