//! Random transactions of several sessions, beside cuts and holds. Every committed entry is sealed, and no honest entry is reported.

use super::{count, faults, run};
use crate::claims::support::cluster::{Database, sqlstate};

pub const TABLES: &str = "CREATE TABLE log (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), org integer, person uuid, data jsonb,
                           created_at timestamptz NOT NULL DEFAULT now());
         CREATE TABLE history (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, user_id uuid, operation text,
                               old_data jsonb, new_data jsonb);
         CREATE TABLE goods (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, org integer, person uuid, name text);
         SELECT community_core.create_audit_log('log', '{org}', '{person,data.owner,data}');
         SELECT community_core.create_audit_log('history', '{}', '{user_id,old_data.person,old_data,new_data.person}');
         SELECT community_core.audit_changes('goods', 'history');
         INSERT INTO goods (org, name) SELECT i % 3, 'old' FROM generate_series(1, 9) i";

/// The sessions update the same rows in any order, and each deadlock would otherwise take a second.
const SHORT_DEADLOCKS: &str = "SET deadlock_timeout = '20ms'";

/// A generator that gives the same numbers for the same seed.
pub struct Dice(pub u64);

impl Dice {
    pub fn throw(&mut self, sides: u64) -> u64 {
        self.0 ^= self.0 << 13;
        self.0 ^= self.0 >> 7;
        self.0 ^= self.0 << 17;
        self.0 % sides
    }
}

/// Returns the statements of a random transaction, which ends with COMMIT or ROLLBACK.
pub fn transaction(dice: &mut Dice) -> Vec<String> {
    let mut statements = vec!["BEGIN".to_owned()];
    let mut depth = 0;
    for _ in 0..dice.throw(8) + 1 {
        let (org, person) = (dice.throw(3), format!("md5('{}')::uuid", dice.throw(5)));
        let entry = |rows: u64| {
            format!(
                "INSERT INTO log (org, person, data) SELECT {org}, {person},
                     jsonb_build_object('owner', md5((i % 5)::text)::uuid, 'editor', {person}, 'n', i)
                 FROM generate_series(1, {rows}) i"
            )
        };
        match dice.throw(9) {
            0 | 1 => statements.push(entry(1)),
            2 => statements.push(entry(dice.throw(20))),
            3 => statements.push(format!(
                "UPDATE goods SET name = name || 'x', person = {person} WHERE org = {org}"
            )),
            4 => statements.push(format!(
                "INSERT INTO goods (org, person, name) VALUES ({org}, {person}, 'new')"
            )),
            5 => statements.push(format!(
                "SELECT FROM community_core.erase_audit_subject({person})"
            )),
            6 if depth > 0 => {
                statements.push(["ROLLBACK TO s", "RELEASE s"][dice.throw(2) as usize].to_owned());
                depth -= u64::from(statements.ends_with(&["RELEASE s".to_owned()]));
            }
            7 => statements.extend([
                "SAVEPOINT failing".to_owned(),
                entry(2),
                "INSERT INTO log (id) VALUES (NULL)".to_owned(),
                "ROLLBACK TO failing".to_owned(),
            ]),
            _ => {
                statements.push("SAVEPOINT s".to_owned());
                depth += 1;
            }
        }
    }
    statements.push(
        if dice.throw(5) == 0 {
            "ROLLBACK"
        } else {
            "COMMIT"
        }
        .to_owned(),
    );
    statements
}

#[test]
fn random_transactions_leave_every_entry_sealed_and_none_reported() {
    play_beside_cuts("rows");
}

#[test]
fn random_transactions_that_record_changes_only_leave_every_entry_sealed() {
    play_beside_cuts("changes");
}

fn play_beside_cuts(record: &str) {
    let database = Database::engines();
    let mut client = database.connect();
    run(&mut client, TABLES);
    run(
        &mut client,
        &format!("SELECT community_core.set_option('goods', 'record', '{record}')"),
    );
    run(&mut client, SHORT_DEADLOCKS);
    let set = |name: &str, value: &str| {
        format!(
            "SELECT community_core.set_option(log, '{name}', {value}) FROM unnest('{{log,history}}'::regclass[]) AS log"
        )
    };
    run(&mut client, &set("lanes", "'3'"));
    run(&mut client, &set("keep", "'20 milliseconds'"));
    let checkpoint = "CREATE TABLE kept AS SELECT community_core.audit_checkpoint() AS checkpoint";
    let sessions: Vec<u64> = (1..=5).collect();
    std::thread::scope(|scope| {
        let writers = sessions.iter().map(|seed| {
            let database = &database;
            scope.spawn(move || {
                let mut dice = Dice(seed.wrapping_mul(0x9E37_79B9_7F4A_7C15));
                let mut session = database.connect();
                run(&mut session, SHORT_DEADLOCKS);
                for _ in 0..60 {
                    for statement in transaction(&mut dice) {
                        let state = sqlstate(session.batch_execute(&statement));
                        match state.as_str() {
                            "" | "00000" | "23502" => continue,
                            "40P01" | "40001" => {
                                run(&mut session, "ROLLBACK");
                                break;
                            }
                            _ => panic!("{statement}: {state}"),
                        }
                    }
                }
            })
        });
        let writers: Vec<_> = writers.collect();
        let mut dice = Dice(7);
        while !writers.iter().all(|writer| writer.is_finished()) {
            let work = match dice.throw(8) {
                0 => set("hold", "'a dispute'"),
                1..=3 => set("hold", "NULL"),
                _ => "SELECT community_core.cut_audit_batch(log::regclass) FROM community_core.audit_logs_to_cut() AS log".to_owned(),
            };
            if let Err(error) = client.batch_execute(&work) {
                let state = error.code().map(|state| state.code());
                assert_eq!(state, Some("40P01"), "{work}: {error:?}");
            }
            assert_eq!(
                count(
                    &mut client,
                    "SELECT count(*) FROM community_core.verify_audit()"
                ),
                0
            );
        }
    });
    run(&mut client, &set("hold", "NULL"));
    run(&mut client, checkpoint);
    run(&mut client, "CALL community_core.cut_audit_log('log')");
    let cuts = "SELECT count(*) FROM log_seal WHERE erasure ->> 'note' = 'cut'";
    assert!(count(&mut client, cuts) > 0);
    let since = "SELECT count(*) FROM kept, community_core.verify_audit_since(checkpoint)";
    assert_eq!(count(&mut client, since), 0);
    assert_eq!(faults(&mut client), Vec::<String>::new());
    for log in ["log", "history"] {
        let unsealed =
            format!("SELECT (SELECT count(*) FROM {log}) - (SELECT count(entry) FROM {log}_seal)");
        assert_eq!(count(&mut client, &unsealed), 0, "{log}");
    }
}
