-- release: 0.14.0
-- slow
-- Two benchmarks of integer subjects have the option brackets with the value on, as release 0.14.0 stored it.
CREATE TABLE public.staff AS SELECT n AS id, 30 + n AS score, n / 100.0 AS rate, true AS shares FROM generate_series(1, 40) AS n;
ALTER TABLE public.staff ADD PRIMARY KEY (id);
SET client_min_messages = error;
SELECT community_core.benchmark_table('public.scores', 'staff', 'id', 'score', 'shares', minimum => 0, maximum => 100),
       community_core.benchmark_table('public.rates', 'staff', 'id', 'rate', 'shares');
SELECT format('DELETE FROM %1$s_people; DELETE FROM %1$s_blocks; DELETE FROM %1$s_groups; ALTER TABLE %1$s_groups DROP brackets, DROP bracket_counts', name),
       format($$CREATE TRIGGER community_core_options BEFORE DELETE ON %s EXECUTE FUNCTION community_core.stored_options('{"brackets":"on"}')$$, name),
       format($$CREATE TRIGGER community_core_options BEFORE TRUNCATE ON %s_benchmark EXECUTE FUNCTION community_core.stored_options('{"brackets":"on"}')$$, name)
FROM unnest('{scores,rates}'::text[]) AS name \gexec

ALTER EXTENSION community_core UPDATE;
SET request.jwt.claims = '{"sub": "1"}';
SELECT test.equal(min(position), 'bottom quarter') FROM community_core.benchmark_position('scores');
SELECT community_core.benchmark_brackets('scores', 'staff', 'id', 'score', 'shares', minimum => 0, maximum => 100),
       community_core.benchmark_brackets('rates', 'staff', 'id', 'rate', 'shares');
SELECT community_core.set_option('scores', 'brackets', NULL), community_core.set_option('scores', 'brackets', 'on');
SELECT test.equal(array_agg(upper_bound), '{40,50,60,NULL}', 'tenths') FROM community_core.benchmark_histogram('scores');
SELECT test.equal(count(*), 0, 'rows of fractions in the bracket from -0.5 to 2.5') FROM rates;
SELECT test.equal(value, 'on') FROM community_core.options('guild.guest_ages') WHERE name = 'subjects_are_users';

-- The stored bracket view is not converted.
\set suggestions '(SELECT count(*) FROM community_core.status() WHERE object = ''choir.rates'' AND hint ~ ''create_bracket_view'')'
SELECT test.equal(:suggestions, 1, 'suggestions after the update'), test.equal(count(*), 3, 'rows of the stored view') FROM choir.rates;
SELECT test.fails($$SELECT community_core.create_bracket_view('choir.rates', 'choir.tutors', 'id', 'rate', 'shares', '{30,35,40,50}', '{city}')$$, '22023', 'split');
SELECT community_core.create_bracket_view('choir.rates', 'choir.tutors', 'id', 'rate', 'shares', '{30,40,50}', '{city}');
SELECT test.equal(:suggestions, 0, 'suggestions after the repeated call'), test.equal(count(*), 3, 'rows of the new view') FROM choir.rates;
