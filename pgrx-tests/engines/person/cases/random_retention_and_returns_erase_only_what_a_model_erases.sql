-- modules: none
-- slow
-- Users are marked, return and are erased, while their pages are renamed, trashed, deleted and expire. Pages reuse three keys.
-- Each row has a unique number `serial`, by which a model knows whose entry is whose. After each step, exactly the entries
-- of erased users and of expired pages have lost their values.
SET search_path = public, community_core;
CREATE SEQUENCE serials;
CREATE TABLE users (id int PRIMARY KEY, deleted_at timestamptz, serial int DEFAULT nextval('serials'));
CREATE TABLE pages (
    slug text PRIMARY KEY, user_id int NOT NULL REFERENCES users ON DELETE CASCADE, edits int DEFAULT 0, trashed_at timestamptz,
    serial int DEFAULT nextval('serials'), body text);
SELECT audit_tables(), declare_people('users');
SELECT test.erase_at_commit();
SELECT set_option('users', 'deleted_if', 'deleted_at IS NOT NULL'), create_retention_policy('pages', 'trashed_at', '30 days', 'delete');
SELECT set_option('pages', 'erase_log', 'on');
\ir ../../../support/race.sql

-- Each entry as it was written, and the rows that must be erased.
CREATE TABLE test.written (id bigint PRIMARY KEY, serial int, user_id int, images text);
CREATE TABLE test.doomed (serial int, cause text);
CREATE PROCEDURE test.remember() LANGUAGE sql AS $$
    INSERT INTO test.written
    SELECT id, (image ->> 'serial')::int, coalesce(image ->> 'user_id', image ->> 'id')::int, concat(old_data, new_data)
    FROM public_audit.audit_log, coalesce(new_data, old_data) AS image WHERE image ? 'serial' ON CONFLICT DO NOTHING
$$;

CREATE PROCEDURE test.play(steps int) LANGUAGE plpgsql AS $$
DECLARE
    person int;
    page text;
    action float8;
BEGIN
    FOR step IN 1..steps LOOP
        INSERT INTO users (id) SELECT nextval('serials') WHERE (SELECT count(*) FROM users) < 3;
        COMMIT;
        SELECT id INTO person FROM (SELECT id FROM users ORDER BY id) AS u ORDER BY random() LIMIT 1;
        page := 'page ' || floor(random() * 3);
        action := random();
        CALL test.remember();

        IF NOT EXISTS (SELECT FROM pages WHERE slug = page) THEN
            INSERT INTO pages (slug, user_id, body) VALUES (page, person, 'step ' || step);
        ELSIF action < 0.25 THEN
            UPDATE pages SET edits = edits + 1,
                slug = (SELECT 'page ' || n FROM generate_series(0, 99) AS n WHERE 'page ' || n NOT IN (SELECT slug FROM pages) ORDER BY n LIMIT 1)
            WHERE slug = page;
        ELSIF action < 0.35 THEN
            DELETE FROM pages WHERE slug = page AND trashed_at IS NULL;
        ELSIF action < 0.45 THEN
            -- The page leaves the trash in time, and is then deleted. The hint of the health check must spare it.
            UPDATE pages SET trashed_at = now() - interval '40 days' WHERE slug = page;
            UPDATE pages SET trashed_at = NULL WHERE slug = page;
            DELETE FROM pages WHERE slug = page;
        ELSIF action < 0.7 THEN
            UPDATE pages SET trashed_at = now() - interval '40 days' WHERE slug = page;
            COMMIT;
            CALL test.remember();
            INSERT INTO test.doomed SELECT serial, 'expired' FROM pages WHERE slug = page;
            PERFORM apply_retention_batch('pages', 'delete_trashed_at', 10, now(), gen_random_uuid());
        ELSE
            UPDATE users SET deleted_at = now() WHERE id = person;
            COMMIT;
            CALL test.remember();
            IF action < 0.9 THEN
                -- The user returns while the other session's search waits for a random table.
                CALL test.race('LOCK community_state.' || (ARRAY['erasure', 'waiting_erasure'])[1 + (random() < 0.7)::int],
                               'SELECT community_core.repeat_erasures()::text',
                               format('UPDATE users SET deleted_at = NULL WHERE id = %s', person));
                PERFORM test.equal(error, NULL) FROM test.other;
            ELSE
                DELETE FROM users WHERE id = person;
                COMMIT;
                CALL test.remember();
                INSERT INTO test.doomed SELECT DISTINCT serial, 'erased' FROM test.written WHERE user_id = person;
                UPDATE community_state.waiting_erasure SET due_at = now();
                PERFORM repeat_erasures();
            END IF;
        END IF;
        COMMIT;

        PERFORM test.equal(string_agg(format('%s %s', w.id, w.images), ', '), NULL, format('wrong entries after step %s (%s)', step, action))
        FROM test.written AS w JOIN public_audit.audit_log AS l USING (id)
        WHERE concat(l.old_data, l.new_data) <> CASE WHEN w.serial IN (SELECT serial FROM test.doomed) THEN '' ELSE w.images END;
    END LOOP;
END
$$;

SELECT setseed(0.25);
SELECT test.short_or_long(80, 800) AS steps \gset
CALL test.play(:steps);
SELECT test.equal(count(DISTINCT cause), 2, 'causes of erasures that have occurred') FROM test.doomed;
SELECT test.equal(count(*), 0, 'reports of expired values') FROM status() WHERE check_name = 'retention_copies';
SELECT test.equal(count(*), 0, 'faults') FROM verify_audit();
