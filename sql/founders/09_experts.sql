-- Expertise that founders offer to others.

CREATE TABLE expert_listings (
    id             uuid        NOT NULL DEFAULT gen_random_uuid(),
    user_id        uuid        NOT NULL DEFAULT auth.uid(),
    expertise_type text        NOT NULL,
    title          text        NOT NULL,
    description    text        NOT NULL,
    is_active      boolean     NOT NULL DEFAULT true,
    created_at     timestamptz NOT NULL DEFAULT now(),
    updated_at     timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT expert_listings_pkey PRIMARY KEY (id),
    CONSTRAINT expert_listings_user_id_fkey
        FOREIGN KEY (user_id) REFERENCES auth.users (id) ON DELETE CASCADE,
    CONSTRAINT expert_listings_expertise_type_check CHECK (expertise_type IN
        ('design_review', 'tech_architecture', 'gtm_strategy', 'fundraising', 'legal', 'other')),
    CONSTRAINT expert_listings_title_check CHECK (@private@.is_visible_text(title, 200)),
    CONSTRAINT expert_listings_description_check
        CHECK (@private@.is_visible_text(description, 10000))
);
COMMENT ON TABLE expert_listings IS
    'Expertise that founders offer. Any signed-in user can read it.';
COMMENT ON COLUMN expert_listings.title IS 'Not blank, at most 200 characters.';
COMMENT ON COLUMN expert_listings.description IS 'Not blank, at most 10,000 characters.';
SELECT community_core.create_value_rules('expert_listings',
    '{"title": "text 200", "description": "text 10000"}', quota => 'listings');
CREATE INDEX expert_listings_user_id_idx ON expert_listings (user_id);
CREATE INDEX expert_listings_expertise_type_created_at_idx
    ON expert_listings (expertise_type, created_at DESC) WHERE is_active;

CREATE POLICY expert_listings_select_authenticated ON expert_listings
    FOR SELECT TO authenticated USING ((SELECT @private@.caller_id()) IS NOT NULL);
CREATE POLICY expert_listings_insert_own ON expert_listings
    FOR INSERT TO authenticated
    WITH CHECK (user_id = (SELECT @private@.caller_id())
                OR community_core.refuse_other_person(tableoid, 'user_id'));
CREATE POLICY expert_listings_update_own ON expert_listings
    FOR UPDATE TO authenticated
    USING (user_id = (SELECT @private@.caller_id())) WITH CHECK (user_id = (SELECT @private@.caller_id()));
CREATE POLICY expert_listings_delete_own ON expert_listings
    FOR DELETE TO authenticated USING (user_id = (SELECT @private@.caller_id()));
SELECT community_core.protect_columns('expert_listings', maintained => '{updated_at}',
    immutable => '{user_id}', server => '{created_at}');
CREATE OR REPLACE TRIGGER expert_listings_create_profile
    AFTER INSERT ON expert_listings FOR EACH ROW EXECUTE FUNCTION create_profile('user_id');
CREATE OR REPLACE FUNCTION member(expert_listings) RETURNS SETOF member_names
LANGUAGE plpgsql STABLE ROWS 1 SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_column
BEGIN
    RETURN QUERY
    SELECT n.* FROM @schema@.member_names n WHERE n.user_id = $1.user_id
      AND (EXISTS (SELECT FROM @schema@.expert_listings t WHERE t.id = $1.id AND t.* *= $1)
           OR @private@.is_known_to_caller($1.user_id));
END;
$$;
COMMENT ON FUNCTION member(expert_listings) IS
$$Returns the name and picture of the member who offers help.
Arguments:
- $1: A row of `expert_listings`.
Errors: None.
Example:
-- As Ben:
SELECT l.title, n.display_name FROM expert_listings l, member(l) n;$$;
GRANT EXECUTE ON FUNCTION member(expert_listings) TO authenticated, service_role;
