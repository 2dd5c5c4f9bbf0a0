-- Creates audited users with diaries and pages, in a log whose option erase_after is seven days.
CREATE TABLE users (id int PRIMARY KEY, body text);
CREATE TABLE diaries (id int PRIMARY KEY, user_id int NOT NULL REFERENCES users ON DELETE CASCADE, body text);
CREATE TABLE pages (id int PRIMARY KEY, diary_id int NOT NULL REFERENCES diaries ON DELETE CASCADE, body text);
\ir logged.sql
SELECT set_option('audit_log', 'erase_after', '7 days');

CREATE FUNCTION test.join(id int, name text) RETURNS void LANGUAGE sql AS $$
    INSERT INTO users VALUES (id, name);
    INSERT INTO diaries VALUES (id, id, name);
    INSERT INTO pages VALUES (id, id, name)
$$;
CREATE FUNCTION test.deletion(id int) RETURNS text LANGUAGE sql
RETURN (SELECT max(entry::bigint) FROM audit_feed('users', page_size => NULL) WHERE key = id::text AND operation = 'DELETE');
CREATE FUNCTION test.waiting() RETURNS numeric LANGUAGE sql
RETURN (SELECT value FROM status() WHERE check_name = 'erasure_waiting' AND level = 'ok');
CREATE FUNCTION test.let_days_pass(days int) RETURNS void LANGUAGE sql SECURITY DEFINER
AS $$ UPDATE community_state.waiting_erasure SET due_at = due_at - days * interval '24 hours' $$;
