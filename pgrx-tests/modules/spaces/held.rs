//! Claims about content that is held for review or hidden by a sanction.

#[pgrx::pg_schema]
mod tests {
    use super::super::*;
    use pgrx::prelude::*;

    #[pg_test]
    fn automod_reports_only_a_stored_post_and_keeps_its_text() {
        let place = space("public");
        let author = member(&place, "member");
        run_as(
            As::Owner,
            &format!(
                "INSERT INTO spaces.automod_rules (space_id, rule_type, config) VALUES ('{place}', 'first_post', jsonb_build_object('action', 'hold'))"
            ),
        );
        let secret = post(&space("private"), &person());
        run_as(
            As::Person(&author),
            &format!(
                "INSERT INTO spaces.posts (id, space_id, title) VALUES ('{secret}', '{place}', 'x') ON CONFLICT DO NOTHING"
            ),
        );
        assert_eq!(
            outcome(
                As::Owner,
                &format!("SELECT FROM spaces.reports WHERE target_id = '{secret}'")
            ),
            "0"
        );
        let post = post(&place, &author);
        assert_eq!(
            text_as(
                As::Owner,
                &format!(
                    "SELECT e.content ->> 'body' FROM spaces.report_evidence e JOIN spaces.reports r ON r.id = e.report_id WHERE r.target_id = '{post}'"
                )
            ),
            "What it says"
        );
    }

    #[pg_test]
    fn deleting_and_restoring_escapes_no_review_and_no_removal() {
        let place = space("public");
        let author = member(&place, "member");
        run_as(
            As::Owner,
            &format!(
                "INSERT INTO spaces.automod_rules (space_id, rule_type, config) VALUES ('{place}', 'first_post', jsonb_build_object('action', 'hold'))"
            ),
        );
        let post = post(&place, &author);
        run_as(
            As::Person(&author),
            &format!("SELECT spaces.delete_post('{post}')"),
        );
        run_as(
            As::Person(&author),
            &format!("SELECT spaces.restore_content('post', '{post}')"),
        );
        assert_eq!(
            text_as(
                As::Owner,
                &format!("SELECT state FROM spaces.posts WHERE id = '{post}'")
            ),
            "held"
        );
        run_as(
            As::Person(&author),
            &format!("SELECT spaces.delete_post('{post}')"),
        );
        run_as(
            As::Service,
            &format!(
                "SELECT spaces.resolve_report(id, 'upheld') FROM spaces.reports WHERE target_id = '{post}'"
            ),
        );
        run_as(
            As::Person(&author),
            &format!("SELECT spaces.restore_content('post', '{post}')"),
        );
        assert_eq!(
            text_as(
                As::Owner,
                &format!("SELECT state FROM spaces.posts WHERE id = '{post}'")
            ),
            "removed"
        );
    }

    #[pg_test]
    fn followers_of_a_tag_hear_of_an_approved_post() {
        let place = space("public");
        let author = member(&place, "member");
        let other = member(&place, "member");
        run_as(
            As::Owner,
            &format!(
                "INSERT INTO spaces.automod_rules (space_id, rule_type, config) VALUES ('{place}', 'first_post', jsonb_build_object('action', 'hold'))"
            ),
        );
        let post = post(&place, &author);
        let tag = inserted(&format!(
            "INSERT INTO spaces.tags (space_id, name) VALUES ('{place}', 'rose')"
        ));
        run_as(
            As::Person(&other),
            &format!("INSERT INTO spaces.follows (tag_id) VALUES ('{tag}')"),
        );
        run_as(
            As::Person(&author),
            &format!("INSERT INTO spaces.post_tags (post_id, tag_id) VALUES ('{post}', '{tag}')"),
        );
        run_as(
            As::Service,
            &format!(
                "SELECT spaces.resolve_report(id, 'dismissed') FROM spaces.reports WHERE target_id = '{post}'"
            ),
        );
        assert_eq!(
            outcome(
                As::Person(&other),
                "SELECT FROM spaces.notifications WHERE type = 'tag.post' AND channel = 'in_app'"
            ),
            "1"
        );
    }

    #[pg_test]
    fn an_edit_by_upsert_passes_the_rate_limit() {
        let place = space("public");
        let author = member(&place, "member");
        let post = post(&place, &author);
        run_as(
            As::Owner,
            &format!(
                "INSERT INTO spaces.automod_rules (space_id, rule_type, config) VALUES ('{place}', 'rate_limit', jsonb_build_object('count', 1, 'seconds', 60))"
            ),
        );
        assert_eq!(
            outcome(
                As::Person(&author),
                &format!(
                    "INSERT INTO spaces.posts (id, space_id, title) VALUES ('{post}', '{place}', 'x') ON CONFLICT (id) DO UPDATE SET title = 'x'"
                )
            ),
            "1"
        );
        assert_eq!(
            outcome(
                As::Person(&author),
                &format!("INSERT INTO spaces.posts (space_id, title) VALUES ('{place}', 'x')")
            ),
            "23514"
        );
    }

    #[pg_test]
    fn an_expired_quarantine_allows_replies_votes_and_edits() {
        let place = space("public");
        let author = member(&place, "member");
        let other = member(&place, "member");
        let post = question(&place, &author);
        run_as(
            As::Owner,
            &format!(
                "UPDATE spaces.posts SET state = 'quarantined', hidden_until = now() WHERE id = '{post}'"
            ),
        );
        assert_eq!(
            outcome(
                As::Person(&other),
                &format!("INSERT INTO spaces.comments (post_id, body) VALUES ('{post}', 'x')")
            ),
            "1"
        );
        assert_eq!(
            outcome(
                As::Person(&other),
                &format!("INSERT INTO spaces.answers (question_id, body) VALUES ('{post}', 'x')")
            ),
            "1"
        );
        assert_eq!(
            outcome(
                As::Person(&other),
                &format!("INSERT INTO spaces.votes (post_id, value) VALUES ('{post}', 1)")
            ),
            "1"
        );
        assert_eq!(
            outcome(
                As::Person(&author),
                &format!("UPDATE spaces.posts SET title = 'x' WHERE id = '{post}'")
            ),
            "1"
        );
    }

    #[pg_test]
    fn a_hidden_comment_without_a_visible_reply_leaves_no_trace() {
        let place = space("public");
        let author = member(&place, "member");
        let other = member(&place, "member");
        let post = post(&place, &author);
        let hidden = comment(&post, &other);
        run_as(
            As::Service,
            &format!("SELECT spaces.sanction('{other}', 'shadow_ban', 'Spam', '{place}')"),
        );
        run_as(
            As::Person(&other),
            &format!(
                "INSERT INTO spaces.comments (post_id, parent_id, body) VALUES ('{post}', '{hidden}', 'x')"
            ),
        );
        assert_eq!(
            outcome(
                As::Person(&author),
                &format!("SELECT FROM spaces.answered_comments('{post}')")
            ),
            "0"
        );
    }
}
