-- modules: none
-- slow
-- The tables alerts and visits are audited for a while, and then skipped. Only afterwards are they
-- added to the personal data map, and a user is deleted.
CREATE ROLE :"DBNAME";
ALTER DATABASE :"DBNAME" OWNER TO :"DBNAME";
\ir ../leftovers.sql
SET ROLE :"DBNAME";
CREATE TABLE users (id int PRIMARY KEY);
CREATE TABLE alerts (id int PRIMARY KEY, user_id int REFERENCES users ON DELETE CASCADE, body text);
CREATE TABLE visits (id int PRIMARY KEY, guest_id int, body text);
CREATE TABLE jobs (id int PRIMARY KEY, user_id int REFERENCES users ON DELETE CASCADE);
SELECT audit_tables(skip => '{jobs}');
INSERT INTO users VALUES (1), (2);
INSERT INTO alerts VALUES (1, 1, 'Ann1'), (2, 2, 'Bob1');
INSERT INTO visits VALUES (1, 1, 'Ann2'), (2, 2, 'Bob2');
SELECT audit_tables(skip => '{alerts,visits}');
ALTER TABLE alerts RENAME TO notices;

SELECT declare_people('users');
SELECT declare_personal_data('visits', 'guest_id');
SELECT declare_people('users');
SELECT test.erase_at_commit();
SELECT test.equal(count(*), 2, 'one link for each table that was audited') FROM community_state.former_link;
DELETE FROM users WHERE id = 1;
SELECT test.equal(test.bodies(), 'Bob1 Bob2'), test.equal(test.leftovers(), '');
RESET ROLE;
REASSIGN OWNED BY :"DBNAME" TO CURRENT_USER;
DROP OWNED BY :"DBNAME";
DROP ROLE :"DBNAME";
