-- modules: none
-- slow
-- The option brackets is set and reset during a wait. Then edges and values change in ways that would narrow the brackets.
\ir ../clock.sql
\ir ../salaries.sql
SELECT publish();
CREATE PROCEDURE switch(edges text) LANGUAGE sql AS $$ SELECT community_core.set_option('pay'::text::regclass, 'brackets', edges) $$;
CREATE FUNCTION shown() RETURNS bigint LANGUAGE sql AS $$ SELECT coalesce(max(contributors), 0) FROM community_core.benchmark('pay') $$;
\set wide {40000,60000,80000,110000}
\set narrow {40000,50000,60000,70000,80000,110000}
SELECT community_core.drop_benchmark('pay');
SELECT publish();
SELECT publish(dimensions => '{city}');
CALL switch(:'wide');
CALL switch(NULL);
SELECT community_core.forget_rules('users');
SELECT publish();
SELECT test.equal(shown(), 60, 'forget_rules ends the wait after other dimensions and two switches');
CALL switch(:'wide');
CALL refresh('31 days', 'pay');

-- The hint depends on whether drop_benchmark would succeed.
CREATE VIEW report AS TABLE pay;
\set said `psql -qX -c "CALL switch(':narrow')" 2>&1`
SELECT substring(:'said', 'HINT: +Run (.*NULL\))') \gexec
CALL switch(:'narrow');
CALL switch(NULL);
CALL switch(:'narrow');
CALL refresh('29 days', 'pay');
SELECT test.equal(shown(), 0, 'narrower brackets on day 29');
CALL refresh('2 days', 'pay');
SELECT test.equal(max(contributors), 60, 'narrower brackets on day 31') FROM report;

SELECT test.equal(publish('salary + 0'), '{"included": 60}', 'the same brackets');
SELECT test.equal(publish('salary + 2000'), '{"in cooldown": 60}', 'shifted values');
CALL refresh('31 days', 'pay');
SELECT test.equal(shown(), 60, 'a month after shifted values');
CALL switch(NULL);
SELECT publish('salary + 4000');
CALL switch(:'narrow');
SELECT test.equal(shown(), 0, 'values that were shifted while the option was reset');
CALL refresh('31 days', 'pay');

DROP VIEW report;
\set said `psql -qX -c "CALL switch('{40000,45000,50000,110000}')" 2>&1`
SELECT substring(:'said', 'HINT: +Run (.*drop_benchmark.*?\))') \gexec
SELECT test.equal(publish(), '{"in cooldown": 60}', 'after the hint to drop it');
CALL switch('{40000,45000,50000,110000}');
