-- modules: none
-- slow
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
SELECT test.equal(offer, '{6 consents}', 'a wrong count is replaced'),
       test.holds(detail ~ 'withdrawal that changed nothing, nor who acted', detail)
FROM refusal(undo('{4 consents}'));
SELECT test.fails(undo('{all consents}'), '22023');
SET ROLE authenticated;
SELECT test.equal(ARRAY[state, detail], '{55000, ""}', 'another role gets no offer') FROM refusal(undo('{6 consents}'));
SELECT test.fails(undo(), '55000', 'Ask the owner of public.members');
SELECT substring(hint FROM 'run: (.*)') AS hinted FROM refusal(undo()) \gset
RESET ROLE;
SELECT test.equal(offer, '{6 consents}', 'the owner runs the hint') FROM refusal(:'hinted');
SELECT undo(offer) AS undo FROM refusal(undo()) \gset
\set said `psql -XAtqc :'undo' 2>&1`
SELECT test.holds(bool_and(active) AND :'said' !~ 'WARNING', :'said') FROM members;

-- A member changes her answer twice, and commits while the undo waits for her row.
CALL mistake('job', 'UPDATE members SET active = false');
CALL test.race('UPDATE members SET agreed = false WHERE id = 1; UPDATE members SET agreed = true WHERE id = 1',
               format('SELECT count(*) FROM (%s) r', undo('{6 consents}')));
SELECT test.holds(error ~ 'must be confirmed with .*5 consents.*partial', error) FROM test.other;
SELECT test.equal(offer, '{5 consents, partial}') FROM refusal(undo('{6 consents}'));

-- A suspended member withdraws, and then an active one.
CALL mistake('102', 'UPDATE members SET agreed = false WHERE id = 2');
SELECT test.holds(detail ~ 'members \(agreed\): consent' AND NOT agreed, detail) FROM refusal(undo('{partial}')), members WHERE id = 2;
UPDATE members SET agreed = true;
UPDATE members SET active = true;
CALL mistake('102', 'UPDATE members SET agreed = false WHERE id = 2');
SELECT test.holds(state = '55000' AND offer IS NULL, 'an own withdrawal gets no offer') FROM refusal(undo('{1 consent}'));

\ir ../consent_model.sql
SELECT setseed(0.5);
CALL undo_random_suspensions(test.short_or_long(4, 100));
