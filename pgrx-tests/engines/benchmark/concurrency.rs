//! Benchmarks with several sessions: withdrawals that meet a refresh, crashes, dumps.

use crate::claims::support::cluster::{
    Cluster, Database, send, wait_for_connection, wait_until, wait_until_blocked,
};
use postgres::Client;

const COMMUNITY: &str = include_str!("by_stage.sql");

/// A database with six people: 50, 60, 70, 80, 90 and 100, all consenting, not yet refreshed.
fn community() -> Database<'static> {
    community_in(Database::engines())
}

fn community_in(database: Database) -> Database {
    let mut client = database.connect();
    client
        .batch_execute(&COMMUNITY.replace("SET LOCAL", "SET"))
        .expect("the community");
    client
        .batch_execute(
            "SELECT join_in(number, 'seed', 'fintech', 50 + 10 * number) FROM generate_series(0, 5) AS number",
        )
        .expect("people");
    database
}

/// A session that must never wait for a lock.
fn session(database: &Database) -> Client {
    let mut client = database.connect();
    client
        .batch_execute("SET search_path = figures; SET lock_timeout = '5s'")
        .expect("settings");
    client
}

fn refresh(client: &mut Client) -> bool {
    client
        .query_one(
            "SELECT community_core.refresh_benchmark('irs_by_stage')",
            &[],
        )
        .expect("a refresh")
        .get(0)
}

fn withdraw(client: &mut Client, person: i32) {
    client
        .execute(
            "UPDATE consent_preferences SET enabled = false WHERE user_id = person($1)",
            &[&person],
        )
        .expect("a withdrawal");
}

fn published(client: &mut Client) -> String {
    client
        .query_one(
            "SELECT coalesce(string_agg(concat_ws(' ', stage, contributors, average), '; ' ORDER BY stage), 'nothing')
             FROM irs_by_stage WHERE stage IS NOT NULL",
            &[],
        )
        .expect("the view")
        .get(0)
}

#[test]
fn a_withdrawal_during_a_refresh_does_not_wait_and_is_never_published() {
    let database = community();
    let (mut refreshing, mut person, mut reader) =
        (session(&database), session(&database), session(&database));
    refreshing.batch_execute("BEGIN").expect("begin");
    assert!(refresh(&mut refreshing));
    assert_eq!(published(&mut refreshing), "seed 5 75");
    withdraw(&mut person, 0);
    refreshing.batch_execute("COMMIT").expect("commit");
    assert_eq!(published(&mut reader), "nothing");
    refresh(&mut person);
    assert_eq!(published(&mut reader), "nothing");
}

/// Makes a view the consent. `series` is a further column of the source, with its comma.
fn use_consent_view(client: &mut Client, series: &str) {
    let statements = format!(
        "CREATE VIEW agreed AS TABLE consent_preferences;
         SELECT community_core.create_benchmark('irs_by_stage',
             'SELECT id AS subject, overall_score AS value, created_at AS observed_at, stage {series} FROM profiles JOIN scores ON user_id = id',
             '{{stage}}', consent => 'agreed', minimum => 0, maximum => 100,
             watch => jsonb_object('{{profiles, id, scores, user_id, consent_preferences, user_id}}'))"
    );
    client.batch_execute(&statements).expect("the benchmark");
}

#[test]
fn a_new_refusal_under_a_view_hides_the_block_that_a_refresh_is_forming() {
    for series in ["", ", 1 AS series"] {
        let database = community();
        let (mut refreshing, mut person) = (session(&database), session(&database));
        use_consent_view(&mut refreshing, series);
        refreshing.batch_execute("BEGIN").expect("begin");
        assert!(refresh(&mut refreshing));
        assert_eq!(published(&mut refreshing), "seed 5 75");
        let refusal = "INSERT INTO consent_preferences VALUES (person(0), 'benchmarks', false)";
        person.batch_execute(refusal).expect("a refusal");
        refreshing.batch_execute("COMMIT").expect("commit");
        assert_eq!(published(&mut person), "nothing");
        refresh(&mut person);
        assert_eq!(published(&mut person), "nothing");
    }
}

#[test]
fn writes_that_only_together_end_a_consent_under_a_view_count_at_the_next_refresh() {
    let database = community();
    let (mut first, mut second) = (session(&database), session(&database));
    let renewal = "ALTER TABLE consent_preferences ADD version integer DEFAULT 1;
                   INSERT INTO consent_preferences VALUES (person(0), 'benchmarks', true, 2)";
    first.batch_execute(renewal).expect("a second consent");
    use_consent_view(&mut first, "");
    refresh(&mut first);
    let delete = "DELETE FROM consent_preferences WHERE user_id = person(0) AND version =";
    first
        .batch_execute(&format!("BEGIN; {delete} 1"))
        .expect("a deletion");
    second
        .batch_execute(&format!("{delete} 2"))
        .expect("a deletion");
    assert_eq!(published(&mut second), "seed 5 75");
    first.batch_execute("COMMIT").expect("commit");
    refresh(&mut second);
    assert_eq!(published(&mut second), "nothing");
}

#[test]
fn a_withdrawal_between_the_queue_and_the_source_is_not_published() {
    let database = community();
    let (mut locker, mut person, mut reader) =
        (session(&database), session(&database), session(&database));
    locker
        .batch_execute("BEGIN; LOCK TABLE scores IN ACCESS EXCLUSIVE MODE")
        .expect("lock");
    let mut refreshing = database.connect();
    refreshing
        .batch_execute("SET search_path = figures")
        .expect("settings");
    let refresher = std::thread::spawn(move || {
        // The queue is taken by now, the source is not read.
        refresh(&mut refreshing)
    });
    wait_until_blocked(&mut reader, 1);
    withdraw(&mut person, 0);
    withdraw(&mut person, 1);
    locker.batch_execute("COMMIT").expect("unlock");
    assert!(refresher.join().expect("the refresh"));
    assert_eq!(published(&mut reader), "nothing", "four are left");
}

#[test]
fn a_move_to_another_stage_while_a_refresh_forms_the_block_hides_it() {
    let database = community();
    let (mut refreshing, mut person, mut reader) =
        (session(&database), session(&database), session(&database));
    refreshing.batch_execute("BEGIN").expect("begin");
    assert!(refresh(&mut refreshing));
    person
        .batch_execute("UPDATE profiles SET stage = 'growth' WHERE id = person(0)")
        .expect("a move");
    refreshing.batch_execute("COMMIT").expect("commit");
    assert_eq!(published(&mut reader), "nothing");
}

#[test]
fn a_score_that_is_deleted_while_a_refresh_publishes_it_is_hidden() {
    let database = community();
    let (mut refreshing, mut person, mut reader) =
        (session(&database), session(&database), session(&database));
    refresh(&mut reader);
    person
        .batch_execute(
            "INSERT INTO scores SELECT person(number), 10 * number, now() + interval '1 h' FROM generate_series(0, 4) AS number",
        )
        .expect("new scores");
    refreshing.batch_execute("BEGIN").expect("begin");
    assert!(refresh(&mut refreshing));
    assert_eq!(published(&mut refreshing), "seed 5 33");
    person
        .batch_execute("DELETE FROM scores WHERE user_id = person(3) AND overall_score = 30")
        .expect("a deletion");
    assert_eq!(published(&mut reader), "seed 5 75");
    refreshing.batch_execute("COMMIT").expect("commit");
    assert_eq!(published(&mut reader), "nothing");
    refresh(&mut reader);
    assert_eq!(published(&mut reader), "nothing");
}

#[test]
fn an_uncommitted_withdrawal_is_published_only_until_it_commits() {
    let database = community();
    let (mut refreshing, mut person, mut reader) =
        (session(&database), session(&database), session(&database));
    person.batch_execute("BEGIN").expect("begin");
    withdraw(&mut person, 0);
    assert!(refresh(&mut refreshing));
    assert_eq!(published(&mut reader), "seed 5 75");
    assert_eq!(
        published(&mut person),
        "nothing",
        "in the withdrawing transaction itself"
    );
    person.batch_execute("COMMIT").expect("commit");
    assert_eq!(published(&mut reader), "nothing");
}

#[test]
fn a_withdrawal_that_is_rolled_back_changes_nothing() {
    let database = community();
    let (mut person, mut reader) = (session(&database), session(&database));
    refresh(&mut reader);
    person.batch_execute("BEGIN").expect("begin");
    withdraw(&mut person, 0);
    person.batch_execute("ROLLBACK").expect("rollback");
    assert_eq!(published(&mut reader), "seed 5 75");
}

#[test]
fn withdrawals_from_one_cell_do_not_wait_for_each_other() {
    let database = community();
    let (mut one, mut other, mut reader) =
        (session(&database), session(&database), session(&database));
    refresh(&mut reader);
    one.batch_execute("BEGIN").expect("begin");
    withdraw(&mut one, 0);
    withdraw(&mut other, 1);
    assert_eq!(published(&mut reader), "nothing");
    one.batch_execute("COMMIT").expect("commit");
}

#[test]
fn of_two_refreshes_one_works_and_the_other_returns() {
    let database = community();
    let (mut one, mut other) = (session(&database), session(&database));
    one.batch_execute("BEGIN").expect("begin");
    assert!(refresh(&mut one));
    assert!(!refresh(&mut other));
    one.batch_execute("COMMIT").expect("commit");
    assert!(refresh(&mut other));
    assert_eq!(published(&mut other), "seed 5 75");
}

/// Six more come, and the refresh that is to take them up is ended by `end` while it waits for a table
/// that is locked as `lock` says.
fn refresh_is_ended(database: &Database, lock: &str, end: impl FnOnce(&mut Client, i32)) {
    let (mut locker, mut reader) = (session(database), session(database));
    refresh(&mut reader);
    reader
        .batch_execute(
            "SELECT join_in(number, 'seed', 'fintech', 85 + number) FROM generate_series(10, 15) AS number",
        )
        .expect("people");
    locker
        .batch_execute(&format!("BEGIN; LOCK TABLE {lock}"))
        .expect("lock");
    let mut refreshing = database.connect();
    refreshing
        .batch_execute("SET search_path = figures")
        .expect("settings");
    let pid: i32 = refreshing
        .query_one("SELECT pg_backend_pid()", &[])
        .expect("pid")
        .get(0);
    let refresher = std::thread::spawn(move || {
        let statement = "SELECT community_core.refresh_benchmark('irs_by_stage')";
        refreshing.query_one(statement, &[]).is_err()
    });
    wait_until_blocked(&mut reader, 1);
    end(&mut reader, pid);
    assert!(
        refresher.join().expect("the refresh"),
        "the refresh was killed"
    );
}

fn last_release_stands_and_the_next_has_all(client: &mut Client) {
    assert_eq!(published(client), "seed 5 75");
    assert!(refresh(client));
    assert_eq!(published(client), "seed 10 86");
}

#[test]
fn a_killed_refresh_leaves_the_last_release_and_loses_no_change() {
    let database = community();
    let lock = "scores IN ACCESS EXCLUSIVE MODE";
    refresh_is_ended(&database, lock, |reader, pid| {
        reader
            .execute("SELECT pg_terminate_backend($1)", &[&pid])
            .expect("terminate");
    });
    last_release_stands_and_the_next_has_all(&mut session(&database));
}

#[test]
fn a_refresh_killed_while_it_writes_leaves_the_last_release_and_the_next_is_right() {
    let cluster = Cluster::private(&["fsync = on", "restart_after_crash = on"]);
    let database = community_in(Database::with_modules(&cluster, "none"));
    // People are written by the time that blocks are formed.
    let lock = "irs_by_stage_blocks IN SHARE MODE";
    refresh_is_ended(&database, lock, |reader, pid| {
        assert!(send("KILL", pid.into()));
        // Until the server has noticed and ends everybody, it takes connections that it will end, too.
        while reader.batch_execute("").is_ok() {}
    });
    let mut client = wait_for_connection(&cluster.config(&database.name, "postgres"));
    client
        .batch_execute("SET search_path = figures")
        .expect("settings");
    last_release_stands_and_the_next_has_all(&mut client);
}

#[test]
fn a_reader_takes_no_transaction_id() {
    let database = community();
    let mut reader = session(&database);
    refresh(&mut reader);
    reader.batch_execute("BEGIN").expect("begin");
    published(&mut reader);
    reader
        .query("SELECT * FROM community_core.benchmarks()", &[])
        .expect("benchmarks");
    reader
        .query(
            "SELECT * FROM community_core.benchmark_coverage('irs_by_stage')",
            &[],
        )
        .expect("coverage");
    let id: Option<String> = reader
        .query_one("SELECT pg_current_xact_id_if_assigned()::text", &[])
        .expect("id")
        .get(0);
    assert_eq!(id, None);
}

#[test]
fn a_restored_dump_publishes_the_same_and_still_hides_a_withdrawal() {
    let database = community();
    refresh(&mut session(&database));
    let restored = database.restored();
    let mut client = session(&restored);
    assert_eq!(published(&mut client), "seed 5 75");
    withdraw(&mut client, 3);
    assert_eq!(published(&mut client), "nothing");
    refresh(&mut client);
    assert_eq!(
        published(&mut client),
        "nothing",
        "five are left, but one less than before"
    );
}

#[test]
fn dropping_the_extension_keeps_the_tables_and_nothing_stays_readable() {
    let database = community();
    let mut client = session(&database);
    refresh(&mut client);
    client
        .batch_execute("DROP EXTENSION community_core CASCADE")
        .expect("drop");
    assert!(client.query("SELECT * FROM irs_by_stage", &[]).is_err());
    let rows: i64 = client
        .query_one("SELECT count(*) FROM irs_by_stage_people", &[])
        .expect("rows")
        .get(0);
    assert_eq!(rows, 6);
    withdraw(&mut client, 0);
    client
        .batch_execute("SET community_core.modules = 'none'; CREATE EXTENSION community_core")
        .expect("create");
    let again = COMMUNITY
        .split("SELECT community_core")
        .nth(1)
        .expect("the creation");
    client
        .batch_execute(&format!("SELECT community_core{again}"))
        .expect("repair");
    assert_eq!(
        published(&mut client),
        "nothing",
        "who withdrew meanwhile is not known yet"
    );
    refresh(&mut client);
    let rows: i64 = client
        .query_one("SELECT count(*) FROM irs_by_stage_people", &[])
        .expect("rows")
        .get(0);
    assert_eq!(rows, 5);
    assert_eq!(published(&mut client), "nothing");
}

#[test]
fn a_refresh_works_beside_a_publication_of_all_tables() {
    let database = community();
    let mut client = session(&database);
    refresh(&mut client);
    client
        .batch_execute(
            "CREATE PUBLICATION everything FOR ALL TABLES;
             ALTER TABLE scores REPLICA IDENTITY FULL; ALTER TABLE consent_preferences REPLICA IDENTITY FULL;
             UPDATE scores SET overall_score = overall_score - 10",
        )
        .expect("a publication");
    refresh(&mut client);
    assert_eq!(published(&mut client), "seed 5 65");
    withdraw(&mut client, 0);
    refresh(&mut client);
    assert_eq!(published(&mut client), "nothing");
    client
        .batch_execute("SELECT community_core.drop_benchmark('irs_by_stage')")
        .expect("drop");
}

#[test]
#[cfg_attr(not(has = "pg_cron"), ignore = "needs pg_cron")]
fn pg_cron_refreshes_as_the_owner() {
    let cluster = Cluster::with_pg_cron();
    let mut client = cluster.connect("postgres", "postgres");
    client
        .batch_execute(
            "SET community_core.modules = 'none'; CREATE EXTENSION community_core; CREATE EXTENSION pg_cron;
             CREATE ROLE keeper LOGIN; GRANT CREATE ON DATABASE postgres TO keeper; GRANT USAGE ON SCHEMA cron TO keeper;
             GRANT USAGE ON SCHEMA community_core TO keeper;
             GRANT EXECUTE ON ALL FUNCTIONS IN SCHEMA community_core TO keeper; SET ROLE keeper",
        )
        .expect("an owner");
    client
        .batch_execute(&COMMUNITY.replace("SET LOCAL", "SET"))
        .expect("the community");
    client
        .batch_execute(
            "SELECT join_in(number, 'seed', 'fintech', 50 + 10 * number) FROM generate_series(0, 5) AS number;
             SELECT cron.schedule('benchmarks', '* * * * *', 'SELECT community_core.refresh_benchmark(''figures.irs_by_stage'')')",
        )
        .expect("a job");
    let mut client = cluster.run_cron_jobs();
    let as_owner = "SET ROLE keeper; SET search_path = figures";
    client.batch_execute(as_owner).expect(as_owner);
    wait_until(&mut client, "SELECT count(*) > 0 FROM irs_by_stage");
    assert_eq!(published(&mut client), "seed 5 75");
}
