//! Claims about cases, which are all reports of one thing, and about what else moderators do.

#[pgrx::pg_schema]
mod tests {
    use super::super::moderation::{staff, state, text_as_staff};
    use super::super::*;
    use pgrx::prelude::*;

    fn report(reporter: &str, target_type: &str, id: &str) {
        run_as(
            As::Person(reporter),
            &format!(
                "INSERT INTO spaces.reports (target_type, target_id, reason) VALUES ('{target_type}', '{id}', 'Spam')"
            ),
        );
    }

    fn told(person: &str, kind: &str) -> String {
        be(As::Owner);
        text(&format!(
            "SELECT count(*)::text FROM spaces.notifications WHERE profile_id = '{person}' AND type = '{kind}' AND channel = 'in_app'"
        ))
    }

    #[pg_test]
    fn all_reports_of_one_thing_are_one_case_and_close_together() {
        let space = space("public");
        let (moderator, author) = (member(&space, "moderator"), member(&space, "member"));
        let (post, reporters) = (post(&space, &author), [person(), person()]);
        for reporter in &reporters {
            report(reporter, "post", &post);
        }
        assert_eq!(told(&moderator, "report.created"), "1", "once for a case");
        let cases = "SELECT string_agg(reports::text, ' ') FROM spaces.report_cases";
        assert_eq!(text_as(As::Person(&moderator), cases), "2");
        run_as(
            As::Person(&moderator),
            "SELECT spaces.resolve_report(report_id, 'upheld') FROM spaces.report_cases",
        );
        assert_eq!(text_as(As::Person(&moderator), cases), "");
        assert_eq!(
            reporters
                .each_ref()
                .map(|reporter| told(reporter, "report.resolved")),
            ["1", "1"]
        );
    }

    #[pg_test]
    fn people_events_and_spaces_are_reported_to_those_who_decide_about_them() {
        let space = space("public");
        let (moderator, accused, reporter) = (
            member(&space, "moderator"),
            member(&space, "member"),
            person(),
        );
        let event = inserted(&format!(
            "INSERT INTO spaces.events (space_id, title, start_at, end_at, status)
             VALUES ('{space}', 'A talk', now(), now() + interval '1 hour', 'draft')"
        ));
        run_as(
            As::Person(&moderator),
            &format!("SELECT spaces.publish_event('{event}')"),
        );
        report(&reporter, "event", &event);
        report(&reporter, "space", &space);
        run_as(
            As::Person(&reporter),
            &format!(
                "INSERT INTO spaces.reports (space_id, target_type, target_id, reason) VALUES ('{space}', 'profile', '{accused}', 'A rude name')"
            ),
        );
        report(&moderator, "profile", &accused);
        let cases = "SELECT string_agg(target_type, ' ' ORDER BY target_type) FROM spaces.report_cases WHERE report_id NOT IN
                     (SELECT id FROM spaces.reports WHERE reporter_id = auth.uid())";
        assert_eq!(text_as(As::Person(&moderator), cases), "event profile");
        assert_eq!(
            text_as(As::Person(&accused), cases),
            "",
            "not to the accused"
        );
        assert_eq!(
            text_as_staff(&person(), cases),
            "event profile profile space"
        );
    }

    #[pg_test]
    fn staff_logs_what_changes_no_row_and_others_log_nothing() {
        let space = space("public");
        let (moderator, member) = (member(&space, "moderator"), member(&space, "member"));
        let log =
            format!("SELECT spaces.log_staff_action('export', 'member', space_id => '{space}')");
        assert_eq!(outcome(As::Person(&member), &log), "42501");
        run_as(As::Person(&moderator), &log);
        let of_the_site = "SELECT spaces.log_staff_action('read', 'message')";
        assert_eq!(outcome(As::Person(&moderator), of_the_site), "42501");
        staff(&moderator);
        run(of_the_site);
        be(As::Owner);
        assert_eq!(
            text("SELECT string_agg(concat_ws(' ', actor_role, action, entity_type), ', ' ORDER BY id) FROM spaces.audit_logs
                  WHERE action IN ('read', 'export')"),
            "moderator export member, staff read message"
        );
    }

    #[pg_test]
    fn below_a_locked_post_moderators_alone_write() {
        let space = space("public");
        let (moderator, member) = (member(&space, "moderator"), member(&space, "member"));
        let question = question(&space, &member);
        let write = [
            format!("INSERT INTO spaces.comments (post_id, body) VALUES ('{question}', 'x')"),
            format!("INSERT INTO spaces.answers (question_id, body) VALUES ('{question}', 'x')"),
        ];
        let lock = |locked| format!("SELECT spaces.lock_thread('{question}', {locked})");
        assert_eq!(outcome(As::Person(&member), &lock(true)), "42501");
        for (locked, outcomes) in [(true, ["42501", "1"]), (false, ["1", "1"])] {
            run_as(As::Person(&moderator), &lock(locked));
            for write in &write {
                assert_eq!(
                    [&member, &moderator].map(|who| outcome(As::Person(who), write)),
                    outcomes,
                    "{write}"
                );
            }
        }
    }

    #[pg_test]
    fn authors_take_their_own_deletion_back_for_a_day_and_no_sanction_with_it() {
        let space = space("public");
        let (moderator, author) = (member(&space, "moderator"), member(&space, "member"));
        let [undone, late, removed] = [1, 2, 3].map(|_| post(&space, &author));
        run_as(
            As::Person(&moderator),
            &format!("SELECT spaces.sanction_content('post', '{removed}', 'removal', 'Spam')"),
        );
        let restore = |id: &str| format!("SELECT spaces.restore_content('post', '{id}')::text");
        for id in [&undone, &late, &removed] {
            assert_eq!(
                text_as(As::Person(&author), &restore(id)),
                "false",
                "not deleted"
            );
            run_as(
                As::Person(&author),
                &format!("SELECT spaces.delete_post('{id}')"),
            );
            assert_eq!(
                text_as(As::Person(&moderator), &restore(id)),
                "false",
                "another's"
            );
        }
        run(&format!(
            "UPDATE spaces.posts SET deleted_at = now() - interval '25 hours' WHERE id = '{late}'"
        ));
        assert_eq!(
            [&undone, &late, &removed].map(|id| text_as(As::Person(&author), &restore(id))),
            ["true", "false", "true"]
        );
        assert_eq!(
            [&undone, &late, &removed].map(|id| state("posts", id)),
            ["published", "deleted", "removed"]
        );
    }

    #[pg_test]
    fn moderators_hear_of_a_person_who_has_a_case_with_site_staff() {
        let place = space("public");
        let author = member(&place, "member");
        let other = member(&place, "member");
        let (moderator, stranger) = (member(&place, "owner"), person());
        run_as(
            As::Person(&stranger),
            &format!(
                "INSERT INTO spaces.reports (target_type, target_id, reason) VALUES ('profile', '{author}', 'Rude')"
            ),
        );
        run_as(
            As::Person(&other),
            &format!(
                "INSERT INTO spaces.reports (space_id, target_type, target_id, reason) VALUES ('{place}', 'profile', '{author}', 'Rude')"
            ),
        );
        assert_eq!(
            outcome(
                As::Person(&moderator),
                "SELECT FROM spaces.notifications WHERE type = 'report.created' AND channel = 'in_app'"
            ),
            "1"
        );
    }
}
