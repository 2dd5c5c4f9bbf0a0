//! Claims about a module that finds tables of its names: it takes them as they are, or says what does not fit.

#[pgrx::pg_schema]
mod tests {
    use crate::claims::engines::module::{count, failure, found, run};
    use crate::claims::support::request::{As, person, run_as, text};
    use pgrx::prelude::*;

    #[pg_test]
    fn an_adopted_table_keeps_its_rows_and_gets_the_columns_it_lacks() {
        run("CREATE SCHEMA adopted");
        run(
            "CREATE TABLE adopted.profiles (id uuid CONSTRAINT mine_pk PRIMARY KEY, nickname text)",
        );
        run("INSERT INTO auth.users (id) VALUES ('00000000-0000-4000-8000-00000000a002')");
        run("INSERT INTO adopted.profiles VALUES ('00000000-0000-4000-8000-00000000a002', 'Ada')");
        run("SELECT community_core.install_module('founders', 'adopted')");
        assert_eq!(
            count("SELECT stage, industry FROM adopted.profiles WHERE nickname = 'Ada'"),
            1
        );
        assert_eq!(found("adopted"), Vec::<String>::new());
    }

    /// Columns, constraints, indexes, triggers, policies, grants and row security of a table.
    fn portrait(table: &str) -> String {
        let portrait = format!(
            "SELECT concat_ws(E'\\n', coalesce(relacl, acldefault('r', relowner))::text, relrowsecurity,
                 (SELECT string_agg(concat_ws(' ', attname, atttypid::regtype, attnotnull, attacl, pg_get_expr(adbin, adrelid)), ', ' ORDER BY attnum)
                  FROM pg_attribute LEFT JOIN pg_attrdef ON adrelid = attrelid AND adnum = attnum
                  WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped),
                 (SELECT string_agg(pg_get_constraintdef(oid), ', ' ORDER BY conname) FROM pg_constraint WHERE conrelid = c.oid),
                 (SELECT string_agg(pg_get_indexdef(indexrelid), ', ' ORDER BY indexrelid) FROM pg_index WHERE indrelid = c.oid),
                 (SELECT string_agg(pg_get_triggerdef(oid), ', ' ORDER BY tgname) FROM pg_trigger WHERE tgrelid = c.oid AND NOT tgisinternal),
                 (SELECT string_agg(polname, ', ' ORDER BY polname) FROM pg_policy WHERE polrelid = c.oid))
             FROM pg_class c WHERE oid = '{table}'::regclass"
        );
        let text = Spi::get_one::<String>(&portrait);
        text.expect("a table").unwrap_or_default()
    }

    #[pg_test]
    fn a_removed_module_gives_adopted_tables_back_as_they_were() {
        run(
            "CREATE ROLE reader;
             CREATE SCHEMA adopted;
             CREATE TABLE adopted.communities (id uuid PRIMARY KEY, name text UNIQUE DEFAULT 'x', size int CHECK (size > 0));
             CREATE TABLE adopted.profiles (id uuid PRIMARY KEY, nickname text);
             CREATE TABLE adopted.beside ();
             ALTER TABLE adopted.profiles ENABLE ROW LEVEL SECURITY;
             CREATE POLICY mine ON adopted.profiles USING (true);
             GRANT SELECT, UPDATE (name) ON adopted.communities TO reader;
             GRANT SELECT ON adopted.communities TO authenticated",
        );
        let both = || {
            (
                portrait("adopted.communities"),
                portrait("adopted.profiles"),
            )
        };
        let before = both();
        for _ in 0..2 {
            run("SELECT community_core.install_module('founders', 'adopted')");
            assert_eq!(found("adopted"), Vec::<String>::new());
            run("SELECT community_core.remove_module('adopted', true)");
            assert_eq!(both(), before);
        }
        let tables =
            "SELECT FROM pg_class WHERE relnamespace = 'adopted'::regnamespace AND relkind = 'r'";
        assert_eq!(count(tables), 3);
    }

    #[pg_test]
    fn an_adopted_table_with_side_tables_stays_when_they_go() {
        run(
            "CREATE SCHEMA adopted;
             CREATE TABLE adopted.consent_preferences (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), user_id uuid NOT NULL,
                 category text NOT NULL, enabled boolean NOT NULL DEFAULT false, UNIQUE (user_id, category));
             SELECT community_core.install_module('founders', 'adopted');
             SELECT community_core.remove_module('adopted', true)",
        );
        let tables =
            "SELECT FROM pg_class WHERE relnamespace = 'adopted'::regnamespace AND relkind = 'r'";
        assert_eq!(count(tables), 1);
    }

    #[pg_test]
    fn roles_that_could_use_an_adopted_table_still_can() {
        run(
            "CREATE ROLE reader;
             CREATE SCHEMA adopted; GRANT USAGE ON SCHEMA adopted TO reader, authenticated;
             CREATE TABLE adopted.communities (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), name text);
             INSERT INTO adopted.communities (name) VALUES ('Gardeners');
             GRANT SELECT ON adopted.communities TO authenticated;
             GRANT SELECT, INSERT, UPDATE, DELETE ON adopted.communities TO reader;
             SELECT community_core.install_module('founders', 'adopted')",
        );
        run("SET LOCAL ROLE authenticated");
        assert_eq!(count("SELECT FROM adopted.communities"), 1);
        run("SET LOCAL ROLE reader;
             INSERT INTO adopted.communities (name) VALUES ('Cooks');
             UPDATE adopted.communities SET name = 'All'");
        assert_eq!(
            count("SELECT FROM adopted.communities WHERE name = 'All'"),
            2
        );
        run("RESET ROLE");
    }

    #[pg_test]
    fn everything_in_the_way_is_named_at_once() {
        run(
            "CREATE SCHEMA crowded;
             CREATE TABLE crowded.profiles (id bigint PRIMARY KEY);
             CREATE TABLE crowded.cohorts (id uuid PRIMARY KEY, name int);
             CREATE VIEW crowded.communities AS SELECT 1 AS id;
             DO $$ DECLARE said text; BEGIN PERFORM community_core.install_module('founders', 'crowded');
             EXCEPTION WHEN OTHERS THEN
                 GET STACKED DIAGNOSTICS said = MESSAGE_TEXT; PERFORM set_config('test.said', said, true); END $$",
        );
        let said = Spi::get_one::<String>("SELECT current_setting('test.said')");
        let said = said.expect("a message").unwrap_or_default();
        for name in [
            "column id of table profiles",
            "column name of table cohorts",
            "communities is a view",
        ] {
            assert!(said.contains(name), "{said}");
        }
    }

    #[pg_test]
    fn a_schema_in_which_another_role_can_create_objects_is_refused() {
        run(
            "CREATE ROLE stranger; CREATE SCHEMA shared; GRANT CREATE ON SCHEMA shared TO stranger",
        );
        let install = "PERFORM community_core.install_module('founders', 'shared')";
        assert_eq!(failure(install).0, "42501");
    }

    #[pg_test]
    fn objects_of_the_application_stay_when_a_module_is_repaired_and_upgraded() {
        run(
            "CREATE ROLE reader;
             GRANT SELECT ON founders.communities TO reader;
             GRANT EXECUTE ON FUNCTION founders.has_consent TO reader;
             CREATE POLICY mine ON founders.communities FOR SELECT TO reader USING (true);
             CREATE FUNCTION founders.touch() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NEW; END';
             CREATE TRIGGER mine BEFORE UPDATE ON founders.communities FOR EACH ROW EXECUTE FUNCTION founders.touch();
             COMMENT ON TABLE founders.profiles IS '@name founder';
             COMMENT ON COLUMN founders.profiles.stage IS '@name phase'",
        );
        let kept = "SELECT WHERE has_table_privilege('reader', 'founders.communities', 'SELECT')
                 AND has_function_privilege('reader', 'founders.has_consent(uuid, text)', 'EXECUTE')
                 AND obj_description('founders.profiles'::regclass) = '@name founder'
                 AND col_description('founders.profiles'::regclass, (SELECT attnum FROM pg_attribute
                         WHERE attrelid = 'founders.profiles'::regclass AND attname = 'stage')) = '@name phase'
                 AND EXISTS (SELECT FROM pg_policy WHERE polname = 'mine')
                 AND EXISTS (SELECT FROM pg_trigger WHERE tgname = 'mine')";
        for call in [
            "install_module('founders')",
            "upgrade_modules()",
            "migrate_modules()",
        ] {
            run(&format!("SELECT community_core.{call}"));
            assert_eq!(count(kept), 1, "{call}");
            assert_eq!(found("founders"), Vec::<String>::new(), "{call}");
        }
    }

    /// A module's lists of values are only a start, so an application may have more values.
    #[pg_test]
    fn a_longer_list_of_values_stays_and_a_shorter_one_gets_its_values_back() {
        let definition = || {
            let query = "SELECT pg_get_constraintdef(oid) FROM pg_constraint
                         WHERE conname = 'cohorts_status_check' AND connamespace = 'founders'::regnamespace";
            let definition = Spi::get_one::<String>(query);
            definition.expect("the constraint").unwrap_or_default()
        };
        let ours = definition();
        let change = |check: &str| {
            run(&format!(
                "ALTER TABLE founders.cohorts DROP CONSTRAINT cohorts_status_check,
                 ADD CONSTRAINT cohorts_status_check {check};
                 SELECT community_core.install_module('founders')"
            ));
            assert_eq!(found("founders"), Vec::<String>::new());
            definition()
        };
        let longer = ours.replacen("ARRAY[", "ARRAY['paused'::text, ", 1);
        assert_eq!(change(&longer), longer);
        let both = change("CHECK (status IN ('resting', 'sleeping'))");
        let values = ours.split('\'').skip(1).step_by(2);
        let values: Vec<_> = values.chain(["resting", "sleeping"]).collect();
        assert!(values.iter().all(|value| both.contains(value)), "{both}");
    }

    #[pg_test]
    fn an_adopted_column_of_another_type_is_refused_by_name() {
        run("CREATE SCHEMA mistyped");
        run("CREATE TABLE mistyped.profiles (id bigint PRIMARY KEY)");
        assert_eq!(
            failure("PERFORM community_core.install_module('founders', 'mistyped')").0,
            "42804"
        );
        run("DROP TABLE mistyped.profiles; CREATE VIEW mistyped.profiles AS SELECT 1 AS id");
        assert_eq!(
            failure("PERFORM community_core.install_module('founders', 'mistyped')").0,
            "42809"
        );
        assert_eq!(
            count("SELECT FROM pg_class WHERE relnamespace = 'mistyped'::regnamespace"),
            1
        );
    }

    #[pg_test]
    fn milestone_id_takes_the_type_of_milestones_that_were_there() {
        let type_in = |schema: &str| {
            Spi::get_one::<String>(&format!(
                "SELECT format_type(atttypid, atttypmod) FROM pg_attribute
                 WHERE attrelid = '{schema}.social_feed_posts'::regclass AND attname = 'milestone_id'"
            ))
        };
        assert_eq!(type_in("founders"), Ok(Some("uuid".into())));
        run(
            "CREATE SCHEMA journey; CREATE TABLE journey.milestones (id text PRIMARY KEY, title text)",
        );
        run("SELECT community_core.install_module('founders', 'journey')");
        assert_eq!(type_in("journey"), Ok(Some("text".into())));
        assert_eq!(found("journey"), Vec::<String>::new());
    }

    /// The adopted id is a bigint with a sequence behind it.
    #[pg_test]
    fn milestones_numbered_by_a_bigint_are_adopted_and_referenced_as_such() {
        run(
            "CREATE SCHEMA numbered;
             CREATE TABLE numbered.milestones (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY);
             INSERT INTO numbered.milestones DEFAULT VALUES;
             SELECT community_core.install_module('founders', 'numbered');
             INSERT INTO auth.users (id) VALUES ('00000000-0000-4000-8000-00000000a004');
             INSERT INTO numbered.social_feed_posts (author_id, content, milestone_id)
             SELECT '00000000-0000-4000-8000-00000000a004', 'reached', id FROM numbered.milestones",
        );
        assert_eq!(found("numbered"), Vec::<String>::new());
        let unknown = "UPDATE numbered.social_feed_posts SET milestone_id = 7000000000";
        assert_eq!(failure(unknown).0, "23503");
    }

    /// Creates objects in schema `documented`, adopts them, checks `holds`, and removes the module with its data.
    fn adopt_and_remove(module: &str, ddl: &str, usage: &str, holds: &str) {
        run(&format!(
            "CREATE SCHEMA documented; SET LOCAL search_path = documented; {ddl}"
        ));
        let objects = || {
            text(
            "SELECT string_agg(name, ', ' ORDER BY name) FROM (
                 SELECT policyname || qual FROM pg_policies WHERE schemaname = 'documented'
                 UNION ALL SELECT matviewname FROM pg_matviews WHERE schemaname = 'documented'
                 UNION ALL SELECT prosrc FROM pg_proc WHERE pronamespace = 'documented'::regnamespace
                 UNION ALL SELECT trigger_name FROM information_schema.triggers WHERE trigger_schema = 'documented') AS o (name)",
        )
        };
        let before = objects();
        run(&format!(
            "SELECT community_core.install_module('{module}', 'documented')"
        ));
        assert_eq!(found("documented"), Vec::<String>::new());
        let person = person();
        run_as(As::Person(&person), usage);
        assert_eq!(count(holds), 1);
        run(
            "SET CONSTRAINTS ALL IMMEDIATE; SELECT community_core.remove_module('documented', true)",
        );
        assert_eq!(objects(), before);
    }

    #[pg_test]
    fn founders_replaces_the_documents_materialized_views_until_it_is_removed() {
        adopt_and_remove(
            "founders",
            "CREATE TABLE consent_preferences (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), category text);
             CREATE TABLE consent_audit_log (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), user_id uuid REFERENCES auth.users ON DELETE CASCADE);
             CREATE MATERIALIZED VIEW benchmark_stage_aggregates AS SELECT category AS stage FROM consent_preferences;
             CREATE UNIQUE INDEX ON benchmark_stage_aggregates (stage);
             CREATE FUNCTION refresh_benchmark_aggregates() RETURNS void LANGUAGE plpgsql
                 AS 'BEGIN REFRESH MATERIALIZED VIEW CONCURRENTLY benchmark_stage_aggregates; END'",
            "INSERT INTO consent_preferences (category) VALUES ('benchmarks'); SELECT founder_count FROM benchmark_stage_aggregates",
            "SELECT FROM consent_audit_log",
        );
    }

    #[pg_test]
    fn tenancy_replaces_the_documents_recursive_policy_and_its_audit_until_it_is_removed() {
        adopt_and_remove(
            "tenancy",
            r#"CREATE TABLE organizations (id uuid PRIMARY KEY DEFAULT gen_random_uuid());
             CREATE TABLE profiles (id uuid PRIMARY KEY, organization_id uuid);
             CREATE TABLE customers (LIKE organizations INCLUDING ALL);
             CREATE TABLE ai_usage_log (LIKE organizations INCLUDING ALL);
             CREATE TABLE audit_logs (LIKE organizations INCLUDING ALL,
                 organization_id uuid NOT NULL REFERENCES organizations ON DELETE CASCADE, user_id uuid NOT NULL);
             CREATE POLICY "Users can view profiles in org" ON profiles FOR SELECT
                 USING (organization_id IN (SELECT organization_id FROM profiles WHERE id = auth.uid()));
             CREATE FUNCTION audit_trigger_function() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE ''logged twice''; END';
             CREATE TRIGGER audit_customers AFTER INSERT ON customers FOR EACH ROW EXECUTE FUNCTION audit_trigger_function()"#,
            "SELECT create_organization('Acme', 'acme'); SELECT FROM profiles; INSERT INTO customers (name, status) VALUES ('x', 'active')",
            "SELECT FROM audit_logs",
        );
    }

    #[pg_test]
    fn linkup_adopts_the_documents_policies_and_types_in_one_call() {
        adopt_and_remove(
            "linkup",
            "CREATE TYPE invite_state AS ENUM ('pending', 'accepted', 'declined', 'expired', 'closed');
             CREATE TABLE profiles (id uuid PRIMARY KEY, user_id uuid);
             CREATE TABLE linkups (id uuid PRIMARY KEY);
             CREATE TABLE linkup_invites (id uuid PRIMARY KEY, linkup_id uuid, invited_user_id uuid, state invite_state);
             CREATE POLICY profiles_select_own ON profiles FOR SELECT USING (user_id = auth.uid());
             CREATE POLICY profiles_update_own ON profiles FOR UPDATE USING (user_id = auth.uid());
             CREATE POLICY linkups_select_member ON linkups FOR SELECT
                 USING (EXISTS (SELECT FROM linkup_invites i WHERE i.linkup_id = linkups.id AND i.invited_user_id = auth.uid()))",
            "SELECT FROM profiles, linkups",
            "SELECT FROM pg_policies WHERE schemaname = 'documented' AND policyname = 'profiles_select_own'",
        );
    }

    #[pg_test]
    fn the_file_of_an_adopted_resource_is_hidden_until_forum_is_removed() {
        adopt_and_remove(
            "forum",
            "CREATE TABLE community_resources (id uuid PRIMARY KEY, title text, description text, type text, category text, format text, file_url text);
             INSERT INTO community_resources VALUES (gen_random_uuid(), 'x', 'x', 'tool', 'business', 'x', 'secret')",
            "SELECT FROM resource_catalog",
            "SELECT FROM community_resources r, resource_files f WHERE r.file_url IS NULL AND f.file_url = 'secret'",
        );
        assert_eq!(
            count("SELECT FROM community_resources WHERE file_url = 'secret'"),
            1
        );
    }
}
