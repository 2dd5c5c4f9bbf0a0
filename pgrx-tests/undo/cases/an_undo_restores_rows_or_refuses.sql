-- modules: none
-- slow
-- A small audited forum has topics, replies, likes and pins, with cascades, a counter and triggers.
-- Many kinds of transactions are undone: at once, after conflicting changes, and by an app role.
SET search_path = public, community_core;
CREATE TABLE topics (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, title text UNIQUE, replies int NOT NULL DEFAULT 0,
                     visits int DEFAULT 0, loud text GENERATED ALWAYS AS (upper(title)) STORED, due timestamptz,
                     data jsonb NOT NULL DEFAULT 'null', updated_at timestamptz DEFAULT now());
CREATE TABLE replies (id int PRIMARY KEY, topic bigint REFERENCES topics ON DELETE CASCADE, body text);
CREATE TABLE likes (reply int REFERENCES replies ON DELETE CASCADE ON UPDATE CASCADE, who text, PRIMARY KEY (reply, who));
CREATE TABLE pins (id int PRIMARY KEY, topic bigint REFERENCES topics ON DELETE SET NULL);
CREATE TABLE views (topic bigint REFERENCES topics ON DELETE CASCADE);
CREATE TABLE keyless (n int);
CREATE TABLE people (id int PRIMARY KEY);
CREATE FUNCTION touch() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN NEW.updated_at := now(); RETURN NEW; END $$;
CREATE TRIGGER touch BEFORE UPDATE ON topics FOR EACH ROW EXECUTE FUNCTION touch();
SELECT create_counter('replies', 'topic', 'topics', 'replies'), declare_people('people');
SELECT audit_changes('topics', exclude => '{visits}', erasable => true);
SELECT audit_changes(target) FROM unnest('{replies, likes, pins, keyless, people}'::regclass[]) target;
SELECT audit_tables('{}', skip => '{views}', log => 'audit_log');
INSERT INTO topics (title, visits) VALUES ('a', 5), ('b', 6);
INSERT INTO replies VALUES (1, 1, 'one'), (2, 1, 'two');
INSERT INTO likes VALUES (1, 'ada'), (2, 'ada');
INSERT INTO pins VALUES (1, 1);
CREATE VIEW state AS SELECT concat(ARRAY(SELECT (id, title, replies, loud, data) FROM topics ORDER BY id),
    ARRAY(SELECT r FROM replies r ORDER BY 1), ARRAY(SELECT l FROM likes l ORDER BY 1), ARRAY(SELECT p FROM pins p ORDER BY 1));
SELECT concat AS start FROM state \gset
-- Returns the call that undoes the latest transaction.
CREATE FUNCTION latest() RETURNS text LANGUAGE sql RETURN (
    SELECT format('SELECT * FROM undo_transaction(%L, %L)', table_name, id) FROM audit_log ORDER BY id DESC LIMIT 1);

DELETE FROM topics WHERE id = 1;
SELECT test.equal(array_agg(concat_ws(' ', u.operation, table_name, key) ORDER BY table_name, key),
                  ARRAY['INSERT public.likes [1, "ada"]', 'INSERT public.likes [2, "ada"]', 'UPDATE public.pins 1',
                        'INSERT public.replies 1', 'INSERT public.replies 2', 'INSERT public.topics 1'], 'each row is listed')
FROM audit_history('topics', '1') h, undo_transaction('topics', h.entry) u WHERE h.operation = 'DELETE';
SELECT test.equal(concat, :'start', 'the topic is back with all that hung on it') FROM state;
SELECT test.equal(visits, 0, 'an excluded count has its default') FROM topics WHERE id = 1;
SELECT test.holds(context ~ '^undo of entry \d+$', 'the context names the entry') FROM audit_log ORDER BY id DESC LIMIT 1;
SELECT latest() \gexec
SELECT test.equal(count(*), 0, 'an undo can be undone') FROM replies;
SELECT latest() \gexec

BEGIN;
UPDATE replies SET id = 9 WHERE id = 1;
UPDATE topics SET title = 'parked' WHERE id = 1;
UPDATE topics SET title = 'a' WHERE id = 2;
UPDATE topics SET title = 'b' WHERE id = 1;
COMMIT;
SELECT latest() \gexec
SELECT test.equal(concat, :'start', 'a changed key and swapped unique values return') FROM state;

UPDATE topics SET title = 'c', due = '2030-01-01' WHERE id = 2;
SELECT latest() AS rename \gset
UPDATE topics SET title = 'd' WHERE id = 2;
SELECT test.fails(:'rename', '55000', 'row 2 of public.topics: column "title" has changed since');
UPDATE topics SET title = 'c', due = '2031-01-01' WHERE id = 2;
SELECT test.fails(:'rename', '55000', 'column "due" has changed since');
UPDATE topics SET due = '2030-01-01' WHERE id = 2;
SELECT test.fails(:'rename', '55000', 'inexact public.topics');
SELECT replace(replace(:'rename', 'undo_transaction', 'revert_changes'), ')', $$, confirm => '{inexact public.topics}')$$) \gexec
SELECT test.equal(concat, :'start', 'the time that a trigger sets refuses nothing') FROM state;

DELETE FROM pins;
ALTER TABLE pins RENAME topic TO pinned;
ALTER TABLE pins ADD since int NOT NULL DEFAULT 7;
SELECT latest() \gexec
SELECT test.equal(pins::text, '(1,1,7)', 'a restored row follows a rename, and takes the default of a new column') FROM pins;

DELETE FROM pins;
SELECT latest() AS unpin \gset
INSERT INTO pins VALUES (1, 2);
SELECT test.fails(:'unpin', '55000', 'row 1 of public.pins: its key is taken');
INSERT INTO topics (title) VALUES ('new');
SELECT latest() AS new_topic \gset
INSERT INTO views VALUES (3);
SELECT test.fails(:'new_topic', '55000', 'gained rows of public.views');
DELETE FROM views;
UPDATE topics SET visits = 1 WHERE id = 3;
:new_topic;
SELECT latest() AS deletion \gset
INSERT INTO topics (title) VALUES ('new');
SELECT test.fails(:'deletion', '23505', 'title');
SELECT erase_audit_record('topics', '3');
SELECT test.fails(:'deletion', '55000', 'row 3 of public.topics: its values were erased');
UPDATE topics SET id = DEFAULT WHERE title = 'new';
SELECT test.fails(latest(), '55000', 'GENERATED ALWAYS');
INSERT INTO replies VALUES (3, 2, repeat('large', 300000));
DELETE FROM replies WHERE id = 3;
SELECT test.fails(latest(), '55000', 'inexact public.replies');
INSERT INTO keyless VALUES (1);
SELECT test.fails(latest(), '55000', 'no recorded primary key');
INSERT INTO people VALUES (1);
SELECT test.fails(latest(), '55000', 'table of people');
SELECT test.fails($$SELECT undo_transaction('pins', 'x')$$, '22023', 'has no entry');
SELECT test.fails($$SELECT undo_transaction('pins', '1')$$, '22023', 'did not change table');
TRUNCATE pins;
SELECT test.fails(latest(), '55000', 'TRUNCATE'), test.fails(:'unpin', '55000', 'TRUNCATE');
DELETE FROM likes;
ALTER TABLE likes DISABLE TRIGGER USER;
ALTER TABLE likes ENABLE TRIGGER USER;
SELECT test.fails(latest(), '55000', 'inexact public.likes');

CREATE FUNCTION shout() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN NEW.body := NEW.body || '!'; RETURN NEW; END $$;
CREATE TRIGGER shout BEFORE UPDATE ON replies FOR EACH ROW EXECUTE FUNCTION shout();
UPDATE replies SET body = 'x' WHERE id = 1;
SELECT test.fails(latest(), '55000', 'inexact public.replies.*DISABLE TRIGGER shout');
DROP TRIGGER shout ON replies;

-- The caller's rights and policies apply.
SELECT latest() AS edit \gset
SET ROLE authenticated;
SELECT test.fails(:'edit', '42501', 'audit_log');
RESET ROLE;
GRANT SELECT ON audit_log, replies TO authenticated;
SET ROLE authenticated;
SELECT test.fails(:'edit', '42501', 'replies');
RESET ROLE;
GRANT UPDATE ON replies TO authenticated;
ALTER TABLE replies ENABLE ROW LEVEL SECURITY;
CREATE POLICY reads ON replies FOR SELECT USING (true);
SET ROLE authenticated;
SELECT test.fails(:'edit', '42501', 'row security keeps');
RESET ROLE;
CREATE POLICY writes ON replies FOR UPDATE USING (true);
ALTER TABLE audit_log ENABLE ROW LEVEL SECURITY;
CREATE POLICY reads ON audit_log USING (table_name = 'replies');
INSERT INTO replies VALUES (4, 2, 'counted');
SELECT id AS counted FROM audit_log WHERE table_name = 'replies' ORDER BY id DESC LIMIT 1 \gset
SET ROLE authenticated;
SELECT test.fails(format('SELECT undo_transaction(%L, %L)', 'replies', :counted), '42501', 'hides entries');
:edit;
RESET ROLE;
SELECT test.equal(body, 'one', 'an app role undoes its edit') FROM replies WHERE id = 1;

CREATE TABLE lists (id int PRIMARY KEY, items jsonb[]);
SELECT audit_changes('lists');
INSERT INTO lists VALUES (1, ARRAY['[1, 2]', '[3, 4]']::jsonb[]), (2, ARRAY['{"a": [1]}', '"b"']::jsonb[]), (3, NULL);
DELETE FROM lists WHERE id = 1;
SELECT test.fails(latest(), '55000', 'inexact public.lists');
DELETE FROM lists;
SELECT latest() \gexec
SELECT test.equal(items, ARRAY['{"a": [1]}', '"b"']::jsonb[], 'other arrays of documents return') FROM lists WHERE id = 2;
SELECT test.equal(count(*), 2, 'and so does NULL') FROM lists;

CREATE TABLE own_log (id serial PRIMARY KEY, operation text, old_data jsonb, new_data jsonb);
SELECT create_audit_log('own_log'), audit_changes('pins', 'own_log', erasable => false);
INSERT INTO pins VALUES (5);
SELECT test.fails($$SELECT undo_transaction('pins', '1')$$, '55000', 'transaction_id');
SELECT test.equal(count(*), 0, 'the logs verify') FROM verify_audit();
