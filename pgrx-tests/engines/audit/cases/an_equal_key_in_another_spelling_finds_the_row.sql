-- modules: none
-- Audited tables have citext and numeric keys. Their rows are looked up and erased by equal keys
-- with different text, such as 'ada' for 'Ada' and 1.5 for 1.50.
SET search_path = public, community_core;
CREATE EXTENSION citext;
CREATE TABLE people (name citext PRIMARY KEY, city text);
CREATE TABLE sizes (size numeric PRIMARY KEY);
CREATE TABLE members (team int, name citext, PRIMARY KEY (team, name));
SELECT audit_changes(target, erasable => true) FROM unnest('{people,sizes,members}'::regclass[]) AS target;
INSERT INTO people VALUES ('Ada', 'Oslo'), ('Bob', 'Rome');
INSERT INTO sizes VALUES (1.50), (15);
INSERT INTO members VALUES (1, 'Ada');

SELECT test.equal((SELECT count(*) FROM audit_history(target::regclass, key)), expected, target || ' ' || key)
FROM (VALUES ('people', 'ada', 1), ('people', 'eve', 0), ('sizes', '1.5', 1), ('members', '[1, "ADA"]', 1),
             ('members', '[2, "ADA"]', 0)) AS v (target, key, expected);
SELECT test.equal(audit_row_at('people', 'ADA', now()) ->> 'city', 'Oslo');
SELECT test.equal(erased, 1, 'entries erased') FROM erase_audit_record('members', '[1, "ada"]');

-- The erasure of a deleted row takes the spelling from the log.
DELETE FROM people WHERE name = 'ada';
DELETE FROM sizes WHERE size = 1.5;
SELECT test.equal((erased, kept)::text, '(2,0)', 'entries erased and kept') FROM erase_audit_record('people', 'ada');
SELECT test.equal((erased, kept)::text, '(2,0)', 'entries erased and kept') FROM erase_audit_record('sizes', '1.5');

-- A spelling that has entries of its own does not reach those of a later row.
DELETE FROM people;
INSERT INTO people VALUES ('BOB', 'Bern');
SELECT test.equal(erased, 2, 'erased entries of the earlier row') FROM erase_audit_record('people', 'Bob');
SELECT test.equal(audit_row_at('people', 'bob', now()) ->> 'city', 'Bern');
SELECT test.equal(min(v::text), NULL) FROM verify_audit() v;

-- A TRUNCATE of the table is not an entry of the caller's spelling.
TRUNCATE people;
INSERT INTO people VALUES ('Cy', 'Riga');
SELECT test.equal(audit_row_at('people', 'cy', now()) ->> 'city', 'Riga');
DELETE FROM people;
SELECT test.equal(erased, 2, 'entries erased after a TRUNCATE') FROM erase_audit_record('people', 'cy');
