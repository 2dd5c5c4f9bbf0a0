-- modules: forum
-- slow
SET search_path = forum;
INSERT INTO auth.users (id) VALUES (test.id(1));
INSERT INTO community_posts (id, author_id, content) SELECT test.id(n), test.id(1), repeat('orchard ', 200) FROM generate_series(1, 20) n;
INSERT INTO community_resources (id, title, description, type, category, format) VALUES (test.id(1), 'Plan', 'Pears', 'guide', 'business', 'PDF');
BEGIN;
SET LOCAL track_functions = 'all';
INSERT INTO community_post_likes (post_id, user_id) SELECT id, author_id FROM community_posts;
INSERT INTO resource_downloads (resource_id) VALUES (test.id(1));
SELECT test.equal(count(*), 0, 'a like or download computes no words') FROM pg_stat_xact_user_functions WHERE funcname = 'search_vector';
COMMIT;

CREATE VIEW test.wrong_words AS
SELECT kind, id FROM forum_private.search_words w FULL JOIN (
    SELECT 'post', id, community_core.search_vector('english', title, content) FROM community_posts
    UNION ALL
    SELECT 'resource', id, community_core.search_vector('english', title, description) FROM community_resources
) AS model (kind, id, words) USING (kind, id)
WHERE w.words IS DISTINCT FROM model.words;
CREATE VIEW test.random_writes AS
SELECT format((ARRAY[
    'INSERT INTO community_posts (id, author_id, content) VALUES (%L, test.id(1), %L) ON CONFLICT (id) DO UPDATE SET content = excluded.content',
    'UPDATE community_posts SET title = %2$L WHERE id = %1$L',
    'UPDATE community_resources SET description = %2$L',
    'DELETE FROM community_posts WHERE id = %L'])[1 + floor(random() * 4)], test.id(1 + floor(random() * 30)::int), 'word' || floor(random() * 9))
FROM generate_series(1, 100);
SELECT setseed(0.77);
TABLE test.random_writes \gexec
SELECT test.equal(count(*), 0) FROM test.wrong_words;

BEGIN;
CREATE FUNCTION test.rewrite() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    RETURN jsonb_populate_record(NEW, '{"content": "quince", "title": "Quince"}');
END $$;
CREATE TRIGGER rewrite BEFORE UPDATE ON community_posts FOR EACH ROW EXECUTE FUNCTION test.rewrite();
CREATE TRIGGER rewrite BEFORE UPDATE ON community_resources FOR EACH ROW EXECUTE FUNCTION test.rewrite();
UPDATE community_posts SET category = category;
UPDATE community_resources SET category = category;
SELECT test.equal(count(*), 0, 'the words follow a text that a trigger of the application changes') FROM test.wrong_words;
ROLLBACK;

CREATE TABLE test.edits ();
CREATE FUNCTION test.edit() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    UPDATE community_posts SET content = 'medlar';
    UPDATE community_resources SET title = 'Medlar';
    RETURN NULL;
END $$;
CREATE TRIGGER edit AFTER INSERT ON test.edits EXECUTE FUNCTION test.edit();
INSERT INTO test.edits DEFAULT VALUES;
SELECT test.equal(count(*), 0, 'the words follow an UPDATE inside a trigger') FROM test.wrong_words;

SET session_replication_role = replica;
TABLE test.random_writes \gexec
RESET session_replication_role;
SELECT test.holds(count(*) > 0) FROM test.wrong_words;
SELECT community_core.install_module('forum');
SELECT test.equal(count(*), 0, 'a repair corrects the words after a load without triggers') FROM test.wrong_words;

DELETE FROM auth.users;
TRUNCATE community_resources CASCADE;
SELECT test.equal(count(*), 0) FROM forum_private.search_words;
