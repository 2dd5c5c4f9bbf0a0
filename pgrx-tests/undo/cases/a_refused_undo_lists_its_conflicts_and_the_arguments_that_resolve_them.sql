-- modules: none
-- One transaction writes to four audited tables. Before it is undone, its rows are changed, deleted
-- or inserted again, and one table stops being audited.
\ir ../undoing.sql
CREATE TABLE "Boards" (id int PRIMARY KEY, name text, topics int, "last.post" timestamptz, seen timestamptz);
CREATE FUNCTION see() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN NEW.seen := clock_timestamp(); RETURN NEW; END $$;
CREATE TRIGGER see BEFORE UPDATE ON "Boards" FOR EACH ROW EXECUTE FUNCTION see();
CREATE TABLE jobs (id int PRIMARY KEY, state text);
CREATE TABLE history (id int PRIMARY KEY);
CREATE TABLE cache (id int PRIMARY KEY);
CREATE SCHEMA mail CREATE TABLE jobs (id int PRIMARY KEY);
INSERT INTO "Boards" VALUES (90, 'Garden', 1, '2020-01-01');
INSERT INTO mail.jobs VALUES (70);
SELECT audit_changes(target) FROM unnest('{\"Boards\", jobs, history}'::regclass[]) target;
SELECT audit_changes('mail.jobs', 'audit_log');
BEGIN;
INSERT INTO jobs SELECT generate_series(50, 62);
INSERT INTO history VALUES (1);
DELETE FROM mail.jobs;
UPDATE "Boards" SET name = 'Yard', topics = 2, "last.post" = '2020-01-02';
COMMIT;
SELECT last_entry() AS entry, format($$SELECT undo_transaction('"Boards"', %L)$$, last_entry()) AS undo,
       format($$SELECT undo_changes('"Boards"', %L, NULL, %%L, %%L)$$, last_entry()) AS call \gset

-- Only the write shows that no trigger sets this timestamp.
UPDATE "Boards" SET "last.post" = '2020-01-03';
SELECT test.equal(conflicts(:'undo'), 'public."Boards", row 90: column "last.post" has changed since
Arguments for undo_changes: {"keep_later":["Boards.last.post"],"skip":[]}');

UPDATE "Boards" SET topics = 3;
UPDATE jobs SET state = 'done';
DELETE FROM jobs WHERE id > 60;
INSERT INTO mail.jobs VALUES (70);
SELECT test.fails(:'undo', '55000', '^cannot undo the change of row 90 of public."Boards": column "topics" has changed since .*keep_later.*skip');
SELECT stop_audit_changes('history');
SELECT test.fails(:'undo', '55000', '^cannot undo the changes of table history: the log no longer records it');
SELECT test.equal(conflicts(statement), 'public.history: the log no longer records it
public."Boards", row 90: column "topics" has changed since
public.jobs, rows 50, 51, 52, 53, 54, 55, 56, 57, 58, 59 and more: column "state" has changed since
public.jobs, rows 61, 62: it was deleted since, or has another key
mail.jobs, row 70: its key is taken
public."Boards", row 90: column "last.post" has changed since
Arguments for undo_changes: {"keep_later":["Boards.last.post","Boards.topics","jobs.*","mail.jobs.*"],"skip":["history"]}')
FROM unnest(ARRAY[:'undo', format(:'call', '{}', '{}')]) statement;
SELECT test.equal(conflicts(format(:'call', '{Boards.last.post, Boards.topics}', '{history, jobs}')), 'mail.jobs, row 70: its key is taken
Arguments for undo_changes: {"keep_later":["Boards.last.post","Boards.topics","mail.jobs.*"],"skip":["history","jobs"]}');

SELECT test.fails(format(:'call', keep_later, skip), state) FROM (VALUES
    ('{boards.topics}', '{}', '42703'), ('{Boards.topic}', '{}', '42703'), ('{topics}', '{}', '42703'), ('{Boards.id}', '{}', '22023'),
    ('{}', '{job}', '42P01'), ('{}', '{NULL}', '22004'), (NULL, '{}', '22004'), ('{}', NULL, '22004'),
    ('{}', array_fill('jobs'::text, '{10001}')::text, '22001')) AS bad (keep_later, skip, state);

DROP TABLE history;
SELECT test.equal(jsonb_agg(u), '[{"table_name": "public.\"Boards\"", "key": "90", "operation": "UPDATE", "kept": ["last.post", "topics"]}]')
FROM undo_changes('"Boards"', :'entry', NULL, '{Boards.last.post, Boards.topics}', '{cache, history, jobs, mail.jobs}') u;
SELECT test.holds((name, topics, "last.post") = ('Garden', 3, '2020-01-03')) FROM "Boards";
SELECT test.equal(count(*), 11, 'rows left in the skipped table') FROM jobs;
