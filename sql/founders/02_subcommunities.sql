-- Communities within communities, and their sponsors, whom the service manages.

ALTER TABLE communities ADD COLUMN parent_community_id uuid
    CONSTRAINT communities_parent_community_id_fkey REFERENCES communities (id) ON DELETE CASCADE;
ALTER TABLE communities ADD COLUMN is_sponsored boolean NOT NULL DEFAULT false;
ALTER TABLE communities ADD COLUMN tier_required integer NOT NULL DEFAULT 0;
ALTER TABLE communities ADD CONSTRAINT communities_parent_is_another_check
    CHECK (parent_community_id <> id);
COMMENT ON COLUMN communities.parent_community_id IS
    'The parent community, or NULL for a top-level one. A community cannot be its own ancestor.';
COMMENT ON COLUMN communities.tier_required IS 'The tier a member needs: 0 Free, 1 Pro, 2 Studio. The module does not enforce it.';
CREATE INDEX idx_communities_parent ON communities (parent_community_id)
    WHERE parent_community_id IS NOT NULL;

-- FOR SHARE locks every ancestor until this move commits. If two concurrent moves would together
-- close a circle, the second waits and then sees the first, or fails with 40001.
CREATE OR REPLACE FUNCTION refuse_community_circle() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    ancestor uuid := NEW.parent_community_id;
    seen     uuid[] := '{}';
BEGIN
    WHILE ancestor IS NOT NULL AND ancestor <> ALL (seen) LOOP
        IF ancestor = NEW.id THEN
            RAISE EXCEPTION 'community % cannot be below community %, which is itself below it',
                NEW.id, NEW.parent_community_id
                USING ERRCODE = 'check_violation',
                      HINT = 'Give a parent that is neither the community itself nor one of its subcommunities.',
                      SCHEMA = TG_TABLE_SCHEMA, TABLE = TG_TABLE_NAME, COLUMN = 'parent_community_id';
        END IF;
        seen := seen || ancestor;
        SELECT c.parent_community_id INTO ancestor
        FROM @schema@.communities c WHERE c.id = ancestor FOR SHARE;
    END LOOP;
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION refuse_community_circle() IS
    'Trigger: a community''s parent is not one of its descendants (23514).';
CREATE OR REPLACE TRIGGER communities_refuse_circle
    BEFORE INSERT OR UPDATE OF id, parent_community_id ON communities
    FOR EACH ROW WHEN (NEW.parent_community_id IS NOT NULL)
    EXECUTE FUNCTION refuse_community_circle();

-- A CHECK would also refuse every UPDATE of a row that already has another tier. This is an AFTER
-- trigger, so that an upsert may send such a tier back.
CREATE OR REPLACE FUNCTION @private@.refuse_unknown_tier() RETURNS trigger
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF NEW.tier_required IS DISTINCT FROM OLD.tier_required THEN
        RAISE EXCEPTION 'tier_required must be 0, 1 or 2, but is %', NEW.tier_required
            USING ERRCODE = 'check_violation', HINT = 'Use 0 for Free, 1 for Pro or 2 for Studio.',
                  SCHEMA = TG_TABLE_SCHEMA, TABLE = TG_TABLE_NAME, COLUMN = 'tier_required';
    END IF;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION @private@.refuse_unknown_tier() IS
    'Internal. Trigger: refuses (23514) a new tier_required other than 0, 1 or 2.';
CREATE OR REPLACE TRIGGER communities_refuse_unknown_tier
    AFTER INSERT OR UPDATE ON communities
    FOR EACH ROW WHEN (NEW.tier_required NOT IN (0, 1, 2))
    EXECUTE FUNCTION @private@.refuse_unknown_tier();

CREATE TABLE subcommunity_sponsors (
    id               uuid        NOT NULL DEFAULT gen_random_uuid(),
    community_id     uuid        NOT NULL,
    sponsor_user_id  uuid,
    sponsor_name     text        NOT NULL,
    sponsor_logo_url text,
    sponsor_url      text,
    is_featured      boolean     NOT NULL DEFAULT false,
    started_at       timestamptz NOT NULL DEFAULT now(),
    expires_at       timestamptz,
    is_active        boolean     NOT NULL DEFAULT true,
    created_at       timestamptz NOT NULL DEFAULT now(),
    updated_at       timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT subcommunity_sponsors_pkey PRIMARY KEY (id),
    CONSTRAINT subcommunity_sponsors_community_id_sponsor_user_id_key
        UNIQUE (community_id, sponsor_user_id),
    CONSTRAINT subcommunity_sponsors_community_id_fkey
        FOREIGN KEY (community_id) REFERENCES communities (id) ON DELETE CASCADE,
    CONSTRAINT subcommunity_sponsors_sponsor_user_id_fkey
        FOREIGN KEY (sponsor_user_id) REFERENCES auth.users (id) ON DELETE SET NULL,
    CONSTRAINT subcommunity_sponsors_sponsor_name_check
        CHECK (@private@.is_visible_text(sponsor_name, 200)),
    CONSTRAINT subcommunity_sponsors_period_check CHECK (expires_at > started_at)
);
COMMENT ON TABLE subcommunity_sponsors IS
    'Sponsors of subcommunities, with the period of each. Managed by the service role.';
COMMENT ON COLUMN subcommunity_sponsors.sponsor_user_id IS
    'The sponsor''s account, if there is one. The sponsorship is retained when the account is deleted.';
SELECT community_core.create_value_rules('subcommunity_sponsors',
    '{"sponsor_name": "name 200", "sponsor_logo_url": "link", "sponsor_url": "link"}');
CREATE INDEX subcommunity_sponsors_sponsor_user_id_idx ON subcommunity_sponsors (sponsor_user_id);

CREATE POLICY subcommunity_sponsors_select_authenticated ON subcommunity_sponsors
    FOR SELECT TO authenticated USING ((SELECT @private@.caller_id()) IS NOT NULL);
