-- modules: none
CREATE TABLE posts (id int PRIMARY KEY, likes int NOT NULL DEFAULT 0);
CREATE TABLE likes (post_id int REFERENCES posts);
SELECT community_core.create_counter('likes', 'post_id', 'posts', 'likes');

-- During a restore, the state tables have no primary keys, and the triggers do not work yet.
ALTER TABLE community_state.daily_check DROP CONSTRAINT daily_check_pkey;
ALTER TABLE likes DISABLE TRIGGER USER;
SELECT test.holds(bool_and(hint ~ 'Complete the restore'), string_agg(hint, E'\n')) FROM community_core.status();
SELECT hint FROM community_core.status() WHERE level <> 'ok' \gexec
SELECT test.equal(count(*), 0, 'enabled triggers') FROM pg_trigger WHERE tgrelid = 'likes'::regclass AND NOT tgisinternal AND tgenabled <> 'D';

ALTER TABLE community_state.daily_check ADD PRIMARY KEY (name, object);
SELECT hint FROM community_core.status() WHERE level = 'error' \gexec
SELECT test.equal(count(*), 0, 'disabled triggers') FROM pg_trigger WHERE tgrelid = 'likes'::regclass AND tgenabled = 'D';
