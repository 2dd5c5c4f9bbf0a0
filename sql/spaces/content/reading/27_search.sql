-- Full-text search in posts, answers and comments, in the language of each space.

-- Posts, answers and comments share this table, so that a search needs only one index. The policies
-- of their own tables decide which matches are shown.
CREATE TABLE @private@.search_words (
    id         uuid        NOT NULL,
    kind       text        NOT NULL,
    space_id   uuid        NOT NULL,
    created_at timestamptz NOT NULL,
    words      tsvector    NOT NULL,
    -- The key includes the kind, because a client can give a comment the same id as a post.
    CONSTRAINT search_words_pkey PRIMARY KEY (id, kind)
);
COMMENT ON TABLE @private@.search_words IS
    'The words of each post, answer and comment, written by triggers.';
CREATE INDEX search_words_words_idx ON @private@.search_words USING gin (words);
CREATE INDEX search_words_created_at_idx ON @private@.search_words (created_at);
CREATE INDEX search_words_space_id_idx ON @private@.search_words (space_id, created_at);
CREATE INDEX spaces_language_idx ON spaces (language);

CREATE OR REPLACE FUNCTION words_of(language text, title text, body text, content jsonb)
RETURNS tsvector
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF content <> '{}' THEN
        SELECT concat_ws(' ', body, string_agg(s.string #>> '{}', ' ')) INTO body
        FROM jsonb_path_query(content, 'strict $.**{0 to 32} ? (@.type() == "string")') AS s (string);
    END IF;
    RETURN community_core.search_vector(language, title, body);
END;
$$;
COMMENT ON FUNCTION words_of(text, text, text, jsonb) IS
    'The words by which search finds a text; those of the title weigh more. language: as in spaces. Stable. For triggers of the module.';

CREATE OR REPLACE FUNCTION note_words() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    language   text;
    found      tsvector;
    inserted   bigint;
    is_current boolean;
BEGIN
    IF TG_OP = 'DELETE' THEN
        DELETE FROM @private@.search_words w WHERE w.id = OLD.id AND w.kind = TG_ARGV[0];
        RETURN NULL;
    ELSIF TG_OP = 'UPDATE' AND (OLD.id, OLD.body) = (NEW.id, NEW.body) THEN
        -- A client that saves a whole row names the texts without changing them.
        IF TG_ARGV[0] <> 'post' THEN
            RETURN NULL;
        ELSIF (OLD.title, OLD.content) = (NEW.title, NEW.content) THEN
            RETURN NULL;
        END IF;
    END IF;
    SELECT s.language INTO language FROM @schema@.spaces s WHERE s.id = NEW.space_id;
    IF TG_ARGV[0] = 'post' THEN
        found := @schema@.words_of(language, NEW.title, NEW.body, NEW.content);
    ELSE
        found := community_core.search_vector(language, NULL, NEW.body);
    END IF;
    INSERT INTO @private@.search_words AS w (id, kind, space_id, created_at, words)
    VALUES (NEW.id, TG_ARGV[0], NEW.space_id, NEW.created_at, found)
    ON CONFLICT (id, kind) DO NOTHING;
    GET DIAGNOSTICS inserted = ROW_COUNT;
    IF inserted > 0 THEN
        RETURN NULL;
    END IF;

    -- An AFTER trigger of the application may have updated the text again. Its words are then stored already.
    CASE TG_ARGV[0]
        WHEN 'post' THEN
            is_current := EXISTS (SELECT FROM @schema@.posts p
                                  WHERE p.id = NEW.id AND (p.title, p.body, p.content) = (NEW.title, NEW.body, NEW.content));
        WHEN 'answer' THEN is_current := EXISTS (SELECT FROM @schema@.answers a WHERE a.id = NEW.id AND a.body = NEW.body);
        WHEN 'comment' THEN is_current := EXISTS (SELECT FROM @schema@.comments c WHERE c.id = NEW.id AND c.body = NEW.body);
    END CASE;
    UPDATE @private@.search_words w SET words = found WHERE w.id = NEW.id AND w.kind = TG_ARGV[0] AND is_current;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION note_words() IS
    'Trigger: keeps the words of a text for search. Argument: post, answer or comment.';
CREATE OR REPLACE TRIGGER posts_note_words
    AFTER INSERT OR DELETE OR UPDATE OF title, body, content ON posts FOR EACH ROW
    EXECUTE FUNCTION note_words('post');
CREATE OR REPLACE TRIGGER answers_note_words
    AFTER INSERT OR DELETE OR UPDATE OF body ON answers FOR EACH ROW
    EXECUTE FUNCTION note_words('answer');
CREATE OR REPLACE TRIGGER comments_note_words
    AFTER INSERT OR DELETE OR UPDATE OF body ON comments FOR EACH ROW
    EXECUTE FUNCTION note_words('comment');

CREATE OR REPLACE FUNCTION refresh_search(space_id uuid) RETURNS bigint
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    language CONSTANT text := (SELECT s.language FROM @schema@.spaces s WHERE s.id = refresh_search.space_id);
    written  bigint;
BEGIN
    INSERT INTO @private@.search_words AS w (id, kind, space_id, created_at, words)
    SELECT p.id, 'post', p.space_id, p.created_at, @schema@.words_of(language, p.title, p.body, p.content)
    FROM @schema@.posts p WHERE p.space_id = refresh_search.space_id
    UNION ALL
    SELECT a.id, 'answer', a.space_id, a.created_at, @schema@.words_of(language, NULL, a.body, NULL)
    FROM @schema@.answers a WHERE a.space_id = refresh_search.space_id
    UNION ALL
    SELECT c.id, 'comment', c.space_id, c.created_at, @schema@.words_of(language, NULL, c.body, NULL)
    FROM @schema@.comments c WHERE c.space_id = refresh_search.space_id
    ON CONFLICT (id, kind) DO UPDATE SET words = excluded.words;
    GET DIAGNOSTICS written = ROW_COUNT;
    RETURN written;
END;
$$;
COMMENT ON FUNCTION refresh_search(uuid) IS
$$Rebuilds the search words of a space, and returns the number of its texts.

Call it after loading content without triggers. A change of the space's language rebuilds them by itself.
Arguments:
- space_id: The space.
Errors: None.
Example:
-- As the service:
SELECT refresh_search(:'space');$$;
GRANT EXECUTE ON FUNCTION refresh_search(uuid) TO service_role;
-- Content that was there before the module, or whose words a migration step has removed.
SELECT refresh_search(s.id) FROM spaces s WHERE NOT EXISTS (SELECT FROM @private@.search_words);

CREATE OR REPLACE FUNCTION follow_language() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM @schema@.refresh_search(NEW.id);
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION follow_language() IS
    'Trigger: reads the words of a space anew in its new language.';
CREATE OR REPLACE TRIGGER spaces_follow_language
    AFTER UPDATE OF language ON spaces FOR EACH ROW WHEN (OLD.language <> NEW.language)
    EXECUTE FUNCTION follow_language();

-- A frequent word is found fastest by scanning the newest texts, and a rare one through the
-- full-text index. The planner could choose the scan for a word that only old texts have, and would
-- then read all newer ones. So the function estimates the number of matches from a sample, limits
-- the scan accordingly, and uses the index if the scan finds fewer than it was asked for.
CREATE OR REPLACE FUNCTION @private@.search_matches(query text, space_id uuid, most integer)
RETURNS TABLE (kind text, id uuid, rank real)
LANGUAGE plpgsql STABLE SECURITY DEFINER ROWS 300
SET search_path = pg_catalog, pg_temp SET plan_cache_mode = force_custom_plan SET jit = off AS $$
DECLARE
    place     CONSTANT uuid := search_matches.space_id;
    languages text[];
    queries   tsquery[];
    wanted    tsquery;
    differ    boolean;
    newest    uuid[];
    expected  bigint;
BEGIN
    -- One index probe for each language that a space has.
    WITH RECURSIVE used (language) AS (
        SELECT min(s.language) FROM @schema@.spaces s WHERE place IS NULL OR s.id = place
        UNION ALL
        SELECT (SELECT min(s.language) FROM @schema@.spaces s WHERE s.language > u.language)
        FROM used u WHERE u.language IS NOT NULL AND place IS NULL)
    SELECT array_agg(u.language), array_agg(q.words), string_agg(DISTINCT '(' || q.words::text || ')', '|')::tsquery,
           count(DISTINCT coalesce(q.words::text, '')) > 1
    INTO languages, queries, wanted, differ
    FROM used u, community_core.search_query(u.language, query) AS q (words) WHERE u.language IS NOT NULL;
    IF wanted IS NULL THEN
        RETURN;
    END IF;
    SELECT 1000 * count(*) INTO expected FROM @private@.search_words w TABLESAMPLE SYSTEM (0.1) REPEATABLE (0)
    WHERE w.words @@ wanted AND (place IS NULL OR w.space_id = place);
    -- The query in any language finds the candidates. That in the space's own language decides: another one stems an
    -- excluded word differently, and would let it through.
    newest := ARRAY(
        SELECT w.id FROM (SELECT * FROM @private@.search_words n WHERE place IS NULL OR n.space_id = place
                          ORDER BY n.created_at DESC LIMIT greatest(5000, expected)) AS w
        WHERE w.words @@ wanted AND community_core.memoized($name$@schema@.may_read_space(uuid)$name$, w.space_id)
          AND (NOT differ OR w.words @@ (SELECT queries[array_position(languages, s.language)]
                                         FROM @schema@.spaces s WHERE s.id = w.space_id))
        LIMIT coalesce(most, 0));
    IF most IS NULL OR cardinality(newest) < most THEN
        WITH matches AS MATERIALIZED (
            SELECT w.id, w.space_id, w.created_at FROM @private@.search_words w
            WHERE w.words @@ wanted AND (place IS NULL OR w.space_id = place)
              AND (NOT differ OR w.words @@ (SELECT queries[array_position(languages, s.language)]
                                             FROM @schema@.spaces s WHERE s.id = w.space_id)))
        SELECT ARRAY(SELECT m.id FROM (SELECT * FROM matches ORDER BY created_at DESC OFFSET 0) AS m
                     WHERE community_core.memoized($name$@schema@.may_read_space(uuid)$name$, m.space_id) LIMIT most)
        INTO newest;
    END IF;
    RETURN QUERY SELECT w.kind, w.id, ts_rank(w.words, wanted) FROM @private@.search_words w WHERE w.id = ANY (newest) AND w.words @@ wanted
    ORDER BY w.created_at DESC;
END;
$$;
COMMENT ON FUNCTION @private@.search_matches(text, uuid, integer) IS
    'Ranks the texts with the words in the spaces that the caller reads, newest first. most: NULL for all. For search, which asks the policies. Stable.';
GRANT EXECUTE ON FUNCTION @private@.search_matches(text, uuid, integer)
    TO anon, authenticated, service_role;

-- The body is parsed when the function is made, because callers cannot name search_matches.
--
-- Hidden texts, such as removed spam, must not count against the limit of 300. The newest 400
-- matches usually leave enough, and the LIMIT then ends the query before it asks for all others.
CREATE OR REPLACE FUNCTION search(
    query text, space_id uuid DEFAULT NULL, page_size integer DEFAULT 20, skip integer DEFAULT 0)
RETURNS TABLE (kind text, id uuid, space_slug text, post_id uuid, title text, excerpt text,
               author_id uuid, author_name text, score integer, created_at timestamptz)
LANGUAGE sql STABLE ROWS 20 SET search_path = pg_catalog, pg_temp
BEGIN ATOMIC
    WITH newest AS MATERIALIZED (SELECT m.* FROM search_matches(search.query, search.space_id, 400) m),
    match AS (
        SELECT n.* FROM newest n
        UNION ALL
        SELECT m.* FROM search_matches(search.query, search.space_id, NULL) m
        WHERE (SELECT count(*) FROM newest) >= 400 AND (m.kind, m.id) NOT IN (SELECT n.kind, n.id FROM newest n)),
    found AS (
        SELECT m.kind, t.*, m.rank FROM match m CROSS JOIN LATERAL (
            SELECT p.id, p.space_id, p.id AS post_id, p.title, p.body, p.author_id, p.score, p.created_at
            FROM posts p WHERE p.id = m.id AND m.kind = 'post'
            UNION ALL
            SELECT a.id, a.space_id, p.id, p.title, a.body, a.author_id, a.score, a.created_at
            FROM answers a JOIN posts p ON p.id = a.question_id WHERE a.id = m.id AND m.kind = 'answer'
            UNION ALL
            SELECT c.id, c.space_id, p.id, p.title, c.body, c.author_id, NULL::integer AS score, c.created_at
            FROM comments c JOIN posts p ON p.id = c.post_id WHERE c.id = m.id AND m.kind = 'comment'
            LIMIT 1) AS t
        LIMIT 300),
    page AS (
        SELECT f.* FROM found f ORDER BY f.rank DESC, f.created_at DESC, f.id
        LIMIT least(greatest(search.page_size, 0), 100) OFFSET greatest(search.skip, 0))
    SELECT f.kind, f.id, s.slug, f.post_id, f.title,
           community_core.search_excerpt(s.language, f.body, search.query) AS excerpt,
           f.author_id, a.display_name, f.score, f.created_at
    FROM page f JOIN spaces s ON s.id = f.space_id LEFT JOIN profiles a ON a.id = f.author_id
    ORDER BY f.rank DESC, f.created_at DESC, f.id;
END;
COMMENT ON FUNCTION search(text, uuid, integer, integer) IS
$$Finds the posts, answers and comments that match a query and that the caller can read, best first.

If more than 300 texts match, only the newest 300 are ranked.
Arguments:
- query: The words to find, with `"a phrase"`, `or` and `-without`. Only the first 500 characters count. NULL finds nothing.
- space_id: The space. NULL means all spaces.
- page_size: The most rows to return, up to 100.
- skip: The number of best matches to leave out, for later pages.
Returns: One row for each match. `excerpt` has ⟦ and ⟧ around the matching words. It is plain text, so escape it for HTML.
Errors: None.
Example:
-- As a guest:
SELECT kind, title, excerpt FROM search('holes -carrots');$$;
GRANT EXECUTE ON FUNCTION search(text, uuid, integer, integer) TO anon, authenticated, service_role;
