-- modules: none
-- Tables and logs have names such as "Ada's". Statements on them fail, and the calls in the hints
-- are run or compared.
SET search_path = public, community_core;
CREATE FUNCTION hint_of(statement text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    hint text;
BEGIN
    EXECUTE statement;
    RETURN NULL;
EXCEPTION WHEN OTHERS THEN
    GET STACKED DIAGNOSTICS hint = PG_EXCEPTION_HINT;
    RETURN hint;
END
$$;
-- Runs the call that the statement's hint names, and rolls it back.
CREATE PROCEDURE run_hint(statement text, function text) LANGUAGE sql AS $$
    SELECT test.fails(format('SELECT %s; SELECT 1 / 0', call), '22012'), test.holds(call IS NOT NULL, hint)
    FROM hint_of(statement) AS hint, substring(hint FROM 'community_core\.' || function || '\(.*\)') AS call
$$;

CREATE TABLE "Ada's" (id int PRIMARY KEY, a int NOT NULL, b int NOT NULL, yes boolean, UNIQUE (a, b));
SELECT audit_changes('"Ada''s"', erasable => true);
ALTER TABLE audit_log RENAME TO "Ada's log";
INSERT INTO "Ada's" VALUES (1, 1, 2);

CALL run_hint($$SELECT drop_audit_log('"Ada''s log"')$$, 'stop_audit_changes');
CALL run_hint($$ALTER TABLE "Ada's" DISABLE TRIGGER USER; SELECT set_option('"Ada''s"', 'record', 'changes')$$, 'audit_changes');
CALL run_hint($$SELECT cut_audit_batch('"Ada''s log"')$$, 'set_option');
SELECT set_option('"Ada''s log"', 'hold', 'a dispute');
CALL run_hint($$SELECT cut_audit_batch('"Ada''s log"')$$, 'set_option');

CREATE TABLE "Bob's log" (id int PRIMARY KEY, deed text);
SELECT create_audit_log('"Bob''s log"');
INSERT INTO "Bob's log" VALUES (1, 'signed');
CALL run_hint($$ALTER TABLE "Bob's log" DROP deed$$, 'drop_audit_log');

CREATE TABLE "Ada's matches" (a int, b int, UNIQUE (a, b));
SELECT test.fails($$SELECT create_mutual_choice('"Ada''s"', '{}', 'a', 'b', 'yes', '"Ada''s matches"')$$,
                  '55000', $$create_canonical_pair\('public."Ada''s matches"'$$);
CREATE TABLE consents (user_id int, category text, enabled boolean);
SELECT test.fails($$SELECT create_benchmark('figures', '"Ada''s"', consent => 'consents')$$, '42601', $$FROM "Ada''s"',$$);
