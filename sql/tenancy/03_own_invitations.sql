-- Functions with which an invited person lists and accepts invitations.

CREATE OR REPLACE FUNCTION accept_invitation(invitation_id uuid) RETURNS uuid
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    person     auth.users;
    invitation @schema@.organization_invitations;
BEGIN
    SELECT * INTO person FROM auth.users u WHERE u.id = (SELECT @private@.caller_id());
    -- Admins lock the organization before its invitations.
    PERFORM FROM @schema@.organizations o JOIN @schema@.organization_invitations i ON i.organization_id = o.id
    WHERE i.id = invitation_id FOR NO KEY UPDATE OF o;
    SELECT * INTO invitation FROM @schema@.organization_invitations i
    WHERE i.id = invitation_id FOR UPDATE;
    -- Another's invitation and none at all look the same. An address counts once it is confirmed,
    -- where auth.users records that, as Supabase's does.
    IF invitation.id IS NULL
       OR (lower(invitation.email) = ANY (community_core.email_spellings(lower(to_jsonb(person) ->> 'email')))) IS NOT TRUE
       OR to_jsonb(person) -> 'email_confirmed_at' = 'null' THEN
        RAISE EXCEPTION 'there is no invitation "%" for you', invitation_id
            USING ERRCODE = 'insufficient_privilege',
                  HINT = 'Sign in with the e-mail address that was invited, and confirm it.';
    END IF;
    IF invitation.accepted_at IS NOT NULL OR invitation.expires_at <= now() THEN
        RAISE EXCEPTION 'invitation "%" % on %', invitation_id,
            CASE WHEN invitation.accepted_at IS NULL THEN 'expired' ELSE 'was accepted' END,
            to_char(coalesce(invitation.accepted_at, invitation.expires_at) AT TIME ZONE 'UTC',
                    'YYYY-MM-DD')
            USING ERRCODE = 'check_violation',
                  HINT = 'Ask an admin of the organization to invite you again.';
    END IF;
    PERFORM @schema@.ensure_profile(person.id);
    INSERT INTO @schema@.organization_members (organization_id, user_id, role)
    VALUES (invitation.organization_id, person.id, invitation.role)
    ON CONFLICT (organization_id, user_id) DO NOTHING;
    IF NOT @private@.has_active_admin(invitation.organization_id) THEN
        RAISE EXCEPTION 'cannot accept invitation "%": its organization has no active admin', invitation_id
            USING ERRCODE = 'check_violation', HINT = 'Accept it again when the organization has an admin.';
    END IF;
    UPDATE @schema@.organization_invitations i SET accepted_at = now(), accepted_by = person.id
    WHERE i.id = invitation.id;
    RETURN invitation.organization_id;
EXCEPTION WHEN integrity_constraint_violation THEN
    @raise_without_row@;
END
$$;
COMMENT ON FUNCTION accept_invitation(uuid) IS
$$Accepts an invitation to the caller's e-mail address, and returns the id of the organization.

The caller gets the invitation's role. The organization becomes the current one if the caller has none; otherwise call
`switch_organization`.
Arguments:
- invitation_id: The invitation, as `invite_member` or `my_invitations` returned it.
Errors:
- 23514: The invitation has expired or was already accepted, or the organization would have no active admin.
- 42501: There is no such invitation to the caller's confirmed address.
Example:
-- As Cleo:
SELECT accept_invitation(:'invitation') = :'acme' AS joined_acme;$$;

CREATE OR REPLACE FUNCTION my_invitations()
RETURNS TABLE (invitation_id uuid, organization_name text, role text, invited_by text,
               expires_at timestamptz)
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_column
BEGIN
    RETURN QUERY
    SELECT i.id, o.name, i.role, p.full_name::text, i.expires_at
    FROM auth.users u
    JOIN @schema@.organization_invitations i ON lower(i.email) = ANY (community_core.email_spellings(lower(u.email)))
    JOIN @schema@.organizations o ON o.id = i.organization_id
    LEFT JOIN @schema@.profiles p ON p.id = i.invited_by
    WHERE u.id = (SELECT @private@.caller_id()) AND pg_catalog.to_jsonb(u) -> 'email_confirmed_at' IS DISTINCT FROM 'null'
      AND i.accepted_at IS NULL AND i.expires_at > pg_catalog.now()
    ORDER BY i.created_at DESC;
END;
$$;
COMMENT ON FUNCTION my_invitations() IS
$$Returns the open invitations to the caller's confirmed e-mail address, newest first.

`invited_by` is the sender's name, or NULL if the sender has none.
Errors: None.
Example:
-- As Cleo:
SELECT organization_name, role, invited_by FROM my_invitations();$$;

GRANT EXECUTE ON FUNCTION accept_invitation(uuid), my_invitations() TO authenticated;
