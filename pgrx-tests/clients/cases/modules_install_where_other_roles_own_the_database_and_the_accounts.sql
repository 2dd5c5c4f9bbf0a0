-- The roles of docs/modules/supabase.md. The rollback removes them from the cluster.
BEGIN;
CREATE ROLE supabase_like_owner BYPASSRLS;
CREATE ROLE supabase_like_auth;
ALTER DATABASE :"DBNAME" OWNER TO supabase_like_owner;
CREATE SCHEMA auth AUTHORIZATION supabase_like_auth
    CREATE TABLE users (id uuid PRIMARY KEY, email varchar(255), raw_user_meta_data jsonb, is_anonymous boolean, deleted_at timestamptz);
ALTER TABLE auth.users ENABLE ROW LEVEL SECURITY;
CREATE FUNCTION auth.jwt() RETURNS jsonb LANGUAGE sql STABLE RETURN nullif(current_setting('request.jwt.claims', true), '')::jsonb;
CREATE FUNCTION auth.uid() RETURNS uuid LANGUAGE sql STABLE RETURN (auth.jwt() ->> 'sub')::uuid;
CREATE FUNCTION auth.role() RETURNS text LANGUAGE sql STABLE RETURN auth.jwt() ->> 'role';
GRANT USAGE ON SCHEMA auth TO PUBLIC;
GRANT SELECT, REFERENCES, TRIGGER ON auth.users TO supabase_like_owner;
CREATE PUBLICATION supabase_realtime;
ALTER PUBLICATION supabase_realtime OWNER TO supabase_like_owner;
CREATE EXTENSION community_core;

SELECT test.equal(array_agg(DISTINCT c.relreplident), '{f}', 'a deletion is published with its post_id')
FROM pg_publication_rel p JOIN pg_class c ON c.oid = p.prrelid JOIN pg_attribute a ON a.attrelid = c.oid AND a.attname = 'post_id';
SELECT test.be('supabase_like_auth');
INSERT INTO auth.users (id, email) VALUES (test.id(1), 'ada@example.org');
SELECT test.be(1);
INSERT INTO founders.social_feed_posts (content) VALUES ('Hello');
SELECT test.be('supabase_like_auth');
DELETE FROM auth.users;
SELECT test.be('supabase_like_owner');
SELECT test.equal(count(*), 0) FROM founders.social_feed_posts;
ROLLBACK;
