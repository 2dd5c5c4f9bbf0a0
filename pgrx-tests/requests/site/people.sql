-- A site with :size people, for tests and benches. The files beside this one give each module :size of everything, and as
-- many again in one place: under post 1, in space 1, for person 1. Running them with a larger size adds the difference.
-- They load rows as a restore would, without triggers, and need pgrx-tests/support/assertions.sql.
SET session_replication_role = replica;
DROP TABLE IF EXISTS pg_temp.added;
CREATE TEMPORARY TABLE added AS
SELECT n, test.id(n) AS id, test.id(1000000 + n) AS second_id, now() - interval '2 days' - n * interval '1 minute' AS at
FROM generate_series((SELECT count(*)::integer + 1 FROM auth.users), :size) AS n;
-- Two rows for each number: one of its own parent, one of parent 1. People 1 to 20 have done nothing there yet.
DROP TABLE IF EXISTS pg_temp.children;
CREATE TEMPORARY TABLE children AS
SELECT n, id, id AS parent, id AS person, at FROM added
UNION ALL SELECT n, second_id, test.id(1), id, at FROM added WHERE n > 20;
INSERT INTO auth.users (id, email, raw_user_meta_data)
SELECT id, n || '@example.org', jsonb_build_object('full_name', 'Person ' || n) FROM added;
