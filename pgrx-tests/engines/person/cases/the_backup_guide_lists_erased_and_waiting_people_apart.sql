-- modules: none
-- Runs the guide's two queries. Member 1 is marked, 2 is deleted, 3 is erased, and 4 was erased at the deadline of a mark.
SET search_path = public, community_core;
CREATE TABLE members (id int PRIMARY KEY, deleted_at timestamptz);
SELECT audit_tables(), declare_people('members');
SELECT set_option('members', 'deleted_if', 'deleted_at IS NOT NULL'), set_option('public_audit.audit_log', 'erase_after', '7 days');
\ir ../removal_functions.sql
INSERT INTO members SELECT generate_series(1, 5);
UPDATE members SET deleted_at = now() WHERE id = 4;
SELECT test.let_days_pass(8);
UPDATE members SET deleted_at = now() WHERE id = 1;
DELETE FROM members WHERE id IN (2, 3);
SELECT erase_person('members', '3');

\set erased `grep -o 'SELECT id, row_stays FROM [^|]*' "$TESTS/../docs/backup.md" | tr -d '\140' | sed -n 1p`
\set waiting `grep -o 'SELECT id, row_stays FROM [^|]*' "$TESTS/../docs/backup.md" | tr -d '\140' | sed -n 2p`
SELECT test.equal(string_agg(one::text, ' ' ORDER BY id), '(3,f) (4,t)') FROM (:erased) AS one;
SELECT test.equal(string_agg(one::text, ' ' ORDER BY id), '(1,t) (2,f)') FROM (:waiting) AS one;
