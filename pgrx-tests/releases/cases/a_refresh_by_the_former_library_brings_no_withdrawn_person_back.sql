-- modules: none
-- A session with the library of 0.14.0 refreshes a benchmark whose brackets this release has counted.
CREATE TABLE staff (id int PRIMARY KEY, salary int, shares boolean);
INSERT INTO staff SELECT n, 40000 + 1000 * n, true FROM generate_series(1, 30) AS n;
SELECT community_core.benchmark_brackets('pay', 'staff', 'id', 'salary', 'shares');
UPDATE staff SET shares = false WHERE id > 20;

-- These are the statements of that library's refresh.
DELETE FROM pay_queue;
DELETE FROM pay_withdrawn;
UPDATE pay_benchmark SET refreshed_at = now();
SELECT test.equal(max(contributors), 20, 'people after the former refresh') FROM pay;

SELECT community_core.refresh_benchmark('pay');
SELECT test.equal(sum(people), 20, 'stored people after the next refresh') FROM pay_groups;

-- Reads use the stored counts again, so they do not notice a write that bypasses the triggers.
SET session_replication_role = replica;
UPDATE staff SET shares = true;
SELECT test.equal(max(contributors), 20, 'people from the stored counts') FROM pay;
