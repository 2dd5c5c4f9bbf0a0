//! The access matrix: what each role may do with each table, as data in `access_matrix.txt`.

#[pgrx::pg_schema]
mod tests {
    use super::super::*;
    use crate::claims::modules::linkup::failure;
    use crate::claims::support::matrix::Matrix;
    use pgrx::prelude::*;

    fn matrix(work: impl FnOnce(Matrix)) {
        let space = space("restricted");
        let (owner, party, moderator) = (
            member(&space, "member"),
            member(&space, "member"),
            member(&space, "moderator"),
        );
        let stranger = person();
        let (written, asked) = (post(&space, &owner), question(&space, &owner));
        work(Matrix {
            schema: "spaces",
            text: include_str!("access_matrix.txt"),
            names: vec![
                ("space", space.clone()),
                ("owner", owner.clone()),
                ("party", party.clone()),
                ("stranger", stranger.clone()),
                ("moderator", moderator.clone()),
                ("post", written.clone()),
                ("comment", comment(&written, &owner)),
                ("question", asked.clone()),
                ("answer", answer(&asked, &owner)),
                ("quarantined", post(&space, &owner)),
                ("tag", person()),
                ("synonym", person()),
                ("webhook", person()),
                ("thread", person()),
            ],
            roles: vec![
                ("anon", As::Anonymous),
                ("owner", As::Person(&owner)),
                ("party", As::Person(&party)),
                ("stranger", As::Person(&stranger)),
                ("moderator", As::Person(&moderator)),
                ("service_role", As::Service),
            ],
        });
    }

    #[pg_test]
    fn every_role_may_do_with_every_table_of_spaces_what_the_matrix_says_and_nothing_else() {
        matrix(|matrix| matrix.holds());
    }

    #[pg_test]
    fn a_client_of_spaces_that_sends_whole_rows_may_do_the_same() {
        matrix(|matrix| matrix.holds_for_whole_rows());
    }

    #[pg_test]
    fn a_refused_insert_into_spaces_says_which_rule_refuses_it() {
        matrix(|matrix| matrix.refusals_name_the_rule());
    }

    #[pg_test]
    fn every_table_of_spaces_is_in_the_matrix_with_every_operation() {
        matrix(|matrix| matrix.covers_everything());
    }

    #[pg_test]
    fn an_insert_answers_a_stranger_the_same_whether_a_row_of_a_private_space_is_there_or_not() {
        let hidden = space("private");
        let (owner, friend) = (member(&hidden, "owner"), member(&hidden, "member"));
        let (post, question) = (post(&hidden, &owner), question(&hidden, &owner));
        let answer = answer(&question, &friend);
        let made = |insert: &str| inserted(&format!("INSERT INTO spaces.{insert}"));
        let tag = made(&format!("tags (space_id, name) VALUES ('{hidden}', 'x')"));
        let event = made(&format!(
            "events (space_id, title, start_at, end_at) VALUES ('{hidden}', 'x', now(), now() + interval '1 hour')"
        ));
        let workshop = made(&format!(
            "workshops (space_id, title) VALUES ('{hidden}', 'x')"
        ));
        let assignment = made(&format!(
            "assignments (workshop_id, title) VALUES ('{workshop}', 'x')"
        ));
        let thread = made(&format!(
            "direct_messages (initiator_id, recipient_id) VALUES ('{owner}', '{friend}')"
        ));
        run(&format!(
            "UPDATE spaces.events SET status = 'published'; UPDATE spaces.workshops SET status = 'published';
             UPDATE spaces.questions SET closed_at = now(), close_reason = 'secret' WHERE post_id = '{question}';
             UPDATE spaces.posts SET locked_at = now() WHERE id = '{post}';
             INSERT INTO spaces.blocks (blocker_id, blocked_id) VALUES ('{owner}', '{friend}')"
        ));
        let (stranger, nothing) = (person(), person());
        for (id, insert) in [
            (&hidden, "posts (space_id, title) VALUES ({id}, 'x')"),
            (&hidden, "tags (space_id, name) VALUES ({id}, 'y')"),
            (
                &hidden,
                "space_rules (space_id, type, value, position) VALUES ({id}, 'rule', '1', 1)",
            ),
            (
                &hidden,
                "events (space_id, title, start_at, end_at) VALUES ({id}, 'x', now(), now() + interval '1 hour')",
            ),
            (
                &hidden,
                "webhooks (space_id, target_url, secret) VALUES ({id}, 'https://a.example', repeat('s', 32))",
            ),
            (&hidden, "follows (space_id) VALUES ({id})"),
            (
                &hidden,
                "reports (target_type, target_id, reason) VALUES ('space', {id}, 'x')",
            ),
            (
                &hidden,
                "donations (target_type, target_id, amount, currency) VALUES ('space', {id}, 1, 'EUR')",
            ),
            (
                &hidden,
                "materials (owner_type, owner_id, title, storage_path) VALUES ('space', {id}, 'x', 'x')",
            ),
            (
                &hidden,
                "notification_preferences (space_id, content_type, channel, preference) VALUES ({id}, 'x', 'push', 'off')",
            ),
            (&question, "answers (question_id, body) VALUES ({id}, 'x')"),
            (
                &question,
                "bounties (target_type, target_id, amount, currency, expires_at) VALUES ('question', {id}, 1, 'EUR', now() + interval '1 day')",
            ),
            (&post, "comments (post_id, body) VALUES ({id}, 'x')"),
            (&post, "votes (post_id, value) VALUES ({id}, 1)"),
            (&post, "follows (post_id) VALUES ({id})"),
            (&post, "post_tags (post_id, tag_id) VALUES ({id}, {id})"),
            (&answer, "votes (answer_id, value) VALUES ({id}, 1)"),
            (
                &answer,
                "reports (target_type, target_id, reason) VALUES ('answer', {id}, 'x')",
            ),
            (&tag, "follows (tag_id) VALUES ({id})"),
            (&tag, "topic_pages (tag_id) VALUES ({id})"),
            (
                &tag,
                "tag_synonyms (tag_id, synonym_tag_id) VALUES ({id}, gen_random_uuid())",
            ),
            (
                &event,
                "event_ticket_types (event_id, name) VALUES ({id}, 'x')",
            ),
            (
                &event,
                "reports (target_type, target_id, reason) VALUES ('event', {id}, 'x')",
            ),
            (
                &workshop,
                "workshop_enrollments (workshop_id) VALUES ({id})",
            ),
            (
                &workshop,
                "assignments (workshop_id, title) VALUES ({id}, 'x')",
            ),
            (
                &assignment,
                "assignment_submissions (assignment_id, submission_url) VALUES ({id}, 'x')",
            ),
            (
                &thread,
                "direct_message_messages (thread_id, body) VALUES ({id}, 'x')",
            ),
        ] {
            let said = |id: &str| {
                let insert = format!(
                    "INSERT INTO spaces.{}",
                    insert.replace("{id}", &format!("'{id}'"))
                );
                let (state, message) = failure(As::Person(&stranger), &insert);
                assert!(id == hidden || !message.contains(&hidden), "{message}");
                (state, message.replace(id, "…"))
            };
            assert_eq!(said(id), said(&nothing), "{insert}");
        }
    }

    #[pg_test]
    fn no_error_tells_a_stranger_what_there_is_in_a_private_space() {
        let space = space("private");
        let author = member(&space, "member");
        let (post, stranger, nothing) = (post(&space, &author), person(), person());
        let comment = comment(&post, &author);
        let tag = inserted(&format!(
            "INSERT INTO spaces.tags (space_id, name) VALUES ('{space}', 'x')"
        ));
        for (call, id) in [
            ("move_comment({id}, NULL)", &comment),
            ("merge_tags({id}, {id})", &tag),
            ("sanction_content('post', {id}, 'removal', 'x')", &post),
            (
                "sanction_content('comment', {id}, 'removal', 'x')",
                &comment,
            ),
            ("close_question({id}, 'x')", &post),
            ("appeal_sanction({id}, 'x')", &post),
        ] {
            let said = |id: &str| {
                let (state, message) = failure(
                    As::Person(&stranger),
                    &format!("SELECT spaces.{}", call.replace("{id}", &format!("'{id}'"))),
                );
                assert!(!message.contains(&space), "{message}");
                (state, message.replace(id, "…"))
            };
            assert_eq!(said(id), said(&nothing), "{call}");
        }
    }
}
