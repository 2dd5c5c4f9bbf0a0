-- modules: none
-- slow
-- Only a bracket view reads the consent, so the table has no trigger of a benchmark.
\ir ../offers.sql
CREATE TABLE members (id int PRIMARY KEY, pay int, agreed boolean, enabled boolean,
                      user_id int GENERATED ALWAYS AS (id) STORED) PARTITION BY RANGE (id);
CREATE TABLE members_1 PARTITION OF members DEFAULT;
CREATE TABLE guests (id int PRIMARY KEY, "User" uuid UNIQUE, pay int, settings jsonb,
                     shares boolean GENERATED ALWAYS AS (settings ? 'shares') STORED);
INSERT INTO members SELECT n, 40 + n, true, true FROM generate_series(1, 6) n;
INSERT INTO guests SELECT n, test.id(n), 40 + n, '{"shares": 1}' FROM generate_series(1, 3) n;
SELECT create_bracket_view('pays', 'members', 'id', 'pay', 'agreed AND enabled', '{30,40,50}'),
       create_bracket_view('fees', 'guests', 'User', 'pay', 'shares', '{30,40,50}');
SELECT audit_tables();
ALTER TABLE members RENAME enabled TO active;

CALL mistake('1', 'UPDATE members_1 SET agreed = false WHERE id = 1');
SELECT test.holds(detail ~ 'members \(agreed\): consent', detail) FROM refusal(undo('{1 consent}'));
SELECT test.fails(format($$SELECT restore_row('members', '1', %L, before => true)$$, entry), '55000', 'bracket view')
FROM audit_history('members', '1');

CALL mistake('job', 'UPDATE members SET pay = 0');
SELECT test.equal(state, NULL, 'a value needs no confirmation') FROM refusal(undo());
CALL mistake('job', 'DELETE FROM members');
SELECT undo(offer) FROM refusal(undo()) WHERE offer = '{5 consents}' \gexec
SELECT test.equal((SELECT contributors FROM pays), 5);

-- The hint about a consent that is not leakproof leads to such a generated column.
CALL mistake('job', $$UPDATE guests SET settings = '{}'$$);
UPDATE guests SET settings = '{"shares": 1}' WHERE id = 1;
UPDATE guests SET settings = '{}' WHERE id = 1;
SELECT test.equal(staying(undo('{partial, 2 consents}')), '{guests 1}');

-- Another role's view cannot block the undo.
CALL mistake('job', $$UPDATE guests SET settings = '{}'$$);
ALTER VIEW fees OWNER TO authenticated;
SELECT test.equal(state, NULL) FROM refusal(undo());

\ir ../consent_model.sql
SELECT setseed(0.25);
CALL undo_random_suspensions(test.short_or_long(3, 50));
