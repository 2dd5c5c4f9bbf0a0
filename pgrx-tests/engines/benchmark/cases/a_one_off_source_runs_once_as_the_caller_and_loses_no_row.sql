-- modules: none
-- benchmark_once reads queries of 60 rows with various types of ids and values, invalid queries, a
-- query that counts its own calls, and a table with row-level security.
SET search_path = public, community_core;
CREATE FUNCTION source(subject text DEFAULT 'n', value text DEFAULT 'n', consent text DEFAULT 'true', more text DEFAULT '') RETURNS text
RETURN format('SELECT %s AS subject, %s AS value, %s AS consent %s FROM generate_series(1, 60) AS n', subject, value, consent, more);

SELECT test.equal((SELECT concat_ws(' ', contributors, average, median, p25, p75, p90) FROM benchmark_once(source(id) || ';')),
                  '60 30.5 31 15 45 54', 'contributors, average, median, p25, p75 and p90')
FROM unnest(ARRAY['n', 'test.id(n)', 'n::text', 'n / 7.0', '(n, 1)', 'current_date + n']) AS id;
SELECT test.equal((SELECT average FROM benchmark_once(source(value => value))), expected, value)
FROM (VALUES ('n <= 15', 0.25), ('-n / 1e6', -0.0000305), ('n::real', 30.5), ('(ARRAY[0.1, 0.2, -0.3])[1 + n % 3]', 0),
             ('CASE WHEN n <= 9 THEN n END', 5)) AS example (value, expected);
SELECT test.equal(min(average), 30.5, 'a generous range distorts nothing') FROM benchmark_once(source(), minimum => 0, maximum => 1e7);
SELECT test.equal(min(average), 5, 'NULL is no consent') FROM benchmark_once(source(consent => 'nullif(n <= 9, false)'), minimum => 0, maximum => 9);
SELECT test.equal(jsonb_object_agg(dimensions ->> 'series', average), '{"0": 30, "1": 29}', 'a refusal applies to all series')
FROM benchmark_once(source('(n - 1) / 2', consent => 'n <> 60', more => ', n % 2 AS series'));
SELECT test.equal(count(*), 0, 'statistics of equal values') FROM benchmark_once(source(value => '3'));
SELECT test.equal(min(average), 3, 'average of equal values when shown') FROM benchmark_once(source(value => '3'), unanimous => 'show');
\set said `psql -qX -c 'SET client_min_messages = notice' -c "SELECT community_core.benchmark_once(source(more => ', n / 30 AS team'), '{team}')" 2>&1`
SELECT test.holds(:'said' ~ 'NOTICE: +hidden groups: 2.*"0"} protects another group.*"2"} too few people', :'said');

SELECT test.fails(format('SELECT benchmark_once(%L%s)', query, arguments), state, pattern) FROM (VALUES
    (source(), ', minimum => 0, maximum => 20', '22023', 'outside the range'), (source(value => '1e400'), '', '22023', 'outside the range'),
    (source(value => $$'NaN'::float8$$), '', '22023', 'outside the range'), (source('nullif(n, 1)'), '', '22023', 'subject is NULL'),
    (source(more => ', nullif(n, 1) AS series'), '', '22023', 'series is NULL'), (source('round(1, n)'), '', '22023', 'several rows'),
    (source(value => 'n::text'), '', '42804', 'number'), (source(consent => '1'), '', '42804', 'boolean'),
    ('SELECT 1 AS subject, 1 AS value', '', '42703', 'lacks consent'), (source(), $$, '{team}'$$, '42703', 'lacks team'),
    ('answers', '', '42601', 'AS consent FROM answers'), (NULL, '', '22004', 'source'), (source(), ', k => 2', '22023', 'min_k'),
    (source(), ', minimum => 0', '22023', 'minimum'), (source(), $$, unanimous => 'yes'$$, '22023', 'hide or show'),
    (source(), $$, '{a,b,c,d,e}'$$, '22023', 'at most 4')) AS bad (query, arguments, state, pattern);

CREATE SEQUENCE calls;
SELECT test.equal(min(average), 30.5, 'average of the sequence values'), test.equal(currval('calls'), 60, 'calls of nextval')
FROM benchmark_once(source(value => $$nextval('calls')::numeric$$));

SELECT test.equal(bool_or(has_function_privilege(role, function, 'EXECUTE')), false)
FROM unnest('{anon,authenticated,service_role}'::name[]) AS role, unnest('{benchmark_once,benchmark_table}'::regproc[]) AS function;
CREATE TABLE marks AS SELECT n AS subject, n AS value, true AS consent FROM generate_series(1, 60) AS n;
CREATE TABLE secrets AS TABLE marks;
ALTER TABLE marks ENABLE ROW LEVEL SECURITY;
CREATE POLICY few ON marks USING (subject <= 9);
GRANT SELECT ON marks TO authenticated;
GRANT EXECUTE ON FUNCTION benchmark_once TO authenticated;
SET ROLE authenticated;
BEGIN READ ONLY;
SELECT average FROM benchmark_once('TABLE marks') \gset
COMMIT;
SELECT test.equal(:average, 5, 'average of the rows that the policy shows'), test.fails($$SELECT benchmark_once('TABLE secrets')$$, '42501');
