-- modules: none
-- slow
-- PostgreSQL 19 adds ON CONFLICT DO SELECT, REPACK and constraints that can stop being enforced.
-- Earlier versions run the nearest statements that they have, and must end with the same data.
SELECT current_setting('server_version_num')::int >= 190000 AS is_19 \gset
\if :is_19
\set get 'DO SELECT RETURNING *'
\set get_locked 'DO SELECT FOR UPDATE RETURNING *'
\set repack 'REPACK (CONCURRENTLY)'
\set relax 'ALTER TABLE %s ALTER CONSTRAINT %s NOT ENFORCED'
\else
\set get 'DO NOTHING RETURNING *'
\set get_locked 'DO NOTHING RETURNING *'
\set repack 'VACUUM FULL'
\set relax 'ALTER TABLE %s DROP CONSTRAINT %s'
\endif

CREATE ROLE case_owner_19;
SELECT format('ALTER DATABASE %I OWNER TO case_owner_19', current_database()) \gexec
SET ROLE case_owner_19;
SET search_path = public, community_core;
CREATE TABLE users (id int PRIMARY KEY, name text, team text, salary int, shares boolean, notes int DEFAULT 0, best int);
CREATE TABLE notes (id int PRIMARY KEY, user_id int NOT NULL CONSTRAINT author REFERENCES users ON DELETE CASCADE,
                    stars int CONSTRAINT few CHECK (stars <= 5), link text);
CREATE INDEX ON notes (user_id, stars);
CREATE TABLE memos (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), body text);
CREATE TABLE friends (a int NOT NULL, b int NOT NULL, PRIMARY KEY (a, b), CONSTRAINT ordered CHECK (a < b));
CREATE TABLE likes (who int, whom int, yes boolean, PRIMARY KEY (who, whom));
CREATE TABLE matches (a int, b int, PRIMARY KEY (a, b), CHECK (a < b));
INSERT INTO users SELECT n, 'user ' || n, 'team ' || n % 2, 100 + n * 7, true FROM generate_series(1, 20) AS n;
SELECT audit_tables(tables => '{users,notes}');
SELECT create_rollup('users', 'notes', 'count(*)', 'notes'), create_rollup('users', 'best', 'max(stars)', 'notes');
SELECT create_value_rules('notes', '{"link": "link"}'), protect_columns('memos', server => '{id}');
SELECT create_canonical_pair('friends', 'a', 'b'), create_mutual_choice('likes', '{}', 'who', 'whom', 'yes', 'matches');
SELECT benchmark_table(name => 'pay', target => 'users', subject => 'id', value => 'salary', consent => 'shares', dimensions => '{team}');
SELECT declare_people('users');
GRANT ALL ON memos, notes TO anon;
CREATE VIEW wrong_counts AS
SELECT id FROM users WHERE (notes, best) IS DISTINCT FROM (SELECT (count(*)::int, max(stars)) FROM notes WHERE user_id = users.id);
CREATE VIEW published AS SELECT contributors::int FROM pay WHERE team IS NULL;

-- A row that an upsert only selects is neither counted nor logged, and changes no choice or consent.
INSERT INTO notes VALUES (1, 1, 3) ON CONFLICT (id) :get;
INSERT INTO notes VALUES (1, 2, 5) ON CONFLICT (id) :get;
INSERT INTO notes VALUES (1, 1, 5), (2, 1, 4), (3, 2, 1) ON CONFLICT (id) :get_locked;
INSERT INTO users VALUES (1, 'other', 'team 0', 900, false, 77) ON CONFLICT (id) :get_locked;
SELECT test.equal((notes, best), (2, 4), 'counted notes') FROM users WHERE id = 1;
SELECT test.equal(count(*), 3, 'logged inserts') FROM audit_feed(target => 'notes');
SELECT test.equal((TABLE published), 20, 'published people');
INSERT INTO friends VALUES (1, 2), (2, 1) ON CONFLICT (a, b) :get;
SELECT test.equal(count(*), 1, 'friendships') FROM friends;
INSERT INTO likes VALUES (1, 2, true), (2, 1, false), (3, 1, true);
INSERT INTO likes VALUES (2, 1, true), (1, 3, true) ON CONFLICT (who, whom) :get;
SELECT test.equal(string_agg(a || '-' || b, ' '), '1-3', 'matches') FROM matches;

SET ROLE anon;
SELECT test.fails($$INSERT INTO memos VALUES (test.id(1), 'a') ON CONFLICT (id) $$ || :'get', '42501', 'cannot choose');
SELECT test.fails($$INSERT INTO memos VALUES (DEFAULT, 'a'), (test.id(1), 'b') ON CONFLICT (id) $$ || :'get', '42501', 'cannot choose');
SELECT test.fails($$INSERT INTO notes VALUES (9, 1, 1, 'javascript:1') ON CONFLICT (id) $$ || :'get', '23514', 'link');
SET ROLE case_owner_19;

-- A rewrite moves every row without a trigger. It must lose no pending withdrawal and no history.
SET community_core.audit_context = 'mistake';
UPDATE notes SET stars = 2;
RESET community_core.audit_context;
UPDATE users SET shares = false WHERE id = 20;
:repack users;
:repack notes;
:repack public_audit.audit_log;
SELECT test.holds((TABLE published) < 20, 'the withdrawal counts after the rewrite');
SELECT revert_changes('notes', context => 'mistake');
SELECT test.equal(array_agg(stars ORDER BY id), '{3,4,1}', 'reverted stars') FROM notes;
INSERT INTO notes VALUES (4, 1, 5);
SELECT test.equal(count(*), 0, 'wrong counts after the rewrite') FROM wrong_counts;

-- A constraint that is not enforced proves nothing, although the session has relied on it so far.
SELECT format(:'relax', 'friends', 'ordered'), format(:'relax', 'notes', 'few'), format(:'relax', 'notes', 'author') \gexec
SELECT test.fails('INSERT INTO friends VALUES (3, 3)', '23514');
INSERT INTO notes VALUES (5, 21, 9);
INSERT INTO users (id) VALUES (21);
SELECT test.equal((notes, best), (1, 9), 'a note that is older than its author') FROM users WHERE id = 21;
SET community_core.audit_context = 'cleanup';
DELETE FROM users WHERE id = 21;
RESET community_core.audit_context;
SELECT revert_changes('users', context => 'cleanup');
SELECT test.equal((notes, best), (1, 9), 'the restored author') FROM users WHERE id = 21;
SELECT test.equal(count(*), 0, 'wrong counts without the foreign key') FROM wrong_counts;

SELECT erase_person('users', '2');
CALL maintain();
SELECT test.equal(count(*), 0, 'entries with the erased name') FROM public_audit.audit_log AS entry WHERE entry::text ~ 'user 2\M';
SELECT test.equal(count(*), 0, 'problems of the log') FROM verify_audit('public_audit.audit_log');
RESET ROLE;
SELECT format('ALTER DATABASE %I OWNER TO CURRENT_USER', current_database()) \gexec
DROP OWNED BY case_owner_19 CASCADE;
DROP ROLE case_owner_19;
