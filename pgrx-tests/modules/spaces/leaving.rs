//! Claims about people who leave: what of them stays, and what does not.

#[pgrx::pg_schema]
mod tests {
    use super::super::*;
    use pgrx::prelude::*;

    /// The tables of the module with a row that matches a regular expression.
    fn tables_with(pattern: &str) -> String {
        be(As::Owner);
        let tables = text(
            "SELECT string_agg(format('SELECT %L WHERE EXISTS (SELECT FROM %s t WHERE t::text ~ $1)', relname, oid::regclass),
                               ' UNION ALL ')
             FROM pg_class WHERE relnamespace IN ('spaces'::regnamespace, 'spaces_private'::regnamespace) AND relkind = 'r'",
        );
        let found =
            format!("SELECT string_agg(name, ' ' ORDER BY name) FROM ({tables}) AS found (name)");
        Spi::get_one_with_args::<String>(&found, &[pattern.into()])
            .expect(&found)
            .unwrap_or_default()
    }

    #[pg_test]
    fn no_text_names_a_person_who_left_but_for_what_others_wrote() {
        let space = space("public");
        let (moderator, other) = (member(&space, "owner"), member(&space, "member"));
        let leaver = person();
        run(&format!(
            "UPDATE auth.users SET email = 'grete@quux.example' WHERE id = '{leaver}';
             UPDATE spaces.profiles SET display_name = 'Grete Quux' WHERE id = '{leaver}'"
        ));
        let who = As::Person(&leaver);
        run_as(who, &format!("SELECT spaces.join_space('{space}')"));
        let says = "I am grete  quux, grete@quux.example, +49 151 2345678";
        let post = text_as(
            who,
            &format!(
                r#"INSERT INTO spaces.posts (space_id, post_type, title, body, content)
                   VALUES ('{space}', 'question', 'Grete Quux asks', '{says}', '{{"true": [true, 1, "{says}"]}}') RETURNING id::text"#
            ),
        );
        run_as(
            As::Person(&moderator),
            &format!("UPDATE spaces.posts SET title = 'Grete Quux asks again' WHERE id = '{post}'"),
        );
        for statement in [
            format!("INSERT INTO spaces.answers (question_id, body) VALUES ('{post}', '{says}')"),
            format!("INSERT INTO spaces.comments (post_id, body) VALUES ('{post}', '{says}')"),
            format!("SELECT spaces.send_message('{other}', '{says}')"),
            format!(
                "INSERT INTO spaces.reports (target_type, target_id, reason) VALUES ('profile', '{other}', '{says}')"
            ),
        ] {
            run_as(who, &statement);
        }
        for (target, id) in [
            ("post", post.clone()),
            (
                "message",
                text("SELECT id::text FROM spaces.direct_message_messages"),
            ),
        ] {
            let report = format!(
                "INSERT INTO spaces.reports (target_type, target_id, reason) VALUES ('{target}', '{id}', 'Rude')"
            );
            run_as(As::Person(&other), &report);
        }
        run_as(
            As::Service,
            &format!(
                "INSERT INTO spaces.payout_accounts (profile_id, provider, external_account_id, kyc_metadata)
                 VALUES ('{leaver}', 'acme', 'acct_1', '{{\"name\": \"Grete Quux\"}}')"
            ),
        );
        let identity = "(?i)grete|quux|2345678";
        assert!(!tables_with(identity).is_empty());
        run(&format!("DELETE FROM auth.users WHERE id = '{leaver}'"));
        run("SET CONSTRAINTS ALL IMMEDIATE");
        // The number in evidence may be another person's.
        assert_eq!(tables_with("(?i)grete|quux"), "");
        assert_eq!(tables_with(identity), "report_evidence");
        assert_eq!(
            text(&format!(
                "SELECT title || ': ' || body || content FROM spaces.posts WHERE id = '{post}'"
            )),
            r#"… asks again: I am …, …, …{"true": [true, 1, "I am …, …, …"]}"#
        );
        assert_eq!(
            text("SELECT count(*)::text FROM community_core.verify_audit('spaces.audit_logs')"),
            "0"
        );
    }

    #[pg_test]
    fn a_name_of_one_word_is_erased_where_it_is_a_name() {
        let space = space("public");
        let leaver = member(&space, "member");
        run(&format!(
            "UPDATE spaces.profiles SET display_name = 'Rust' WHERE id = '{leaver}'"
        ));
        let post = post(&space, &leaver);
        run(&format!(
            "UPDATE spaces.posts SET body = 'Rust here: rust on trusty Rusty tools' WHERE id = '{post}';
             DELETE FROM auth.users WHERE id = '{leaver}'"
        ));
        let body = format!("SELECT body FROM spaces.posts WHERE id = '{post}'");
        assert_eq!(text(&body), "… here: rust on trusty Rusty tools");
    }

    #[pg_test]
    fn a_name_as_long_as_a_book_stops_no_report_and_no_deletion() {
        let space = space("public");
        let (author, reader) = (member(&space, "member"), member(&space, "member"));
        let post = post(&space, &author);
        // Such a name is older than its limit.
        run_as(
            As::Owner,
            &format!(
                "SET LOCAL session_replication_role = replica;
                 UPDATE spaces.profiles SET display_name = repeat('ab cd ', 100000) WHERE id = '{author}';
                 SET LOCAL session_replication_role = origin"
            ),
        );
        // Nor do thousands of texts in one post that have the name.
        let verbose = member(&space, "member");
        let texts = super::super::post(&space, &verbose);
        run(&format!(
            "UPDATE spaces.profiles SET display_name = 'Max Moor' WHERE id = '{verbose}';
             UPDATE spaces.posts SET content = jsonb_build_object('texts',
                 (SELECT jsonb_agg('I am Max Moor ' || n) FROM generate_series(1, 20000) n)) WHERE id = '{texts}'"
        ));
        run("SET LOCAL statement_timeout = '10s'");
        for (post, author) in [(post, author), (texts, verbose)] {
            let report = format!(
                "INSERT INTO spaces.reports (target_type, target_id, reason) VALUES ('post', '{post}', 'Rude')"
            );
            assert_eq!(outcome(As::Person(&reader), &report), "1");
            let leave = format!("DELETE FROM auth.users WHERE id = '{author}'");
            assert_eq!(outcome(As::Owner, &leave), "1");
        }
    }

    #[pg_test]
    fn evidence_outlives_its_author_for_a_year_under_a_pseudonym() {
        let (offender, victim) = (person(), person());
        run(&format!(
            "UPDATE spaces.profiles SET display_name = 'Max Moor' WHERE id = '{offender}'"
        ));
        let message = text_as(
            As::Person(&offender),
            &format!(
                "SELECT spaces.send_message('{victim}', 'Max Moor knows where you live')::text"
            ),
        );
        run_as(
            As::Person(&victim),
            &format!(
                "INSERT INTO spaces.reports (target_type, target_id, reason) VALUES ('message', '{message}', 'A threat')"
            ),
        );
        // The offender copies the reported words into the display name. Erasure must still keep them as evidence.
        run_as(
            As::Person(&offender),
            "UPDATE spaces.profiles SET display_name = 'knows where you live' WHERE id = auth.uid()",
        );
        run(&format!("DELETE FROM auth.users WHERE id = '{offender}'"));
        let evidence = "SELECT (content ->> 'body') || (author ~ '^person [0-9a-f]{8}$') FROM spaces.report_evidence";
        assert_eq!(text_as(As::Service, evidence), "… knows where you livetrue");
        let read = "SELECT author FROM spaces.report_evidence";
        assert_eq!(
            outcome(As::Person(&victim), read),
            "0",
            "it is for those who handle the report"
        );
        let due = |at: &str| {
            text(&format!(
                "SELECT rows::text FROM community_core.retention_due(now() + interval '{at}') WHERE table_name = 'spaces.report_evidence'"
            ))
        };
        assert_eq!([due("11 months"), due("13 months")], ["0", "1"]);
    }

    #[pg_test]
    fn the_sign_up_name_leaves_documents_and_descriptions() {
        let place = space("public");
        let author = member(&place, "owner");
        run_as(
            As::Owner,
            &format!(
                "UPDATE auth.users SET raw_user_meta_data = jsonb_build_object('full_name', 'Bob Quill') WHERE id = '{author}'"
            ),
        );
        run_as(
            As::Person(&author),
            &format!(
                "INSERT INTO spaces.posts (space_id, title, content) VALUES ('{place}', 'Hi', jsonb_build_object('text', 'Regards,\nBob Quill'))"
            ),
        );
        run_as(
            As::Person(&author),
            &format!(
                "UPDATE spaces.spaces SET description = 'Run by Bob Quill' WHERE id = '{place}'"
            ),
        );
        run_as(
            As::Person(&author),
            &format!(
                "INSERT INTO spaces.events (space_id, title, description, start_at, end_at) VALUES ('{place}', 'Tea', 'Ask Bob Quill', now(), now() + '1h')"
            ),
        );
        run_as(
            As::Owner,
            &format!("DELETE FROM auth.users WHERE id = '{author}'"),
        );
        assert_eq!(tables_with("(?i)quill"), "audit_logs");
    }

    #[pg_test]
    fn a_threat_chosen_as_a_name_stays_in_the_evidence() {
        let place = space("public");
        let author = member(&place, "member");
        let other = member(&place, "member");
        for (name, body) in [
            ("burn your house", "I will burn your house"),
            ("Die Now", "Die now!"),
        ] {
            let post = post(&place, &author);
            run_as(
                As::Person(&author),
                &format!(
                    "UPDATE spaces.profiles SET display_name = '{name}' WHERE id = auth.uid()"
                ),
            );
            run_as(
                As::Person(&author),
                &format!("UPDATE spaces.posts SET body = '{body}' WHERE id = '{post}'"),
            );
            run_as(
                As::Person(&other),
                &format!(
                    "INSERT INTO spaces.reports (target_type, target_id, reason) VALUES ('post', '{post}', 'Threat')"
                ),
            );
            assert_eq!(
                outcome(
                    As::Owner,
                    &format!(
                        "SELECT FROM spaces.report_evidence WHERE content ->> 'body' = '{body}'"
                    )
                ),
                "1"
            );
        }
    }
}
