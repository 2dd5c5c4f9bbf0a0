-- modules: none
-- A citext column has one city in two spellings, which a benchmark would publish as two groups.
CREATE SCHEMA extensions;
CREATE EXTENSION citext SCHEMA extensions;
CREATE DOMAIN place AS extensions.citext NOT NULL;
CREATE TABLE users (id integer PRIMARY KEY, salary integer, city place, shares boolean);
INSERT INTO users SELECT n, 40000 + 1000 * n, (ARRAY['Oslo', 'oslo'])[1 + n % 2], true FROM generate_series(1, 20) AS n;
CREATE PROCEDURE publish(dimension text) LANGUAGE plpgsql AS $$
BEGIN
    PERFORM community_core.benchmark_table('pay', 'users', 'id', 'salary', 'shares', ARRAY[dimension], dry_run => true);
    PERFORM community_core.benchmark_once('SELECT id AS subject, salary AS value, shares AS consent, * FROM users', ARRAY[dimension]);
END $$;

\set said `psql -qX -c "CALL publish('city')" 2>&1`
SELECT test.equal(regexp_count(:'said', 'WARNING:  column city compares without case'), 2, :'said');

SELECT format('ALTER TABLE users ADD town text GENERATED ALWAYS AS (%s) STORED', substring(:'said', 'lower.*?"C"')) \gexec
\set said `psql -qX -c "CALL publish('town')" 2>&1`
SELECT test.equal(:'said', '', 'the hint ends the warning');

-- From version 16, even a server without ICU lists the ICU collation "unicode", so look for one that initdb imports.
SELECT EXISTS (SELECT FROM pg_collation WHERE collname = 'und-x-icu') AS has_icu \gset
\if :has_icu
    CREATE COLLATION any_case (provider = icu, locale = 'und-u-ks-level2', deterministic = false);
    ALTER TABLE users ADD region varchar(20) COLLATE any_case;
    \set said `psql -qX -c "CALL publish('region')" 2>&1`
    SELECT test.equal(regexp_count(:'said', 'WARNING:  column region compares without case'), 2, :'said');
\endif
