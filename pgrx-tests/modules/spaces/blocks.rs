//! Claims about people who block others.

#[pgrx::pg_schema]
mod tests {
    use super::super::*;
    use pgrx::prelude::*;

    fn block(blocker: &str, blocked: &str) {
        run_as(
            As::Person(blocker),
            &format!("INSERT INTO spaces.blocks (blocked_id) VALUES ('{blocked}')"),
        );
    }

    #[pg_test]
    fn a_blocked_person_does_not_answer_comment_vote_mention_message_or_invite_the_blocker() {
        let space = space("public");
        let (ada, bob) = (member(&space, "member"), member(&space, "moderator"));
        let (hers, of_another) = (question(&space, &ada), post(&space, &bob));
        let elsewhere = super::super::space("private");
        run(&format!(
            "INSERT INTO spaces.space_members (space_id, profile_id, role) VALUES ('{elsewhere}', '{bob}', 'owner')"
        ));
        let actions = [
            format!("INSERT INTO spaces.answers (question_id, body) VALUES ('{hers}', 'x')"),
            format!("INSERT INTO spaces.comments (post_id, body) VALUES ('{hers}', 'x')"),
            format!("INSERT INTO spaces.votes (post_id, value) VALUES ('{hers}', 1)"),
            format!(
                "INSERT INTO spaces.comments (post_id, body) VALUES ('{of_another}', 'You, <@{ada}>')"
            ),
            format!("SELECT spaces.send_message('{ada}', 'x')"),
            format!("SELECT spaces.invite_member('{elsewhere}', '{ada}')"),
        ];
        for action in &actions {
            assert_eq!(outcome(As::Person(&bob), action), "1", "{action}");
        }
        block(&ada, &bob);
        for action in &actions {
            assert_eq!(outcome(As::Person(&bob), action), "42501", "{action}");
        }
    }

    #[pg_test]
    fn the_blocker_does_not_see_the_blocked_persons_texts_and_others_do() {
        let space = space("public");
        let (ada, bob) = (member(&space, "member"), member(&space, "member"));
        let question = question(&space, &member(&space, "member"));
        let texts = [
            ("posts", post(&space, &bob)),
            ("answers", answer(&question, &bob)),
            ("comments", comment(&question, &bob)),
        ];
        block(&ada, &bob);
        for (table, id) in &texts {
            let read = format!("SELECT id FROM spaces.{table} WHERE id = '{id}'");
            assert_eq!(outcome(As::Person(&ada), &read), "0", "{table}");
            assert_eq!(outcome(As::Anonymous, &read), "1", "{table}");
            assert_eq!(outcome(As::Person(&bob), &read), "1", "{table}");
        }
    }

    #[pg_test]
    fn the_blocker_takes_the_blocked_persons_comments_off_posts_of_the_own() {
        let space = space("public");
        let (ada, bob) = (member(&space, "member"), member(&space, "member"));
        let (hers, another) = (post(&space, &ada), post(&space, &member(&space, "member")));
        let (on_hers, elsewhere) = (comment(&hers, &bob), comment(&another, &bob));
        let delete = |comment: &str| format!("SELECT spaces.delete_comment('{comment}')::text");
        assert_eq!(
            text_as(As::Person(&ada), &delete(&on_hers)),
            "false",
            "not blocked"
        );
        block(&ada, &bob);
        assert_eq!(text_as(As::Person(&ada), &delete(&elsewhere)), "false");
        assert_eq!(text_as(As::Person(&ada), &delete(&on_hers)), "true");
        let restore = format!("SELECT spaces.restore_content('comment', '{on_hers}')::text");
        assert_eq!(
            text_as(As::Person(&bob), &restore),
            "false",
            "it was not his deletion"
        );
    }

    #[pg_test]
    fn nobody_but_the_blocker_learns_of_a_block() {
        let (ada, bob, stranger) = (person(), person(), person());
        block(&ada, &bob);
        for who in [As::Person(&bob), As::Person(&stranger)] {
            assert_eq!(outcome(who, "SELECT blocker_id FROM spaces.blocks"), "0");
            let ask = format!("SELECT spaces.has_blocked('{ada}', '{bob}')");
            assert_eq!(outcome(who, &ask), "42501");
        }
    }

    #[pg_test]
    fn a_blocked_person_cannot_edit_restore_or_reply_but_can_leave() {
        let place = space("public");
        let author = member(&place, "member");
        let other = member(&place, "member");
        let post = post(&place, &author);
        let (kept, deleted) = (comment(&post, &other), comment(&post, &other));
        run_as(
            As::Person(&other),
            &format!("UPDATE spaces.comments SET body = 'me@example.org' WHERE id = '{kept}'"),
        );
        run_as(
            As::Person(&other),
            &format!("SELECT spaces.delete_comment('{deleted}')"),
        );
        run_as(
            As::Person(&author),
            &format!("INSERT INTO spaces.blocks (blocked_id) VALUES ('{other}')"),
        );
        assert_eq!(
            outcome(
                As::Person(&other),
                &format!("UPDATE spaces.comments SET body = 'x' WHERE id = '{kept}'")
            ),
            "42501"
        );
        assert_eq!(
            outcome(
                As::Person(&other),
                &format!("SELECT spaces.restore_content('comment', '{deleted}')")
            ),
            "42501"
        );
        let question = question(&place, &other);
        let answer = answer(&question, &author);
        let parent = inserted(&format!(
            "INSERT INTO spaces.comments (post_id, answer_id, body) VALUES ('{question}', '{answer}', 'x')"
        ));
        assert_eq!(
            outcome(
                As::Person(&other),
                &format!(
                    "INSERT INTO spaces.comments (post_id, parent_id, body) VALUES ('{question}', '{parent}', 'x')"
                )
            ),
            "42501"
        );
        run_as(
            As::Person(&other),
            "RESET ROLE; DELETE FROM auth.users WHERE id = auth.uid()",
        );
    }
}
