-- Continues the dump of 9ff1082 with what it lacks: own tables with engines, and values that now lie in other tables.
CREATE TABLE public.posts (id int PRIMARY KEY, likes int NOT NULL DEFAULT 0, note text);
CREATE TABLE public.likes (post_id int REFERENCES public.posts, user_id uuid REFERENCES auth.users);
COPY public.posts (note, id, likes) FROM stdin;
CREATE TRIGGER t EXECUTE FUNCTION community_core.keep_counter(	1	1
\.
INSERT INTO public.likes SELECT 1, id FROM auth.users LIMIT 1;
CREATE TRIGGER likes_counts_likes_by_post_id_insert AFTER INSERT ON public.likes REFERENCING NEW TABLE AS new_rows FOR EACH STATEMENT EXECUTE FUNCTION community_core.keep_counter('public.posts', 'id', 'post_id', 'count=likes');
CREATE POLICY mine ON founders.cohorts FOR SELECT TO anon USING (forum.is_staff());

SET session_replication_role = replica;
INSERT INTO spaces.webhooks (target_url, secret) VALUES ('https://example.org/hook', repeat('s', 32));
INSERT INTO spaces.direct_messages (initiator_id, recipient_id, recipient_blocked_at)
VALUES ('00000000-0000-4000-8000-000000000001', '00000000-0000-4000-8000-000000000002', now());
INSERT INTO founders.community_profiles (user_id, display_name) VALUES ('00000000-0000-4000-8000-000000000001', 'Ada');
-- The test restores this twice, and compares the rows.
UPDATE spaces.webhooks SET id = md5('')::uuid, created_at = '2026-01-01', updated_at = '2026-01-01';
UPDATE spaces.direct_messages SET id = md5('')::uuid, created_at = '2026-01-01';
UPDATE founders.community_profiles SET id = md5('')::uuid, created_at = '2026-01-01', updated_at = '2026-01-01';
RESET session_replication_role;
