//! The attacker reads histories in two sessions. Values and consents change and return. Withdrawals are rolled back, or
//! commit during a refresh.
//!
//! This tests the proof in `docs/details/benchmark-privacy.md`: an attacker with exact algebra must
//! isolate nobody in these random histories. The same attacker must isolate a person if one
//! protection is disabled: the 30 days before a joint renewal, or either of the two rules on
//! withdrawals. `attacker.rs` does the same for the cooldown.

use super::algebra::{Sum, isolated};
use crate::claims::support::client::run;
use crate::claims::support::cluster::Database;
use crate::claims::support::long::short_or_long;
use postgres::Client;
use std::collections::BTreeSet;

/// Statements that switch one rule off, or add events to a history.
#[derive(Default)]
struct Weakening {
    before_refresh: &'static str,
    after_refresh: &'static str,
    before_rollback: &'static str,
}

fn read_after(client: &mut Client, sql: &str) -> Vec<Sum> {
    run(client, sql);
    let rows = client.query("TABLE readable", &[]).expect("the figures");
    let sums = rows.iter().map(|row| {
        let [people, values] = [0, 1].map(|column| row.get::<_, Vec<String>>(column));
        people.into_iter().zip(values).collect()
    });
    sums.collect()
}

fn withdrawal(owner: &mut Client, choice: &str) -> Option<String> {
    let person = owner
        .query_one(choice, &[])
        .expect(choice)
        .get::<_, Option<i32>>(0)?;
    Some(format!(
        "UPDATE consents SET enabled = false WHERE user_id = {person}"
    ))
}

/// Runs one day, lets five pass, and returns all that was readable.
fn day(owner: &mut Client, member: &mut Client, weakening: &Weakening) -> Vec<Sum> {
    let mut sums = read_after(owner, "CALL pass('5 days'); CALL happen()");
    let trial = withdrawal(owner, "SELECT somebody()").expect("a person");
    sums.extend(read_after(
        member,
        &format!("BEGIN; {trial}; {}", weakening.before_rollback),
    ));
    run(member, "ROLLBACK");
    run(
        owner,
        "UPDATE consents SET enabled = true WHERE NOT enabled AND (SELECT random() < 0.5)",
    );
    run(
        owner,
        &format!("BEGIN; {}; CALL refresh()", weakening.before_refresh),
    );
    if let Some(race) = withdrawal(owner, "SELECT racer()") {
        sums.extend(read_after(member, &race));
    }
    sums.extend(read_after(
        owner,
        &format!("COMMIT; {}", weakening.after_refresh),
    ));
    sums
}

/// Checks whether the attacker isolates fewer than three people in any history of 130 days.
fn attacker_wins(histories: usize, weakening: &Weakening) -> bool {
    let database = Database::engines();
    let (mut owner, mut member) = (database.connect(), database.connect());
    run(
        &mut owner,
        "SET community_core.min_k = 3; SET jit = off; SELECT setseed(0.4)",
    );
    run(&mut owner, include_str!("clock.sql"));
    run(&mut owner, include_str!("community.sql"));
    run(&mut owner, include_str!("histories.sql"));
    run(
        &mut member,
        "SET community_core.min_k = 3; SET jit = off; SET ROLE authenticated",
    );
    (0..histories).any(|_| {
        run(&mut owner, "CALL truncate_all()");
        let days = Vec::from_iter((0..26).map(|_| day(&mut owner, &mut member, weakening)));
        assert!(days.concat().len() > 50, "there is something to read");
        days.windows(6).any(|days| {
            let sums = BTreeSet::from_iter(days.concat());
            let people = |sum: &Sum| {
                Sum::from_iter(
                    sum.iter()
                        .map(|(person, _)| (person.clone(), String::new())),
                )
            };
            isolated(&sums).is_some() || isolated(&sums.iter().map(people).collect()).is_some()
        })
    })
}

#[test]
fn the_attacker_isolates_nobody_while_values_and_consents_change() {
    assert!(!attacker_wins(short_or_long(4, 12), &Weakening::default()));
}

#[test]
fn the_attacker_isolates_nobody_while_imports_are_undone() {
    assert!(!attacker_wins(
        short_or_long(4, 24),
        &Weakening {
            before_refresh: "CALL import_or_undo()",
            after_refresh: "CALL require_no_undone_import()",
            ..Weakening::default()
        }
    ));
}

#[test]
fn the_attacker_wins_if_an_undone_import_is_renewed_instead_of_suppressed() {
    assert!(attacker_wins(
        80,
        &Weakening {
            before_refresh: "CALL import_or_undo(); UPDATE figures_people SET former = NULL",
            ..Weakening::default()
        }
    ));
}

#[test]
fn the_attacker_wins_without_the_thirty_days_before_a_joint_renewal() {
    assert!(attacker_wins(
        80,
        &Weakening {
            before_refresh: "UPDATE figures_blocks SET released_at = least(released_at, now() - interval '31 days')",
            ..Weakening::default()
        }
    ));
}

#[test]
fn the_attacker_wins_if_a_withdrawal_during_a_refresh_counts_as_a_later_one() {
    assert!(attacker_wins(
        80,
        &Weakening {
            after_refresh: "UPDATE figures_withdrawn SET seen = refreshed_at FROM figures_benchmark",
            ..Weakening::default()
        }
    ));
}

#[test]
fn the_attacker_wins_if_a_member_reads_as_the_owner_does_before_a_rollback() {
    assert!(attacker_wins(
        short_or_long(4, 80),
        &Weakening {
            before_rollback: "SET LOCAL ROLE NONE",
            ..Weakening::default()
        }
    ));
}

#[test]
fn the_attacker_subtracts() {
    let sums = |groups: &[&str]| -> BTreeSet<Sum> {
        let sum = |group: &&str| {
            group
                .chars()
                .map(|person| (person.to_string(), String::new()))
                .collect()
        };
        groups.iter().map(sum).collect()
    };
    assert_eq!(isolated(&sums(&["abc", "def", "abcdef", "abcxyz"])), None);
    assert!(isolated(&sums(&["abcd", "abc"])).is_some());
    assert!(isolated(&sums(&["abcde", "abc"])).is_some());
    // Twice b and c: the first and the second without the third.
    assert!(isolated(&sums(&["abcx", "bcdy", "adxy"])).is_some());
}
