-- Sixty users with salaries from 41,000 to 100,000. The session acts as their owner, who is no superuser.
SELECT 'CREATE ROLE salaries_owner' WHERE to_regrole('salaries_owner') IS NULL \gexec
ALTER DATABASE :"DBNAME" OWNER TO salaries_owner;
SET ROLE salaries_owner;
CREATE TABLE users (id integer PRIMARY KEY, salary integer, city text, shares boolean);
INSERT INTO users SELECT n, 40000 + 1000 * n, 'city ' || n % 2, true FROM generate_series(1, 60) AS n;

CREATE FUNCTION publish(value text DEFAULT 'salary', consent text DEFAULT 'shares', dimensions text[] DEFAULT '{}',
    maximum float8 DEFAULT NULL, dry_run boolean DEFAULT false) RETURNS jsonb LANGUAGE sql AS $$
    SELECT jsonb_object_agg(state, people)
    FROM community_core.benchmark_table('pay', 'users', 'id', value, consent, dimensions, 5, 0 * maximum, maximum, dry_run)
$$;
CREATE VIEW warnings AS SELECT * FROM community_core.status() WHERE check_name ~ '^benchmark|attachment|rule_lost' AND level <> 'ok';
