//! Unread posts, search, and the undoing of deletions.

#[pgrx::pg_schema]
mod tests {
    use super::super::{
        as_guest, as_owner, as_person, as_staff, list, people, run, sqlstate, text, uuid,
    };
    use pgrx::prelude::*;

    /// A post or reply, written `hours` ago.
    fn write(table: &str, columns: &str, values: &str, hours: u32) -> String {
        crate::claims::support::request::text(&format!(
            "INSERT INTO forum.{table} ({columns}, created_at) VALUES ({values}, now() - interval '{hours} hours') RETURNING id::text"
        ))
    }

    #[pg_test]
    fn a_reader_sees_what_others_wrote_since_the_last_visit() {
        people("f1", 2);
        let (reader, writer) = (uuid("f1", 1), uuid("f1", 2));
        let old = write(
            "community_posts",
            "author_id, title, content",
            &format!("'{writer}', 'old', 'x'"),
            9,
        );
        write(
            "community_posts",
            "author_id, title, content",
            &format!("'{writer}', 'new', 'x'"),
            2,
        );
        write(
            "community_posts",
            "author_id, title, content",
            &format!("'{reader}', 'own', 'x'"),
            1,
        );
        let unread = || {
            as_person(&reader);
            let titles = list(&format!(
                "SELECT title FROM forum.unread_posts(100) WHERE author_id::text LIKE '{}%'",
                &writer[..8]
            ));
            as_owner();
            titles
        };
        assert_eq!(unread(), "new old", "everything, before the first visit");
        run(&format!(
            "INSERT INTO forum.last_visits VALUES ('{reader}', now() - interval '5 hours')"
        ));
        assert_eq!(unread(), "new");
        write(
            "community_post_replies",
            "post_id, author_id, content",
            &format!("'{old}', '{writer}', 'x'"),
            1,
        );
        assert_eq!(unread(), "old new", "a new reply makes a post unread again");
        as_person(&reader);
        run("SELECT forum.record_visit()");
        assert_eq!(unread(), "");
    }

    #[pg_test]
    fn one_search_finds_posts_replies_and_resources() {
        people("f2", 1);
        let me = uuid("f2", 1);
        let post = write(
            "community_posts",
            "author_id, title, content",
            &format!("'{me}', 'Okapis', 'x'"),
            3,
        );
        write(
            "community_post_replies",
            "post_id, author_id, content",
            &format!("'{post}', '{me}', 'I saw an okapi'"),
            2,
        );
        run("INSERT INTO forum.community_resources (title, description, type, category, format, published_at)
             VALUES ('Okapi kit', 'x', 'tool', 'business', 'ZIP', now())");
        let found = "SELECT target_type || ' ' || coalesce(title, '') FROM forum.search_forum('okapi') ORDER BY 1";
        as_person(&me);
        assert_eq!(list(found), "post Okapis reply Okapis resource Okapi kit");
        as_guest();
        assert_eq!(list(found), "resource Okapi kit");
        as_owner();
        run(&format!(
            "UPDATE forum.community_posts SET deleted_at = now() WHERE id = '{post}'"
        ));
        as_person(&me);
        assert_eq!(
            list(found),
            "resource Okapi kit",
            "a reply goes with its post"
        );
    }

    #[pg_test]
    fn an_author_takes_back_the_own_deletion_for_a_day() {
        people("f3", 2);
        let (author, staff) = (uuid("f3", 1), uuid("f3", 2));
        let post = write(
            "community_posts",
            "author_id, content",
            &format!("'{author}', 'x'"),
            1,
        );
        let restore = format!("SELECT forum.restore_content('post', '{post}')");
        as_person(&author);
        assert_eq!(text(&format!("SELECT forum.delete_post('{post}')")), "true");
        assert_eq!(text(&restore), "true");
        run(&format!("SELECT forum.delete_post('{post}')"));
        as_owner();
        run(&format!(
            "UPDATE forum.community_posts SET deleted_at = now() - interval '25 hours' WHERE id = '{post}'"
        ));
        as_person(&author);
        assert_eq!(sqlstate(&restore), "42501");
        as_staff(&staff);
        let deleted = format!(
            "SELECT count(*) FROM forum.community_posts WHERE id = '{post}' AND deleted_at IS NOT NULL"
        );
        assert_eq!(text(&deleted), "1", "staff sees what it may restore");
        assert_eq!(text(&restore), "true");
        assert_eq!(
            sqlstate("SELECT forum.restore_content('like', gen_random_uuid())"),
            "22023"
        );
        // An author who deletes first does not escape the staff.
        let delete = format!("SELECT forum.delete_post('{post}')");
        as_person(&author);
        run(&delete);
        as_staff(&staff);
        assert_eq!(text(&delete), "false");
        as_person(&author);
        assert_eq!(sqlstate(&restore), "42501");
    }

    #[pg_test]
    fn other_readers_are_told_of_deleted_content_by_a_row_that_they_may_read() {
        people("f4", 2);
        let post = write(
            "community_posts",
            "author_id, content",
            &format!("'{}', 'x'", uuid("f4", 1)),
            1,
        );
        let told = || {
            as_person(&uuid("f4", 2));
            let told = text(&format!(
                "SELECT target_type FROM forum.removed_content WHERE target_id = '{post}'"
            ));
            as_owner();
            told
        };
        as_person(&uuid("f4", 1));
        run(&format!("SELECT forum.delete_post('{post}')"));
        assert_eq!(told(), "post");
        as_person(&uuid("f4", 1));
        run(&format!("SELECT forum.restore_content('post', '{post}')"));
        assert_eq!(told(), "");
    }
}
