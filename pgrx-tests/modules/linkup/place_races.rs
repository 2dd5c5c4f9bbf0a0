//! Claims about linkup and places that become free while several sessions answer: each place is given once, in the
//! order of the waitlist.

use crate::claims::modules::linkup::concurrency::{World, count, one, world};

/// A LinkUp for four with seven invited: three are in, four wait in the order of their numbers.
fn full() -> (World, String) {
    let world = world(8);
    let linkup = world.broadcasting(4, "now() + interval '1 day'");
    let mut client = world.database.connect();
    let answers: Vec<_> = (1..8)
        .map(|person| one(&mut client, &answer(&world, "accept_invite", person)))
        .collect();
    assert_eq!(
        (count(&answers, "accepted"), count(&answers, "pending")),
        (3, 4)
    );
    (world, linkup)
}

fn answer(world: &World, function: &str, person: usize) -> String {
    format!(
        "SELECT linkup.{function}(id)::text FROM linkup.linkup_invites WHERE invited_user_id = '{}'",
        world.members[person]
    )
}

/// The numbers of the people whose invites fulfil the condition.
fn people(world: &World, condition: &str) -> String {
    let ids = one(
        &mut world.database.connect(),
        &format!(
            "SELECT string_agg(invited_user_id::text, ' ') FROM linkup.linkup_invites WHERE {condition}"
        ),
    );
    (0..world.members.len())
        .filter(|person| ids.contains(&world.members[*person]))
        .map(|person| person.to_string())
        .collect()
}

#[test]
fn three_leave_at_once_and_the_first_three_on_the_waitlist_move_up_once() {
    let (world, _) = full();
    let leave = [1, 2, 3].map(|person| answer(&world, "decline_invite", person));
    let answers = world.at_once(&leave);
    assert_eq!(count(&answers, "declined"), 3, "{answers:?}");
    assert_eq!(people(&world, "state = 'accepted'"), "456");
    assert_eq!(people(&world, "state = 'pending'"), "7");
    let told =
        "SELECT count(*)::text FROM linkup.linkup_reminders WHERE reminder_type = 'moved_up'";
    assert_eq!(one(&mut world.database.connect(), told), "3");
}

#[test]
fn a_latecomer_does_not_pass_the_waitlist_while_people_leave() {
    let (world, _) = full();
    // The seventh takes the yes back; to say yes again is to queue again.
    let mut client = world.database.connect();
    one(&mut client, &answer(&world, "decline_invite", 7));
    client
        .batch_execute(&format!(
            "DELETE FROM linkup.linkup_invites WHERE invited_user_id = '{0}';
             SELECT linkup.invite_user((SELECT id FROM linkup.linkups), '{0}', 'again')",
            world.members[7]
        ))
        .expect("another invite");
    let mut statements = [1, 2]
        .map(|person| answer(&world, "decline_invite", person))
        .to_vec();
    statements.push(answer(&world, "accept_invite", 7));
    let answers = world.at_once(&statements);
    assert_eq!(answers, ["declined", "declined", "pending"]);
    assert_eq!(people(&world, "state = 'accepted'"), "345");
}

#[test]
fn after_the_lock_places_that_become_free_at_once_are_offered_once_each() {
    let (world, linkup) = full();
    let mut client = world.database.connect();
    one(
        &mut client,
        &format!("SELECT state::text FROM linkup.lock_linkup('{linkup}', 0)"),
    );
    let leave = [1, 2].map(|person| answer(&world, "decline_invite", person));
    world.at_once(&leave);
    assert_eq!(people(&world, "offered_at IS NOT NULL"), "45");
    // All who wait say yes: the places are kept for those who were asked.
    let accept = [4, 5, 6, 7].map(|person| answer(&world, "accept_invite", person));
    assert_eq!(
        world.at_once(&accept),
        ["accepted", "accepted", "pending", "pending"]
    );
    let there = "SELECT count(*)::text FROM linkup.linkup_participants WHERE status = 'confirmed'";
    assert_eq!(one(&mut client, there), "4");
}

/// A suspension holds its user's row, so it must not wait for a LinkUp that another session has locked.
#[test]
fn a_place_that_a_suspension_frees_during_an_answer_is_offered_by_the_job() {
    let (world, linkup) = full();
    let mut client = world.database.connect();
    one(
        &mut client,
        &format!("SELECT state::text FROM linkup.lock_linkup('{linkup}', 0)"),
    );
    let mut answering = world.database.connect();
    answering.batch_execute("BEGIN").expect("a transaction");
    one(&mut answering, &answer(&world, "decline_invite", 1));
    client
        .batch_execute(&format!(
            "UPDATE linkup.users SET state = 'suspended' WHERE id = '{}'",
            world.members[2]
        ))
        .expect("a suspension that waits for nobody");
    answering.batch_execute("COMMIT").expect("commit");
    assert_eq!(people(&world, "offered_at IS NOT NULL"), "4");
    one(&mut client, "SELECT linkup.expire_due()::text");
    assert_eq!(people(&world, "offered_at IS NOT NULL"), "45");
}
