-- modules: none
-- slow
-- Sixty users are published in blocks, and twenty more arrive. Their owner, who is no superuser,
-- switches to brackets and back.
\ir ../../ddl/session.sql
\ir ../salaries.sql
\ir ../clock.sql
SELECT publish();
SELECT test.show_rough_rows('pay');
CREATE PROCEDURE switch(edges text) LANGUAGE sql AS $$ SELECT community_core.set_option('pay', 'brackets', edges) $$;
CREATE FUNCTION shown() RETURNS bigint LANGUAGE sql AS $$ SELECT coalesce(max(contributors), 0) FROM community_core.benchmark('pay') $$;
\set edges {40000,55000,70000,85000,100000}
INSERT INTO users SELECT n, 1000 * n, 'city 1', true FROM generate_series(61, 80) AS n;

-- A reader whose snapshot is older than the switch gets no brackets of published people either.
RESET ROLE;
SELECT test.dblink_exec('BEGIN ISOLATION LEVEL REPEATABLE READ; DO $$ BEGIN PERFORM FROM users; END $$');
SET ROLE salaries_owner;
CALL switch(:'edges');
RESET ROLE;
SELECT test.holds(people IN (20, 60), 'either the blocks or the new people') FROM test.dblink('SELECT shown()') AS r (people bigint);
SELECT test.dblink_exec('COMMIT');
SET ROLE salaries_owner;

SELECT test.equal(shown(), 20, 'only new people'), test.equal(publish(), '{"included": 20, "in cooldown": 60}');
SELECT test.equal(publish(dry_run => true), '{"included": 80}');
SELECT test.equal(share, 0.2, 'the share of the new people') FROM community_core.benchmark_shares('pay');
SELECT community_core.set_option('pay', 'min_coverage', '0.5');
SELECT test.equal(reason, 'below min_coverage') FROM community_core.benchmark_coverage('pay');
SELECT community_core.set_option('pay', 'min_coverage', '0');

BEGIN;
DELETE FROM users WHERE id > 60;
SELECT test.equal((reason, back_on)::text, ('people rest', current_date + 30)::text) FROM community_core.benchmark_coverage('pay');
ROLLBACK;

CALL refresh('29 days', 'pay');
SELECT test.equal(shown(), 20, 'on day 29');
CALL pass('2 days', 'pay');
SELECT test.equal(shown(), 80, 'after the cooldown, without a refresh');
UPDATE users SET shares = false WHERE id = 1;
SELECT test.equal(shown(), 75, 'a withdrawal counts at once');
CALL refresh('0', 'pay');
SELECT test.equal((SELECT count(*) FROM pay_people WHERE subject = 1 OR value IS NOT NULL) + (SELECT count(*) FROM pay_blocks) + (SELECT count(*) FROM pay_memory)
                  + (SELECT count(*) FROM pay_queue) + (SELECT count(*) FROM pay_withdrawn), 0, 'stored rows');
SELECT test.equal(count(*), 0, 'warnings') FROM warnings;

-- A reset by mistake can be taken back.
CALL switch(NULL);
CALL refresh('1 day', 'pay');
SELECT test.equal(shown(), 0, 'after a reset');
CALL switch(:'edges');
SELECT test.equal(shown(), 75, 'brackets again');

-- After lost commits, anybody may have been in a block, and no switch ends that cooldown.
SELECT community_core.rest_benchmarks();
SELECT test.equal(shown(), 0, 'after lost commits');
CALL switch(NULL);
CALL switch(:'edges');
SELECT test.equal(shown(), 0, 'after lost commits and two switches');
CALL refresh('31 days', 'pay');

CALL switch(NULL);
CALL refresh('29 days', 'pay');
SELECT test.equal(shown(), 0, '29 days after a reset');
CALL refresh('2 days', 'pay');
SELECT test.equal(publish(), '{"included": 79, "no consent": 1}'), test.holds(p25 IS NOT NULL, 'blocks have quartiles') FROM pay;
SELECT test.equal(count(*), 0, 'warnings') FROM warnings;
