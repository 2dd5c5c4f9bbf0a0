-- modules: none
-- slow
-- Each round draws a history of posts and their files. The model looks at the tables around each statement, and so knows whose
-- row each entry is about without reading its values.
SET client_min_messages = error;
SELECT setseed(0.75);
CREATE SEQUENCE test.lives;
CREATE TABLE test.states (round int, step int, name text, key text, life int, post_life int, holder int);
CREATE TABLE test.entries (round int, id bigint, life int, post_life int, holders int[]);
CREATE TABLE test.verdicts (must_go boolean, must_stay boolean, is_handed boolean, went boolean, round int, id bigint);

CREATE PROCEDURE test.play(wanted int, statement text) LANGUAGE plpgsql AS $$
DECLARE
    now int := nextval('test.lives');
    last bigint := (SELECT coalesce(max(id), 0) FROM audit_log);
BEGIN
    FOREACH statement IN ARRAY ARRAY['SELECT', statement] LOOP
        EXECUTE statement;
        INSERT INTO test.states
        SELECT wanted, now + (statement <> 'SELECT')::int, s.* FROM (
            SELECT 'posts', id, life, life, user_id FROM posts
            UNION ALL SELECT 'files', f.id, f.life, p.life, p.user_id FROM files f JOIN posts p ON p.id = f.post_id) s;
    END LOOP;
    PERFORM nextval('test.lives');
    INSERT INTO test.entries
    SELECT wanted, l.id, s.life, s.post_life, array_agg(s.holder)
    FROM audit_log l JOIN test.states s ON (s.name, s.key) = (l.table_name, l.record_id) AND s.step >= now WHERE l.id > last GROUP BY 2, 3, 4;
    COMMIT;
END $$;

CREATE PROCEDURE test.erase(wanted int, person int, migration text) LANGUAGE plpgsql AS $$
DECLARE
    gone bigint[] := ARRAY(SELECT id FROM audit_log WHERE coalesce(old_data, new_data) IS NULL);
BEGIN
    IF migration IS NULL THEN
        CALL test.play(wanted, format('DELETE FROM users WHERE id = %s', person));
    ELSE
        EXECUTE migration;
        DELETE FROM users WHERE id = person;
        COMMIT;
    END IF;
    WITH last AS (SELECT DISTINCT ON (life) life, holder FROM test.states ORDER BY life, step DESC)
    INSERT INTO test.verdicts
    SELECT own.holder = person AND post.holder = person AND NOT is_others, own.holder <> person OR is_others,
           own.holder = person AND is_others, coalesce(l.old_data, l.new_data) IS NULL, wanted, l.id
    FROM test.entries e JOIN audit_log l USING (id) JOIN last own USING (life) JOIN last post ON post.life = e.post_life,
         LATERAL (SELECT person <> ALL (holders) AND holders && ARRAY(SELECT id FROM users)) o (is_others)
    WHERE e.round = wanted AND l.id <> ALL (gone) AND (own.holder = person OR own.holder IN (SELECT id FROM users));
END $$;

CREATE PROCEDURE test.round(round int) LANGUAGE plpgsql AS $$
DECLARE
    statements text[] := ARRAY[
        'INSERT INTO posts (id, user_id) VALUES (%1$s, %2$s) ON CONFLICT DO NOTHING',
        'INSERT INTO posts (id, user_id) VALUES (%1$s, %2$s) ON CONFLICT DO NOTHING',
        'INSERT INTO files (id, post_id) SELECT %3$s, id FROM posts WHERE id = %1$s ON CONFLICT DO NOTHING',
        'INSERT INTO files (id, post_id) SELECT %3$s, id FROM posts WHERE id = %1$s ON CONFLICT DO NOTHING',
        'UPDATE posts SET body = random() WHERE id = %1$s', 'UPDATE files SET body = random()',
        'UPDATE posts SET user_id = %2$s WHERE id = %1$s', 'UPDATE posts SET user_id = %2$s WHERE id = %1$s',
        'DELETE FROM posts WHERE id = %1$s', 'DELETE FROM files WHERE id = %3$s'];
BEGIN
    EXECUTE format('CREATE SCHEMA round_%s; SET search_path = round_%1$s, community_core', round);
    CREATE TABLE users (id int PRIMARY KEY);
    CREATE TABLE posts (id int PRIMARY KEY, user_id int REFERENCES users ON DELETE CASCADE, body text, life int DEFAULT nextval('test.lives'));
    CREATE TABLE files (id int PRIMARY KEY, post_id int REFERENCES posts ON DELETE CASCADE, body text, life int DEFAULT nextval('test.lives'));
    INSERT INTO users VALUES (1), (2), (3);
    PERFORM audit_changes(t::regclass, erasable => true), set_option(t::regclass, 'record', ('{rows,changes}'::text[])[1 + round % 2])
    FROM unnest('{posts,files}'::text[]) t;
    PERFORM declare_people('users'::text::regclass), test.erase_at_commit();
    FOR step IN 1..60 LOOP
        CALL test.play(round, format(statements[ceil(random() * 10)], ceil(random() * 3), ceil(random() * (2 + (step <= 40)::int)), ceil(random() * 6)));
        IF step = 20 THEN
            CALL test.play(round, 'ALTER TABLE posts ADD wider int REFERENCES users ON DELETE CASCADE; UPDATE posts SET wider = user_id;
                                   ALTER TABLE posts DROP user_id; ALTER TABLE posts RENAME wider TO user_id');
        ELSIF step = 40 THEN
            CALL test.play(round, 'UPDATE posts SET user_id = 1 WHERE user_id = 3');
            CALL test.erase(round, 3, NULL);
        END IF;
    END LOOP;
    CALL test.erase(round, 1, (ARRAY['DROP TABLE files, posts', $m$SELECT stop_audit_changes('files'); ALTER TABLE files RENAME TO uploads$m$,
                                     'ALTER TABLE posts RENAME user_id TO author_id; ALTER TABLE posts RENAME TO notes'])[round / 2]);
END $$;

SELECT format('CALL test.round(%s)', round) FROM generate_series(0, 7) round \gexec
SELECT test.equal(string_agg(round || ':' || id, ' '), NULL, 'no entry of another person is lost') FROM test.verdicts WHERE must_stay AND went;
SELECT test.equal(string_agg(round || ':' || id, ' '), NULL, 'no entry of the person stays') FROM test.verdicts WHERE must_go AND NOT went;
SELECT test.holds(count(*) FILTER (WHERE must_go) > 50 AND count(*) FILTER (WHERE is_handed) > 10, 'the draw has both kinds') FROM test.verdicts;
SELECT test.equal(count(*), 0) FROM verify_audit();
