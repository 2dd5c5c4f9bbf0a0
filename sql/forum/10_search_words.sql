-- The words by which search finds posts and resources. An index on their own tables would compute
-- the words again after each like and download. Replies have no counters, so they have such an
-- index.

CREATE TABLE @private@.search_words (
    kind  text     NOT NULL,
    id    uuid     NOT NULL,
    words tsvector NOT NULL,
    CONSTRAINT search_words_pkey PRIMARY KEY (kind, id)
);
COMMENT ON TABLE @private@.search_words IS
    'The words of each post and resource, written by triggers.';
CREATE INDEX search_words_words_idx ON @private@.search_words USING gin (words);

CREATE OR REPLACE FUNCTION @private@.note_words() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    body        text;
    former_body text;
    vector      tsvector;
BEGIN
    IF TG_OP = 'TRUNCATE' THEN
        DELETE FROM @private@.search_words w WHERE w.kind = TG_ARGV[0];
    ELSIF TG_OP = 'DELETE' OR OLD.id <> NEW.id THEN
        DELETE FROM @private@.search_words w WHERE w.kind = TG_ARGV[0] AND w.id = OLD.id;
    END IF;
    IF TG_OP IN ('TRUNCATE', 'DELETE') THEN
        RETURN NULL;
    ELSIF TG_ARGV[0] = 'post' THEN
        body := NEW.content;
        former_body := OLD.content;
    ELSE
        body := NEW.description;
        former_body := OLD.description;
    END IF;
    IF (OLD.id, OLD.title::text, former_body) IS NOT DISTINCT FROM (NEW.id, NEW.title::text, body) THEN
        RETURN NULL;
    END IF;
    vector := community_core.search_vector('english', NEW.title, body);
    INSERT INTO @private@.search_words (kind, id, words) VALUES (TG_ARGV[0], NEW.id, vector) ON CONFLICT (kind, id) DO NOTHING;
    IF FOUND THEN
        RETURN NULL;
    END IF;

    -- An AFTER trigger of the application may have updated the text again. Its words are then stored already.
    IF TG_ARGV[0] = 'post' THEN
        PERFORM FROM @schema@.community_posts p
        WHERE p.id = NEW.id AND (p.title::text, p.content::text) IS NOT DISTINCT FROM (NEW.title::text, body);
    ELSE
        PERFORM FROM @schema@.community_resources r
        WHERE r.id = NEW.id AND (r.title::text, r.description::text) IS NOT DISTINCT FROM (NEW.title::text, body);
    END IF;
    IF FOUND THEN
        UPDATE @private@.search_words w SET words = vector WHERE w.kind = TG_ARGV[0] AND w.id = NEW.id AND w.words <> vector;
    END IF;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION @private@.note_words() IS
    'Internal. Trigger: keeps the words of a row for search. Argument: post or resource.';
CREATE OR REPLACE TRIGGER community_posts_note_words AFTER INSERT OR DELETE ON community_posts
    FOR EACH ROW EXECUTE FUNCTION @private@.note_words('post');
-- An application's BEFORE trigger can change a text that is not in the UPDATE's SET list, so this
-- trigger has no column list. It skips UPDATEs made by triggers, because comparing long texts would
-- slow down every change of a counter. Those refresh the words only if they set a text column.
CREATE OR REPLACE TRIGGER community_posts_note_edit AFTER UPDATE ON community_posts
    FOR EACH ROW WHEN (pg_trigger_depth() = 0) EXECUTE FUNCTION @private@.note_words('post');
CREATE OR REPLACE TRIGGER community_posts_note_nested_edit
    AFTER UPDATE OF id, title, content ON community_posts
    FOR EACH ROW WHEN (pg_trigger_depth() > 0) EXECUTE FUNCTION @private@.note_words('post');
CREATE OR REPLACE TRIGGER community_posts_truncate_words AFTER TRUNCATE ON community_posts
    FOR EACH STATEMENT EXECUTE FUNCTION @private@.note_words('post');
CREATE OR REPLACE TRIGGER community_resources_note_words
    AFTER INSERT OR DELETE ON community_resources
    FOR EACH ROW EXECUTE FUNCTION @private@.note_words('resource');
CREATE OR REPLACE TRIGGER community_resources_note_edit AFTER UPDATE ON community_resources
    FOR EACH ROW WHEN (pg_trigger_depth() = 0) EXECUTE FUNCTION @private@.note_words('resource');
CREATE OR REPLACE TRIGGER community_resources_note_nested_edit
    AFTER UPDATE OF id, title, description ON community_resources
    FOR EACH ROW WHEN (pg_trigger_depth() > 0) EXECUTE FUNCTION @private@.note_words('resource');
CREATE OR REPLACE TRIGGER community_resources_truncate_words AFTER TRUNCATE ON community_resources
    FOR EACH STATEMENT EXECUTE FUNCTION @private@.note_words('resource');

CREATE OR REPLACE FUNCTION @private@.fill_words(kind text, first_id uuid, most integer) RETURNS uuid
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp SET plan_cache_mode = force_custom_plan AS $$
DECLARE
    last_id uuid;
BEGIN
    first_id := coalesce(first_id, '00000000-0000-0000-0000-000000000000');
    -- The row locks keep an edit or a deletion from passing between the read and the write.
    WITH post AS (
        SELECT p.id, p.title::text, p.content::text AS body FROM @schema@.community_posts p
        WHERE kind = 'post' AND p.id >= first_id ORDER BY p.id LIMIT most FOR SHARE
    ), resource AS (
        SELECT r.id, r.title::text, r.description::text FROM @schema@.community_resources r
        WHERE kind = 'resource' AND r.id >= first_id ORDER BY r.id LIMIT most FOR SHARE
    ), batch AS (
        TABLE post UNION ALL TABLE resource
    ), written AS (
        INSERT INTO @private@.search_words AS w (kind, id, words)
        SELECT kind, b.id, community_core.search_vector('english', b.title, b.body) FROM batch b
        ON CONFLICT ON CONSTRAINT search_words_pkey DO UPDATE SET words = excluded.words WHERE w.words <> excluded.words
    )
    SELECT b.id INTO last_id FROM batch b ORDER BY b.id OFFSET most - 1 LIMIT 1;
    RETURN last_id;
END;
$$;
COMMENT ON FUNCTION @private@.fill_words(text, uuid, integer) IS
    'Internal. Writes the words of so many posts or resources, from an id on. Returns the last id, or NULL if there were fewer. Volatile.';

-- The upgrade to 0.6.0 renames the search index of a large table to former_<kind>_words_idx.
-- catch_up() drops that index once it has filled search_words.
CREATE OR REPLACE FUNCTION @private@.has_former_index(kind text) RETURNS boolean
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN to_regclass($name$@schema@.former_$name$ || kind || '_words_idx') IS NOT NULL;
END;
$$;
COMMENT ON FUNCTION @private@.has_former_index(text) IS
    'Internal. Checks whether posts or resources are still searched by the index of a release before 0.6.0. Stable.';

-- Only rows whose words are wrong are locked, so a repair holds up no like.
CREATE OR REPLACE FUNCTION @private@.repair_words(kind text) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp SET plan_cache_mode = force_custom_plan AS $$
BEGIN
    DELETE FROM @private@.search_words w WHERE w.kind = kind
      AND NOT EXISTS (SELECT FROM @schema@.community_posts p WHERE kind = 'post' AND p.id = w.id)
      AND NOT EXISTS (SELECT FROM @schema@.community_resources r WHERE kind = 'resource' AND r.id = w.id);
    IF NOT EXISTS (SELECT FROM @private@.search_words w WHERE w.kind = kind) THEN
        PERFORM @private@.fill_words(kind, NULL, 2147483647);
        RETURN;
    END IF;
    PERFORM @private@.fill_words(kind, t.id, 1)
    FROM (SELECT p.id, p.title::text, p.content::text FROM @schema@.community_posts p WHERE kind = 'post'
          UNION ALL
          SELECT r.id, r.title::text, r.description::text FROM @schema@.community_resources r WHERE kind = 'resource') AS t (id, title, body)
    LEFT JOIN @private@.search_words w ON w.kind = kind AND w.id = t.id
    WHERE w.words IS DISTINCT FROM community_core.search_vector('english', t.title, t.body) ORDER BY t.id;
END;
$$;
COMMENT ON FUNCTION @private@.repair_words(text) IS
    'Internal. Corrects the words of the posts or resources that were written without the triggers. Volatile.';
-- The alias search_words matters: an upgrade runs this statement only if it mentions a table that
-- the upgrade creates.
SELECT @private@.repair_words(search_words.kind)
FROM (VALUES ('post'), ('resource')) AS search_words (kind)
WHERE NOT @private@.has_former_index(search_words.kind);
