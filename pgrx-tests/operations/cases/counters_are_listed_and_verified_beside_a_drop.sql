-- modules: none
CREATE EXTENSION dblink;
CREATE TABLE posts (id int PRIMARY KEY, likes int NOT NULL DEFAULT 0);
CREATE TABLE likes (post_id int);
SELECT community_core.create_counter('likes', 'post_id', 'posts', 'likes');
SELECT dblink_connect(name, format('host=%s port=%s dbname=%s user=%s', :'HOST', :'PORT', :'DBNAME', :'USER'))
FROM unnest('{dropper, lister, verifier}'::text[]) AS name;
SET statement_timeout = '60s';

SELECT dblink_exec('dropper', 'BEGIN; DROP TABLE likes, posts CASCADE');
SELECT dblink_send_query('lister', $$SELECT count(*) FROM community_core.counters('posts')$$);
SELECT dblink_send_query('verifier', 'SELECT count(*) FROM community_core.verify_counters()');
DO $$ BEGIN
    WHILE (SELECT count(*) FROM pg_locks WHERE NOT granted) < dblink_is_busy('lister') + dblink_is_busy('verifier') LOOP END LOOP;
END $$;
SELECT dblink_exec('dropper', 'COMMIT');
SELECT test.equal(faults, 0) FROM dblink_get_result('verifier') AS result (faults int);
SELECT test.equal(counters, 1, 'listing waits for no lock') FROM dblink_get_result('lister') AS result (counters int);
