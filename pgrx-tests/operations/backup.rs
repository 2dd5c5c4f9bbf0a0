//! Checks that each backup method preserves rows, counters, chains, published figures and the user's own objects.
//! `docs/backup.md` documents the commands.

use crate::claims::support::cluster::{Cluster, Database, server_user, wait_until};
use crate::claims::support::long::short_or_long;
use crate::claims::support::populated::{
    Checkpoint, assert_same, commands_after, faults, live, live_on, lived_in, lived_in_with,
    portrait, rules, sample_modules, texts,
};
use postgres::Client;

const PAGE: &str = include_str!("../../docs/backup.md");
const PSQL: &[&str] = &["-qX", "-o", "/dev/null", "-v", "ON_ERROR_STOP=1"];

/// A populated database, with a snapshot of its contents and an audit checkpoint.
struct Original {
    database: Database<'static>,
    portrait: Vec<String>,
    checkpoint: Checkpoint,
}

impl Original {
    fn new() -> Original {
        let database = lived_in();
        let mut client = database.connect();
        assert_eq!(faults(&mut client), Vec::<String>::new());
        let portrait = portrait(&mut client);
        for there in [
            "seen through founders.benchmark_stage_aggregates 1 ",
            "shop.clicks 90 ",
            "column shop.post.colour",
            "index CREATE INDEX mine ON",
            "policy founders.cohorts mine",
            "index CREATE INDEX cohorts_colour_mine",
            "view public.mine",
        ] {
            assert!(
                portrait.iter().any(|line| line.starts_with(there)),
                "{there}"
            );
        }
        let checkpoint = Checkpoint::take(&mut client);
        Original {
            database,
            portrait,
            checkpoint,
        }
    }

    fn file(&self, name: &str) -> String {
        let directory = &self.database.cluster.directory;
        let file = directory.join(format!("{}-{name}", self.database.name));
        file.display().to_string()
    }

    /// A dump of it, made with these arguments.
    fn dump(&self, arguments: &[&str]) -> String {
        let file = self.file(&format!("dump{}", arguments.concat()).replace(['-', '*', '.'], "_"));
        let run = |more| self.database.cluster.run("pg_dump", arguments, more);
        run(&["-f", &file, &self.database.name]);
        file
    }

    /// Asserts that the copy equals the original, and that it verifies before and after further writes.
    fn assert_copied_to(&self, copy: &Database) {
        let mut client = copy.connect();
        assert_same(&self.portrait, &portrait(&mut client));
        assert_eq!(faults(&mut client), Vec::<String>::new());
        assert_eq!(self.checkpoint.faults(&mut client), Vec::<String>::new());
        live_on(&mut client);
        assert_eq!(faults(&mut client), Vec::<String>::new());
        assert_eq!(self.checkpoint.faults(&mut client), Vec::<String>::new());
    }
}

fn psql(database: &Database, arguments: &[&str]) {
    database.cluster.run(
        "psql",
        PSQL,
        &[&["-d", database.name.as_str()][..], arguments].concat(),
    );
}

fn pg_restore(database: &Database, arguments: &[&str]) {
    let into = ["--exit-on-error", "-d", database.name.as_str()];
    database.cluster.run("pg_restore", &into, arguments);
}

#[test]
fn a_plain_dump_restores_the_same() {
    let original = Original::new();
    let dump = original.dump(&[]);
    let copy = Database::bare(Cluster::shared());
    psql(&copy, &["-f", &dump]);
    original.assert_copied_to(&copy);
}

#[test]
fn a_custom_dump_restores_the_same() {
    let original = Original::new();
    let dump = original.dump(&["-Fc"]);
    let copy = Database::bare(Cluster::shared());
    pg_restore(&copy, &[&dump]);
    original.assert_copied_to(&copy);
}

#[test]
fn a_parallel_dump_and_restore_give_the_same() {
    let original = Original::new();
    let dump = original.dump(&["-Fd", "-j", "3"]);
    let copy = Database::bare(Cluster::shared());
    pg_restore(&copy, &["-j", "3", &dump]);
    original.assert_copied_to(&copy);
}

#[test]
fn a_clean_restore_over_a_lived_in_database_gives_the_same() {
    let original = Original::new();
    let dump = original.dump(&["-Fc"]);
    original
        .database
        .connect()
        .batch_execute(
            "DELETE FROM founders.social_feed_reactions; DROP TABLE founders.expert_listings CASCADE;
             DELETE FROM shop.post; INSERT INTO shop.deeds VALUES (1000, 'after the dump')",
        )
        .expect("change it");
    let replace = ["-e", "--clean", "--create", "-d", "postgres"];
    original
        .database
        .cluster
        .run("pg_restore", &replace, &[&dump]);
    original.assert_copied_to(&original.database);
}

#[test]
fn a_schema_dump_and_a_data_dump_restore_the_same() {
    let original = Original::new();
    let copy = Database::bare(Cluster::shared());
    let name = &copy.name;
    // maintain() would change the rows that are compared. `backup_recipes.rs` runs the whole recipe.
    let (commands, _) = commands_after(PAGE, "## Restore data alone")
        .split_once("psql -U app_owner")
        .expect("the call of maintain()");
    let commands = commands
        .replace("createdb", "# createdb")
        .replace(
            ".sql community",
            &format!(".sql {}", original.database.name),
        )
        .replace("-d restored", &format!("-d {name}"));
    copy.cluster
        .shell(&format!("mkdir {name}; cd {name}\n{commands}"));
    original.assert_copied_to(&copy);
}

/// Installing the empty module first registers it in the new database. The dump then replaces its schema.
#[test]
fn one_schema_alone_moves_to_another_database() {
    let original = Original::new();
    let mut client = original.database.connect();
    let people = original.dump(&["--data-only", "-t", "auth.users"]);
    let modules = "SELECT schema FROM community_core.modules() WHERE module <> 'identity'";
    for schema in short_or_long(vec!["founders".to_owned()], texts(&mut client, modules)) {
        let private = format!("{schema}_private");
        let dump = original.dump(&["-n", &schema, "-n", &private]);
        let copy = Database::with_modules(Cluster::shared(), &schema);
        let make_room =
            format!("DROP SCHEMA {schema} CASCADE; DROP SCHEMA IF EXISTS {private} CASCADE");
        psql(&copy, &["-c", &make_room, "-f", &people, "-f", &dump]);
        let mut copied = copy.connect();
        copied
            .batch_execute(&format!("SELECT community_core.install_module('{schema}')"))
            .expect("what hangs outside the schema");
        let of_schema = format!("SELECT '{schema}'");
        assert_same(
            &rules(&mut client, &of_schema),
            &rules(&mut copied, &of_schema),
        );
        let rows = |client: &mut Client| -> Vec<String> {
            let lines = portrait(client).into_iter();
            lines
                .filter(|line| line.starts_with(&format!("{schema}.")))
                .collect()
        };
        assert_same(&rows(&mut client), &rows(&mut copied));
        assert_eq!(faults(&mut copied), Vec::<String>::new());
    }
}

#[test]
fn a_base_backup_is_rolled_forward_to_the_moment_before_an_accident() {
    let cluster = Cluster::private(&["max_wal_senders = 2"]);
    let archive = cluster.directory.join("archive");
    std::fs::create_dir(&archive).expect("the archive");
    if let Some((uid, gid)) = server_user() {
        std::os::unix::fs::chown(&archive, Some(uid), Some(gid)).expect("chown");
    }
    let archive = archive.display();
    let mut client = cluster.connect("postgres", "postgres");
    for setting in [
        "archive_mode = on".to_owned(),
        format!("archive_command = 'cp %p {archive}/%f'"),
    ] {
        client
            .batch_execute(&format!("ALTER SYSTEM SET {setting}"))
            .expect("set up the archive");
    }
    drop(client);
    cluster.down("INT");
    cluster.up();

    let database = Database::with_modules(&cluster, sample_modules());
    let restored = Cluster::made_by(
        |new| {
            let from = cluster.directory.display().to_string();
            cluster.run(
                "pg_basebackup",
                &["-h", &from, "-D", &new.data(), "-c", "fast"],
                &[],
            );
        },
        &[
            &format!("restore_command = 'cp {archive}/%f %p'"),
            "recovery_target_name = 'before the accident'",
            "recovery_target_action = promote",
        ],
    );
    std::fs::write(format!("{}/recovery.signal", restored.data()), "").expect("the signal");
    let mut client = database.connect();
    live(&mut client);
    let checkpoint = Checkpoint::take(&mut client);
    let before = portrait(&mut client);
    client
        .batch_execute("SELECT pg_create_restore_point('before the accident')")
        .expect("a restore point");
    let segment = texts(&mut client, "SELECT pg_walfile_name(pg_current_wal_lsn())").concat();
    client
        .batch_execute("DELETE FROM shop.post; SELECT pg_switch_wal()")
        .expect("an accident");
    let archived =
        format!("SELECT left(last_archived_wal, 24) >= '{segment}' FROM pg_stat_archiver");
    wait_until(&mut client, &archived);
    restored.up();
    let mut client = restored.connect(&database.name, "postgres");
    wait_until(&mut client, "SELECT NOT pg_is_in_recovery()");
    assert_same(&before, &portrait(&mut client));
    assert_eq!(faults(&mut client), Vec::<String>::new());
    assert_eq!(checkpoint.faults(&mut client), Vec::<String>::new());
    live_on(&mut client);
    assert_eq!(faults(&mut client), Vec::<String>::new());
    assert_eq!(checkpoint.faults(&mut client), Vec::<String>::new());
}

/// A role that is no superuser cannot create the extension, just as if its files were missing.
#[test]
fn every_row_is_restored_without_the_extension() {
    let (original, copy) = (lived_in(), Database::bare(Cluster::shared()));
    let name = &copy.name;
    let mut client = copy.connect();
    client
        .batch_execute(&format!(
            "CREATE ROLE {name} LOGIN; ALTER DATABASE {name} OWNER TO {name}"
        ))
        .expect("an owner");
    let commands = commands_after(PAGE, "## Restore on a server without")
        .replace("-d restored", &format!("-d {name}"));
    copy.cluster.shell(&format!(
        "mkdir {name}; cd {name}; pg_dump -Fc -f community.dump {}; export PGUSER={name}; set +e\n{commands}true",
        original.name
    ));
    // The extension's own table is always empty, and goes with the extension.
    let rows = |client: &mut Client| -> Vec<String> {
        let tables = "SELECT format('SELECT concat_ws('' '', %L, count(*), md5(string_agg(t::text, '','' ORDER BY t::text))) FROM %1$s t', relid::regclass)
                      FROM pg_stat_user_tables WHERE (schemaname, relname) <> ('community_core', 'deferred_work')";
        texts(client, tables)
            .iter()
            .flat_map(|query| texts(client, query))
            .collect()
    };
    assert_eq!(
        texts(&mut client, "SELECT extname::text FROM pg_extension"),
        ["plpgsql"]
    );
    assert_same(&rows(&mut original.connect()), &rows(&mut client));
    let keys = "SELECT format('%s %s', conrelid::regclass, conname) FROM pg_constraint
                WHERE contype IN ('p', 'u', 'f') AND connamespace <> 'community_core'::regnamespace";
    assert_same(
        &texts(&mut original.connect(), keys),
        &texts(&mut client, keys),
    );
}

#[test]
fn consents_that_were_withdrawn_are_withdrawn_again_in_an_older_state() {
    let (present, older) = (lived_in_with("all"), lived_in_with("all"));
    let run = |words: &str, database: &str| {
        let commands = commands_after(PAGE, words)
            .replace("/backup/", &format!("{}-", present.name))
            .replace("-d community", &format!("-d {database}"));
        present.cluster.shell(&commands);
    };
    let mut client = present.connect();
    for change in [
        "",
        "UPDATE founders.consent_preferences SET enabled = false WHERE right(user_id::text, 2) IN ('01', '02');
         DELETE FROM founders.consent_preferences WHERE right(user_id::text, 2) = '03';
         UPDATE linkup.users SET sms_consent = false WHERE right(id::text, 2) = 'd3'",
        "UPDATE founders.consent_preferences SET enabled = true WHERE right(user_id::text, 2) = '02'",
    ] {
        client.batch_execute(change).expect(change);
        run("## Withdraw consents again", &present.name);
    }
    let given = "SELECT user_id || category FROM founders.consent_preferences WHERE enabled
                 UNION ALL SELECT id::text FROM linkup.users WHERE sms_consent ORDER BY 1";
    let expected = texts(&mut client, given);
    assert_ne!(texts(&mut older.connect(), given), expected);
    run("Stop the job before a recovery", &older.name);
    assert_eq!(texts(&mut older.connect(), given), expected);
}

#[test]
fn people_who_left_are_erased_again_from_an_older_state() {
    let (present, older) = (lived_in_with("all"), lived_in_with("all"));
    let play = |words: &str, database: &str, prefix: &str| {
        let commands = commands_after(PAGE, words)
            .replace("/backup/", &format!("{}-", present.name))
            .replace("-d community", &format!("-d {database}"));
        present.cluster.shell(&format!("{prefix}\n{commands}true"));
    };
    play("## Erase again", &present.name, "");
    // A run that cannot connect must not list everybody as erased.
    play("## Erase again", "unreachable", "set +e");
    let mut client = present.connect();
    live_on(&mut client);
    client
        .batch_execute("SELECT linkup.delete_user('00000000-0000-4000-8000-0000000000d2')")
        .expect("leave linkup alone");
    // A user who is only hidden must keep the phone number.
    let hide = "UPDATE linkup.users SET deleted_at = now() WHERE right(id::text, 2) = 'd3' AND state <> 'deleted'";
    assert_eq!(client.execute(hide, &[]).expect(hide), 1);
    play("## Erase again", &present.name, "");
    play("After going back", &older.name, "");
    let people = "SELECT id::text FROM auth.users UNION ALL SELECT phone_e164 FROM linkup.users";
    assert_same(
        &texts(&mut client, people),
        &texts(&mut older.connect(), people),
    );
    assert_eq!(faults(&mut older.connect()), Vec::<String>::new());
}
