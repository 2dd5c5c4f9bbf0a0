-- modules: none
-- slow
-- The column profiles.age is declared as a person's id, and erase_person is called for a user who
-- still exists. A table declared as holding nobody's data then gains a foreign key to users.
CREATE TABLE users (id int PRIMARY KEY);
CREATE TABLE profiles (id int PRIMARY KEY, user_id int NOT NULL REFERENCES users, age int);
CREATE TABLE prices (id int PRIMARY KEY, body text);
INSERT INTO users VALUES (1);
\ir ../logged.sql
SELECT declare_personal_data('prices', 'id', holds => 'nobody');
SELECT test.fails($$SELECT declare_personal_data('profiles', 'age')$$, '22023', $$"age".*holds => 'person'$$);
SELECT test.fails($$SELECT declare_rows('profiles', 'age', 'own')$$, '22023', $$"age".*holds => 'person', and then repeat$$);
SELECT declare_personal_data('profiles', 'age', holds => 'person');
DROP TRIGGER personal_data_age ON profiles;
SELECT test.holds(min(hint) ~ $$holds => 'person'$$, min(hint)) FROM status() WHERE check_name = 'rule_lost';
SELECT declare_personal_data('profiles', 'age', holds => 'person');
SELECT declare_rows('profiles', 'age', 'own');
SELECT test.equal(count(*), 0, 'questions after the confirmation') FROM test.questions;

-- A declaration that has lost its trigger is restored without a confirmation.
DROP TRIGGER personal_data_age ON profiles;
SELECT declare_personal_data('profiles', 'age');
SELECT test.equal(min(detail), 'public.profiles.age is declared as a person''s id, but does not look like one') FROM test.questions;
SELECT declare_personal_data('profiles', 'age');
SELECT test.equal(count(*), 0, 'questions after the declaration is repeated') FROM test.questions;

\set said `psql -qXAt -c "SELECT community_core.erase_person('users', '1')" 2>&1`
SELECT test.holds(:'said' ~ 'WARNING.*leaves the row.*DELETE', :'said');

ALTER TABLE prices ADD user_id int REFERENCES users ON DELETE CASCADE;
INSERT INTO prices VALUES (1, 'offer', 1);
SELECT test.fails($$SELECT test.exported('1')$$, '55000', 'prices.user_id');
SELECT declare_rows('prices', 'user_id', 'own');
SELECT test.equal(test.exported('1'), 'offer', 'a new key to people ends nobody');
SELECT undeclare_personal_data('prices', 'user_id'), declare_personal_data('prices', 'id', holds => 'nobody');
SELECT test.equal(test.exported('1'), NULL);
