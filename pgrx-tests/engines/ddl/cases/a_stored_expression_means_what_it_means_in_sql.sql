-- modules: none
-- slow
-- Some comparisons of citext would become case-sensitive when their SQL is stored. Each feature gets
-- each of them, and then the form that the hint suggests.
\ir ../session.sql
SET search_path = public, community_core;
SET client_min_messages = error;
CREATE EXTENSION citext;
CREATE DOMAIN label AS citext;
CREATE TABLE teams (id int PRIMARY KEY, size int NOT NULL DEFAULT 0);
CREATE TABLE people (id int PRIMARY KEY, team_id int REFERENCES teams, answer citext, other label, pay int, left_at date, note text);
INSERT INTO teams VALUES (1);
INSERT INTO people SELECT n, 1, ('{No, yes, NULL}'::text[])[1 + n % 3], 'NO', 1000 + n, '2020-01-01' FROM generate_series(1, 60) AS n;
CREATE TABLE consents (user_id int, category text, enabled boolean);

CREATE TABLE forms (refused, hint, instead) AS VALUES
    ($$answer IS DISTINCT FROM 'no'$$, 'IS NOT TRUE', $$(answer = 'no') IS NOT TRUE$$),
    ('answer IS NOT DISTINCT FROM other', 'Negate', 'NOT ((answer = other) IS NOT TRUE AND num_nonnulls(answer, other) > 0)'),
    ($$nullif(answer, 'no') IS NULL$$, 'THEN NULL', $$CASE WHEN answer = 'no' THEN NULL ELSE answer END IS NULL$$),
    ($$CASE answer WHEN 'no' THEN false ELSE true END$$, 'WHEN x = y', $$CASE WHEN answer = 'no' THEN false ELSE true END$$),
    ($$(team_id, answer) < (1, 'no')$$, 'one column', $$team_id < 1 OR team_id = 1 AND answer < 'no'$$);
SELECT test.fails(format('SELECT ' || call, refused), '0A000', hint) FROM forms, (VALUES
    ($$create_rollup('teams', 'size', 'count(*)', 'people', filter => %L)$$),
    ($$create_rollup('teams', 'size', 'sum((' || %L || ')::int)', 'people')$$),
    ($$create_retention_policy('people', 'left_at', '1 day', 'delete', condition => %L)$$),
    ($$create_retention_policy('people', 'left_at', '1 day', 'anonymize', jsonb_build_object('note', %L))$$),
    ($$benchmark_table('pay', 'people', 'id', 'pay', %L)$$),
    ($$create_bracket_view('pay', 'people', 'id', 'pay', %L, edges => '{0, 2000, 4000, 6000}')$$),
    ($$create_benchmark('pay', 'SELECT id AS subject, pay AS value, now() AS observed_at FROM people WHERE ' || %L, '{}', 'pay', consent => 'consents')$$),
    ($$declare_personal_data('people', 'id', condition => %L)$$)) AS calls (call);
SELECT test.fails(format($$SELECT create_retention_policy('people', 'left_at', '1 day', 'delete', condition => %L)$$, condition), '0A000', hint)
FROM (VALUES ('(id, answer) IN (SELECT id, other::citext FROM people)', 'one column'),
             ('EXISTS (SELECT FROM people a JOIN people b USING (answer))', 'Join with ON')) AS subqueries (condition, hint);

SELECT format($$SELECT create_rollup('teams', 'size', 'count(*)', 'people', filter => %L)$$, filter),
       format('SELECT test.equal(size, (SELECT count(*) FROM people WHERE %s), %1$L) FROM teams', meaning)
FROM (SELECT instead, refused FROM forms UNION ALL
      SELECT one, one FROM unnest(ARRAY[$$answer::text IS DISTINCT FROM 'no'$$, 'answer::text IS DISTINCT FROM other::text',
                                        'answer IS DISTINCT FROM note', $$answer IN ('no', 'maybe')$$]) AS one) AS accepted (filter, meaning) \gexec

-- Release 0.13.0 stored the first form, and a dump of its views has explicit casts.
SELECT create_rollup('teams', 'size', 'count(*)', 'people', filter => $$answer <> 'no'$$);
CREATE PROCEDURE create_features() LANGUAGE sql AS $body$
    SELECT create_retention_policy('people', 'left_at', '1 day', 'delete', condition => $$answer <> 'no'$$);
    SELECT FROM benchmark_table('pay', 'people', 'id', 'pay', $$answer <> 'no'$$);
$body$;
CALL create_features();
SELECT test.holds(EXISTS (TABLE pay), 'the benchmark shows a row');
SET search_path = '';
SELECT replace(statement, 'OPERATOR(public.<>)', 'IS DISTINCT FROM')
FROM (SELECT replace(pg_get_triggerdef(oid), 'CREATE', 'CREATE OR REPLACE') FROM pg_trigger WHERE tgrelid = 'public.people'::regclass AND tgname ~ '^(maintain|retention)'
      UNION ALL SELECT format('CREATE OR REPLACE VIEW %s WITH (security_invoker) AS %s', oid::regclass, pg_get_viewdef(oid))
      FROM pg_class WHERE relname IN ('pay_source', 'pay_consents')) AS stored (statement) \gexec
SELECT format('CREATE OR REPLACE VIEW %s WITH (security_invoker) AS %s', oid::regclass, pg_get_viewdef(oid)) FROM pg_class WHERE relname IN ('pay_source', 'pay_consents') \gexec
SET search_path = public, community_core;

ALTER TABLE people RENAME answer TO reply;
ALTER TABLE people RENAME reply TO answer;
CALL apply_retention();
SELECT test.equal(count(*), 60, 'people after the stored policy') FROM people;
SELECT test.equal(count(*), 0, 'rows of the stored benchmark') FROM pay;
SELECT test.equal(string_agg(engine, ' ' ORDER BY engine), 'benchmark counter retention policy') FROM attachments() WHERE problem ~ 'IS DISTINCT FROM';
SELECT test.holds(count(*) >= 3, 'status() has the hint for each') FROM status() WHERE level <> 'ok' AND hint ~ 'IS NOT TRUE';

SELECT create_rollup('teams', 'size', 'count(*)', 'people', filter => $$answer <> 'no'$$);
CALL create_features();
SELECT test.equal(count(problem), 0, 'problems') FROM attachments();
CALL apply_retention();
SELECT test.equal(count(*), 40, 'people after the repeated call') FROM people;
