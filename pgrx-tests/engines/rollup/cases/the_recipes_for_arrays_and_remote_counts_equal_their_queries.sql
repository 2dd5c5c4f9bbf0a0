-- modules: none
-- The two recipes are read from the manual. All tables are audited, and then get random writes and an undo.
\set recipes `sed -n '/^### Count the elements of an array/,/^### Summary tables/p' "$TESTS/../docs/details/counters.md" | sed -n '/^.\{3\}sql$/,/^.\{3\}$/p' | grep -v '^.\{3\}sql$' | tr -d '\140'`
SELECT :'recipes' \gexec
SET search_path = public, community_core;
SELECT audit_tables(skip => '{post_tags}');
INSERT INTO tags SELECT generate_series(0, 3);
CREATE VIEW wrong AS SELECT count(*) FROM tags WHERE post_count <> (SELECT count(*) FROM posts WHERE name = ANY (posts.tags));
CREATE FUNCTION roll(sides int) RETURNS int LANGUAGE sql RETURN floor(random() * sides);

SELECT setseed(0.5);
DO $$
DECLARE
    write text;
BEGIN
    FOR round IN 1..test.short_or_long(60, 1000) LOOP
        write := format((ARRAY[
            'INSERT INTO posts VALUES (%1$s, %2$L) ON CONFLICT (id) DO UPDATE SET tags = excluded.tags',
            'INSERT INTO posts VALUES (%1$s, %2$L), (%1$s + 1, NULL) ON CONFLICT DO NOTHING',
            'UPDATE posts SET tags = tags[2:] || %2$L::text[] WHERE id %% 2 = %1$s %% 2',
            'UPDATE posts SET id = (SELECT max(id) + 1 FROM posts) WHERE id = %1$s',
            'DELETE FROM posts WHERE id = %1$s'])[1 + roll(5)], roll(6), ARRAY(SELECT nullif(roll(6), 5) FROM generate_series(1, roll(4))));
        EXECUTE write;
        PERFORM test.equal((TABLE wrong), 0, write);
    END LOOP;
END $$;

DELETE FROM posts;
SELECT undo_transaction('posts', entry => (SELECT entry FROM audit_feed('posts', operation => 'DELETE') LIMIT 1));
SELECT test.equal((TABLE wrong), 0, 'wrong tags after an undo'), test.holds(sum(post_count) > 0) FROM tags;
TRUNCATE posts;
SELECT test.equal(sum(post_count), 0, 'counts after TRUNCATE') FROM tags;

UPDATE accounts SET reported_followers = CASE WHEN reported_followers IS NULL THEN 0 END;
SELECT test.equal(array_agg(followers ORDER BY id), '{0,1}', 'followers after the accounts have changed roles') FROM accounts;
