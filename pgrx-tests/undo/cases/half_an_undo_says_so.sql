-- modules: none
-- A transaction that deleted a topic and wrote to a second log is undone. The topic has unaudited
-- child tables, JSON columns and an excluded password; a second undo runs with these causes
-- removed.
\ir ../undoing.sql
CREATE TABLE topics (id int PRIMARY KEY, tags text[], form json, extra jsonb, password text NOT NULL);
CREATE TABLE polls (id int PRIMARY KEY, topic int REFERENCES topics DEFERRABLE INITIALLY DEFERRED);
CREATE TABLE votes (id int PRIMARY KEY, poll int REFERENCES polls);
CREATE SCHEMA billing CREATE TABLE bills (id int PRIMARY KEY);
SELECT audit_changes('topics', exclude => '{password}'), audit_changes('billing.bills');
INSERT INTO topics VALUES (1, '{oak}', '{"b": 1, "a": 2}', 'null', 'x'), (2, NULL, '{}', 'null', 'y');
BEGIN;
DELETE FROM topics WHERE id = 1;
INSERT INTO billing.bills VALUES (1);
COMMIT;
SELECT undo() \gset
\set said `psql -XAtqc :'undo' 2>&1`
SELECT test.holds(:'said' ~ ('WARNING[^\n]*' || warning), :'said')
FROM unnest(ARRAY['public.polls', 'public.votes', 'billing.audit_log', '"form".*order of keys', '"extra".*JSON''s null', '"password".*random']) warning;
SELECT test.equal(regexp_count(:'said', 'WARNING'), 6, :'said');

SELECT audit_changes('polls'), audit_changes('votes');
ALTER TABLE topics ALTER form TYPE jsonb, ALTER form SET NOT NULL, DROP extra, DROP password;
DELETE FROM topics WHERE id = 1;
SELECT undo() \gset
\set said `psql -XAtqc :'undo' 2>&1`
SELECT test.equal(:'said', 'public.topics|1|INSERT', 'each warning can be ended');
