//! The access matrix: who may do what with each table, as data in `access_matrix.txt`.

#[pgrx::pg_schema]
mod tests {
    use super::super::{list, people, uuid};
    use crate::claims::support::matrix::Matrix;
    use crate::claims::support::request::As;
    use pgrx::prelude::*;

    const TOPIC: &str = "acce55";

    /// The placeholders of the access matrix: the people, and the owner's rows.
    const NAMES: [&str; 30] = [
        "owner",
        "stranger",
        "staff",
        "unknown",
        "post",
        "deleted_post",
        "unliked_post",
        "deleted_unliked_post",
        "like",
        "deleted_like",
        "reply",
        "deleted_reply",
        "reply_to_deleted",
        "goal",
        "other_goal",
        "new_goal",
        "entry",
        "completed",
        "resource",
        "members_only",
        "draft",
        "future",
        "deleted_resource",
        "download",
        "guest_download",
        "rating",
        "rating_of_deleted",
        "course",
        "action",
        "report",
    ];

    fn matrix(work: impl FnOnce(Matrix)) {
        people(TOPIC, 3);
        let names = NAMES
            .iter()
            .enumerate()
            .map(|(place, name)| (*name, uuid(TOPIC, place + 1)));
        let (owner, stranger, staff) = (uuid(TOPIC, 1), uuid(TOPIC, 2), uuid(TOPIC, 3));
        let staff = format!(
            r#"{{"sub":"{staff}","role":"authenticated","app_metadata":{{"staff":["forum"]}}}}"#
        );
        work(Matrix {
            schema: "forum",
            text: include_str!("access_matrix.txt"),
            names: names.collect(),
            roles: vec![
                ("guest", As::Anonymous),
                ("nameless", As::Claims(r#"{"role":"authenticated"}"#)),
                ("owner", As::Person(&owner)),
                ("stranger", As::Person(&stranger)),
                ("staff", As::Claims(&staff)),
                ("service", As::Service),
            ],
        });
    }

    #[pg_test]
    fn everybody_in_the_forum_may_do_what_the_matrix_says_and_nothing_else() {
        matrix(|matrix| matrix.holds());
    }

    #[pg_test]
    fn every_table_of_the_forum_is_in_the_matrix_with_every_operation() {
        matrix(|matrix| matrix.covers_everything());
    }

    #[pg_test]
    fn only_the_functions_meant_for_them_are_open_to_app_roles() {
        let open = |role: &str| {
            list(&format!(
                "SELECT proname FROM pg_proc WHERE pronamespace = 'forum'::regnamespace
                 AND has_function_privilege('{role}', oid, 'EXECUTE') ORDER BY proname"
            ))
        };
        assert_eq!(
            open("anon"),
            "download_resource is_member is_staff search_forum search_resources"
        );
        let for_everybody_signed_in = "author author author claim_report complete_goal delete_post delete_reply delete_resource \
             download_resource feed is_member is_staff may_read_post pause_goal pin_post resolve_report restore_content resume_goal \
             search_forum search_posts search_resources start_goal with_name";
        let and = |more: &str| {
            let mut names: Vec<_> = for_everybody_signed_in
                .split(' ')
                .chain(more.split(' '))
                .collect();
            names.sort_unstable();
            names.join(" ")
        };
        assert_eq!(
            open("authenticated"),
            and("change_name record_visit unread_posts")
        );
        assert_eq!(open("service_role"), and("refresh_resource_flags"));
    }
}
