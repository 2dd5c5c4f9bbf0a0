-- modules: none
-- A second session rewrites a table or its log after a reading function's statement has taken its
-- snapshot, first under READ COMMITTED and then under REPEATABLE READ.
SET search_path = public, community_core;
CREATE TABLE teams (id int PRIMARY KEY, size int NOT NULL DEFAULT 0);
CREATE TABLE players (id int PRIMARY KEY, team_id int REFERENCES teams, goals int);
SELECT audit_changes('players', erasable => true), create_counter('players', 'team_id', 'teams', 'size');
INSERT INTO teams VALUES (1);
INSERT INTO players VALUES (1, 1, 0), (2, 1, 0);
\ir ../../ddl/session.sql
-- The other session rewrites a table after the calling statement has taken its snapshot.
CREATE FUNCTION rewritten(name regclass) RETURNS regclass LANGUAGE plpgsql AS $$
BEGIN
    PERFORM test.dblink_exec(format('ALTER TABLE %s ADD %I float8 DEFAULT random()', name, gen_random_uuid()));
    RETURN name;
END $$;
SELECT test.equal(count(*), 2, 'rows of the rewritten table') FROM audit_table_at(rewritten('players'), now());
SELECT test.equal(count(*), 0, 'rows that differ from the log') FROM verify_recording(rewritten('players'));
SELECT test.equal(count(*), 0, 'wrong counters') FROM verify_counters(CASE WHEN rewritten('players') IS NOT NULL THEN 'teams'::regclass END);
SELECT test.equal(count(*), 0, 'verification faults') FROM verify_audit(rewritten('audit_log'));
SELECT test.equal(count(*), 1, 'entries in the history') FROM audit_history('players', '1', rewritten('audit_log'));
SELECT test.equal(erased, 1, 'entries erased') FROM erase_audit_record('players', '1', rewritten('audit_log'));

CREATE TABLE consents (user_id int, category text, enabled boolean);
CREATE TABLE pay (subject int, value int, observed_at date, city text);
SELECT create_benchmark('figures', 'TABLE pay', '{city}', consent => 'consents', watch => '{"pay": "subject"}', minimum => 0, maximum => 100);
INSERT INTO consents SELECT n, 'benchmarks', true FROM generate_series(1, 5) n;
INSERT INTO pay SELECT n, n, now(), 'Oslo' FROM generate_series(1, 5) n;
SELECT test.equal(max(people), 5, 'people in the benchmark') FROM benchmark_accuracy(CASE WHEN rewritten('consents') IS NOT NULL THEN 'figures' END);

BEGIN ISOLATION LEVEL REPEATABLE READ;
SELECT rewritten('players'), rewritten('audit_log');
SELECT test.fails('SELECT ' || call, '40001', 'rewritten') FROM unnest(ARRAY[
    $$audit_table_at('players', now())$$, $$verify_recording('players')$$, $$verify_audit('audit_log')$$,
    $$audit_history('players', '2')$$, $$export_audit('audit_log')$$, $$erase_audit_record('players', '2')$$,
    $$verify_counters('teams')$$]) AS call;
COMMIT;
