-- modules: none
-- The undo needs several commands, and one gives a row the key by which the next finds another row.
SET search_path = public, community_core;
CREATE TABLE tracks (place int PRIMARY KEY DEFERRABLE, title text);
CREATE TABLE chapters (id int PRIMARY KEY DEFERRABLE INITIALLY DEFERRED, title text UNIQUE,
                       next text REFERENCES chapters (title) DEFERRABLE INITIALLY DEFERRED);
SELECT audit_changes('tracks'), audit_changes('chapters');
INSERT INTO tracks VALUES (1, 'a'), (2, 'b');
INSERT INTO chapters VALUES (1, 'first', NULL);

UPDATE tracks SET place = 3 - place, title = CASE title WHEN 'a' THEN 'A' ELSE title END;
SELECT revert_changes('tracks', (SELECT max(id)::text FROM audit_log));
SELECT test.equal(string_agg(place || title, ' ' ORDER BY place), '1a 2b') FROM tracks;

BEGIN;
UPDATE chapters SET id = 2, next = 'new';
INSERT INTO chapters VALUES (1, 'new', NULL);
COMMIT;
SELECT revert_changes('chapters', (SELECT max(id)::text FROM audit_log));
SELECT test.equal(string_agg(chapters::text, ' '), '(1,first,)') FROM chapters;
