-- slow
-- One copy of linkup is installed before citext, and one after it, which lies in a schema of its own as on Supabase.
\ir ../../../engines/module/ordinary_owner.sql
SELECT community_core.install_module('linkup', 'earlier');
CREATE SCHEMA extensions;
CREATE EXTENSION citext SCHEMA extensions;
GRANT USAGE ON SCHEMA extensions TO service_role;
SELECT community_core.install_module('linkup');
SELECT community_core.install_module('linkup', 'earlier');
SELECT test.equal(string_agg(table_schema || ' ' || udt_name, ', ' ORDER BY table_schema), 'earlier text, earlier text, linkup citext, linkup citext')
FROM information_schema.columns WHERE column_name = 'email' AND table_schema IN ('earlier', 'linkup');
SELECT test.equal(count(*), 0, 'differences') FROM community_core.verify_module();

SET search_path = linkup, extensions;
SELECT test.be('service_role');
INSERT INTO users (id, phone_e164, phone_hash, first_name, last_name, birthday, email, sms_consent, age_consent, terms_consent, privacy_consent)
VALUES (test.id(1), '+12025550101', phone_hash('+12025550101', 'pepper'), 'Ben', 'Example', '1990-01-01', 'Ben@Example.org', true, true, true, true);
INSERT INTO admin_users (email, role) VALUES ('Ada@Example.org', 'ops');
SELECT test.equal((SELECT email::text FROM users WHERE email = 'Ben@Example.org'), 'ben@example.org');
SELECT set_config('request.jwt.claims', '{"email": "ADA@example.org"}', true);
SELECT test.holds(current_admin_id() = (SELECT id FROM admin_users WHERE email = 'Ada@Example.org'), 'the admin is found');
SELECT test.holds(delete_user(test.id(1)));
ROLLBACK;
