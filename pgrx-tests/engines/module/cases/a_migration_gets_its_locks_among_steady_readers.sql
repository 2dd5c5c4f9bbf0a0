-- modules: forum
-- slow
-- The release brings row security to four tables. Short transactions overlap on each, so they are never all free.
CREATE TABLE test.busy AS SELECT unnest('{community_posts,community_post_likes,community_post_replies,community_resources}'::text[]) AS name;
SELECT format('ALTER TABLE forum.%I DISABLE ROW LEVEL SECURITY', name) FROM test.busy \gexec
DELETE FROM community_state.module_object WHERE kind = 'row security' AND relation IN (TABLE test.busy);
UPDATE community_state.module SET fingerprint = NULL WHERE schema = 'forum';
CREATE PROCEDURE test.read(name text, pause float8) LANGUAGE plpgsql AS $$
BEGIN
    WHILE EXISTS (SELECT FROM test.busy) LOOP
        EXECUTE format('SELECT FROM forum.%I', name);
        PERFORM pg_sleep(pause);
        COMMIT;
    END LOOP;
END
$$;
CREATE EXTENSION dblink;
CREATE TABLE test.reader AS SELECT name || pause AS reader, name, pause FROM test.busy, unnest('{0.05,0.07}'::float8[]) AS pause;
SELECT dblink_connect(reader, format('dbname=%s host=%s port=%s user=%s', current_database(), :'HOST', :'PORT', current_user)),
       dblink_send_query(reader, format('CALL test.read(%L, %s)', name, pause)) FROM test.reader;
SET statement_timeout = '2min';
SELECT test.equal(string_agg(error, ', '), NULL) FROM community_core.migrate_modules();
DELETE FROM test.busy;
SELECT dblink_get_result.* FROM test.reader, dblink_get_result(reader) AS dblink_get_result (result text);
SELECT test.equal(count(*), 0) FROM community_core.verify_module();
