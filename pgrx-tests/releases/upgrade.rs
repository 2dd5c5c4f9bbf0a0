//! The extension is brought to a next version, in which a table has changed.
//! The result is what a fresh installation gives, with the data in place.

use crate::claims::support::cluster::{
    Cluster, Database, add_extension_file, extension_directory, sqlstate, wait_until_blocked,
};
use crate::claims::support::populated::{
    ADDITIONS, assert_same, faults, live_on, lived_in, rules, texts,
};
use postgres::{Client, NoTls};
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::Once;
use std::sync::atomic::{AtomicBool, Ordering};

pub const UPDATE: &str = "ALTER EXTENSION community_core UPDATE TO 'next'";
/// Makes missing policies and indexes of cohorts new in this release. Otherwise an upgrade takes them for the owner's changes.
const AS_IF_NEW: &str = "UPDATE community_state.module SET fingerprint = NULL WHERE schema = 'founders';
    DELETE FROM community_state.module_object o
    USING community_core.verify_module('founders') v WHERE (o.schema, o.kind, o.name) = (v.schema, v.kind, v.name)";
const THIS_VERSION: &str = env!("EXTENSION_VERSION");
/// Without identity, which comes with the first module.
const MODULES: &str =
    "SELECT schema FROM community_core.modules() WHERE module <> 'identity' ORDER BY schema";

fn repository() -> &'static Path {
    Path::new(env!("CHECKOUT"))
}

/// A next version of the extension, for one cluster: it has another column, check, index and comment, and lacks a policy.
/// It is there for as long as this lives.
pub struct NextVersion(PathBuf);

impl NextVersion {
    pub fn of(cluster: &Cluster) -> NextVersion {
        let topic = std::fs::read_to_string(repository().join("sql/founders/05_cohorts.sql"));
        let changes = [
            (
                "CREATE TABLE cohorts (",
                "CREATE TABLE cohorts (
                     CONSTRAINT cohorts_motto_check CHECK (motto <> ''),",
            ),
            (
                "\n);\nCOMMENT ON TABLE cohorts IS",
                ",\n motto text NOT NULL DEFAULT 'Onwards');
                 CREATE INDEX cohorts_motto_idx ON cohorts (motto);
                 COMMENT ON COLUMN cohorts.motto IS 'A line about the cohort.';
                 COMMENT ON TABLE cohorts IS",
            ),
        ];
        let changed = changes
            .iter()
            .fold(topic.expect("the topic file"), |text, (from, to)| {
                assert!(text.contains(from), "{from}");
                text.replacen(from, to, 1)
            });
        let folder = cluster.directory.join("sql/founders");
        std::fs::create_dir_all(&folder).expect("a folder for the changed file");
        let topic = folder.join("05_cohorts.sql");
        std::fs::write(&topic, changed).expect("the changed file");

        // The script is the same for all clusters, and stays.
        static SCRIPT: Once = Once::new();
        SCRIPT.call_once(|| {
            let printed =
                Command::new(repository().join("pgrx-tests/releases/tools/upgrade-script"))
                    .arg(extension_directory().join(format!("community_core--{THIS_VERSION}.sql")))
                    .output()
                    .expect("run upgrade-script");
            assert!(printed.status.success());
            let name = format!("community_core--{THIS_VERSION}--next.sql");
            add_extension_file(&name, &printed.stdout);
        });
        NextVersion(topic)
    }
}

impl Drop for NextVersion {
    fn drop(&mut self) {
        let _ = std::fs::remove_file(&self.0);
    }
}

#[test]
fn a_dump_of_an_earlier_version_is_restored_into_a_later_one() {
    let before = lived_in();
    let _next = NextVersion::of(before.cluster);
    let database = before.restored();
    let mut client = database.connect();
    live_on(&mut client);
    let migrate = "SELECT error FROM community_core.migrate_modules() WHERE error IS NOT NULL";
    assert_eq!(texts(&mut client, migrate), Vec::<String>::new());
    assert_eq!(faults(&mut client), Vec::<String>::new());
    let mottos = "SELECT DISTINCT motto FROM founders.cohorts";
    assert_eq!(texts(&mut client, mottos), ["Onwards"]);
}

pub fn extension_version(client: &mut Client) -> String {
    texts(
        client,
        "SELECT extversion FROM pg_extension WHERE extname = 'community_core'",
    )
    .concat()
}

/// A query for each table of the modules that gives its rows, in the columns of its own that it has now; but not
/// for those in which a benchmark keeps what it makes from others.
pub fn queries_of_rows(client: &mut Client) -> Vec<String> {
    texts(
        client,
        &format!(
            "SELECT format('SELECT concat_ws('' '', %L, count(*), md5(string_agg(t::text, '','' ORDER BY t::text)))
                            FROM (SELECT %s FROM %I.%I %s) AS t', c.oid::regclass, columns, nspname, relname,
                           -- An upgrade seals the shape of each log in a note.
                           CASE WHEN relname ~ '_(seal|head)$' THEN 'WHERE chain <> ''~notes''' END)
             FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
             CROSS JOIN LATERAL (SELECT string_agg(quote_ident(attname), ', ' ORDER BY attnum) FROM pg_attribute
                                 WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped AND attgenerated = '') AS a (columns)
             WHERE relkind IN ('r', 'p') AND (nspname IN ('auth', 'shop', 'shop_side', 'club', 'club_audit') OR regexp_replace(nspname, '_private$', '') IN ({MODULES}))
               AND coalesce(obj_description(c.oid, 'pg_class'), '') NOT LIKE 'Benchmark: %'
               -- 0.14.0 drops this internal flag of spaces.
               AND relname <> 'unmaintained'"
        ),
    )
}

pub fn rows(client: &mut Client, queries: &[String]) -> Vec<String> {
    queries
        .iter()
        .flat_map(|query| texts(client, query))
        .collect()
}

/// An older log keeps its one index on the owners of its seals, where a new log has three.
fn in_either_form(rule: String) -> String {
    let is_on_owners =
        rule.starts_with("index ") && rule.contains("personal") && rule.contains("_seal USING");
    match rule.split(' ').skip_while(|word| *word != "ON").nth(1) {
        Some(table) if is_on_owners => format!("indexes on the owners in {table}"),
        _ => rule,
    }
}

pub fn definitions(client: &mut Client) -> Vec<String> {
    client
        .batch_execute("SET search_path = pg_catalog")
        .expect("search_path");
    let mut lines = texts(client, include_str!("members.sql"));
    let schemas = "SELECT schema || part FROM community_core.modules(), unnest('{\"\",_private}'::text[]) AS part";
    lines.extend(rules(client, schemas).into_iter().map(in_either_form));
    lines.extend(texts(
        client,
        // Comments are numbered as the catalog lists them, and a restore changes that order.
        "SELECT (to_jsonb(o) - CASE origin WHEN 'comment' THEN 'ordinal' ELSE '' END)::text
         FROM community_state.module_object AS o ORDER BY 1",
    ));
    lines.extend(texts(
        client,
        "SELECT concat_ws(' ', schema, module, version, server_version, adopted) FROM community_state.module ORDER BY schema",
    ));
    lines
}

#[test]
fn an_upgrade_gives_what_a_fresh_installation_gives_with_the_data_in_place() {
    let database = lived_in();
    let _next = NextVersion::of(database.cluster);
    let mut client = database.connect();
    let (modules, queries) = (texts(&mut client, MODULES), queries_of_rows(&mut client));
    let before = rows(&mut client, &queries);
    assert!(before.len() > 50, "the modules are there: {before:?}");
    client.batch_execute(UPDATE).expect("upgrade");
    drop(client);

    let mut client = database.connect();
    assert_eq!(
        texts(&mut client, MODULES),
        modules,
        "none is installed unasked"
    );
    assert_same(&before, &rows(&mut client, &queries));
    let fresh = Database::bare(database.cluster);
    fresh
        .connect()
        .batch_execute(&format!(
            "SET community_core.modules = '{}'; CREATE EXTENSION community_core; {ADDITIONS};
                 UPDATE pg_extension SET extversion = '{}' WHERE extname = 'community_core'",
            modules.join(","),
            extension_version(&mut client),
        ))
        .expect("what the user added");
    assert_same(
        &definitions(&mut fresh.connect()),
        &definitions(&mut client),
    );
    let mottos = "SELECT DISTINCT motto FROM founders.cohorts";
    assert_eq!(texts(&mut client, mottos), ["Onwards"]);
    assert_eq!(faults(&mut client), Vec::<String>::new());
    live_on(&mut client);
    assert_eq!(faults(&mut client), Vec::<String>::new());
}

/// Another session reads and writes while the database is upgraded, without an error.
#[test]
fn others_read_and_write_through_an_upgrade() {
    let database = lived_in();
    let _next = NextVersion::of(database.cluster);
    let done = AtomicBool::new(false);
    let config = database.cluster.config(&database.name, "postgres");
    let rounds = std::thread::scope(|scope| {
        let (done, config) = (&done, &config);
        let other = scope.spawn(move || {
            let mut client = config.connect(NoTls).expect("connect");
            let mut rounds = 0;
            loop {
                let last = done.load(Ordering::SeqCst);
                live_on(&mut client);
                let posts = "SELECT count(*) FROM founders.social_feed_posts";
                client.query_one(posts, &[]).expect("read");
                rounds += 1;
                if last {
                    return rounds;
                }
            }
        });
        let upgraded = database.connect().batch_execute(UPDATE);
        done.store(true, Ordering::SeqCst);
        upgraded.expect("upgrade");
        other.join().expect("the other connection")
    });
    assert!(rounds > 1);
    let mut client = database.connect();
    assert_eq!(extension_version(&mut client), "next");
    assert_eq!(faults(&mut client), Vec::<String>::new());
}

/// Inserts lock a child first, and deletes its parent.
#[test]
fn an_upgrade_that_changes_two_tables_waits_for_writers_that_lock_them_in_either_order() {
    let database = lived_in();
    let mut client = database.connect();
    let (parent, child) = ("founders.cohorts", "founders.cohort_members");
    for (first, second) in [(parent, child), (child, parent)] {
        client
            .batch_execute(
                "DROP POLICY cohorts_all_service_role ON founders.cohorts;
                 DROP POLICY cohort_members_all_service_role ON founders.cohort_members",
            )
            .expect("something to do");
        client.batch_execute(AS_IF_NEW).expect(AS_IF_NEW);
        let (mut writer, mut upgrading) = (database.connect(), database.connect());
        let write = |table| format!("LOCK TABLE {table} IN ROW EXCLUSIVE MODE");
        writer
            .batch_execute(&format!("BEGIN; {}", write(first)))
            .expect("the first table");
        std::thread::scope(|scope| {
            let upgrade = "SELECT community_core.upgrade_modules()";
            let upgrade = scope.spawn(move || upgrading.batch_execute(upgrade));
            wait_until_blocked(&mut client, 1);
            writer
                .batch_execute(&format!("{}; COMMIT", write(second)))
                .expect("the second table");
            upgrade.join().expect("the upgrade").expect("upgrade");
        });
    }
    assert_eq!(faults(&mut client), Vec::<String>::new());
}

/// The locks on relations of the modules for which a session that reads or writes has to wait.
const LOCKED: &str = "SELECT DISTINCT c.oid::regclass::text || ' ' || mode
    FROM pg_locks JOIN pg_class c ON c.oid = relation AND relkind IN ('r', 'p', 'v')
    WHERE pid = pg_backend_pid() AND relnamespace::regnamespace::text IN (
          SELECT schema || part FROM community_core.modules(), (VALUES (''), ('_private')) AS s (part))
      AND mode IN ('ShareLock', 'ShareRowExclusiveLock', 'ExclusiveLock', 'AccessExclusiveLock')";

#[test]
fn a_table_on_which_an_upgrade_changes_nothing_is_not_locked() {
    let database = lived_in();
    let mut client = database.connect();
    client
        .batch_execute("BEGIN; SELECT community_core.upgrade_modules()")
        .expect("upgrade");
    assert_eq!(texts(&mut client, LOCKED), Vec::<String>::new());
    client.batch_execute("ROLLBACK").expect("rollback");
    client
        .batch_execute(&format!(
            "DROP POLICY cohorts_all_service_role ON founders.cohorts; {AS_IF_NEW};
             BEGIN; SELECT community_core.upgrade_modules()"
        ))
        .expect("upgrade");
    assert_eq!(
        texts(&mut client, LOCKED)
            .into_iter()
            .filter(|lock| !lock.starts_with("founders.cohorts "))
            .collect::<Vec<_>>(),
        Vec::<String>::new()
    );
    client.batch_execute("COMMIT").expect("commit");
    assert_eq!(faults(&mut client), Vec::<String>::new());
}

#[test]
fn an_upgrade_that_would_wait_too_long_gives_up_and_the_old_version_goes_on() {
    let database = lived_in();
    let _next = NextVersion::of(database.cluster);
    let (mut client, mut reader) = (database.connect(), database.connect());
    client
        .batch_execute("SET lock_timeout = '50ms'")
        .expect("set");
    reader
        .batch_execute("BEGIN; SELECT * FROM founders.cohorts")
        .expect("a long reader");
    assert_eq!(sqlstate(client.batch_execute(UPDATE)), "55P03");
    assert_eq!(extension_version(&mut client), THIS_VERSION);
    reader.batch_execute("COMMIT").expect("commit");
    live_on(&mut client);
    assert_eq!(
        texts(
            &mut client,
            "SELECT v::text FROM community_core.verify_audit() v"
        ),
        Vec::<String>::new()
    );
    client.batch_execute(UPDATE).expect("upgrade");
    assert_eq!(faults(&mut client), Vec::<String>::new());
}

#[test]
fn an_upgrade_that_cannot_be_is_refused_as_a_whole_and_the_old_version_goes_on() {
    let database = lived_in();
    let _next = NextVersion::of(database.cluster);
    let mut client = database.connect();
    client
        .batch_execute("ALTER TABLE founders.cohorts ADD motto integer")
        .expect("another type");
    let old = definitions(&mut client);
    let error = client.batch_execute(UPDATE).expect_err("another type");
    let error = error.as_db_error().expect("an error of the server's");
    assert_eq!(error.code().code(), "42804");
    assert!(error.message().contains("motto"), "{}", error.message());
    assert_same(&old, &definitions(&mut client));
    client
        .batch_execute("RESET search_path")
        .expect("search_path");
    live_on(&mut client);
    client
        .batch_execute("ALTER TABLE founders.cohorts DROP motto")
        .expect("the type");
    client.batch_execute(UPDATE).expect("upgrade");
    assert_eq!(faults(&mut client), Vec::<String>::new());
}

#[test]
fn an_index_that_was_built_before_is_taken_as_it_is_while_others_write() {
    let database = lived_in();
    let (mut client, mut writer) = (database.connect(), database.connect());
    let index = "SELECT pg_get_indexdef('founders.cohort_members_user_id_idx'::regclass)";
    let concurrently =
        texts(&mut client, index)
            .concat()
            .replacen("CREATE INDEX", "CREATE INDEX CONCURRENTLY", 1);
    client
        .batch_execute("DROP INDEX founders.cohort_members_user_id_idx")
        .expect("an index that a release adds");
    client.batch_execute(AS_IF_NEW).expect(AS_IF_NEW);
    let write = "BEGIN; UPDATE founders.cohort_members SET role = role";
    writer.batch_execute(write).expect("write");
    client
        .batch_execute("SET lock_timeout = '50ms'")
        .expect("set");
    let upgrade = "SELECT community_core.upgrade_modules()";
    assert_eq!(sqlstate(client.batch_execute(upgrade)), "55P03");
    writer.batch_execute("COMMIT").expect("commit");
    client
        .batch_execute(&concurrently)
        .expect("build it without a lock");
    writer.batch_execute(write).expect("write");
    client
        .batch_execute(upgrade)
        .expect("nothing is left to build");
    writer.batch_execute("COMMIT").expect("commit");
    assert_eq!(faults(&mut client), Vec::<String>::new());
}

/// As though the version before had defined what this one does not.
#[test]
fn what_a_module_defines_no_more_goes_and_what_the_user_added_stays() {
    let database = lived_in();
    let mut client = database.connect();
    let before = rules(&mut client, MODULES);
    client
        .batch_execute(
            "CREATE FUNCTION founders.old(whose uuid) RETURNS boolean LANGUAGE sql AS 'SELECT true';
             CREATE FUNCTION founders.old_trigger() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NEW; END';
             CREATE POLICY old ON founders.cohorts FOR SELECT TO anon USING (founders.old(id));
             CREATE TRIGGER old BEFORE UPDATE ON founders.cohorts FOR EACH ROW EXECUTE FUNCTION founders.old_trigger();
             CREATE INDEX old_idx ON founders.cohorts (status);
             ALTER TABLE founders.cohorts ADD CONSTRAINT old_check CHECK (max_members < 1000);
             CREATE VIEW founders.old_view AS SELECT 1 AS one;
             INSERT INTO community_state.module_object (schema, origin, ordinal, kind, relation, name, definition)
             VALUES ('founders', 'module', -1, 'function', '', 'old(whose uuid)', ''), ('founders', 'module', -2, 'function', '', 'old_trigger()', ''),
                    ('founders', 'module', -3, 'policy', 'cohorts', 'old', ''), ('founders', 'module', -4, 'trigger', 'cohorts', 'old', ''),
                    ('founders', 'module', -5, 'index', 'cohorts', 'old_idx', ''), ('founders', 'module', -6, 'constraint', 'cohorts', 'old_check', ''),
                    ('founders', 'module', -7, 'view', 'old_view', '', '')",
        )
        .expect("an earlier version");
    assert!(
        before
            .iter()
            .any(|line| line.starts_with("policy founders.cohorts mine"))
    );
    client
        .batch_execute("SELECT community_core.upgrade_modules()")
        .expect("upgrade");
    assert_same(&before, &rules(&mut client, MODULES));
    assert_eq!(faults(&mut client), Vec::<String>::new());
}
