-- Loads the modules for everyday.sh, with :people people who each have one row of most kinds.
CREATE EXTENSION community_core;
CREATE FUNCTION public.id(n bigint) RETURNS uuid LANGUAGE sql IMMUTABLE RETURN ('00000000-0000-4000-8000-' || lpad(n::text, 12, '0'))::uuid;
-- Invented words of six letters on average, a few of them frequent.
CREATE FUNCTION public.prose(bytes int, salt int) RETURNS text LANGUAGE sql IMMUTABLE RETURN (
    SELECT string_agg(CASE WHEN i % 3 = 0 THEN (ARRAY['the', 'and', 'of', 'with', 'that'])[1 + i % 5]
        ELSE translate(left(md5(floor(5000 ^ (abs(hashint4(salt * 4096 + i) % 1000) / 1000.0))::text), 6), '0123456789', 'iounrstlmp') END, ' ')
    FROM generate_series(1, bytes / 6) i);
CREATE TEMP TABLE texts AS SELECT k, prose(300, k) AS short, prose(5000, k) AS long FROM generate_series(0, 19) k;
-- The last 100 posts are long.
CREATE TEMP TABLE p AS SELECT n, id(n), now() - interval '2 days' - n * interval '1 minute' AS at, CASE WHEN n > :people - 100 THEN long ELSE short END AS body
FROM generate_series(1, :people) n JOIN texts ON k = n % 20 ORDER BY n;
SET session_replication_role = replica;
INSERT INTO auth.users (id, email) SELECT id, n || '@example.org' FROM p;
INSERT INTO forum.profiles (id, display_name) SELECT id, 'Member ' || n FROM p;
INSERT INTO forum.community_posts (id, author_id, content, created_at, likes_count, replies_count) SELECT id, id, body, at, 1, 1 FROM p;
INSERT INTO forum.community_post_likes (post_id, user_id) SELECT id, id FROM p;
INSERT INTO forum.community_post_replies (post_id, author_id, content) SELECT id, id, 'Briefly.' FROM p;
INSERT INTO founders.community_profiles (user_id, display_name) SELECT id, 'Member ' || n FROM p;
INSERT INTO founders.consent_preferences (user_id, category, enabled) SELECT id, 'messaging', true FROM p;
INSERT INTO founders.founder_connections (requester_id, recipient_id, status) SELECT id(n - 1), id, 'accepted' FROM p WHERE n > 1;
INSERT INTO founders.founder_messages (sender_id, recipient_id, content, created_at) SELECT id(n - 1), id, 'Hello', at FROM p WHERE n > 1;
INSERT INTO spaces.profiles (id, display_name) SELECT id, 'Member ' || n FROM p;
INSERT INTO spaces.spaces (id, slug, name) SELECT id, 'club-' || n, 'Club ' || n FROM p;
INSERT INTO spaces.space_members (space_id, profile_id, role) SELECT id, id, 'owner' FROM p;
INSERT INTO spaces.space_members (space_id, profile_id) SELECT id(1), id FROM p WHERE n > 1;
INSERT INTO spaces.posts (id, space_id, author_id, title, body, created_at, score, comment_count) SELECT id, id(1), id, 'When to prune?', body, at, 1, 1 FROM p;
INSERT INTO spaces.comments (id, space_id, post_id, thread_root_id, path, author_id, body, created_at) SELECT id, id(1), id, id, replace(id::text, '-', ''), id, 'Thanks.', at FROM p;
INSERT INTO spaces.votes (space_id, post_id, profile_id, value, points, created_at) SELECT id(1), id, id, 1, 0, at FROM p;
INSERT INTO spaces.reputation_aggregates (profile_id, space_id) SELECT id, id(1) FROM p;
INSERT INTO spaces.reputation_events (profile_id, space_id, event_type, points, created_at) SELECT id, id(1), 'badge', 0, at FROM p;
INSERT INTO spaces.notifications (profile_id, space_id, type, delivery_status, created_at, read_at) SELECT id, id(1), 'post.comment', 'delivered', at, at FROM p;
INSERT INTO spaces.follows (profile_id, space_id, created_at) SELECT id, id, at FROM p WHERE n > 1;
INSERT INTO tenancy.organizations (id, name, slug, admin_count) SELECT id, 'Firm', 'firm-' || n, 1 FROM p;
INSERT INTO tenancy.profiles (id, email, organization_id, role) SELECT id, n || '@example.org', id, 'admin' FROM p;
INSERT INTO tenancy.organization_members (organization_id, user_id, role) SELECT id, id, 'admin' FROM p;
INSERT INTO tenancy.customers (id, organization_id, name, status, created_at) SELECT id(n + k * 1000000), id, 'Customer', 'active', at FROM p, generate_series(0, 4) k;
INSERT INTO tenancy.revenue (organization_id, customer_id, amount, date) SELECT id, id, 0, current_date - 9 FROM p;
SELECT format('INSERT INTO %s.quota_usage SELECT id, q, 1, now() + interval ''1 day'' FROM p, unnest(''{posts,replies,messages}''::text[]) q', s)
FROM unnest('{forum,founders,spaces}'::text[]) s \gexec
RESET session_replication_role;
