//! Claims about people who have just signed up, and about the columns that applications expect.

#[pgrx::pg_schema]
mod tests {
    use super::super::*;
    use crate::claims::support::request::refusal;
    use pgrx::prelude::*;

    /// An account without a row in any table of the module.
    fn account() -> String {
        crate::claims::modules::founders::person()
    }

    #[pg_test]
    fn who_has_just_signed_up_uses_every_table_and_names_nobody() {
        let space = space("public");
        let owner = member(&space, "owner");
        let question = question(&space, &owner);
        let event = inserted(&format!(
            "INSERT INTO spaces.events (space_id, title, start_at, end_at) VALUES ('{space}', 'A talk', now(), now() + interval '1 hour')"
        ));
        let workshop = inserted(&format!(
            "INSERT INTO spaces.workshops (space_id, title) VALUES ('{space}', 'A course')"
        ));
        run(
            "UPDATE spaces.events SET status = 'published'; UPDATE spaces.workshops SET status = 'published'",
        );
        let join = format!("SELECT spaces.join_space('{space}');");
        for (needs, statement) in [
            ("", "INSERT INTO spaces.spaces (slug, name) VALUES ('mine', 'Mine') RETURNING *".to_owned()),
            ("", format!("INSERT INTO spaces.follows (post_id) VALUES ('{question}')")),
            ("", format!("INSERT INTO spaces.blocks (blocked_id) VALUES ('{}')", account())),
            ("", "INSERT INTO spaces.notification_preferences (content_type, channel, preference) VALUES ('x', 'push', 'off')".to_owned()),
            ("", format!("INSERT INTO spaces.reports (target_type, target_id, reason) VALUES ('post', '{question}', 'x')")),
            ("", format!("INSERT INTO spaces.donations (target_type, target_id, amount, currency) VALUES ('space', '{space}', 1, 'EUR')")),
            ("", format!("INSERT INTO spaces.pledges (target_type, target_id, interval, amount, currency) VALUES ('space', '{space}', 'month', 1, 'EUR')")),
            ("", format!("INSERT INTO spaces.workshop_enrollments (workshop_id) VALUES ('{workshop}')")),
            ("", format!("SELECT spaces.book_ticket('{event}')")),
            ("", format!("SELECT spaces.send_message('{}', 'Hello')", account())),
            (&join, format!("INSERT INTO spaces.posts (space_id, title) VALUES ('{space}', 'x')")),
            (&join, format!("INSERT INTO spaces.answers (question_id, body) VALUES ('{question}', 'x')")),
            (&join, format!("INSERT INTO spaces.comments (post_id, body) VALUES ('{question}', 'x')")),
            (&join, format!("INSERT INTO spaces.votes (post_id, value) VALUES ('{question}', 1)")),
            (&join, format!("INSERT INTO spaces.bounties (target_type, target_id, amount, currency, expires_at) VALUES ('question', '{question}', 1, 'EUR', now() + interval '1 day')")),
        ] {
            let newcomer = account();
            assert_eq!(refusal(As::Person(&newcomer), &format!("{needs} {statement}")), "", "{statement}");
        }
    }

    #[pg_test]
    fn the_profile_has_the_name_and_picture_given_at_sign_up() {
        let newcomer = account();
        run(&format!(
            r#"UPDATE auth.users SET raw_user_meta_data = '{{"full_name": "Ada", "avatar_url": "https://a.example/1.png"}}' WHERE id = '{newcomer}'"#
        ));
        let space = space("public");
        run_as(
            As::Person(&newcomer),
            &format!("SELECT spaces.join_space('{space}')"),
        );
        let profile = format!(
            "SELECT concat_ws(' ', display_name, avatar_url) FROM spaces.profiles WHERE id = '{newcomer}'"
        );
        assert_eq!(text(&profile), "Ada https://a.example/1.png");
    }

    #[pg_test]
    fn a_refusal_says_which_rule_refuses() {
        let space = space("public");
        let (author, newcomer, banned) = (
            member(&space, "member"),
            account(),
            member(&space, "member"),
        );
        let post = post(&space, &author);
        run(&format!(
            "INSERT INTO spaces.sanctions (profile_id, type, reason) VALUES ('{banned}', 'site_ban', 'Spam')"
        ));
        let down = format!("INSERT INTO spaces.votes (post_id, value) VALUES ('{post}', -1)");
        let write = format!("INSERT INTO spaces.posts (space_id, title) VALUES ('{space}', 'x')");
        let give = format!(
            "INSERT INTO spaces.donations (target_type, target_id, amount, currency) VALUES ('space', '{space}', 1, 'EUR')"
        );
        let voter = member(&space, "member");
        for (who, statement, says) in [
            (&newcomer, &write, "only members write in space"),
            (&banned, &write, "you are banned"),
            (&banned, &give, "you are banned"),
            (&voter, &down, "the privilege vote_down takes"),
            (
                &newcomer,
                &format!(
                    "INSERT INTO spaces.blocks (blocker_id, blocked_id) VALUES ('{author}', '{banned}')"
                ),
                "blocker_id",
            ),
            (
                &newcomer,
                &format!(
                    "INSERT INTO spaces.reports (target_type, target_id, reporter_id, reason) VALUES ('post', '{post}', '{author}', 'x')"
                ),
                "reporter_id",
            ),
            (
                &newcomer,
                &format!(
                    "INSERT INTO spaces.events (space_id, title, start_at, end_at) VALUES ('{space}', 'x', now(), now() + interval '1 hour')"
                ),
                "you do not run space",
            ),
        ] {
            let refusal = refusal(As::Person(who), statement);
            assert!(
                refusal.starts_with("42501: ") && refusal.contains(says),
                "{statement}: {refusal}"
            );
        }
    }

    /// The columns of document 002 for tables that the server writes without any of this module's own.
    #[pg_test]
    fn the_server_inserts_with_the_columns_of_the_document() {
        let space = space("public");
        let author = member(&space, "owner");
        let asked = post(&space, &author);
        let [tag, other] = ["a", "b"].map(|name| {
            inserted(&format!(
                "INSERT INTO spaces.tags (space_id, name) VALUES ('{space}', '{name}')"
            ))
        });
        let webhook = inserted(&format!(
            "INSERT INTO spaces.webhooks (space_id, target_url, secret) VALUES ('{space}', 'https://a.example/', repeat('s', 32))"
        ));
        run_as(
            As::Service,
            &format!("INSERT INTO spaces.questions (post_id) VALUES ('{asked}')"),
        );
        let bounty = inserted(&format!(
            "INSERT INTO spaces.bounties (target_type, target_id, sponsor_id, amount, currency, expires_at)
             VALUES ('question', '{asked}', '{author}', 5, 'EUR', now() + interval '1 day')"
        ));
        for insert in [
            format!(
                "questions (post_id, accepted_answer_id, bounty_amount, bounty_currency, bounty_expires_at) VALUES ('{asked}', NULL, NULL, NULL, NULL)"
            ),
            format!(
                "tag_synonyms (tag_id, synonym_tag_id, status, created_by) VALUES ('{tag}', '{other}', 'approved', '{author}')"
            ),
            format!(
                "topic_pages (tag_id, layout, hero_content, featured_ids) VALUES ('{tag}', '{{}}', '{{}}', '[]')"
            ),
            format!(
                "webhook_deliveries (webhook_id, payload, status, attempts, response_code, sent_at) VALUES ('{webhook}', '{{}}', 'delivered', 1, 200, now())"
            ),
            format!(
                "bounty_transactions (bounty_id, transaction_type, amount, currency, reference, processed_at) VALUES ('{bounty}', 'funded', 5, 'EUR', 'pi_1', now())"
            ),
            format!(
                "event_waitlist (event_id, profile_id, status, notified_at) SELECT id, '{author}', 'waiting', NULL FROM spaces.events LIMIT 1"
            ),
            format!(
                "payout_accounts (profile_id, provider, external_account_id, status, kyc_status, kyc_metadata, created_at) VALUES ('{author}', 'acme', 'acct_1', 'active', 'pending', '{{}}', now())"
            ),
        ] {
            assert_eq!(
                refusal(As::Service, &format!("INSERT INTO spaces.{insert}")),
                "",
                "{insert}"
            );
        }
        assert_eq!(
            text(&format!(
                "SELECT post_type FROM spaces.posts WHERE id = '{asked}'"
            )),
            "question"
        );
    }

    #[pg_test]
    fn a_profile_that_another_person_causes_has_no_name_until_its_own_first_use() {
        for approach in [
            "INSERT INTO spaces.blocks (blocked_id) VALUES ('{id}')",
            "SELECT spaces.send_message('{id}', 'Hello')",
        ] {
            let (stranger, ada) = (account(), account());
            run(&format!(
                r#"UPDATE auth.users SET raw_user_meta_data = '{{"full_name": "Ada", "avatar_url": "a.png"}}' WHERE id = '{ada}'"#
            ));
            let profile = format!(
                "SELECT concat_ws(' ', display_name, avatar_url) FROM spaces.profiles WHERE id = '{ada}'"
            );
            let join = || {
                run_as(
                    As::Person(&ada),
                    &format!("SELECT spaces.join_space('{}')", space("public")),
                )
            };
            run_as(As::Person(&stranger), &approach.replace("{id}", &ada));
            assert_eq!(text(&profile), "", "{approach}");
            join();
            assert_eq!(text(&profile), "Ada a.png");
            run_as(
                As::Person(&ada),
                "UPDATE spaces.profiles SET display_name = NULL, avatar_url = NULL",
            );
            join();
            assert_eq!(text(&profile), "", "a removed name stays removed");
        }
    }

    #[pg_test]
    fn an_upsert_fills_a_profile_that_another_person_caused() {
        let (new, other) = (account(), person());
        run_as(
            As::Person(&other),
            &format!("INSERT INTO spaces.blocks (blocked_id) VALUES ('{new}')"),
        );
        let insert = format!(
            "INSERT INTO spaces.profiles (id, display_name) VALUES ('{new}', 'Dan')
             ON CONFLICT (id) DO UPDATE SET display_name = excluded.display_name"
        );
        assert_eq!(outcome(As::Person(&other), &insert), "42501");
        run_as(As::Person(&new), &insert);
        assert_eq!(
            text_as(
                As::Owner,
                &format!("SELECT display_name FROM spaces.profiles WHERE id = '{new}'")
            ),
            "Dan"
        );
        assert_eq!(
            outcome(As::Person(&other), "SELECT FROM spaces.blocks"),
            "1"
        );
    }

    #[pg_test]
    fn a_blank_display_name_gives_way_to_the_full_name() {
        let (new, place) = (account(), space("public"));
        run_as(
            As::Owner,
            &format!(
                "UPDATE auth.users SET raw_user_meta_data = jsonb_build_object('display_name', '', 'full_name', 'Dan Pike') WHERE id = '{new}'"
            ),
        );
        run_as(
            As::Person(&new),
            &format!("SELECT spaces.join_space('{place}')"),
        );
        assert_eq!(
            text_as(
                As::Owner,
                &format!("SELECT display_name FROM spaces.profiles WHERE id = '{new}'")
            ),
            "Dan Pike"
        );
    }
}
