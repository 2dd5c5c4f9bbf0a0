-- modules: none
-- Staff keep notes about members and teams. Only remarks has a foreign key.
\ir ../answers.sql
CREATE TABLE members (id int PRIMARY KEY);
CREATE TABLE notes (id int PRIMARY KEY, owner_id int, owner_type text, updated_by int, body text);
CREATE TABLE remarks (id int PRIMARY KEY, member_id int REFERENCES members, body text);
SELECT audit_tables(), declare_people('members');
SELECT test.holds(note ~ 'no erases nothing.*exported => false', note) FROM test.lines WHERE t = 'public.notes';

-- The answer for a text leaves the table's line open.
\set said `psql -qXAt -c "SELECT FROM community_core.declare_rows('remarks', 'body', 'no') a, community_core.declare_rows('notes', 'updated_by', 'no') b" 2>&1`
SELECT test.equal(:'said', ''), test.equal(test.listed(), 'remarks:member_id notes:owner_id');
\set said `psql -qXAt -c "SELECT FROM community_core.declare_rows('remarks', 'member_id', 'no')" 2>&1`
SELECT test.equal(:'said', '');

\set said `psql -qXAt -c "SELECT community_core.declare_rows('notes', 'owner_id', 'no')" 2>&1`
SELECT test.holds(:'said' ~ 'WARNING: +with the answer "no", .* erases no log entries', :'said');
INSERT INTO members VALUES (1);
INSERT INTO notes VALUES (1, 1, 'Member', NULL, 'hers'), (2, 1, 'Team', NULL, 'theirs');
DELETE FROM notes;
CREATE VIEW test.logged AS SELECT string_agg(new_data ->> 'body', ' ' ORDER BY id) FROM public_audit.audit_log;
SELECT erase_person('members', '1');
SELECT test.equal((TABLE test.logged), 'hers theirs');

SELECT 'SELECT ' || substring(:'said' FROM 'community_core.declare_personal_data.*\)') \gexec
SELECT erase_person('members', '1');
SELECT test.equal((TABLE test.logged), 'theirs'), test.equal(bool_or(exported), false) FROM personal_data() WHERE table_name = 'public.notes';
