-- modules: none
-- slow
-- Seats are deleted. Their teams are then renamed, replaced, restored or loaded again.
\ir ../reverting.sql
SET client_min_messages = error;
CREATE TABLE teams (slug text PRIMARY KEY, title text, code int UNIQUE);
CREATE TABLE seats (team text REFERENCES teams ON UPDATE CASCADE, person int, PRIMARY KEY (team, person));
CREATE TABLE badges (id int PRIMARY KEY, code int REFERENCES teams (code) ON DELETE SET NULL);
INSERT INTO teams SELECT slug, 'ours', code FROM unnest('{a, b, c, d, e, f}'::text[]) WITH ORDINALITY AS t (slug, code);
INSERT INTO seats SELECT slug, 1 FROM teams;
INSERT INTO badges VALUES (1, 1), (2, 2), (3, 3), (6, 6);
SELECT audit_tables();

CALL mistake('0', 'DELETE FROM seats; DELETE FROM badges');
CALL later('1', $$UPDATE teams SET slug = 'a2' WHERE slug = 'a'; INSERT INTO teams VALUES ('a', 'theirs', 9)$$);
CALL later('2', $$DELETE FROM teams WHERE slug = 'b'; INSERT INTO teams VALUES ('b', 'theirs', 2)$$);
CALL later('3', $$DELETE FROM teams WHERE slug = 'c'; INSERT INTO teams VALUES ('c', 'ours', 3)$$);
CALL later('4', $$UPDATE teams SET slug = 'x' WHERE slug = 'd'; UPDATE teams SET slug = 'y' WHERE slug = 'x'; UPDATE teams SET slug = 'd' WHERE slug = 'y'$$);
DELETE FROM teams WHERE slug = 'e';
SELECT restore_row('teams', 'e', entry, '{"title": "renamed"}') FROM audit_history('teams', 'e');
CALL later('6', $$UPDATE teams SET code = 7 WHERE slug = 'f'; UPDATE teams SET code = 6 WHERE slug = 'e'$$);

SELECT test.fails(format($$SELECT restore_row('seats', '["a", 1]', %L)$$, entry), '55000', 'belongs to another row of public.teams')
FROM audit_history('seats', '["a", 1]');
SELECT test.equal(lines(revert('seats', '{partial}') || $$ WHERE outcome = 'parent missing'$$),
    'badges 2 {code} parent missing by 2; badges 6 {code} parent missing by 6; seats ["a", 1] parent missing by 1; seats ["b", 1] parent missing by 2');
SELECT test.equal(string_agg(team, '' ORDER BY team), 'cdef') FROM seats;
SELECT test.equal(array_agg(code ORDER BY id), '{1, NULL, 3, NULL}') FROM badges;

-- The parent's table has another log.
CREATE SCHEMA accounts;
CREATE TABLE accounts.firms (slug text PRIMARY KEY, title text);
CREATE TABLE admins (id int PRIMARY KEY, firm text REFERENCES accounts.firms);
INSERT INTO accounts.firms VALUES ('a', 'ours'), ('b', 'ours');
INSERT INTO admins VALUES (1, 'a'), (2, 'b');
SELECT audit_tables(), audit_tables(schema => 'accounts');
CALL mistake('0', 'DELETE FROM admins');
CALL later('1', $$DELETE FROM accounts.firms; INSERT INTO accounts.firms VALUES ('a', 'theirs'), ('b', 'ours')$$);
SELECT test.fails(format($$SELECT restore_row('admins', '1', %L)$$, entry), '55000', 'belongs to another row of accounts.firms') FROM audit_history('admins', '1');
SELECT test.equal(lines(revert('admins', '{partial}')), 'admins 1 parent missing; admins 2 reverted');
