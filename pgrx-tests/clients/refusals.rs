//! Refused rows: the error names the rule and says what to do.

#[pgrx::pg_schema]
mod tests {
    use crate::claims::support::request::{As, person, refusal, run};
    use pgrx::prelude::*;

    #[pg_test]
    fn a_row_in_the_name_of_another_person_is_refused_by_the_column() {
        let (me, other) = (person(), person());
        for (table, column, rest) in [
            ("founders.social_feed_posts", "author_id", "content"),
            ("forum.community_posts", "author_id", "content"),
            ("tenancy.user_preferences", "user_id", "theme_preference"),
        ] {
            let insert =
                format!("INSERT INTO {table} ({column}, {rest}) VALUES ('{other}', 'dark')");
            assert_eq!(
                refusal(As::Person(&me), &insert),
                format!("42501: column \"{column}\" must be the id of the person who is signed in")
            );
            let nameless = As::Claims(r#"{"role":"authenticated"}"#);
            assert_eq!(refusal(nameless, &insert), "42501: nobody is signed in");
        }
    }

    #[pg_test]
    fn an_answer_to_a_deleted_post_and_a_customer_by_a_member_are_refused_by_the_rule() {
        let (me, admin) = (person(), person());
        run(&format!(
            "INSERT INTO forum.community_posts (id, author_id, content, deleted_at) VALUES ('{me}', '{me}', 'x', now());
             INSERT INTO tenancy.organizations (id, name, slug) VALUES ('{me}', 'Acme', 'refusals');
             INSERT INTO tenancy.profiles (id, email, organization_id, role) VALUES ('{admin}', 'a', '{me}', 'admin'), ('{me}', 'm', '{me}', 'member')"
        ));
        assert_eq!(
            refusal(
                As::Person(&me),
                &format!(
                    "INSERT INTO forum.community_post_replies (post_id, content) VALUES ('{me}', 'x')"
                )
            ),
            format!("42501: there is no post {me} that you can read")
        );
        let customer = "INSERT INTO tenancy.customers (name, status) VALUES ('Cleo', 'active')";
        assert_eq!(
            refusal(As::Person(&me), customer),
            format!("42501: you are not working as an admin of organization {me}")
        );
        assert_eq!(refusal(As::Person(&admin), customer), "");
    }

    #[pg_test]
    fn a_policy_that_the_application_has_added_accepts_its_rows() {
        let (me, other) = (person(), person());
        run(
            "CREATE TABLE note (author_id uuid, content text); ALTER TABLE note ENABLE ROW LEVEL SECURITY;
             GRANT INSERT ON note TO authenticated;
             CREATE POLICY own ON note FOR INSERT TO authenticated
                 WITH CHECK (author_id = (SELECT auth.uid()) OR community_core.refuse_other_person(tableoid, 'author_id'))",
        );
        let insert = |content: &str| format!("INSERT INTO note VALUES ('{other}', '{content}')");
        assert!(refusal(As::Person(&me), &insert("shared")).contains("author_id"));
        run(
            "CREATE POLICY \"Anybody adds shared notes\" ON note FOR INSERT TO authenticated WITH CHECK (content = 'shared')",
        );
        assert_eq!(refusal(As::Person(&me), &insert("shared")), "");
        assert_eq!(
            refusal(As::Person(&me), &insert("secret")),
            "42501: new row violates row-level security policy for table \"note\""
        );
    }

    /// Rows in Ada's name, before and after each secret becomes true. Private spaces are in `spaces/access.rs`.
    #[pg_test]
    fn a_stranger_gets_the_same_error_whether_a_secret_is_true_or_false() {
        use crate::claims::modules::linkup::{failure, meeting, member, region};
        let region = region();
        let (ada, bob, stranger) = (member(&region), member(&region), member(&region));
        let linkup = meeting(&region, &[&ada, &bob]);
        let (a, b, user_a, user_b) = (&ada.account, &bob.account, &ada.id, &bob.id);
        run(&format!(
            "INSERT INTO founders.social_feed_posts (id, author_id, content) VALUES ('{b}', '{b}', 'x');
             INSERT INTO forum.community_posts (id, author_id, content) VALUES ('{b}', '{b}', 'x');
             INSERT INTO spaces.direct_messages (id, initiator_id, recipient_id) VALUES ('{b}', '{a}', '{b}')"
        ));
        let attempts = [
            format!(
                "founders.founder_messages (sender_id, recipient_id, content) VALUES ('{a}', '{b}', 'x')"
            ),
            format!(
                "founders.founder_connections (requester_id, recipient_id) VALUES ('{a}', '{b}')"
            ),
            format!(
                "founders.social_feed_comments (author_id, post_id, content) VALUES ('{a}', '{b}', 'x')"
            ),
            format!("founders.social_feed_reactions (user_id, post_id) VALUES ('{a}', '{b}')"),
            format!(
                "forum.reports (reporter_id, target_type, target_id, reason) VALUES ('{a}', 'post', '{b}', 'x')"
            ),
            format!("spaces.direct_messages (initiator_id, recipient_id) VALUES ('{a}', '{b}')"),
            format!(
                "spaces.direct_message_messages (sender_id, thread_id, body) VALUES ('{a}', '{b}', 'x')"
            ),
            format!("spaces.blocks (blocker_id, blocked_id) VALUES ('{b}', '{a}')"),
            format!(
                "linkup.user_blocks (blocker_user_id, blocked_user_id) VALUES ('{user_b}', '{user_a}')"
            ),
            format!("linkup.linkup_outcomes (linkup_id, user_id) VALUES ('{linkup}', '{user_a}')"),
            format!(
                "linkup.contact_exchange_choices (linkup_id, chooser_user_id, target_user_id, choice) VALUES ('{linkup}', '{user_a}', '{user_b}', true)"
            ),
            format!(
                "tenancy.customers (organization_id, name, status) VALUES ('{a}', 'x', 'active')"
            ),
        ];
        let errors = || {
            attempts
                .each_ref()
                .map(|row| failure(stranger.signed_in(), &format!("INSERT INTO {row}")))
        };
        let before = errors();
        assert!(
            before.iter().all(|(state, _)| state == "42501"),
            "{before:#?}"
        );
        for (actor, secret) in [
            (bob.signed_in(), "INSERT INTO founders.consent_preferences (category, enabled) VALUES ('messaging', true)".to_owned()),
            (bob.signed_in(), format!("SELECT founders.block_member('{a}')")),
            (ada.signed_in(), format!("INSERT INTO forum.reports (target_type, target_id, reason) VALUES ('post', '{b}', 'x')")),
            (As::Owner, format!("INSERT INTO spaces.sanctions (profile_id, type, reason) VALUES ('{a}', 'site_ban', 'x')")),
            (bob.signed_in(), format!("INSERT INTO spaces.blocks (blocked_id) VALUES ('{a}')")),
            (bob.signed_in(), format!("INSERT INTO linkup.user_blocks (blocked_user_id) VALUES ('{user_a}')")),
            (As::Owner, format!("INSERT INTO linkup.safety_holds (user_id, state) VALUES ('{user_a}', 'hard_hold')")),
            (As::Owner, format!("INSERT INTO tenancy.organizations (id, name, slug) VALUES ('{a}', 'x', 'secret')")),
        ] {
            assert_eq!(refusal(actor, &secret), "");
            assert_eq!(errors(), before, "{secret}");
        }
    }
}
