-- modules: none
-- slow
-- An application's role runs the same statements in a plain schema and in one with every feature.
-- docs/details/applications.md lists the differences that remain.
CREATE SCHEMA plain AUTHORIZATION pg_database_owner;
CREATE SCHEMA featured AUTHORIZATION pg_database_owner;
GRANT CREATE ON DATABASE :"DBNAME" TO pg_database_owner;
SET ROLE pg_database_owner;
SET search_path = plain;
\ir ../schema.sql
SET search_path = featured;
\ir ../schema.sql

SET client_min_messages = error;
SET community_core.side_schema = 'side';
SELECT community_core.create_rollup('posts', 'likes', 'count(*)', 'likes');
SELECT community_core.create_rollup('posts', 'stars', 'count(*)', 'stars', at_commit => true);
SELECT community_core.create_canonical_pair('friends', 'a', 'b');
SELECT community_core.create_mutual_choice('choices', '{}', 'chooser', 'target', 'yes', 'matches');
SELECT community_core.protect_columns('people', maintained => '{credit}', server => '{joined}');
SELECT community_core.protect_columns('tickets', maintained => '{views}');
SELECT community_core.create_value_rules('people', '{"name": "name", "email": "email"}'), community_core.create_value_rules('posts');
SELECT community_core.create_retention_policy('posts', 'written', '100 years', 'delete');
SELECT community_core.benchmark_table('pay', 'people', 'id', 'salary', 'shares');
SELECT community_core.declare_people('people');
SELECT count(*) FROM community_core.audit_tables('{people, posts, likes, choices, matches, friends, tickets, tags}', 'featured');
RESET ROLE;

\set plain `PGOPTIONS='-c search_path=plain' psql -XAte <"$TESTS/engines/application/statements.sql" 2>&1`
\set featured `PGOPTIONS='-c search_path=featured' psql -XAte <"$TESTS/engines/application/statements.sql" 2>&1`
CREATE TABLE test.line AS
SELECT *, lag(plain) OVER (ORDER BY number) AS statement
FROM unnest(string_to_array(:'plain', E'\n'), string_to_array(:'featured', E'\n')) WITH ORDINALITY AS line (plain, featured, number);
SELECT test.equal(string_agg(format(E'\nline %s, %s %s became %s', number, statement, plain, featured), ''), NULL)
FROM test.line WHERE plain IS DISTINCT FROM featured;

SELECT test.equal(string_agg(right(plain, 5), ' ' ORDER BY number), '23514 23505 23503', 'the intended errors') FROM test.line WHERE plain ~ '^ERROR';
SELECT test.holds(:'plain' ~ 'the end$');
SELECT test.equal(count(*), 2, 'matches') FROM featured.matches;
SELECT test.equal((likes, stars), (2, 1)) FROM featured.posts WHERE id = 1;
SELECT test.holds(count(*) > 30, 'the writes were logged') FROM side.audit_log;
SELECT test.equal((last_value, is_called), (1::bigint, false), 'other sessions see no id') FROM community_core.last_value_keeper;
