-- modules: none
-- Roles belong to the whole server, so these are rolled back.
BEGIN;
CREATE ROLE case_keeper;
CREATE ROLE case_shop_owner;
SELECT format('ALTER DATABASE %I OWNER TO case_keeper', current_database()) \gexec
ALTER SCHEMA community_state OWNER TO case_keeper;
SELECT format('ALTER TABLE community_state.%I OWNER TO case_keeper', tablename) FROM pg_tables WHERE schemaname = 'community_state' \gexec
CREATE SCHEMA shop AUTHORIZATION case_shop_owner;
GRANT USAGE ON SCHEMA community_core TO case_shop_owner;
GRANT EXECUTE ON ALL ROUTINES IN SCHEMA community_core TO case_shop_owner;

SET ROLE case_shop_owner;
CREATE TABLE shop.posts (id int PRIMARY KEY, likes int NOT NULL DEFAULT 0);
CREATE TABLE shop.likes (post_id int);
SELECT community_core.create_counter('shop.likes', 'post_id', 'shop.posts', 'likes');

SET ROLE case_keeper;
CREATE TABLE "Own Posts" (id int PRIMARY KEY, likes int NOT NULL DEFAULT 0);
CREATE TABLE likes (post_id int);
SELECT community_core.create_counter('likes', 'post_id', '"Own Posts"', 'likes');
SELECT test.equal(string_agg(task, ', '), $$SELECT * FROM community_core.verify_counters('public."Own Posts"')$$)
FROM community_core.maintenance_tasks() AS task WHERE task LIKE '%verify_counters%';
CREATE VIEW left_out AS
SELECT string_agg(concat_ws(': ', level, detail, hint), ', ') FROM community_core.status() WHERE object LIKE 'tables of %';
SELECT test.equal((TABLE left_out), 'warn: maintain() acts as case_keeper, and leaves out shop.posts: GRANT case_shop_owner TO case_keeper');

SET ROLE case_shop_owner;
SELECT test.equal(string_agg(object || ' ' || level, ', '), 'shop.posts.likes ok') FROM community_core.status() WHERE check_name = 'counter_drift';

RESET ROLE;
GRANT case_shop_owner TO case_keeper;
CREATE TABLE journal (id bigint PRIMARY KEY);
SELECT community_core.create_audit_log('journal');
SELECT test.equal((TABLE left_out),
    'warn: maintain() acts as case_keeper, and leaves out public.journal: SELECT ''Run the calls of one comment.''
/* if that role may own them: ALTER TABLE public.journal OWNER TO case_keeper; */');
ROLLBACK;
