-- modules: none
-- A script suspends users, which ends their consent to a benchmark. The log has only changed columns.
\ir ../offers.sql
\ir ../../support/race.sql
CREATE TABLE members (id int PRIMARY KEY, user_id int NOT NULL UNIQUE, pay int, team text, agreed boolean, active boolean);
INSERT INTO members SELECT n, 100 + n, 40 + n, 'a', true, true FROM generate_series(1, 6) n;
SELECT benchmark_table(name => 'pays', target => 'members', subject => 'user_id', value => 'pay', consent => 'agreed AND active', dimensions => '{team}');
SELECT audit_tables();
SELECT set_option('members', 'record', 'changes');
GRANT USAGE ON SCHEMA public_audit TO authenticated;
GRANT SELECT ON public_audit.audit_log TO authenticated;
GRANT ALL ON members TO authenticated;

CALL mistake('job', 'UPDATE members SET active = false WHERE id < 3', 'UPDATE members SET active = false');
SELECT test.equal(offer, 'Confirmation {"keep_later":[],"skip":["check of 6 consents"]}', 'a wrong count is replaced'),
       test.holds(detail ~ 'withdrawal that changed nothing, nor who acted' AND detail !~ 'Arguments', detail)
FROM refusal(undo(skip => '{check of 4 consents}'));
SELECT test.fails(undo(skip => '{check of all consents}'), '42P01');
SET ROLE authenticated;
SELECT test.equal(ARRAY[state, detail], '{55000, ""}', 'another role gets no offer') FROM refusal(undo(skip => '{check of 6 consents}'));
SELECT test.fails(undo(), '55000', 'Ask the owner of public.members');
RESET ROLE;
SELECT split_part(hint, 'run: ', 2) AS undo FROM refusal(undo()) \gset
\set said `psql -XAtqc :'undo' 2>&1`
SELECT test.holds(bool_and(active) AND :'said' !~ 'WARNING', :'said') FROM members;

-- A member changes her answer twice, and commits while the undo waits for her row.
CALL mistake('job', 'UPDATE members SET active = false');
CALL test.race('UPDATE members SET agreed = false WHERE id = 1; UPDATE members SET agreed = true WHERE id = 1',
               format('SELECT count(*) FROM (%s) r', undo(skip => '{check of 6 consents}')));
SELECT test.holds(error ~ 'row 1: the person''s consent or choice has changed since', error) FROM test.other;
SELECT test.equal(offer, 'Arguments {"keep_later":["members.*"],"skip":[]}') FROM refusal(undo(skip => '{check of 6 consents}'));

-- A suspended member withdraws, and then an active one.
CALL mistake('102', 'UPDATE members SET agreed = false WHERE id = 2');
SELECT undo(skip => '{check of 9 consents}') \gset
\set said `psql -XAtqc :'undo' 2>&1`
SELECT test.holds(:'said' ~ 'WARNING: +the undo reverts a person''s own change' AND agreed, :'said') FROM members WHERE id = 2;
UPDATE members SET active = true;
CALL mistake('102', 'UPDATE members SET agreed = false WHERE id = 2');
SELECT test.equal(ARRAY[state, detail], '{55000, ""}', 'an own withdrawal gets no offer') FROM refusal(undo(skip => '{check of 1 consents}'));

\ir ../consent_model.sql
SELECT setseed(0.5);
CALL undo_random_suspensions(test.short_or_long(4, 100));
