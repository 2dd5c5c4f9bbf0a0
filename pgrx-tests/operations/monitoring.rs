//! Claims about status that need a standby, a job scheduler or a committed state.

use crate::claims::support::client::number;
use crate::claims::support::cluster::{
    Cluster, Database, PrivateCluster, wait_for_connection, wait_until,
};
use crate::claims::support::populated::{commands_after, lived_in_with, sample_modules, texts};
use std::process::{Child, Stdio};

#[test]
fn status_and_metrics_take_no_transaction_id() {
    let database = Database::with_modules(Cluster::shared(), "all");
    let mut client = database.connect();
    client
        .batch_execute("BEGIN; SELECT community_core.status(); SELECT community_core.metrics()")
        .expect("look");
    let taken: bool = client
        .query_one("SELECT pg_current_xact_id_if_assigned() IS NOT NULL", &[])
        .expect("the transaction")
        .get(0);
    assert!(!taken);
}

#[test]
fn maintenance_leaves_a_database_in_which_nothing_is_wrong() {
    let database = lived_in_with("all");
    let mut client = database.connect();
    client
        .batch_execute("CALL community_core.maintain()")
        .expect("maintain");
    let wrong = "SELECT concat_ws(' ', check_name, object, detail) FROM community_core.status()
                 WHERE level = 'error' OR check_name = 'maintenance' AND level <> 'ok'";
    assert_eq!(texts(&mut client, wrong), Vec::<String>::new());
    let done = "SELECT count(*) FROM community_state.maintenance WHERE problem IS NULL";
    assert!(number(&mut client, done) > 20);
}

#[test]
fn status_answers_while_every_table_of_the_modules_is_locked() {
    let database = lived_in_with("all");
    let (mut locker, mut client) = (database.connect(), database.connect());
    let lock = "SELECT 'BEGIN; LOCK ' || string_agg(c.oid::regclass::text, ', ') FROM pg_class c
                JOIN community_state.module m ON c.relnamespace = m.schema::regnamespace WHERE c.relkind = 'r'";
    let lock = texts(&mut locker, lock).concat();
    locker.batch_execute(&lock).expect("lock");
    client
        .batch_execute("SET statement_timeout = '60s'")
        .expect("a limit");
    let modules =
        "SELECT count(*) FROM community_core.status() WHERE check_name = 'module' AND level = 'ok'";
    assert_eq!(number(&mut client, modules), 6);
    let errors = "SELECT concat_ws(' ', check_name, object, detail) FROM community_core.status() WHERE level = 'error'";
    assert_eq!(texts(&mut client, errors), Vec::<String>::new());
}

#[test]
fn a_lock_as_brief_as_autovacuums_hides_no_fault() {
    let database = Database::engines();
    let (mut locker, mut client) = (database.connect(), database.connect());
    let drifted = "CREATE TABLE posts (id int PRIMARY KEY, likes int NOT NULL DEFAULT 0);
                   CREATE TABLE likes (post_id int REFERENCES posts);
                   SELECT community_core.create_rollup('posts', 'likes', 'count(*)', 'likes', '{post_id}', protect => false);
                   INSERT INTO posts VALUES (1);
                   UPDATE posts SET likes = 99";
    client.batch_execute(drifted).expect(drifted);
    let told = "SELECT check_name || ' ' || level FROM community_core.status()
                WHERE level = 'error' OR object = 'not checked'";
    let waiters = "SELECT count(*) FROM pg_locks
                   WHERE relation = 'likes'::regclass AND waitstart < clock_timestamp() - interval '50 ms'";
    let mut finds_only_the_drift = || {
        locker.batch_execute("BEGIN; LOCK likes").expect("lock");
        std::thread::scope(|scope| {
            let status = scope.spawn(|| texts(&mut client, told));
            while !status.is_finished() && number(&mut locker, waiters) == 0 {}
            locker.batch_execute("COMMIT").expect("unlock");
            status.join().expect("status") == ["counter_drift error"]
        })
    };
    // On a busy machine, the locker can be too late.
    assert!((0..10).any(|_| finds_only_the_drift()));
}

#[test]
fn a_database_of_another_owner_than_its_modules_is_an_error_that_the_hint_ends() {
    let database = Database::with_modules(Cluster::shared(), "tenancy");
    let (mut client, name) = (database.connect(), &database.name);
    client
        .batch_execute(&format!(
            "CREATE ROLE {name}_heir; ALTER DATABASE {name} OWNER TO {name}_heir"
        ))
        .expect("another owner");
    let hints =
        "SELECT hint FROM community_core.status() WHERE check_name = 'owner' AND level = 'error'";
    let hint = texts(&mut client, hints).pop().expect("an error");
    client.batch_execute(&hint).expect(&hint);
    assert_eq!(texts(&mut client, hints), Vec::<String>::new());
}

/// A standby of a cluster: it is stopped when this is dropped.
struct Standby(Child);

impl Drop for Standby {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

fn standby(cluster: &PrivateCluster, port: &str) -> Standby {
    let copy = cluster.directory.join("standby").display().to_string();
    cluster.run("pg_basebackup", &["-D", &copy, "-R", "-c", "fast"], &[]);
    let server = cluster
        .program("postgres")
        .args(["-D", &copy, "-c", &format!("port={port}")])
        .stdin(Stdio::null())
        .stdout(Stdio::null())
        .stderr(Stdio::null())
        .spawn()
        .expect("start the standby");
    Standby(server)
}

#[test]
fn status_is_told_on_a_standby_as_on_the_primary() {
    let cluster = Cluster::private(&[]);
    let database = Database::with_modules(&cluster, sample_modules());
    let _standby = standby(&cluster, "5999");
    let mut config = cluster.config(&database.name, "postgres");
    config.port(5999);
    let mut there = wait_for_connection(&config);
    assert_eq!(
        number(&mut there, "SELECT pg_is_in_recovery()::int::bigint"),
        1
    );
    // Ages grow between the two looks.
    let told = "SELECT string_agg(format('%s %s %s', check_name, object, level), E'\\n') FROM community_core.status()";
    let (here, there_told): (String, String) = (
        database
            .connect()
            .query_one(told, &[])
            .expect("the primary")
            .get(0),
        there.query_one(told, &[]).expect("the standby").get(0),
    );
    assert_eq!(here, there_told);
    let metrics: String = there
        .query_one("SELECT community_core.metrics()", &[])
        .expect("metrics")
        .get(0);
    assert!(metrics.contains(",check=\"module\",object=\"founders\"} 0"));
}

/// The job that docs/monitoring.md schedules, where pg_cron is installed.
#[test]
#[cfg_attr(not(has = "pg_cron"), ignore = "needs pg_cron")]
fn pg_cron_runs_the_job_of_the_page_on_monitoring() {
    let cluster = Cluster::with_pg_cron();
    let mut client = cluster.connect("postgres", "postgres");
    client
        .batch_execute("CREATE ROLE community_owner LOGIN; ALTER DATABASE postgres OWNER TO community_owner; CREATE EXTENSION community_core")
        .expect("an owner who is no superuser");
    let commands = commands_after(include_str!("../../docs/monitoring.md"), "With pg_cron");
    cluster.shell(
        &commands
            .replace("*/10 * * * *", "@yearly")
            .replace("-d community", "-d postgres"),
    );
    let mut client = cluster.run_cron_jobs();
    wait_until(
        &mut client,
        "SELECT count(*) > 0 FROM cron.job_run_details WHERE status IN ('succeeded', 'failed')",
    );
    let failed = "SELECT count(*) FROM cron.job_run_details WHERE status = 'failed'";
    assert_eq!(number(&mut client, failed), 0);
    let run = "SELECT count(*) FROM community_core.status() WHERE check_name = 'maintenance' AND level = 'ok'";
    assert_eq!(number(&mut client, run), 1);
    let problems =
        "SELECT task || ': ' || problem FROM community_state.maintenance WHERE problem IS NOT NULL";
    assert_eq!(texts(&mut client, problems), Vec::<String>::new());
    let refreshed =
        "SELECT count(*) FROM community_state.maintenance WHERE task LIKE '%refresh_benchmark%'";
    assert_eq!(number(&mut client, refreshed), 1);
}
