//! Claims about who is invited to a LinkUp, and what an invite goes through.

#[pgrx::pg_schema]
mod tests {
    use super::super::*;
    use pgrx::prelude::*;

    #[pg_test]
    fn nobody_is_invited_twice_to_one_linkup() {
        let region = region();
        let (ada, bob) = (member(&region), member(&region));
        let linkup = draft(&ada, &region, (2, 4), "NULL");
        let ask = |key: &str| {
            format!(
                "SELECT id::text FROM linkup.invite_user('{linkup}', '{}', '{linkup}{key}')",
                bob.id
            )
        };
        let first = text_as(As::Service, &ask("a"));
        assert_eq!(text_as(As::Service, &ask("a")), first);
        assert_eq!(outcome(As::Service, &ask("b")), "23505");
        let oneself = format!(
            "SELECT linkup.invite_user('{linkup}', '{}', '{linkup}c')",
            ada.id
        );
        assert_eq!(outcome(As::Service, &oneself), "23514");
    }

    #[pg_test]
    fn only_the_entitled_in_the_region_who_are_not_blocked_are_invited_and_the_reason_is_recorded()
    {
        let (here, there) = (region(), region());
        let ada = member(&here);
        let linkup = draft(&ada, &here, (2, 6), "NULL");
        let (stranger, unpaid, blocked, blocking, unverified) = (
            member(&there),
            member(&here),
            member(&here),
            member(&here),
            registered(),
        );
        run(&format!(
            "UPDATE linkup.entitlements SET eligible_to_participate = false WHERE user_id = '{}';
             INSERT INTO linkup.user_blocks (blocker_user_id, blocked_user_id)
             VALUES ('{ada}', '{}'), ('{}', '{ada}')",
            unpaid.id,
            blocked.id,
            blocking.id,
            ada = ada.id
        ));
        for (person, failed) in [
            (&stranger, "[\"region\"]"),
            (&unpaid, "[\"entitled\"]"),
            (&blocked, "[\"not_blocked\"]"),
            (&blocking, "[\"not_blocked\"]"),
            (&unverified, "[\"active\", \"region\", \"entitled\"]"),
        ] {
            let refused = invite(&linkup, person);
            assert_eq!(invite_state(&refused), "closed", "{failed}");
            assert_eq!(failed_filters(&refused), failed);
            // The person cannot see an invite that was never sent.
            broadcast(&linkup);
            let seen = "SELECT count(*)::text FROM linkup.linkup_invites";
            assert_eq!(text_as(person.signed_in(), seen), "0");
            assert_eq!(
                outcome(
                    person.signed_in(),
                    &format!("SELECT linkup.accept_invite('{refused}')")
                ),
                "42501"
            );
        }
    }

    #[pg_test]
    fn the_invited_reads_the_whole_invite_and_no_reason() {
        let region = region();
        let (ada, bob) = (member(&region), member(&region));
        let linkup = draft(&ada, &region, (2, 4), "NULL");
        invite(&linkup, &bob);
        broadcast(&linkup);
        assert_eq!(
            text_as(
                bob.signed_in(),
                "SELECT explainability::text FROM linkup.linkup_invites"
            ),
            "{}"
        );
        assert_eq!(
            outcome(
                bob.signed_in(),
                "SELECT * FROM linkup.linkup_invite_explanations"
            ),
            "42501"
        );
    }

    #[pg_test]
    fn an_invite_wave_is_sent_and_replies_update_its_invites() {
        let region = region();
        let (ada, bob, cleo, dan) = (
            member(&region),
            member(&region),
            member(&region),
            member(&region),
        );
        let linkup = draft(&ada, &region, (2, 4), "NULL");
        let (to_bob, to_cleo) = (invite(&linkup, &bob), invite(&linkup, &cleo));
        assert_eq!(
            outcome(
                bob.signed_in(),
                &format!("SELECT linkup.accept_invite('{to_bob}')")
            ),
            "42501",
            "an invite of a draft is not there yet"
        );
        broadcast(&linkup);
        let to_dan = invite(&linkup, &dan);
        assert_eq!(
            text_as(
                bob.signed_in(),
                &format!("SELECT linkup.accept_invite('{to_bob}', 'A')::text")
            ),
            "accepted"
        );
        assert_eq!(
            text_as(
                cleo.signed_in(),
                &format!("SELECT linkup.decline_invite('{to_cleo}')::text")
            ),
            "declined"
        );
        assert_eq!(accept(&to_cleo), "declined", "an answer is an answer");
        assert_eq!(
            accept(&to_bob),
            "accepted",
            "saying yes twice is saying yes"
        );
        assert_eq!(
            outcome(
                bob.signed_in(),
                &format!("SELECT linkup.accept_invite('{to_dan}')")
            ),
            "42501"
        );
        assert_eq!(
            text_as(
                bob.signed_in(),
                &format!("SELECT linkup.decline_invite('{to_bob}')::text")
            ),
            "declined",
            "a mind may change until the lock"
        );
        assert_eq!(accept(&to_dan), "accepted");
    }

    /// PostgREST passes on the details of an error, and those of a constraint show the row.
    #[pg_test]
    fn an_invite_that_a_constraint_would_refuse_does_not_tell_of_a_block() {
        let region = region();
        let (initiator, other) = (member(&region), member(&region));
        run(&format!(
            "INSERT INTO linkup.user_blocks (blocker_user_id, blocked_user_id) VALUES ('{}', '{}')",
            other.id, initiator.id
        ));
        let linkup = draft(&initiator, &region, (2, 4), "now() + interval '1 day'");
        for arguments in ["NULL", "'key', explainability => '[]'"] {
            let invite = format!(
                "SELECT linkup.invite_user('{linkup}', '{}', {arguments})",
                other.id
            );
            assert_eq!(outcome(initiator.signed_in(), &invite), "22023", "{invite}");
        }
    }

    #[pg_test]
    fn a_person_who_never_answered_can_be_the_replacement() {
        let region = region();
        let [ada, bob, cleo, blocker] = [(); 4].map(|()| member(&region));
        let linkup = draft(&ada, &region, (2, 2), "NULL");
        let [to_bob, to_cleo, to_blocker] =
            [&bob, &cleo, &blocker].map(|person| invite(&linkup, person));
        broadcast(&linkup);
        accept(&to_bob);
        run(&format!(
            "SELECT linkup.lock_linkup('{linkup}', 0);
             INSERT INTO linkup.user_blocks (blocker_user_id, blocked_user_id) VALUES ('{}', '{}')",
            blocker.id, ada.id
        ));
        let ask = |person: &Member, key: &str| {
            format!(
                "SELECT state::text FROM linkup.invite_user('{linkup}', '{0}', '{0}{key}')",
                person.id
            )
        };
        assert_eq!(outcome(ada.signed_in(), &ask(&cleo, "a")), "23514", "full");
        run_as(bob.signed_in(), &format!("SELECT linkup.leave('{linkup}')"));
        assert_eq!(outcome(ada.signed_in(), &ask(&bob, "a")), "23505");
        for key in ["a", "b"] {
            for person in [&cleo, &blocker] {
                assert_eq!(text_as(ada.signed_in(), &ask(person, key)), "pending");
            }
        }
        assert_eq!(invite_state(&to_blocker), "closed");
        assert_eq!(accept(&to_cleo), "accepted");
        assert_eq!(
            text_as(As::Service, &ask(&cleo, "b")),
            "accepted",
            "a retry"
        );
    }

    #[pg_test]
    fn the_count_of_a_broadcast_does_not_reveal_a_block() {
        let region = region();
        let (ada, bob) = (member(&region), member(&region));
        run(&format!(
            "INSERT INTO linkup.user_blocks (blocker_user_id, blocked_user_id) VALUES ('{}', '{}')",
            bob.id, ada.id
        ));
        for (who, sent) in [(ada.signed_in(), "1"), (As::Service, "0")] {
            let linkup = draft(&ada, &region, (2, 4), "NULL");
            invite(&linkup, &bob);
            assert_eq!(
                text_as(who, &format!("SELECT linkup.broadcast('{linkup}')::text")),
                sent
            );
        }
    }
}
