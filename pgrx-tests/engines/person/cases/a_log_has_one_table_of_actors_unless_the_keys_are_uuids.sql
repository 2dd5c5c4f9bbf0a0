-- modules: none
-- slow
-- Employees and guests share a log with the users. Only the guests have uuids.
\ir ../removal.sql
CREATE TABLE employees (id int PRIMARY KEY);
CREATE TABLE guests (id uuid PRIMARY KEY);
SELECT audit_tables();
SELECT declare_people('employees');
SELECT declare_people('guests');
SELECT set_option('users', 'is_actor', 'on');
SELECT test.fails($$SELECT set_option('employees', 'is_actor', 'on')$$, '55000', 'cannot both be actors');
SELECT set_option('guests', 'is_actor', 'on');

-- A table that gets the option before it is audited cannot be refused. Its erasures leave the actors alone.
CREATE TABLE clerks (id int PRIMARY KEY);
SELECT declare_people('clerks');
SELECT set_option('clerks', 'is_actor', 'on');
SELECT audit_tables();
SELECT test.act_as(1);
INSERT INTO clerks VALUES (1), (2);
SELECT test.be('none');
\set said `psql -qXAt -c "DELETE FROM clerks WHERE id = 1" 2>&1`
SELECT test.holds(:'said' ~ 'WARNING.*stay actors', :'said'), test.equal(test.actors(), '1');
SELECT test.holds(test.finding('erasure_actor') ~ 'several tables', test.finding('erasure_actor'));
SELECT set_option('users', 'is_actor', 'off');
SELECT test.let_days_pass(1);
SELECT test.equal(test.actors(), NULL, 'the erasure is repeated');
SELECT set_option('clerks', 'is_actor', 'off'), set_option('users', 'is_actor', 'on'), test.act_as(1);
INSERT INTO clerks VALUES (3);
SELECT test.be('none');
\set said `psql -qXAt -c "DELETE FROM users WHERE id = 1" 2>&1`
SELECT test.equal(:'said', ''), test.equal(test.actors(), NULL), test.equal(test.finding('erasure_actor'), NULL);
