-- Creates the rivals of the modules for everyday.sh, with the same rows. They have the tables and indexes of each system's
-- original design, the simplest policies, and a trigger for each count. None has search, quotas, moderation or notifications.
CREATE SCHEMA plain; SET search_path = plain;
CREATE FUNCTION uid() RETURNS uuid LANGUAGE sql STABLE AS $$ SELECT (nullif(current_setting('request.jwt.claims', true), '')::jsonb ->> 'sub')::uuid $$;
\set key 'id uuid PRIMARY KEY DEFAULT gen_random_uuid(), created_at timestamptz DEFAULT now()'
\set person 'uuid NOT NULL REFERENCES auth.users ON DELETE CASCADE'
\set firm 'organization_id uuid NOT NULL REFERENCES organizations ON DELETE CASCADE'
\set edited 'updated_at timestamptz DEFAULT now(), deleted_at timestamptz'
CREATE TABLE community_posts (:key, author_id :person, content text NOT NULL, is_pinned boolean DEFAULT false, likes_count int DEFAULT 0, replies_count int DEFAULT 0, :edited);
CREATE TABLE community_post_likes (:key, post_id uuid NOT NULL REFERENCES community_posts ON DELETE CASCADE, user_id :person, UNIQUE (post_id, user_id));
CREATE TABLE community_post_replies (:key, post_id uuid NOT NULL REFERENCES community_posts ON DELETE CASCADE, author_id :person, content text NOT NULL, :edited);
CREATE TABLE founder_messages (:key, sender_id :person, recipient_id :person, content text NOT NULL, is_read boolean NOT NULL DEFAULT false, metadata jsonb DEFAULT '{}');
CREATE TABLE organizations (:key, name text NOT NULL, slug text UNIQUE NOT NULL);
CREATE TABLE profiles (:key, email text NOT NULL, organization_id uuid REFERENCES organizations, role text NOT NULL CHECK (role IN ('admin', 'member')));
CREATE TABLE customers (:key, :firm, name text NOT NULL, email text, company text, industry text, total_revenue numeric(12, 2) DEFAULT 0,
    last_purchase_date timestamptz, status text NOT NULL CHECK (status IN ('active', 'inactive', 'churned')), :edited);
CREATE TABLE revenue (:key, :firm, customer_id uuid REFERENCES customers ON DELETE SET NULL, amount numeric(12, 2) NOT NULL, date date NOT NULL, category text, description text);
CREATE TABLE audit_logs (:key, :firm, user_id uuid NOT NULL, action text NOT NULL, table_name text NOT NULL, record_id uuid, old_data jsonb, new_data jsonb);
SELECT 'CREATE INDEX ON ' || i FROM unnest(ARRAY['community_posts (author_id)', 'community_posts (created_at DESC)', 'community_posts (is_pinned, created_at DESC)',
    'community_post_likes (post_id)', 'community_post_likes (user_id)', 'community_post_replies (post_id)', 'community_post_replies (author_id)',
    'community_post_replies (created_at)', 'founder_messages (sender_id)', 'founder_messages (recipient_id)', 'founder_messages (created_at DESC)',
    'customers (organization_id)', 'customers (status) WHERE deleted_at IS NULL', 'revenue (organization_id)', 'revenue (date)', 'audit_logs (organization_id)',
    'profiles (id, organization_id)']) i \gexec
-- The columns and indexes are spelled out, so that the rival stays the same when the module changes.
CREATE TABLE space_members (space_id uuid, profile_id uuid, status text, PRIMARY KEY (space_id, profile_id));
\set written 'space_id uuid NOT NULL, author_id uuid REFERENCES spaces.profiles, body text NOT NULL, state text NOT NULL DEFAULT ''published'''
CREATE TABLE posts (:key, :written, title text NOT NULL, score int NOT NULL DEFAULT 0, comment_count int NOT NULL DEFAULT 0, :edited, FOREIGN KEY (space_id) REFERENCES spaces.spaces);
CREATE TABLE comments (:key, :written, post_id uuid NOT NULL REFERENCES posts, parent_id uuid REFERENCES comments, :edited);
CREATE TABLE votes (:key, space_id uuid NOT NULL, post_id uuid REFERENCES posts, profile_id uuid REFERENCES spaces.profiles, value smallint CHECK (value IN (-1, 1)), UNIQUE (post_id, profile_id));
SELECT 'CREATE INDEX ON ' || i FROM unnest(ARRAY['posts (space_id, created_at, id)', 'posts (space_id, score, id)', 'posts (author_id)', 'comments (post_id, created_at)',
    'comments (author_id)', 'votes (profile_id)', 'space_members (profile_id)']) i \gexec
SELECT format('INSERT INTO plain.%s (%2$s) SELECT %2$s FROM %3$s', split_part(t, '.', 2),
    (SELECT string_agg(attname, ', ') FROM pg_attribute WHERE attrelid = ('plain.' || split_part(t, '.', 2))::regclass AND attnum > 0), t)
FROM unnest('{forum.community_posts, forum.community_post_likes, forum.community_post_replies, founders.founder_messages, tenancy.organizations, tenancy.profiles,
    tenancy.customers, tenancy.revenue, spaces.space_members, spaces.posts, spaces.comments, spaces.votes}'::text[]) t \gexec
\set member 'space_id IN (SELECT m.space_id FROM space_members m WHERE m.profile_id = (SELECT uid()) AND m.status = ''active'')'
SELECT format('ALTER TABLE %1$s ENABLE ROW LEVEL SECURITY; CREATE POLICY reads ON %1$s FOR SELECT USING (%2$s);
    CREATE POLICY writes ON %1$s FOR INSERT WITH CHECK (%3$s = (SELECT uid()) AND %4$s)', t, reads, who, writes)
FROM (VALUES ('community_posts', 'deleted_at IS NULL', 'author_id', 'true'), ('community_post_likes', 'true', 'user_id', 'true'),
    ('community_post_replies', 'deleted_at IS NULL', 'author_id', 'true'), ('founder_messages', 'uid() IN (sender_id, recipient_id)', 'sender_id', 'true'),
    ('posts', :'member' || ' AND state = ''published''', 'author_id', :'member'), ('comments', :'member', 'author_id', :'member'),
    ('votes', 'true', 'profile_id', :'member')) v (t, reads, who, writes) \gexec
SELECT format($$CREATE FUNCTION count_%1$s() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp
    AS 'BEGIN UPDATE plain.%2$s SET %3$s = %3$s + %4$s WHERE id = NEW.post_id; RETURN NULL; END';
    CREATE TRIGGER count AFTER INSERT ON %1$s FOR EACH ROW EXECUTE FUNCTION count_%1$s()$$, t, parent, figure, step)
FROM (VALUES ('community_post_likes', 'community_posts', 'likes_count', '1'), ('community_post_replies', 'community_posts', 'replies_count', '1'),
    ('comments', 'posts', 'comment_count', '1'), ('votes', 'posts', 'score', 'NEW.value')) v (t, parent, figure, step) \gexec
-- A policy on profiles would read profiles, which PostgreSQL refuses as a recursion, so that table has none.
SELECT format('ALTER TABLE %1$s ENABLE ROW LEVEL SECURITY; CREATE POLICY reads ON %1$s FOR SELECT USING (%2$s) %3$s);
    CREATE POLICY manages ON %1$s USING (%2$s AND role = ''admin''))', t, 'organization_id IN (SELECT organization_id FROM profiles WHERE id = uid()', more)
FROM (VALUES ('customers', 'AND (deleted_at IS NULL OR deleted_at > now())'), ('revenue', '')) v (t, more) \gexec
-- As in the original design, the trigger looks the organization up with a dynamic query.
CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER AS $$ DECLARE firm uuid; BEGIN
    EXECUTE format('SELECT organization_id FROM plain.%I WHERE id = $1', TG_TABLE_NAME) INTO firm USING NEW.id;
    INSERT INTO plain.audit_logs VALUES (DEFAULT, DEFAULT, firm, plain.uid(), TG_OP || ' ON ' || TG_TABLE_NAME, TG_TABLE_NAME, NEW.id, to_jsonb(OLD), to_jsonb(NEW));
    RETURN NULL; END $$;
CREATE TRIGGER note AFTER INSERT OR UPDATE ON customers FOR EACH ROW EXECUTE FUNCTION note();
CREATE TRIGGER note AFTER INSERT OR UPDATE ON revenue FOR EACH ROW EXECUTE FUNCTION note();
GRANT USAGE ON SCHEMA plain TO authenticated; GRANT ALL ON ALL TABLES IN SCHEMA plain TO authenticated;
RESET search_path;
VACUUM ANALYZE;
