-- modules: founders
-- A cohort with two places is full. One member's account is soft-deleted, and two more people try
-- to join.
\ir ../../../support/consequences/table.sql
SET search_path = founders;
INSERT INTO cohorts (id, name, max_members) VALUES (test.id(10), 'Spring', 2);
INSERT INTO cohort_members (cohort_id, user_id) VALUES (test.id(10), test.id(1)), (test.id(10), test.id(2));
UPDATE auth.users SET deleted_at = now() WHERE id = test.id(1);
INSERT INTO cohort_members (cohort_id, user_id) VALUES (test.id(10), test.id(3));
SELECT test.equal(array_agg(is_active ORDER BY user_id), '{f,t,t}') FROM cohort_members;
SELECT test.fails('INSERT INTO cohort_members (cohort_id, user_id) VALUES (test.id(10), test.id(4))', '23514', 'is full');
