-- Ratings of resources, from one to five, one per member and resource.

CREATE TABLE resource_ratings (
    id          uuid        NOT NULL DEFAULT gen_random_uuid(),
    resource_id uuid        NOT NULL,
    user_id     uuid        NOT NULL DEFAULT auth.uid(),
    rating      integer     NOT NULL,
    review      text,
    created_at  timestamptz NOT NULL DEFAULT now(),
    updated_at  timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT resource_ratings_pkey PRIMARY KEY (id),
    CONSTRAINT resource_ratings_resource_id_user_id_key UNIQUE (resource_id, user_id),
    CONSTRAINT resource_ratings_resource_id_fkey
        FOREIGN KEY (resource_id) REFERENCES community_resources (id) ON DELETE CASCADE,
    CONSTRAINT resource_ratings_user_id_fkey
        FOREIGN KEY (user_id) REFERENCES auth.users (id) ON DELETE CASCADE,
    CONSTRAINT resource_ratings_rating_check CHECK (rating >= 1 AND rating <= 5),
    CONSTRAINT resource_ratings_review_check CHECK (char_length(review) <= 10000)
);
COMMENT ON TABLE resource_ratings IS
    'A member''s rating of a resource, and a review. Seen by members while the resource is listed.';
COMMENT ON COLUMN resource_ratings.rating IS '1 to 5.';
COMMENT ON COLUMN resource_ratings.review IS 'At most 10,000 characters.';
SELECT community_core.create_value_rules('resource_ratings', '{"review": "text 10000"}');
CREATE INDEX idx_resource_ratings_user ON resource_ratings (user_id);

CREATE POLICY resource_ratings_select_member ON resource_ratings
    FOR SELECT TO authenticated
    USING (user_id = (SELECT @private@.caller_id())
           OR ((SELECT @private@.caller_id()) IS NOT NULL
               AND (SELECT true FROM community_resources r WHERE r.id = resource_id)));
CREATE POLICY resource_ratings_insert_own ON resource_ratings
    FOR INSERT TO authenticated
    WITH CHECK ((user_id = (SELECT @private@.caller_id())
                 OR community_core.refuse_other_person(tableoid, 'user_id'))
                AND (EXISTS (SELECT FROM community_resources r WHERE r.id = resource_id)
                     OR community_core.refuse(tableoid,
                         format('there is no resource %s that you can read', resource_id),
                         'Choose one of resource_catalog.')));
CREATE POLICY resource_ratings_update_own ON resource_ratings
    FOR UPDATE TO authenticated
    USING (user_id = (SELECT @private@.caller_id()))
    WITH CHECK (user_id = (SELECT @private@.caller_id())
                AND EXISTS (SELECT FROM community_resources r WHERE r.id = resource_id));
CREATE POLICY resource_ratings_delete_own ON resource_ratings
    FOR DELETE TO authenticated USING (user_id = (SELECT @private@.caller_id()) OR (SELECT is_staff()));
SELECT community_core.protect_columns('resource_ratings', maintained => '{updated_at}',
    immutable => '{resource_id, user_id}', server => '{created_at}');
CREATE OR REPLACE FUNCTION author(resource_ratings) RETURNS SETOF member_names
LANGUAGE sql STABLE ROWS 1 AS $$
    SELECT n.* FROM @schema@.with_name(ROW($1.user_id, NULL, NULL)::@schema@.member_names) n
$$;
COMMENT ON FUNCTION author(resource_ratings) IS
$$Returns the name and picture of the member who rated a resource.
Arguments:
- $1: A row of `resource_ratings`.
Errors: None.
Example:
-- As Ada:
SELECT r.rating, n.display_name FROM resource_ratings r, author(r) n;$$;
GRANT EXECUTE ON FUNCTION author(resource_ratings) TO authenticated, service_role;

SELECT community_core.create_rollup('community_resources', 'rating', 'avg(rating)', 'resource_ratings',
    child_key => '{resource_id}', parent_key => '{id}');
