-- modules: none
-- slow
-- A policy shows members only their own row. Benchmarks of a table, a view and a query exist when all tables are granted to them.
\ir ../salaries.sql
ALTER TABLE users ADD bonus integer DEFAULT 1, ADD rent integer DEFAULT 2, ENABLE ROW LEVEL SECURITY;
CREATE POLICY own_row ON users USING (id = 3);
CREATE VIEW wages WITH (security_invoker) AS TABLE users;
CREATE VIEW answers WITH (security_invoker) AS SELECT id AS user_id, 'benchmarks' AS category, shares AS enabled FROM users;
SET client_min_messages = error;
SELECT publish(), publish(value => 'salary + 1');
SELECT community_core.benchmark_table('of_view', 'wages', 'id', 'bonus', 'shares');
SELECT community_core.create_benchmark('of_query', 'SELECT id AS subject, rent AS value, now() AS observed_at FROM users',
    consent => 'answers', watch => '{"users": "id"}');
GRANT ALL ON ALL TABLES IN SCHEMA public TO authenticated;
CREATE VIEW visible WITH (security_invoker) AS
SELECT subject FROM pay_source UNION ALL SELECT subject FROM of_view_source UNION ALL SELECT subject FROM of_query_source;
GRANT SELECT ON visible TO authenticated;

SET ROLE authenticated;
SELECT test.equal(array_agg(subject), '{3,3,3}'), test.equal((SELECT contributors FROM pay), 60, 'published people') FROM visible;

-- status() reports a view whose option was reset.
SET ROLE salaries_owner;
ALTER VIEW pay_source RESET (security_invoker);
SELECT test.equal(count(*), 1, 'findings') FROM warnings WHERE detail ~ 'public.pay_source lacks security_invoker';
SELECT hint FROM warnings WHERE check_name = 'attachment' \gexec
SELECT test.equal(count(*), 0, 'findings after the hint') FROM warnings WHERE check_name = 'attachment';

-- The dump of an earlier release lacks the option.
RESET ROLE;
ALTER VIEW pay_source RESET (security_invoker);
ALTER VIEW of_view_source RESET (security_invoker);
ALTER VIEW of_query_source RESET (security_invoker);
\! dump=$(pg_dump -n public) && psql -qX -c 'DROP SCHEMA public CASCADE' && printf '%s\n' "$dump" | psql -qX -v ON_ERROR_STOP=1 -o /dev/null
GRANT USAGE ON SCHEMA public TO authenticated;
SET ROLE authenticated;
SELECT test.equal(array_agg(subject), '{3,3,3}', 'after the restore') FROM visible;
