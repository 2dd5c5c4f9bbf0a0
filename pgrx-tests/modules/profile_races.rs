//! Two requests of one person, each of which saves the person's profile after its work, do not deadlock.

use super::linkup::concurrency::{one, world};
use crate::claims::support::client::run;
use crate::claims::support::cluster::{Cluster, Database, sqlstate, wait_until_blocked};

/// Runs the second request until it waits, between the work and the save of the first. Both must succeed.
fn assert_both_save(database: &Database, [first, second]: [String; 2], save: &str) {
    let (mut early, mut late) = (database.connect(), database.connect());
    run(&mut early, &format!("BEGIN; {first}"));
    let request = format!("{second}; {save}");
    let waiting = std::thread::spawn(move || sqlstate(late.batch_execute(&request)));
    wait_until_blocked(&mut database.connect(), 1);
    run(&mut early, &format!("{save}; COMMIT"));
    assert_eq!(waiting.join().expect("the second request"), "00000");
}

#[test]
fn two_locks_answers_or_choices_that_save_the_user_do_not_deadlock() {
    let world = world(3);
    let (database, ada, ben) = (&world.database, &world.members[1], &world.members[2]);
    let linkups = [(); 2].map(|()| world.broadcasting(3, "now() + interval '1 day'"));
    let in_both = |work: &dyn Fn(&String) -> String| linkups.each_ref().map(work);
    let save = format!("UPDATE linkup.users SET first_name = 'Ada' WHERE id = '{ada}'");
    let accept = |user: &str| {
        format!(
            "SELECT linkup.accept_invite(id) FROM linkup.linkup_invites WHERE invited_user_id = '{user}'"
        )
    };
    let mut client = database.connect();

    run(&mut client, &accept(ada));
    assert_both_save(
        database,
        in_both(&|id| format!("SELECT linkup.lock_linkup('{id}', 0)")),
        &save,
    );

    run(
        &mut client,
        &format!("SELECT linkup.invite_user(id, '{ben}', id::text) FROM linkup.linkups"),
    );
    assert_both_save(
        database,
        in_both(&|id| format!("{} AND linkup_id = '{id}'", accept(ben))),
        &save,
    );

    run(
        &mut client,
        "UPDATE linkup.linkups SET event_time = now(); UPDATE linkup.linkup_participants SET status = 'attended'",
    );
    let choose = |id: &String| {
        format!(
            "INSERT INTO linkup.contact_exchange_choices (linkup_id, chooser_user_id, target_user_id, choice)
             VALUES ('{id}', '{ada}', '{ben}', true)")
    };
    assert_both_save(database, in_both(&choose), &save);
}

#[test]
fn a_founders_consent_and_a_second_save_of_the_profile_do_not_deadlock() {
    let database = Database::with_modules(Cluster::shared(), "founders");
    let mut client = database.connect();
    let ada = one(
        &mut client,
        "INSERT INTO auth.users DEFAULT VALUES RETURNING id::text",
    );
    run(
        &mut client,
        &format!(
            "INSERT INTO founders.consent_preferences (user_id, category, enabled) VALUES ('{ada}', 'directory', true)"
        ),
    );
    let work = [
        "UPDATE founders.consent_preferences SET enabled = false",
        "SELECT",
    ];
    assert_both_save(
        &database,
        work.map(str::to_owned),
        "UPDATE founders.community_profiles SET bio = 'New'",
    );
}
