-- modules: none
-- slow
-- Mistakes change several columns of a row, and people then change some of them again.
\ir ../reverting.sql
CREATE TABLE notes (id int PRIMARY KEY, hidden boolean, language text, subject_type text, "subjectId" int, settings jsonb,
                    lock_version int DEFAULT 0, edited_at timestamptz);
INSERT INTO notes SELECT n, false, 'ko', 'Post', 1, '{"public": false, "theme": {"color": "red", "font": "serif"}, "tags": [1]}'
FROM generate_series(1, 4) n;
CREATE FUNCTION stamp() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NEW.edited_at := clock_timestamp(); RETURN NEW; END';
CREATE TRIGGER stamp BEFORE UPDATE ON notes FOR EACH ROW EXECUTE FUNCTION stamp();
SELECT audit_tables();

CALL mistake('job', $$UPDATE notes SET hidden = true, language = 'en'$$);
CALL later('31', $$UPDATE notes SET language = 'ja' WHERE id = 1$$);
CALL later('32', $$UPDATE notes SET language = 'ko' WHERE id = 2$$);
CALL later('33', 'DELETE FROM notes WHERE id = 3');
CALL later('34', $$UPDATE notes SET subject_type = 'Post ' WHERE id = 1$$);
SELECT preview('notes') AS preview \gset
SELECT test.equal(:'preview', 'notes 1 {hidden} partly reverted; notes 1 {language} changed since by 31; notes 2 {hidden} reverted; '
    'notes 2 {language} already reverted; notes 3 {edited_at,hidden,language} deleted since by 33; notes 4 {edited_at,hidden,language} reverted');
SELECT test.equal(array_agg(confirm_with), '{partial, partial, NULL, NULL, NULL, NULL}', 'what stays comes first')
FROM revert_changes('notes', context => '1', dry_run => true);
SELECT test.holds(state = '55000' AND detail ~ 'notes \(language\): changed since, 1 row.*money transfer' AND hint ~ $$confirm => '\{partial\}'$$, detail)
FROM refusal(revert('notes'));
SELECT test.equal(lines(revert('notes', '{partial, 3 consents, tree public.pages}')), :'preview');
SELECT test.equal(array_agg(concat_ws(' ', hidden, language, lock_version) ORDER BY id), '{f ja 1, f ko 1, f ko 1}') FROM notes;
SELECT test.fails(revert('notes', '{partial}'), '55000', 'none of the remaining changes');

-- An id and its type stay together, whichever of them the mistake and the later change wrote.
UPDATE notes SET subject_type = 'Post';
CALL mistake('job', $$UPDATE notes SET "subjectId" = 7, hidden = true, subject_type = CASE id WHEN 1 THEN 'Photo' ELSE 'Post' END$$);
CALL later('31', 'UPDATE notes SET "subjectId" = 8 WHERE id = 1');
CALL later('32', $$UPDATE notes SET subject_type = 'Video' WHERE id = 2$$);
SELECT test.holds(lines(revert('notes', '{partial}')) ~ '1 \{subjectId,subject_type\} changed since by 31.*2 \{subjectId\} changed since by 32');
SELECT test.equal(array_agg(concat_ws(' ', hidden, subject_type, "subjectId") ORDER BY id), '{f Photo 8, f Video 7, f Post 1}') FROM notes;

-- The keys of an object are decided one by one, over two transactions. An array stays whole.
CALL mistake('job', $$UPDATE notes SET settings = settings || '{"public": true, "tags": [1, 2], "new": {"a": 1}}'$$,
                    $$UPDATE notes SET settings = jsonb_set(settings || '{"tags": [1, 2, 3]}', '{theme,color}', '"blue"')$$);
CALL later('31', $$UPDATE notes SET settings = jsonb_set(jsonb_set(settings, '{theme,font}', '"sans"'), '{new,b}', '2') WHERE id = 1$$);
CALL later('32', $$UPDATE notes SET settings = settings || '{"tags": [1, 2]}' WHERE id = 2$$);
SELECT test.equal(array_agg(DISTINCT key), '{2}', 'rows that keep a key of the mistake')
FROM revert_changes('notes', context => '3', confirm => '{partial}') WHERE confirm_with = 'partial';
SELECT test.equal(jsonb_agg(settings ORDER BY id), '[
    {"public": false, "theme": {"color": "red", "font": "sans"}, "tags": [1], "new": {"b": 2}},
    {"public": false, "theme": {"color": "red", "font": "serif"}, "tags": [1, 2]},
    {"public": false, "theme": {"color": "red", "font": "serif"}, "tags": [1]}]') FROM notes;

-- A repeated call recognizes the state from before all transactions, and writes nothing.
DROP TRIGGER stamp ON notes;
CALL mistake('job', $$UPDATE notes SET language = 'a' WHERE id = 4$$, $$UPDATE notes SET language = 'b' WHERE id = 4$$, 'DELETE FROM notes WHERE id = 4');
SELECT lines(revert('notes'));
SELECT notes::text AS reverted FROM notes WHERE id = 4 \gset
SELECT test.equal(lines(revert('notes')), 'notes 4 already reverted; notes 4 {language} already reverted; notes 4 {language} already reverted');
SELECT test.equal(notes::text, :'reverted') FROM notes WHERE id = 4;
