-- Sanctions that moderators impose on people and content, with their duration and end.

CREATE TABLE sanctions (
    id          uuid        NOT NULL DEFAULT uuid_v7(),
    space_id    uuid,
    profile_id  uuid,
    type        text        NOT NULL,
    reason      text        NOT NULL,
    status      text        NOT NULL DEFAULT 'active',
    target_type text,
    target_id   uuid,
    expires_at  timestamptz,
    created_by  uuid,
    created_at  timestamptz NOT NULL DEFAULT now(),
    appeal      text,
    appealed_at timestamptz,
    ended_by    uuid,
    ended_at    timestamptz,
    by_staff    boolean,
    was_member  boolean,
    CONSTRAINT sanctions_pkey PRIMARY KEY (id),
    CONSTRAINT sanctions_space_id_fkey
        FOREIGN KEY (space_id) REFERENCES spaces (id) ON DELETE CASCADE,
    CONSTRAINT sanctions_profile_id_fkey
        FOREIGN KEY (profile_id) REFERENCES profiles (id) ON DELETE SET NULL,
    CONSTRAINT sanctions_created_by_fkey
        FOREIGN KEY (created_by) REFERENCES profiles (id) ON DELETE SET NULL,
    CONSTRAINT sanctions_ended_by_fkey
        FOREIGN KEY (ended_by) REFERENCES profiles (id) ON DELETE SET NULL,
    CONSTRAINT sanctions_type_check
        CHECK (type IN ('removal', 'quarantine', 'shadow_ban', 'space_ban', 'site_ban')),
    CONSTRAINT sanctions_status_check
        CHECK (status IN ('active', 'appealed', 'reversed', 'expired')),
    CONSTRAINT sanctions_reason_check CHECK (@private@.is_visible_text(reason, 10000)),
    CONSTRAINT sanctions_space_check CHECK (
        CASE type WHEN 'site_ban' THEN space_id IS NULL WHEN 'shadow_ban' THEN true
             ELSE space_id IS NOT NULL END),
    CONSTRAINT sanctions_target_check CHECK (
        CASE WHEN type IN ('removal', 'quarantine')
             THEN target_type IN ('post', 'answer', 'comment') AND target_id IS NOT NULL
             ELSE num_nonnulls(target_type, target_id) = 0 END),
    CONSTRAINT sanctions_expires_at_check CHECK (expires_at > created_at),
    CONSTRAINT sanctions_appeal_check CHECK (
        (appeal IS NULL) = (appealed_at IS NULL) AND (status <> 'appealed' OR appeal IS NOT NULL)
        AND @private@.is_visible_text(appeal, 10000)),
    CONSTRAINT sanctions_ended_check CHECK (
        (status IN ('reversed', 'expired')) = (ended_at IS NOT NULL)
        AND (ended_by IS NULL OR status = 'reversed'))
);
COMMENT ON TABLE sanctions IS
    'Sanctions by moderators and staff. A removal or quarantine applies to one post, answer or comment, and a shadow_ban, space_ban or site_ban to a person. A sanction stops applying at expires_at, even before its status is updated.';
SELECT community_core.create_value_rules('sanctions',
    '{"reason": "text 10000", "appeal": "text 10000"}',
    checks => '{"sanctions_expires_at_check": "expires_at must be after created_at",
                "sanctions_appeal_check": "appeal must have a visible character, and come with appealed_at"}');
CREATE OR REPLACE TRIGGER _provide_profile
    BEFORE INSERT ON sanctions FOR EACH ROW EXECUTE FUNCTION provide_profile_of_row('profile_id');
COMMENT ON COLUMN sanctions.space_id IS 'The space of the sanction; NULL: the whole site.';
COMMENT ON COLUMN sanctions.profile_id IS
    'The sanctioned person; NULL after the account is deleted.';
COMMENT ON COLUMN sanctions.status IS
    'One of active, appealed, reversed and expired. An appealed sanction still applies, and becomes active again if the appeal is rejected. expire_sanctions sets expired after expires_at.';
COMMENT ON COLUMN sanctions.appeal IS 'The person''s appeal. Each sanction can be appealed once.';
COMMENT ON COLUMN sanctions.expires_at IS 'The time at which it ends by itself; NULL: never.';
COMMENT ON COLUMN sanctions.by_staff IS
    'True if the site''s staff or the server imposed it; only they can then end it. An import may set false. If NULL, the audit log decides.';
COMMENT ON COLUMN sanctions.was_member IS
    'True if the person belonged to the space when the sanction began, and for the whole site. Only then is the person notified. If NULL, the present membership decides.';
CREATE INDEX sanctions_profile_id_idx ON sanctions (profile_id, type);
CREATE INDEX sanctions_space_id_idx ON sanctions (space_id, created_at);
CREATE INDEX sanctions_created_by_idx ON sanctions (created_by);
CREATE INDEX sanctions_ended_by_idx ON sanctions (ended_by) WHERE ended_by IS NOT NULL;
CREATE INDEX sanctions_appealed_idx ON sanctions (space_id, appealed_at) WHERE status = 'appealed';
CREATE INDEX sanctions_expires_at_idx ON sanctions (expires_at)
    WHERE status IN ('active', 'appealed');
-- For queries of content: each checks its authors for shadow bans.
CREATE INDEX sanctions_shadow_ban_idx ON sanctions (profile_id, space_id)
    WHERE type = 'shadow_ban' AND status IN ('active', 'appealed');
CREATE INDEX sanctions_target_id_idx ON sanctions (target_id) WHERE target_id IS NOT NULL;

CREATE OR REPLACE FUNCTION @private@.date_sanction_end() RETURNS trigger
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    NEW.ended_at := least(NEW.expires_at, now());
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION @private@.date_sanction_end() IS
    'Trigger: sets ended_at if the server ends a sanction by its status alone.';
CREATE OR REPLACE TRIGGER sanctions_date_end
    BEFORE INSERT OR UPDATE OF status ON sanctions FOR EACH ROW
    WHEN (NEW.status IN ('reversed', 'expired') AND NEW.ended_at IS NULL)
    EXECUTE FUNCTION @private@.date_sanction_end();

CREATE OR REPLACE FUNCTION @private@.note_sanction_origin() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    NEW.by_staff := coalesce(NEW.by_staff, @schema@.is_staff());
    NEW.was_member := coalesce(NEW.was_member, NEW.space_id IS NULL OR EXISTS (
        SELECT FROM @schema@.space_members m WHERE m.space_id = NEW.space_id AND m.profile_id = NEW.profile_id AND m.status <> 'pending'));
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION @private@.note_sanction_origin() IS
    'Trigger: sets by_staff and was_member of a new sanction, unless the server has given them.';
CREATE OR REPLACE TRIGGER sanctions_note_origin
    BEFORE INSERT ON sanctions FOR EACH ROW EXECUTE FUNCTION @private@.note_sanction_origin();
