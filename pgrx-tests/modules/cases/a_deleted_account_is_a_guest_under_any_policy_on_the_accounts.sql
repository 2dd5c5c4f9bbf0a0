-- slow
-- The modules' owner does not own auth.users, whose row-level security shows that role no account. Ada (1) lives,
-- Ben (2) is soft-deleted and Cleo (3) is deleted. The tokens of all three are valid, and name them as staff.
BEGIN;
SET client_min_messages = error;
\set owner :DBNAME '_owner'
CREATE ROLE :"owner";
ALTER DATABASE :"DBNAME" OWNER TO :"owner";
CREATE SCHEMA auth CREATE TABLE users (id uuid PRIMARY KEY, email text, raw_user_meta_data jsonb, deleted_at timestamptz);
CREATE FUNCTION auth.jwt() RETURNS jsonb LANGUAGE sql STABLE RETURN nullif(current_setting('request.jwt.claims', true), '')::jsonb;
CREATE FUNCTION auth.uid() RETURNS uuid LANGUAGE sql STABLE RETURN (auth.jwt() ->> 'sub')::uuid;
CREATE FUNCTION auth.role() RETURNS text LANGUAGE sql STABLE RETURN auth.jwt() ->> 'role';
GRANT USAGE ON SCHEMA auth TO PUBLIC;
GRANT SELECT, REFERENCES, TRIGGER ON auth.users TO :"owner";
CREATE EXTENSION community_core;
INSERT INTO auth.users (id, email) SELECT test.id(n), n || '@example.org' FROM generate_series(1, 3) n;
INSERT INTO forum.community_posts (author_id, content) VALUES (test.id(1), 'Hello');
INSERT INTO founders.social_feed_posts (author_id, content) VALUES (test.id(1), 'Hello');
INSERT INTO spaces.spaces (id, slug, name, visibility, created_by, created_at) VALUES (test.id(10), 'club', 'Club', 'private', test.id(1), '2020-01-01');
INSERT INTO spaces.space_members (space_id, profile_id) SELECT test.id(10), test.id(n) FROM generate_series(2, 3) n;
INSERT INTO tenancy.organizations (id, name, slug) VALUES (test.id(10), 'Acme', 'acme');
INSERT INTO tenancy.profiles (id, organization_id, role) SELECT id, test.id(10), 'admin' FROM auth.users;
UPDATE auth.users SET deleted_at = now() WHERE id = test.id(2);
-- Ben's user is imported after his account was closed.
INSERT INTO linkup.users (id, phone_e164, phone_hash, first_name, last_name, birthday, sms_consent, age_consent, terms_consent, privacy_consent)
SELECT test.id(n), '+1202555010' || n, repeat(n::text, 20), 'P', 'Example', '1990-01-01', true, true, true, true FROM generate_series(1, 3) n;
INSERT INTO linkup.auth_user_map (auth_user_id, user_id) SELECT id, id FROM auth.users;
-- Cleo deletes her own account, through a function of the application.
CREATE FUNCTION test.delete_me() RETURNS void LANGUAGE sql SECURITY DEFINER AS 'DELETE FROM auth.users WHERE id = auth.uid()';
SELECT test.be(3), test.delete_me(), test.be('none');

CREATE FUNCTION test.access(person int) RETURNS text LANGUAGE plpgsql
SET role = 'authenticated' SET request.jwt.claims = '' AS $$
BEGIN
    PERFORM set_config('request.jwt.claims', json_build_object('sub', test.id(person), 'app_metadata', '{"staff": ["forum", "spaces"]}'::json)::text, true);
    RETURN concat((SELECT count(*) FROM forum.community_posts), forum.is_staff()::int, forum.is_member()::int,
                  (SELECT count(*) FROM founders.social_feed_posts), founders.shows_posts(test.id(1))::int,
                  (SELECT count(*) FROM spaces.spaces), spaces.is_staff()::int, spaces.may_write_in(test.id(10))::int,
                  (SELECT count(*) FROM tenancy.organizations), (SELECT count(*) FROM linkup.users));
END
$$;
CREATE VIEW test.everybody AS
SELECT string_agg(test.access(n) || founders.has_consent(test.id(n), 'messaging')::int, ' ' ORDER BY n) AS access FROM generate_series(1, 4) n;

SELECT test.equal(access, '11111111111 00000000000 00000000000 00000000000') FROM test.everybody;
ALTER TABLE auth.users ENABLE ROW LEVEL SECURITY;
SELECT test.equal(access, '11111111111 00000000000 00000000000 00000000000', 'under row-level security') FROM test.everybody;

-- With these grants, the lookup runs as SQL, and cannot tell who lives. The forum's posts need no grant.
REVOKE SELECT ON auth.users FROM :"owner";
GRANT SELECT (id, deleted_at) ON auth.users TO :"owner";
SELECT test.equal(access, '10000000000 00000000000 00000000000 00000000000', 'with hidden rows') FROM test.everybody;
ALTER TABLE auth.users DISABLE ROW LEVEL SECURITY;
SELECT test.equal(access, '11111111111 00000000000 00000000000 00000000000', 'with grants on columns') FROM test.everybody;
REVOKE SELECT (id, deleted_at) ON auth.users FROM :"owner";
SELECT test.fails('SELECT test.access(1)', '42501', 'users');
ROLLBACK;
