-- modules: none
-- The forced policy shows the owner only the ten lowest salaries, and no consent. A member reads the statistics.
\ir ../clock.sql
\ir ../salaries.sql
CREATE TABLE answers AS SELECT id AS user_id, 'benchmarks' AS category, true AS enabled FROM users;
CREATE VIEW agreed AS TABLE answers;
ALTER TABLE users ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
ALTER TABLE answers ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
CREATE POLICY lowest ON users USING (id <= 10);
SELECT community_core.create_benchmark('pay', 'SELECT id AS subject, salary AS value, now() AS observed_at FROM users',
                                       consent => 'agreed', watch => '{"users": "id", "answers": "user_id"}', band => 1);
SELECT community_core.refresh_benchmark('pay');
GRANT SELECT ON pay TO authenticated;
SELECT test.equal(count(*), 10, 'rows that the owner reads') FROM users;
SELECT test.equal(min(people), 60, 'people in the true average') FROM community_core.benchmark_accuracy('pay');
SET ROLE authenticated;
SELECT test.equal(min(contributors), 60, 'people in blocks'), test.holds(min(average) IN (70000, 71000)) FROM pay;

RESET ROLE;
UPDATE answers SET enabled = false WHERE user_id = 60;
SELECT test.equal(count(*), 1, 'the withdrawal of a person whom the policy hides') FROM pay_withdrawn;
CALL community_core.maintain();
SELECT test.equal(count(*), 59, 'people after maintain()') FROM pay_people;

SELECT community_core.set_option('pay', 'brackets', 'on');
CALL refresh('31 days', 'pay');
SET ROLE authenticated;
SELECT test.equal(min(contributors), 59, 'people in brackets') FROM pay;
