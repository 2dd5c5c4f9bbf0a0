-- modules: none
-- One of five values is far above the others. Only on a scale of at most 100 is that no secret.
\ir ../salaries.sql
DELETE FROM users WHERE id > 5;
UPDATE users SET salary = CASE id WHEN 1 THEN 95 ELSE id END;
SELECT test.equal(publish(maximum => 100, dry_run => true), '{"included": 5}'),
       test.equal(publish('salary * 1000', maximum => 100000, dry_run => true), '{"equal or dominant values": 5}');
