-- The rivals of requests.sh. "Plain" is a copy of a table with its rows, constraints and indexes, one simple policy, and a
-- PL/pgSQL row trigger for its counter.
CREATE SCHEMA plain;
GRANT USAGE ON SCHEMA plain TO authenticated;
CREATE TEMPORARY TABLE copied (original regclass, name text, person text, parent text, key text, counter text);
INSERT INTO copied SELECT original::regclass, split_part(original, '.', 2), person, parent, key, counter FROM (VALUES
    ('spaces.posts', 'author_id', NULL, NULL, NULL),
    ('spaces.comments', 'author_id', 'posts', 'post_id', 'comment_count'),
    ('spaces.votes', 'profile_id', 'posts', 'post_id', 'score'),
    ('spaces.events', 'id', NULL, NULL, NULL),
    ('spaces.event_tickets', 'profile_id', 'events', 'event_id', 'places_taken'),
    ('forum.community_posts', 'author_id', NULL, NULL, NULL),
    ('forum.community_post_likes', 'user_id', 'community_posts', 'post_id', 'likes_count'),
    ('forum.community_post_replies', 'author_id', 'community_posts', 'post_id', 'replies_count'),
    ('founders.social_feed_posts', 'author_id', NULL, NULL, NULL),
    ('founders.social_feed_reactions', 'user_id', 'social_feed_posts', 'post_id', 'reaction_count'),
    ('founders.founder_messages', 'sender_id', NULL, NULL, NULL),
    ('linkup.linkups', 'initiator_user_id', NULL, NULL, NULL),
    ('linkup.linkup_invites', 'invited_user_id', 'linkups', 'linkup_id', 'lock_version')
) AS tables (original, person, parent, key, counter);

SELECT format('CREATE TABLE plain.%1$I (LIKE %2$s INCLUDING ALL); INSERT INTO plain.%1$I TABLE %2$s;
               ALTER TABLE plain.%1$I ENABLE ROW LEVEL SECURITY; GRANT ALL ON plain.%1$I TO authenticated;
               CREATE POLICY own ON plain.%1$I USING (%3$I = (SELECT auth.uid()))', name, original, person)
FROM copied \gexec
SELECT format('ALTER TABLE plain.%I ADD %s', c.name,
              replace(pg_get_constraintdef(k.oid), k.confrelid::regclass::text, coalesce('plain.' || p.name, k.confrelid::regclass::text)))
FROM copied c JOIN pg_constraint k ON k.conrelid = c.original AND k.contype = 'f' LEFT JOIN copied p ON p.original = k.confrelid \gexec
SELECT format($$CREATE FUNCTION plain.count_%1$s() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp
                AS 'BEGIN UPDATE plain.%2$I SET %4$I = %4$I + 1 WHERE id = NEW.%3$I; RETURN NULL; END';
                CREATE TRIGGER count AFTER INSERT OR UPDATE ON plain.%1$I FOR EACH ROW EXECUTE FUNCTION plain.count_%1$s()$$,
              name, parent, key, counter)
FROM copied WHERE parent IS NOT NULL \gexec
