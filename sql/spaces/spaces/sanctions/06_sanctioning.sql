-- Imposes sanctions on people, and keeps memberships in step with bans.

CREATE POLICY sanctions_select_moderators ON sanctions
    FOR SELECT TO authenticated
    -- People cannot see their own shadow ban, even if they are moderators.
    USING (CASE WHEN profile_id = (SELECT auth.uid()) THEN type <> 'shadow_ban'
                ELSE space_id = ANY (ARRAY(SELECT moderated_space_ids()))
                     OR (SELECT is_staff()) END);

CREATE OR REPLACE FUNCTION require_authority(space_id uuid, profile_id uuid) RETURNS void
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF profile_id = auth.uid() THEN
        RAISE EXCEPTION 'you cannot decide on a sanction against yourself'
            USING ERRCODE = 'insufficient_privilege', HINT = 'Ask another moderator, or appeal_sanction.';
    END IF;
    IF space_id IS NULL AND NOT @schema@.is_staff() THEN
        RAISE EXCEPTION 'only staff of the site can do this'
            USING ERRCODE = 'insufficient_privilege', HINT = 'Only staff of the site decides on the whole site.';
    END IF;
    IF space_id IS NOT NULL AND NOT @schema@.may_moderate(space_id) THEN
        RAISE EXCEPTION 'only a moderator of space % can do this', space_id
            USING ERRCODE = 'insufficient_privilege', HINT = 'Report it: a row in reports is for moderators to decide on.';
    END IF;
    IF EXISTS (SELECT FROM @schema@.space_members m
               WHERE m.space_id = require_authority.space_id AND m.profile_id = require_authority.profile_id
                 AND 'owner' IN (m.role, m.suspended_role))
       AND space_id NOT IN (SELECT @schema@.owned_space_ids()) THEN
        RAISE EXCEPTION '% is an owner of space %', profile_id, space_id
            USING ERRCODE = 'insufficient_privilege', HINT = 'Another owner or staff of the site can do this.';
    END IF;
END;
$$;
COMMENT ON FUNCTION require_authority(uuid, uuid) IS
    'Raises 42501 unless the caller may decide on sanctions against a person in a space. Callers must be moderators there, cannot decide about themselves, and must be owners to decide about an owner. space_id: NULL for the site. Stable. For the functions of moderation.';

CREATE OR REPLACE FUNCTION sanction(
    profile_id uuid, type text, reason text, space_id uuid DEFAULT NULL,
    expires_at timestamptz DEFAULT NULL)
RETURNS sanctions
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_column
DECLARE
    imposed @schema@.sanctions;
BEGIN
    -- Locks the person, so that the person cannot join or become an owner meanwhile.
    PERFORM FROM @schema@.profiles p WHERE p.id = sanction.profile_id FOR NO KEY UPDATE;
    PERFORM FROM @schema@.space_members m
    WHERE m.space_id = sanction.space_id AND m.profile_id = sanction.profile_id FOR NO KEY UPDATE;
    PERFORM @schema@.require_authority(sanction.space_id, sanction.profile_id);
    INSERT INTO @schema@.sanctions AS s (space_id, profile_id, type, reason, expires_at, created_by)
    VALUES (sanction.space_id, sanction.profile_id, sanction.type, sanction.reason, sanction.expires_at, auth.uid())
    RETURNING s.* INTO imposed;
    RETURN imposed;
END;
$$;
COMMENT ON FUNCTION sanction(uuid, text, text, uuid, timestamptz) IS
$$Imposes a sanction on a person, and returns it.

Moderators impose sanctions in their space, and staff impose them on the whole site. A person who does not belong to the space is
not notified.
Arguments:
- profile_id: The person, by the id of the account.
- type: `space_ban` in a space, `site_ban` without one, or `shadow_ban` in either case.
- reason: The reason, which the person reads unless the sanction is a shadow ban.
- space_id: The space. NULL means the whole site.
- expires_at: The end of the sanction. NULL means no end.
Errors:
- 23503: The person or the space does not exist.
- 23514: The type does not fit, the reason is blank, or the end has passed.
- 42501: The caller does not moderate there, is that person, or is a moderator who acts against an owner.
Example:
-- As Ada:
SELECT type, status FROM sanction(:'ben', 'space_ban', 'Spam', :'space', now() + interval '7 days');$$;
GRANT EXECUTE ON FUNCTION sanction(uuid, text, text, uuid, timestamptz)
    TO authenticated, service_role;

-- The end of a ban is copied to space_members.banned_until, so that policies do not have to read
-- sanctions.
CREATE OR REPLACE FUNCTION space_ban_until(space_id uuid, profile_id uuid) RETURNS timestamptz
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN (SELECT pg_catalog.max(coalesce(s.expires_at, 'infinity')) FROM @schema@.active_sanctions s
            WHERE s.type = 'space_ban' AND s.space_id = space_ban_until.space_id
              AND s.profile_id = space_ban_until.profile_id);
END;
$$;
COMMENT ON FUNCTION space_ban_until(uuid, uuid) IS
    'Returns the end of a person''s ban from a space; infinity: no end, NULL: no ban. Stable. For triggers of the module.';

CREATE OR REPLACE FUNCTION follow_space_ban() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    ban   CONSTANT @schema@.sanctions := CASE TG_OP WHEN 'DELETE' THEN OLD ELSE NEW END;
    until timestamptz;
BEGIN
    -- With a space go its sanctions and its members.
    IF TG_OP = 'DELETE' AND NOT EXISTS (SELECT FROM @schema@.spaces s WHERE s.id = OLD.space_id) THEN
        RETURN NULL;
    END IF;
    PERFORM FROM @schema@.space_members m
    WHERE m.space_id = ban.space_id AND m.profile_id = ban.profile_id FOR NO KEY UPDATE;
    until := @schema@.space_ban_until(ban.space_id, ban.profile_id);
    IF until IS NOT NULL THEN
        -- A ban deletes the person's request to join.
        DELETE FROM @schema@.space_members m
        WHERE m.space_id = ban.space_id AND m.profile_id = ban.profile_id AND m.status = 'pending';
        UPDATE @schema@.space_members m
        SET status = 'banned', banned_until = nullif(until, 'infinity'), role = 'member',
            suspended_role = CASE m.status WHEN 'banned' THEN m.suspended_role ELSE nullif(m.role, 'member') END
        WHERE m.space_id = ban.space_id AND m.profile_id = ban.profile_id
          AND (m.status, m.banned_until) IS DISTINCT FROM ('banned', nullif(until, 'infinity'));
    ELSE
        UPDATE @schema@.space_members m
        SET status = 'active', banned_until = NULL, role = coalesce(m.suspended_role, m.role), suspended_role = NULL
        WHERE m.space_id = ban.space_id AND m.profile_id = ban.profile_id AND m.status = 'banned';
    END IF;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION follow_space_ban() IS
    'Trigger: while a space_ban holds the membership is banned, and its role is suspended; afterwards it is active in that role. A membership that was pending goes.';
CREATE OR REPLACE TRIGGER sanctions_follow_space_ban
    AFTER INSERT OR UPDATE OF status, expires_at ON sanctions FOR EACH ROW
    WHEN (NEW.type = 'space_ban' AND NEW.profile_id IS NOT NULL)
    EXECUTE FUNCTION follow_space_ban();
CREATE OR REPLACE TRIGGER sanctions_follow_space_ban_on_delete
    AFTER DELETE ON sanctions FOR EACH ROW
    WHEN (OLD.type = 'space_ban' AND OLD.profile_id IS NOT NULL)
    EXECUTE FUNCTION follow_space_ban();

CREATE OR REPLACE FUNCTION keep_ban() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    until CONSTANT timestamptz := @schema@.space_ban_until(NEW.space_id, NEW.profile_id);
BEGIN
    IF until IS NULL THEN
        RAISE EXCEPTION 'no sanction bans % from space %', NEW.profile_id, NEW.space_id
            USING ERRCODE = 'check_violation', HINT = 'Impose a space_ban with sanction: the membership follows it.';
    END IF;
    NEW.banned_until := nullif(until, 'infinity');
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION keep_ban() IS
    'Trigger: sets the end of a ban from the sanctions, and refuses a ban without a sanction (23514).';
CREATE OR REPLACE TRIGGER space_members_keep_ban
    BEFORE INSERT OR UPDATE OF status, banned_until ON space_members FOR EACH ROW
    WHEN (NEW.status = 'banned') EXECUTE FUNCTION keep_ban();

CREATE OR REPLACE FUNCTION refuse_banned_member() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    -- A concurrent transaction that imposes a ban has locked this row. Waiting for it makes the ban visible.
    PERFORM FROM @schema@.profiles p WHERE p.id = NEW.profile_id FOR NO KEY UPDATE;
    IF EXISTS (SELECT FROM @schema@.active_sanctions s
               WHERE s.profile_id = NEW.profile_id
                 -- A ban from the site leaves memberships as they are, so a ban from a space can end during it.
                 AND ((s.type = 'site_ban' AND TG_OP = 'INSERT') OR (s.type = 'space_ban' AND s.space_id = NEW.space_id))) THEN
        RAISE EXCEPTION '% is banned from space %', NEW.profile_id, NEW.space_id
            USING ERRCODE = 'insufficient_privilege', HINT = 'A ban ends by itself, or with reverse_sanction.';
    END IF;
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION refuse_banned_member() IS
    'Trigger: refuses new members who are banned (42501).';
CREATE OR REPLACE TRIGGER space_members_refuse_banned
    BEFORE INSERT ON space_members FOR EACH ROW WHEN (NEW.status <> 'banned')
    EXECUTE FUNCTION refuse_banned_member();
CREATE OR REPLACE TRIGGER space_members_refuse_banned_again
    BEFORE UPDATE OF status ON space_members FOR EACH ROW
    WHEN (NEW.status <> 'banned' AND OLD.status = 'banned') EXECUTE FUNCTION refuse_banned_member();

CREATE OR REPLACE FUNCTION is_shadow_banned(profile_id uuid, space_id uuid) RETURNS boolean
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM FROM @schema@.active_sanctions s
    WHERE s.profile_id = is_shadow_banned.profile_id AND s.type = 'shadow_ban'
      AND (s.space_id IS NULL OR s.space_id = is_shadow_banned.space_id);
    RETURN FOUND;
END;
$$;
COMMENT ON FUNCTION is_shadow_banned(uuid, uuid) IS
    'Returns true if a person is shadow-banned in a space. space_id: NULL checks the whole site only. Stable. For triggers of the module: nobody else may call it.';
