-- modules: none
-- slow
-- A job updates each profile twice, and commits after each row. Two of the owners then delete their
-- accounts, and the job is undone. Afterwards, two sessions undo deletions from a table without a key.
\ir ../undoing.sql
\ir ../../support/race.sql
CREATE TABLE users (id int PRIMARY KEY);
CREATE TABLE profiles (id int PRIMARY KEY, user_id int REFERENCES users ON DELETE CASCADE, settings json, api_token text);
CREATE TABLE labels (name text);
INSERT INTO users SELECT generate_series(1, 5);
INSERT INTO profiles SELECT id, id, '0' FROM users;
INSERT INTO labels VALUES ('a'), ('b'), ('c');
SELECT audit_tables(tables => '{users, profiles, labels}'), declare_people('users');
SELECT test.erase_at_commit();
SET community_core.audit_context = 'job';
SELECT format('UPDATE profiles SET settings = %L WHERE id = %s', round, id) FROM users, generate_series(1, 2) round \gexec
RESET community_core.audit_context;
DELETE FROM users WHERE id < 3;

BEGIN;
SELECT test.equal(array_agg(DISTINCT key), '{3, 4, 5}', 'the rows that are not erased')
FROM revert_changes('profiles', context => 'job', confirm => '{partial}') WHERE outcome <> 'erased';
SELECT test.equal(count(*), 0, 'advisory locks') FROM pg_locks WHERE pid = pg_backend_pid() AND locktype = 'advisory';
ROLLBACK;

\set said `psql -XAtqc "SELECT community_core.revert_changes('profiles', context => 'job', confirm => '{partial}')" 2>&1`
SELECT test.equal(regexp_count(:'said', warning), 1, :'said')
FROM unnest('{present secrets, as jsonb prints it, the revert is partial}'::text[]) warning;

SELECT format('SET LOCAL community_core.audit_context = %L; DELETE FROM labels WHERE name = %1$L', name) FROM labels \gexec
CREATE FUNCTION undo(context text) RETURNS text LANGUAGE sql
RETURN format($$SELECT count(*) FROM community_core.revert_changes('labels', context => %L)$$, context);
CALL test.race(undo('a'), undo('b'), $$SELECT test.equal(pg_blocking_pids(pid), '{}', 'an unrelated undo does not wait') FROM test.other$$);
CALL test.race(undo('c'), undo('c'));
SELECT test.holds(error ~ 'has a row like a deleted one again', error) FROM test.other;
SELECT test.equal(array_agg(name ORDER BY name), '{a, b, c}') FROM labels;

SET community_core.audit_context = 'all';
DELETE FROM labels;
RESET community_core.audit_context;
SELECT test.dblink_exec('other', $$SET default_transaction_isolation = 'repeatable read'$$);
CALL test.race(undo('all'), undo('all'));
SELECT test.equal(array_agg(name ORDER BY name), '{a, b, c}', 'an older snapshot doubles no row') FROM labels;
