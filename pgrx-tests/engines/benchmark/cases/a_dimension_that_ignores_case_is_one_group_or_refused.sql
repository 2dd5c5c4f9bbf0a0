-- modules: none
-- A citext column has one city in two spellings, which must not be published as two groups.
CREATE SCHEMA extensions;
CREATE EXTENSION citext SCHEMA extensions;
CREATE DOMAIN place AS extensions.citext NOT NULL;
CREATE TABLE users (id integer PRIMARY KEY, salary integer, city place, shares boolean);
INSERT INTO users SELECT n, 40000 + 1000 * n, (ARRAY['Oslo', 'oslo'])[1 + n % 2], true FROM generate_series(1, 20) AS n;
INSERT INTO users VALUES (21, 50000, 'OSLO', false);
CREATE PROCEDURE publish(dimension text) LANGUAGE sql AS $$
    SELECT community_core.benchmark_table('pay', 'users', 'id', 'salary', 'shares', ARRAY[dimension])
$$;
CREATE FUNCTION once(columns text, dimensions text[]) RETURNS text LANGUAGE sql AS $$
    SELECT string_agg(concat(result.dimensions, ' ', contributors), ', ')
    FROM community_core.benchmark_once(format('SELECT id AS subject, salary AS value, shares AS consent, %s FROM users', columns), dimensions) AS result
    WHERE result.dimensions <> '{}'
$$;
SELECT test.equal(once('city', '{city}'), '{"city": "Oslo"} 20'), test.equal(once('city AS series', '{}'), '{"series": "Oslo"} 20');

\set said `psql -qX -c "CALL publish('city')" 2>&1`
SELECT test.holds(:'said' ~ 'ERROR:  column city compares without case', :'said');
SELECT format('ALTER TABLE users ADD town text GENERATED ALWAYS AS (%s) STORED', substring(:'said', 'lower.*?"C"')) \gexec
CALL publish('town');
SELECT test.equal(min(contributors), 20, 'people of the city') FROM pay WHERE town = 'oslo';

-- The call of a benchmark that already has the dimension can be repeated.
DROP VIEW pay_source \; ALTER TABLE users DROP town \; ALTER TABLE users RENAME city TO town \; SET LOCAL client_min_messages = error \; CALL publish('town');
\set said `psql -qX -c "CALL publish('town')" 2>&1`
SELECT test.holds(:'said' ~ '^WARNING:  column town compares without case', :'said');

-- From version 16, even a server without ICU lists the ICU collation "unicode", so look for one that initdb imports.
SELECT EXISTS (SELECT FROM pg_collation WHERE collname = 'und-x-icu') AS has_icu \gset
\if :has_icu
    CREATE COLLATION any_case (provider = icu, locale = 'und-u-ks-level2', deterministic = false);
    ALTER TABLE users ADD region varchar(20) COLLATE any_case;
    UPDATE users SET region = town;
    SELECT test.fails($$CALL publish('region')$$, '22023', 'column region compares without case');
    SELECT test.equal(once('region', '{region}'), '{"region": "Oslo"} 20');
\endif
