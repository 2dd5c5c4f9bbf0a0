//! Claims about following: who is told of what, and what is unread.

#[pgrx::pg_schema]
mod tests {
    use super::super::*;
    use pgrx::prelude::*;

    fn follow(person: &str, column: &str, id: &str) -> String {
        text_as(
            As::Person(person),
            &format!("INSERT INTO spaces.follows ({column}) VALUES ('{id}') RETURNING id::text"),
        )
    }

    /// The types of what a person was told in the application.
    #[pg_test]
    fn followers_of_a_space_a_tag_or_a_question_are_told_once_of_what_is_new_there() {
        let space = space("public");
        let (author, of_space, of_tag, of_post) =
            (member(&space, "owner"), person(), person(), person());
        let tag = inserted(&format!(
            "INSERT INTO spaces.tags (space_id, name) VALUES ('{space}', 'bees')"
        ));
        let question = question(&space, &author);
        follow(&of_space, "space_id", &space);
        follow(&of_space, "tag_id", &tag);
        follow(&of_tag, "tag_id", &tag);
        follow(&of_post, "post_id", &question);
        let post = post(&space, &author);
        run(&format!(
            "INSERT INTO spaces.post_tags (post_id, tag_id) VALUES ('{post}', '{tag}')"
        ));
        answer(&question, &author);
        comment(&question, &author);
        assert_eq!(told(&of_space), "space.post");
        assert_eq!(told(&of_tag), "tag.post");
        assert_eq!(told(&of_post), "question.answer post.comment");
        assert_eq!(told(&author), "", "of nothing of one's own");
    }

    #[pg_test]
    fn followers_are_told_as_their_preferences_say() {
        let space = space("public");
        let (author, follower) = (member(&space, "member"), person());
        follow(&follower, "space_id", &space);
        run_as(
            As::Person(&follower),
            "INSERT INTO spaces.notification_preferences (content_type, channel, preference) VALUES ('space.post', 'in_app', 'off')",
        );
        post(&space, &author);
        assert_eq!(told(&follower), "");
    }

    #[pg_test]
    fn unread_is_what_others_wrote_since_the_last_visit() {
        let space = space("public");
        let (author, follower) = (member(&space, "member"), member(&space, "member"));
        let question = question(&space, &author);
        let whole = follow(&follower, "space_id", &space);
        follow(&follower, "post_id", &question);
        run("UPDATE spaces.follows SET seen_at = now() - interval '1 hour'");
        answer(&question, &author);
        answer(&question, &follower);
        comment(&question, &author);
        post(&space, &follower);
        let unread =
            "SELECT string_agg(items::text, ' ' ORDER BY post_id NULLS FIRST) FROM spaces.unread";
        assert_eq!(text_as(As::Person(&follower), unread), "1 2");
        run_as(
            As::Person(&follower),
            &format!("SELECT spaces.mark_seen('{whole}')"),
        );
        assert_eq!(text_as(As::Person(&follower), unread), "0 2");
        run_as(As::Person(&follower), "SELECT spaces.mark_seen()");
        assert_eq!(text_as(As::Person(&follower), unread), "0 0");
    }

    #[pg_test]
    fn what_one_cannot_read_is_not_followed_and_following_tells_nothing_of_it() {
        let space = space("private");
        let (author, stranger) = (member(&space, "member"), person());
        let post = post(&space, &author);
        for (column, id) in [
            ("space_id", &space),
            ("post_id", &post),
            ("post_id", &stranger),
        ] {
            let insert = format!("INSERT INTO spaces.follows ({column}) VALUES ('{id}')");
            assert_eq!(outcome(As::Person(&stranger), &insert), "23503", "{column}");
        }
    }
}
