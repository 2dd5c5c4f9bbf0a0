//! Reports, and the cases that staff makes of them.

#[pgrx::pg_schema]
mod tests {
    use super::super::{
        as_owner, as_person, as_staff, list, message, people, run, sqlstate, text, uuid,
    };
    use pgrx::prelude::*;

    /// A post by person 1, reported by persons 2 and 3. Returns its id.
    fn reported_post(topic: &str) -> String {
        people(topic, 5);
        let post = crate::claims::support::request::text(&format!(
            "INSERT INTO forum.community_posts (author_id, content) VALUES ('{}', 'a threat') RETURNING id::text",
            uuid(topic, 1)
        ));
        for reporter in [2, 3] {
            as_person(&uuid(topic, reporter));
            run(&format!(
                "INSERT INTO forum.reports (target_type, target_id, reason) VALUES ('post', '{post}', 'Reason {reporter}')"
            ));
        }
        as_owner();
        post
    }

    fn a_report(post: &str) -> String {
        text(&format!(
            "SELECT id FROM forum.reports WHERE target_id = '{post}' ORDER BY reason LIMIT 1"
        ))
    }

    #[pg_test]
    fn all_reports_of_one_post_are_one_case_and_end_together() {
        let post = reported_post("e1");
        let report = a_report(&post);
        let case = format!(
            "SELECT reports || ' ' || array_to_string(reasons, ', ') FROM forum.report_cases WHERE target_id = '{post}'"
        );
        as_staff(&uuid("e1", 4));
        assert_eq!(text(&case), "2 Reason 2, Reason 3");
        run(&format!("SELECT forum.claim_report('{report}')"));
        as_staff(&uuid("e1", 5));
        let claim = format!("SELECT forum.claim_report('{report}')");
        assert_eq!(
            message(&claim),
            format!("report {report} is claimed by {}", uuid("e1", 4))
        );
        run(&format!(
            "SELECT forum.resolve_report('{report}', 'upheld', 'Thank you')"
        ));
        assert_eq!(text(&case), "");
        assert_eq!(
            sqlstate(&format!(
                "SELECT forum.resolve_report('{report}', 'dismissed')"
            )),
            "23514"
        );
        as_person(&uuid("e1", 3));
        let told = format!(
            "SELECT status || ' ' || resolution_notes FROM forum.reports WHERE target_id = '{post}'"
        );
        assert_eq!(
            list(&told),
            "upheld Thank you",
            "a reporter reads the own report and how it ended"
        );
    }

    #[pg_test]
    fn a_case_is_not_for_the_person_whom_it_is_about() {
        let post = reported_post("e2");
        let report = a_report(&post);
        as_staff(&uuid("e2", 1));
        assert_eq!(
            text(&format!(
                "SELECT count(*) FROM forum.reports WHERE target_id = '{post}'"
            )),
            "0"
        );
        assert_eq!(
            text(&format!(
                "SELECT count(*) FROM forum.report_evidence WHERE report_id = '{report}'"
            )),
            "0"
        );
        assert_eq!(
            sqlstate(&format!(
                "SELECT forum.resolve_report('{report}', 'dismissed')"
            )),
            "42501"
        );
    }

    #[pg_test]
    fn evidence_outlives_the_post_and_the_account_of_its_author() {
        let post = reported_post("e3");
        let report = a_report(&post);
        run(&format!(
            "DELETE FROM auth.users WHERE id = '{}'",
            uuid("e3", 1)
        ));
        as_staff(&uuid("e3", 4));
        let evidence = format!(
            "SELECT (author LIKE 'person %') || ' ' || (content ->> 'content') FROM forum.report_evidence WHERE report_id = '{report}'"
        );
        assert_eq!(text(&evidence), "true a threat");
        as_owner();
        run(&format!(
            "DELETE FROM auth.users WHERE id = '{}'",
            uuid("e3", 2)
        ));
        let reasons =
            format!("SELECT reason FROM forum.reports WHERE target_id = '{post}' ORDER BY reason");
        assert_eq!(list(&reasons), "Reason 3 The reporter has left.");
        as_staff(&uuid("e3", 4));
        run(&format!(
            "SELECT forum.resolve_report('{report}', 'upheld')"
        ));
    }

    #[pg_test]
    fn what_a_person_cannot_read_is_reported_like_what_does_not_exist() {
        let post = reported_post("e4");
        run(&format!(
            "UPDATE forum.community_posts SET deleted_at = now() WHERE id = '{post}'"
        ));
        as_person(&uuid("e4", 4));
        for id in [post, uuid("e4", 99)] {
            let report = format!(
                "INSERT INTO forum.reports (target_type, target_id, reason) VALUES ('post', '{id}', 'x')"
            );
            assert_eq!(
                message(&report),
                format!("there is no post {id} that you can read")
            );
        }
    }
}
