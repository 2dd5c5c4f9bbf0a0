-- modules: none
-- slow
-- Each write changes the body of its row, which names the row and its person.
\ir ../leftovers.sql
SELECT setseed(0.85);
CREATE SEQUENCE ids START 1000;
CREATE TABLE users (id int PRIMARY KEY, body text);
CREATE TABLE posts (id int PRIMARY KEY, parent int NOT NULL REFERENCES users ON DELETE CASCADE, body text);
CREATE TABLE photos (id int PRIMARY KEY, parent int NOT NULL REFERENCES posts ON DELETE CASCADE, body text, spare int GENERATED ALWAYS AS (id # 1) STORED);

CREATE PROCEDURE add_rows(count int) LANGUAGE sql AS $$
    INSERT INTO users SELECT id, format('%s %s ', id, id) FROM (SELECT nextval('ids') FROM generate_series(1, count)) new (id);
    INSERT INTO posts SELECT new, id, format('%s %s ', new, id)
    FROM (SELECT nextval('ids') AS new, * FROM users ORDER BY random() LIMIT 2 * count) chosen;
    INSERT INTO photos SELECT new, id, format('%s %s ', new, parent)
    FROM (SELECT nextval('ids') AS new, * FROM posts ORDER BY random() LIMIT 2 * count) chosen;
$$;
CALL add_rows(20);
SELECT audit_tables();
SELECT declare_people('users');
SELECT test.erase_at_commit();

CREATE VIEW test.entry AS
SELECT id, table_name, split_part(image ->> 'body', ' ', 1)::int AS row_id, split_part(image ->> 'body', ' ', 2)::int AS person,
       (image ->> 'parent')::int AS parent
FROM public_audit.audit_log, coalesce(new_data, old_data) image WHERE image IS NOT NULL;
CREATE TABLE test.written AS TABLE test.entry;

CREATE FUNCTION test.kind(of_table text, of_row int) RETURNS text LANGUAGE plpgsql AS $$
BEGIN
    IF of_row IN (SELECT id FROM users UNION ALL SELECT id FROM posts UNION ALL SELECT id FROM photos) THEN
        RETURN NULL;
    ELSIF of_row IS NULL THEN
        RETURN 'unknown';
    ELSIF of_table = 'users' THEN
        RETURN 'departed';
    END IF;
    RETURN test.kind(CASE of_table WHEN 'photos' THEN 'posts' ELSE 'users' END, (SELECT max(parent) FROM test.entry WHERE row_id = of_row));
END $$;

CREATE VIEW test.model AS
SELECT coalesce(string_agg(line, ', ' ORDER BY line), '') AS leftovers FROM (
    SELECT format('%s %s/%s', table_name, count(*) FILTER (WHERE kind = 'departed'), count(*) FILTER (WHERE kind = 'unknown'))
    FROM test.entry, test.kind(table_name, row_id) WHERE kind IS NOT NULL GROUP BY table_name
) tables (line);

-- Rows vanish without entries in the first half, and the photos change their key in the second.
CREATE FUNCTION test.event(is_first_half boolean) RETURNS text LANGUAGE sql RETURN CASE floor(random() * 7)::int
    WHEN 0 THEN 'CALL add_rows(3)'
    WHEN 1 THEN $$UPDATE posts SET body = body || '.' WHERE random() < 0.3$$
    WHEN 2 THEN $$UPDATE photos SET body = body || '.' WHERE random() < 0.3$$
    WHEN 3 THEN 'DELETE FROM posts WHERE random() < 0.05; DELETE FROM photos WHERE random() < 0.05'
    WHEN 4 THEN 'DELETE FROM users WHERE id = (SELECT id FROM users ORDER BY random() LIMIT 1)'
    WHEN 5 THEN 'DO $$ DECLARE one int := id FROM users ORDER BY random() LIMIT 1; BEGIN CALL test.delete_unnoticed(one); END $$'
    ELSE CASE WHEN is_first_half
        THEN 'SET LOCAL session_replication_role = replica; DELETE FROM posts WHERE random() < 0.15;
              DELETE FROM photos WHERE parent NOT IN (SELECT id FROM posts)'
        ELSE format('ALTER TABLE photos DROP CONSTRAINT photos_pkey, ADD PRIMARY KEY (%s)', (ARRAY['id', 'spare', 'spare, id'])[ceil(random() * 3)])
    END
END;

SELECT test.event(step <= steps / 2), 'INSERT INTO test.written TABLE test.entry EXCEPT TABLE test.written',
       CASE WHEN step % 20 = 0 THEN 'SELECT repeat_erasures()' END,
       CASE WHEN step % 20 = 0 THEN 'SELECT test.equal(test.leftovers(), leftovers) FROM test.model' END
FROM test.short_or_long(80, 400) steps, generate_series(1, steps) step \gexec
SELECT test.holds(leftovers ~ 'photos [1-9]\d*/[1-9]', 'the history has both kinds: ' || leftovers) FROM test.model;

SELECT settle_leftovers(name, 'erase_departed') FROM unnest('{users,posts,photos}'::text[]) name;
SELECT test.equal(count(*), 0, 'living people keep their entries')
FROM (TABLE test.written EXCEPT TABLE test.entry) lost WHERE person IN (SELECT id FROM users);
SELECT settle_leftovers(name, 'erase_unknown') FROM unnest('{users,posts,photos}'::text[]) name;
SELECT test.equal(count(*), 0, 'departed people keep none') FROM test.entry WHERE person NOT IN (SELECT id FROM users);
SELECT test.equal(test.leftovers(), '');
SELECT test.equal(count(*), 0) FROM verify_audit();
