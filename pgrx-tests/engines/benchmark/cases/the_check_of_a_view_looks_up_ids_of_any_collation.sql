-- modules: none
-- The ids are text with the collation "C", as is usual for ULIDs. A bulk write must not scan figures_people for each person.
CREATE TABLE users (id text COLLATE "C" PRIMARY KEY, salary integer, shares boolean DEFAULT true);
INSERT INTO users SELECT md5(n::text), 40000 + 20 * n FROM generate_series(1, 1000) AS n;
CREATE VIEW per_person WITH (security_invoker) AS TABLE users;
SELECT community_core.benchmark_table('figures', 'per_person', 'id', 'salary', 'shares');
ANALYZE figures_people;

BEGIN;
SELECT pg_stat_get_xact_tuples_returned('figures_people'::regclass) AS before \gset
UPDATE users SET salary = salary + 1;
-- Reading the benchmark runs the check that the commit would run.
SELECT test.equal(max(contributors), 1000) FROM figures;
SELECT test.holds(pg_stat_get_xact_tuples_returned('figures_people'::regclass) - :before < 20000, 'few rows are scanned');
COMMIT;
