-- modules: none
-- The table members is declared as the table of people. Migrations drop its primary key or move it
-- to another column, with and without a new call of declare_people.
\ir ../session.sql
CREATE TABLE members (id int PRIMARY KEY, code text NOT NULL);
INSERT INTO members VALUES (1, 'ada');
SELECT community_core.declare_people('members');

SELECT test.is_refused('ALTER TABLE members DROP CONSTRAINT members_pkey', 'not the primary key');
SELECT test.is_refused('ALTER TABLE members DROP CONSTRAINT members_pkey, ADD PRIMARY KEY (code)', 'not the primary key');
SELECT test.commits('ALTER TABLE members DROP CONSTRAINT members_pkey; ALTER TABLE members ADD PRIMARY KEY (id)');
SELECT test.commits($$ALTER TABLE members DROP CONSTRAINT members_pkey, ADD PRIMARY KEY (code);
                      SELECT community_core.declare_people('members')$$);
SELECT test.equal(count(*), 1, 'rows exported by the new key') FROM community_core.export_person_of('members', 'ada');
