-- modules: none
-- slow
\ir ../warnings.sql
CREATE TABLE "Sites" (id int PRIMARY KEY, mail jsonb, "a,*/'b" text, pem text, pass text, theme jsonb, title text);
CREATE TABLE hooks (id int PRIMARY KEY, config text) PARTITION BY RANGE (id);
CREATE TABLE hooks_all PARTITION OF hooks DEFAULT;
SELECT audit_tables();
INSERT INTO "Sites" VALUES (1, '{"smtp_password": "hush"}', 'eyJhush.eyJhush.x', '-----BEGIN RSA PRIVATE KEY-----hush', '$2b$10$hushhush',
                            '{"smtp_password": ""}', 'How to choose a password');
INSERT INTO hooks_all VALUES (1, '[{"name":"apiKey","value":"hush"}]');
ALTER TABLE "Sites" RENAME pem TO certificate;
CALL maintain();
SELECT test.equal(array_agg(object ORDER BY object COLLATE "C"), ARRAY['public."Sites"."a,*/''b"', 'public."Sites".certificate',
                  'public."Sites".mail', 'public."Sites".pass', 'public.hooks.config']) FROM test.warnings;
SELECT test.equal(count(*), 0, 'no value is shown') FROM test.warnings w WHERE w::text ~ 'hush';
SELECT test.equal(count(*), 0, 'no value is stored') FROM community_state.daily_check d WHERE d::text ~ 'hush';

-- A finding outlasts its unchanged hint, later entries and renames.
SELECT hint FROM test.warnings \gexec
INSERT INTO "Sites" (id) SELECT generate_series(2, 40);
ALTER TABLE "Sites" RENAME mail TO smtp;
ALTER TABLE "Sites" RENAME TO sites;
CALL test.let_a_day_pass();
CALL maintain();
SELECT test.equal(count(*), 5) FROM test.warnings WHERE (check_name, level) = ('audit_secret', 'warn');

-- Two hints that were read together both count.
SELECT test.offered(hint, 'accepted') FROM test.warnings WHERE object ~ 'a,|smtp' \gexec
SELECT test.equal(count(*), 3) FROM test.warnings;
SELECT test.offered(hint, 'exclude') FROM test.warnings \gexec
SELECT test.equal(excluded, '{certificate,pass}') FROM audit_tables('{sites}');
ALTER TABLE sites RENAME smtp TO mailer;
ALTER TABLE sites RENAME TO places;
SELECT test.equal(test.warned(), NULL);
SELECT set_option('public_audit.audit_log', 'accepted', 'PUBLIC.places.mailer , public.places.mailer');
SELECT test.equal(value, 'public.places.mailer') FROM options('public_audit.audit_log') WHERE name = 'accepted';
SELECT test.equal(count(*), 1) FROM test.warnings;

SELECT test.fails(format('SELECT set_option(''public_audit.audit_log'', ''accepted'', %L)', wrong), '22023', 'schema.table.column')
FROM unnest(ARRAY['', 'places.mailer', 'public.places.nothing', 'no_such_role', '"open', 'anon,']) wrong;
