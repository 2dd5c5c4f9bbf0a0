-- Spaces: names, visibility, members, and feature flags with their history.

CREATE TABLE spaces (
    id            uuid        NOT NULL DEFAULT gen_random_uuid(),
    slug          text        NOT NULL,
    name          text        NOT NULL,
    description   text        NOT NULL DEFAULT '',
    visibility    text        NOT NULL DEFAULT 'public',
    rules         text        NOT NULL DEFAULT '',
    language      text        NOT NULL DEFAULT 'english',
    created_by    uuid                 DEFAULT auth.uid(),
    feature_flags jsonb       NOT NULL DEFAULT '{}',
    created_at    timestamptz NOT NULL DEFAULT now(),
    updated_at    timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT spaces_pkey PRIMARY KEY (id),
    CONSTRAINT spaces_slug_key UNIQUE (slug),
    CONSTRAINT spaces_created_by_fkey
        FOREIGN KEY (created_by) REFERENCES profiles (id) ON DELETE SET NULL,
    CONSTRAINT spaces_slug_check
        CHECK (slug ~ '^[^[:space:][:cntrl:]/\\?#%]+$' AND slug NOT IN ('.', '..')
               AND char_length(slug) <= 60),
    CONSTRAINT spaces_name_check CHECK (@private@.is_visible_text(name, 100)),
    CONSTRAINT spaces_description_check CHECK (char_length(description) <= 10000),
    CONSTRAINT spaces_rules_check CHECK (char_length(rules) <= 100000),
    CONSTRAINT spaces_visibility_check CHECK (visibility IN ('public', 'restricted', 'private')),
    -- The text search configurations that PostgreSQL comes with.
    CONSTRAINT spaces_language_check
        CHECK (language = ANY ('{simple,arabic,armenian,basque,catalan,danish,dutch,english,
        finnish,french,german,greek,hindi,hungarian,indonesian,irish,italian,lithuanian,nepali,norwegian,portuguese,
        romanian,russian,serbian,spanish,swedish,tamil,turkish,yiddish}')),
    CONSTRAINT spaces_feature_flags_check CHECK (jsonb_typeof(feature_flags) = 'object')
);
COMMENT ON TABLE spaces IS
    'Spaces: communities with a name, rules and flags. public: everybody reads it, including guests; restricted: everybody finds it, members read its content; private: only members see it.';
COMMENT ON COLUMN spaces.slug IS
    'The space''s name in URLs: at most 60 characters, without spaces, slashes, ?, # or %. Stored in lower case.';
SELECT community_core.create_value_rules('spaces',
    '{"slug": "slug 60", "name": "name 100", "description": "text 10000", "rules": "text 100000", "language": "slug",
      "feature_flags": "json"}', quota => 'groups',
    checks => '{"spaces_slug_check": "slug must fit between two slashes of an address, without spaces, slashes, ?, # or %",
                "spaces_language_check": "language must be a language that PostgreSQL stems, such as english, or simple",
                "spaces_feature_flags_check": "feature_flags must be a JSON object"}');
CREATE OR REPLACE TRIGGER _provide_profile
    BEFORE INSERT ON spaces FOR EACH ROW EXECUTE FUNCTION provide_profile_of_row('created_by');
SELECT community_core.protect_columns('spaces', maintained => '{updated_at}',
    server => '{created_by,created_at}');
COMMENT ON COLUMN spaces.language IS
    'The text search language of the space, such as english or german. The value simple disables language-specific processing.';
COMMENT ON COLUMN spaces.created_by IS
    'The founder, who became its first owner; NULL after the account is deleted.';
COMMENT ON COLUMN spaces.feature_flags IS
    'An object from the names of flags to any values; each change is in feature_flag_audit.';
CREATE INDEX spaces_name_idx ON spaces (name);
CREATE INDEX spaces_public_idx ON spaces (id) WHERE visibility = 'public';
CREATE INDEX spaces_created_by_idx ON spaces (created_by);
CREATE INDEX spaces_feature_flags_idx ON spaces USING gin (feature_flags);

CREATE TABLE feature_flag_audit (
    id          uuid        NOT NULL DEFAULT uuid_v7(),
    space_id    uuid,
    flag_key    text        NOT NULL,
    actor_id    uuid,
    change_type text        NOT NULL,
    payload     jsonb       NOT NULL,
    created_at  timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT feature_flag_audit_pkey PRIMARY KEY (id),
    CONSTRAINT feature_flag_audit_change_type_check
        CHECK (@private@.is_visible_text(change_type, 60))
);
COMMENT ON TABLE feature_flag_audit IS
    'Every change of a feature flag, written by a trigger. It has no foreign keys, so that it outlives the space and the person.';
COMMENT ON COLUMN feature_flag_audit.change_type IS
    'added, changed, removed, or a word of the application''s.';
COMMENT ON COLUMN feature_flag_audit.actor_id IS
    'The person who changed the flag; NULL if nobody was signed in.';
COMMENT ON COLUMN feature_flag_audit.payload IS 'The value before and after: {"from": …, "to": …}.';
CREATE INDEX feature_flag_audit_space_id_idx ON feature_flag_audit (space_id, created_at);
CREATE INDEX feature_flag_audit_payload_idx ON feature_flag_audit USING gin (payload);

CREATE OR REPLACE FUNCTION record_flag_changes() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    before jsonb := CASE WHEN TG_OP = 'INSERT' THEN '{}' ELSE OLD.feature_flags END;
BEGIN
    INSERT INTO @schema@.feature_flag_audit (space_id, flag_key, actor_id, change_type, payload)
    SELECT NEW.id, key, auth.uid(),
           CASE WHEN NOT before ? key THEN 'added' WHEN NOT NEW.feature_flags ? key THEN 'removed' ELSE 'changed' END,
           pg_catalog.jsonb_build_object('from', before -> key, 'to', NEW.feature_flags -> key)
    FROM pg_catalog.jsonb_object_keys(before || NEW.feature_flags) AS key
    WHERE before -> key IS DISTINCT FROM NEW.feature_flags -> key
    ORDER BY key;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION record_flag_changes() IS
    'Trigger: writes each feature flag that was added, changed or removed to feature_flag_audit.';
CREATE OR REPLACE TRIGGER spaces_record_flag_changes
    AFTER INSERT OR UPDATE OF feature_flags ON spaces FOR EACH ROW
    EXECUTE FUNCTION record_flag_changes();

CREATE TABLE space_members (
    space_id       uuid        NOT NULL,
    profile_id     uuid        NOT NULL,
    role           text        NOT NULL DEFAULT 'member',
    status         text        NOT NULL DEFAULT 'active',
    invited_by     uuid,
    joined_at      timestamptz NOT NULL DEFAULT now(),
    last_active_at timestamptz,
    banned_until   timestamptz,
    invited_at     timestamptz,
    suspended_role text,
    CONSTRAINT space_members_pkey PRIMARY KEY (space_id, profile_id),
    CONSTRAINT space_members_space_id_fkey
        FOREIGN KEY (space_id) REFERENCES spaces (id) ON DELETE CASCADE,
    CONSTRAINT space_members_profile_id_fkey
        FOREIGN KEY (profile_id) REFERENCES profiles (id) ON DELETE CASCADE,
    CONSTRAINT space_members_invited_by_fkey
        FOREIGN KEY (invited_by) REFERENCES profiles (id) ON DELETE SET NULL,
    CONSTRAINT space_members_role_check CHECK (role IN ('owner', 'moderator', 'member')),
    CONSTRAINT space_members_status_check CHECK (status IN ('pending', 'active', 'banned')),
    -- Owners and moderators are active members.
    CONSTRAINT space_members_staff_active_check CHECK (role = 'member' OR status = 'active'),
    CONSTRAINT space_members_banned_until_check CHECK (banned_until IS NULL OR status = 'banned')
);
COMMENT ON TABLE space_members IS
    'Members of spaces: owners, moderators and members. pending: waits for a moderator''s approval; banned: a ban is in force.';
SELECT community_core.create_value_rules('space_members', quota => 'invitations',
    checks => '{"space_members_staff_active_check": "role must be member while the person is banned or has not joined"}');
CREATE OR REPLACE TRIGGER _provide_profile
    BEFORE INSERT ON space_members FOR EACH ROW
    EXECUTE FUNCTION provide_profile_of_row('profile_id');
COMMENT ON COLUMN space_members.invited_at IS
    'The time of invite_member. An invitation by the server has no invited_by.';
COMMENT ON COLUMN space_members.banned_until IS
    'The end of a ban, after which the person is an active member again; NULL if it has no end. Maintained from the table sanctions.';
COMMENT ON COLUMN space_members.suspended_role IS
    'The role, owner or moderator, that a banned member gets back when the ban ends. set_member_role changes it.';
-- Policies look up the caller's memberships for most queries. The included columns allow an
-- index-only scan.
CREATE INDEX space_members_profile_id_idx ON space_members (profile_id)
    INCLUDE (space_id, role, status, banned_until);
CREATE INDEX space_members_invited_by_idx ON space_members (invited_by);
CREATE INDEX space_members_staff_idx ON space_members (space_id)
    WHERE role IN ('owner', 'moderator');
CREATE INDEX space_members_pending_idx ON space_members (space_id, joined_at)
    WHERE status = 'pending';
