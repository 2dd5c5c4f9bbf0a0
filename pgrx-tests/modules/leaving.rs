//! People who leave: no text, document or byte of a module names them any more.

#[pgrx::pg_schema]
mod tests {
    use crate::claims::support::request::{As, be, run, run_as, text};
    use pgrx::prelude::*;

    const ADA: &str = "00000000-0000-4000-8000-0000000ada01";
    const BOB: &str = "00000000-0000-4000-8000-0000000b0b01";

    /// Tables with a column that has one of Ada's names, addresses or pictures.
    fn traces(schema: &str) -> String {
        be(As::Owner);
        run(&format!(
            "CREATE TEMP TABLE IF NOT EXISTS trace (place text) ON COMMIT DROP;
             TRUNCATE trace;
             DO $$ DECLARE t regclass; BEGIN
                 FOR t IN SELECT oid FROM pg_class WHERE relnamespace = '{schema}'::regnamespace AND relkind IN ('r', 'p') LOOP
                     EXECUTE format('INSERT INTO trace SELECT %L FROM %s r WHERE r::text ~* ''lovelace'' LIMIT 1', t, t);
                 END LOOP;
             END $$"
        ));
        text("SELECT string_agg(place, ' ' ORDER BY place) FROM trace")
    }

    fn sign_up() {
        run(&format!(
            r#"INSERT INTO auth.users (id, email, raw_user_meta_data) VALUES
                ('{ADA}', 'Lovelace@example.org', '{{"full_name": "Ada Lovelace", "avatar_url": "https://example.org/lovelace.png"}}'),
                ('{BOB}', 'bob@example.org', '{{}}')"#
        ));
    }

    #[pg_test]
    fn nothing_in_founders_names_a_person_who_left() {
        sign_up();
        run_as(
            As::Person(ADA),
            "INSERT INTO founders.social_feed_posts (content) VALUES ('Lovelace was here');
             INSERT INTO founders.consent_preferences (category, enabled) VALUES ('directory', true)",
        );
        assert_eq!(
            traces("founders"),
            "founders.community_profiles founders.directory_entries founders.social_feed_posts"
        );
        run(&format!("DELETE FROM auth.users WHERE id = '{ADA}'"));
        assert_eq!(traces("founders"), "");
    }

    #[pg_test]
    fn nothing_in_forum_names_a_person_who_left() {
        sign_up();
        run(
            "INSERT INTO forum.community_resources (title, description, type, category, format, file_url, published_at)
             VALUES ('Kit', 'd', 'tool', 'business', 'ZIP', 'https://example.org/kit', now())",
        );
        let download = "SELECT forum.download_resource(id, 'lovelace@example.org') FROM forum.community_resources";
        run_as(As::Anonymous, download);
        run_as(
            As::Person(ADA),
            "INSERT INTO forum.community_posts (content) VALUES ('Lovelace was here')",
        );
        assert_eq!(
            traces("forum"),
            "forum.community_posts forum.resource_downloads"
        );
        run(&format!("DELETE FROM auth.users WHERE id = '{ADA}'"));
        assert_eq!(traces("forum"), "");
    }

    #[pg_test]
    fn nothing_in_tenancy_names_a_person_who_left() {
        sign_up();
        run_as(
            As::Person(BOB),
            "SELECT tenancy.create_organization('Acme', 'leaving'); SELECT tenancy.invite_member('lovelace@example.org')",
        );
        run_as(
            As::Person(ADA),
            "SELECT tenancy.accept_invitation(invitation_id) FROM tenancy.my_invitations()",
        );
        assert_eq!(
            traces("tenancy"),
            "tenancy.organization_invitations tenancy.profiles"
        );
        run(&format!("DELETE FROM auth.users WHERE id = '{ADA}'"));
        assert_eq!(traces("tenancy"), "");
    }

    #[pg_test]
    fn name_and_picture_of_the_sign_up_are_shown_until_the_person_changes_them() {
        sign_up();
        run_as(
            As::Person(ADA),
            "INSERT INTO founders.social_feed_posts (content) VALUES ('x');
             INSERT INTO forum.community_posts (content) VALUES ('x')",
        );
        let shown = |table: &str| {
            crate::claims::support::request::text_as(
                As::Person(BOB),
                &format!(
                    "SELECT display_name || ' ' || avatar_url FROM {table} p, LATERAL {}.author(p)",
                    table.split('.').next().unwrap_or_default()
                ),
            )
        };
        let given = "Ada Lovelace https://example.org/lovelace.png";
        assert_eq!(shown("founders.social_feed_posts"), given);
        assert_eq!(shown("forum.community_posts"), given);
        run_as(
            As::Person(ADA),
            "INSERT INTO founders.community_profiles (display_name, avatar_url) VALUES ('Countess', 'c')",
        );
        assert_eq!(shown("founders.social_feed_posts"), "Countess c");
        run_as(As::Person(ADA), "SELECT forum.change_name('Ada L')");
        assert_eq!(
            shown("forum.community_posts"),
            "Ada L https://example.org/lovelace.png"
        );
    }

    #[pg_test]
    fn evidence_in_the_forum_keeps_the_offence_without_the_offenders_name() {
        sign_up();
        let post = "INSERT INTO forum.community_posts (id, content) VALUES (auth.uid(), E'I know where you live.\\nAda Lovelace, lovelace@example.org');
                    SELECT forum.change_name('I know where you live')";
        run_as(As::Person(ADA), post);
        run_as(
            As::Person(BOB),
            &format!(
                "INSERT INTO forum.reports (id, target_type, target_id, reason) VALUES ('{BOB}', 'post', '{ADA}', 'threat')"
            ),
        );
        run_as(
            As::Owner,
            &format!("DELETE FROM auth.users WHERE id = '{ADA}'"),
        );
        assert_eq!(traces("forum"), "");
        let evidence = format!(
            "SELECT content ->> 'content' FROM forum.report_evidence WHERE report_id = '{BOB}'"
        );
        assert_eq!(text(&evidence), "I know where you live.\n…, …");
    }
}
