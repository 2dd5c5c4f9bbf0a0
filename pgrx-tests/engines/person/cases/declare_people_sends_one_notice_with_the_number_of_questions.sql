-- modules: none
-- Two tables name several parties, so the schema does not show whose rows they are.
SET search_path = public, community_core;
CREATE TABLE users (id int PRIMARY KEY);
CREATE TABLE letters (id int PRIMARY KEY, sender_id int REFERENCES users, recipient_id int REFERENCES users);
CREATE TABLE gifts (id int PRIMARY KEY, giver_id int REFERENCES users, receiver_id int REFERENCES users);
\set said `PGOPTIONS= psql -qXAt -o /dev/null -c "SELECT community_core.declare_people('users')" 2>&1 | grep NOTICE`
SELECT test.equal(:'said', 'NOTICE:  open questions about the rows that reference public.users: ' || value)
FROM status() WHERE check_name = 'personal_data';

SELECT declare_rows('letters', 'sender_id', 'own'), declare_rows('gifts', 'giver_id', 'no');
\set said `PGOPTIONS= psql -qXAt -o /dev/null -c "SELECT community_core.declare_people('users')" 2>&1`
SELECT test.equal(:'said', '', 'messages without an open question');
