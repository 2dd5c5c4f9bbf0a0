-- modules: all
-- slow
SET client_min_messages = error;
-- Each table that an INSERT fills through a trigger is derived at an adoption, or has a reason here.
CREATE TABLE test.filled (reason text, names text[]);
INSERT INTO test.filled VALUES
    (NULL, '{forum.resource_files, forum_private.search_words, founders.directory_entries, linkup.linkup_invite_explanations,
             spaces.event_access, spaces.payout_account_checks, spaces.questions, spaces.space_members, spaces.workshop_session_links,
             spaces_private.search_words, spaces_private.webhook_secrets, tenancy.ai_usage_months, tenancy.organization_members}'),
    ('a profile comes with the next use', '{forum.profiles, founders.community_profiles}'),
    ('the table records events as they happen',
     '{forum.report_evidence, founders.consent_audit_log, linkup.domain_events, linkup.profile_events, spaces.audit_logs,
       spaces.feature_flag_audit, spaces.post_versions, spaces.report_evidence, spaces.reports, spaces_private.space_guests,
       founders_private.deleted_profiles, linkup_private.answered_no_shows, linkup_private.latest_answers}'),
    ('only a new answer makes up for a withheld exchange', '{linkup.contact_exchanges}'),
    ('the application has decided about past rows', '{linkup.entitlements, linkup.safety_holds, spaces.privilege_thresholds}'),
    ('backfill_reputation adds them on request', '{spaces.reputation_aggregates, spaces.reputation_events}');
SELECT test.equal(string_agg(DISTINCT target[1], ', '), NULL)
FROM pg_trigger t JOIN pg_proc f ON f.oid = t.tgfoid, regexp_matches(f.prosrc, 'INSERT INTO ([\w.]+)', 'g') AS target
WHERE t.tgtype & 4 > 0 AND target[1] NOT IN (SELECT unnest(names) FROM test.filled);

SELECT setseed(0.86);
CREATE VIEW test.people AS SELECT n, test.id(n) AS id FROM generate_series(1, 30) n;
INSERT INTO auth.users (id, email, raw_user_meta_data) SELECT id, n || '@example.org', '{"full_name": "Ada Quill"}' FROM test.people;
INSERT INTO tenancy.organizations (id, name, slug) SELECT id, 'Acme', 'acme' || n FROM test.people WHERE n <= 3;
INSERT INTO tenancy.profiles (id, organization_id, role)
SELECT id, test.id(nullif(floor(4 * random())::integer, 0)), CASE WHEN random() < 0.4 THEN 'admin' ELSE 'member' END FROM test.people;
INSERT INTO tenancy.ai_usage_log (user_id, organization_id, query_id, model, cost_usd, date)
SELECT id, test.id(1 + n % 3), id, 'large', random(), date '2025-01-01' + (90 * random())::integer FROM test.people;
UPDATE tenancy.organizations SET ai_monthly_budget_usd = 0.01;
INSERT INTO founders.community_profiles (user_id, display_name, bio, visibility_settings)
SELECT id, 'Ada', 'Clinics', jsonb_build_object('show_name', random() < 0.5, 'show_bio', random() < 0.5) FROM test.people WHERE n <= 20;
INSERT INTO founders.consent_preferences (user_id, category, enabled) SELECT id, 'directory', random() < 0.6 FROM test.people;
INSERT INTO forum.community_posts (author_id, content) VALUES (test.id(1), 'Quinces');
INSERT INTO spaces.spaces (id, slug, name, created_by) VALUES (test.id(1), 'garden', 'Garden', test.id(1));
INSERT INTO spaces.posts (space_id, author_id, post_type, title) VALUES (test.id(1), test.id(1), 'question', 'Snails?');
INSERT INTO spaces.events (space_id, title, start_at, end_at, meeting_link)
VALUES (test.id(1), 'Pruning', '2100-01-01', '2100-01-02', 'https://example.org/room');
INSERT INTO spaces.webhooks (space_id, target_url, secret, event_types) VALUES (test.id(1), 'https://example.org/hook', repeat('s', 32), '{post.published}');

-- Returns the rows of all tables. A derived row has a new id and new times.
CREATE FUNCTION test.contents() RETURNS TABLE (name text, content jsonb) LANGUAGE plpgsql AS $$
BEGIN
    FOR name IN SELECT schemaname || '.' || tablename FROM pg_tables
                WHERE schemaname ~ '^(forum|founders|linkup|spaces|tenancy)' AND tablename !~ '^irs_|_(seal|head)$' LOOP
        RETURN QUERY EXECUTE format('SELECT %1$L, to_jsonb(t.*) - $1 FROM %1$s t', name)
        USING CASE WHEN name = 'founders.community_profiles' OR name IN (SELECT unnest(names) FROM test.filled WHERE reason IS NULL)
                   THEN '{id,created_at,updated_at,joined_at,last_active_at}' ELSE '{month_id}'::text[] END;
    END LOOP;
END $$;
CREATE TABLE test.loaded AS SELECT * FROM test.contents();

-- Leaves the tables as an application without the modules would have them.
CREATE TABLE test.modules AS SELECT schema FROM community_core.modules() WHERE schema <> 'auth';
SELECT format('SELECT community_core.remove_module(%L)', schema) FROM test.modules \gexec
DELETE FROM community_state.module WHERE schema <> 'auth';
DELETE FROM founders.community_profiles WHERE user_id > test.id(20);
UPDATE spaces.events SET meeting_link = 'https://example.org/room';
UPDATE spaces.webhooks SET secret = repeat('s', 32);
SELECT format('DROP TABLE %s CASCADE', unnest(names)) FROM test.filled WHERE reason IS NULL \gexec
ALTER TABLE tenancy.ai_usage_log DROP month_id;
ALTER TABLE tenancy.organizations DROP admin_count;
CREATE FUNCTION test.notify() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE 'a trigger of % fired', TG_TABLE_NAME; END $$;
SELECT format('CREATE TRIGGER own AFTER INSERT OR UPDATE ON %s FOR EACH ROW EXECUTE FUNCTION test.notify()', name)
FROM unnest('{tenancy.organizations, tenancy.profiles, tenancy.ai_usage_log, founders.community_profiles, spaces.events}'::text[]) name \gexec
ALTER TABLE tenancy.organizations ENABLE ALWAYS TRIGGER own;

SELECT format('SELECT community_core.install_module(%L)', schema) FROM test.modules \gexec
CREATE TABLE test.adopted AS SELECT * FROM test.contents();
SELECT test.equal(string_agg(t::text, E'\n'), NULL)
FROM ((TABLE test.loaded EXCEPT ALL TABLE test.adopted) UNION ALL (TABLE test.adopted EXCEPT ALL TABLE test.loaded)) t;
SELECT test.equal(string_agg(tgenabled::text, '' ORDER BY tgenabled), 'AOOOO') FROM pg_trigger WHERE tgname = 'own';
SELECT test.equal(string_agg(v::text, ', '), NULL) FROM community_core.verify_module() v;
SELECT test.equal(count(*), 0) FROM community_core.status() WHERE check_name = 'adopted_rows';

-- Rows that passed by the triggers are counted until the hint has run.
SET session_replication_role = replica;
DELETE FROM founders.directory_entries WHERE user_id <= test.id(2);
UPDATE spaces.events SET recording_url = 'https://example.org/film';
RESET session_replication_role;
CREATE TABLE test.status AS SELECT * FROM community_core.status() WHERE check_name = 'adopted_rows';
SELECT test.equal(string_agg(object || ' ' || value, ', '), 'founders.community_profiles 2, spaces.events 1') FROM test.status;
SELECT hint FROM test.status \gexec
SELECT test.equal(count(*), 0) FROM community_core.status() WHERE check_name = 'adopted_rows';

DROP TRIGGER own ON spaces.events;
SELECT community_core.remove_module('spaces');
SELECT test.equal(sum(num_nonnulls(meeting_link, recording_url, secret)), 3, 'a removal moves the secrets back') FROM spaces.events, spaces.webhooks;
