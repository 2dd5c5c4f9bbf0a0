-- modules: none
-- slow
-- A topic copies the name of its last poster, whose key erases nothing. No key leads from a country to a person.
\ir ../removal.sql
CREATE TABLE topics (id int PRIMARY KEY, last_poster_id int REFERENCES users ON DELETE SET NULL, last_poster_name text);
CREATE TABLE countries (id int PRIMARY KEY, motto text);
SELECT audit_tables();
SELECT declare_rows('topics', 'last_poster_id', 'no');
SELECT test.holds(test.finding('personal_data') ~ 'last_poster_name', test.finding('personal_data'));
SELECT declare_rows('topics', 'last_poster_name', 'no');
SELECT test.equal(test.finding('personal_data'), NULL);

\set said `psql -qXAt -c "SELECT community_core.declare_rows('countries', 'motto', 'personal')" 2>&1`
SELECT test.holds(:'said' ~ 'WARNING.*no key leads', :'said');
ALTER TABLE countries ADD user_id int REFERENCES users;
SELECT declare_rows('countries', 'user_id', 'shared');
\set said `psql -qXAt -c "SELECT community_core.declare_rows('countries', 'motto', 'personal')" 2>&1`
SELECT test.equal(:'said', '', 'messages once a key leads to the person');
