//! Claims about front pages, search and what is unread: their order, who sees what, and how much they read.

#[pgrx::pg_schema]
mod tests {
    use super::super::*;
    use pgrx::prelude::*;

    fn written(space: &str, title: &str, score: i32, days_ago: i32) -> String {
        let id = inserted(&format!(
            "INSERT INTO spaces.posts (space_id, title, created_at) VALUES ('{space}', '{title}', now() - interval '{days_ago} days')"
        ));
        run(&format!(
            "SET session_replication_role = replica;
             UPDATE spaces.posts SET score = {score} WHERE id = '{id}';
             RESET session_replication_role"
        ));
        id
    }

    /// The titles of a space's front page, two at a time.
    fn titles(who: As, space: &str, sort: &str) -> String {
        let mut titles = String::new();
        let mut after = "NULL".to_owned();
        loop {
            let page = text_as(
                who,
                &format!(
                    "SELECT string_agg(title, ' ') || '|' || (array_agg(id))[count(*)::int]
                     FROM spaces.front_page('{sort}', '{space}', 2, {after})"
                ),
            );
            let Some((shown, last)) = page.split_once('|') else {
                return titles.trim().to_owned();
            };
            titles += &format!("{shown} ");
            after = format!("'{last}'");
        }
    }

    #[pg_test]
    fn a_front_page_is_sorted_by_time_or_votes_or_both_and_no_post_is_on_two_pages() {
        let space = space("public");
        for (title, score, days_ago) in [
            ("a", 1, 1),
            ("b", 300, 3),
            ("c", 0, 2),
            ("d", 9, 9),
            ("e", 0, 4),
        ] {
            written(&space, title, score, days_ago);
        }
        assert_eq!(titles(As::Anonymous, &space, "newest"), "a c b e d");
        assert_eq!(titles(As::Anonymous, &space, "top"), "b d a e c");
        assert_eq!(titles(As::Anonymous, &space, "hot"), "a b c e d");
        let other = format!("SELECT * FROM spaces.front_page('best', '{space}')");
        assert_eq!(outcome(As::Anonymous, &other), "22023");
    }

    #[pg_test]
    fn a_pinned_post_stands_first_on_the_first_page_alone() {
        let space = space("public");
        let (moderator, member) = (member(&space, "moderator"), member(&space, "member"));
        let old = written(&space, "rules", 0, 100);
        written(&space, "a", 0, 1);
        written(&space, "b", 0, 2);
        written(&space, "c", 0, 3);
        let pin = format!("SELECT spaces.pin_post('{old}')");
        assert_eq!(outcome(As::Person(&member), &pin), "42501");
        run_as(As::Person(&moderator), &pin);
        assert_eq!(titles(As::Anonymous, &space, "newest"), "rules a b c");
        run_as(
            As::Person(&moderator),
            &format!("SELECT spaces.pin_post('{old}', false)"),
        );
        assert_eq!(titles(As::Anonymous, &space, "newest"), "a b c rules");
    }

    #[pg_test]
    fn the_page_of_all_spaces_has_what_the_caller_may_read() {
        let (open, closed) = (space("public"), space("private"));
        let reader = member(&closed, "member");
        run(&format!(
            "INSERT INTO spaces.space_members (space_id, profile_id) VALUES ('{open}', '{reader}')"
        ));
        written(&open, "open", 2_000_000, 0);
        written(&closed, "closed", 2_000_001, 0);
        let first = "SELECT string_agg(title, ' ') FROM spaces.front_page('top', page_size => 9) WHERE score >= 2000000";
        assert_eq!(text_as(As::Person(&reader), first), "closed open");
        assert_eq!(text_as(As::Anonymous, first), "open");
    }

    fn found(who: As, words: &str) -> String {
        text_as(
            who,
            &format!("SELECT string_agg(kind, ' ' ORDER BY kind) FROM spaces.search('{words}')"),
        )
    }

    #[pg_test]
    fn no_words_make_a_search_take_minutes() {
        let space = space("public");
        let author = member(&space, "member");
        let post = post(&space, &author);
        run(&format!(
            "UPDATE spaces.posts SET body = repeat('zz ', 33000) WHERE id = '{post}';
             INSERT INTO forum.community_posts (author_id, content) VALUES ('{author}', repeat('zz ', 33000));
             SET LOCAL statement_timeout = '10s'"
        ));
        for function in ["spaces.search", "forum.search_forum"] {
            for words in [r#"'"' || repeat('zz ', 160)"#, "repeat('zz or ', 3000)"] {
                let search = format!("SELECT FROM {function}({words})");
                assert_eq!(outcome(As::Person(&author), &search), "1", "{search}");
            }
        }
    }

    #[pg_test]
    fn a_comment_with_the_id_of_a_post_does_not_hide_the_post_from_search() {
        let space = space("public");
        let (author, other) = (member(&space, "member"), member(&space, "member"));
        let post = post(&space, &author);
        run(&format!(
            "UPDATE spaces.posts SET body = 'Zirconium' WHERE id = '{post}'"
        ));
        run_as(
            As::Person(&other),
            &format!(
                "INSERT INTO spaces.comments (id, post_id, body) VALUES ('{post}', '{post}', 'Beryllium')"
            ),
        );
        let kinds = ["zirconium", "beryllium"].map(|word| found(As::Person(&other), word));
        assert_eq!(kinds, ["post", "comment"]);
    }

    #[pg_test]
    fn search_finds_posts_answers_and_comments_that_the_caller_may_read() {
        let space = space("restricted");
        let (author, stranger) = (member(&space, "member"), person());
        let question = question(&space, &author);
        answer(&question, &author);
        comment(&question, &author);
        run("UPDATE spaces.posts SET body = 'The zeppelins rise';
             UPDATE spaces.answers SET body = 'A zeppelin has gas';
             UPDATE spaces.comments SET body = 'Zeppelin, not balloon'");
        assert_eq!(
            found(As::Person(&author), "zeppelin"),
            "answer comment post"
        );
        assert_eq!(
            found(As::Person(&author), "zeppelin -balloon"),
            "answer post"
        );
        assert_eq!(found(As::Person(&author), "\"zeppelin has gas\""), "answer");
        assert_eq!(found(As::Person(&stranger), "zeppelin"), "");
        run("UPDATE spaces.posts SET body = 'The kites rise'");
        assert_eq!(
            found(As::Person(&author), "zeppelin"),
            "answer comment",
            "what it says now"
        );
        run("UPDATE spaces.answers SET state = 'removed'; DELETE FROM spaces.comments");
        assert_eq!(found(As::Person(&stranger), "zeppelin"), "");
    }

    #[pg_test]
    fn search_reads_words_in_the_language_of_the_space() {
        let space = space("public");
        let owner = member(&space, "owner");
        written(&space, "In alten Zeppelinhäusern", 0, 0);
        assert_eq!(found(As::Anonymous, "zeppelinhaus"), "");
        run_as(
            As::Person(&owner),
            &format!("UPDATE spaces.spaces SET language = 'german' WHERE id = '{space}'"),
        );
        assert_eq!(found(As::Anonymous, "zeppelinhaus"), "post");
        let other = format!("UPDATE spaces.spaces SET language = 'klingon' WHERE id = '{space}'");
        assert_eq!(outcome(As::Person(&owner), &other), "23514");
    }

    /// 20,000 posts in ten public spaces, loaded without triggers as from a dump; one of the spaces.
    fn loaded() -> String {
        be(As::Owner);
        run("CREATE TEMP TABLE place AS SELECT number, gen_random_uuid() AS id FROM generate_series(0, 9) AS number;
             SET LOCAL session_replication_role = replica;
             INSERT INTO spaces.spaces (id, slug, name) SELECT id, id::text, 'Loaded' FROM place;
             INSERT INTO spaces.posts (space_id, title, body, score, created_at)
             SELECT p.id, 'Everybody ' || n, CASE WHEN n = 5000 THEN 'quagga ' ELSE '' END || repeat('x', 300), n % 1000,
                    now() - n * interval '1 minute'
             FROM generate_series(1, 20000) AS n JOIN place p ON p.number = n % 10;
             SET LOCAL session_replication_role = origin;
             SELECT spaces.refresh_search(id) FROM place;
             ANALYZE spaces.posts, spaces.spaces, spaces_private.search_words");
        text("SELECT id::text FROM place LIMIT 1")
    }

    /// How many pages of tables and indexes a query reads, once its functions are planned.
    fn pages_read(who: As, query: &str) -> i64 {
        be(who);
        run(query);
        let plan = format!("EXPLAIN (ANALYZE, BUFFERS, FORMAT json) {query}");
        let plan = Spi::get_one::<pgrx::Json>(&plan)
            .expect(query)
            .expect("a plan")
            .0;
        be(As::Owner);
        let blocks = |kind: &str| plan[0]["Plan"][kind].as_i64().expect("a number");
        blocks("Shared Hit Blocks") + blocks("Shared Read Blocks")
    }

    #[pg_test]
    fn at_20000_posts_a_page_reads_its_own_posts_by_an_index() {
        let space = loaded();
        let reader = member(&space, "member");
        for sort in ["newest", "top", "hot"] {
            for place in ["NULL".to_owned(), format!("'{space}'")] {
                for who in [As::Anonymous, As::Person(&reader)] {
                    let page = format!("SELECT * FROM spaces.front_page('{sort}', {place})");
                    let read = pages_read(who, &page);
                    assert!(read < 400, "{sort} of {place}: {read} pages");
                }
            }
        }
    }

    #[pg_test]
    fn at_20000_posts_search_reads_a_part_of_them() {
        loaded();
        assert_eq!(found(As::Anonymous, "quagga"), "post");
        for (word, most) in [("quagga", 7000), ("everybody", 4000)] {
            let read = pages_read(
                As::Anonymous,
                &format!("SELECT * FROM spaces.search('{word}')"),
            );
            assert!(read < most, "{word}: {read} pages");
        }
    }

    #[pg_test]
    fn at_20000_posts_what_is_unread_is_counted_by_an_index() {
        let space = loaded();
        let reader = member(&space, "member");
        run(&format!(
            "INSERT INTO spaces.follows (profile_id, space_id, seen_at) VALUES ('{reader}', '{space}', now() - interval '1 hour')"
        ));
        let unread = "SELECT items::text FROM spaces.unread";
        assert_eq!(text_as(As::Person(&reader), unread), "5");
        let read = pages_read(As::Person(&reader), unread);
        assert!(read < 200, "{read} pages");
    }
}
