-- Resources to download. Everybody sees the list. Only members read the address of a file, so it is
-- in a separate table.

CREATE TABLE community_resources (
    id             uuid         NOT NULL DEFAULT gen_random_uuid(),
    title          text         NOT NULL,
    description    text         NOT NULL,
    type           text         NOT NULL,
    category       text         NOT NULL,
    access         text         NOT NULL DEFAULT 'free',
    file_url       text,
    file_size      text,
    format         text         NOT NULL,
    difficulty     text,
    tags           text[],
    download_count integer      NOT NULL DEFAULT 0,
    rating         numeric(3,2) NOT NULL DEFAULT 0.0,
    is_popular     boolean      NOT NULL DEFAULT false,
    is_new         boolean      NOT NULL DEFAULT false,
    created_at     timestamptz  NOT NULL DEFAULT now(),
    updated_at     timestamptz  NOT NULL DEFAULT now(),
    published_at   timestamptz,
    deleted_at     timestamptz,
    CONSTRAINT community_resources_pkey PRIMARY KEY (id),
    CONSTRAINT community_resources_title_check CHECK (@private@.is_visible_text(title, 300)),
    CONSTRAINT community_resources_description_check
        CHECK (@private@.is_visible_text(description, 100000)),
    CONSTRAINT community_resources_type_check
        CHECK (type IN ('template', 'guide', 'checklist', 'video', 'course', 'tool')),
    CONSTRAINT community_resources_category_check
        CHECK (category IN ('client-acquisition', 'development', 'business', 'templates',
                            'marketing')),
    CONSTRAINT community_resources_access_check CHECK (access IN ('free', 'member-only')),
    CONSTRAINT community_resources_difficulty_check
        CHECK (difficulty IN ('beginner', 'intermediate', 'advanced'))
);
COMMENT ON TABLE community_resources IS
    'Templates, guides, tools and the like. Managed by the service role; listed for everybody once published.';
COMMENT ON COLUMN community_resources.access IS
    'free: a guest may download it for an email address; member-only: members alone.';
COMMENT ON COLUMN community_resources.file_url IS
    'The URL of the file. A trigger moves the value to resource_files, and then sets this column to NULL.';
COMMENT ON COLUMN community_resources.download_count IS
    'The number of recorded downloads, maintained by a counter.';
COMMENT ON COLUMN community_resources.rating IS
    'Average of the ratings, to two decimals; 0 without any. Maintained by the counter engine.';
COMMENT ON COLUMN community_resources.is_popular IS
    'True if many people have downloaded the resource. Set by refresh_resource_flags().';
COMMENT ON COLUMN community_resources.is_new IS
    'True if the resource was published recently. Set by refresh_resource_flags().';
COMMENT ON COLUMN community_resources.published_at IS
    'The time from which the resource is listed. NULL means that it is not listed.';
COMMENT ON COLUMN community_resources.deleted_at IS
    'Set by delete_resource, cleared by restore_content. Meanwhile only staff and service_role see the resource.';
SELECT community_core.create_value_rules('community_resources',
    '{"title": "text 300", "description": "text 100000", "file_url": "link", "file_size": "text 200",
      "format": "text 200", "tags": "list"}');
CREATE INDEX idx_resources_category ON community_resources (category);
CREATE INDEX idx_resources_type ON community_resources (type);
CREATE INDEX idx_resources_access ON community_resources (access);
CREATE INDEX idx_resources_popular ON community_resources (is_popular);
CREATE INDEX community_resources_published_at_idx ON community_resources (published_at);
CREATE INDEX idx_resources_new ON community_resources (is_new);
CREATE INDEX idx_resources_rating ON community_resources (rating DESC);
CREATE INDEX idx_resources_downloads ON community_resources (download_count DESC);
SELECT community_core.protect_columns('community_resources',
    maintained => '{download_count, rating, updated_at}');

CREATE POLICY community_resources_select_anybody ON community_resources
    FOR SELECT TO anon, authenticated
    USING ((deleted_at IS NULL AND published_at <= (SELECT now())) OR (SELECT is_staff()));

CREATE TABLE resource_files (
    resource_id uuid NOT NULL,
    file_url    text NOT NULL,
    CONSTRAINT resource_files_pkey PRIMARY KEY (resource_id),
    CONSTRAINT resource_files_resource_id_fkey
        FOREIGN KEY (resource_id) REFERENCES community_resources (id) ON DELETE CASCADE
);
COMMENT ON TABLE resource_files IS
    'The addresses of the files, for members; guests get them from download_resource. Delete a row to take a file away.';
SELECT community_core.create_value_rules('resource_files', '{"file_url": "link"}');
CREATE POLICY resource_files_select_member ON resource_files
    FOR SELECT TO anon, authenticated
    USING ((SELECT @private@.caller_id()) IS NOT NULL
           AND (SELECT true FROM community_resources r WHERE r.id = resource_id));

CREATE OR REPLACE FUNCTION move_file_url() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    INSERT INTO @schema@.resource_files AS f (resource_id, file_url) VALUES (NEW.id, NEW.file_url)
    ON CONFLICT (resource_id) DO UPDATE SET file_url = excluded.file_url;
    UPDATE @schema@.community_resources r SET file_url = NULL WHERE r.id = NEW.id;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION move_file_url() IS
    'Trigger: moves community_resources.file_url to resource_files.';
CREATE OR REPLACE TRIGGER community_resources_move_file_url
    AFTER INSERT OR UPDATE OF file_url ON community_resources
    FOR EACH ROW WHEN (NEW.file_url IS NOT NULL) EXECUTE FUNCTION move_file_url();
-- Fires the trigger for the existing rows of an adopted table, which moves their URLs to
-- resource_files.
UPDATE community_resources SET file_url = file_url WHERE file_url IS NOT NULL;

CREATE OR REPLACE VIEW resource_catalog WITH (security_invoker) AS
SELECT r.id, r.title, r.description, r.type, r.category, r.access,
       (SELECT f.file_url FROM resource_files f WHERE f.resource_id = r.id) AS file_url,
       r.file_size, r.format, r.difficulty, r.tags, r.download_count, r.rating,
       r.is_popular, r.is_new, r.created_at, r.updated_at, r.published_at
FROM community_resources r
WHERE r.deleted_at IS NULL AND r.published_at <= now();
COMMENT ON VIEW resource_catalog IS
    'The published resources, for everybody; file_url for members, NULL for guests.';
GRANT SELECT ON resource_catalog TO anon, authenticated, service_role;

CREATE OR REPLACE FUNCTION delete_resource(resource_id uuid) RETURNS boolean
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM @schema@.require_staff('delete a resource');
    UPDATE @schema@.community_resources r SET deleted_at = now(), is_popular = false, is_new = false
    WHERE r.id = delete_resource.resource_id AND r.deleted_at IS NULL;
    RETURN FOUND;
EXCEPTION WHEN integrity_constraint_violation THEN
    @raise_without_row@;
END;
$$;
COMMENT ON FUNCTION delete_resource(uuid) IS
$$Takes a resource off the list, and returns false if it does not exist or was already deleted.

Its downloads and ratings stay. `restore_content` undoes the deletion.
Arguments:
- resource_id: The resource.
Errors:
- 42501: The caller is not staff.
Example:
-- As the service:
SELECT delete_resource(:'resource');$$;
GRANT EXECUTE ON FUNCTION delete_resource(uuid) TO authenticated, service_role;

CREATE OR REPLACE FUNCTION refresh_resource_flags() RETURNS bigint
LANGUAGE sql VOLATILE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
    WITH derived AS (
        SELECT r.id,
               r.deleted_at IS NULL
                   AND r.download_count >= community_core.forum_setting('popular_downloads')
                   AND (SELECT count(DISTINCT coalesce(d.user_id::text, lower(d.email), d.ip_address::text))
                        FROM @schema@.resource_downloads d WHERE d.resource_id = r.id)
                       >= community_core.forum_setting('popular_downloads') AS is_popular,
               r.deleted_at IS NULL AND coalesce(
                   r.published_at <= pg_catalog.now() AND r.published_at > pg_catalog.now()
                       - pg_catalog.make_interval(days => community_core.forum_setting('new_days')), false) AS is_new
        FROM @schema@.community_resources r
    ), changed AS (
        UPDATE @schema@.community_resources r SET is_popular = d.is_popular, is_new = d.is_new
        FROM derived d
        WHERE d.id = r.id AND (r.is_popular, r.is_new) IS DISTINCT FROM (d.is_popular, d.is_new)
        RETURNING 1)
    SELECT count(*) FROM changed;
$$;
COMMENT ON FUNCTION refresh_resource_flags() IS
$$Sets `is_popular` and `is_new` of every resource, and returns the number of changed resources.

A resource is popular once `forum_popular_downloads` different people have downloaded it. It is new for `forum_new_days` days. `maintain()`
calls it.
Errors: None.
Example:
-- As the service:
SELECT refresh_resource_flags();$$;
GRANT EXECUTE ON FUNCTION refresh_resource_flags() TO service_role;
