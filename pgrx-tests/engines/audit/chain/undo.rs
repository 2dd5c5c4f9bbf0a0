//! An undo beside a writer that has not committed yet.

use super::{count, run};
use crate::claims::support::cluster::{Database, sqlstate, wait_until_blocked};

#[test]
fn an_undo_waits_for_a_writer_and_keeps_what_that_wrote() {
    let database = Database::engines();
    let mut writer = database.connect();
    run(
        &mut writer,
        "CREATE TABLE topics (id int PRIMARY KEY, title text);
         CREATE TABLE replies (id int PRIMARY KEY, topic int REFERENCES topics ON DELETE CASCADE);
         SELECT community_core.audit_changes('topics'), community_core.audit_changes('replies')",
    );
    let writes = [
        "UPDATE topics SET title = 'later' WHERE id = 1",
        "INSERT INTO replies VALUES (1, 2)",
    ];
    for (id, write) in (1..).zip(writes) {
        run(&mut writer, &format!("INSERT INTO topics VALUES ({id})"));
        let entry = count(&mut writer, "SELECT max(id) FROM audit_log");
        run(&mut writer, &format!("BEGIN; {write}"));
        let undo = format!("SELECT community_core.undo_transaction('topics', '{entry}')");
        std::thread::scope(|scope| {
            let undoing = scope.spawn(|| sqlstate(database.connect().batch_execute(&undo)));
            wait_until_blocked(&mut database.connect(), 1);
            run(&mut writer, "COMMIT");
            assert_eq!(undoing.join().expect("the undo ends"), "55000", "{write}");
        });
    }
    assert_eq!(count(&mut writer, "SELECT count(*) FROM topics"), 2);
}
