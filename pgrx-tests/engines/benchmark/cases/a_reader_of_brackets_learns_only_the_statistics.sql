-- modules: none
-- Default privileges open everything, and the table has row-level security. The application reads
-- with a role of its own. One person lives alone in a village.
SELECT 'CREATE ROLE brackets_reader' WHERE to_regrole('brackets_reader') IS NULL \gexec
\ir ../brackets.sql
ALTER TABLE users ENABLE ROW LEVEL SECURITY;
ALTER DEFAULT PRIVILEGES GRANT ALL ON TABLES TO PUBLIC, anon, authenticated;
INSERT INTO users VALUES (61, 2e9, 'village', true), (62, NULL, 'city 0', true), (63, 50000, 'city 0', NULL);
RESET ROLE;
SELECT test.equal(brackets(), '{"included": 60, "beyond the edges": 1, "no value": 1, "no consent": 1}');
GRANT SELECT ON ranges TO brackets_reader;
SELECT brackets();
SELECT test.equal(relowner::regrole, 'salaries_owner'),
       test.equal(relacl[2:]::text, '{authenticated=r/salaries_owner,brackets_reader=r/salaries_owner}')
FROM pg_class WHERE oid = 'ranges'::regclass;

CREATE FUNCTION explained_rows(city text) RETURNS jsonb LANGUAGE plpgsql AS $$
DECLARE
    plan jsonb;
BEGIN
    EXECUTE format('EXPLAIN (ANALYZE, FORMAT JSON) SELECT * FROM ranges WHERE city = %L', city) INTO plan;
    RETURN jsonb_path_query_array(plan, '$.**."Actual Rows"');
END $$;

-- A new session has not loaded the library yet.
\connect
SET ROLE brackets_reader;
SELECT test.equal(count(*), 3, 'two cities and the total') FROM ranges WHERE 1 / (city IS DISTINCT FROM 'village')::integer = 1;
SELECT test.equal(explained_rows('village'), explained_rows('nowhere'));
SET request.jwt.claims = '{"is_anonymous": true}';
SELECT test.equal(count(*), 0, 'rows for an anonymous sign-in') FROM ranges;
RESET request.jwt.claims;
RESET ROLE;

SELECT array_agg(ranges ORDER BY city) AS earlier FROM ranges \gset
UPDATE users SET salary = salary - (salary - 40000) % 15000;
SELECT test.equal(array_agg(ranges ORDER BY city), :'earlier', 'after changes within the brackets') FROM ranges;
SET community_core.min_k = 31;
SELECT test.equal(count(*), 1, 'only the total reaches min_k') FROM ranges;
RESET community_core.min_k;
ALTER TABLE users DROP CONSTRAINT users_pkey;
INSERT INTO users SELECT 61, 50000, 'village', true FROM generate_series(1, 5);
SELECT test.equal(count(*), 0, 'groups of one person with six rows') FROM ranges WHERE city = 'village';

CREATE SCHEMA IF NOT EXISTS auth;
CREATE TABLE auth.users AS SELECT test.id(n), n = 5 AS is_anonymous FROM generate_series(1, 5) AS n;
CREATE TABLE members AS SELECT id, 50000 AS salary, true AS shares FROM auth.users;
CREATE UNIQUE INDEX ON members (id);
SELECT test.equal(brackets(name => 'of_members', target => 'members', dimensions => '{}'), '{"included": 4, "not eligible": 1}');
SELECT test.equal(count(*), 0, 'groups of four people and an anonymous account') FROM of_members;
SET community_core.allow_anonymous_sign_ins = on;
SELECT test.equal(count(*), 1, 'groups if such accounts are allowed') FROM of_members;
