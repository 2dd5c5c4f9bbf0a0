-- Topic pages: one per tag, which moderators arrange.

CREATE TABLE topic_pages (
    tag_id       uuid        NOT NULL,
    space_id     uuid        NOT NULL,
    layout       jsonb       NOT NULL DEFAULT '{}',
    hero_content jsonb       NOT NULL DEFAULT '{}',
    featured_ids jsonb       NOT NULL DEFAULT '[]',
    updated_at   timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT topic_pages_pkey PRIMARY KEY (tag_id),
    CONSTRAINT topic_pages_tag_id_space_id_fkey FOREIGN KEY (tag_id, space_id)
        REFERENCES tags (id, space_id) ON DELETE CASCADE,
    CONSTRAINT topic_pages_featured_ids_check CHECK (
        jsonb_typeof(featured_ids) = 'array'
        AND NOT jsonb_path_exists(featured_ids, '$[*] ? (!(
            (@.type() == "string" && @ like_regex "^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$" flag "i")
            || ((!exists(@.type) || @.type == "post" || @.type == "event")
                && @.id like_regex "^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$" flag "i")))'))
);
COMMENT ON TABLE topic_pages IS
    'The page of a tag, arranged by moderators. Read by those who read the space.';
COMMENT ON COLUMN topic_pages.featured_ids IS
    'Posts and events of the space, in order: a list of ids, or [{"type": "post", "id": …}, {"type": "event", "id": …}].';
SELECT community_core.create_value_rules('topic_pages',
    '{"layout": "json", "hero_content": "json", "featured_ids": "json"}',
    checks => '{"topic_pages_featured_ids_check": "featured_ids must be a JSON array of ids, or of objects with an id and perhaps a type, post or event"}');
CREATE INDEX topic_pages_tag_id_space_id_idx ON topic_pages (tag_id, space_id);
CREATE INDEX topic_pages_space_id_idx ON topic_pages (space_id);

CREATE POLICY topic_pages_select_reader ON topic_pages
    FOR SELECT TO anon, authenticated
    USING (community_core.memoized('may_read_space(uuid)', space_id));
CREATE POLICY topic_pages_insert_moderator ON topic_pages
    FOR INSERT TO authenticated WITH CHECK (may_moderate(space_id)
                OR refuse_outsider(tableoid, 'space', space_id));
CREATE POLICY topic_pages_update_moderator ON topic_pages
    FOR UPDATE TO authenticated
    USING (space_id = ANY (ARRAY(SELECT moderated_space_ids())))
    WITH CHECK (may_moderate(space_id));
CREATE POLICY topic_pages_delete_moderator ON topic_pages
    FOR DELETE TO authenticated USING (space_id = ANY (ARRAY(SELECT moderated_space_ids())));
CREATE OR REPLACE TRIGGER _provide_space
    BEFORE INSERT ON topic_pages FOR EACH ROW EXECUTE FUNCTION provide_space_of_tag();
SELECT community_core.protect_columns('topic_pages', maintained => '{updated_at}',
    immutable => '{tag_id,space_id}');

-- Events come with a later part of the module, which may be absent.
CREATE OR REPLACE FUNCTION check_featured() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    kind     text;
    featured uuid;
BEGIN
    FOR kind, featured IN SELECT e.entry ->> 'type', coalesce(e.entry ->> 'id', e.entry #>> '{}')
                          FROM jsonb_array_elements(NEW.featured_ids) AS e (entry) LOOP
        PERFORM FROM @schema@.posts p WHERE p.id = featured AND p.space_id = NEW.space_id AND kind IS DISTINCT FROM 'event';
        IF NOT FOUND AND kind IS DISTINCT FROM 'post' AND to_regclass('@schema@.events') IS NOT NULL THEN
            PERFORM FROM @schema@.events e WHERE e.id = featured AND e.space_id = NEW.space_id;
        END IF;
        IF NOT FOUND THEN
            RAISE EXCEPTION 'there is no % % in space %', coalesce(kind, 'post or event'), featured, NEW.space_id
                USING ERRCODE = 'foreign_key_violation', HINT = 'Feature posts and events of the tag''s space.';
        END IF;
    END LOOP;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION check_featured() IS
    'Trigger: refuses a topic page that features missing rows or rows of another space.';
CREATE OR REPLACE TRIGGER topic_pages_check_featured
    AFTER INSERT OR UPDATE OF featured_ids, space_id ON topic_pages FOR EACH ROW
    EXECUTE FUNCTION check_featured();
