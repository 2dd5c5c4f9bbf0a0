//! An undo beside a writer that has not committed yet.

use crate::claims::support::client::{number as count, run};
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

#[test]
fn restore_row_waits_for_a_writer_and_replaces_what_that_wrote() {
    let database = Database::engines();
    let mut writer = database.connect();
    run(
        &mut writer,
        "CREATE TABLE items (id int PRIMARY KEY, price int, stock int);
         INSERT INTO items VALUES (1, 1, 1);
         SELECT community_core.audit_changes('items'), community_core.set_option('items', 'record', 'changes');
         UPDATE items SET price = 2",
    );
    for write in ["UPDATE items SET stock = 5", "DELETE FROM items"] {
        run(&mut writer, &format!("BEGIN; {write}"));
        std::thread::scope(|scope| {
            scope.spawn(|| {
                run(
                    &mut database.connect(),
                    "SELECT community_core.restore_row('items', '1', '1')",
                )
            });
            wait_until_blocked(&mut database.connect(), 1);
            run(&mut writer, "COMMIT");
        });
        assert_eq!(
            count(
                &mut writer,
                "SELECT count(*) FROM items WHERE (price, stock) = (2, 1)"
            ),
            1,
            "{write}"
        );
    }
}

#[test]
#[cfg_attr(not(has = "postgis"), ignore = "needs postgis")]
fn an_undo_returns_each_geometry_exactly() {
    let database = Database::engines();
    let mut client = database.connect();
    for statements in [
        "CREATE SCHEMA maps; CREATE EXTENSION postgis SCHEMA maps; SET search_path = public, community_core;
         CREATE TABLE roads (id bigint PRIMARY KEY, shape maps.geometry, parts maps.geometry[], mark maps.geometry(PointM));
         SELECT audit_changes('roads')",
        "INSERT INTO roads SELECT id, shape, ARRAY[shape], 'POINTM(1 2 3)' FROM unnest(ARRAY[
             'SRID=4326;POINT(1 2)', 'POINT(1 2)', 'CIRCULARSTRING(0 0, 1 1, 2 0)', 'LINESTRING ZM(0 0 1 2, 1 1 3 4)', 'POINT EMPTY',
             'POINT(0.12345678901234567 1e-30)', 'GEOMETRYCOLLECTION(GEOMETRYCOLLECTION(POINT(1 2)))', 'TRIANGLE((0 0, 0 1, 1 1, 0 0))',
             'SRID=98765;POLYGON EMPTY', 'MULTIPOINT(EMPTY, 1 2)', 'POINT(NaN 1)', NULL]::maps.geometry[]) WITH ORDINALITY v (shape, id);
         CREATE TABLE former AS SELECT roads::text AS road FROM roads",
        "DELETE FROM roads",
        "SELECT undo_transaction('roads', max(id)::text) FROM audit_log",
        // Release 0.5.0 wrote such an entry, without the M value.
        "SET LOCAL session_replication_role = replica; INSERT INTO roads (id, mark) VALUES (0, 'POINTM(1 2 3)');
         INSERT INTO audit_log (transaction_id, table_schema, table_name, operation, record_id, new_data)
         SELECT '1', 'public', 'roads', 'INSERT', id, to_jsonb(roads) FROM roads WHERE id = 0",
    ] {
        run(&mut client, statements);
    }
    for (rows, expected) in [
        ("roads JOIN former ON road = roads::text", 12),
        (
            "audit_log WHERE id = 1 AND new_data #>> '{shape, type}' = 'Point'",
            1,
        ),
        ("verify_recording('roads')", 0),
        (
            "undo_transaction('roads', (SELECT max(id)::text FROM audit_log))",
            1,
        ),
    ] {
        assert_eq!(
            count(&mut client, &format!("SELECT count(*) FROM {rows}")),
            expected,
            "{rows}"
        );
    }
}
