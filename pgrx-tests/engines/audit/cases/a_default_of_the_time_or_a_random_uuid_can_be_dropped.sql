-- modules: none
-- A custom log has NOT NULL columns that default to gen_random_uuid(), now() and current_date. A
-- migration drops these defaults, and the audited table is written again.
SET search_path = public, community_core;
CREATE TABLE notes (id int PRIMARY KEY, body text);
CREATE TABLE log (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), record_id text, operation text, old_data jsonb, new_data jsonb);
SELECT create_audit_log('log'), audit_changes('notes', 'log');
ALTER TABLE log ADD seen timestamptz NOT NULL DEFAULT now(), ADD day date NOT NULL DEFAULT current_date,
                ADD label text NOT NULL DEFAULT 'now()';
INSERT INTO notes VALUES (1, 'a');
ALTER TABLE log ALTER id DROP DEFAULT, ALTER seen DROP DEFAULT, ALTER day DROP DEFAULT, ALTER label DROP DEFAULT;

-- The kept plan evaluates the calls for each entry.
UPDATE notes SET body = 'b';
BEGIN;
UPDATE notes SET body = 'c';
SELECT test.equal((seen, day, label)::text, (now(), current_date, 'now()')::text) FROM log WHERE new_data ->> 'body' = 'c';
COMMIT;
SELECT audit_changes('notes', 'log');
INSERT INTO notes VALUES (2, 'a'), (3, 'a');
TRUNCATE notes;
SELECT test.equal(count(DISTINCT changed_at), 4, 'distinct times in the history') FROM audit_history('notes', '1');
SELECT test.equal(min(v::text), NULL) FROM verify_audit() v;
