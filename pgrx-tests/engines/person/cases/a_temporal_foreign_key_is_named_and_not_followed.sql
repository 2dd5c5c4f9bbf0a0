-- modules: none
-- On PostgreSQL 18, repairs has a temporal foreign key to leases, where two users rent the same
-- room in turn. Earlier versions only export a user.
CREATE TABLE users (id int PRIMARY KEY, body text);
\ir ../logged.sql
INSERT INTO users VALUES (1, 'ada'), (2, 'bob');
SELECT current_setting('server_version_num')::int >= 180000 AS has_periods \gset
\if :has_periods
CREATE TABLE leases (room int4range, during daterange, user_id int NOT NULL REFERENCES users, PRIMARY KEY (room, during WITHOUT OVERLAPS));
CREATE TABLE repairs (id int PRIMARY KEY, room int4range, during daterange, body text, FOREIGN KEY (room, PERIOD during) REFERENCES leases);
SELECT declare_rows('leases', 'user_id', 'own');
INSERT INTO leases VALUES ('[1,2)', '[2020-01-01,2021-01-01)', 1), ('[1,2)', '[2021-01-01,2022-01-01)', 2);
INSERT INTO repairs VALUES (1, '[1,2)', '[2021-03-01,2021-03-02)', 'tap');
SELECT test.holds(min(detail) ~ 'repairs.room has a temporal foreign key to public.leases') FROM test.questions;
SELECT test.equal(count(*), 0, 'map entries for repairs') FROM personal_data() WHERE table_name = 'public.repairs';
SELECT test.fails($$SELECT declare_personal_data('repairs', 'room', holds => 'parent')$$, '22023');
SELECT substring(hint FROM ': (SELECT [^;]*);') FROM test.questions \gexec
\endif
SELECT test.equal(test.exported('1'), 'ada'), test.equal(count(*), 0, 'open questions') FROM test.questions;
