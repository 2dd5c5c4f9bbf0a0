//! Claims about places that become free, and about people whom safety removes.

#[pgrx::pg_schema]
mod tests {
    use super::super::*;
    use pgrx::prelude::*;

    /// A LinkUp for three with five invited: two are in, three wait in the order of their answers.
    struct Full {
        region: String,
        people: Vec<Member>,
        linkup: String,
        invites: Vec<String>,
    }

    fn full() -> Full {
        let region = region();
        let people: Vec<_> = (0..6).map(|_| member(&region)).collect();
        let linkup = draft(&people[0], &region, (2, 3), "now() + interval '1 day'");
        let invites: Vec<_> = people[1..]
            .iter()
            .map(|person| invite(&linkup, person))
            .collect();
        broadcast(&linkup);
        let answers: Vec<_> = invites.iter().map(|invite| accept(invite)).collect();
        assert_eq!(
            answers,
            ["accepted", "accepted", "pending", "pending", "pending"]
        );
        Full {
            region,
            people,
            linkup,
            invites,
        }
    }

    impl Full {
        fn states(&self) -> String {
            let states: Vec<_> = self
                .invites
                .iter()
                .map(|invite| invite_state(invite))
                .collect();
            states.join(" ")
        }

        fn lock(&self) {
            let lock = format!(
                "SELECT state::text FROM linkup.lock_linkup('{}', 0)",
                self.linkup
            );
            assert_eq!(text_as(As::Service, &lock), "locked");
        }

        /// The numbers of the people who come.
        fn coming(&self) -> String {
            let ids = text(&format!(
                "SELECT string_agg(user_id::text, ' ') FROM linkup.linkup_participants
                 WHERE linkup_id = '{}' AND status = 'confirmed'",
                self.linkup
            ));
            (0..6)
                .filter(|n| ids.contains(&self.people[*n].id))
                .map(|n| n.to_string())
                .collect()
        }

        fn reminders(&self, of: usize) -> String {
            text(&format!(
                "SELECT string_agg(reminder_type, ' ' ORDER BY reminder_type) FROM linkup.linkup_reminders
                 WHERE linkup_id = '{}' AND user_id = '{}'",
                self.linkup, self.people[of].id
            ))
        }
    }

    fn leave(person: &Member, linkup: &str) -> String {
        text_as(
            person.signed_in(),
            &format!("SELECT linkup.leave('{linkup}')::text"),
        )
    }

    #[pg_test]
    fn who_accepts_a_full_linkup_waits_and_moves_up_in_order() {
        let full = full();
        assert_eq!(leave(&full.people[1], &full.linkup), "declined");
        assert_eq!(
            full.states(),
            "declined accepted accepted pending pending",
            "the first who waited is in"
        );
        assert_eq!(full.reminders(3), "moved_up");
        leave(&full.people[4], &full.linkup);
        leave(&full.people[2], &full.linkup);
        assert_eq!(
            full.states(),
            "declined declined accepted declined accepted"
        );
        full.lock();
        assert_eq!(full.coming(), "035");
    }

    #[pg_test]
    fn the_lock_gives_the_place_of_a_person_who_no_longer_passes_to_the_waitlist() {
        let full = full();
        run(&format!(
            "UPDATE linkup.entitlements SET expires_at = now() WHERE user_id = '{}'",
            full.people[1].id
        ));
        full.lock();
        assert_eq!(full.coming(), "023");
        assert_eq!(full.states(), "closed accepted accepted pending pending");
    }

    #[pg_test]
    fn after_the_lock_the_next_on_the_waitlist_is_asked_first_and_one_at_a_time() {
        let full = full();
        full.lock();
        assert_eq!(leave(&full.people[1], &full.linkup), "declined");
        assert_eq!(full.coming(), "02");
        assert_eq!(full.reminders(0), "participant_left");
        assert_eq!(full.reminders(3), "place_offered");
        assert_eq!(full.reminders(4), "");
        // The place is kept for the person who was asked.
        assert_eq!(accept(&full.invites[3]), "pending");
        let newcomer = member(&full.region);
        let invite = format!(
            "SELECT linkup.invite_user('{}', '{}', gen_random_uuid()::text)",
            full.linkup, newcomer.id
        );
        assert_eq!(outcome(full.people[0].signed_in(), &invite), "23514");
        run_as(
            As::Service,
            &format!("SELECT linkup.decline_invite('{}')", full.invites[2]),
        );
        assert_eq!(accept(&full.invites[3]), "accepted");
        assert_eq!(full.coming(), "024");
    }

    #[pg_test]
    fn an_offer_that_nobody_answers_passes_to_the_next() {
        let full = full();
        full.lock();
        leave(&full.people[1], &full.linkup);
        run(&format!(
            "UPDATE linkup.linkup_invites SET expires_at = now() WHERE id = '{}'",
            full.invites[2]
        ));
        run_as(As::Service, "SELECT linkup.expire_due()");
        assert_eq!(invite_state(&full.invites[2]), "expired");
        assert_eq!(accept(&full.invites[3]), "accepted");
        assert_eq!(full.coming(), "024");
    }

    #[pg_test]
    fn the_initiator_invites_a_replacement_when_nobody_waits() {
        let full = full();
        for waiting in [3, 4, 5] {
            leave(&full.people[waiting], &full.linkup);
        }
        full.lock();
        leave(&full.people[1], &full.linkup);
        let newcomer = member(&full.region);
        let invite = |who: &Member| {
            format!(
                "SELECT id::text FROM linkup.invite_user('{}', '{}', gen_random_uuid()::text)",
                full.linkup, who.id
            )
        };
        assert_eq!(
            outcome(full.people[2].signed_in(), &invite(&newcomer)),
            "42501"
        );
        let invited = text_as(full.people[0].signed_in(), &invite(&newcomer));
        let answer = format!("SELECT linkup.accept_invite('{invited}')::text");
        assert_eq!(text_as(newcomer.signed_in(), &answer), "accepted");
        let there = format!(
            "linkup.linkup_participants WHERE linkup_id = '{}' AND status = 'confirmed'",
            full.linkup
        );
        assert_eq!(count(&there), "3");
    }

    #[pg_test]
    fn a_larger_linkup_gives_its_new_places_to_the_waitlist() {
        let full = full();
        let grow = format!(
            "UPDATE linkup.linkups SET max_size = max_size + 1 WHERE id = '{}'",
            full.linkup
        );
        run_as(As::Service, &grow);
        assert_eq!(full.states(), "accepted accepted accepted pending pending");
        full.lock();
        run_as(As::Service, &grow);
        assert_eq!(full.reminders(4), "place_offered");
    }

    /// The same answer, whether the LinkUp is full or one of its people blocks the person who accepts.
    #[pg_test]
    fn an_answer_does_not_reveal_a_block() {
        let region = region();
        let (ada, bob, cleo) = (member(&region), member(&region), member(&region));
        let linkup = draft(&ada, &region, (2, 3), "now() + interval '1 day'");
        let invites = [invite(&linkup, &bob), invite(&linkup, &cleo)];
        broadcast(&linkup);
        assert_eq!(accept(&invites[0]), "accepted");
        let block = format!(
            "INSERT INTO linkup.user_blocks (blocker_user_id, blocked_user_id) VALUES ('{}', '{}')",
            bob.id, cleo.id
        );
        run(&block);
        assert_eq!(accept(&invites[1]), "pending");
        assert_eq!(leave(&bob, &linkup), "declined");
        assert_eq!(
            invite_state(&invites[1]),
            "accepted",
            "there is no reason to wait any more"
        );
    }

    #[pg_test]
    fn a_person_is_not_invited_by_a_draft_of_a_person_whom_they_blocked_meanwhile() {
        let region = region();
        let (ada, bob) = (member(&region), member(&region));
        let linkup = draft(&ada, &region, (2, 4), "NULL");
        let invite = invite(&linkup, &bob);
        run_as(
            bob.signed_in(),
            &format!(
                "INSERT INTO linkup.user_blocks (blocked_user_id) VALUES ('{}')",
                ada.id
            ),
        );
        broadcast(&linkup);
        assert_eq!(invite_state(&invite), "closed");
        assert_eq!(
            text_as(
                bob.signed_in(),
                "SELECT count(*)::text FROM linkup.linkup_invites"
            ),
            "0"
        );
    }

    #[pg_test]
    fn an_initiator_does_not_learn_from_an_invite_who_is_blocked() {
        let region = region();
        let (ada, bob, cleo) = (member(&region), member(&region), member(&region));
        let linkup = draft(&ada, &region, (2, 4), "NULL");
        broadcast(&linkup);
        run(&format!(
            "INSERT INTO linkup.user_blocks (blocker_user_id, blocked_user_id) VALUES ('{}', '{}')",
            bob.id, ada.id
        ));
        let seen = |person: &Member| {
            text_as(
                ada.signed_in(),
                &format!(
                    "SELECT (to_jsonb(i) - '{{id,invited_user_id,idempotency_key}}'::text[])::text
                     FROM linkup.invite_user('{linkup}', '{}', gen_random_uuid()::text) i",
                    person.id
                ),
            )
        };
        assert_eq!(seen(&bob), seen(&cleo));
    }

    #[pg_test]
    fn a_suspension_and_a_hard_hold_take_a_person_out_of_locked_linkups() {
        for removal in [
            "UPDATE linkup.users SET state = 'suspended' WHERE id = ",
            "INSERT INTO linkup.safety_holds (state, user_id) SELECT 'hard_hold', id FROM linkup.users WHERE id = ",
            "INSERT INTO linkup.user_strikes (strike_type, points, window_start, window_end, user_id)
             SELECT 'threat', 6, now(), now() + interval '1 day', id FROM linkup.users WHERE id = ",
        ] {
            let full = full();
            full.lock();
            run_as(As::Service, &format!("{removal}'{}'", full.people[2].id));
            assert_eq!(full.coming(), "01", "{removal}");
            assert_eq!(full.reminders(0), "participant_left");
            assert_eq!(full.reminders(3), "place_offered");
            let sees = "SELECT count(*)::text FROM linkup.linkup_participants";
            assert_eq!(text_as(full.people[2].signed_in(), sees), "0");
        }
    }

    #[pg_test]
    fn a_linkup_whose_initiator_is_suspended_is_canceled_and_the_group_is_told() {
        let full = full();
        full.lock();
        run_as(
            As::Service,
            &format!(
                "UPDATE linkup.users SET state = 'suspended' WHERE id = '{}'",
                full.people[0].id
            ),
        );
        assert_eq!(state(&full.linkup), "canceled");
        let told = format!(
            "linkup.linkup_reminders WHERE linkup_id = '{}' AND user_id IS NULL AND reminder_type = 'canceled'",
            full.linkup
        );
        assert_eq!(count(&told), "1");
    }

    #[pg_test]
    fn a_suspended_person_exchanges_no_contact_and_nobody_is_told() {
        let region = region();
        let (ada, bob) = (member(&region), member(&region));
        let linkup = meeting(&region, &[&ada, &bob]);
        choose(&linkup, &bob, &ada, true);
        run(&format!(
            "UPDATE linkup.users SET state = 'suspended' WHERE id = '{}'",
            bob.id
        ));
        choose(&linkup, &ada, &bob, true);
        assert_eq!(
            count(&format!(
                "linkup.contact_exchanges WHERE linkup_id = '{linkup}'"
            )),
            "0"
        );
    }

    #[pg_test]
    fn the_service_adds_a_participant_where_there_is_a_place() {
        let full = full();
        let newcomer = member(&full.region);
        let add = format!(
            "INSERT INTO linkup.linkup_participants (linkup_id, user_id, role) VALUES ('{}', '{}', 'participant')",
            full.linkup, newcomer.id
        );
        assert_eq!(outcome(As::Service, &add), "23514", "not locked yet");
        full.lock();
        assert_eq!(outcome(As::Service, &add), "23514", "full");
        run_as(
            As::Service,
            &format!(
                "UPDATE linkup.linkups SET max_size = 4 WHERE id = '{}'",
                full.linkup
            ),
        );
        assert_eq!(outcome(As::Service, &add), "1");
    }

    #[pg_test]
    fn a_group_reads_first_names_and_two_who_exchanged_contacts_a_phone_number() {
        let region = region();
        let (ada, bob, cleo) = (member(&region), member(&region), member(&region));
        let linkup = meeting(&region, &[&ada, &bob]);
        let fellows = "SELECT string_agg(concat_ws(' ', u.first_name, u.last_name, u.phone_e164), ', ')
            FROM linkup.linkup_participants p, linkup.users(p) u WHERE u.id <> linkup.current_user_id()";
        assert_eq!(text_as(bob.signed_in(), fellows), "Ada");
        let contacts =
            "SELECT string_agg(concat_ws(' ', u.first_name, u.last_name, u.phone_e164), ', ')
            FROM linkup.contact_exchanges e, linkup.users(e) u";
        assert_eq!(text_as(bob.signed_in(), contacts), "");
        choose(&linkup, &ada, &bob, true);
        choose(&linkup, &bob, &ada, true);
        let phone = text(&format!(
            "SELECT phone_e164 FROM linkup.users WHERE id = '{}'",
            ada.id
        ));
        assert_eq!(text_as(bob.signed_in(), contacts), format!("Ada L {phone}"));
        // A row made up by a stranger leads to nobody.
        let forged = format!(
            "SELECT count(*)::text
             FROM linkup.users(ROW('{}', '{linkup}', '{}', '{}', now(), now(), now())::linkup.contact_exchanges)",
            text("SELECT id::text FROM linkup.contact_exchanges LIMIT 1"),
            ada.id,
            bob.id
        );
        assert_eq!(text_as(cleo.signed_in(), &forged), "0");
        run_as(
            ada.signed_in(),
            &format!(
                "INSERT INTO linkup.user_blocks (blocked_user_id) VALUES ('{}')",
                bob.id
            ),
        );
        assert_eq!(text_as(bob.signed_in(), contacts), "");
    }

    #[pg_test]
    fn a_participant_whom_the_service_added_can_leave() {
        let full = full();
        full.lock();
        leave(&full.people[1], &full.linkup);
        let newcomer = member(&full.region);
        run_as(
            As::Service,
            &format!(
                "INSERT INTO linkup.linkup_participants (linkup_id, user_id, role) VALUES ('{}', '{}', 'participant')",
                full.linkup, newcomer.id
            ),
        );
        assert_eq!(leave(&newcomer, &full.linkup), "declined");
        assert_eq!(full.reminders(0), "participant_left participant_left");
    }

    #[pg_test]
    fn a_suspension_frees_an_accepted_place_and_an_offered_one() {
        let full = full();
        let suspend = |n: usize| {
            run_as(
                As::Service,
                &format!(
                    "UPDATE linkup.users SET state = 'suspended' WHERE id = '{}'",
                    full.people[n].id
                ),
            )
        };
        suspend(1);
        assert_eq!(full.states(), "closed accepted accepted pending pending");
        full.lock();
        leave(&full.people[2], &full.linkup);
        suspend(4);
        assert_eq!(full.reminders(5), "place_offered");
    }

    #[pg_test]
    fn canceling_a_locked_linkup_tells_the_group_once() {
        let full = full();
        full.lock();
        for _ in 0..2 {
            run_as(
                full.people[0].signed_in(),
                &format!("SELECT linkup.cancel('{}')", full.linkup),
            );
        }
        let told = format!(
            "linkup.linkup_reminders WHERE linkup_id = '{}' AND reminder_type = 'canceled' AND status = 'pending'",
            full.linkup
        );
        assert_eq!(count(&told), "1");
    }
}
