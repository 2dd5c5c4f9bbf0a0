-- modules: founders
-- The server ends a membership by setting only left_at, fills the place, and later takes the member back.
SET search_path = founders;
INSERT INTO auth.users (id) SELECT test.id(n) FROM generate_series(1, 3) n;
INSERT INTO cohorts (id, name, max_members) VALUES (test.id(1), 'Spring', 2);
INSERT INTO cohort_members (cohort_id, user_id, left_at) VALUES (test.id(1), test.id(1), NULL), (test.id(1), test.id(2), now() + '1 day');
PREPARE reads(bigint, bigint) AS
SELECT test.equal((SELECT count(*) FROM cohorts), $1, 'cohorts'), test.equal((SELECT count(*) FROM cohort_members), $2, 'members');

UPDATE cohort_members SET left_at = now() WHERE user_id = test.id(1);
INSERT INTO cohort_members (cohort_id, user_id) VALUES (test.id(1), test.id(3));
SELECT test.be(1);
EXECUTE reads(0, 1);
SELECT test.be(2);
EXECUTE reads(1, 3);

SELECT test.be('none');
SELECT test.fails('UPDATE cohort_members SET is_active = true WHERE user_id = test.id(1)', '23514', 'is full');
DELETE FROM cohort_members WHERE user_id = test.id(3);
UPDATE cohort_members SET is_active = true WHERE user_id = test.id(1);
SELECT test.be(1);
EXECUTE reads(1, 2);
