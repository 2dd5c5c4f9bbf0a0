-- modules: none
-- slow
-- Users are deleted under erase_after, with and without erase_person, a second log and a legal hold.
\ir ../delay.sql
SELECT test.fails(format($$SELECT set_option('audit_log', 'erase_after', %L)$$, value), '22023', '28 days')
FROM unnest('{29 days,1 month,-1 day,7,soon}'::text[]) AS value;
SELECT test.join(id::int, name) FROM unnest('{ada,bob,cy,dora,eve,finn}'::text[]) WITH ORDINALITY AS people (name, id);

DELETE FROM users WHERE id IN (1, 2);
SELECT test.equal(has_due_erasures(), false), test.equal(test.waiting(), 2, 'waiting people');
CALL maintain();
SELECT test.equal(texts, 'ada bob cy dora eve finn') FROM test.logged;
SELECT test.equal(count(*), 0, 'leftovers') FROM status() WHERE check_name = 'personal_data_in_log';
SELECT test.equal(test.remains('1'), 'diaries.user_id log 2, pages.diary_id log 2, users.id log 2');
\set said `psql -qXAt -c "SELECT FROM community_core.verify_erasure('users', '1')" 2>&1`
SELECT test.holds(:'said' ~ ('WARNING.*until ' || (now() AT TIME ZONE 'UTC' + '7 days')::date), :'said');

-- erase_person never waits, whether it is called after, before or together with the deletion.
SELECT erase_person('users', '2'), erase_person('users', '3');
DELETE FROM users WHERE id = 3;
DELETE FROM users WHERE id = 4 \; SELECT erase_person('users', '4');
SELECT test.equal(texts, 'ada eve finn'), test.equal(test.waiting(), 1, 'waiting people') FROM test.logged;
\set said `psql -qXAt -c "SELECT FROM community_core.verify_erasure('users', '2')" 2>&1`
SELECT test.holds(:'said' !~ 'erase_after', :'said');

-- The longest option counts, and changing it does not move a deadline.
CREATE SCHEMA other;
CREATE TABLE other.notes (id int PRIMARY KEY, user_id int REFERENCES users ON DELETE CASCADE);
SELECT audit_tables(schema => 'other');
SELECT set_option('other_audit.audit_log', 'erase_after', '28 days');
DELETE FROM users WHERE id = 5;
SELECT set_option('other_audit.audit_log', 'erase_after', NULL), set_option('audit_log', 'erase_after', '0'), test.let_days_pass(7);
DELETE FROM users WHERE id = 6;
SELECT test.equal(texts, 'ada eve') FROM test.logged;
CALL maintain();
SELECT test.equal(texts, 'eve') FROM test.logged;

SELECT set_option('audit_log', 'hold', 'Inquiry'), test.let_days_pass(21);
CALL maintain();
SELECT test.equal(texts, 'eve') FROM test.logged;
SELECT set_option('audit_log', 'hold', NULL);
CALL maintain();
SELECT test.equal(texts, NULL), test.equal(test.waiting(), NULL), test.equal(has_due_erasures(), false) FROM test.logged;
SELECT test.equal(count(*), 0, 'verification faults') FROM verify_audit();
