-- modules: none
-- An owner who is no superuser replaces stored counts, and omits parent_key for tables of statistics.
\ir ../../../support/hints.sql
SET search_path = public, community_core;
SET client_min_messages = error;
SELECT current_database() || '_owner' AS owner \gset
CREATE ROLE :owner;
ALTER DATABASE :"DBNAME" OWNER TO :owner;
SET ROLE :owner;
CREATE VIEW doubts AS SELECT * FROM status() WHERE check_name = 'rollup_doubt' AND level <> 'ok';
CREATE TABLE accounts (id int PRIMARY KEY, "Fans" numeric NOT NULL DEFAULT 0);
CREATE TABLE follows (idol int REFERENCES accounts, weight int) PARTITION BY LIST (idol);
CREATE TABLE all_follows PARTITION OF follows DEFAULT;
CREATE INDEX ON follows (idol, weight);
INSERT INTO accounts VALUES (1), (2);
INSERT INTO follows VALUES (1, 5), (2, -5);
CREATE FUNCTION is_doubted(first numeric, second numeric, aggregate text, validate boolean DEFAULT true) RETURNS boolean LANGUAGE plpgsql AS $$
DECLARE
    is_doubted boolean;
BEGIN
    UPDATE accounts SET "Fans" = CASE id WHEN 1 THEN first ELSE second END;
    PERFORM create_rollup('accounts', 'Fans', aggregate, 'follows', validate => validate);
    is_doubted := EXISTS (TABLE doubts);
    PERFORM drop_rollup('accounts', 'Fans');
    RETURN is_doubted;
END $$;
SELECT test.equal(is_doubted(first, second, aggregate), expected, concat_ws(' ', first, second, aggregate))
FROM (VALUES (1, 4, 'count(*)', true), (1, 3, 'count(*)', false), (0, 0, 'count(*)', false), (90, -90, 'sum(weight)', true),
             (9, -9, 'sum(weight)', false), (90, 90, 'max(weight)', false), ('NaN'::numeric, 90, 'sum(weight)', false)) AS calls (first, second, aggregate, expected);
SELECT test.equal(is_doubted(90, 90, 'count(*)', validate => false), false);

-- The warning has both totals. The doubt follows a rename, and the offered definition ends it.
UPDATE accounts SET "Fans" = 450;
\set said `psql -qXAt -c "SELECT community_core.create_rollup('accounts', 'Fans', 'count(*)', 'follows', at_commit => true)" 2>&1`
SELECT test.holds(:'said' ~ 'WARNING.*from 900 to 2', :'said');
ALTER TABLE accounts RENAME "Fans" TO fans;
SELECT test.equal(string_agg(level || ' ' || object, ', '), 'warn public.accounts.fans') FROM doubts;
SELECT test.holds(EXISTS (SELECT FROM doctor() AS line WHERE line::text ~ 'may have the wrong definition'));
SELECT test.offered(hint, 1) FROM doubts \gexec
SELECT test.equal(count(*), 0, 'doubts after the confirmation'), test.holds((SELECT at_commit FROM rollups())) FROM doubts;
SELECT create_rollup('accounts', 'fans', 'count(*) FILTER (WHERE false)', 'follows');
SELECT test.equal(count(*), 0, 'doubts after a change of an existing rollup') FROM doubts;

CREATE TABLE users (id int PRIMARY KEY, name text UNIQUE, UNIQUE (name, id));
CREATE TABLE posts (author int REFERENCES users, name text);
CREATE INDEX ON posts (author);
CREATE FUNCTION is_assumed(columns text, child_key text[] DEFAULT '{author}') RETURNS boolean LANGUAGE plpgsql AS $$
DECLARE
    is_assumed boolean;
BEGIN
    EXECUTE format('CREATE TABLE stats (n int, %s)', columns);
    PERFORM create_rollup('stats'::text::regclass, 'n', 'count(*)', 'posts', child_key);
    is_assumed := EXISTS (TABLE doubts);
    PERFORM drop_rollup('stats'::text::regclass, 'n');
    DROP TABLE stats;
    RETURN is_assumed;
END $$;
SELECT test.equal(is_assumed(columns), expected, columns)
FROM (VALUES ('id int PRIMARY KEY, u bigint UNIQUE REFERENCES users', true), ('id serial PRIMARY KEY', true),
             ('id serial PRIMARY KEY, u int UNIQUE REFERENCES users', false), ('id int PRIMARY KEY, u int REFERENCES users', false),
             ('id int PRIMARY KEY REFERENCES users, u int UNIQUE REFERENCES users', false),
             ('id int PRIMARY KEY, u text UNIQUE REFERENCES users (name)', false)) AS tables (columns, expected);
SELECT test.holds(is_assumed('a int, b text, c text, d int, PRIMARY KEY (a, b), UNIQUE (c, d), FOREIGN KEY (c, d) REFERENCES users (name, id)', '{author,name}'));

-- The warning offers each key. Repeating the same call keeps the doubt, and passing a key ends it.
CREATE TABLE stats (id int PRIMARY KEY, a int UNIQUE REFERENCES users, b int UNIQUE REFERENCES users, n int);
SELECT create_rollup('stats', 'n', 'count(*)', 'posts', '{author}');
\set said `psql -qXAt -c "SELECT community_core.create_rollup('stats', 'n', 'count(*)', 'posts', '{author}')" 2>&1`
SELECT test.holds(:'said' ~ $$parent_key => ARRAY\['a'\] or parent_key => ARRAY\['b'\] or parent_key => ARRAY\['id'\]$$, :'said');
SELECT test.offered(hint, 2) FROM doubts \gexec
SELECT test.equal(count(*), 0, 'rollups after the second choice') FROM rollups('stats');
\set said `psql -qXAt -c "SELECT community_core.create_rollup('stats', 'n', 'count(*)', 'posts', '{author}', '{a}')" 2>&1`
SELECT test.equal(:'said', ''), test.equal(count(*), 0, 'doubts with parent_key') FROM doubts;

RESET ROLE;
REASSIGN OWNED BY :owner TO CURRENT_USER;
DROP OWNED BY :owner;
DROP ROLE :owner;

-- A copy without parent_key would compare posts.id with the link's own id.
CREATE TABLE threads (id int PRIMARY KEY, is_live boolean);
CREATE TABLE taggings (id int PRIMARY KEY, thread_id int REFERENCES threads, is_live boolean);
SELECT create_rollup('taggings', 'is_live', 'max(is_live)', 'threads', '{id}');
SELECT test.equal(count(*), 1, 'doubts about the copy') FROM doubts WHERE object ~ 'taggings';
SELECT drop_rollup('taggings', 'is_live'), create_rollup('taggings', 'is_live', 'max(is_live)', 'threads', '{id}', '{thread_id}');
SELECT test.equal(count(*), 0, 'doubts about the corrected copy') FROM doubts WHERE object ~ 'taggings';
