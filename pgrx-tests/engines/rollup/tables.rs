//! Tables as applications define them: names with capital letters, types of extensions, trees, copies, migrations.

#[pgrx::pg_schema]
mod tests {
    use crate::claims::engines::rollup::{likes, no_differences, posts_and_likes, run, text};
    use pgrx::prelude::*;

    #[pg_test]
    fn a_copied_parent_starts_with_its_own_children() {
        posts_and_likes();
        run("INSERT INTO s.posts SELECT id + 10, likes FROM s.posts WHERE id = 1");
        assert_eq!(likes(), "2 1 0 0 0");
        run("INSERT INTO s.likes (post_id) VALUES (11)");
        assert_eq!(likes(), "2 1 0 0 1");
        run(
            "INSERT INTO s.posts VALUES (1, 7), (12, 7) ON CONFLICT (id) DO UPDATE SET id = 20, likes = 9",
        );
        assert_eq!(likes(), "1 0 0 1 0 2");
    }

    /// PostgreSQL fires triggers in the order of their names, in which capital letters come first.
    /// The CHECK holds at each moment, also before the last trigger has run.
    #[pg_test]
    fn a_parent_changes_its_key_whatever_the_tables_and_triggers_are_called() {
        for (parent, child) in [("Forum", "Topic"), ("forum", "Topic"), ("AAA", "aaa")] {
            run(&format!(
                "CREATE SCHEMA s;
                 CREATE TABLE s.\"{parent}\" (id text PRIMARY KEY, topics int NOT NULL DEFAULT 0 CHECK (topics < 3), rating numeric);
                 CREATE TABLE s.\"{child}\" (id int PRIMARY KEY, stars int,
                     forum text REFERENCES s.\"{parent}\" ON UPDATE CASCADE);
                 SELECT community_core.create_counter('s.\"{child}\"', 'forum', 's.\"{parent}\"', 'topics');
                 SELECT community_core.create_average('s.\"{child}\"', 'forum', 'stars', 's.\"{parent}\"', 'rating');
                 INSERT INTO s.\"{parent}\" VALUES ('cooking'), ('music');
                 INSERT INTO s.\"{child}\" VALUES (1, 5, 'cooking'), (2, 4, 'cooking')"
            ));
            run(&format!(
                "UPDATE s.\"{parent}\" SET id = 'kitchen' WHERE id = 'cooking'"
            ));
            assert_eq!(
                text(&format!(
                    "SELECT string_agg(concat_ws(' ', id, topics, round(rating, 1)), ', ' ORDER BY id) FROM s.\"{parent}\""
                )),
                "kitchen 2 4.5, music 0"
            );
            run("DROP SCHEMA s CASCADE");
        }
    }

    /// The operators of citext lie in the schema of the extension, which no search path of the engine names.
    #[pg_test]
    fn keys_and_filters_of_an_extensions_type_compare_as_the_type_does() {
        run("CREATE SCHEMA types; CREATE EXTENSION citext SCHEMA types; CREATE SCHEMA s;
             CREATE TABLE s.tags (name types.citext PRIMARY KEY, posts int NOT NULL DEFAULT 0,
                 spam int NOT NULL DEFAULT 0, mean numeric);
             CREATE TABLE s.posts (id serial PRIMARY KEY, tag types.citext REFERENCES s.tags ON UPDATE CASCADE,
                 state types.citext DEFAULT 'new', stars int DEFAULT 4);
             SELECT community_core.create_counter('s.posts', 'tag', 's.tags', 'posts', parent_key => 'name');
             SELECT community_core.create_average('s.posts', 'tag', 'stars', 's.tags', 'mean', parent_key => 'name');
             SET LOCAL search_path = public, types;
             SELECT community_core.create_counter('s.posts', 'tag', 's.tags', 'spam', 'state = ''SPAM''', 'name');
             SET LOCAL search_path = public;
             INSERT INTO s.tags VALUES ('Rust'), ('sql')");
        run(
            "INSERT INTO s.posts (tag, state) VALUES ('rust', 'spam'), ('RUST', 'new'), ('SQL', 'Spam')",
        );
        run("INSERT INTO s.posts (tag) VALUES ('RuSt')");
        let all = "SELECT string_agg(concat_ws(' ', name, posts, spam, round(mean)), ', ' ORDER BY posts) FROM s.tags";
        assert_eq!(text(all), "sql 1 1 4, Rust 3 1 4");
        run(
            "UPDATE s.tags SET name = 'Ferris' WHERE posts = 3; UPDATE s.posts SET state = 'SPAM' WHERE id = 2",
        );
        assert_eq!(text(all), "sql 1 1 4, Ferris 3 2 4");
        no_differences();
    }

    #[pg_test]
    fn a_migration_writes_rows_and_alters_their_tables_in_one_transaction() {
        posts_and_likes();
        run("INSERT INTO s.posts VALUES (5, 3); INSERT INTO s.likes (post_id) VALUES (5), (1);
             UPDATE s.posts SET id = 6 WHERE id = 5; UPDATE s.likes SET post_id = 3 WHERE post_id = 6;
             ALTER TABLE s.posts ADD title text; ALTER TABLE s.likes DROP person;
             ALTER TABLE s.posts ALTER likes TYPE bigint;
             DELETE FROM s.likes WHERE post_id = 1;
             ALTER TABLE s.likes ALTER post_id TYPE bigint; TRUNCATE s.likes; ALTER TABLE s.posts DROP title");
        assert_eq!(likes(), "0 0 0 0 0");
    }

    #[pg_test]
    fn two_counters_find_parents_by_different_keys_of_which_one_is_null() {
        for (key, third) in [("PRIMARY KEY", "3"), ("UNIQUE", "NULL")] {
            run(&format!(
                "CREATE SCHEMA s;
                 CREATE TABLE s.posts (id int {key}, slug text UNIQUE, likes int NOT NULL DEFAULT 0,
                     links int NOT NULL DEFAULT 0);
                 CREATE TABLE s.likes (a_slug text, post_id int);
                 SELECT community_core.create_counter('s.likes', 'a_slug', 's.posts', 'links', parent_key => 'slug');
                 SELECT community_core.create_counter('s.likes', 'post_id', 's.posts', 'likes');
                 INSERT INTO s.posts VALUES (1, 'one', 0, 0), (2, NULL, 4, 4), ({third}, 'three', 4, 4)"
            ));
            run("INSERT INTO s.likes VALUES ('one', 2), ('three', 2), (NULL, 1), ('three', NULL)");
            run("INSERT INTO s.likes VALUES (NULL, 2)");
            assert_eq!(
                text("SELECT string_agg(concat(likes, links), ' ' ORDER BY id) FROM s.posts"),
                "11 30 02"
            );
            run("DROP SCHEMA s CASCADE");
        }
    }
}
