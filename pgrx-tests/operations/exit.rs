//! A backend ends without harm to the others, whatever it still keeps.

use crate::claims::support::client::run;
use crate::claims::support::cluster::{Cluster, Database};

#[test]
fn a_job_that_deleted_a_person_disconnects_without_a_crash() {
    let cluster = Cluster::private(&[]);
    let database = Database::with_modules(&cluster, "none");
    let mut other = database.connect();
    run(
        &mut other,
        "CREATE TABLE users (id int PRIMARY KEY, name text);
         CREATE TABLE notes (id int PRIMARY KEY, user_id int REFERENCES users ON DELETE CASCADE);
         SELECT community_core.audit_tables();
         SELECT community_core.declare_people('users');
         SELECT community_core.set_option('public_audit.audit_log', 'erase_after', '0');
         INSERT INTO users VALUES (1, 'Ada');
         INSERT INTO notes VALUES (1, 1)",
    );
    run(&mut other, "DROP TABLE notes");
    let mut job = database.connect();
    run(&mut job, "DELETE FROM users");
    // The invalidation leaves the job's note as the last owner of the log's plans.
    run(&mut other, "ANALYZE public_audit.audit_log");
    run(&mut job, "CALL community_core.maintain()");
    job.close().expect("disconnect");

    cluster.down("INT");
    let log = cluster.log();
    assert!(!log.contains("terminated by signal"), "{log}");
}
