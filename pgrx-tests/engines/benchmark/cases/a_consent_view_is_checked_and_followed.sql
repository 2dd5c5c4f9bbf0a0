-- modules: none
-- slow
\ir ../../ddl/session.sql
\ir ../staff.sql
SELECT test.fails($$CALL define('flags', NULL)$$, '22023', 'reads no table');
SELECT test.fails($$CALL define('flags', '{"consents": "user_id"}')$$, '22023', 'reads no table');
SELECT test.fails(format($$ALTER VIEW flags SET (security_invoker = off); GRANT %s ON flags TO %s; CALL define('flags')$$, what, whom),
                  '22023', 'ALTER VIEW public.flags SET \(security_invoker\)')
FROM (VALUES ('DELETE', 'anon'), ('UPDATE (enabled)', 'authenticated'), ('SELECT', 'PUBLIC')) AS grants (what, whom);
RESET ROLE;
SELECT test.fails($$ALTER VIEW flags OWNER TO CURRENT_USER; CALL define('flags')$$, '42501', 'different owners');
SET ROLE staff_owner;
GRANT ALL ON flags TO anon;
CALL define('flags');

SELECT test.is_refused($$ALTER VIEW flags RENAME TO former; CREATE VIEW flags WITH (security_invoker) AS TABLE former$$, 'still reads the former column');
ALTER VIEW flags RENAME TO agreed;
ALTER VIEW agreed RENAME enabled TO yes;
ALTER TABLE staff RENAME shares TO "sharesPay";
SELECT test.equal(published('UPDATE staff SET "sharesPay" = NULL WHERE id = 1'), 0);
SELECT test.equal(published('UPDATE staff SET pay = 99 WHERE id = 1; UPDATE staff SET bio = NULL'), 5);
ALTER VIEW agreed RENAME yes TO enabled;

-- The triggers read the columns of a replaced view, also those of a whole row or behind a function.
CREATE FUNCTION greets(person integer) RETURNS boolean STABLE RETURN (SELECT bio = 'hello' FROM staff WHERE id = person);
SELECT format($$CREATE OR REPLACE VIEW agreed AS SELECT id AS user_id, 'benchmarks' AS category, %s AS enabled FROM staff$$, condition),
       $$SELECT test.equal(published(), 5), test.equal(published('UPDATE staff SET bio = 0 WHERE id = 1'), 0)$$
FROM unnest(ARRAY['length(bio) = 5', $$to_jsonb(staff) ->> 'bio' = 'hello'$$, 'greets(id)',
    '(WITH own AS (SELECT bio AS text) SELECT length(text) = 5 FROM own)',
    'id IN (SELECT 0 UNION SELECT id FROM staff s, LATERAL (SELECT length(s.bio)) AS size WHERE length = 5)']) AS condition \gexec
SELECT test.equal(min(hint), 'ALTER VIEW public.agreed SET (security_invoker)') FROM warning;

CREATE OR REPLACE VIEW agreed WITH (security_invoker) AS SELECT id AS user_id, 'benchmarks' AS category, id > 1 AS enabled FROM staff;
SELECT test.equal(published($$CALL refresh('1 day')$$), 0, 'the daily read finds a replaced view');

CREATE OR REPLACE VIEW agreed WITH (security_invoker) AS
SELECT id AS user_id, 'benchmarks' AS category, true AS enabled FROM staff UNION ALL SELECT user_id, category, enabled FROM consents;
SELECT test.holds(min(hint) ~ 'public.consents and its column user_id in watch') FROM warning;
CALL define('agreed', '{"staff": "id", "consents": "user_id"}');
SELECT test.equal(count(*), 0) FROM warning;

-- Row security hides no refusal, and a member needs no right on the view.
ALTER TABLE consents ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
CREATE POLICY anybody ON consents FOR INSERT WITH CHECK (true);
GRANT INSERT ON consents TO authenticated;
SELECT test.equal(published('SET ROLE authenticated; INSERT INTO consents (id, user_id, enabled) VALUES (9, 1, false); RESET ROLE'), 0);

RESET ROLE;
BEGIN;
ALTER TABLE staff OWNER TO CURRENT_USER;
ALTER TABLE consents OWNER TO CURRENT_USER;
ALTER VIEW agreed OWNER TO CURRENT_USER;
COMMIT;
SELECT test.equal(published(), 5), test.equal(count(*), 0, 'the benchmark follows its tables to a new owner') FROM warning;
SELECT test.equal(published('DROP VIEW agreed CASCADE; UPDATE staff SET pay = 1'), 0);
