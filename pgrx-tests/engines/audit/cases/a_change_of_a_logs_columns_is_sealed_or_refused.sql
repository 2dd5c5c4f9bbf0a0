-- modules: none
-- Migrations change the columns of a log with entries, and the enum and composite types that it
-- uses. Then the values of the added columns are tampered with.
SET search_path = public, community_core;
CREATE TYPE mood AS ENUM ('ok', 'unused');
CREATE TYPE place AS (city text);
CREATE TABLE log (id int PRIMARY KEY, person uuid, amount int, typo varchar(9), moods mood[], place place);
SELECT create_audit_log('log', erasable => '{person}');
ALTER TABLE log RENAME typo TO note;
INSERT INTO log VALUES (1, test.id(1), 500, 'a', '{ok}', '(Oslo)'), (2, NULL, 7, 'b', NULL, NULL);
SELECT test.fails(change, '0A000', 'drop_audit_log') FROM unnest(ARRAY[
    'ALTER TABLE log ALTER amount TYPE money', 'ALTER TABLE log ALTER amount TYPE bigint USING amount + 1',
    'ALTER TABLE log RENAME note TO remark', 'ALTER TABLE log DROP note', 'ALTER TABLE log DROP note, ADD note text',
    'ALTER TABLE log ADD known boolean GENERATED ALWAYS AS (person IS NULL) STORED',
    $$ALTER TYPE mood RENAME VALUE 'ok' TO 'sad'$$, 'DROP TYPE mood CASCADE', 'ALTER TYPE place ADD ATTRIBUTE zip text']) AS change;
ALTER TYPE mood RENAME VALUE 'unused' TO 'sad';
ALTER TYPE mood ADD VALUE 'glad';
ALTER TYPE mood RENAME TO feeling;
ALTER TABLE log ALTER id TYPE bigint, ALTER note TYPE text, ADD channel text NOT NULL DEFAULT 'web';
BEGIN;
INSERT INTO log (id, person) VALUES (3, test.id(1));
ALTER TABLE log ALTER channel DROP DEFAULT, ADD number serial, ADD approved_by text;
SELECT erase_audit_subject(test.id(1));
COMMIT;
VACUUM FULL log;
SELECT test.equal(min(detail), NULL) FROM verify_audit();

ALTER TABLE log DISABLE TRIGGER audit_append_only;
BEGIN;
UPDATE log SET number = 3 - number WHERE id < 3;
SELECT test.holds(bool_or(detail LIKE 'column number lacks%')) FROM verify_audit();
ROLLBACK;
UPDATE log SET approved_by = 'Bob';
ALTER TABLE log ALTER approved_by SET DEFAULT 'Bob';
SELECT create_audit_log('log');
SELECT test.equal(count(entry), 3, 'a sealed fill never changes') FROM verify_audit();
