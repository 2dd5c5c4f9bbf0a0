-- modules: none
-- Columns of the audited table people are renamed, added and dropped, and one name is reused. Its
-- only row is read as it was between these migrations.
SET search_path = public, community_core;
CREATE TABLE people (id int PRIMARY KEY, name text, age int);
SELECT audit_changes('people');
INSERT INTO people VALUES (1, 'Ada', 36);
SELECT clock_timestamp() AS first \gset
ALTER TABLE people RENAME name TO full_name;
ALTER TABLE people ADD rank text DEFAULT 'guest', ADD luck float8 DEFAULT 0 * random();
ALTER TABLE people ADD city text DEFAULT 'Oslo';
SELECT clock_timestamp() AS second \gset
ALTER TABLE people DROP age, ADD age text;
SELECT clock_timestamp() AS third \gset
SELECT test.equal(audit_row_at('people', '1', :'second'),
                  '{"id": 1, "full_name": "Ada", "age": 36, "rank": "guest", "luck": 0, "city": "Oslo"}', 'from the live row');
UPDATE people SET full_name = 'wrong', age = 'old', rank = 'admin';
SELECT test.equal(audit_row_at('people', '1', :'first'), '{"id": 1, "name": "Ada", "age": 36}');
SELECT test.equal(audit_row_at('people', '1', :'third'),
                  '{"id": 1, "full_name": "Ada", "age": null, "rank": "guest", "luck": 0, "city": "Oslo"}', 'a second column age');
SELECT test.equal(array_agg(r), ARRAY[audit_row_at('people', '1', :'third')]) FROM audit_table_at('people', :'third') r;
\set said `psql -XAtqc "SELECT community_core.audit_table_at('people', :'first')" 2>&1`
SELECT test.holds(:'said' ~ 'WARNING: +column "age" of public.people is left out.*\n\{"id": 1, "name": "Ada"\}$', :'said');

-- A role without a right on the table gets an added column from the note.
ALTER TABLE people ADD points int DEFAULT 7;
GRANT SELECT ON audit_log TO authenticated;
SET ROLE authenticated;
SELECT test.equal(audit_row_at('people', '1', now()) ->> 'points', '7', 'default of the added column');
RESET ROLE;

BEGIN;
ALTER TABLE people RENAME points TO score;
SELECT test.equal(r ->> 'score', '7', 'the own migration counts from its start') FROM audit_table_at('people', now()) r;
COMMIT;
SELECT test.equal(count(*), 0, 'rows that differ from the log') FROM verify_recording('people');
