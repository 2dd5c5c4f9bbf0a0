//! An export is verified without PostgreSQL, by the program that a legal reviewer runs.

use super::reviewer::{review, verify};
use super::{faults, run};
use crate::claims::support::cluster::Database;
use crate::claims::support::long::short_or_long;
use postgres::Client;

pub fn export(client: &mut Client, arguments: &str) -> Vec<String> {
    let query = format!("SELECT community_core.export_audit({arguments})");
    let rows = client.query(&query, &[]).expect("export");
    rows.iter().map(|row| row.get(0)).collect()
}

#[test]
fn an_export_is_verified_without_postgres() {
    let database = Database::engines();
    let mut client = database.connect();
    let rows = short_or_long(1100, 2500);
    let fill = format!(
        "CREATE TABLE log (id integer PRIMARY KEY, org text, person uuid, d numeric, j jsonb,
                           a text[], at timestamptz, r int4range, x json);
         SELECT community_core.create_audit_log('log', '{{org}}', '{{person,j,x}}');
         INSERT INTO log SELECT i, 'org ' || i % 3, md5((i % 5)::text)::uuid, i / 7.0,
             jsonb_build_object('n', i / 8.0, 'ü', array[i, NULL], 'b', md5((i % 7)::text)::uuid),
             array['x', NULL, i::text], '2026-01-01'::timestamptz + i * interval '1 hour',
             int4range(i, i + 5), json_build_object('who',  md5((i % 11)::text)::uuid)
         FROM generate_series(1, {rows}) i;
         SELECT community_core.erase_audit_subject(md5('3')::uuid);
         INSERT INTO log (id) VALUES (0);
         ALTER TABLE log ADD COLUMN later text NOT NULL DEFAULT 'none'",
    );
    run(&mut client, &fill);
    assert_eq!(faults(&mut client), Vec::<String>::new());
    let whole = export(&mut client, "'log'");
    let found = verify(&whole.join("\n"), &[]);
    let part = export(&mut client, "'log', 'org 1', 100");
    assert_eq!(found, Vec::<String>::new());
    assert_eq!(verify(&part.join("\n"), &[]), [""; 0]);

    let checkpoint = client.query_one("SELECT community_core.audit_checkpoint()", &[]);
    let checkpoint: String = checkpoint.expect("take a checkpoint").get(0);
    let file = database
        .cluster
        .directory
        .join(format!("{}.checkpoint", database.name));
    let file = file.display().to_string();
    std::fs::write(&file, &checkpoint).expect("write the checkpoint");
    assert_eq!(verify(&whole.join("\n"), &["--checkpoint", &file]), [""; 0]);
    let other = checkpoint.replace("\"hash\":\"", "\"hash\":\"00");
    std::fs::write(&file, other).expect("write the checkpoint");
    let found = verify(&whole.join("\n"), &["--checkpoint", &file]);
    assert_eq!(found.len(), 5, "one for each chain, and for the notes");

    // Lines that a forger leaves out, and values that a forger changes.
    for place in [6, 900, whole.len() - 1] {
        let mut forged = whole.clone();
        forged.remove(place);
        assert_ne!(
            verify(&forged.join("\n"), &[]),
            [""; 0],
            "without line {place}"
        );
        let mut forged = whole.clone();
        forged[place] = forged[place].replace("\"org\":\"", "\"org\":\"00");
        let is_entry = forged[place] != whole[place];
        assert_eq!(
            verify(&forged.join("\n"), &[]) != [""; 0],
            is_entry,
            "line {place}"
        );
    }
    assert_eq!(review("{}\n", &[]).status.code(), Some(2));
}
