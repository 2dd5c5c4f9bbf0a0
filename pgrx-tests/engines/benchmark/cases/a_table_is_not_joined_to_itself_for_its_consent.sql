-- modules: none
-- A benchmark of an earlier release joins users to itself through its consent view. A repeated call removes that join.
\ir ../salaries.sql
CREATE FUNCTION scans() RETURNS integer LANGUAGE plpgsql AS $$
DECLARE
    plan text;
BEGIN
    EXECUTE 'EXPLAIN (FORMAT YAML) TABLE pay_source' INTO plan;
    RETURN regexp_count(plan, 'Relation Name: "users"');
END $$;
ALTER TABLE users ADD deleted_at date;
SELECT test.equal(publish(consent => 'shares AND deleted_at IS NULL'), '{"included": 60}');
SELECT test.equal(scans(), 1, 'scans of a new benchmark');

SELECT community_core.create_benchmark('pay', 'SELECT t.id AS subject, t.salary AS value, now() AS observed_at FROM users t',
    consent => 'pay_consents', watch => '{"users": "id"}');
-- PostgreSQL 18 removes the join itself.
SELECT test.equal(scans(), CASE WHEN :SERVER_VERSION_NUM < 180000 THEN 2 ELSE 1 END, 'scans of the earlier form');
SELECT array_agg(block ORDER BY subject) AS blocks FROM pay_people \gset
SELECT test.equal(publish(consent => 'shares AND deleted_at IS NULL'), '{"included": 60}');
SELECT test.equal(scans(), 1, 'scans after the repeated call'), test.equal(array_agg(block ORDER BY subject), :'blocks') FROM pay_people;

-- Setting a column of the consent to NULL is no deletion of the value, which would hide the changed salary's block.
SELECT publish(consent => 'shares OR deleted_at IS NULL');
UPDATE users SET deleted_at = current_date, salary = 70000 WHERE id = 1;
UPDATE users SET deleted_at = NULL WHERE id = 1;
SELECT test.equal(max(contributors), 60) FROM pay;
UPDATE users SET shares = false, deleted_at = current_date WHERE id = 1;
SELECT test.equal(max(contributors), 55) FROM pay;
