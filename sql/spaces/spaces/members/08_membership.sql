-- Functions to create, join and run a space. App roles write memberships only through functions.

CREATE POLICY spaces_select_visible ON spaces
    FOR SELECT TO anon, authenticated
    -- The last condition lets INSERT ... RETURNING read a new private space, before the trigger has
    -- made its creator a member.
    USING (visibility <> 'private' OR id = ANY (ARRAY(TABLE @private@.known_spaces))
           OR (SELECT is_staff())
           OR (created_by = (SELECT auth.uid()) AND created_at = now()));
CREATE POLICY spaces_insert_founder ON spaces
    FOR INSERT TO authenticated
    WITH CHECK ((created_by = (SELECT auth.uid())
                 OR community_core.refuse_other_person(tableoid, 'created_by'))
                AND (NOT (SELECT is_site_banned()) OR refuse_banned(tableoid)));
CREATE POLICY spaces_update_owner ON spaces
    FOR UPDATE TO authenticated
    USING (id = ANY (ARRAY(SELECT owned_space_ids())))
    WITH CHECK (id = ANY (ARRAY(SELECT owned_space_ids())));

CREATE POLICY feature_flag_audit_select_moderator ON feature_flag_audit
    FOR SELECT TO authenticated USING (space_id = ANY (ARRAY(SELECT moderated_space_ids())));

CREATE POLICY space_members_select_authenticated ON space_members
    FOR SELECT TO authenticated
    USING (profile_id = (SELECT auth.uid())
           OR community_core.memoized('may_moderate(uuid)', space_id)
           OR (status = 'active' AND community_core.memoized('may_read_space(uuid)', space_id)
               AND (SELECT @private@.caller_id()) IS NOT NULL));

-- space_members has two foreign keys to profiles, profile_id and invited_by. This function makes
-- PostgREST embed the member.
CREATE OR REPLACE FUNCTION profiles(space_members) RETURNS SETOF profiles ROWS 1
LANGUAGE sql STABLE AS $$
    SELECT p.* FROM @schema@.profiles p WHERE p.id OPERATOR(pg_catalog.=) $1.profile_id
$$;
COMMENT ON FUNCTION profiles(space_members) IS
$$Returns the profile of a member, for requests that embed it.
Arguments:
- $1: A row of `space_members`.
Errors: None.
Example:
-- As Ada:
SELECT m.role, p.display_name FROM space_members m, profiles(m) p ORDER BY 2;$$;
GRANT EXECUTE ON FUNCTION profiles(space_members) TO authenticated, service_role;

CREATE OR REPLACE FUNCTION make_founder_owner() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    INSERT INTO @schema@.space_members (space_id, profile_id, role) VALUES (NEW.id, NEW.created_by, 'owner');
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION make_founder_owner() IS 'Trigger: who creates a space is its first owner.';
CREATE OR REPLACE TRIGGER spaces_make_founder_owner
    AFTER INSERT ON spaces FOR EACH ROW WHEN (NEW.created_by IS NOT NULL)
    EXECUTE FUNCTION make_founder_owner();

CREATE OR REPLACE FUNCTION create_space(
    slug text, name text, visibility text DEFAULT 'public', description text DEFAULT '',
    rules text DEFAULT '')
RETURNS spaces
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    space @schema@.spaces;
BEGIN
    INSERT INTO @schema@.spaces AS s (slug, name, visibility, description, rules, created_by)
    VALUES (create_space.slug, create_space.name, create_space.visibility, create_space.description,
            create_space.rules, @schema@.require_signed_in())
    RETURNING s.* INTO space;
    RETURN space;
END;
$$;
COMMENT ON FUNCTION create_space(text, text, text, text, text) IS
$$Creates a space with the caller as its owner, and returns it.
Arguments:
- slug: The unique name for addresses, in lower case.
- name: The name that people see.
- visibility: `public`, `restricted` or `private`.
- description, rules: The texts that introduce the space and state its rules.
Errors:
- 23505: The slug is taken.
- 23514: The slug, the name or the visibility is not valid.
- 42501: The caller is not signed in, or is banned from the site.
Example:
-- As Ben:
SELECT slug, visibility FROM create_space('kitchen', 'Kitchen');$$;
GRANT EXECUTE ON FUNCTION create_space(text, text, text, text, text) TO authenticated;

CREATE OR REPLACE FUNCTION join_space(space_id uuid) RETURNS text
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_column
<<own>>
DECLARE
    member CONSTANT uuid := @schema@.require_signed_in();
    openness text;
    outcome  text;
BEGIN
    SELECT s.visibility INTO openness FROM @schema@.spaces s WHERE s.id = join_space.space_id;
    IF EXISTS (SELECT FROM @schema@.active_sanctions s
               WHERE s.profile_id = own.member AND s.type = 'space_ban' AND s.space_id = join_space.space_id) THEN
        outcome := 'banned';
    ELSE
        -- An invitation is a pending membership with invited_by or invited_at.
        UPDATE @schema@.space_members m SET status = 'active', joined_at = now()
        WHERE m.space_id = join_space.space_id AND m.profile_id = own.member AND m.status = 'pending'
          AND (num_nonnulls(m.invited_by, m.invited_at) > 0 OR own.openness = 'public');
        IF openness <> 'private' THEN
            INSERT INTO @schema@.space_members (space_id, profile_id, status)
            VALUES (join_space.space_id, member, CASE openness WHEN 'public' THEN 'active' ELSE 'pending' END)
            ON CONFLICT (space_id, profile_id) DO NOTHING;
        END IF;
        SELECT CASE WHEN m.banned_until <= now() THEN 'active' ELSE m.status END
        INTO outcome FROM @schema@.space_members m
        WHERE m.space_id = join_space.space_id AND m.profile_id = own.member;
    END IF;
    IF outcome = 'banned' THEN
        RAISE EXCEPTION 'person % is banned from space %', member, join_space.space_id
            USING ERRCODE = 'insufficient_privilege', HINT = 'A moderator of the space can lift the ban.';
    ELSIF outcome IS NULL THEN
        RAISE EXCEPTION 'there is no space % that you may join', join_space.space_id
            USING ERRCODE = 'insufficient_privilege', HINT = 'A private space is joined by invitation.';
    END IF;
    RETURN outcome;
END;
$$;
COMMENT ON FUNCTION join_space(uuid) IS
$$Joins a public space, asks to join a restricted one, or accepts an invitation.

A second call changes nothing.
Arguments:
- space_id: The space.
Returns: The status of the membership: `active` or `pending`.
Errors:
- 42501: The caller is not signed in or is banned, the space does not exist, or it is private and the caller has no invitation.
Example:
-- As Cleo:
SELECT join_space(:'space');$$;
GRANT EXECUTE ON FUNCTION join_space(uuid) TO authenticated;

CREATE OR REPLACE FUNCTION invite_member(space_id uuid, profile_id uuid) RETURNS text
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_column
DECLARE
    inviter CONSTANT uuid := CASE WHEN auth.uid() IS NOT NULL OR NOT community_core.is_service() THEN @schema@.require_signed_in() END;
    outcome text;
BEGIN
    PERFORM @schema@.require_moderator(invite_member.space_id, 'invite to it');
    IF @schema@.has_blocked(invite_member.profile_id, inviter) THEN
        RAISE EXCEPTION 'person % does not accept invitations from you', invite_member.profile_id
            USING ERRCODE = 'insufficient_privilege', HINT = 'Another moderator may invite.';
    END IF;
    -- If the person has asked to join, the invitation makes them a member at once.
    INSERT INTO @schema@.space_members AS m (space_id, profile_id, status, invited_by, invited_at)
    VALUES (invite_member.space_id, invite_member.profile_id, 'pending', inviter, now())
    ON CONFLICT (space_id, profile_id) DO UPDATE SET status = 'active', joined_at = now()
        WHERE m.status = 'pending' AND num_nonnulls(m.invited_by, m.invited_at) = 0;
    SELECT m.status INTO outcome FROM @schema@.space_members m
    WHERE m.space_id = invite_member.space_id AND m.profile_id = invite_member.profile_id;
    RETURN outcome;
END;
$$;
COMMENT ON FUNCTION invite_member(uuid, uuid) IS
$$Invites a person to a space, or admits a person who has asked to join.

The person accepts an invitation with `join_space`. A second call changes nothing.
Arguments:
- space_id: The space.
- profile_id: The person, by the id of the account.
Returns: The status of the membership: `pending`, `active` or `banned`.
Errors:
- 23503: The person does not exist.
- 42501: The caller does not moderate the space, or the person blocks the caller.
Example:
-- As Ada:
SELECT invite_member(:'space', :'cleo');$$;
GRANT EXECUTE ON FUNCTION invite_member(uuid, uuid) TO authenticated, service_role;

CREATE OR REPLACE FUNCTION set_member_status(space_id uuid, profile_id uuid, status text)
RETURNS boolean
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_column
BEGIN
    PERFORM @schema@.require_moderator(set_member_status.space_id, 'let in or ban');
    IF set_member_status.status NOT IN ('active', 'banned') OR set_member_status.status IS NULL THEN
        RAISE EXCEPTION 'a moderator makes no member %', coalesce(set_member_status.status, 'NULL')
            USING ERRCODE = 'invalid_parameter_value', HINT = 'Give active or banned.';
    END IF;
    IF set_member_status.status = 'banned' THEN
        IF EXISTS (SELECT FROM @schema@.space_members m
                   WHERE m.space_id = set_member_status.space_id AND m.profile_id = set_member_status.profile_id
                     AND m.role = 'member' AND m.status <> 'banned') THEN
            PERFORM @schema@.sanction(set_member_status.profile_id, 'space_ban', 'Banned by a moderator',
                                      set_member_status.space_id);
            RETURN true;
        END IF;
        RETURN false;
    END IF;
    -- A ban is a sanction, and is lifted as one.
    PERFORM @schema@.reverse_sanction(s.id) FROM @schema@.active_sanctions s
    WHERE s.space_id = set_member_status.space_id AND s.profile_id = set_member_status.profile_id AND s.type = 'space_ban';
    IF FOUND THEN
        RETURN true;
    END IF;
    -- An invitation is accepted by the invited, not by moderators.
    UPDATE @schema@.space_members m SET status = 'active', joined_at = now()
    WHERE m.space_id = set_member_status.space_id AND m.profile_id = set_member_status.profile_id
      AND m.status = 'pending' AND num_nonnulls(m.invited_by, m.invited_at) = 0;
    RETURN FOUND;
END;
$$;
COMMENT ON FUNCTION set_member_status(uuid, uuid, text) IS
$$Admits or bans a member, and returns whether that changed anything.

A ban is a sanction `space_ban` without an end, which can be appealed and reversed. Demote an owner or a moderator before you ban them.
Arguments:
- space_id: The space.
- profile_id: The person, by the id of the account.
- status: `banned` bans the member. `active` admits a person who has asked to join, or lifts the person's bans from the space.
Errors:
- 22023: The status has another value.
- 42501: The caller does not moderate the space, or is not staff and lifts a ban that staff imposed.
Example:
-- As Ada:
SELECT set_member_status(:'space', :'ben', 'banned');$$;
GRANT EXECUTE ON FUNCTION set_member_status(uuid, uuid, text) TO authenticated, service_role;

CREATE OR REPLACE FUNCTION set_member_role(space_id uuid, profile_id uuid, role text)
RETURNS boolean
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_column
DECLARE
    standing text;
BEGIN
    PERFORM @schema@.require_owner(set_member_role.space_id, 'give roles');
    UPDATE @schema@.space_members m SET suspended_role = nullif(set_member_role.role, 'member')
    WHERE m.space_id = set_member_role.space_id AND m.profile_id = set_member_role.profile_id
      AND m.suspended_role <> set_member_role.role AND set_member_role.role IN ('owner', 'moderator', 'member');
    IF FOUND THEN
        RETURN true;
    END IF;
    -- A ban that has run out stays in the row until maintain() comes.
    UPDATE @schema@.sanctions s SET status = 'expired', ended_at = now()
    WHERE s.space_id = set_member_role.space_id AND s.profile_id = set_member_role.profile_id
      AND s.type = 'space_ban' AND s.status IN ('active', 'appealed') AND s.expires_at <= now();
    SELECT m.status INTO standing FROM @schema@.space_members m
    WHERE m.space_id = set_member_role.space_id AND m.profile_id = set_member_role.profile_id AND m.suspended_role IS NULL;
    IF standing <> 'active' AND set_member_role.role IN ('owner', 'moderator') THEN
        RAISE EXCEPTION 'person % is % in space %, and cannot become its %',
            set_member_role.profile_id, standing, set_member_role.space_id, set_member_role.role
            USING ERRCODE = 'check_violation', CONSTRAINT = 'space_members_staff_active_check',
                  HINT = CASE standing WHEN 'banned' THEN 'Lift the ban first, with set_member_status.' ELSE 'Give the role after the person has joined.' END;
    END IF;
    UPDATE @schema@.space_members m SET role = set_member_role.role
    WHERE m.space_id = set_member_role.space_id AND m.profile_id = set_member_role.profile_id
      AND coalesce(m.suspended_role, m.role) <> set_member_role.role;
    RETURN FOUND;
END;
$$;
COMMENT ON FUNCTION set_member_role(uuid, uuid, text) IS
$$Sets the role of an active member, and returns whether that changed anything.

For a banned owner or moderator, it sets the role that returns after the ban.
Arguments:
- space_id: The space.
- profile_id: The person, by the id of the account.
- role: `owner`, `moderator` or `member`.
Errors:
- 23514: The role has another value, the member is not active, or the space would lose its last active owner.
- 42501: The caller is neither an owner of the space nor staff.
Example:
-- As Ada:
SELECT set_member_role(:'space', :'ben', 'moderator');$$;
GRANT EXECUTE ON FUNCTION set_member_role(uuid, uuid, text) TO authenticated, service_role;
