-- An AFTER trigger that updates its own row writes its entry before that of the statement.
SET search_path = public, community_core;
CREATE TABLE posts (id int PRIMARY KEY, path text, points int);
CREATE FUNCTION correct() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    UPDATE posts SET path = '/' || id WHERE id = NEW.id AND path IS NULL;
    UPDATE posts SET points = points + 1 WHERE id = NEW.id AND points % 3 <> 0;
    RETURN NULL;
END
$$;
CREATE TRIGGER correct AFTER INSERT OR UPDATE ON posts FOR EACH ROW EXECUTE FUNCTION correct();
SELECT audit_changes('posts'), set_option('posts', 'record', :'record');

INSERT INTO posts VALUES (1, NULL, 1);
SELECT test.equal(array_agg(concat_ws(' ', operation, new_data -> 'points')), '{INSERT 1, UPDATE 2, UPDATE 3}')
FROM audit_history('posts', '1') WHERE 'points' = ANY (changed_columns);

CREATE TABLE snapshots (at timestamptz, rows jsonb[]);
SELECT setseed(0.6);
DO $$
DECLARE
    post int;
BEGIN
    FOR round IN 1..40 LOOP
        FOR write IN 0..random() * 4 LOOP
            post := random() * 2;
            DELETE FROM posts WHERE id = post AND random() < 0.15;
            INSERT INTO posts VALUES (post, NULL, random() * 9)
            ON CONFLICT (id) DO UPDATE SET points = excluded.points, path = CASE WHEN random() < 0.5 THEN '/' || round END;
        END LOOP;
        COMMIT;
        PERFORM test.equal(min(fault::text), NULL, 'round ' || round) FROM verify_recording('posts') AS fault;
        INSERT INTO snapshots SELECT clock_timestamp(), array_agg(to_jsonb(posts) ORDER BY id) FROM posts;
        COMMIT;
    END LOOP;
END
$$;
SELECT test.equal(audit_row_at('posts', past ->> 'id', at), past) FROM snapshots, unnest(rows) AS past;
SELECT test.equal(ARRAY(SELECT past FROM audit_table_at('posts', at) AS past ORDER BY past -> 'id'), rows) FROM snapshots;
