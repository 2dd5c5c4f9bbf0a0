-- modules: none
-- slow
-- Random rows are changed or deleted by mistake, and random people leave afterwards. The model of a revert while they are
-- waiting is the same revert after their erasure.
\ir ../../engines/person/delay.sql
CREATE TABLE posts (id int PRIMARY KEY, user_id int REFERENCES users ON DELETE SET NULL,
                    updated_by_id int REFERENCES users ON DELETE SET NULL, body text);
CREATE TABLE photos (id int PRIMARY KEY, diary_id int REFERENCES diaries ON DELETE SET NULL, body text);
SELECT audit_changes('posts', erasable => true), audit_changes('photos', erasable => true);
SELECT declare_rows('posts', 'user_id', 'own'), declare_rows('photos', 'diary_id', 'own');
CREATE FUNCTION test.preview(context text) RETURNS text LANGUAGE sql SET client_min_messages = error
RETURN (SELECT string_agg(concat_ws(' ', table_name, key, action, outcome), ', ' ORDER BY table_name, key, action, outcome)
        FROM revert_changes('audit_log', context => context, dry_run => true));

SELECT setseed(0.153);
CREATE TABLE test.previews (while_waiting text);
DO $$
DECLARE
    first int;
    while_waiting text;
BEGIN
    FOR round IN 1..test.short_or_long(4, 60) LOOP
        first := round * 10;
        PERFORM test.join(id, 'person ' || id) FROM generate_series(first, first + 5) AS id;
        INSERT INTO posts SELECT id, id, first + (random() * 5)::int, body FROM users WHERE id >= first;
        INSERT INTO photos SELECT id, id, body FROM users WHERE id >= first;
        COMMIT;

        PERFORM set_config('community_core.audit_context', 'slip ' || round, true);
        UPDATE posts SET body = NULL WHERE id >= first AND random() < 0.4;
        DELETE FROM posts WHERE id >= first AND random() < 0.4;
        DELETE FROM photos WHERE id = first OR id > first AND random() < 0.5;
        DELETE FROM diaries WHERE id >= first AND random() < 0.4;
        COMMIT;
        DELETE FROM users WHERE id >= first AND random() < 0.5;
        COMMIT;

        while_waiting := test.preview('slip ' || round);
        INSERT INTO test.previews VALUES (while_waiting);
        PERFORM test.let_days_pass(8), repeat_erasures();
        COMMIT;
        PERFORM test.equal(replace(while_waiting, 'erasure waiting', 'erased'), test.preview('slip ' || round), 'round ' || round);
    END LOOP;
END $$;
SELECT test.holds(bool_or(while_waiting ~ 'erasure waiting') AND bool_or(while_waiting ~ 'reverted')) FROM test.previews;
