//! Columns that the database keeps, as ordinary clients meet them.

#[pgrx::pg_schema]
mod tests {
    use crate::claims::support::request::{As, refusal, run, text};
    use pgrx::prelude::*;

    const PERSON: As = As::Claims(r#"{"role":"authenticated"}"#);

    /// A table with each kind of protection, and one row.
    fn table() {
        run(
            r#"CREATE TABLE post (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), slug text UNIQUE, author text DEFAULT 'me',
                   body text, likes int NOT NULL DEFAULT 0, created_at timestamptz NOT NULL DEFAULT now(),
                   state text NOT NULL DEFAULT 'draft', progress int NOT NULL DEFAULT 0);
               GRANT SELECT, INSERT, UPDATE ON post TO authenticated, service_role;
               SELECT community_core.protect_columns('post', maintained => '{likes}', immutable => '{author}',
                   server => '{created_at}', initial => '{progress}', functions => '{"state": "publish(id)"}');
               INSERT INTO post (slug, body, likes, state) VALUES ('a', 'first', 7, 'open')"#,
        );
    }

    fn first() -> String {
        text(
            "SELECT concat_ws(' ', slug, author, body, likes, state, progress, created_at = now()) FROM post WHERE slug = 'a'",
        )
    }

    #[pg_test]
    fn a_client_saves_a_whole_row_and_counters_keep_the_newer_value() {
        table();
        let saved = refusal(
            PERSON,
            "UPDATE post SET id = id, slug = slug, author = author, body = 'edited', likes = 3, state = state, created_at = date_trunc('second', created_at)",
        );
        assert_eq!(saved, "");
        assert_eq!(first(), "a me edited 7 open 0 t");
    }

    #[pg_test]
    fn a_new_row_gets_the_defaults_of_maintained_columns_whatever_a_client_sends() {
        table();
        let sent = "INSERT INTO post (slug, likes, created_at) VALUES ('b', 99, '2001-01-01')";
        for (who, expected) in [(PERSON, "0 true"), (As::Service, "0 false")] {
            assert_eq!(refusal(who, sent), "");
            let row =
                "DELETE FROM post WHERE slug = 'b' RETURNING likes || ' ' || (created_at = now())";
            assert_eq!(text(row), expected);
        }
    }

    #[pg_test]
    fn a_change_of_an_immutable_column_is_refused_by_name_for_people_and_servers() {
        table();
        for who in [PERSON, As::Service] {
            let refused = refusal(who, "UPDATE post SET author = 'you'");
            assert_eq!(
                refused,
                "42501: column \"author\" of public.post cannot be changed"
            );
        }
    }

    #[pg_test]
    fn a_status_is_changed_by_its_function_or_by_the_server() {
        table();
        let refused = refusal(PERSON, "UPDATE post SET state = 'closed'");
        assert_eq!(
            refused,
            "42501: column \"state\" of public.post cannot be changed directly"
        );
        assert_eq!(refusal(As::Service, "UPDATE post SET state = 'closed'"), "");
        assert_eq!(first(), "a me first 7 closed 0 t");
    }

    #[pg_test]
    fn a_new_row_starts_at_the_defaults_of_initial_columns() {
        table();
        let sent = "INSERT INTO post (slug, progress) VALUES ('b', 50)";
        let refused = refusal(PERSON, sent);
        assert_eq!(
            refused,
            "23514: a new row of public.post must have the default value in column \"progress\""
        );
        assert_eq!(refusal(As::Service, sent), "");
        assert_eq!(refusal(PERSON, "UPDATE post SET progress = 60"), "");
    }

    #[pg_test]
    fn an_upsert_by_another_unique_key_that_sets_every_column_changes_what_may_change() {
        table();
        let upsert = "INSERT INTO post (id, slug, author, body, likes, created_at, state, progress)
            VALUES (gen_random_uuid(), 'a', 'me', 'upserted', 0, now(), 'draft', 40)
            ON CONFLICT (slug) DO UPDATE SET id = excluded.id, slug = excluded.slug, author = excluded.author, body = excluded.body,
                likes = excluded.likes, created_at = excluded.created_at, state = excluded.state, progress = excluded.progress";
        assert_eq!(refusal(PERSON, upsert), "");
        assert_eq!(first(), "a me upserted 7 open 40 t");
    }

    #[pg_test]
    fn without_lists_the_protection_is_gone_and_what_does_not_fit_is_named() {
        table();
        let refused = |call: &str| refusal(As::Owner, call);
        assert_eq!(
            refused("SELECT community_core.protect_columns('post', '{likes}', '{likes}')"),
            "22023: column \"likes\" is protected in two ways"
        );
        assert_eq!(
            refused("SELECT community_core.protect_columns('post', '{nothing}')"),
            "42703: column \"nothing\" of table public.post does not exist"
        );
        assert_eq!(
            refusal(PERSON, "SELECT community_core.protect_columns('post')"),
            "42501: permission denied for function protect_columns"
        );
        run("SELECT community_core.protect_columns('post')");
        assert_eq!(
            refusal(PERSON, "UPDATE post SET author = 'you', likes = 1"),
            ""
        );
    }
    #[pg_test]
    fn a_time_that_a_client_cut_to_milliseconds_is_no_change_of_an_immutable_column() {
        run(
            "CREATE TABLE plan (starts_at timestamptz DEFAULT now(), note text);
             GRANT SELECT, UPDATE ON plan TO authenticated;
             INSERT INTO plan VALUES ('2026-01-01 12:00:00.123456Z');
             SELECT community_core.protect_columns('plan', immutable => '{starts_at}')",
        );
        let save = |time: &str| {
            refusal(
                PERSON,
                &format!("UPDATE plan SET starts_at = '{time}', note = 'saved'"),
            )
        };
        assert_eq!(save("2026-01-01 12:00:00.123Z"), "");
        assert_eq!(
            text("SELECT note || extract(microseconds FROM starts_at) FROM plan"),
            "saved123456"
        );
        assert!(save("2026-01-01 12:00:00.122Z").contains("starts_at"));
    }

    #[pg_test]
    fn a_trigger_chooses_the_first_status_and_clients_change_it_by_the_function_alone() {
        run(
            r#"CREATE TABLE note (id int PRIMARY KEY, state text NOT NULL DEFAULT 'published');
               GRANT SELECT, INSERT, UPDATE ON note TO authenticated;
               CREATE FUNCTION hold() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NEW.state := NEW.state || ''!''; RETURN NEW; END';
               CREATE TRIGGER hold BEFORE INSERT ON note FOR EACH ROW EXECUTE FUNCTION hold();
               SELECT community_core.protect_columns('note', server => '{state}', functions => '{"state": "publish(id)"}')"#,
        );
        assert_eq!(
            refusal(PERSON, "INSERT INTO note VALUES (1, 'removed')"),
            ""
        );
        assert_eq!(text("SELECT state FROM note"), "published!");
        assert!(refusal(PERSON, "UPDATE note SET state = 'removed'").contains("changed directly"));
    }

    #[pg_test]
    fn a_time_cut_to_milliseconds_is_no_change_of_a_column_that_a_function_sets() {
        run(r#"CREATE TABLE pins (pinned_at timestamptz);
             GRANT SELECT, UPDATE ON pins TO authenticated;
             INSERT INTO pins VALUES ('2026-01-01 12:00:00.123456Z');
             SELECT community_core.protect_columns('pins', functions => '{"pinned_at": "pin()"}')"#);
        let save = |time: &str| refusal(PERSON, &format!("UPDATE pins SET pinned_at = '{time}'"));
        assert_eq!(save("2026-01-01 12:00:00.123Z"), "");
        assert_eq!(text("SELECT to_char(pinned_at, 'US') FROM pins"), "123456");
        assert!(save("2026-01-01 12:00:00.122Z").contains("pinned_at"));
    }
}
